// Whether the ledger can confirm transactions. Both pages show the banner, and sign nothing while it shows.
import { h, redraw } from './dom.js';
import { getSetup } from './gateways.js';
import { t } from './i18n.js';
import { visit } from './me.js';

const CHECK_MS = 10_000;
const RECHECK_MS = 2_000;
/** An election of a new leader is shorter than this, and transactions wait for it. */
const GRACE_MS = 5_000;

let lostAt = null;
let timer;

/**
 * Set `visit.isHalted` by an answer of page_getSetup, and ask again unless another answer comes first.
 * @param {{hasQuorum: boolean}} setup
 */
export function noteQuorum({ hasQuorum }) {
  lostAt = hasQuorum === false ? (lostAt ?? performance.now()) : null;
  const isHalted = lostAt !== null && performance.now() - lostAt >= GRACE_MS;
  checkLater();
  if (isHalted === visit.isHalted) return;
  visit.isHalted = isHalted;
  redraw();
}

function checkLater() {
  const check = () => (document.hidden ? checkLater() : getSetup().then(noteQuorum, checkLater));
  clearTimeout(timer);
  timer = setTimeout(check, lostAt === null ? CHECK_MS : RECHECK_MS);
}

/** The banner for the top of every screen, or false. */
export const quorumBanner = () =>
  visit.isHalted && !visit.isAway && h('div.notice', { role: 'alert' }, h('b', t('halted')), h('p', t('haltedNote')));
