// Paying an estate to the nominees on the list that the member directory keeps.
import { act } from '../../act.js';
import { hex } from '../../codec.js';
import { signButton } from '../../controls.js';
import { date, percent, t } from '../../i18n.js';
import { readKept, reveal } from '../../leaving/nominees.js';
import { settlementLines } from '../../leaving/screen.js';
import { hint } from '../../parts.js';
import { Refused, ask } from '../../rpc.js';
import { loadPeople, personText } from '../people.js';
import { identity, sayAbout } from './profile.js';

async function payNominees(file, nomination, plan) {
  const { kept } = await ask({ 'kept?': ['directory_getOwnEntry', { account: file.address, kind: 'nominees' }] });
  const list = readKept(nomination, kept);
  if (!list) throw new Refused('members.noNominees');
  await loadPeople(list.nominees.map((one) => one.account));
  const nominees = reveal(list);
  const describe = ([person, shareBp, account]) =>
    t(account ? 'members.nominees.paid' : 'members.nominees.held', {
      name: list.nominees[nominees.findIndex(([one]) => hex(one) === person)].name,
      share: percent(shareBp * 100),
      account: account && personText(account),
    });
  await act([['settlement.settle_estate', { member: file.member, nominees }]], {
    say: sayAbout(file, 'settlement.settle_estate', 'members.nominees', (signed) => ({
      nominees: signed.nominees.map(describe).join(t('members.nominees.separator')),
    })),
    more: () => [
      identity(file),
      plan?.statements.map(settlementLines),
      hint(t('members.nominees.note', { time: date(nomination.signed, 'hour') })),
    ],
  });
}

/**
 * @param {any} file the answer of staff_getMember
 * @param {any} nomination the answer of settlement_nomination
 * @param {any} plan the answer of settlement_plan, or null
 */
export const nomineesButton = (file, nomination, plan) =>
  signButton(t('members.nominees'), () => payNominees(file, nomination, plan), 'second');
