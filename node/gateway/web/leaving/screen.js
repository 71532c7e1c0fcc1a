// Leaving the co-op: what the settlement would pay, the resignation and the settlement; and nominees.
import { act } from '../act.js';
import { MemberStatus } from '../constants.js';
import { signButton } from '../controls.js';
import { h } from '../dom.js';
import { holder } from '../holder.js';
import { addTexts, dateOfDay, t, today } from '../i18n.js';
import { price } from '../money.js';
import { card, columns, facts, hint } from '../parts.js';
import { ask } from '../rpc.js';
import { estateCard, loadEstates } from './estates.js';
import * as TABLES from './locales/*.js';
import { nomineesCard } from './nominees.js';

addTexts(TABLES);

/** The fields of a statement, with their signs. */
const LINES = {
  current: 1n,
  savings: 1n,
  interest: 1n,
  loans: -1n,
  reversals: -1n,
  owedCharges: -1n,
  exitCharge: -1n,
  guaranteed: -1n,
  free: 1n,
  shortfall: 1n,
  termDeposits: 1n,
  shares: 1n,
};

/** @param {string[]} rest #leaving/estates is the executor's page */
export async function load([page]) {
  if (page === 'estates') return { estates: await loadEstates() };
  const { member } = holder();
  return ask({
    'plan?': member && ['settlement_plan', { member }],
    'nomination?': member && ['settlement_nomination', { member }],
    'kept?': member && ['directory_getOwnEntry', { account: holder().address, kind: 'nominees' }],
  });
}

/** What the settlement of an exit would pay, in one currency. */
export const settlementLines = (one) =>
  facts(
    ...Object.entries(LINES)
      .filter(([field]) => field === 'free' || BigInt(one[field]))
      .map(([field, sign]) => [t(`leaving.line.${field}`), price(sign * BigInt(one[field]), one.asset)]),
  );

function exitCard({ status, fromDay, statements }) {
  const day = dateOfDay(fromDay);
  const amounts = () => statements.map(settlementLines);
  const charges = statements.map((one) => [one.asset, BigInt(one.exitCharge)]).filter(([, amount]) => amount);
  const resign = () => act([['members.exit']], { more: () => [hint(t('leaving.from', { day })), amounts()] });
  const settle = () => act([['settlement.settle', { charges }]], { more: amounts });
  const isLeaving = [MemberStatus.EXITING, MemberStatus.EXPELLED].includes(status);
  return card(
    t('leaving.settlement'),
    hint(t('leaving.today')),
    amounts(),
    statements.some((one) => BigInt(one.guaranteed)) && hint(t('leaving.guarantees')),
    status !== MemberStatus.DECEASED && h('p', isLeaving ? t('leaving.from', { day }) : t('leaving.ifToday', { day })),
    isLeaving
      ? fromDay <= today() && signButton(t('leaving.settle'), settle)
      : status !== MemberStatus.DECEASED && signButton(t('leaving.resign'), resign, 'second'),
  );
}

const ownView = ({ plan, nomination, kept }) => [
  h('div.head', h('h1', t('leaving'))),
  plan ? columns(nomineesCard(nomination, kept), exitCard(plan)) : card(null, hint(t('leaving.unavailable'))),
];

const estatesView = (estates) => [
  h('div.head', h('h1', t('leaving.estates'))),
  estates.length ? estates.map((one) => estateCard(one, settlementLines)) : card(null, hint(t('nothingWaits'))),
];

export const view = (data) => (data.estates ? estatesView(data.estates) : ownView(data));
