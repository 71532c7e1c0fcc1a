// Reports that the gateway takes a while to make: it answers with a ticket, and is asked again with that.
import { refusal } from '../../controls.js';
import { h, reload } from '../../dom.js';
import { language, t } from '../../i18n.js';
import { Refused, call } from '../../rpc.js';

/** @typedef {{answer?: any, problem?: Refused}} Outcome neither of them while the report is being made */

/** @type {{subject?: string, ticket?: number, asked?: string, outcome?: Outcome}} */
let kept = {};

/** Have the next report made afresh, from the newest books. */
export function forgetReport() {
  kept = {};
}

/**
 * Ask for a report in `load`. It is not made again after each block, since that would also be logged.
 * @param {keyof RpcResults} method
 * @param {object} params which report it is
 * @param {(answer: any) => any} isReady
 * @param {object} [query] which of its rows
 * @returns {Promise<Outcome>}
 */
export async function loadReport(method, params, isReady, query = {}) {
  const [subject, asked] = [JSON.stringify([method, params, language()]), JSON.stringify(query)];
  const report = (kept = kept.subject === subject ? kept : { subject });
  if (report.asked === asked) return report.outcome;
  try {
    const answer = await call(method, { ...params, ...query, ticket: report.ticket });
    report.ticket = answer.ticket;
    if (isReady(answer)) return Object.assign(report, { asked, outcome: { answer } }).outcome;
    reload();
    return {};
  } catch (problem) {
    if (!(problem instanceof Refused) || problem.slug === 'away') throw problem;
    return problem.slug === 'report.busy'
      ? { problem }
      : Object.assign(report, { asked, outcome: { problem } }).outcome;
  }
}

/**
 * Wait for a report after a button has been pressed.
 * @param {keyof RpcResults} method
 * @param {object} params
 * @param {(answer: any) => any} isReady
 */
export async function awaitReport(method, params, isReady) {
  let answer = await call(method, params);
  while (!isReady(answer)) answer = await call(method, { ...params, ticket: answer.ticket });
  return answer;
}

/**
 * A report, why there is none, or that it is being made.
 * @param {Outcome} outcome
 * @param {(answer: any) => any} view
 */
export function whenReady({ answer, problem }, view) {
  if (problem) return refusal(problem);
  return answer ? view(answer) : h('p.empty', { role: 'status' }, t('reports.preparing'));
}
