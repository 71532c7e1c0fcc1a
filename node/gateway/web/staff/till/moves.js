// Work on a till as a whole: cash to and from the bank, the hand-over to another till, and the closing count.
import { act } from '../../act.js';
import { parseAddress } from '../../address.js';
import { readText } from '../../calls.js';
import { utf8 } from '../../codec.js';
import { Limit } from '../../constants.js';
import { amountField, askButton, choice, clearDraft, draft, textField, write } from '../../controls.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { parseAmount, price } from '../../money.js';
import { facts, hint } from '../../parts.js';
import { tillCode } from '../../statement/document.js';
import { findPerson, personName } from '../people.js';
import { saying } from './saying.js';

export const SLIP_BYTES_MAX = Limit.REFERENCE_BYTES;

/** A till by its code and its teller. @param {string} teller */
export function tillName(teller) {
  const { name, member } = findPerson(teller);
  const code = tillCode(teller);
  return name || member ? t('till.named', { code, teller: personName(teller) }) : t('till.coded', { code });
}

/**
 * A field for an amount that has an upper limit.
 * @param {string} name
 * @param {string} label
 * @param {bigint | null} most
 * @param {string} tooMuch the key of the text that names the limit as `sum`
 */
export function limitedField(name, label, most, tooMuch) {
  const field = amountField(name, label);
  const isOver = (typed) => most !== null && (field.read(typed) ?? 0n) > most;
  const wrong = isOver((draft[name] ?? '').trim()) ? t(tooMuch, { sum: price(most) }) : field.wrong;
  return { ...field, read: (typed) => (isOver(typed) ? null : field.read(typed)), wrong };
}

/** The choice among accounts, which is left out if there is only one. */
function chooser(name, legend, accounts, describe) {
  const chosen = () => (accounts.includes(draft[name]) ? draft[name] : accounts[0]);
  const options = () => accounts.map((one) => [one, describe(one)]);
  const field = () =>
    accounts.length > 1
      ? choice(legend, options(), chosen(), (one) => write(name, one))
      : facts([legend, options()[0][1]]);
  return { chosen, field };
}

const slipField = () => textField('bankSlip', t('till.bankSlip'), SLIP_BYTES_MAX, true);

function sign(call, key) {
  const word = ({ values: { amount, asset, ref, cashier, receiver } }, _, tense) =>
    t(`${key}.${tense}`, {
      sum: price(amount, asset),
      slip: readText(ref),
      till: tillName(cashier),
      from: tillName(cashier),
      to: receiver && tillName(receiver),
    });
  return act([call], { say: saying({ method: call[0], word }), done: clearDraft });
}

function describeCount({ values }) {
  const [counted, books] = [BigInt(values.counted), BigInt(values.books)];
  return t(`till.result.${counted < books ? 'short' : counted > books ? 'over' : 'agrees'}`, {
    till: tillName(values.cashier),
    counted: price(counted, values.asset),
    sum: price(counted < books ? books - counted : counted - books, values.asset),
  });
}

/** A teller confirms cash that has come from the bank. @param {any} counter */
export function drawButton({ till, custodians }) {
  if (!custodians.length) return null;
  const bank = chooser('custodian', t('staff.office.custodian'), custodians, personName);
  const room = BigInt(till.headroom.inTill);
  const fields = () => [bank.field(), limitedField('amount', t('amount'), room, 'till.noRoom'), slipField()];
  const draw = ({ amount, bankSlip }) => {
    const values = { custodian: parseAddress(bank.chosen()), asset: me.asset, amount, ref: utf8(bankSlip) };
    return sign(['assets.draw', values], 'till.draw');
  };
  return askButton(t('till.draw'), fields, draw, 'quiet');
}

/** A custodian confirms cash that a teller has brought for the bank. @param {{teller: string, balance: string}} till */
export function bankButton({ teller, balance }) {
  const fields = () => [
    facts([tillName(teller), price(balance)]),
    limitedField('amount', t('amount'), BigInt(balance), 'till.holdsOnly'),
    slipField(),
  ];
  const settle = ({ amount, bankSlip }) => {
    const values = { cashier: parseAddress(teller), asset: me.asset, amount, ref: utf8(bankSlip) };
    return sign(['assets.settle', values], 'till.bank');
  };
  return askButton(t('till.bank'), fields, settle, 'link');
}

/**
 * Move cash to another till, or take it over from the till of somebody who is absent.
 * @param {any} counter
 * @param {boolean} isTaking
 */
export function handOverButton({ till, tills, canCount }, isTaking) {
  const others = tills.filter((one) => one.teller !== me.address && (isTaking || one.isServing));
  if (!canCount || !others.length) return null;
  const accounts = others.map((one) => one.teller);
  const other = chooser('otherTill', t(isTaking ? 'till.giver' : 'till.receiver'), accounts, tillName);
  const [most, tooMuch] = isTaking ? [till.headroom.inTill, 'till.noRoom'] : [till.balance, 'till.holdsOnly'];
  const fields = () => [other.field(), limitedField('amount', t('amount'), BigInt(most), tooMuch)];
  const move = ({ amount }) => {
    const [from, to] = isTaking ? [other.chosen(), me.address] : [me.address, other.chosen()];
    const values = { cashier: parseAddress(from), receiver: parseAddress(to), asset: me.asset, amount };
    return sign(['assets.hand_over', values], 'till.handOver');
  };
  return askButton(t(isTaking ? 'till.takeOver' : 'till.handOver'), fields, move, 'quiet');
}

/**
 * Record the count of a till. It is compared with the balance on the screen, and refused if that has changed.
 * @param {string} teller
 * @param {string} balance
 * @param {string} kind the class of the button
 */
export function countButton(teller, balance, kind) {
  const books = BigInt(balance);
  const fields = () => [
    { ...amountField('counted', t('till.counted')), read: (typed) => parseAmount(typed) ?? null },
    hint(t('till.countNote')),
  ];
  const record = ({ counted }) => {
    const values = { cashier: parseAddress(teller), asset: me.asset, counted, books };
    return act([['assets.count_cash', values]], { say: describeCount, done: clearDraft });
  };
  return askButton(t(teller === me.address ? 'till.close' : 'till.count'), fields, record, kind);
}
