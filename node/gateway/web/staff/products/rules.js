// The rules that bind the officers and the votes: the tabs Limits and Voting rules.
import { Duty } from '../../constants.js';
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { formatNumber, t } from '../../i18n.js';
import { me } from '../../me.js';
import { findMethod, typeName } from '../../methods/book.js';
import { capital } from '../../methods/values.js';
import { amount } from '../../money.js';
import { ask, call } from '../../rpc.js';
import { openForm } from '../actions/form.js';
import { list } from '../list.js';
import { panel, split } from '../parts.js';
import { amountsPanel } from './amounts.js';
import { actionsColumn, argumentColumn, changeLink, newLink } from './catalogue.js';

/** A limit that never binds; see protocol/contracts/acts.py. */
const ANY = 2n ** 63n - 1n;
/** The duties that have no limits to set. */
const FIXED_DUTIES = [Duty.ROUTINE, Duty.REVIEW, Duty.RESOLUTION, Duty.LOAN_APPROVAL];
/** Under the five limits, a bylaw sets these duties, and journal entries and waivers count as payments. */
const BYLAW_DUTIES = [
  Duty.CASH_IN,
  Duty.STREAM,
  Duty.LOAN_CORRECTION,
  Duty.ADMISSION,
  Duty.MEMBER_STATUS,
  Duty.APPOINTMENT,
  Duty.STAFF_STOP,
  Duty.ELECTED_STOP,
  Duty.FREEZE,
];
const MERGED_DUTIES = [Duty.JOURNAL_ENTRY, Duty.WAIVER];
const STEPS = ['one', 'two', 'three', 'board'];
const RULES = ['payments', 'admission', 'dormancy', 'security'];

export const loadLimits = () =>
  ask({
    amounts: ['controls_getAmounts', { asset: me.asset }],
    'duties?': ['controls_duties', { asset: me.asset }],
    'ceiling?': ['controls_cashCeiling', { asset: me.asset }],
  });

function showLimit(row, step) {
  const limit = BigInt(row[step]);
  if (limit === ANY) return t('products.any');
  return limit ? (row.asset ? amount(limit, row.asset) : formatNumber(limit)) : '–';
}

/** A duty that counts calls has no currency, and its limits are plain numbers. "Any" can be chosen for each step. */
function changeLimits(row) {
  const asLimit = (field) =>
    STEPS.includes(field.name)
      ? {
          ...field,
          isOptional: true,
          label: t('products.orAny', field),
          ...(!row.asset && { form: 'number', kind: 'count' }),
        }
      : field;
  const filled = Object.fromEntries(STEPS.map((step) => [step, BigInt(row[step]) === ANY ? null : row[step]]));
  return openForm(
    'controls.set_limits',
    { duty: row.duty, asset: row.asset },
    {
      filled: { ...filled, waitDays: row.waitDays },
      fields: (method) => method.fields.map(asLimit),
      calls: (values) => [
        ['controls.set_limits', { ...values, ...Object.fromEntries(STEPS.map((step) => [step, values[step] ?? ANY])) }],
      ],
    },
  );
}

export function limitsView({ amounts, duties, ceiling }) {
  const { isInForce } = amounts;
  const hidden = [...FIXED_DUTIES, ...(isInForce ? MERGED_DUTIES : [])];
  const isAdjustable = ({ duty }) => !isInForce || BYLAW_DUTIES.includes(duty);
  const columns = [
    argumentColumn('controls.set_limits', 'duty'),
    ...STEPS.map((step) => ({ key: step, label: t(`products.${step}`), value: (row) => showLimit(row, step) })),
    actionsColumn((row) => (isAdjustable(row) ? button(t('products.change'), () => changeLimits(row), 'link') : '')),
  ];
  const [title, rows] = [t('products.duties'), (duties ?? []).filter(({ duty }) => !hidden.includes(duty))];
  const changeCeiling = () => openForm('controls.set_cash_ceiling', { asset: me.asset }, { filled: ceiling });
  const rule = (name, action) => h('li', t(`products.rule.${name}`), action);
  const tables = split(
    panel(
      title,
      null,
      h('p.soft', t(isInForce ? 'products.dutiesNote.amounts' : 'products.dutiesNote')),
      list({ id: 'limits', title, columns, rows, empty: t('products.noControls') }),
    ),
    panel(
      t('products.rules'),
      null,
      h(
        'ul.lines',
        RULES.filter((name) => !isInForce || name !== 'payments').map((name) => rule(name, changeLink(name))),
        ceiling && rule('ceiling', button(t('products.change'), changeCeiling, 'link')),
      ),
    ),
  );
  return isInForce ? [amountsPanel(amounts), tables] : [tables, amountsPanel(amounts)];
}

export async function loadVotes() {
  const withRules = async ({ type }) => ({ ...(await call('voting_policy', { type })), type });
  return { types: await Promise.all((await call('voting_policies')).map(withRules)) };
}

async function changeCalendar() {
  const { filled } = await ask({ 'filled?': ['voting_calendar'] });
  return openForm('voting.set_calendar', {}, { filled });
}

export function votesView({ types }) {
  const { label } = findMethod('voting.set_policy').fields.find(({ name }) => name === 'name');
  const columns = [
    { key: 'name', label, value: (row) => capital(typeName(row.name)) },
    ...['quorumBp', 'approvalBp', 'discussion', 'voting', 'timelock'].map((name) =>
      argumentColumn('voting.set_policy', name),
    ),
    actionsColumn((row) => [changeLink('vote', row.type), changeLink('ballot', row.name, t('products.secrecy'))]),
  ];
  const title = t('products.types');
  const buttons = h('div.buttons', button(t('products.calendar'), changeCalendar, 'quiet'), newLink('vote'));
  return panel(title, buttons, list({ id: 'types', title, columns, rows: types }));
}
