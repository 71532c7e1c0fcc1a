// What the co-op has on file about the member, and who has opened that file: #profile/BEFORE.
import { h } from '../dom.js';
import { DAY, addTexts, date, dateOfDay, hasText, t } from '../i18n.js';
import { me } from '../me.js';
import { card, columns, facts, hint, icon, initial, row, rows } from '../parts.js';
import { ask } from '../rpc.js';
// @ts-ignore: page_script.py resolves the pattern
import * as TABLES from './locales/*.js';

addTexts(TABLES);

const BY_OFFICE = 0;
const SHOWN_FIELDS = 'name phones email accounts idType idNumber born address nextOfKin oldNumber branch'.split(' ');
const PICTURES = ['photo', 'signature'];

/** @param {string[]} rest */
export const load = ([before]) =>
  ask({
    record: ['directory_getRecord', { account: me.address }],
    readings: me.member && ['audit_listReadings', { address: me.address, before }],
  });

const writeDay = (isoDay) => dateOfDay(Date.parse(isoDay) / 1000 / DAY);
const label = (field) => (hasText(`profile.field.${field}`) ? t(`profile.field.${field}`) : field);

function listFields(values) {
  const write = (field) => (field === 'born' ? writeDay(values.born) : [values[field]].flat().join(t('comma')));
  return SHOWN_FIELDS.filter((field) => values[field]?.length).map((field) => [label(field), write(field)]);
}

const sayChange = ({ field, old, new: now }) =>
  PICTURES.includes(field)
    ? label(field)
    : t('profile.changed', { field: label(field), old: old || t('profile.empty'), now: now || t('profile.empty') });

const pendingNotice = ({ changes }) =>
  h(
    'div.notice',
    h('p', t('profile.proposed')),
    changes?.filter((one) => one.old !== one.new).map((one) => h('p', sayChange(one))),
  );

function details({ state, member, details: own, contacts, pending }) {
  return card(
    t('profile.onFile'),
    facts(member && [t('member'), member], ...listFields({ ...own, ...contacts })),
    pending.map(pendingNotice),
    hint(t(`profile.state.${state}`)),
  );
}

function changeRow(change) {
  const { time, authorName } = change;
  return row({
    sign: icon('paper'),
    title: sayChange(change),
    note: `${date(time, 'hour')} · ${authorName ?? t('profile.officer')}`,
  });
}

function readerRow({ day, readerName, readerMember, engagement, isToken }) {
  const role = t(isToken ? 'profile.program' : engagement === BY_OFFICE ? 'profile.officer' : 'profile.auditor');
  const title = readerName ?? (readerMember ? t('memberNumber', { n: readerMember }) : role);
  return row({ sign: initial(title), title, note: [writeDay(day), title !== role && ` · ${role}`] });
}

/** One screen of the back office makes several calls, so each reader is listed once a day. */
function readers({ items, next }) {
  const visits = new Map(items.map((one) => [`${one.day} ${one.reader} ${one.engagement}`, one]));
  return card(
    t('profile.readers'),
    rows([...visits.values()].map(readerRow), t('profile.noReaders')),
    next && h('a.more', { href: `#profile/${next}` }, t('profile.earlier')),
    hint(t('profile.readersNote')),
  );
}

/** @param {{record: any, readings: any}} data */
export const view = ({ record, readings }) => [
  h('h1', t('profile')),
  columns(
    [details(record), record.changes.length > 0 && card(t('profile.changes'), rows(record.changes.map(changeRow)))],
    readings && readers(readings),
  ),
];
