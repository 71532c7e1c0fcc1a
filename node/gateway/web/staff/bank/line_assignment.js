// Assigning a line in a statement's preview. Nothing is signed here, since it is approved with the statement.
import { button, draft } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { dateOfDay, t } from '../../i18n.js';
import { price } from '../../money.js';
import { facts } from '../../parts.js';
import { panel } from '../parts.js';
import { awaitReport } from '../reports/long.js';
import { forgetTarget, suggestionList, targetForm } from './target_form.js';

function chooseLine(line) {
  forgetTarget();
  draft.statement.line = line;
  reload();
}

/** The gateway checks the assignments first, so that a mistake leaves the preview as it was. */
async function assignLine({ account }, { entry }, to) {
  const { files, options, assignments: before = [] } = draft.statement;
  const assignments = [...before.filter((one) => one.entry !== entry), ...(to ? [{ entry, to }] : [])];
  await awaitReport('bank_previewStatement', { account, files, ...options, assignments }, ({ preview }) => preview);
  draft.statement.assignments = assignments;
  chooseLine(null);
}

/** The button of a line in the maker's preview. @param {any} open the account @param {any} line */
export function lineButton(open, line) {
  if (line.rule === 'assigned') return button(t('bank.line.undo'), () => assignLine(open, line, null), 'link');
  const label = { 'aria-label': `${t('bank.assign')} ${line.text || price(line.amount)}` };
  return line.isAssignable && button(t('bank.assign'), () => chooseLine(line), 'link', label);
}

/** @param {any} open the account @param {any} choices what `loadChoices` has returned for the chosen line */
export function lineCard(open, choices) {
  const line = choices.found;
  const take = (to) => assignLine(open, line, to);
  const card = panel(
    t('bank.line.title'),
    button(t('bank.closeItem'), () => chooseLine(null), 'link'),
    facts(
      [t('bank.day'), dateOfDay(line.day)],
      [t('amount'), h('b', price(line.amount))],
      line.party && [t('bank.party'), line.party],
    ),
    line.text && h('p.quote.entry-text', line.text),
    suggestionList(line.suggestions, take),
    targetForm(choices, take),
  );
  return h('div.line-assignment', card);
}
