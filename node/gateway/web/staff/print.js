// Printing a document: it is put beside the screen, where only the printer sees it, and removed afterwards.
import { h } from '../dom.js';
import { date, t } from '../i18n.js';
import { me } from '../me.js';
import { personText } from './people.js';
import { user } from './user.js';

/** @typedef {'roll' | 'a5' | 'a4' | 'a4-landscape'} Paper A roll is 80 mm wide. */

const sheet = () => document.querySelector('#paper');

/** The paper on which this computer prints receipts. @returns {Paper} */
export const receiptPaper = () => me.receiptPaper ?? 'roll';

/**
 * Print under the co-op's name and a title, with the time and the user at the foot. Names must be loaded before.
 * `stamp` is a word such as "Copy" or "Pending".
 * @param {{title: string, note?: any, stamp?: any, paper?: Paper}} document
 * @param {...any} content
 */
export function printDocument({ title, note, stamp, paper = 'a4' }, ...content) {
  const printed = t('staff.printedBy', { time: date(me.coop.time, 'hour'), name: personText(user.address) });
  sheet().replaceChildren(
    h(
      `article.paper.${paper}`,
      h('header', h('p.issuer', me.coop.name), h('h1', title), note && h('p', note), stamp && h('p.stamp', stamp)),
      content,
      h('footer', printed),
    ),
  );
  print();
}

addEventListener('afterprint', () => sheet().replaceChildren());
