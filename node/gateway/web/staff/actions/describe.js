// Calls in words for staff: methods/describe.js, with people by name and number, and offices by their job titles.
//
//   const told = await describeRequest(item.program);   // in `load`
//   h('h2', told.title), h('p', told.say()), told.details()   // in `view`; `say(true)` is the past tense
import { describeCalls, describeProgram } from '../../methods/describe.js';
import { loadPeople, personText } from '../people.js';
import { officeTitle } from '../user.js';

/** @type {import('../../methods/describe.js').Options} */
export const NAMES = { person: personText, office: officeTitle, loadPeople };

/**
 * Describe the program of a request or a proposal.
 * @param {string} program in hex
 * @param {{isPast?: boolean}} [options] `isPast` for one that is decided: it is not compared with today's values
 */
export const describeRequest = (program, options) => describeProgram(program, { ...NAMES, ...options });

/**
 * Describe the calls that `decodeBody` has read.
 * @param {import('../../calls.js').ReadCall[]} calls
 */
export const describeSigned = (calls) => describeCalls(calls, NAMES);
