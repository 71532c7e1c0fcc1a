// The lock, and the rule that the browser stores no personal data.
import { t } from '../i18n.js';
import { storage, visit } from '../me.js';

export const IDLE_MS_MAX = 10 * 60_000;
const CHECK_MS = 5_000;

let activeAt = Date.now();

/** Sign out. Loading the page again is what makes it forget: the sign-in, every name and every form are in memory. */
export function lock() {
  visit.proof = null;
  document.body.hidden = true; // at once, also if the gateway is slow to answer
  delete document.documentElement.dataset.ready;
  history.replaceState(null, '', location.pathname + location.hash.split('/')[0]);
  location.reload();
}

// By the clock on the wall, since timers stand still while a laptop sleeps.
function lockIfIdle() {
  if (visit.proof && Date.now() - activeAt >= IDLE_MS_MAX) lock();
}

function noteActivity() {
  lockIfIdle();
  activeAt = Date.now();
}

// A transaction is kept until its outcome is known, but not the sentences that name people.
function withoutNames(kept) {
  if (!kept.unsettled) return kept;
  const { tx, id, isWithdrawal } = kept.unsettled;
  return { ...kept, unsettled: { tx, id, isWithdrawal, said: [t('staff.lastTransaction')] } };
}

export function startGuarding() {
  storage.filter = withoutNames;
  for (const event of ['pointerdown', 'keydown', 'wheel']) addEventListener(event, noteActivity, { capture: true });
  document.addEventListener('visibilitychange', lockIfIdle);
  setInterval(lockIfIdle, CHECK_MS);
  // The Back button must not bring a signed-in page out of the browser's cache.
  addEventListener('pageshow', ({ persisted }) => persisted && lock());
}
