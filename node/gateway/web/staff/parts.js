// What the screens of the back office are made of. style.css says at its top which further classes there are.
import { h } from '../dom.js';
import { t } from '../i18n.js';

/** @typedef {'good' | 'warn' | 'bad' | 'plain'} Tone */

/**
 * The first line of a screen: its title, a note or tabs beside it, and buttons at the right.
 * @param {string} title
 * @param {any} [beside]
 * @param {...any} buttons
 */
export const head = (title, beside, ...buttons) =>
  h('div.screen-head', h('h1', title), h('div.beside', beside), h('div.buttons', buttons));

/**
 * A card with a title, and a note, link or tabs at the right of it.
 * @param {any} title
 * @param {any} corner
 * @param {...any} body
 */
export const panel = (title, corner, ...body) =>
  h('section.card', h('div.card-head', h('h2', title), h('div.corner', corner)), body);

/**
 * The main cards of a screen, and a side panel. `width` is that of the side panel: 'wide' is more than half.
 * @param {any} main
 * @param {any} side
 * @param {'narrow' | 'wide'} [width]
 */
export const split = (main, side, width = 'narrow') =>
  h(`div.split.${width}-side`, h('div.stack', main), h('div.stack.side', side));

/**
 * @param {any} text
 * @param {Tone} [tone]
 */
export const badge = (text, tone = 'good') => h(`span.badge.${tone}`, text);

/**
 * A tinted paragraph whose first sentence is bold.
 * @param {Tone} tone
 * @param {any} lead
 * @param {...any} rest
 */
export const banner = (tone, lead, ...rest) => h(`div.banner.${tone}`, h('b', lead), ' ', rest);

/**
 * Tabs that are routes: [route, text] each, and the route that is open.
 * @param {[string, any][]} items
 * @param {string} open
 */
export const tabs = (items, open) =>
  h(
    'div.tabs',
    items.map(([route, text]) => h('a', { href: `#${route}`, 'aria-current': route === open && 'page' }, text)),
  );

/**
 * Tabs that keep the route and what was typed: [value, text] each.
 * @template T
 * @param {[T, any][]} items
 * @param {T} chosen
 * @param {(value: T) => void} choose
 */
export const switcher = (items, chosen, choose) =>
  h(
    'div.tabs',
    items.map(([value, text]) =>
      h('button', { type: 'button', 'aria-pressed': String(value === chosen), onclick: () => choose(value) }, text),
    ),
  );

/**
 * One key figure; several stand in a `div.figures`.
 * @param {any} label
 * @param {any} value
 * @param {any} [note]
 * @param {Tone} [tone]
 */
export const keyFigure = (label, value, note, tone = 'plain') =>
  h(`div.card.key-figure.${tone}`, h('p.label', label), h('p.value', value), h('p.note', note));

/**
 * The key that does what a button does.
 * @param {string} name
 */
export const keyHint = (name) => h('kbd', { 'aria-hidden': 'true' }, name);

/**
 * The only place for commands, addresses, hashes and names of rules.
 * @param {...any} content
 */
export const technical = (...content) => h('details.technical', h('summary', t('staff.technical')), content);

/**
 * The reason and advice of a refusal. Lines that name a rule or a command go under the technical details.
 * @param {string[]} lines
 * @param {{rule?: string, limit?: string, actual?: string}} [params]
 */
export function explainRefusal(lines, { rule, limit, actual } = {}) {
  const namesRule = (line) => Boolean(rule) && line.includes(rule);
  const isTechnical = (line) => namesRule(line) || /\bcoopd? [a-z]/.test(line);
  const given = lines.filter(Boolean);
  const hasFigures = given.some(namesRule) && [limit, actual].every((one) => (one ?? '-') !== '-');
  const [plain, hidden] = [given.filter((line) => !isTechnical(line)), given.filter(isTechnical)];
  const paragraphs = (texts) => texts.map((text) => h('p', text));
  return [
    hasFigures && h('p', t('staff.overLimit', { limit, actual })),
    paragraphs(plain),
    hidden.length > 0 && technical(paragraphs(hidden)),
  ];
}

/**
 * Two letters that stand for a person without a photo.
 * @param {string} name
 */
export function avatar(name) {
  const initials = name.split(/\s+/, 2).map((word) => [...word][0]);
  return h('span.avatar', { 'aria-hidden': 'true' }, initials.join('').toUpperCase());
}
