// Putting a page into the document, with the sheet that lies over it.
import { closeSheet, currentTask } from './controls.js';
import { h, show } from './dom.js';
import { t } from './i18n.js';
import { icon } from './parts.js';

let drawnSheet;

export const skipButton = () => h('button.skip', { onclick: () => document.querySelector('main').focus() }, t('skip'));

const sheetDialog = (sheet) =>
  h(
    'dialog',
    { 'aria-labelledby': sheet && 'task' },
    sheet &&
      h(
        'div.sheet',
        h('h2', { id: 'task', tabindex: -1 }, sheet.title),
        h('button.shut', { onclick: closeSheet, 'aria-label': t('close') }, icon('cross')),
        sheet.view(),
      ),
  );

export function drawPage(page) {
  const { sheet, isBusy } = currentTask();
  page.append(sheetDialog(sheet));
  show(document.querySelector('#page'), page);
  document.documentElement.toggleAttribute('data-busy', isBusy);
  const dialog = document.querySelector('dialog');
  dialog.oncancel = closeSheet;
  if (!sheet) dialog.close();
  else if (!dialog.open) dialog.showModal();
  // Never the button: a key that is held down must not sign.
  if (sheet && sheet !== drawnSheet) (dialog.querySelector('.field :is(input, textarea)') ?? dialog.querySelector('h2')).focus();
  drawnSheet = sheet;
}
