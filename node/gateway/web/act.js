// Send a transaction: simulate, confirm, sign, submit. The confirmation is made of the bytes that are signed.
// A transaction is kept before it is sent, and nothing else is signed until its outcome is known.
import { formatAddress } from './address.js';
import { decodeBody, encodeBody, readText, sentence, signedContent } from './calls.js';
import { encode, hex, unhex } from './codec.js';
import { Code, ControlsError, Limit } from './constants.js';
import { button, closeSheet, openSheet, refusal, signButton } from './controls.js';
import { h, reload } from './dom.js';
import { date, spellAmount, t } from './i18n.js';
import { schemeOf, sign } from './keys.js';
import { keep, me, visit } from './me.js';
import { currency, price } from './money.js';
import { facts, hint, icon } from './parts.js';
import { quorumBanner } from './quorum.js';
import { Refused, ask, call } from './rpc.js';
import { meet } from './session.js';
import { sha256 } from './sha256.js';
import { weave } from './weave.js';

const LIFE_SECONDS = 480;
const GAS_SPARE = 10_000;
const TRIAL_GAS_BOUGHT = 200_000;
/** The codes of calls that need more officers, or a waiting period. */
export const HELD_BACK = [ControlsError.SIGNATURES, ControlsError.WAIT];

/** Run calls without a signature; returns the receipt that they would get, and the terms of their gas. */
export async function trial(calls) {
  if (visit.customer) return visit.customer.trial(calls);
  const { account, fee, head } = await ask({
    account: ['auth_account', { address: me.address }],
    fee: ['auth_fee'],
    head: ['chain_getHeader'],
  });
  const gasPrice = fee?.price ?? 0;
  const free = Math.min(Number(account.freeGas), Limit.TX_GAS);
  const most = Math.max(Math.floor(free * 0.9), gasPrice ? TRIAL_GAS_BOUGHT : GAS_SPARE);
  const until = Math.floor(head.time / 1000) + LIFE_SECONDS;
  const receipt = await call('tx_simulate', { tx: hex(encodeBody({ calls, until, gas: most, gasPrice })) });
  const gas = Math.min(most, Math.ceil(receipt.gas * 1.3) + GAS_SPARE);
  const cost = (BigInt(Math.max(0, gas - Number(account.freeGas))) * BigInt(gasPrice) + 999_999n) / 1_000_000n;
  return { receipt, gas, gasPrice, fee: cost > 0n && price(cost, fee.asset) };
}

/** Why a receipt is a failure, as it is told to a person. */
export async function explainFailure({ raw }) {
  const error = await call('tx_explainFailure', { receipt: raw, asset: me.asset });
  return new Refused(error.data.slug, error);
}

async function mustSucceed(receipt) {
  if (!receipt.ok) throw await explainFailure(receipt);
}

/**
 * @typedef {object} Slip
 * @property {object} [names] what numbers refer to
 * @property {(call: any, options: any, at?: number) => string | null} [say] how a call is described
 * @property {(calls: any[]) => any} [more] what else to read
 * @property {string} [label] of the button
 * @property {() => void} [done] what follows a success
 * @property {(receipt: any) => any} [printed] what else its receipt shows
 * @property {(receipt: any) => any} [finish] shows a success in the place of that receipt
 * @property {() => void} [next] at the counter, what follows the receipt
 * @property {string} [memo] of the transaction
 */

/**
 * Offer calls for signing.
 * @param {any[]} calls
 * @param {Slip} [slip]
 */
export async function act(calls, slip = {}) {
  if (visit.customer) return visit.customer.act(calls, slip);
  await meet();
  if (me.unsettled) return askFirst();
  const { receipt, fee, ...gas } = await trial(calls);
  if ([...HELD_BACK, Code.ROLE].includes(receipt.code)) {
    const part = await import('./oversight/filing.js');
    if (await part?.offerFiling(calls, slip, receipt.code === Code.ROLE)) return;
  }
  await mustSucceed(receipt);
  const warning = await visit.loadWarning?.(calls, receipt);
  const more = (read) => [warning?.(), slip.more?.(read)];
  offer(encodeBody({ calls, until: me.coop.time + LIFE_SECONDS, ...gas, memo: slip.memo }), { ...slip, more, fee });
}

/**
 * Offer the bytes of a transaction for signing; others may have signed them already.
 * @param {Uint8Array} body
 * @param {Slip & {fee?: any, signatures?: any[], reveals?: any[]}} slip
 */
export function offer(body, { names, say = sentence, more, label, done, fee, signatures = [], reveals = [], ...end }) {
  if (me.unsettled) return askFirst();
  if (visit.isHalted) throw new Refused('halted');
  const { actors, calls, memo } = decodeBody(body);
  const describe = (isDone) => calls.map((one, at) => say(one, { names, isDone, calls }, at));
  const said = describe(false);
  const [{ values }] = calls;
  const words = readText(values.memo ?? memo);
  const inWords = say === sentence && values.amount && spellAmount(values.amount, currency());
  const confirm = async () => {
    const content = signedContent(body);
    const mine = [actors.indexOf(me.address), unhex(me.key), schemeOf(me.key), await sign(content)];
    const tx = hex(encode([body, [...signatures, mine].sort((a, b) => a[0] - b[0]), reveals]));
    const id = formatAddress(sha256(content), 'tx');
    const isWithdrawal = calls[0].name?.startsWith('assets.cash_out');
    const sent = { tx, id, said, saidDone: describe(true), inWords, isWithdrawal };
    keep({ unsettled: sent });
    openSheet(t('sending'), () => effects(said));
    const receipt = await call('tx_submitAndWait', { tx }).catch((refused) => {
      if (!refused.isDropped) return null;
      keep({ unsettled: null });
      throw refused;
    });
    if (receipt?.ok !== false) done?.(); // also while it is unknown: a form that stays filled is paid twice
    await settle(sent, receipt, end);
  };
  openSheet(t('check'), () => [
    quorumBanner(),
    hint(t('signed')),
    effects(said),
    words && h('p.said', t('quoted', { text: words })),
    visit.warn?.(calls),
    more?.(calls),
    fee && facts([t('fee'), fee]),
    signButton([icon('phone'), label ?? t('sign')], confirm),
    hint(t('never')),
  ]);
}

const effects = (said) => said.map((line) => line && h('p.effect', line));

function showUnknown({ said }, again, note) {
  openSheet(t('unknown'), () => [note, effects(said), h('p', t('unknownNote')), button(t('askAgain'), again)]);
}

/** @param {any} sent @param {any} receipt @param {Slip} slip */
async function settle(sent, receipt, slip) {
  if (!receipt) return showUnknown(sent, async () => settle(sent, await resend(sent), slip));
  release(sent);
  await mustSucceed(receipt);
  return slip.finish ? slip.finish(receipt) : showDone(sent, receipt, { printed: slip.printed });
}

/** Another tab may have settled this transaction already, and kept a new one. */
function release({ id }) {
  keep({});
  if (me.unsettled?.id === id) keep({ unsettled: null });
  reload();
}

/** Send a kept transaction again, which cannot pay twice. Returns its receipt, or null while that is unknown. */
const resend = (sent) =>
  call('tx_submitAndWait', { tx: sent.tx }).catch((refused) => {
    if (refused.isFinal) release(sent);
    if (refused.isFinal || refused.slug === 'tx.history_missing') throw refused;
    return null;
  });

/** @param {any} sent @param {any} receipt @param {Slip & {title?: string, note?: any}} shown */
function showDone({ id, said, saidDone = said, inWords, isWithdrawal }, receipt, { printed, title, note }) {
  const { time } = me.coop;
  const has = (name) => receipt.events.some(({ event }) => event === name);
  const isPending = has('cashWaits') && !has('cashedIn') && !has('cashedOut');
  openSheet(title ?? (isPending ? t('pending') : t('done')), () => [
    note,
    isPending ? h('p.notice', isWithdrawal ? t('cashWaits') : t('secondCashier')) : weave(1),
    effects(saidDone),
    printed?.(receipt),
    inWords && h('p', inWords),
    hint(`${me.coop.name} · ${date(time, 'hour')}`),
    !visit.isStaff && h('p.ref', id),
    h(
      'details.technical',
      h('summary', t(visit.isStaff ? 'staff.technical' : 'details')),
      visit.isStaff && h('p.ref', id),
      hint(t('page', { n: receipt.height })),
    ),
    button(t('ok'), closeSheet),
    h(
      'div.pair',
      !visit.isStaff && h('a.button.quiet', { href: `#explorer/${id}` }, t('seeProof')),
      button(t('print'), () => print(), 'quiet'),
    ),
  ]);
}

/**
 * Find out what became of the kept transaction. The person may be doing something else by now, so the answer says
 * that it is about an earlier one.
 * @param {boolean} [isInTheWay] a new transaction was entered, and is not sent
 */
export async function askAgain(isInTheWay = false) {
  const kept = me.unsettled;
  if (!kept) return closeSheet(); // another tab has found out
  const sent = { ...kept, ...(await visit.recall?.(kept)) };
  const note = isInTheWay && h('p.notice', t('notSent'));
  try {
    const receipt = await resend(sent);
    if (!receipt) return showUnknown(sent, () => askAgain(isInTheWay), note);
    release(sent);
    await mustSucceed(receipt);
    showDone(sent, receipt, { title: t('earlierDone'), note });
    await sent.print?.(receipt);
  } catch (refused) {
    if (!(refused instanceof Refused)) throw refused;
    const isLost = refused.slug === 'tx.history_missing';
    const end = () => (release(sent), closeSheet());
    const last = button(isLost ? t('statementChecked') : t('ok'), end);
    openSheet(isLost ? t('unknown') : t('earlierFailed'), () => [note, effects(sent.said), refusal(refused), last]);
  }
}

/** Nothing new is signed until the kept transaction is settled. */
export const askFirst = () => askAgain(true);
