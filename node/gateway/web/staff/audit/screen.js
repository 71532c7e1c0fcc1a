// Audit: `#audit/TAB`. Members, Loans, Accounting and Reports are read on their own screens, without their forms.
import { t } from '../../i18n.js';
import { loadStatementComparison, statementComparison } from '../bank/comparison.js';
import { head, tabs } from '../parts.js';
import { loadAccess } from '../reports/access.js';
import { forgetReport } from '../reports/long.js';
import { holds } from '../user.js';
import { engagementsTab, loadEngagementList, ownEngagement } from './engagements.js';
import { findingsTab, loadFindings } from './findings.js';
import {
  accessTab,
  exceptionsTab,
  forgetExceptions,
  loadAccessLog,
  loadExceptions,
  loadOverrides,
  overridesTab,
} from './records.js';
import { loadSamples, samplesTab } from './samples.js';

const TABS = {
  findings: { load: (rest) => loadFindings(rest, 'audit/findings'), view: findingsTab, isOpen: () => true },
  samples: { load: loadSamples, view: samplesTab, isOpen: () => true },
  overrides: { load: loadOverrides, view: overridesTab, isOpen: (access) => access.covers('loans') },
  exceptions: { load: loadExceptions, view: exceptionsTab, isOpen: () => holds('supervisors') },
  statements: {
    load: async () => ({ compared: await loadStatementComparison() }),
    view: ({ compared }) => statementComparison(compared),
    isOpen: (access) => access.covers('books', 'accounts'),
  },
  access: { load: loadAccessLog, view: accessTab, isOpen: (access) => access.covers('books', 'accounts') },
  engagements: { load: loadEngagementList, view: engagementsTab, isOpen: () => true },
};

export function enter() {
  forgetReport();
  forgetExceptions();
}

/** @param {string[]} rest */
export async function load([wanted, ...rest]) {
  const access = await loadAccess();
  const open = Object.keys(TABS).filter((name) => TABS[name].isOpen(access));
  const tab = open.includes(wanted) ? wanted : open[0];
  return { access, open, tab, ...(await TABS[tab].load(rest, access)) };
}

export const view = (data) => [
  head(
    t('staff.menu.audit'),
    tabs(
      data.open.map((name) => [`audit/${name}`, t(`audit.tab.${name}`)]),
      `audit/${data.tab}`,
    ),
  ),
  data.access.terms && ownEngagement(data.access),
  TABS[data.tab].view(data),
];
