// What a member signs on paper at the counter: a slip, a loan application, a loan agreement or a guarantee.
import { button, closeSheet, openSheet } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { facts, hint } from '../../parts.js';
import { describeId, personOf } from '../members/profile.js';
import { personText } from '../people.js';
import { printDocument, receiptPaper } from '../print.js';

const KINDS = {
  'lending.apply': 'application',
  'lending.apply_for_top_up': 'application',
  'lending.accept': 'agreement',
  'security.offer_guarantee': 'guarantee',
};

/** Ballots with a second step. Their slip names that step, and not the choice. */
const UNFINISHED = { 'voting.commit': 'sealed', 'voting.ask_token': 'requested' };

/**
 * @typedef {object} Paper
 * @property {any} file the answer of staff_getMember
 * @property {string[]} witnesses
 * @property {import('../../calls.js').ReadCall[]} calls
 * @property {(isDone: boolean) => any} effects the sentences of the calls
 * @property {() => any} terms what else the confirmation shows
 */

const kindOf = ({ calls }) => KINDS[calls[0].name] ?? 'slip';

/** Whether the member should be able to read it on paper before anybody signs. @param {Paper} paper */
export const isAgreement = (paper) => ['agreement', 'guarantee'].includes(kindOf(paper));

/** @param {Paper} paper @param {boolean} isPosted */
export function printPaper(paper, isPosted) {
  const [{ file, witnesses, calls }, kind] = [paper, kindOf(paper)];
  const id = describeId(file.record.details);
  const unfinished = calls.map(({ name }) => UNFINISHED[name]).find(Boolean);
  const body = h(
    'div.receipt',
    facts([t('counter.member'), personText(personOf(file))], id && [t('members.field.idNumber'), id]),
    unfinished ? h('p', t(`counter.paper.${unfinished}`)) : [paper.effects(false), paper.terms()],
    kind !== 'slip' && h('p', t(`counter.paper.${kind}.declaration`)),
    h('p.signature', t('till.receipt.signature')),
    h('p.signature', t('counter.paper.teller', { name: personText(me.address) })),
    witnesses.map((address) => h('p.signature', t('counter.paper.witness', { name: personText(address) }))),
  );
  for (const folded of body.querySelectorAll('details:not(.technical)')) folded.setAttribute('open', '');
  const stamp = isPosted ? null : t('counter.paper.draft');
  printDocument({ title: t(`counter.paper.${kind}`), stamp, paper: kind === 'slip' ? receiptPaper() : 'a4' }, body);
}

/**
 * Say that a transaction is done, and print its paper.
 * @param {Paper} paper
 * @param {any} outcome
 * @param {() => any} [next]
 */
export function finishWithPaper(paper, outcome, next = closeSheet) {
  openSheet(t('done'), () => [
    paper.effects(true),
    outcome,
    hint(t('counter.paper.note')),
    button(t('ok'), next),
    button(t('counter.printCopy'), () => printPaper(paper, true), 'quiet'),
  ]);
  printPaper(paper, true);
}
