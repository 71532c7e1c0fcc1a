// A transaction whose answer was lost. The browser keeps no names, so it is described anew from its bytes.
import { decodeBody } from '../../calls.js';
import { decode, unhex } from '../../codec.js';
import { me } from '../../me.js';
import { Refused } from '../../rpc.js';
import { describeSigned } from '../actions/describe.js';
import { findPerson, loadPeople } from '../people.js';
import { fetchReceipt, listEvents, printReceipt } from './receipts.js';

const DEPOSITS = ['teller.deposit', 'teller.enter_paper_deposit', 'assets.cash_in'];

const unlessRefused = (problem) => (problem instanceof Refused ? null : Promise.reject(problem));

/** Print the counter's receipt, if the calls have served a member. */
async function print(calls, posted) {
  const deposit = calls.find(({ name }) => DEPOSITS.includes(name));
  const named = deposit ?? calls.find(({ name }) => name === 'teller.issue_receipt');
  const address = named?.values.member ?? calls[0].actor;
  if (!named && address === me.address) return;
  await loadPeople([address]);
  const [issued] = listEvents(posted, 'receiptIssued');
  const { height, index } = posted;
  const place = deposit && issued ? { teller: me.address, receipt: Number(issued.receipt) } : { height, index };
  const { member } = findPerson(address);
  if (member) printReceipt(await fetchReceipt({ member, ...place }), false);
}

/** The sentences of a kept transaction, and how its receipt is printed. @param {{tx: string}} kept */
export async function recall({ tx }) {
  const { calls } = decodeBody(decode(unhex(tx))[0]);
  const told = await describeSigned(calls).catch(unlessRefused);
  return {
    ...(told && { said: [told.say(false)], saidDone: [told.say(true)] }),
    print: (posted) => print(calls, posted).catch(unlessRefused),
  };
}
