// Comparing any period with one's own download. The screens Bank and Audit and the monthly review show it.
import { button, draft, refusal, write } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { dateOfDay, formatNumber, t } from '../../i18n.js';
import { inCurrency } from '../../me.js';
import { amount } from '../../money.js';
import { facts } from '../../parts.js';
import { ask } from '../../rpc.js';
import { list } from '../list.js';
import { banner, panel } from '../parts.js';
import { selectField, selected } from '../reports/fields.js';
import { forgetReport, loadReport, whenReady } from '../reports/long.js';
import { discrepancyList, moreRows } from './discrepancies.js';
import { detailsCell, forgetFiles, readingOptions } from './preview.js';
import { dropZone, uploadFile } from './upload.js';

/** @param {number} [postedSince] the first day of the review that the comparison belongs to */
export async function loadStatementComparison(postedSince) {
  const { linked } = await ask({ 'linked?': ['bank_accounts'] });
  const accounts = inCurrency(linked ?? []).filter(({ kind }) => kind !== 'token');
  if (!draft.statement?.compared) return { accounts };
  const { compared: account, files, options } = draft.statement;
  const params = { account, files, postedSince, ...options };
  return { accounts, outcome: await loadReport('bank_compareStatement', params, ({ comparison }) => comparison) };
}

function chooser(accounts) {
  const options = accounts.map(({ account, name }) => [account, name]);
  async function take(files) {
    const [digests, compared] = [[], selected('comparedAccount', options)];
    for (const file of files) digests.push(await uploadFile(file));
    forgetReport();
    write('statement', { names: files.map(({ name }) => name), files: digests, compared });
    reload();
  }
  return [
    h('p', t('bank.compare.note')),
    selectField('comparedAccount', t('bank.way.account'), options),
    dropZone({ label: t('bank.drop'), note: t('bank.drop.note'), isMultiple: true }, take),
  ];
}

const unpostedList = ({ unposted, unpostedCount }) =>
  unposted.length > 0 && [
    h('h3', t('bank.unposted')),
    list({
      id: 'unposted',
      title: t('bank.unposted'),
      rows: unposted,
      isFixed: true,
      hasTools: false,
      columns: [
        { key: 'day', label: t('bank.day'), kind: 'day' },
        { key: 'text', label: t('bank.details'), cell: detailsCell },
        { key: 'amount', label: t('amount'), kind: 'amount' },
      ],
    }),
    moreRows(unpostedCount - unposted.length),
  ];

function result({ comparison: found }) {
  const period = t('reports.period', { first: dateOfDay(found.firstDay), last: dateOfDay(found.lastDay) });
  return [
    banner(found.agrees ? 'good' : 'bad', t(found.agrees ? 'bank.compare.agrees' : 'bank.compare.differs'), period),
    facts(
      [t('bank.compare.known'), formatNumber(found.known)],
      [t('bank.compare.bank'), amount(found.bank)],
      [t('bank.compare.books'), amount(found.books)],
    ),
    discrepancyList(found),
    unpostedList(found),
  ];
}

/** @param {{accounts: any[], outcome?: any}} loaded what `loadStatementComparison` has returned */
export function statementComparison({ accounts, outcome }) {
  if (!accounts.length) return panel(t('bank.compare'), null, h('p.empty', t('bank.noAccounts')));
  if (!outcome || !draft.statement) return panel(t('bank.compare'), null, chooser(accounts));
  return panel(
    t('bank.compare'),
    button(t('bank.otherFiles'), () => (forgetFiles(), reload()), 'link'),
    h('p', draft.statement.names.join(t('staff.comma'))),
    outcome.problem && refusal(outcome.problem),
    readingOptions(outcome),
    !outcome.problem && whenReady(outcome, result),
  );
}

export const load = async () => ({ compared: await loadStatementComparison() });

export const view = ({ compared }) => statementComparison(compared);
