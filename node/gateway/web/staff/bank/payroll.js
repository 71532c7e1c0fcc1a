// Payroll check-off: `#bank/payroll/EMPLOYER/MONTH`. A month has a deduction list, a schedule, and payments.
import { act } from '../../act.js';
import { button, draft, form, signButton } from '../../controls.js';
import { h } from '../../dom.js';
import { DAY, formatNumber, t, today } from '../../i18n.js';
import { me } from '../../me.js';
import { amount } from '../../money.js';
import { facts } from '../../parts.js';
import { call } from '../../rpc.js';
import { list, saveFile } from '../list.js';
import { badge, banner, panel, split } from '../parts.js';
import { personText } from '../people.js';
import { selectField, selected } from '../reports/fields.js';
import { mayOpen } from '../screens.js';
import { holds } from '../user.js';
import { mayPrepare } from './roles.js';
import { formatMonth, loadSchedule, scheduleCards } from './payroll_schedule.js';

/** The months, counted from this one, for which a list can be made. */
const LIST_MONTHS = [0, 1, -1, -2];
const TONES = { listed: 'plain', paid: 'good', closed: 'plain' };

/** The members of the list that was last downloaded whom no schedule would find. */
let unmatchable = { root: '', members: [] };

/** @param {string[]} rest */
export async function load([wanted, wantedMonth]) {
  const employers = (await call('payroll_getStatus')).filter(({ asset }) => asset === me.asset);
  const open = employers.find(({ employer }) => employer === Number(wanted)) ?? employers[0];
  const month = open?.months.find((one) => one.month === Number(wantedMonth)) ?? open?.months[0];
  return { employers, open, month, schedule: month && (await loadSchedule(open, month)) };
}


const employerList = ({ employers, open }) =>
  h(
    'section.card.flush',
    h('div.card-head', h('h2', t('bank.payroll.employers'))),
    h(
      'ul.items',
      employers.map((one) =>
        h(
          'li',
          { key: one.employer },
          h(
            'a.linked-account',
            { href: `#bank/payroll/${one.employer}`, 'aria-current': one === open && 'true' },
            h('b', one.name),
            h('span.soft.small', t('bank.payroll.owes', { sum: amount(one.owed) })),
          ),
        ),
      ),
    ),
    mayOpen('products') &&
      holds('board') &&
      h('div.card-head', h('a', { href: '#products/new/employer' }, t('bank.payroll.addEmployer'))),
  );

function makeList({ employer, name }, month) {
  const say = ({ values }, { isDone = false } = {}) =>
    t(isDone ? 'bank.payroll.done.list' : 'bank.payroll.effect.list', { name, month: formatMonth(values.month) });
  return act([['bank.make_deduction_list', { employer, month }]], { say });
}

function newListForm(open) {
  const now = new Date(today() * DAY * 1000);
  const options = LIST_MONTHS.map((later) => new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + later)))
    .map((first) => 100 * first.getUTCFullYear() + first.getUTCMonth() + 1)
    .filter((month) => !open.months.some((one) => one.month === month))
    .map((month) => [month, formatMonth(month)]);
  const submit = () => makeList(open, selected('listMonth', options));
  const field = selectField('listMonth', t('bank.payroll.month'), options);
  return options.length > 0 && h('div.new-list', form([field], t('bank.payroll.makeList'), submit, 'second'));
}

const monthList = ({ open, month }) =>
  list({
    id: 'payroll-months',
    title: open.name,
    rows: open.months,
    isFixed: true,
    hasTools: false,
    empty: t('bank.payroll.noLists'),
    key: (row) => row.month,
    route: (row) => `bank/payroll/${open.employer}/${row.month}`,
    isSelected: (row) => row === month,
    columns: [
      { key: 'month', label: t('bank.payroll.month'), value: (row) => formatMonth(row.month) },
      { key: 'asked', label: t('bank.payroll.asked'), kind: 'amount' },
      { key: 'deducted', label: t('bank.payroll.deducted'), kind: 'amount' },
      { key: 'paid', label: t('bank.payroll.paid'), kind: 'amount' },
      { key: 'owed', label: t('bank.payroll.owed'), kind: 'amount' },
      {
        key: 'state',
        label: t('bank.payroll.state'),
        cell: ({ state }) => badge(t(`bank.payroll.state.${state}`), TONES[state] ?? 'warn'),
      },
    ],
  });

function employerCard(data) {
  const { name, reference, payDay, mandates, waiting, isBusy, isOpen } = data.open;
  return panel(
    name,
    !isOpen && t('bank.payroll.ended'),
    facts(
      [t('bank.payroll.reference'), reference],
      [t('bank.payroll.payDay'), payDay > 28 ? t('bank.payroll.lastDay') : String(payDay)],
      [t('bank.payroll.mandates'), formatNumber(mandates)],
    ),
    isBusy
      ? banner('warn', t('bank.payroll.busy'))
      : BigInt(waiting) > 0n && banner('warn', t('bank.payroll.waiting', { sum: amount(waiting) })),
    monthList(data),
    isOpen && mayPrepare() && newListForm(data.open),
  );
}

function listCard({ open, month }) {
  const named = formatMonth(month.month);
  const save = (format) => async () => {
    const file = await call('payroll_exportList', { employer: open.employer, month: month.month, format });
    unmatchable = { root: month.root, members: file.unmatchable };
    saveFile(`deductions-${open.employer}-${named}.${format}`, file.content);
  };
  const members = unmatchable.root === month.root ? unmatchable.members.map((one) => personText(one)) : [];
  return panel(
    t('bank.payroll.list', { month: named }),
    t('bank.payroll.list.sums', { count: formatNumber(month.rows), sum: amount(month.asked) }),
    month.mayRepeat && banner('warn', t('bank.payroll.behind')),
    members.length > 0 && banner('warn', t('bank.payroll.unmatchable'), members.join(t('staff.comma'))),
    month.state === 'listing'
      ? h('p', t('bank.payroll.state.listing'))
      : h(
          'div.buttons',
          button(t('bank.payroll.saveWorkbook'), save('xlsx'), 'second'),
          button(t('bank.payroll.saveCsv'), save('csv'), 'second'),
          month.state === 'listed' &&
            mayPrepare() &&
            signButton(t('bank.payroll.renew'), () => makeList(open, month.month), 'link'),
        ),
  );
}

export function view(data) {
  const { open, month, schedule } = data;
  if (open) {
    const overview = !(month && draft.schedule) && [employerCard(data), month && listCard(data)];
    return split([overview, month && scheduleCards(open, month, schedule)], employerList(data));
  }
  const add = h('a.button.main', { href: '#products/new/employer' }, t('bank.payroll.addEmployer'));
  return h('section.card', h('p.empty', t('bank.payroll.noEmployers')), mayOpen('products') && h('div.buttons', add));
}
