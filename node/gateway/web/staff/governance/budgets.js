// Funds and their budget lines. The board decides on them, or puts them to the members.
import { button } from '../../controls.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { listLines, listPaged } from '../../methods/book.js';
import { amount } from '../../money.js';
import { ask } from '../../rpc.js';
import { openForm } from '../actions/form.js';
import { list } from '../list.js';
import { panel } from '../parts.js';

/** The lines of one budget; a request for approval holds 64 calls. */
const BUDGET_LINES_MAX = 64;

export async function load() {
  const [funds, lines, { years }] = await Promise.all([
    listPaged('treasury_funds', {}, 'fund', 0),
    listLines(),
    ask({ 'years?': ['treasury_years', { asset: me.asset }] }),
  ]);
  return { funds, lines, year: years?.running };
}

/** One decision for several lines of a fund and a year. */
function draftBudget({ year }) {
  const pick = (method, ...names) => method.fields.filter(({ name }) => names.includes(name));
  const lines = (method) => ({
    name: 'lines',
    label: t('governance.budgetLines'),
    form: 'list',
    low: 1,
    high: BUDGET_LINES_MAX,
    item: { form: 'record', fields: pick(method, 'name', 'amount') },
  });
  return openForm(
    'treasury.allot',
    {},
    {
      title: t('governance.draftBudget'),
      filled: { year },
      fields: (method) => [...pick(method, 'fund', 'year', 'carry'), lines(method)],
      calls: ({ lines: typed, ...common }) =>
        typed.map(([name, sum]) => ['treasury.allot', { ...common, name, amount: sum, owner: '', deficit: false }]),
    },
  );
}

export const buttons = (data) => [
  button(t('governance.newFund'), () => openForm('treasury.create_fund'), 'second'),
  button(t('governance.draftBudget'), () => draftBudget(data)),
];

/** @returns {import('../list.js').Column} */
const money = (key, value = (row) => row[key]) => ({
  key,
  label: t(`governance.${key}`),
  kind: 'amount',
  value,
  cell: (row) => amount(value(row), row.asset),
});

/** @returns {import('../list.js').Column} */
const actions = (cell) => ({ key: 'actions', label: t('governance.actions'), kind: 'actions', cell });

export function view({ funds, lines }) {
  const link = (text, method, fixed, filled) =>
    button(t(`governance.${text}`), () => openForm(method, fixed, { filled }), 'link');
  const ofFunds = [
    { key: 'name', label: t('governance.fund') },
    { key: 'purpose', label: t('governance.purpose') },
    money('balance'),
    money('unallocated', (row) => BigInt(row.balance) - BigInt(row.allotted)),
    actions(({ fund }) => [
      link('appropriate', 'treasury.appropriate', { fund }),
      link('transfer', 'treasury.transfer', { source: fund }),
    ]),
  ];
  const ofLines = [
    { key: 'name', label: t('label.line') },
    { key: 'fundName', label: t('governance.fund') },
    { key: 'year', label: t('governance.year') },
    money('budgeted', (row) => row.amount),
    money('spent'),
    money('committed'),
    money('left', (row) => BigInt(row.amount) - BigInt(row.spent) - BigInt(row.committed)),
    actions((row) => link('change', 'treasury.change_line', { line: row.line }, { amount: row.amount })),
  ];
  return [
    panel(
      t('governance.lines'),
      null,
      list({
        id: 'lines',
        title: t('governance.lines'),
        columns: ofLines,
        rows: lines,
        sort: '-year',
        empty: t('governance.noLines'),
      }),
    ),
    panel(
      t('governance.funds'),
      null,
      list({ id: 'funds', title: t('governance.funds'), columns: ofFunds, rows: funds }),
    ),
  ];
}
