// Who holds which office and till: the tabs Officers and Tills.
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { me } from '../../me.js';
import { findMethod } from '../../methods/book.js';
import { ask, call } from '../../rpc.js';
import { listRoles, openForm } from '../actions/form.js';
import { list } from '../list.js';
import { badge, panel, split } from '../parts.js';
import { personText } from '../people.js';
import { officeTitle } from '../user.js';
import { actionsColumn, argumentColumn, changeLink, newLink } from './catalogue.js';
import { dismiss } from './dismissal.js';

const ELECTED = ['board', 'supervisors'];
const LINK = 'controls.link_membership';
const SET_TILL = 'assets.set_cashier';
/** The limits that a founding gives a teller, in share prices. */
const USUAL_LIMITS = { floatLimit: 500n, dailyLimit: 1_000n, fourEyesLimit: 50n };

const action = (text, task) => button(t(`products.${text}`), task, 'link');

export async function loadOfficers() {
  const [{ people, canLink }, roles] = await Promise.all([call('staff_listOffices'), listRoles()]);
  return { people, canLink, roles };
}

const isStopped = ({ offices }) => offices.some((one) => one.isStopped);
const sayStatus = (person) => t(isStopped(person) ? 'products.stopped' : 'products.serving');

const sayOffice = ({ role, begins, ends }) =>
  [
    officeTitle(role),
    begins && t('products.from', { day: date(begins) }),
    ends && t('products.until', { day: date(ends) }),
  ]
    .filter(Boolean)
    .join(' · ');

/** A custodian's office ends only with all the others. */
const officeLine = (office) =>
  h(
    'div',
    sayOffice(office),
    ' ',
    office.role !== 'custodian' && action('remove', () => dismiss(office.address, office.role)),
  );

function personActions(person, canLink) {
  const { address, member, offices } = person;
  const serving = offices.filter((one) => !one.begins);
  const forAll = (method, held) => {
    const accounts = [...new Set(held.map((one) => one.address))];
    /** @returns {import('../../calls.js').Call[]} */
    const calls = (values) => accounts.map((officer) => [method, { ...values, officer }]);
    return openForm(method, { officer: accounts[0] }, { calls });
  };
  const isPerson = offices.some(({ role }) => role !== 'directory');
  return [
    isStopped(person)
      ? action('lift', () =>
          forAll(
            'controls.lift',
            offices.filter((one) => one.isStopped),
          ),
        )
      : serving.length > 0 && action('suspend', () => forAll('controls.stop', serving)),
    isPerson && offices.some(({ role }) => !ELECTED.includes(role)) && action('dismiss', () => dismiss(address)),
    isPerson && canLink && !member && action('link', () => openForm(LINK, { officer: address })),
  ];
}

/** The field of an appointment for the membership of somebody who works with another account. */
function listMemberField(canLink) {
  const field = findMethod(LINK).fields.find(({ name }) => name === 'member');
  return canLink ? [{ ...field, label: t('products.membership'), isOptional: true }] : [];
}

/** It comes first, so that the roles of both accounts are checked. @returns {import('../../calls.js').Call[]} */
const linkFirst = (officer, member) => (member ? [[LINK, { officer, member }]] : []);

const appoint = (canLink) =>
  openForm(
    'members.grant_role',
    {},
    {
      filled: { termSeconds: 0 },
      fields: ({ fields }) => [...fields, ...listMemberField(canLink)],
      calls: ({ member, ...values }) => [...linkFirst(values.holder, member), ['members.grant_role', values]],
    },
  );

export function officersView({ people, canLink, roles }) {
  /** @type {import('../list.js').Column[]} */
  const columns = [
    { key: 'address', label: t('products.officer'), kind: 'person' },
    {
      key: 'role',
      label: t('products.roles'),
      value: (row) => row.offices.map(sayOffice).join(t('staff.comma')),
      cell: (row) => row.offices.map(officeLine),
    },
    {
      key: 'status',
      label: t('products.status'),
      value: sayStatus,
      cell: (row) => badge(sayStatus(row), isStopped(row) ? 'bad' : 'good'),
    },
    actionsColumn((row) => personActions(row, canLink)),
  ];
  const [title, key] = [t('products.holders'), (row) => row.address];
  const add = button(t('products.appoint'), () => appoint(canLink));
  const role = ({ number, name }) =>
    h(
      'li',
      h('span', name, ELECTED.includes(number) && h('small.soft', ' · ', t('products.elected'))),
      changeLink('office', number),
    );
  return split(
    panel(title, add, list({ id: 'officers', title, columns, rows: people, key, sort: 'role' })),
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
    closed: await Promise.all(staff.closedTills.map(withLimits)),
    canLink: staff.canLink,
    custodians: staff.custodians,
    par: classes[0]?.par ?? 0,
  };
}

/** @returns {import('../../calls.js').Call} */
const giveDesk = (holder) => ['members.grant_role', { holder, role: 'desk', termSeconds: 0 }];

/** A new teller gets the limits of the present ones, and as a rule also serves members at the desk. */
function appointTeller({ tellers, par, canLink }) {
  const usual = Object.fromEntries(Object.entries(USUAL_LIMITS).map(([name, shares]) => [name, shares * BigInt(par)]));
  const desk = { name: 'isDesk', label: t('products.alsoDesk'), form: 'flag' };
  return openForm(
    SET_TILL,
    {},
    {
      title: t('products.appointTeller'),
      filled: { ...usual, ...tellers.find(({ asset }) => asset === me.asset), isDesk: true },
      fields: (method) => [...method.fields, desk, ...listMemberField(canLink)],
      calls: ({ isDesk, member, ...till }) => [
        ...linkFirst(till.cashier, member),
        [SET_TILL, till],
        ...(isDesk ? [giveDesk(till.cashier)] : []),
      ],
    },
  );
}

function tillActions(row) {
  if (!BigInt(row.floatLimit)) return badge(t('products.tillClosed'), 'warn');
  const till = { cashier: row.address, asset: row.asset };
  return [
    action('change', () =>
      openForm(SET_TILL, till, { filled: row, title: t('products.change.named', { name: personText(row.address) }) }),
    ),
    action('dismiss', () => dismiss(row.address)),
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
      list({
        id: 'tills',
        title: tills,
        columns,
        rows: [...data.tellers, ...data.closed],
        empty: t('products.noTills'),
      }),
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
