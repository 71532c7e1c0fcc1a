// A secret ballot: choose and ask for the clerks' signatures, hand it in, find it among the counted ones.
// Who reads what this device keeps of a ballot knows the vote.
import { act } from '../act.js';
import { choices, forgetWarning, ranking } from '../ballots.js';
import { CHOICES } from '../calls.js';
import { encode, hex, number, random, unhex } from '../codec.js';
import { Limit } from '../constants.js';
import { button, closeSheet, openSheet, signButton } from '../controls.js';
import { h, reload } from '../dom.js';
import { holder } from '../holder.js';
import { DAY, addTexts, date, t } from '../i18n.js';
import { keep, me, visit } from '../me.js';
import { hint } from '../parts.js';
import { Refused, ask } from '../rpc.js';
import { KEY_BYTES, SALT_BYTES, blind, encodeMessage, keyBytes, unblind } from './blind_rsa.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

const TOKENS_END_SECONDS = DAY;

/** A ballot desk keeps the ballots of many members. */
const slotOf = (proposal) => (visit.customer ? `${proposal}/${visit.customer.member}` : proposal);

/** Each try is kept: one without an answer may yet be the one that counts. */
const listTries = (proposal) => me.secretBallots?.[slotOf(proposal)] ?? [];
const keepTries = (proposal, tries) => keep({ secretBallots: { ...me.secretBallots, [slotOf(proposal)]: tries } });

/**
 * For each clerk the modulus, the number that is to be signed, and the factor that hides it.
 * @returns {Promise<[bigint, bigint, bigint][]>}
 */
function expand(proposal, clerks, { token, marks, secrets }) {
  const message = encode(['secret ballot', unhex(me.coop.genesisHash), proposal, unhex(token), marks]);
  return Promise.all(
    secrets.map(async ({ salt, factor }, at) => {
      const modulus = BigInt(clerks[at].modulus);
      return [modulus, await encodeMessage(modulus, message, unhex(salt)), BigInt(factor) % modulus];
    }),
  );
}

async function askToken({ proposal, title }, clerks, marks, choice) {
  if (marks.length > Limit.BALLOT_MARKS)
    throw new Refused('secret.tooMany', { data: { params: { n: Limit.BALLOT_MARKS } } });
  // With twice the bytes of the modulus, the rest of a factor is even.
  const secrets = clerks.map(() => ({ salt: hex(random(SALT_BYTES)), factor: hex(random(2 * KEY_BYTES)) }));
  const drawn = { token: hex(random(32)), marks, secrets };
  const blinded = (await expand(proposal, clerks, drawn)).map((one) => blind(...one));
  if (blinded.includes(null)) throw new Refused('secret.badKey');
  keep({}); // another tab may have tried since
  keepTries(proposal, [...listTries(proposal), drawn]);
  return act([['voting.ask_token', { proposal, blinded: blinded.map(keyBytes) }]], {
    say: (_, { isDone }) => t(isDone ? 'secret.requested' : 'secret.effect', { title }),
    more: () => [h('p.effect', choice), hint(t('secret.final'))],
  });
}

async function handIn(proposal, clerks, signed) {
  for (const kept of listTries(proposal)) {
    const numbers = await expand(proposal, clerks, kept);
    const signatures = numbers.map((one, at) => unblind(...one, number(unhex(signed[at]))));
    if (signatures.length < clerks.length || signatures.includes(null)) continue;
    const ballot = hex(encode([proposal, [unhex(kept.token), kept.marks, signatures.map(keyBytes)]]));
    await ask({ taken: ['gov_castSecret', { ballot }] }, null); // as a stranger
    keepTries(proposal, [{ ...kept, isHandedIn: true }]);
    return reload();
  }
  throw new Refused('secret.elsewhere');
}

/** All ballots are read: asking for one would tell the node whose it is. */
async function findOwn(proposal) {
  const [{ token, marks }] = listTries(proposal);
  let [page, isCounted] = [[], false];
  do {
    ({ page } = await ask({ page: ['voting_secretBallots', { proposal, after: page.at(-1)?.token ?? null }] }, null));
    isCounted ||= page.some((one) => one.token === token && String(one.marks) === String(marks));
  } while (page.length);
  openSheet(t('secret.find'), () => [
    h('p', t(isCounted ? 'secret.counted' : 'secret.notCounted')),
    button(t('ok'), closeSheet),
  ]);
}

function paper(one, candidates, clerks) {
  const until = one.ends - TOKENS_END_SECONDS;
  if (me.coop.time >= until) return hint(t('secret.tooLate'));
  if (!clerks.length) return hint(t('secret.noClerks'));
  return [
    one.kind === 'election'
      ? ranking(candidates, (order, said) => askToken(one, clerks, order, said))
      : choices((name) => askToken(one, clerks, [CHOICES[name]], t(name))),
    hint(t('secret.twoSteps', { until: date(until, 'hour') })),
    forgetWarning(one.ends),
  ];
}

function view(one, candidates, clerks, signed) {
  const { proposal, ends } = one;
  const [kept] = listTries(proposal);
  const until = date(ends, 'hour');
  const send = (text, kind) => signButton(text, () => handIn(proposal, clerks, signed), kind);
  if (kept?.isHandedIn)
    return [
      h('p.tick', t('secret.handedIn')),
      hint(t('secret.later')),
      signButton(t('secret.find'), () => findOwn(proposal), 'second'),
      send(t('secret.again'), 'quiet'),
    ];
  if (!signed) return paper(one, candidates, clerks);
  if (!kept) return hint(t('no.secret.elsewhere').replaceAll('\n', ' '));
  if (signed.length < clerks.length) return h('p', t('secret.waits', { n: signed.length, all: clerks.length, until }));
  return [h('p', t('secret.signed', { until })), send(t('secret.handIn')), hint(t('secret.seen'))];
}

/** Ask how a secret vote stands for this member; returns the view of it. */
export async function load(one, candidates) {
  const { proposal } = one;
  const { poll, signed } = await ask({
    poll: ['voting_poll', { proposal }],
    signed: ['voting_token', { proposal, member: holder().member }],
  });
  return () => view(one, candidates, poll.clerks, signed);
}
