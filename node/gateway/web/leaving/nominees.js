// A list of nominees is made on this device. Only its digest is sent; node/client/nominees.py reads its file.
import { act } from '../act.js';
import { findAddress, parseAddress } from '../address.js';
import { encode, hex, random, unhex } from '../codec.js';
import { askButton, button, closeSheet, signButton, textField } from '../controls.js';
import { download } from '../dom.js';
import { date, percent, t } from '../i18n.js';
import { me } from '../me.js';
import { parseDecimal } from '../money.js';
import { card, hint, row, rows } from '../parts.js';
import { digest } from '../sha256.js';

const NOMINEES_MAX = 8;
const TEXT_BYTES_MAX = 200;
const WHOLE_BP = 10_000;

/** Who is entered so far, and the list that was last offered for signing. Neither outlives the page. */
let entered = [];
let offered = null;

function computeDigest({ member, salt, nominees }) {
  const reveal = ({ name, details, shareBp, account }, place) => [
    digest('nominee', encode([unhex(salt), place, name, details])),
    shareBp,
    account && parseAddress(account),
  ];
  return digest('nominees', encode([member, nominees.map(reveal)]));
}

const countLeft = () => entered.reduce((left, one) => left - one.shareBp, WHOLE_BP);
const oneLine = (text) => text.replace(/[\s\p{Cc}]+/gu, ' ').trim();

const fields = () => [
  textField('name', t('leaving.name'), TEXT_BYTES_MAX, true),
  textField('details', t('leaving.details'), TEXT_BYTES_MAX),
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
    read: (typed) => typed && (findAddress(typed) === me.address ? null : findAddress(typed)),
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

function sign() {
  const { coop, member } = me;
  const list = { format: 'coopd/nominees/1', chain: coop.chain, member, salt: hex(random(32)), nominees: entered };
  const done = () => {
    [entered, offered] = [[], list];
    save(list);
  };
  const more = () => [rows(list.nominees.map((one) => line(one))), hint(t('leaving.keepFile'))];
  return act([['settlement.nominate', { digest: computeDigest(list) }]], { more, done });
}

function withdraw() {
  const say = (call, { isDone }) => (isDone ? t('leaving.withdrawn') : t('leaving.withdraws'));
  return act([['settlement.nominate', { digest: null }]], { say });
}

export function nomineesCard(nomination) {
  const remove = (one) => button(t('leaving.remove'), () => (entered = entered.filter((it) => it !== one)), 'quiet');
  const isOffered = offered && nomination?.digest === hex(computeDigest(offered));
  const left = countLeft();
  return card(
    t('leaving.nominees'),
    hint(nomination ? t('leaving.signed', { time: date(nomination.signed) }) : t('leaving.none')),
    isOffered && [hint(t('leaving.keepFile')), button(t('leaving.saveFile'), () => save(offered), 'second')],
    entered.length > 0 && rows(entered.map((one) => line(one, remove(one)))),
    entered.length > 0 && left > 0 && hint(t('leaving.left', { share: percent(left * 100) })),
    left === 0
      ? signButton(t('leaving.sign'), sign)
      : entered.length < NOMINEES_MAX && askButton(t('leaving.add'), fields, add, 'second'),
    nomination && signButton(t('leaving.withdraw'), withdraw, 'quiet'),
  );
}
