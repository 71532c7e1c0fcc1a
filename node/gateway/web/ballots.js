// What a member can do about a proposal now. Yes, No and Abstain look alike: the page does not vote.
import { act, trial } from './act.js';
import { CHOICES } from './calls.js';
import { encode, hex, random, unhex } from './codec.js';
import { askButton, button, draft, numberField, signButton, write } from './controls.js';
import { download, h } from './dom.js';
import { holder } from './holder.js';
import { DAY, date, t } from './i18n.js';
import { keep, me, visit } from './me.js';
import { card, hint } from './parts.js';
import { nameAndNumber } from './payees.js';
import { Refused, ask } from './rpc.js';
import { sha256 } from './sha256.js';
import { storageWarning } from './storage.js';

export const candidateName = nameAndNumber;

/** Give the candidates of an election their names, where the member directory has them. */
export async function nameCandidates({ one, election, candidates }) {
  const { named } = await ask({
    'named?': election && visit.proof && holder().member && ['directory_getParties', { election: one.proposal }],
  });
  if (!named) return;
  for (const who of candidates) who.name = named.find(({ member }) => member === who.member)?.name;
  for (const { account, name } of named) if (name) visit.names[account] = name;
}

const send = ({ proposal, title }, method, values, names) =>
  act([[method, { proposal, ...values }]], { names: { proposal: () => title, ...names } });

export const choices = (cast, chosen) =>
  h(
    'div.ballot',
    Object.keys(CHOICES).map((name) =>
      signButton(t(name), () => cast(name), 'second', { 'aria-pressed': String(chosen === name) }),
    ),
  );

/** A ballot has a second step, for which this device keeps a secret until `time`. */
export const forgetWarning = (time) => time - me.coop.time >= 7 * DAY && storageWarning('mayForgetBallot');

const findSalt = (proposal) => visit.customer?.deriveSalt(proposal) ?? me.salts[proposal];

/** What a sealed ballot shows. One salt a proposal is kept before anything is signed, and opens any of its ballots. */
export function computeCommitment(proposal, name) {
  if (!visit.customer) keep({ salts: { [proposal]: hex(random(16)), ...me.salts } });
  const salt = unhex(findSalt(proposal));
  return sha256(encode(['ballot', unhex(me.coop.genesisHash), proposal, holder().member, CHOICES[name], salt]));
}

const seal = (one, name) =>
  send(one, 'voting.commit', { commitment: computeCommitment(one.proposal, name) }, { commitment: () => t(name) });

async function reveal(one, salt) {
  for (const choice of Object.values(CHOICES)) {
    const values = { proposal: one.proposal, choice, salt: unhex(salt) };
    if ((await trial([['voting.reveal', values]])).receipt.ok) return send(one, 'voting.reveal', values);
  }
  throw new Refused('salt');
}

function sealed(one, { isSealed }) {
  const salt = findSalt(one.proposal);
  const field = () => [
    {
      name: 'salt',
      label: t('salt'),
      read: (typed) => typed.match(/0x[0-9a-f]{32,64}/i)?.[0] ?? null,
      wrong: t('badSalt'),
    },
  ];
  const note = hint(
    t('sealedNote', { from: date(one.ends, 'hour'), until: date(one.ends + one.policy.quiet, 'hour') }),
  );
  if (me.coop.time >= one.ends)
    return (
      isSealed && [
        salt
          ? signButton(t('reveal'), () => reveal(one, salt))
          : askButton(t('reveal'), field, (typed) => reveal(one, typed.salt)),
        note,
      ]
    );
  return [
    choices((name) => seal(one, name)),
    isSealed && h('p.tick', t('isSealed')),
    note,
    forgetWarning(one.ends + one.policy.quiet),
    isSealed && salt && button(t('keepSalt'), () => download(`ballot-${one.proposal}.txt`, salt), 'quiet'),
  ];
}

/** `cast` gets the candidates in their order, and that in words. */
export function ranking(candidates, cast) {
  const order = draft.ranking ?? [];
  const said = order.map((number) => candidateName(candidates.find((who) => who.candidate === number))).join(' › ');
  const toggle = (who) => {
    const place = order.indexOf(who.candidate) + 1;
    const next = place ? order.filter((other) => other !== who.candidate) : [...order, who.candidate];
    return button([place > 0 && `${place}. `, candidateName(who)], () => write('ranking', next), 'second', {
      'aria-pressed': String(place > 0),
    });
  };
  return card(
    t('rank'),
    candidates.filter((who) => !who.hasLeft).map(toggle),
    order.length > 0 && signButton(t('continue'), () => cast(order, said)),
  );
}

function spreading(one, options) {
  const all = [...options].sort((a, b) => a.option - b.option);
  const fields = all.map(({ option, name }) => numberField(`option${option}`, name));
  const names = { spread: (pairs) => pairs.map(([option, credits]) => `${all[option].name} ${credits}`).join(' · ') };
  const submit = (values) => {
    const spread = Object.values(values)
      .map((credits, option) => [option, credits])
      .filter(([, credits]) => credits);
    if (!spread.length) throw new Refused('points');
    return send(one, 'voting.spread', { spread }, names);
  };
  return askButton(
    t('spread'),
    () => [hint(t('spreadNote', one)), ...fields],
    submit,
    'main',
    Object.fromEntries(fields.map(({ name }) => [name, '0'])),
  );
}

/** The steps of a secret ballot are fetched when one is opened. */
export async function loadSecret({ one, may, candidates }) {
  if (!one.isSecret || !may?.mayVote) return null;
  const part = await import('./secret/ballot.js');
  if (!part) throw new Refused('away');
  return part.load(one, candidates);
}

export function ballot({ one, mine, may, election, candidates, options, secret }) {
  const { state, policy } = one;
  const simply = (text, method) => signButton(text, () => send(one, method), 'second');
  if (state === 'draft') return !one.signers.includes(holder().member) && simply(t('sponsor'), 'voting.sponsor');
  if (state === 'passed') return policy.vetoBp > 0 && simply(t('object'), 'voting.veto');
  if (state !== 'open') return null;
  if (me.coop.time < one.starts)
    return election && !candidates.some((who) => who.member === holder().member) && simply(t('stand'), 'voting.stand');
  if (!may.mayVote) return hint(t('mayNotVote'));
  if (secret) return secret();
  if (policy.sealed) return sealed(one, mine);
  const voted = (mine.choice || mine.hasPaper) && h('p.tick', t('voted'));
  if (voted && !policy.replace) return voted;
  const paper = {
    election: () =>
      ranking(candidates, (order, said) => send(one, 'voting.rank', { ranking: order }, { ranking: () => said })),
    priorities: () => spreading(one, options),
    program: () => choices((name) => send(one, 'voting.vote', { choice: CHOICES[name] }), mine.choice),
  };
  return [paper[one.kind](), voted, hint(policy.replace && `${t('mayChange')} `, t('openVote'))];
}
