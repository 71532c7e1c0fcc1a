// What the user can do with some calls: sign them, send them for approval, or put them to the members.
// Each way is tried with the authority that would run the calls, and only those that can work are offered.
import { HELD_BACK, act, explainFailure, trial } from '../../act.js';
import { decodeBody, encodeBody } from '../../calls.js';
import { hex } from '../../codec.js';
import { Code, ControlsError } from '../../constants.js';
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { encodeProgram } from '../../methods/programs.js';
import { ask } from '../../rpc.js';
import { describeNeeds, loadNeeds } from '../approvals/needs.js';
import { banner } from '../parts.js';
import { loadPeople } from '../people.js';
import { user } from '../user.js';
import { describeRequest, describeSigned } from './describe.js';
import { askReason, sayBeside } from './documents.js';
import { findVote, openProposal } from './proposal.js';

/**
 * @typedef {object} Slip
 * @property {() => void} [done] follows a success
 * @property {string} [title] the one that is suggested for a proposal
 * @property {import('../../calls.js').Call[]} [beside] file notes, attachments or further requests in the same transaction
 */

const passed = () => banner('good', t('actions.passed'));

const voteButton = (vote, slip) =>
  vote && !vote.failure && button(t('actions.toMembersInstead'), () => openProposal(vote, slip), 'second');

/** @param {import('../../calls.js').ReadCall} call */
const identify = ({ name, values }) =>
  JSON.stringify([name, values], (_, one) => (typeof one === 'bigint' ? `${one}` : one));

/** The sentences of the requests that are filed beside the calls, by their programs. @param {Slip} slip */
async function describeFurther({ beside = [] }) {
  const sentences = new Map();
  for (const [, { program }] of beside.filter(([name]) => name === 'controls.request')) {
    const what = (await describeRequest(hex(program))).say(false);
    sentences.set(hex(program), (isDone) => t(`actions.approval.${isDone ? 'done' : 'effect'}`, { what }));
  }
  return sentences;
}

async function offerSigning(calls, vote, slip) {
  const all = [...calls, ...(slip.beside ?? [])];
  const told = await describeSigned(decodeBody(encodeBody({ calls: all, until: 0, gas: 0 })).calls);
  const further = await describeFurther(slip);
  const say = (call, { isDone }) =>
    further.get(call.values.program)?.(isDone) ??
    told.calls.find((one) => identify(one) === identify(call)).say(isDone);
  const details = () => told.calls.slice(0, calls.length).map((one) => one.details());
  return act(all, {
    ...slip,
    say,
    label: t('actions.sign'),
    more: () => [details(), passed(), voteButton(vote, slip)],
  });
}

/** @param {string[]} [reason] what was put on file as the reason, once that was asked for */
async function offerRequest(filing, vote, slip, reason) {
  const { request, program, receipt, directors } = filing;
  const isPending = ({ contract, event }) => contract === 'controls' && event === 'pending';
  const pending = receipt.events.findLast(isPending)?.fields;
  const [told] = await Promise.all([describeRequest(hex(program)), loadPeople(pending?.eligible ?? [])]);
  const needs = pending && ((await loadNeeds(request[0])) ?? pending);
  const to = pending?.eligible.every((one) => directors.includes(one)) ? 'board' : 'approval';
  const further = await describeFurther(slip);
  const say = (call, { isDone }) => {
    if (call.name !== 'controls.request') return sayBeside(call, { isDone });
    if (further.has(call.values.program)) return further.get(call.values.program)(isDone);
    return pending ? t(`actions.${to}.${isDone ? 'done' : 'effect'}`, { what: told.say(false) }) : told.say(isDone);
  };
  const withReason = (calls, said) =>
    offerRequest(filing, vote, { ...slip, beside: [...(slip.beside ?? []), ...calls] }, said);
  const more = () => [
    told.details(),
    reason?.map((line) => h('p.said', line)),
    passed(),
    needs && describeNeeds(needs),
    user.hasDirectory &&
      !reason?.length &&
      button(t('actions.addReason'), () => askReason(told.people, withReason), 'link'),
    voteButton(vote, slip),
  ];
  return act([...request, ...(slip.beside ?? [])], {
    ...slip,
    say,
    more,
    label: t(pending ? `actions.${to}` : 'actions.sign'),
  });
}

/** Try the request that files calls which lack approvals, or which a founder makes for the founding board. */
async function tryRequest(calls, code, { versions, board }) {
  const asFoundingBoard = code === Code.ROLE && Boolean(board?.founders.includes(me.address));
  if (!HELD_BACK.includes(code) && !asFoundingBoard) return null;
  const program = encodeProgram(calls, versions);
  /** @type {import('../../calls.js').Call[]} */
  const request = [['controls.request', { program, asFoundingBoard }]];
  const { receipt } = await trial(request);
  if (asFoundingBoard && [Code.ROLE, ControlsError.NOT_REQUESTABLE].includes(receipt.code)) return null;
  return { request, program, receipt, directors: [...(board?.directors ?? []), ...(board?.founders ?? [])] };
}

/**
 * Offer calls in the first way that can work, or say why none can.
 * @param {import('../../calls.js').Call[]} calls
 * @param {Slip} [slip]
 */
export async function review(calls, slip = {}) {
  const [{ receipt }, chain] = await Promise.all([
    trial(calls),
    ask({ versions: ['registry_versions'], 'board?': ['controls_board'] }),
  ]);
  const [filing, vote] = await Promise.all([tryRequest(calls, receipt.code, chain), findVote(calls, chain.versions)]);
  if (receipt.ok) return offerSigning(calls, vote, slip);
  if (filing?.receipt.ok) return offerRequest(filing, vote, slip);
  // What only a vote can do may become possible while the members vote, so its failure is only a warning.
  const refused = filing?.receipt ?? receipt;
  if (vote && (!vote.failure || vote.isOnlyWay))
    return openProposal(
      { ...vote, notForBoard: refused.code !== Code.ROLE && !vote.failure && (await explainFailure(refused)) },
      slip,
    );
  throw refused.code === Code.ROLE && vote ? vote.failure : await explainFailure(refused);
}
