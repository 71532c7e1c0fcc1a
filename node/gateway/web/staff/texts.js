// The texts of the back office: those of its frame, and those in the `locales/` of each screen.
import { addTexts } from '../i18n.js';
import * as OF_FRAME from './locales/*.js';
import * as OF_SCREENS from './*/locales/*.js';

export function addStaffTexts() {
  addTexts(OF_FRAME);
  for (const [path, table] of Object.entries(OF_SCREENS)) addTexts({ [path.split('/')[1]]: table });
}
