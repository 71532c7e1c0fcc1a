// Who is signed in to the back office. It is held in memory only, and main.js refreshes it with every screen.
import { hasText, t } from '../i18n.js';

/**
 * `offices` are those of permissions/offices.py: the roles on the chain, with `cashier`, `custodian`, `board` also
 * for a founder, `credit` for any loan committee, and `engaged` for an auditor with a running engagement.
 * `engagement` says what that covers, as `Access` of reports/access.js.
 * @type {{address: string | null, member: number | null, offices: string[], hasDirectory: boolean,
 *   hasSpare: boolean | null, unconfirmed: string[], engagement?: any}}
 */
export const user = { address: null, member: null, offices: [], hasDirectory: false, hasSpare: null, unconfirmed: [] };

/**
 * Whether the user holds at least one of some offices.
 * @param {...string} offices
 */
export const holds = (...offices) => offices.some((office) => user.offices.includes(office));

/**
 * The job title of an office. One that the co-op has defined itself goes by its own name.
 * @param {string} office
 */
export const officeTitle = (office) =>
  hasText(`staff.office.${office}`) ? t(`staff.office.${office}`) : office.replaceAll('_', ' ');
