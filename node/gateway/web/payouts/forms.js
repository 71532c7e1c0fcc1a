// A member's destinations and pay-outs, on their own page and at the counter. Each digest is computed on this
// device from the details that are shown, as node/client/destinations.py does.
import { parseAddress } from '../address.js';
import { encode, hex, unhex } from '../codec.js';
import { DirectoryEntry, Occasion } from '../constants.js';
import { amountField, askButton, choice, clearDraft, draft, form, signButton, textField, write } from '../controls.js';
import { h } from '../dom.js';
import { addTexts, date, t } from '../i18n.js';
import { inCurrency, me } from '../me.js';
import { price } from '../money.js';
import { facts, hint, icon, row, rows, sum } from '../parts.js';
import { Refused, ask, call } from '../rpc.js';
import { digest } from '../sha256.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

const KINDS = [null, 'bank', 'mpesa', 'wechat', 'alipay', 'token'];
const TEXT_BYTES_MAX = 200;

/**
 * @typedef {object} Signer
 * @property {string} address of the member
 * @property {(calls: any[], slip: any, values: any) => Promise<any>} sign
 * @property {() => any[]} [fields] what every form must also ask for
 */

const computeDigest = (address, { salt, kind, number, holder, bank }) =>
  digest('destination', encode([unhex(salt), parseAddress(address), kind, number, holder, bank]));

/** The details of a destination, unless they are not the ones that were signed. */
const readSigned = (address, one) =>
  one.details && hex(computeDigest(address, one.details)) === one.digest ? one.details : null;

/** An IBAN is printed in groups of four, so that it can be compared with a card. */
const group = ({ kind, number }) =>
  kind === 'bank' && /^[A-Z]{2}\d\d/.test(number) ? number.replace(/.{4}(?=.)/g, '$& ') : number;

const isMobile = ({ kind, number }) => kind !== 'bank' && /^\d+$/.test(number);

/** @param {{kind: string, number: string, holder: string, bank: string} | null} details */
export function sayDestination(details) {
  if (!details) return t('payouts.noDetails');
  const number = isMobile(details) ? `${t(`payouts.kind.${details.kind}`)} +${details.number}` : group(details);
  return [number, details.holder, details.bank].filter(Boolean).join(' · ');
}

/** One sentence for the call of `bank`; the directory's call beside it needs none. */
const slipOf = (key, gaps, more) => ({
  say: ({ name }, { isDone }) => (name.startsWith('bank.') ? t(`payouts.${key}.${isDone ? 'done' : 'effect'}`, gaps) : null),
  more,
  done: clearDraft,
});

const filing = ({ upload }) =>
  upload.calls.map(({ arguments: { previous, commitment } }) => [
    'directory.set_own_entry',
    { kind: DirectoryEntry.DESTINATIONS, previous, commitment },
  ]);

/** A button that signs at once, or first asks for what the signer needs. @param {Signer} signer */
const actionButton = ({ fields }, title, task) =>
  fields ? askButton(title, fields, task, 'quiet') : signButton(title, () => task({}), 'quiet');

/** @param {Signer} signer */
function addButton(signer, kinds) {
  const kind = () => (kinds.includes(draft.kind) ? draft.kind : kinds[0]);
  const options = kinds.map((one) => [one, t(`payouts.kind.${one}`)]);
  const fields = () => [
    kinds.length > 1 && choice(t('payouts.kind'), options, kind(), (one) => write('kind', one)),
    textField('number', t(`payouts.number.${kind()}`), TEXT_BYTES_MAX, true),
    textField('holder', t('payouts.holder'), TEXT_BYTES_MAX, true),
    kind() === 'bank' && textField('bank', t('payouts.bank'), TEXT_BYTES_MAX),
    ...(signer.fields?.() ?? []),
  ];
  const add = async (values) => {
    const typed = { kind: kind(), number: values.number, holder: values.holder, bank: values.bank ?? '' };
    const answer = await call('payout_putDestination', { address: signer.address, add: typed });
    const signed = { kind: KINDS.indexOf(answer.added.kind), digest: computeDigest(signer.address, answer.added) };
    const slip = slipOf('add', { to: sayDestination(answer.added) }, () => hint(t('payouts.add.note')));
    await signer.sign([...filing(answer), ['bank.add_destination', signed]], slip, values);
  };
  return askButton(t('payouts.add'), fields, add, 'second');
}

/** @param {Signer} signer @param {any} found the answer of payout_list */
export function destinationList(signer, found) {
  const line = (one) => {
    const to = sayDestination(readSigned(signer.address, one));
    const remove = async (values) => {
      const { answer } = await ask({ 'answer?': ['payout_putDestination', { address: signer.address, remove: one.digest }] });
      const calls = [...(answer ? filing(answer) : []), ['bank.remove_destination', { digest: one.digest }]];
      await signer.sign(calls, slipOf('remove', { to }), values);
    };
    return row({
      key: one.digest,
      sign: icon(one.kind === 'bank' ? 'savings' : 'phone'),
      title: to,
      note: one.usableFrom > me.coop.time && t('payouts.usableFrom', { time: date(one.usableFrom, 'hour') }),
      end: actionButton(signer, t('payouts.remove'), remove),
    });
  };
  const kinds = inCurrency(found.channels).map((one) => one.kind);
  return [rows(found.destinations.map(line), t('payouts.noDestinations')), kinds.length > 0 && addButton(signer, kinds)];
}

/** @param {Signer} signer @param {any} found */
export function requestForm(signer, found) {
  const kinds = inCurrency(found.channels).map((one) => one.kind);
  const usable = found.destinations.filter(
    (one) => one.usableFrom <= me.coop.time && kinds.includes(one.kind) && readSigned(signer.address, one),
  );
  if (!usable.length) return hint(t(kinds.length ? 'payouts.needsDestination' : 'payouts.noChannel'));
  const chosen = usable.find((one) => one.digest === draft.destination) ?? usable[0];
  const options = usable.map((one) => [one.digest, sayDestination(one.details)]);
  const request = async ({ payout: amount, ...values }) => {
    const { minimum, maximum } = inCurrency(found.channels).find((one) => one.kind === chosen.kind);
    if (minimum && (amount < BigInt(minimum) || amount > BigInt(maximum)))
      throw new Refused('payoutAmount', { data: { params: { least: price(minimum), most: price(maximum) } } });
    const question = { on: Occasion.PAY_OUT, asset: me.asset, amount: String(amount), product: null };
    const { quote } = await ask({ 'quote?': ['charges_quote', question] });
    const charges = BigInt(quote?.total ?? 0);
    const items = (quote?.items ?? []).map((one) => [one.name, sum(BigInt(one.amount) + BigInt(one.tax))]);
    const more = () => [
      charges > 0n && facts(...items, [t('payouts.debited'), sum(amount + charges)]),
      hint(t('payouts.request.note')),
    ];
    const slip = slipOf('request', { sum: price(amount), to: sayDestination(chosen.details) }, more);
    const asked = { asset: me.asset, amount, destination: chosen.digest, charges };
    await signer.sign([['bank.request_payout', asked]], slip, values);
  };
  const target =
    usable.length > 1
      ? choice(t('payouts.to'), options, chosen.digest, (one) => write('destination', one))
      : h('p', t('labelled', { label: t('payouts.to'), value: options[0][1] }));
  return form([target, amountField('payout'), ...(signer.fields?.() ?? [])], t('continue'), request);
}

/** @param {Signer} signer @param {any} found */
export function payoutList(signer, found) {
  const line = ({ payout, reference, amount, state, changed, details }) => {
    const slip = slipOf('cancel', { sum: price(amount), reference });
    const cancel = (values) => signer.sign([['bank.cancel_payout', { payout }]], slip, values);
    return row({
      key: payout,
      sign: icon('pay'),
      title: t(`payouts.state.${state}`),
      note: [date(changed, 'short'), reference, details && `…${details.number.slice(-4)}`].filter(Boolean).join(' · '),
      end: [sum(amount), state === 'requested' && actionButton(signer, t('payouts.cancel'), cancel)],
    });
  };
  return rows(inCurrency(found.payouts).map(line), t('payouts.none'));
}
