// The tab Pay-outs: collect requests into a batch, approve it, download the bank's file, and declare failures.
import { act } from '../../act.js';
import { askButton, choice, closeSheet, draft, signButton, textField, write } from '../../controls.js';
import { download, h } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { inCurrency, me } from '../../me.js';
import { encodeProgram } from '../../methods/programs.js';
import { price, symbol, total } from '../../money.js';
import { hint } from '../../parts.js';
import { sayDestination } from '../../payouts/forms.js';
import { Refused, ask, call } from '../../rpc.js';
import { sha256 } from '../../sha256.js';
import { list } from '../list.js';
import { badge, banner, panel } from '../parts.js';
import { personText } from '../people.js';
import { mayPrepare } from './roles.js';
import { checkButton } from './payout_check.js';

const TONES = { requested: 'plain', approved: 'plain', sent: 'plain', unknown: 'warn', paid: 'good' };
const TEXT_BYTES_MAX = 100;
const SENDING_POLLS = 60;
const POLL_MS = 2_000;

export const load = () => ask({ work: ['payout_getWork'], versions: ['registry_versions'] });

/** @returns {import('../../calls.js').Call} */
const approvalOf = ({ asset }, batch, sum) => ['bank.approve_payout_batch', { batch, asset, total: sum }];
const failureOf = ({ payout }) => ['bank.fail_payout', { payout }];

/** A slip with one sentence, whatever the calls. */
const slipOf = (key, gaps) => ({
  say: (_, { isDone }, at) => (at ? null : t(`payouts.${key}.${isDone ? 'done' : 'effect'}`, gaps)),
});

/** Approve a request by the digest of a call that is built here, so that it can be no other. */
const approve = ({ request, versions }, wanted, slip) =>
  act([['controls.approve', { request, hash: sha256(encodeProgram([wanted], versions)) }]], slip);

function failButton(line) {
  if (line.debit) return h('a', { href: `#bank/items/${line.debit}` }, t('payouts.debit'));
  const slip = slipOf('fail', { reference: line.reference, sum: price(line.amount), who: personText(line.owner) });
  if (line.failure?.eligible.includes(me.address))
    return signButton(t('payouts.fail.confirm'), () => approve(line.failure, failureOf(line), slip), 'link');
  if (line.failure) return badge(t('payouts.fail.waits'), 'warn');
  return line.canFail && mayPrepare() && signButton(t('payouts.fail'), () => act([failureOf(line)], slip), 'link');
}

export function lineList(id, title, lines) {
  const isStuck = (one) => ['requested', 'approved'].includes(one.state) && !one.isReady;
  const state = (one) => t(isStuck(one) ? 'payouts.stuck' : `payouts.state.${one.state}`);
  const tone = (one) => (isStuck(one) ? 'warn' : (TONES[one.state] ?? 'bad'));
  /** @type {import('../list.js').Column[]} */
  const columns = [
    { key: 'reference', label: t('payouts.reference'), cell: (one) => h('span.num', one.reference) },
    { key: 'owner', label: t('payouts.member'), kind: 'person' },
    { key: 'details', label: t('payouts.to'), value: (one) => sayDestination(one.details) },
    { key: 'state', label: t('payouts.state'), value: state, cell: (one) => badge(state(one), tone(one)) },
    { key: 'amount', label: t('amount'), kind: 'amount' },
    { key: 'actions', label: t('till.actions'), kind: 'actions', cell: (one) => failButton(one) },
  ];
  return [
    list({ id, title, columns, rows: lines, key: (one) => one.payout, empty: t('payouts.noRequests') }),
    lines.some(isStuck) && hint(t('payouts.stuck.note')),
  ];
}

/** The oldest requests that can share a file, as many as one batch can have. */
function selectRequests({ requests }, { batchMaximum, bulkMaximum, bulkSpan }) {
  const sendable = requests.filter((one) => one.isReady);
  const alike = sendable.filter((one) => one.isSepa === sendable[0].isSepa);
  const bulk = alike.filter((one) => one.payout - alike[0].payout < bulkSpan).slice(0, bulkMaximum);
  return bulk.length > batchMaximum ? bulk : alike.slice(0, batchMaximum);
}

/** The numbers of the pay-outs must ascend. @returns {import('../../calls.js').Call} */
function makingOf({ account }, payouts, { batchMaximum }) {
  if (payouts.length <= batchMaximum) return ['bank.make_payout_batch', { account, payouts }];
  const first = payouts[0];
  const selection = new Uint8Array(((payouts[payouts.length - 1] - first) >> 3) + 1);
  for (const payout of payouts) selection[(payout - first) >> 3] |= 1 << ((payout - first) & 7);
  return ['bank.make_bulk_payout_batch', { account, first, selection }];
}

/** A bulk batch counts as sent only some blocks after its transaction. */
async function waitUntilSent({ batch, parts }) {
  for (let polls = 0; parts.length && !(await call('bank_payoutBatch', { batch })).sent; polls++) {
    if (polls === SENDING_POLLS) throw new Refused('payouts.busy');
    await new Promise((resume) => setTimeout(resume, POLL_MS));
  }
}

function requestsPanel(account, { work, versions }) {
  const ready = selectRequests(account, work);
  const sum = total(ready.map((one) => one.amount));
  const make = () => {
    const program = encodeProgram([approvalOf(account, work.nextBatch, sum)], versions);
    const calls = [
      makingOf(account, ready.map((one) => one.payout), work),
      ['controls.request', { program, asFoundingBoard: false }],
    ];
    return act(calls, slipOf('make', { n: ready.length, sum: price(sum), account: account.name }));
  };
  const title = t('payouts.requestsFor', { account: account.name });
  return panel(
    title,
    ready.length > 0 && mayPrepare() ? signButton(t('payouts.make'), make) : t('statement.currency', { symbol: symbol() }),
    lineList(`requests-${account.account}`, title, account.requests),
  );
}

/** The chain records the batch as sent before the gateway gives out its file. */
function fileButton(account, batch) {
  const formats = account.kind === 'bank' ? ['09', '03', 'csv'] : ['csv'];
  const format = () => (formats.includes(draft.format) ? draft.format : account.hasColumns ? 'csv' : formats[0]);
  const options = formats.map((one) => [one, one === 'csv' ? 'CSV' : `pain.001.001.${one}`]);
  const fields = () => [
    batch.sent && banner('warn', t('payouts.again.lead'), t('payouts.again.note')),
    formats.length > 1 && choice(t('payouts.format'), options, format(), (one) => write('format', one)),
    textField('ownNumber', t('payouts.ownNumber'), TEXT_BYTES_MAX, format() !== 'csv'),
    format() !== 'csv' && textField('ownBank', t('payouts.ownBank'), TEXT_BYTES_MAX),
    ...(format() !== 'csv' && batch.payouts.some((one) => one.isSepa) ? ['ownTown', 'ownCountry'] : []).map((name) =>
      textField(name, t(`payouts.${name}`), TEXT_BYTES_MAX),
    ),
  ];
  const submit = async (own) => {
    const kind = format() === 'csv' ? { format: 'csv' } : { format: 'pain.001', version: format() };
    const fetchFile = () => call('payout_writeFile', { batch: batch.batch, ...kind, ...own });
    const save = ({ name, content }) => {
      download(name, content);
      closeSheet();
    };
    const file = await fetchFile();
    if (file.content !== null) return save(file);
    const slip = slipOf('send', { reference: batch.reference, n: file.count, sum: price(file.total) });
    const finish = () => waitUntilSent(batch).then(fetchFile).then(save);
    await act([['bank.send_payout_batch', { batch: batch.batch }]], { ...slip, finish });
  };
  return askButton(t(batch.sent ? 'payouts.again' : 'payouts.send'), fields, submit, batch.sent ? 'quiet' : 'main');
}

function batchButton(account, batch) {
  const { approval, reference, payouts } = batch;
  if (!approval) {
    const isWritable = !batch.sent || payouts.every((one) => ['sent', 'unknown'].includes(one.state));
    return mayPrepare() && isWritable && !batch.isBusy && fileButton(account, batch);
  }
  const slip = slipOf('approve', { reference, n: payouts.length, sum: price(batch.total), account: account.name });
  const reject = () => act([['controls.reject', { request: approval.request }]], slipOf('reject', { reference }));
  if (approval.maker === me.address) return signButton(t('payouts.reject'), reject, 'quiet');
  const wanted = approvalOf(account, batch.batch, batch.total);
  return (
    approval.eligible.includes(me.address) &&
    signButton(t('payouts.approve'), () => approve(approval, wanted, slip))
  );
}

function batchPanel(account, batch) {
  const title = t('payouts.batch', { reference: batch.reference, sum: price(batch.total) });
  const gaps = { n: batch.approval?.missing, time: batch.sent && date(batch.sent, 'hour'), account: account.name };
  return panel(
    title,
    batchButton(account, batch),
    h('p', t(`payouts.batch.${batch.isBusy ? 'busy' : batch.state}`, gaps)),
    lineList(`batch-${batch.batch}`, title, batch.payouts),
    batch.sent && checkButton(batch),
  );
}

/** @param {any} data */
export function view(data) {
  const accounts = inCurrency(data.work.accounts);
  if (!accounts.length) return h('p.empty', t('payouts.noChannel'));
  const singles = ({ account, name, singles: lines }) => {
    const title = t('payouts.singles', { account: name });
    return lines.length > 0 && panel(title, null, lineList(`singles-${account}`, title, lines));
  };
  return h(
    'div.stack',
    accounts.map((account) => [
      requestsPanel(account, data),
      account.batches.map((batch) => batchPanel(account, batch)),
      singles(account),
    ]),
  );
}
