// Who holds which office and till: the tabs Officers and Tills.
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { me } from '../../me.js';
import { ask, call } from '../../rpc.js';
import { listRoles, openForm } from '../actions/form.js';
import { list } from '../list.js';
import { badge, panel, split } from '../parts.js';
import { personText } from '../people.js';
import { officeTitle } from '../user.js';
import { actionsColumn, argumentColumn, changeLink, newLink } from './catalogue.js';

const ELECTED = ['board', 'supervisors'];
const SET_TILL = 'assets.set_cashier';
/** The limits that a founding gives a teller, in share prices. */
const USUAL_LIMITS = { floatLimit: 500n, dailyLimit: 1_000n, fourEyesLimit: 50n };

const action = (text, task) => button(t(`products.${text}`), task, 'link');

export async function loadOfficers() {
  const [{ offices }, roles] = await Promise.all([call('staff_listOffices'), listRoles()]);
  return { offices, roles };
}

function sayStatus({ begins, isStopped }) {
  if (isStopped) return t('products.stopped');
  return begins ? t('products.from', { day: date(begins) }) : t('products.serving');
}

function officeActions({ address, role, isStopped, begins }) {
  const officer = { officer: address };
  return [
    isStopped
      ? action('lift', () => openForm('controls.lift', officer))
      : !begins && action('suspend', () => openForm('controls.stop', officer)),
    action('remove', () => openForm('members.revoke_role', { holder: address, role })),
  ];
}

export function officersView({ offices, roles }) {
  /** @type {import('../list.js').Column[]} */
  const columns = [
    { key: 'address', label: t('products.officer'), kind: 'person' },
    { key: 'role', label: t('label.role'), value: (row) => officeTitle(row.role) },
    {
      key: 'ends',
      label: t('products.termEnds'),
      kind: 'time',
      value: (row) => row.ends || null,
      cell: (row) => (row.ends ? date(row.ends) : ''),
    },
    {
      key: 'status',
      label: t('products.status'),
      value: sayStatus,
      cell: (row) => badge(sayStatus(row), row.isStopped ? 'bad' : row.begins ? 'warn' : 'good'),
    },
    actionsColumn(officeActions),
  ];
  const [title, key] = [t('products.holders'), (row) => row.address + row.role];
  const appoint = button(t('products.appoint'), () =>
    openForm('members.grant_role', {}, { filled: { termSeconds: 0 } }),
  );
  const role = ({ number, name }) =>
    h(
      'li',
      h('span', name, ELECTED.includes(number) && h('small.soft', ' · ', t('products.elected'))),
      changeLink('office', number),
    );
  return split(
    panel(title, appoint, list({ id: 'officers', title, columns, rows: offices, key, sort: 'role' })),
    panel(t('products.roles'), newLink('office'), h('ul.lines', roles.map(role))),
  );
}

export async function loadTills() {
  const { staff, classes } = await ask({ staff: ['staff_listOffices'], classes: ['shares_classes', {}] });
  const withLimits = async ({ address, asset }) => ({
    address,
    asset,
    ...(await call('assets_cashier', { cashier: address, asset })),
  });
  return {
    tellers: await Promise.all(staff.tellers.map(withLimits)),
    custodians: staff.custodians,
    par: classes[0]?.par ?? 0,
  };
}

/** @returns {import('../../calls.js').Call} */
const giveDesk = (holder) => ['members.grant_role', { holder, role: 'desk', termSeconds: 0 }];

/** A new teller gets the limits of the present ones, and as a rule also serves members at the desk. */
function appointTeller({ tellers, par }) {
  const usual = Object.fromEntries(Object.entries(USUAL_LIMITS).map(([name, shares]) => [name, shares * BigInt(par)]));
  const desk = { name: 'isDesk', label: t('products.alsoDesk'), form: 'flag' };
  return openForm(
    SET_TILL,
    {},
    {
      title: t('products.appointTeller'),
      filled: { ...usual, ...tellers.find(({ asset }) => asset === me.asset), isDesk: true },
      fields: (method) => [...method.fields, desk],
      calls: ({ isDesk, ...till }) => (isDesk ? [[SET_TILL, till], giveDesk(till.cashier)] : [[SET_TILL, till]]),
    },
  );
}

function tillActions(row) {
  const till = { cashier: row.address, asset: row.asset };
  return [
    action('change', () =>
      openForm(SET_TILL, till, { filled: row, title: t('products.change.named', { name: personText(row.address) }) }),
    ),
    action('remove', () => openForm(SET_TILL, { ...till, floatLimit: 0, dailyLimit: 0, fourEyesLimit: 0 })),
  ];
}

export function tillsView(data) {
  /** @type {import('../list.js').Column} */
  const who = { key: 'address', label: t('products.officer'), kind: 'person' };
  /** @type {import('../list.js').Column[]} */
  const columns = [
    who,
    { key: 'float', label: t('products.cash'), kind: 'amount' },
    ...Object.keys(USUAL_LIMITS).map((name) => argumentColumn(SET_TILL, name)),
    actionsColumn(tillActions),
  ];
  const [tills, banks] = [t('products.tills'), t('products.custodians')];
  const addCustodian = button(t('products.appointCustodian'), () => openForm('assets.set_custodian'), 'second');
  return [
    panel(
      tills,
      button(t('products.appointTeller'), () => appointTeller(data)),
      list({ id: 'tills', title: tills, columns, rows: data.tellers, empty: t('products.noTills') }),
    ),
    panel(
      banks,
      addCustodian,
      list({
        id: 'custodians',
        title: banks,
        columns: [who],
        rows: data.custodians,
        empty: t('products.noCustodians'),
      }),
    ),
  ];
}
