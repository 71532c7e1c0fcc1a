// The list of what waits, or of what was decided.
import { h } from '../../dom.js';
import { DAY, date, formatNumber, t, today } from '../../i18n.js';
import { me } from '../../me.js';
import { amount, price, symbol } from '../../money.js';
import { PAGE_ROWS } from '../list.js';
import { badge } from '../parts.js';
import { personName } from '../people.js';
import { amountOf, kindOf, titleOf } from './wording.js';

/** @type {Record<string, import('../parts.js').Tone>} */
export const OUTCOME_TONES = { done: 'good', rejected: 'bad', expired: 'plain' };

function standing({ decision, actions, expires, readyAt, missing, signed, needsRetry, isForMembers }) {
  if (decision) return badge(t(`approvals.outcome.${decision.outcome}`), OUTCOME_TONES[decision.outcome]);
  if (isForMembers) return badge(t('approvals.needsVote'), 'warn');
  if (needsRetry) return badge(t('approvals.do.retry'), 'warn');
  if (actions.includes('retry')) return badge(t('approvals.failed'), 'bad');
  if (!missing && readyAt) return badge(t('approvals.waitsUntil', { day: date(readyAt, 'short') }));
  if (expires && Math.floor((expires + me.coop.utcOffset) / DAY) <= today())
    return badge(t('approvals.dueToday'), 'bad');
  return badge(t('approvals.signedOf', { n: signed.length, of: signed.length + missing }), 'warn');
}

function entry(item, open) {
  const { maker, filed, expires, decision } = item;
  const sum = amountOf(item);
  const when = decision?.time ?? filed;
  const facts = [
    maker && personName(maker),
    when > 0 && date(when, 'short'),
    expires > 0 && t('approvals.expires', { day: date(expires, 'short') }),
  ];
  return h(
    'li',
    { key: item.item },
    h(
      'a',
      { href: `#approvals/${item.item}`, 'aria-current': item.item === open && 'true' },
      h(
        'span.about',
        h('span.soft.small', kindOf(item)),
        h('b', titleOf(item)),
        h('span.soft.small', facts.filter(Boolean).join(' · ')),
      ),
      h(
        'span.standing',
        sum && h('b', (sum.asset === me.asset ? amount : price)(sum.minor, sum.asset)),
        standing(item),
      ),
    ),
  );
}

function pager({ skip, total, items, tab }, turn) {
  const step = (text, to, disabled) => h('button.link', { type: 'button', disabled, onclick: () => turn(to) }, t(text));
  const [first, last, count] = [skip + 1, skip + items.length, total].map(formatNumber);
  return h(
    'p.pager',
    h('span.soft', t(tab === 'history' ? 'approvals.history.range' : 'staff.list.range', { first, last, count })),
    step('staff.list.previous', skip - PAGE_ROWS, !skip),
    step('staff.list.next', skip + PAGE_ROWS, skip + PAGE_ROWS >= total),
  );
}

function untilField(until, endHistory) {
  const onchange = ({ target }) => endHistory(target.value);
  return h(
    'label.until',
    t('approvals.history.until'),
    h('input', { id: 'field-until', type: 'date', value: until, onchange }),
  );
}

/**
 * @param {any} page the answer of `staff_listApprovals` with described items, the tab, and the open item
 * @param {(skip: number) => void} turn
 * @param {(until: string) => void} endHistory
 */
export function queueCard(page, turn, endHistory) {
  const { items, tab, open, total, until, isComplete } = page;
  const title = t(tab === 'history' ? 'approvals.order.history' : 'approvals.order');
  if (!items.length && !(tab === 'history' && (until || !isComplete)))
    return h('section.card', h('p.empty', t(`approvals.empty.${tab}`)));
  return h(
    'section.card.flush',
    h(
      'div.card-head',
      h('h2', title),
      h(
        'div.corner',
        tab === 'history' ? untilField(until, endHistory) : t('approvals.amountsIn', { symbol: symbol() }),
      ),
    ),
    h(
      'ul.items',
      items.map((item) => entry(item, open?.name)),
    ),
    !items.length && h('p.empty', t('staff.list.empty')),
    total > PAGE_ROWS && pager(page, turn),
    !isComplete && h('p.soft.small.queue-note', t('approvals.history.incomplete')),
    tab === 'mine' && h('p.soft.small.queue-note', t('approvals.note')),
  );
}
