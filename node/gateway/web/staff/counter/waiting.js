// What waits for the user as a witness, described from the bytes that they would sign.
import { offer } from '../../act.js';
import { decodeBody, signedContent } from '../../calls.js';
import { decode, unhex } from '../../codec.js';
import { signButton } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { t } from '../../i18n.js';
import { sign } from '../../keys.js';
import { me } from '../../me.js';
import { learnModules } from '../../methods/book.js';
import { ask, call } from '../../rpc.js';
import { describeRequest, describeSigned } from '../actions/describe.js';
import { loadPicture } from '../members/files.js';
import { identity } from '../members/profile.js';
import { panel } from '../parts.js';
import { codeOf, listMissing, share, withSignature } from './witnesses.js';

const POLL_MS = 2_000;
const TELLERS_PART = ['assets.confirm_cash', 'auth.open', 'teller.issue_receipt'];
let timer;

export const listWaiting = async () => (await call('counter_listWaiting', { officer: me.address })).items;

/** A transaction that would use the witness's own authority is left out. */
async function loadItem({ tx, member, address }) {
  const partial = decode(unhex(tx));
  if (decodeBody(partial[0]).calls.some(({ name }) => !name)) await learnModules();
  const { calls, payer } = decodeBody(partial[0]);
  const isFit = (one) => one.actor !== me.address && (one.actor === address || TELLERS_PART.includes(one.name));
  if (payer === me.address || !calls.every(isFit)) return null;
  const { file } = await ask({ file: member && ['staff_getMember', { member, asset: me.asset }] });
  const { photo, signature } = file?.record.details ?? {};
  const [told] = await Promise.all([describeSigned(calls), loadPicture(photo), loadPicture(signature)]);
  // An executor's payment, for example, is inside the program that the member proposes.
  const proposed = calls.filter(({ name }) => name === 'multisig.propose');
  const inner = await Promise.all(proposed.map(({ values }) => describeRequest(values.program)));
  return { partial, file, told, inner };
}

export async function load() {
  const items = await Promise.all((await listWaiting()).map(loadItem));
  // No block announces a transaction that waits.
  clearTimeout(timer);
  timer = setTimeout(() => /^#counter(\/witness)?$/.test(location.hash) && reload(), POLL_MS);
  return items.filter(Boolean);
}

async function witness({ partial, told }) {
  const [body, signatures, reveals] = partial;
  // A teller who uses `coop` has signed already, so the last witness sends it.
  if (!listMissing(partial).length)
    return offer(body, { signatures, reveals, say: (_, { isDone }, at) => told.calls[at].say(isDone) });
  await share(withSignature(partial, me, await sign(signedContent(body))));
  reload();
}

const itemPanel = (item) =>
  panel(
    t('counter.transaction', { code: codeOf(item.partial[0]) }),
    null,
    item.file && identity(item.file),
    [item.told, ...item.inner].flatMap(({ calls }) => calls).map((one) => [h('p.effect', one.say()), one.details()]),
    h('p', t('counter.witnessNote')),
    signButton(t('counter.signAsWitness'), () => witness(item)),
  );

export const view = (items) =>
  items.length ? h('div.stack', items.map(itemPanel)) : h('p.empty', t('counter.nothingWaits'));
