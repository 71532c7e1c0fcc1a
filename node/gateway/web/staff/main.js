// The back office: which screen is shown, and when it is loaded again. screens.js says what a screen is.
import { askAgain } from '../act.js';
import { attempt, button, clearDraft, closeSheet, currentTask, refusal, refusals } from '../controls.js';
import { h } from '../dom.js';
import { drawPage } from '../frame.js';
import { storePage } from '../gateways.js';
import { applyPreferences, t } from '../i18n.js';
import { me, visit } from '../me.js';
import { beginLoading, endLoading, renewAfterBlock } from '../pending.js';
import { Refused, call, follow } from '../rpc.js';
import { meet } from '../session.js';
import { takeDemoKey } from './demo.js';
import { entrance } from './entrance.js';
import { frame, onSlash } from './frame.js';
import { forgetLists } from './list.js';
import { lock, startGuarding } from './lock.js';
import { explainRefusal } from './parts.js';
import { forgetSearches, loadWanted, refreshNameless, refreshPeople } from './people.js';
import { loadAccess } from './reports/access.js';
import { loadRestart, viewRestart } from './restart.js';
import { SCREENS, mayOpen } from './screens.js';
import { loadDateWarning } from './moved_dates.js';
import { addStaffTexts } from './texts.js';
import { recall } from './till/recall.js';
import { warnOfVoidedCounts } from './till/requests.js';
import { warnOfOneCopy } from './uploads.js';
import { user } from './user.js';
import * as MODULES from './*/screen.js';

const RENEW_MS = 10_000;
const RENEW_AWAY_MS = 3_000;
const root = document.documentElement;

/**
 * @type {{route?: string, name?: string, rest?: string[], data?: any, problem?: Refused, isLoaded?: boolean,
 *   wasDrawn?: boolean}}
 */
let shown = {};
let extras = {}; // badges and cards, by the name of their screen
let isLoading = false;
let isOutdated = false;
let hasSignedIn = false;
let timer;

const isUnconfirmed = () => user.unconfirmed.includes(user.address);
const listMenu = () => Object.keys(SCREENS).filter((name) => name in MODULES && mayOpen(name) && !isUnconfirmed());
const isSignedIn = () => Boolean(visit.proof && user.address);

// A route that the menu lacks is still tried, so that links work; the gateway decides what may be read.
function findRoute() {
  const route = location.hash.slice(1);
  if (route === 'restart') return route;
  if (!isSignedIn()) return route.startsWith('link') ? route : 'sign-in';
  if (isUnconfirmed()) {
    if (route !== 'keys') location.replace('#keys'); // so that it stays open after going back
    return 'keys';
  }
  if (!listMenu().length) return 'no-office';
  return Object.hasOwn(MODULES, route.split('/')[0]) ? route : listMenu()[0];
}

// Old figures must not stay on the screen when a view fails.
function guarded(view) {
  try {
    return view();
  } catch (bug) {
    reportError(bug);
    return refusal(new Refused('bug'));
  }
}

function content() {
  const { name, data, problem, isLoaded } = shown;
  if (problem) return [h('h1', t('stopped')), refusal(problem, button(t('again'), renew))];
  if (!isLoaded) return h('div.waiting', h('i'), h('i'));
  if (name === 'restart') return guarded(() => viewRestart(data));
  if (!isSignedIn()) return entrance();
  if (name === 'no-office') return [h('h1', t('staff.noOffice')), h('p', t('staff.noOffice.note'))];
  return guarded(() => MODULES[name].view(data));
}

function build() {
  const entry = (name) => {
    const { badge, card } = extras[name] ?? {};
    // While a member is served, a button on a card would sign in that member's name.
    return { name, badge, card: card && !visit.customer && guarded(() => MODULES[name].card(card)) };
  };
  return frame(isSignedIn() ? listMenu().map(entry) : null, shown.name, content());
}

function draw() {
  drawPage(build());
  // Never a member's name: the browser keeps titles in its history.
  const screen = Object.hasOwn(SCREENS, shown.name) && t(`staff.menu.${shown.name}`);
  document.title = [screen, t('staff.title'), me.coop?.name].filter(Boolean).join(' – ');
  loadWanted().then((hasNew) => hasNew && draw());
}

function turnTo(route) {
  const [name, ...rest] = route.split('/');
  const isOtherScreen = name !== shown.name;
  const isFirst = !shown.route;
  shown = { route, name, rest };
  delete root.dataset.ready;
  if (isOtherScreen) forgetLists();
  forgetSearches();
  refreshPeople();
  clearDraft();
  if (isFirst) return;
  closeSheet();
  document.querySelector('main').focus({ preventScroll: true });
  scrollTo(0, 0);
  MODULES[name]?.enter?.(rest);
}

// A badge or a card that cannot be loaded is left out; the screen says what is wrong.
async function loadExtras() {
  const optional = (load) => load?.().catch((problem) => (problem instanceof Refused ? null : Promise.reject(problem)));
  const load = async (name) => {
    const [badge, card] = await Promise.all([optional(MODULES[name].loadBadge), optional(MODULES[name].loadCard)]);
    return [name, { badge, card }];
  };
  extras = Object.fromEntries(await Promise.all(listMenu().map(load)));
}

async function load() {
  if (location.hash.startsWith('#demo/')) await takeDemoKey();
  const [session] = await Promise.all([visit.proof && call('staff_getSession', { address: me.address }), meet()]);
  Object.assign(user, session);
  user.engagement = user.offices.includes('engaged') ? await loadAccess() : null;
  if (user.hasDirectory) refreshNameless();
  if (findRoute() !== shown.route) turnTo(findRoute());
  const screen = shown;
  const loadScreen = screen.name === 'restart' ? loadRestart : MODULES[screen.name]?.load;
  const [data] = await Promise.all([loadScreen?.(screen.rest), loadExtras()]);
  Object.assign(screen, { data, problem: null, isLoaded: true });
  build(); // to learn which names it needs, so that they are there when it is first drawn
  await loadWanted();
}

function stumble(problem) {
  if (!(problem instanceof Refused)) reportError(problem);
  if (!shown.route) turnTo(findRoute());
  if (problem.slug === 'away') visit.isAway = true;
  if (problem.slug === 'away' && shown.isLoaded) return;
  Object.assign(shown, { data: null, problem: problem.slug ? problem : new Refused('bug') });
}

// Renewals never overlap: however many blocks come during one, one more follows.
async function renew() {
  if (findRoute() !== shown.route) delete root.dataset.ready;
  isOutdated = isLoading;
  if (isLoading) return;
  isLoading = true;
  clearTimeout(timer);
  beginLoading();
  await load().catch(stumble);
  isLoading = false;
  if (document.body.hidden) return; // it is being locked
  // A change of keys can end the sign-in before its receipt arrives, and locking now would leave its outcome unknown.
  if (!visit.proof && me.unsettled && currentTask().sheet?.title === t('sending')) {
    timer = setTimeout(renew, RENEW_AWAY_MS);
    return;
  }
  // The sign-in has ended, or another tab has changed the account.
  if (user.address && (!visit.proof || user.address !== me.address)) return lock();
  if (findRoute() !== shown.route && !visit.isAway && !shown.problem) return renew();
  timer = setTimeout(renew, isOutdated ? 0 : visit.isAway ? RENEW_AWAY_MS : RENEW_MS);
  if (me.coop?.gateways?.length > 1) storePage('/staff-sw.js', '/staff');
  draw();
  if (!shown.wasDrawn && !shown.problem) {
    shown.wasDrawn = true;
    MODULES[shown.name]?.shown?.(shown.data);
  }
  if (isSignedIn() && !hasSignedIn) {
    hasSignedIn = true;
    if (me.unsettled) attempt(askAgain);
  }
  root.dataset.ready = shown.route;
  endLoading(isLoading || isOutdated); // `shown` of a screen may have begun another load
}

function start() {
  visit.isStaff = true;
  visit.warn = (calls) => [warnOfVoidedCounts(calls), warnOfOneCopy(calls)];
  visit.loadWarning = loadDateWarning;
  visit.recall = recall;
  addStaffTexts();
  applyPreferences();
  refusals.explain = explainRefusal;
  startGuarding();
  addEventListener('redraw', draw);
  addEventListener('keydown', onSlash);
  for (const event of ['hashchange', 'reload', 'online', 'offline', 'focus']) addEventListener(event, renew);
  follow('blocks', () => renewAfterBlock(renew));
  renew();
}

start();
