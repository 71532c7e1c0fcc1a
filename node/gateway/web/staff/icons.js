// The icons of the back office, beside those of the members' page.
import { h } from '../dom.js';
import * as members from '../parts.js';

const ICONS = {
  dashboard: 'M4 20h17M5 20V10M11 20V4M17 20v-7',
  member: 'M12 4a3.5 3.5 0 110 7 3.5 3.5 0 010-7zM5 20c0-4 3-6 7-6s7 2 7 6',
  till: 'M3 10h18M5 10v10M19 10v10M8 10V5h8v5',
  loan: 'M3 6h18v12H3zM3 10h18M7 14h4',
  approval: 'M5 11l4 4 10-10M4 20h16',
  book: 'M5 4h14v16H7a2 2 0 01-2-2zM9 8h6M9 12h6',
  transfer: 'M4 8h15M15 4l4 4-4 4M20 16H5M9 12l-4 4 4 4',
  report: 'M6 3h8l4 4v14H6zM9 12h6M9 16h6',
  audit: 'M12 3l7 3v6c0 4-3 7.5-7 9-4-1.5-7-5-7-9V6zM9 12l2 2 4-4',
  governance: 'M4 9l8-5 8 5zM6 9v10M10 9v10M14 9v10M18 9v10M4 20h16',
  sliders: 'M4 6h10M18 6h2M4 12h2M10 12h10M4 18h8M16 18h4M16 4v4M8 10v4M14 16v4',
  pulse: 'M3 12h4l3-7 4 14 3-7h4',
  menu: 'M4 6h16M4 12h16M4 18h16',
  search: 'M10.5 4a6.5 6.5 0 110 13 6.5 6.5 0 010-13zM15.5 15.5L21 21',
  lock: 'M5 11h14v10H5zM8 11V7a4 4 0 018 0v4',
  print: 'M7 8V3h10v5M7 17H4V8h16v9h-3M7 14h10v7H7z',
  download: 'M12 3v12M7 10l5 5 5-5M4 20h16',
  upload: 'M12 16V4M7 9l5-5 5 5M4 20h16',
  plus: 'M12 5v14M5 12h14',
  warning: 'M12 4l9 16H3zM12 10v4M12 17v.5',
  next: 'M9 6l6 6-6 6',
  previous: 'M15 6l-6 6 6 6',
};

/** @param {string} name */
export const icon = (name) =>
  name in ICONS
    ? h('svg.icon', { viewBox: '0 0 24 24', 'aria-hidden': 'true' }, h('path', { d: ICONS[name] }))
    : members.icon(name);
