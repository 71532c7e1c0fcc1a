// Whose accounts the members' screens show: those of this device's owner, or of the member whom a teller serves.
import { me, visit } from './me.js';

/** @returns {{address: string, member: number | null}} staff/counter/customer.js sets `visit.customer` */
export const holder = () => visit.customer ?? me;
