// Whether the browser has promised to keep this site's data. Without that, Safari deletes it after a week's absence.
import { h, redraw } from './dom.js';
import { t } from './i18n.js';

let isKept; // undefined until the browser has been asked

/** Some browsers put the question to the person, so nothing waits for the answer. */
function isStorageKept() {
  if (isKept === undefined) {
    isKept = false;
    navigator.storage?.persist?.().then((answer) => {
      isKept = answer;
      redraw();
    });
  }
  return isKept;
}

/**
 * A warning, unless the browser keeps its data.
 * @param {string} text the key of the warning
 */
export const storageWarning = (text) => !isStorageKept() && h('p.notice', t(text));
