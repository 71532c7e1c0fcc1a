// Governance: #governance/resolutions, #governance/votes/NUMBER and #governance/budgets.
import { t } from '../../i18n.js';
import { head, tabs } from '../parts.js';
import * as budgets from './budgets.js';
import * as resolutions from './resolutions.js';
import * as votes from './votes.js';

/** @type {Record<string, {load: (rest: string[]) => Promise<any>, view: (data: any) => any, buttons: (data: any) => any}>} */
const TABS = { resolutions, votes, budgets };

export async function load([asked, ...rest]) {
  const tab = Object.hasOwn(TABS, asked ?? '') ? asked : 'resolutions';
  return { tab, data: await TABS[tab].load(rest) };
}

export function view({ tab, data }) {
  const items = Object.keys(TABS).map(
    (name) => /** @type {[string, string]} */ ([`governance/${name}`, t(`governance.${name}`)]),
  );
  return [
    head(t('staff.menu.governance'), tabs(items, `governance/${tab}`), TABS[tab].buttons(data)),
    TABS[tab].view(data),
  ];
}
