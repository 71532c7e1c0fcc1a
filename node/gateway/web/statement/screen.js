// A member's own statement for any period, to read and to print: #statement/FIRST/LAST.
import { button } from '../controls.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { me } from '../me.js';
import { card, hint } from '../parts.js';
import { loadStatement, periodForm, statementBody } from './document.js';

/** @param {string[]} period */
export const load = async (period) => (me.member ? loadStatement(me.member, period) : {});

/** @param {any} loaded */
export const view = (loaded) => [
  h('div.head', h('h1', t('statement.title'))),
  loaded.fromDay ? periodForm('statement', loaded) : card(null, hint(t('statement.noMember'))),
  loaded.statement && [
    button(t('statement.print'), () => print(), 'quiet'),
    card(null, statementBody(loaded.statement)),
  ],
];
