// What surrounds every screen: the menu, the member search, the state of the connection, the user and the lock.
import { askAgain } from '../act.js';
import { button, closeSheet, currentTask, openSheet } from '../controls.js';
import { go, h } from '../dom.js';
import { languages, leaveButton, preference } from '../entrance.js';
import { skipButton } from '../frame.js';
import { movedNotice } from '../gateways.js';
import { t } from '../i18n.js';
import { me, visit } from '../me.js';
import { quorumBanner } from '../quorum.js';
import { weave } from '../weave.js';
import { icon } from './icons.js';
import { keyWarnings } from './keys/screen.js';
import { lock } from './lock.js';
import { banner, keyHint } from './parts.js';
import { findPerson, personName, searchField } from './people.js';
import { receiptPaper } from './print.js';
import { SCREENS, mayOpen } from './screens.js';
import { officeTitle, user } from './user.js';

const DIGEST = import.meta.url.split('/').at(-2);
const SEARCH = 'member-search';

/** @typedef {{name: string, badge?: number, card?: any}} Entry a screen of the user's menu */

/** The key `/` leads to the member search, unless something is being typed. @param {KeyboardEvent} event */
export function onSlash(event) {
  const isTyping = /** @type {Element} */ (event.target).matches('input, textarea, select');
  if (event.key !== '/' || event.ctrlKey || event.metaKey || event.altKey || isTyping || currentTask().sheet) return;
  event.preventDefault();
  document.getElementById(SEARCH)?.focus();
}

function search() {
  const choose = ({ member }) => {
    document.querySelector('main').focus();
    go(`members/${member}`);
  };
  const [field, matches] = searchField({ id: SEARCH, label: t('staff.search.label'), choose });
  return h('div.finder.search', { role: 'search' }, icon('search'), field, keyHint('/'), matches);
}

function preferences() {
  const options = (prefix, ...values) => values.map((value) => [value, t(`${prefix}.${value}`)]);
  return [
    languages(),
    preference('looks', options('staff.looks', 'auto', 'light', 'dark')),
    preference('receiptPaper', options('staff.paper', 'roll', 'a5'), receiptPaper()),
    h('a.more', { href: '#keys', onclick: closeSheet }, t('staff.menu.keys')),
    h('a.more', { href: '/' }, t('staff.membersPage')),
    leaveButton(),
  ];
}

function account() {
  const { name, member } = findPerson(user.address);
  const titles = [...new Set(user.offices.map(officeTitle))].join(t('staff.comma'));
  const onclick = () => openSheet(t('staff.preferences'), preferences);
  const called = (name || member) && h('b', personName(user.address));
  return h(
    'button.user',
    { type: 'button', title: t('staff.preferences'), onclick },
    called,
    called && titles && ' · ',
    titles,
  );
}

function connection() {
  const trouble = visit.isAway ? t('staff.offline') : visit.isHalted && t('readOnly');
  return h(trouble ? 'p.pulse.away' : 'p.pulse', { role: 'status' }, trouble || t('staff.online'));
}

/** @param {Entry[]} entries @param {string} open */
function menu(entries, open) {
  const link = ({ name, badge }) =>
    h(
      'a',
      { key: name, href: `#${name}`, 'aria-current': name === open && 'page' },
      icon(SCREENS[name].icon),
      h('span', t(`staff.menu.${name}`)),
      badge > 0 && h('span.count', badge),
    );
  return h(
    'nav.menu',
    { 'aria-label': t('staff.title') },
    h('div.links', entries.map(link)),
    entries.map(({ card }) => card),
  );
}

function notices(open) {
  const isUnsettled = visit.proof && me.unsettled && !currentTask().sheet;
  const update = button(t('takePage'), lock, 'link');
  return h(
    'div.notices',
    { role: 'status' },
    visit.isAway && banner('bad', t('staff.away'), t('staff.away.note')),
    quorumBanner(),
    movedNotice(),
    open !== 'keys' && keyWarnings(),
    me.coop && me.coop.staffPage !== DIGEST && banner('warn', t('staff.newVersion'), update),
    isUnsettled && banner('warn', t('staff.unsettled'), t('unknownNote'), ' ', button(t('askAgain'), askAgain, 'link')),
  );
}

/**
 * The whole page. Somebody who is not signed in has no menu.
 * @param {Entry[] | null} entries
 * @param {string} open the name of the screen
 * @param {any} content
 */
export const frame = (entries, open, content) =>
  h(
    entries ? 'div.office' : 'div.office.entrance',
    { id: 'page' },
    h(
      'header.bar',
      skipButton(),
      h('div.cloth', me.coop && weave(9)),
      h('p.brand', h('b', me.coop?.name), h('small', t('staff.title'))),
      entries && mayOpen('members') && search(),
      h('div.status', connection(), entries && [account(), h('button.quiet', { onclick: lock }, t('staff.lock'))]),
    ),
    entries && menu(entries, open),
    h('main', { tabindex: -1, 'data-screen': open }, notices(open), content),
  );
