// What was put to the members, how each vote stands, and calling an election.
import { CHOICES } from '../../calls.js';
import { meter } from '../../charts.js';
import { CountMethod } from '../../constants.js';
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { DAY, date, language, t } from '../../i18n.js';
import { me } from '../../me.js';
import { typeName } from '../../methods/book.js';
import { capital } from '../../methods/values.js';
import { facts } from '../../parts.js';
import { Refused, ask, call } from '../../rpc.js';
import { describeRequest } from '../actions/describe.js';
import { openForm } from '../actions/form.js';
import { findVote, openProposal } from '../actions/proposal.js';
import { list } from '../list.js';
import { badge, panel, split } from '../parts.js';
import { person } from '../people.js';
import { officeTitle, user } from '../user.js';

const UNDECIDED = ['draft', 'open', 'counting', 'passed'];
const DECIDED = ['executed', 'rejected', 'no_quorum', 'vetoed', 'lapsed', 'withdrawn'];
const TERM_SECONDS = 2 * 365 * DAY;

async function listAll() {
  const pages = await ask(
    Object.fromEntries([...UNDECIDED, ...DECIDED].map((state) => [state, ['gov_list', { state }]])),
  );
  const found = [];
  for (let [state, page] of Object.entries(pages)) {
    found.push(...page.items);
    while (page.next) found.push(...(page = await call('gov_list', { state, after: page.next })).items);
  }
  return found.sort((a, b) => b.proposal - a.proposal);
}

async function loadOne(proposal) {
  const found = await ask({
    one: ['gov_get', { proposal }],
    election: ['voting_election', { proposal }],
    'desks?': ['controls_ballotDesks', { proposal }],
    'candidates?': ['voting_candidates', { proposal }],
  });
  const { program, state } = found.one;
  return { ...found, told: program && (await describeRequest(program, { isPast: !UNDECIDED.includes(state) })) };
}

export async function load([number]) {
  const all = await listAll();
  const proposal = Number(number) || all[0]?.proposal;
  return { all, opened: proposal && (await loadOne(proposal)) };
}

async function callElection() {
  const { types, board } = await ask({ types: ['voting_policies'], 'board?': ['controls_board'] });
  const type = types.find(({ name }) => name === 'election')?.type;
  const seats = (board?.isHandedOver ? board.directors : board?.founders)?.length || null;
  const filled = {
    title: t('governance.electionTitle'),
    role: 'board',
    seats,
    term: TERM_SECONDS,
    method: CountMethod.SINGLE_TRANSFERABLE_VOTE,
  };
  return openForm('voting.call_election', type ? { type } : {}, { filled });
}

async function askMembers() {
  const vote = await findVote([]);
  if (!vote) throw new Refused('governance.noAdvisory');
  return openProposal(vote);
}

export const buttons = () => [
  button(t('governance.askMembers'), askMembers, 'second'),
  button(t('governance.callElection'), callElection),
];

function sayStatus({ state, starts }) {
  if (state !== 'open') return t(`state.${state}`);
  return t(me.coop.time < starts ? 'governance.discussion' : 'governance.open');
}

const status = (one) =>
  badge(sayStatus(one), one.state === 'executed' ? 'good' : UNDECIDED.includes(one.state) ? 'warn' : 'plain');

function subject({ one, told, election, candidates }) {
  if (election) {
    const line = ({ member, candidate }) =>
      h('li', person(member), election.elected.includes(candidate) && badge(t('elected')));
    const standing = candidates.filter(({ hasLeft }) => !hasLeft);
    return [
      facts([t('label.role'), officeTitle(election.role)], [t('governance.seats'), String(election.seats)]),
      h('h3', t('governance.candidates')),
      standing.length ? h('ul.lines', standing.map(line)) : h('p.soft', t('noCandidates')),
    ];
  }
  if (!told) return one.state !== 'executed' && h('p', t('advice'));
  // The gateway explains upgrades, modules and changes of operators.
  const explained = (lines) => lines.length > 0 && lines.map((texts) => h('p', texts[language()] ?? texts.en));
  return told.calls.map((made, at) => explained(one.changes[at]) || [h('p.effect', made.say(false)), made.details()]);
}

function count({ kind, state, policy, signatures, tally }) {
  if (state === 'draft') return h('p', t('signedBy', { has: signatures, needs: policy.sponsors }));
  const cast = tally.yes + tally.no + tally.abstain;
  const bar = (name) => h('div.tally', t(name), meter(tally[name], cast, name), h('b', tally[name]));
  const isShown = kind === 'program' && !(policy.sealed && state === 'open');
  return [isShown && Object.keys(CHOICES).map(bar), h('p.soft', t('tookPart', { cast, ...tally }))];
}

function details(opened) {
  const { one } = opened;
  const isBeforeVote = one.state === 'draft' || (one.state === 'open' && me.coop.time < one.starts);
  const withdraw = () => openForm('voting.withdraw', { proposal: one.proposal });
  return panel(
    one.title,
    status(one),
    h(
      'p.soft',
      t('governance.maker'),
      ' ',
      person(one.proposer),
      one.starts > 0 && [
        h('br'),
        t('governance.period', { from: date(one.starts, 'hour'), to: date(one.ends, 'hour') }),
      ],
    ),
    one.words && h('p', t('quoted', { text: one.words })),
    subject(opened),
    count(one),
    opened.desks?.length > 0 && [
      h('h3', t('counter.desks')),
      facts(...opened.desks.map(({ teller, ballots }) => [person(teller), String(ballots)])),
    ],
    h(
      'div.foot',
      h('a', { href: `/#decide/${one.proposal}`, target: '_blank' }, t('governance.ballot')),
      isBeforeVote && one.proposer === user.member && button(t('governance.withdraw'), withdraw, 'second'),
    ),
  );
}

export function view({ all, opened }) {
  /** @type {import('../list.js').Column[]} */
  const columns = [
    { key: 'title', label: t('governance.subject') },
    { key: 'type', label: t('governance.type'), value: (row) => capital(typeName(row.type)) },
    { key: 'ends', label: t('governance.closes'), kind: 'time', cell: (row) => date(row.ends) },
    { key: 'state', label: t('governance.status'), value: sayStatus, cell: status },
  ];
  const [title, route] = [t('governance.allVotes'), (row) => `governance/votes/${row.proposal}`];
  const isSelected = (row) => row.proposal === opened?.one.proposal;
  const table = list({
    id: 'votes',
    title,
    columns,
    rows: all,
    route,
    key: route,
    isSelected,
    empty: t('governance.noVotes'),
  });
  const main = panel(title, h('a', { href: '#actions' }, t('governance.otherProposal')), table);
  return opened ? split(main, details(opened)) : main;
}
