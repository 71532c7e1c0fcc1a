// The days of a report. They stand in the route, so that a report can be linked to and opened again.
import { draft, form } from '../../controls.js';
import { go, h, reload } from '../../dom.js';
import { t } from '../../i18n.js';
import { dayField, isIsoDay } from './fields.js';
import { forgetReport } from './long.js';

/** @typedef {{first: string, last: string}} Period */

/**
 * The period of a route, or else the user's usual one.
 * @param {string[]} rest
 * @param {Period} usual
 * @returns {Period}
 */
export const readPeriod = ([first, last], usual) =>
  isIsoDay(first) && isIsoDay(last) ? { first, last } : { first: usual.first, last: usual.last };

/**
 * The fields of a period, and the button that shows it.
 * @param {Period} period
 * @param {(period: Period) => string | null} routeOf null if something else is missing
 * @param {{isOneDay?: boolean, dayLabel?: string, more?: any}} [options] `more` are fields in front of the days
 */
export function periodForm(period, routeOf, { isOneDay = false, dayLabel = t('reports.day'), more = null } = {}) {
  draft.first ??= period.first;
  draft.last ??= period.last;
  function show(typed) {
    const route = routeOf({ first: typed.first ?? period.first, last: typed.last });
    forgetReport();
    if (route && location.hash !== `#${route}`) go(route);
    else reload();
  }
  const days = isOneDay
    ? [dayField('last', dayLabel)]
    : [dayField('first', t('reports.from')), dayField('last', t('reports.to'))];
  return h('div.filters', form([more, ...days], t('reports.show'), show, 'second'));
}
