// Work that is about to change the screen. The document has `data-pending` while there is any, and the browser tests
// wait for that to end. Regular polling counts only while it runs.

const pending = new Set();
const timers = new Map();

/** Say whether some work, which any value may name, is unfinished. */
export function setPending(work, isPending) {
  if (isPending) pending.add(work);
  else pending.delete(work);
  document.documentElement.toggleAttribute('data-pending', pending.size > 0);
}

/** Make a request, which is pending until its whole answer has been read. */
export async function fetchJson(url, options) {
  setPending(options, true);
  try {
    return await (await fetch(url, options)).json();
  } finally {
    setPending(options, false);
  }
}

export function cancelLater(work) {
  clearTimeout(timers.get(work));
  timers.delete(work);
  setPending(work, false);
}

/** Run a task after a delay, in place of any that is scheduled under the same name. */
export function runLater(work, task, ms) {
  const run = () => {
    cancelLater(work);
    task();
  };
  cancelLater(work);
  timers.set(work, setTimeout(run, ms));
  setPending(work, true);
}

const BLOCK_PACE_MS = 1_000;
let nextAt = 0;

/** Load a screen again after a block, but at most once a second, since a busy chain makes many blocks. */
export function renewAfterBlock(renew) {
  const run = () => {
    nextAt = performance.now() + BLOCK_PACE_MS;
    renew();
  };
  if (!timers.has('block')) runLater('block', run, nextAt - performance.now());
}

/** Note that a screen begins to load. It will show every block that has been announced so far. */
export function beginLoading() {
  cancelLater('block');
  setPending('screen', true);
}

/** Note that a screen is drawn. If it became outdated while it was loading, another load follows. */
export const endLoading = (isOutdated) => setPending('screen', isOutdated);
