// Offer to file calls that an officer cannot pass alone, and say whose approval they need.
import { act, trial } from '../act.js';
import { decodeBody, encodeBody, sentence } from '../calls.js';
import { Code, ControlsError } from '../constants.js';
import { h } from '../dom.js';
import { addTexts, t, who } from '../i18n.js';
import { me, visit } from '../me.js';
import { encodeProgram } from '../methods/programs.js';
import { ask } from '../rpc.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

/** The codes of calls for which the founding board lacks the role too, or which it may not make by a request. */
const NOT_FOR_FOUNDERS = [Code.ROLE, ControlsError.NOT_REQUESTABLE];

function describeNeeds({ missing, eligible, waitDays }, officers) {
  const name = (address) => who(address, officers?.items.find((one) => one.address === address)?.member);
  return [
    missing > 0 && h('p.notice', t('filing.needs', { n: missing, who: eligible.map(name).join(t('filing.comma')) })),
    waitDays > 0 && h('p', t('filing.waits', { n: waitDays })),
  ];
}

/**
 * @param {import('../calls.js').Call[]} calls
 * @param {import('../act.js').Slip} slip as for `act`
 * @param {boolean} lacksRole the calls need an office that the user does not hold. A founder then files them as the
 *   founding board; for anybody else nothing is offered.
 * @returns {Promise<boolean>} whether a request was offered
 */
export async function offerFiling(calls, { names, say = sentence, more, done, memo }, lacksRole) {
  const { versions, officers } = await ask({
    versions: ['registry_versions'],
    'officers?': ['approvals_listOfficers'],
  });
  const own = officers?.items.find((one) => one.address === me.address);
  if (lacksRole && !own?.roles.includes('founder')) return false;
  // Notes and attachments go on file at once, since the approvers must be able to read them.
  const papers = calls.filter(([name]) => name === 'directory.attach');
  const filed = calls.filter((one) => !papers.includes(one));
  const request = [
    ...papers,
    ['controls.request', { program: encodeProgram(filed, versions), asFoundingBoard: lacksRole }],
  ];
  const { receipt } = await trial(request);
  if (lacksRole && NOT_FOR_FOUNDERS.includes(receipt.code)) return false;
  const pending = receipt.events.find(({ contract, event }) => contract === 'controls' && event === 'pending');
  await visit.loadNames?.(pending?.fields.eligible ?? []);
  const read = decodeBody(encodeBody({ calls: filed, until: 0, gas: 0 })).calls;
  const what = read.map((one, at) => say(one, { names, calls: read }, at)).join(' ');
  await act(request, {
    say: (one, { isDone }) =>
      one.name === 'controls.request' ? t(isDone ? 'filing.done' : 'filing.effect', { what }) : null,
    more: () => [more?.(read), pending && describeNeeds(pending.fields, officers)],
    label: t('filing.file'),
    done,
    memo,
  });
  return true;
}
