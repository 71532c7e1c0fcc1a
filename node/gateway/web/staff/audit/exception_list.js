// The table of exceptions and counted acts, which the exceptions report and the monthly review share.
import { h } from '../../dom.js';
import { formatNumber, language, t } from '../../i18n.js';
import { price } from '../../money.js';
import { describeRequest } from '../actions/describe.js';
import { list, listQuery } from '../list.js';
import { technical } from '../parts.js';
import { loadPeople, personText } from '../people.js';
import { capitalised } from '../reports/fields.js';

const joined = (texts) => texts.join(t('staff.comma'));
const listSigners = ({ approvers, signers, counted, ref }) =>
  ref ? [...approvers, ...signers] : counted.map(({ maker }) => maker);

/** An amount, or a count where the duty has no currency. */
export const sizeText = (size, asset) => (asset ? price(size, asset) : formatNumber(Number(size)));

async function describe(items) {
  await loadPeople(items.flatMap((one) => [...one.members, ...listSigners(one)]));
  for (const item of items.filter((one) => one.program && one.toldIn !== language()))
    Object.assign(item, { told: await describeRequest(item.program, { isPast: true }), toldIn: language() });
  return items;
}

/**
 * Put the open page of a table into words.
 * @param {string} id
 * @param {any[]} items
 */
export async function loadExceptionList(id, items) {
  const { skip, limit } = listQuery(id);
  return { id, total: items.length, rows: await describe(items.slice(skip, skip + limit)), items };
}

function kindText({ heading, duties }) {
  return heading === 'acts' ? capitalised(joined(duties)) : t(`audit.heading.${heading}`);
}

function whatText({ told, postings, text }) {
  const posted = ({ officer, title, amount, asset }) =>
    t(amount.startsWith('-') ? 'audit.debited' : 'audit.credited', {
      who: personText(officer),
      account: title,
      sum: price(amount.replace('-', ''), asset),
    });
  return [text, told?.say(), ...postings.map(posted)].filter(Boolean).join(' ');
}

function sumOf({ counted, postings, event: { fields } }) {
  const ofMoney = counted.filter(({ asset }) => asset);
  if (ofMoney.length) return joined(ofMoney.map(({ amount, asset }) => price(amount, asset)));
  const size = fields.amount ?? fields.shortage ?? '';
  return !postings.length && /^\d+$/.test(size) ? price(String(size), fields.asset) : '';
}

const details = ({ told, event, ref }) =>
  technical(told?.details(), h('p.ref', `${event.contract}.${event.event} ${JSON.stringify(event.fields)} ${ref}`));

/**
 * @param {Awaited<ReturnType<typeof loadExceptionList>>} loaded
 * @param {string} title
 * @param {string} empty
 */
export const exceptionList = ({ id, total, rows, items }, title, empty) =>
  list({
    id,
    title,
    empty,
    rows,
    total,
    loadAll: () => describe(items),
    isFixed: true,
    columns: [
      { key: 'time', label: t('audit.time'), kind: 'time' },
      { key: 'heading', label: t('audit.kind'), value: kindText },
      { key: 'what', label: t('audit.done'), value: whatText },
      { key: 'members', label: t('audit.concerns'), value: (one) => joined(one.members.map(personText)) },
      {
        key: 'signers',
        label: t('audit.signedBy'),
        value: (one) => joined(listSigners(one).map(personText)) || t('audit.automatic'),
      },
      { key: 'amount', label: t('amount'), value: sumOf },
      { key: 'raw', label: t('staff.technical'), kind: 'actions', cell: details },
    ],
  });
