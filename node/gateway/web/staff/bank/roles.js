// Who may do the work of the screen Bank. Supervisors only read it, and approve as the third officer.
import { holds } from '../user.js';

export const mayPrepare = () => holds('bookkeeper', 'treasurer', 'manager', 'board');
