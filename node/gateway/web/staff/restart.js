// Directors sign a restart of the stopped ledger: #restart. Nobody signs in. What is shown is read from the bytes
// that are signed.
import { hex, unhex } from '../codec.js';
import { button, form, write } from '../controls.js';
import { h, reload } from '../dom.js';
import { languages } from '../entrance.js';
import { date, t } from '../i18n.js';
import { DEVICE, checkNumber, listKeys, schemeOf, sign, touch } from '../keys.js';
import { letterKey } from '../letter.js';
import { me, visit } from '../me.js';
import { SPARE, lockKey, ownerName, spareField } from '../officer/secrets.js';
import { facts, hint } from '../parts.js';
import { findSkip, readHeader, readRecord } from '../prove.js';
import { Refused, call } from '../rpc.js';
import { digest, sha256, tagged } from '../sha256.js';

const ENGINES = { 1: 'Raft', 2: 'BFT' };

export async function loadRestart() {
  visit.isAway = false; // The node is stopped on purpose, and these forms do not need it.
  const served = await call('chain_getRestart');
  if (!served) return null;
  /** @type {Record<string, any>} */
  const header = { ...readHeader(served.header), id: digest('header', unhex(served.header)) };
  const [record, hash] = [readRecord(served.record), digest('epoch', unhex(served.record))];
  const skip = findSkip(header, record);
  if (skip === null || hex(header.genesis) !== me.coop.genesisHash) throw new Refused('restart.other');
  return { served, header, record, skip, hash, content: tagged('ratification', header.genesis, hash) };
}

async function send(signature, key = null) {
  lockKey();
  await call('chain_signRestart', { signature: hex(signature), key });
  reload();
}

/** The browser keys of this computer, including one that the members' page has made. */
function listBrowserKeys() {
  const keys = listKeys().some(({ key }) => key === me.key) || !me.key ? listKeys() : [...listKeys(), me];
  return keys.filter(({ key }) => schemeOf(key) === DEVICE);
}

function ways(content) {
  const label = (one) => t('restart.browserKey', { who: ownerName(one), code: checkNumber(one.key) });
  const withSpare = ({ spare }) => {
    const secret = letterKey(SPARE, spare);
    write('spare', '');
    return send(secret.sign(sha256(content)), hex(secret.key));
  };
  return [
    h('p.notice', t('restart.warning')),
    button(t('restart.passkey'), async () => send((await touch(sha256(content))).signature)),
    listBrowserKeys().map((one) => button(label(one), async () => send(await sign(content, one)), 'second')),
    h('details', h('summary', t('keys.spare.use')), form([spareField()], t('restart.spare'), withSpare, 'second')),
  ];
}

function details({ served, header, record, skip, hash, content }) {
  return [
    facts(
      [t('restart.time'), date(header.time / 1000, 'hour')],
      [t('restart.height'), String(header.height)],
      [t('restart.validators'), record.validators.map(([operator]) => operator).join(t('comma'))],
      [t('restart.engine'), ENGINES[record.engine]],
      [t('restart.skip'), String(skip)],
      [t('restart.signed'), t('restart.count', { n: served.approvals, needed: served.threshold })],
    ),
    h('p.label', t('restartCode')),
    h('p.ref', hex(hash).slice(2).match(/.{4}/g).join(' ')),
    served.isRatified ? h('p.notice', { role: 'status' }, t('restart.ratified')) : ways(content),
  ];
}

export const viewRestart = (restart) =>
  h(
    'div.narrow',
    h('section.card', h('h1', t('restart.title')), restart ? details(restart) : hint(t('restart.none'))),
    languages(),
  );
