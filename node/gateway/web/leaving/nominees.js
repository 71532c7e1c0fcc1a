// A list of nominees is made on this device. The ledger gets only its digest, and the member directory the list
// itself, if this server has one. node/client/nominees.py reads it.
import { act } from '../act.js';
import { findAddress, parseAddress } from '../address.js';
import { sentence } from '../calls.js';
import { encode, hex, random, unhex } from '../codec.js';
import { DirectoryEntry, Limit } from '../constants.js';
import { askButton, button, closeSheet, signButton, textField } from '../controls.js';
import { download } from '../dom.js';
import { holder } from '../holder.js';
import { date, percent, t } from '../i18n.js';
import { me } from '../me.js';
import { parseDecimal } from '../money.js';
import { card, hint, row, rows } from '../parts.js';
import { Refused, call } from '../rpc.js';
import { digest } from '../sha256.js';

const WHOLE_BP = 10_000;
const NO_DIRECTORY = ['directory.not_here', 'directory.no_file', 'rpc.not_yours'];

/** Who is entered so far, and the list that was last offered for signing. Neither outlives the page. */
let entered = [];
let offered = null;

/** The next member at the counter must not see them. */
export function forgetNominees() {
  [entered, offered] = [[], null];
}

/** A list as the ledger learns it when the estate is settled, without any name. @param {any} list */
export const reveal = ({ salt, nominees }) =>
  nominees.map(({ name, details, shareBp, account }, place) => [
    digest('nominee', encode([unhex(salt), place, name, details])),
    shareBp,
    account && parseAddress(account),
  ]);

const computeDigest = (list) => digest('nominees', encode([list.member, reveal(list)]));

const countLeft = () => entered.reduce((left, one) => left - one.shareBp, WHOLE_BP);
const oneLine = (text) => text.replace(/[\s\p{Cc}]+/gu, ' ').trim();

const fields = () => [
  textField('name', t('leaving.name'), Limit.NOMINEE_TEXT_BYTES, true),
  textField('details', t('leaving.details'), Limit.NOMINEE_TEXT_BYTES),
  {
    name: 'share',
    label: t('leaving.share'),
    read(typed) {
      const share = Number(parseDecimal(typed.replace('%', ''), 2));
      return share > 0 && share <= countLeft() ? share : null;
    },
    wrong: t('leaving.badShare', { most: percent(countLeft() * 100) }),
    inputmode: 'decimal',
  },
  {
    name: 'account',
    label: t('leaving.account'),
    read: (typed) => typed && (findAddress(typed) === holder().address ? null : findAddress(typed)),
    wrong: t('leaving.badAccount'),
  },
];

function add({ name, details, share, account }) {
  entered = [...entered, { name: oneLine(name), shareBp: share, details: oneLine(details), account: account || null }];
  closeSheet();
}

const line = ({ name, details, shareBp, account }, end) =>
  row({
    sign: '%',
    title: `${name} · ${percent(shareBp * 100)}`,
    note: [details, account ?? t('leaving.held')].filter(Boolean).join(' · '),
    end,
  });

const save = (list) => download('nominees.json', JSON.stringify(list, null, 2));

/** Upload a list, and return the calls that put it on file; none without a directory or a record in it. */
async function upload(list) {
  try {
    const { calls } = await call('directory_putOwnEntry', { kind: 'nominees', content: JSON.stringify(list) });
    return calls.map(({ arguments: { previous, commitment } }) => file(previous, commitment));
  } catch (problem) {
    if (problem instanceof Refused && NO_DIRECTORY.includes(problem.slug)) return [];
    throw problem;
  }
}

const file = (previous, commitment) => [
  'directory.set_own_entry',
  { kind: DirectoryEntry.NOMINEES, previous, commitment },
];

/** The list in the directory, if it is the one that is signed. */
export function readKept(nomination, kept) {
  try {
    const list = JSON.parse(kept.content);
    return hex(computeDigest(list)) === nomination.digest ? list : null;
  } catch {
    return null; // there is none, or another program has put something else there
  }
}

async function sign() {
  const [{ coop }, { member }] = [me, holder()];
  const list = { format: 'coopd/nominees/1', chain: coop.chain, member, salt: hex(random(32)), nominees: entered };
  const filing = await upload(list);
  const done = () => {
    [entered, offered] = [[], list];
    if (!filing.length) save(list);
  };
  const more = () => [
    rows(list.nominees.map((one) => line(one))),
    hint(filing.length ? t('leaving.kept') : t('leaving.keepFile')),
  ];
  const say = (one, options) => (one.name === 'settlement.nominate' ? sentence(one, options) : t('leaving.files'));
  return act([['settlement.nominate', { digest: computeDigest(list) }], ...filing], { say, more, done });
}

function withdraw(kept) {
  const say = ({ name }, { isDone }) =>
    name !== 'settlement.nominate' ? t('leaving.unfiles') : isDone ? t('leaving.withdrawn') : t('leaving.withdraws');
  return act([['settlement.nominate', { digest: null }], ...(kept ? [file(kept.commitment, null)] : [])], { say });
}

export function nomineesCard(nomination, kept) {
  const remove = (one) => button(t('leaving.remove'), () => (entered = entered.filter((it) => it !== one)), 'quiet');
  const signed = readKept(nomination, kept);
  const isOffered = !signed && offered && nomination?.digest === hex(computeDigest(offered));
  const left = countLeft();
  return card(
    t('leaving.nominees'),
    hint(nomination ? t('leaving.signed', { time: date(nomination.signed) }) : t('leaving.none')),
    signed && [
      rows(signed.nominees.map((one) => line(one))),
      hint(t('leaving.kept')),
      button(t('leaving.saveCopy'), () => save(signed), 'quiet'),
    ],
    isOffered && [hint(t('leaving.keepFile')), button(t('leaving.saveFile'), () => save(offered), 'second')],
    entered.length > 0 && rows(entered.map((one) => line(one, remove(one)))),
    entered.length > 0 && left > 0 && hint(t('leaving.left', { share: percent(left * 100) })),
    left === 0
      ? signButton(t('leaving.sign'), sign)
      : entered.length < Limit.NOMINEES && askButton(t('leaving.add'), fields, add, 'second'),
    nomination && signButton(t('leaving.withdraw'), () => withdraw(kept), 'quiet'),
  );
}
