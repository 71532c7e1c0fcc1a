// People by name and member number, and the field in which a member is found. Names are held in memory only.
// A name that a view uses is fetched with all others that it lacks, and the view is drawn again.
import { draft, write } from '../controls.js';
import { h, redraw } from '../dom.js';
import { t } from '../i18n.js';
import { visit } from '../me.js';
import { cancelLater, runLater } from '../pending.js';
import { Refused, call } from '../rpc.js';
import { mayOpen } from './screens.js';
import { holds, officeTitle, user } from './user.js';

const PEOPLE_MAX = 500;
const PAUSE_MS = 200;

/**
 * @typedef {{address?: string, member?: number | null, name?: string | null, office?: string | null,
 *   hasRecord?: boolean}} Person
 * @typedef {Person | string | number} Reference a person, the address of their account, or their member number
 * @typedef {Person & {phone?: string | null, born?: number | null}} Match `born` is the year of birth
 */

/** @type {Map<string | number, Person>} */
const known = new Map();
const fresh = new Set();
const wanted = new Set();

const keyOf = (who) => (typeof who === 'object' ? (who.address ?? who.member) : who);

function remember(one) {
  for (const key of [one.address, one.member]) known.set(key, one);
  visit.names[one.address] = describe(one); // for the sentences of confirmations
}

/**
 * Fetch the names of people. Views need not call this; confirmations and printouts do, before they are made.
 * @param {(Reference | null | undefined)[]} people
 * @returns {Promise<boolean>} whether anything was fetched
 */
export async function loadPeople(people) {
  const keys = [...new Set(people.filter(Boolean).map(keyOf))].filter((key) => key && !fresh.has(key));
  for (let at = 0; at < keys.length; at += PEOPLE_MAX) {
    const part = keys.slice(at, at + PEOPLE_MAX);
    const { items } = await call('staff_getPeople', {
      accounts: part.filter((key) => typeof key === 'string'),
      members: part.filter((key) => typeof key === 'number'),
    });
    items.forEach(remember);
    for (const key of part) fresh.add(key);
  }
  return keys.length > 0;
}

/** If names cannot be fetched, people are shown by number. */
const tryToLoad = (people) =>
  loadPeople(people).catch((problem) => (problem instanceof Refused ? false : Promise.reject(problem)));

visit.loadNames = tryToLoad;

/** Fetch the names that views have used since the last call. */
export function loadWanted() {
  const people = [...wanted];
  wanted.clear();
  return tryToLoad(people);
}

/** Have names fetched again when they are next used, since a record may have changed. */
export const refreshPeople = () => fresh.clear();

/** Have missing names asked for again: a node that has just started, or is being restored, gets them later. */
export function refreshNameless() {
  for (const key of fresh) if (!known.get(key)?.name) fresh.delete(key);
}

/**
 * What is known of a person now.
 * @param {Reference} who
 * @returns {Person}
 */
export function findPerson(who) {
  if (typeof who === 'object' && who.name) return who;
  const key = keyOf(who);
  if (!fresh.has(key)) wanted.add(key);
  const given = typeof who === 'object' ? who : typeof who === 'number' ? { member: who } : { address: who };
  return { ...given, ...known.get(key) };
}

/** @param {Person} one */
function callName({ name, member, office, address }) {
  if (name || member) return name || t('memberNumber', { n: member });
  const ending = address?.slice(-4).toUpperCase() ?? '';
  return t('staff.unnamed', { title: office ? officeTitle(office) : t('staff.account'), ending });
}

const describe = (one) =>
  one.name && one.member ? t('staff.person', { name: one.name, n: one.member }) : callName(one);

/**
 * A person in running text: "Tumaini Wambiro (no. 6)", or "Member 6" without a directory.
 * @param {Reference} who
 */
export const personText = (who) => describe(findPerson(who));

/**
 * The name alone, for a place that shows the number beside it.
 * @param {Reference} who
 */
export const personName = (who) => callName(findPerson(who));

/**
 * A person as name and member number; with `isLink` it opens the member's file.
 * @param {Reference} who
 * @param {{isLink?: boolean}} [options]
 */
export function person(who, { isLink = false } = {}) {
  const one = findPerson(who);
  const parts = [h('b', callName(one)), one.name && one.member && [' ', h('small', t('staff.no', { n: one.member }))]];
  return isLink && one.member ? h('a.person', { href: `#members/${one.member}` }, parts) : h('span.person', parts);
}

const searchesNames = () => user.hasDirectory && (mayOpen('members') || holds('bookkeeper', 'engaged'));

/** @returns {Promise<{matches: Match[], hasMore: boolean}>} */
async function search(text, includesStaff) {
  if (!searchesNames()) {
    const number = Number(text.normalize('NFKC').match(/^\d{1,9}$/)?.[0]);
    return { matches: number ? (await call('staff_getPeople', { members: [number] })).items : [], hasMore: false };
  }
  const { items, total } = await call('directory_search', { text });
  const people = items.map(({ account, bornYear, ...rest }) => ({ ...rest, address: account, born: bornYear }));
  return { matches: people.filter((one) => includesStaff || one.member), hasMore: total > items.length };
}

/**
 * The state of each search field: what was typed, and the matches for the text `searched`.
 * @type {Map<string, {text: string, searched?: string, matches?: Match[], hasMore?: boolean, at?: number,
 *   problem?: string, includesStaff: boolean}>}
 */
const searches = new Map();

/** Empty all search fields, when another screen is opened. */
export const forgetSearches = () => searches.clear();

async function runSearch(state) {
  cancelLater(state);
  const text = state.text.trim();
  if (state.searched === text && !state.problem) return;
  const outcome = { searched: text, matches: [], hasMore: false, at: -1, problem: null };
  try {
    if (text) Object.assign(outcome, await search(text, state.includesStaff));
  } catch (problem) {
    if (!(problem instanceof Refused)) throw problem;
    outcome.problem = problem.lines.filter(Boolean).join(' ');
  }
  if (state.text.trim() === text && (state.searched !== text || state.problem)) Object.assign(state, outcome);
  redraw();
}

// Enter takes the row that the arrow keys have marked, or else the only match, or else the member whose number was
// typed. It never chooses between people by their name.
function chooseByEnter({ text, searched, matches, hasMore, at }) {
  if (searched !== text.trim()) return undefined;
  return (
    matches[at] ??
    (matches.length === 1 && !hasMore ? matches[0] : matches.find((one) => String(one.member) === searched))
  );
}

async function onKey(event, state, pick) {
  const count = state.matches?.length ?? 0;
  if (event.isComposing || !state.text || !['Enter', 'Escape', 'ArrowDown', 'ArrowUp'].includes(event.key)) return;
  event.preventDefault();
  if (event.key === 'Escape') Object.assign(state, { text: '', searched: undefined, matches: undefined });
  else if (event.key === 'ArrowDown') state.at = Math.min(count - 1, state.at + 1);
  else if (event.key === 'ArrowUp') state.at = Math.max(0, state.at - 1);
  else {
    await runSearch(state);
    const chosen = chooseByEnter(state);
    if (chosen) pick(chosen);
  }
  redraw();
  document.querySelector('.matches [aria-selected="true"]')?.scrollIntoView({ block: 'nearest' });
}

function matchList(id, label, state, pick) {
  const { matches, at, problem } = state;
  const none = problem ?? t(searchesNames() ? 'staff.search.none' : 'staff.search.noNumber');
  if (!matches.length) return h('p.matches.hint', { role: 'status' }, none);
  const option = (one, place) =>
    h(
      'li',
      { id: `${id}-${place}`, role: 'option', 'aria-selected': String(place === at), onclick: () => pick(one) },
      person(one),
      h('small', [one.phone, one.born && t('staff.search.born', { year: one.born })].filter(Boolean).join(' · ')),
    );
  // The field keeps the focus while a match is clicked.
  const onmousedown = (event) => event.preventDefault();
  return h(
    'ul.matches',
    { id: `${id}-matches`, role: 'listbox', 'aria-label': label, onmousedown },
    matches.map(option),
    state.hasMore && h('li.hint', { role: 'option', 'aria-disabled': 'true' }, t('staff.search.more')),
  );
}

/**
 * A field that finds members, and its matches. The caller puts both into an element of the class `finder`.
 * @param {{id: string, label: string, choose: (member: Match) => void, isWrong?: boolean,
 *   includesStaff?: boolean}} field
 */
export function searchField({ id, label, choose, isWrong, includesStaff = false }) {
  const state = searches.get(id) ?? searches.set(id, { text: '', includesStaff }).get(id);
  const pick = (one) => {
    searches.delete(id);
    remember({ address: one.address, member: one.member, name: one.name, hasRecord: one.hasRecord });
    choose(one);
    redraw();
  };
  const oninput = ({ target }) => {
    Object.assign(state, { text: target.value, at: -1 });
    runLater(state, () => runSearch(state), PAUSE_MS);
  };
  const isOpen = Boolean(state.text.trim() && state.searched);
  const hasMatches = isOpen && state.matches.length > 0;
  const field = h('input', {
    id,
    role: 'combobox',
    autocomplete: 'off',
    spellcheck: 'false',
    maxlength: 100,
    value: state.text,
    placeholder: t(searchesNames() ? 'staff.search' : 'staff.search.byNumber'),
    'aria-label': label,
    'aria-invalid': isWrong && 'true',
    'aria-expanded': String(hasMatches),
    'aria-controls': hasMatches && `${id}-matches`,
    'aria-activedescendant': hasMatches && state.at >= 0 && `${id}-${state.at}`,
    oninput,
    onkeydown: (event) => void onKey(event, state, pick),
  });
  return [field, isOpen && matchList(id, label, state, pick)];
}

/**
 * The member picker of a form. The chosen member is `pickedMember(name)`, and `choose` is told of each change.
 * @param {{name: string, label: string, choose?: (member: Match | null) => void, wrong?: string | false,
 *   includesStaff?: boolean}} field `wrong` is a mistake to show below it; `includesStaff` also offers staff who are
 *   not members
 */
export function memberPicker({ name, label, choose, wrong, includesStaff }) {
  const [id, chosen] = [`field-${name}`, pickedMember(name)];
  const set = (one) => {
    write(name, one ?? '');
    choose?.(one);
    redraw();
    document.getElementById(id)?.focus();
  };
  const change = h('button.link', { id, type: 'button', onclick: () => set(null) }, t('staff.change'));
  if (chosen) return h('div.field', h('span', label), h('div.picked', person(chosen), change));
  const [field, matches] = searchField({ id, label, choose: set, isWrong: Boolean(wrong), includesStaff });
  return h(
    'div.finder',
    h('label.field', h('span', label), field, wrong && h('span.wrong', { role: 'alert' }, wrong)),
    matches,
  );
}

/**
 * The member who is chosen in a picker, or null. To fill one in: `write(name, {address, member})`.
 * @param {string} name
 * @returns {Match | null}
 */
export const pickedMember = (name) => draft[name] || null;
