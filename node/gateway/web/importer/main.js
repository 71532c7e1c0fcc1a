// The treasurer's page of `coopd import ui`: from a folder of existing records to the opening balances.
// The command holds all state and describes all findings; this page shows them, and passes on what is chosen.
import { button, currentTask, refusal } from '../controls.js';
import { h } from '../dom.js';
import { languages } from '../entrance.js';
import { drawPage, skipButton } from '../frame.js';
import { addTexts, applyPreferences, t } from '../i18n.js';
import { hint } from '../parts.js';
import { Refused } from '../rpc.js';
import { weave } from '../weave.js';
import { balancesView } from './balances.js';
import { fetchState, known } from './command.js';
import { filesView, watchDrops } from './files.js';
import * as TABLES from './locales/*.js';
import { readingView } from './reading.js';

const WORKING_MS = 300;
const WAITING_MS = 2_000;
const root = document.documentElement;

let trouble, timer;

function steps({ reading, book }) {
  const reached = book?.stage === 'finished' ? 3 : book ? 2 : reading ? 1 : 0;
  const step = (name, at) =>
    h(at < reached ? 'li.tick' : 'li', { 'aria-current': at === reached && 'step' }, t(`step.${name}`));
  return h('ol.steps', ['files', 'check', 'load'].map(step));
}

const content = (state) => [
  steps(state),
  state.trouble && refusal(state.trouble),
  !state.isBegun && filesView(state),
  !state.isBegun && readingView(state),
  balancesView(state),
];

function draw() {
  const { state } = known;
  drawPage(
    h(
      'div.entrance.importer',
      { id: 'page' },
      h(
        'header.top',
        skipButton(),
        h('div.cloth', state?.coop && weave(9)),
        h('p.brand', state?.coop?.name ?? 'coopd'),
        languages(),
      ),
      h(
        'main',
        { tabindex: -1 },
        h('div.head', h('h1', t('title')), hint(t('staysHere'))),
        trouble && refusal(trouble, button(t('again'), renew, 'second')),
        state && content(state),
      ),
    ),
  );
  document.title = t('title');
}

async function renew() {
  trouble = await fetchState().catch((problem) => {
    if (problem instanceof Refused) return problem;
    reportError(problem);
    return new Refused('bug');
  });
  const { task, book } = known.state ?? {};
  clearTimeout(timer);
  // The board decides elsewhere, and another machine may load the same book.
  if (task || trouble || known.state.trouble || (book && book.stage !== 'finished'))
    timer = setTimeout(renew, task && !trouble ? WORKING_MS : WAITING_MS);
  draw();
  if (known.begun && !task && !currentTask().sheet) {
    const place = document.querySelector(`[data-after~=${known.begun}]`);
    place?.focus({ preventScroll: true });
    place?.scrollIntoView();
    known.begun = null;
  }
  root.dataset.ready = '';
}

async function start() {
  addTexts(TABLES);
  applyPreferences();
  addEventListener('redraw', draw);
  for (const event of ['hashchange', 'reload', 'focus']) addEventListener(event, renew);
  watchDrops();
  await renew();
}

start();
