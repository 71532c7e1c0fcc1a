// The screens of the back office, in the order of the menu. The menu only hides what the gateway would refuse.
//
// A screen is the module `screen.js` of the folder with its name. It exports
//   load(rest)        its questions to the gateway; `rest` is what follows the name in `#members/6`
//   view(data)        a tree of elements with one h1, as a rule parts.js `head` and then cards
// and may export
//   enter(rest)       called once when the route is opened, before `load`
//   shown(data)       called once after the route is first drawn, for example to place the focus
//   loadBadge()       the number beside its menu entry
//   loadCard(), card(data)   a card below the menu, on every screen; nothing if `loadCard` returns null
// Texts in its `locales/` and its `style.css` are found by folder. A screen is loaded again after every block.
import { holds, user } from './user.js';

const READ_ALL = ['board', 'manager', 'supervisors'];
const COUNTER = ['cashier', 'desk', 'registrar'];
const LENDING = ['loan_officer', 'credit'];
const STAFF = [...COUNTER, ...LENDING, 'treasurer', 'compliance', ...READ_ALL];

/**
 * `offices` see the screen; without that list every office does that is not in `except`. An auditor needs
 * all parts of `scope`.
 * @type {Record<string, {icon: string, offices?: string[], except?: string[], scope?: string[]}>}
 */
export const SCREENS = {
  dashboard: { icon: 'dashboard', offices: ['treasurer', ...READ_ALL] },
  members: { icon: 'member', offices: [...STAFF, 'engaged'], scope: ['accounts', 'loans', 'names'] },
  counter: { icon: 'print', offices: ['desk', 'treasurer', ...READ_ALL] },
  till: { icon: 'till', offices: ['cashier', 'custodian', 'treasurer'] },
  loans: { icon: 'loan', offices: [...LENDING, 'engaged', ...READ_ALL], scope: ['loans'] },
  approvals: { icon: 'approval', except: ['engaged'] },
  accounting: { icon: 'book', offices: ['bookkeeper', 'treasurer', 'custodian', 'engaged', ...READ_ALL] },
  bank: { icon: 'transfer', offices: ['bookkeeper', 'treasurer', ...READ_ALL] },
  reports: { icon: 'report', offices: ['bookkeeper', 'treasurer', 'engaged', ...READ_ALL] },
  audit: { icon: 'audit', offices: ['supervisors', 'auditor', 'engaged'] },
  governance: { icon: 'governance', offices: ['board'] },
  products: { icon: 'sliders', offices: ['board'] },
  system: { icon: 'pulse', offices: ['board', 'manager'] },
  keys: { icon: 'lock', offices: [] }, // everybody opens it from their own name
  actions: { icon: 'menu', except: ['auditor', 'engaged'] },
};

/**
 * Whether the user's menu has a screen; use it to decide whether to link to one.
 * @param {string} name
 */
export function mayOpen(name) {
  if (!Object.hasOwn(SCREENS, name)) return false;
  const { offices, except = [], scope } = SCREENS[name];
  if (scope && engagementFor(name)) return user.engagement.covers(...scope);
  return offices ? holds(...offices) : user.offices.some((office) => !except.includes(office));
}

/**
 * What the user's engagement covers, if a screen is open to them only as an auditor.
 * @param {string} name
 */
export const engagementFor = (name) =>
  holds(...SCREENS[name].offices.filter((office) => office !== 'engaged')) ? null : user.engagement;
