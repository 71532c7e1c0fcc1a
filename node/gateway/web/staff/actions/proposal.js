// Put calls to the members: the proposal types that may decide them, the proposal's form, and its confirmation.
import { act, explainFailure } from '../../act.js';
import { METHODS, sentence } from '../../calls.js';
import { hex, unhex } from '../../codec.js';
import { Limit } from '../../constants.js';
import { draft, form, openSheet, textField, write } from '../../controls.js';
import { h } from '../../dom.js';
import { date, percent, t } from '../../i18n.js';
import { findMethod, typeName } from '../../methods/book.js';
import { recordParts } from '../../methods/fields.js';
import { NO_ACTOR, encodeProgram } from '../../methods/programs.js';
import { capital, showSpan } from '../../methods/values.js';
import { facts } from '../../parts.js';
import { call } from '../../rpc.js';
import { banner } from '../parts.js';
import { makeControls, select } from './controls.js';
import { describeRequest } from './describe.js';
import { sayBeside } from './documents.js';

const PATH = 'proposal.';
const NO_PROGRAM = '0x';

/**
 * @typedef {object} Vote
 * @property {string} program in hex
 * @property {any[]} types those that may decide it
 * @property {boolean} isTested
 * @property {import('../../rpc.js').Refused | null} failure why it would fail if it passed today
 * @property {boolean} isOnlyWay no office can make these calls
 * @property {import('../../rpc.js').Refused | false} [notForBoard] why the officers cannot make them this time
 */

/**
 * Find out whether a members' vote can make some calls. Without calls it is an advisory vote.
 * @param {import('../../calls.js').Call[]} calls
 * @returns {Promise<Vote | null>}
 */
export async function findVote(calls, versions = []) {
  const methods = calls.map(([name]) => METHODS[name]);
  if (!methods.every((one) => one.isVoted)) return null;
  const program = calls.length ? hex(encodeProgram(calls, versions, NO_ACTOR)) : NO_PROGRAM;
  const { types, receipt } = await call('gov_rehearse', { program });
  if (!types.length) return null;
  const failure = receipt && !receipt.ok ? await explainFailure(receipt) : null;
  const isOnlyWay = methods.some((one) => !one.offices.length && !one.isForAnybody);
  return { program, types, isTested: Boolean(receipt), failure, isOnlyWay };
}

function describeRules({ sponsors, discussion, voting, timelock, quorumBp, twoReadings }) {
  return facts(
    sponsors > 0 && [t('label.sponsors'), String(sponsors)],
    [t('label.discussion'), showSpan(discussion)],
    [t('label.voting'), showSpan(voting)],
    [t('label.quorumBp'), percent(quorumBp * 100)],
    twoReadings && [t('label.twoReadings'), t('form.yes')],
    timelock > 0 && [t('label.timelock'), showSpan(timelock)],
  );
}

const testRun = ({ isTested, failure }) =>
  failure
    ? banner('warn', t('actions.wouldFail'), failure.lines.filter(Boolean).slice(0, 2).join(' '))
    : isTested && banner('good', t('actions.passed'));

async function confirm(vote, type, values, memo, slip) {
  const name = type.notice ? 'voting.call_hearing' : 'voting.propose';
  const told = vote.program !== NO_PROGRAM && (await describeRequest(vote.program));
  const more = () => [
    h('h3', t('ifYes')),
    told ? [h('p', told.say(false)), told.details()] : h('p', t('advice')),
    facts(
      [t('label.type'), capital(typeName(type.name))],
      type.notice > 0 && [t('label.hearing'), date(Number(values.hearing), 'hour')],
    ),
    testRun(vote),
  ];
  const names = { hearing: (time) => date(time, 'hour') };
  const given = { ...values, type: type.type, program: unhex(vote.program) };
  const say = (made, options) => (made.name === name ? sentence : sayBeside)(made, options);
  return act([[name, given], ...(slip.beside ?? [])], {
    ...slip,
    names,
    say,
    memo,
    more,
    label: t('actions.toMembers'),
  });
}

function view(vote, told, slip) {
  const type = vote.types.find((one) => one.type === draft[`${PATH}type`]) ?? vote.types[0];
  const asked = findMethod('voting.call_hearing').fields.filter(
    ({ name }) => name === 'document' || (name === 'hearing' && type.notice),
  );
  const controls = makeControls(true);
  const parts = recordParts({ lists: {}, controls }, asked, PATH, '', {});
  const options = vote.types.map((one) => [one.type, typeName(one.name)]);
  const send = (typed) => {
    if (controls.listOpen().length) return;
    const values = Object.fromEntries(asked.map(({ name }, at) => [name, parts[at].value(typed)]));
    return confirm(vote, type, { ...values, title: typed[`${PATH}title`] }, typed[`${PATH}memo`], slip);
  };
  const items = [
    textField(`${PATH}title`, t('actions.proposalTitle'), Limit.PROPOSAL_TITLE_BYTES, true),
    textField(`${PATH}memo`, t('actions.proposalReason'), Limit.MEMO_BYTES),
    options.length > 1 &&
      select(`${PATH}type`, t('label.type'), options, type.type, (one) => write(`${PATH}type`, one)),
    ...parts.flatMap((one) => one.items),
    describeRules(type),
  ];
  return [
    told && h('p.effect', told.say(false)),
    vote.failure && testRun(vote),
    vote.notForBoard && banner('warn', t('actions.notForBoard'), vote.notForBoard.lines[0]),
    form(items, t('actions.review'), send),
  ];
}

/**
 * Ask for the title and the reason of a proposal, and then offer it for signing.
 * @param {Vote} vote
 * @param {import('./review.js').Slip} [slip]
 */
export async function openProposal(vote, slip = {}) {
  const told = vote.program !== NO_PROGRAM && (await describeRequest(vote.program));
  for (const name of ['type', 'memo', 'document', 'hearing']) write(PATH + name, '');
  write(`${PATH}title`, slip.title ?? (told ? told.title : '')); // It goes into a block, and has nobody's name.
  openSheet(t('actions.toMembers'), () => view(vote, told, slip));
}
