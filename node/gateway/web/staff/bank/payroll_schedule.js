// The remittance schedule of a month: one officer files the employer's file, and another approves with their own.
import { act, offer } from '../../act.js';
import { encodeBody } from '../../calls.js';
import { button, draft, input, signButton, write } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { formatNumber, t } from '../../i18n.js';
import { me } from '../../me.js';
import { amount, price } from '../../money.js';
import { ask, call } from '../../rpc.js';
import { list } from '../list.js';
import { badge, keyFigure, panel } from '../parts.js';
import { mayPrepare } from './roles.js';
import { dropZone, readColumns, uploadFile, writeRequest } from './upload.js';

const PART_LIFE_SECONDS = 480;
const PART_GAS = 100_000;
const GRAVE = ['unknown', 'ambiguous', 'name'];

/** @param {number} month as in 202703 */
export const formatMonth = (month) => String(month).replace(/\d\d$/, '-$&');

/** A file that was chosen for filing is no second copy of a request that a colleague has filed since. */
const placeOf = (open, month) => `${open.employer}/${month.month}/${month.request}/${month.state}`;

const forget = () => delete draft.schedule;

export async function loadSchedule(open, month) {
  const { approval } = await ask({
    'approval?': month.request && ['staff_getApproval', { officer: me.address, item: String(month.request) }],
  });
  if (draft.schedule?.place !== placeOf(open, month)) forget();
  const isFree = month.state === 'listed' || (month.state === 'closed' && !BigInt(month.paid));
  const mayFile = isFree && mayPrepare();
  return { mayFile, mayApprove: Boolean(approval?.found?.actions.includes('approve')) };
}

async function takeFile(file, open, month) {
  const params = { employer: open.employer, month: month.month, file: await uploadFile(file), columns: readColumns(draft.scheduleColumns) };
  const preview = await call('payroll_previewSchedule', params);
  write('schedule', { place: placeOf(open, month), name: file.name, preview });
  reload();
}

/** The confirmation is made of the signed call. An approval names a request, which the gateway has compared. */
function sign(preview, open, month) {
  const say = ({ name, values }, { isDone = false } = {}) => {
    if (!['bank.accept_schedule', 'controls.approve'].includes(name)) return null;
    const isApproval = name === 'controls.approve';
    const said = isApproval ? { ...preview, month: month.month } : values;
    const facts = { name: open.name, month: formatMonth(said.month), sum: price(said.total) };
    return t(`bank.payroll.${isDone ? 'done' : 'effect'}.${isApproval ? 'approve' : 'accept'}`, facts);
  };
  return act(writeRequest(preview), { say, done: forget });
}

async function enterPart({ employer }, { month }) {
  const part = await call('payroll_getPart', { employer, month });
  if (!part) return reload();
  const calls = writeRequest({ calls: [{ ...part, method: 'bank.enter_schedule' }] });
  const say = (_, { isDone }) => t(isDone ? 'bank.payroll.done.part' : 'bank.payroll.effect.part');
  offer(encodeBody({ calls, until: me.coop.time + PART_LIFE_SECONDS, gas: PART_GAS }), { say });
}

function close({ employer, name }, { month, owed }) {
  const say = ({ name: method }, { isDone = false } = {}) =>
    method === 'bank.close_schedule'
      ? t(isDone ? 'bank.payroll.done.close' : 'bank.payroll.effect.close', { name, month: formatMonth(month), sum: price(owed) })
      : null;
  return act([['bank.close_schedule', { employer, month }]], { say });
}

const findingList = ({ findings }) =>
  list({
    id: 'payroll-findings',
    title: t('bank.payroll.findings'),
    rows: findings,
    isFixed: true,
    empty: t('bank.payroll.noFindings'),
    columns: [
      {
        key: 'kind',
        label: t('bank.payroll.finding'),
        value: ({ kind }) => t(`bank.payroll.finding.${kind}`),
        cell: ({ kind }) => badge(t(`bank.payroll.finding.${kind}`), GRAVE.includes(kind) ? 'bad' : 'warn'),
      },
      { key: 'staffNumber', label: t('bank.payroll.staffNumber') },
      { key: 'member', label: t('bank.way.member'), kind: 'person' },
      { key: 'nameInFile', label: t('bank.payroll.nameInFile') },
      { key: 'asked', label: t('bank.payroll.asked'), kind: 'amount' },
      { key: 'deducted', label: t('bank.payroll.deducted'), kind: 'amount' },
    ],
  });

function previewBody(open, month) {
  const { name, preview } = draft.schedule;
  const isApproval = preview.calls.length > 0;
  return [
    h('div.spread', h('p', name), button(t('bank.payroll.otherFile'), () => (forget(), reload()), 'link')),
    h(
      'div.figures',
      keyFigure(t('bank.payroll.deducted'), amount(preview.total), t('bank.payroll.rows', { count: formatNumber(preview.rows) })),
      keyFigure(t('bank.payroll.asked'), amount(preview.asked)),
      keyFigure(t('bank.payroll.findings'), formatNumber(preview.findings.length)),
    ),
    findingList(preview),
    h(
      'div.spread',
      h(isApproval ? 'p.passed' : 'p.soft', t(isApproval ? 'bank.payroll.copyAgrees' : 'bank.payroll.notCredited')),
      signButton(t(isApproval ? 'bank.payroll.approve' : 'bank.send'), () => sign(preview, open, month)),
    ),
  ];
}

const columnsField = () =>
  h(
    'details.reading-options',
    h('summary', t('bank.options')),
    input({ name: 'scheduleColumns', label: t('bank.columns'), placeholder: 'staff,name,skip,amount,amount' }),
    h('p.soft.small', t('bank.payroll.columns.note')),
  );

export function scheduleCards(open, month, { mayFile, mayApprove }) {
  if (month.state === 'listing') return null;
  const { state, request } = month;
  const zone = { label: t('bank.payroll.drop'), note: t(mayApprove ? 'bank.payroll.drop.own' : 'bank.payroll.drop.note') };
  const takesFile = mayFile || mayApprove;
  return panel(
    t('bank.payroll.schedule', { month: formatMonth(month.month) }),
    request && h('a', { href: `#approvals/${request}` }, t('bank.pending.request', { n: request })),
    !takesFile && h('p', t(`bank.payroll.about.${state}`, { sum: amount(month.owed), reference: open.reference })),
    takesFile && (draft.schedule ? previewBody(open, month) : [dropZone(zone, ([file]) => takeFile(file, open, month)), columnsField()]),
    ['entering', 'owed'].includes(state) &&
      mayPrepare() &&
      h(
        'div.buttons',
        state === 'entering' && signButton(t('bank.payroll.enterPart'), () => enterPart(open, month), 'second'),
        signButton(t('bank.payroll.close'), () => close(open, month), 'link'),
      ),
  );
}
