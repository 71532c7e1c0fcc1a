// One member's ballots for every open proposal, which one transaction carries.
import { act } from '../../act.js';
import { candidateName, computeCommitment, nameCandidates } from '../../ballots.js';
import { CHOICES, sentence } from '../../calls.js';
import { button, choice, draft, form, numberField, write } from '../../controls.js';
import { go, h } from '../../dom.js';
import { holder } from '../../holder.js';
import { date, t } from '../../i18n.js';
import { me } from '../../me.js';
import { hint } from '../../parts.js';
import { Refused, ask, call } from '../../rpc.js';

export async function listOpenProposals() {
  let page = await call('gov_list', { state: 'open' });
  const all = [...page.items];
  while (page.next) all.push(...(page = await call('gov_list', { state: 'open', after: page.next })).items);
  return all;
}

async function loadItem({ proposal }) {
  const voter = { proposal, address: holder().address };
  const item = await ask({
    one: ['gov_get', { proposal }],
    mine: ['gov_getVote', voter],
    may: ['gov_getEligibility', voter],
    election: ['voting_election', { proposal }],
    'candidates?': ['voting_candidates', { proposal }],
    'options?': ['voting_ranking', { proposal }],
  });
  await nameCandidates(item);
  return item;
}

export const load = async () =>
  Promise.all((await listOpenProposals()).filter(({ starts }) => starts <= me.coop.time).map(loadItem));

/** Why a proposal is not on this member's paper, or null. */
function findObstacle({ one, mine, may }) {
  if (me.coop.time >= one.ends) return mine.isSealed ? 'reveal' : 'ended';
  if (one.isSecret) return may.mayVote ? 'secret' : 'ineligible';
  if (mine.choice || mine.hasPaper || mine.isSealed) return 'voted';
  return may.mayVote ? null : 'ineligible';
}

const fieldOf = ({ proposal }, option = '') => `ballot-${proposal}-${option}`;

function rankingButtons({ one, candidates }) {
  const order = draft[fieldOf(one)] ?? [];
  const toggle = (who) => {
    const place = order.indexOf(who.candidate) + 1;
    const next = place ? order.filter((other) => other !== who.candidate) : [...order, who.candidate];
    return button([place > 0 && `${place}. `, candidateName(who)], () => write(fieldOf(one), next), 'second', {
      'aria-pressed': String(place > 0),
    });
  };
  return [hint(t('rank')), h('div.counter-choices', candidates.filter(({ hasLeft }) => !hasLeft).map(toggle))];
}

function creditsField(one, { option, name }) {
  const field = numberField(fieldOf(one, option), name);
  return { ...field, read: (typed) => field.read(typed || '0') };
}

function listFields(item) {
  const [{ one, options }, obstacle] = [item, findObstacle(item)];
  if (obstacle) return [hint(t(`counter.ballot.${obstacle}`))];
  if (one.kind === 'election') return rankingButtons(item);
  if (one.kind === 'priorities') return [hint(t('spreadNote', one)), ...options.map((it) => creditsField(one, it))];
  const answers = [...Object.keys(CHOICES).map((name) => [name, t(name)]), ['', t('counter.ballot.none')]];
  const legend = t('counter.ballot.answer', { n: one.proposal });
  const revealing = { from: date(one.ends, 'hour'), until: date(one.ends + one.policy.quiet, 'hour') };
  return [
    choice(legend, answers, draft[fieldOf(one)] ?? '', (name) => write(fieldOf(one), name)),
    one.policy.sealed && hint(t('sealedNote', revealing)),
  ];
}

/** The call for what is marked on a proposal, or null if nothing is. */
function readBallot({ one, options }, values) {
  const [{ proposal }, marked] = [one, draft[fieldOf(one)]];
  if (one.kind === 'priorities') {
    const spread = options.map(({ option }) => [option, values[fieldOf(one, option)]]).filter(([, credits]) => credits);
    return spread.length ? ['voting.spread', { proposal, spread }] : null;
  }
  if (!marked?.length) return null;
  if (one.kind === 'election') return ['voting.rank', { proposal, ranking: marked }];
  if (one.policy.sealed) return ['voting.commit', { proposal, commitment: computeCommitment(proposal, marked) }];
  return ['voting.vote', { proposal, choice: CHOICES[marked] }];
}

function cast(items, values) {
  const calls = items.map((item) => !findObstacle(item) && readBallot(item, values)).filter(Boolean);
  if (!calls.length) throw new Refused('counter.noBallot');
  const say = (signed, { isDone }) => {
    const { one, candidates, options } = items.find((item) => item.one.proposal === signed.values.proposal);
    const names = {
      proposal: () => one.title,
      commitment: () => t(draft[fieldOf(one)]),
      ranking: (order) => order.map((at) => candidateName(candidates.find((who) => who.candidate === at))).join(' › '),
      spread: (pairs) => pairs.map(([at, n]) => `${options.find(({ option }) => option === at).name} ${n}`).join(' · '),
    };
    return sentence(signed, { names, isDone });
  };
  return act(calls, { say, next: () => go('counter/desk') });
}

export function view(items) {
  const title = ({ one }) => h('h2', h('a', { href: `#decide/${one.proposal}` }, one.title));
  const fields = [...items.flatMap((item) => [title(item), ...listFields(item)]), hint(t('counter.ballot.note'))];
  const submit = (values) => cast(items, values);
  return [
    h('h1', t('counter.form.ballot')),
    h('section.card', items.length ? form(fields, t('counter.ballot.cast'), submit) : hint(t('nothingOpen'))),
  ];
}
