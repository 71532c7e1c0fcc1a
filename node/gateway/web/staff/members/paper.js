// Paper receipts of an outage: the switch of the counter's forms, and the day of the slip.
import { button, draft, write } from '../../controls.js';
import { h } from '../../dom.js';
import { DAY, t, today } from '../../i18n.js';
import { isoDay } from '../../statement/document.js';

const toggle = () => write('isPaper', !draft.isPaper);

/** @param {{paperDays: number}} counter */
export const paperSwitch = ({ paperDays }) =>
  paperDays > 0 &&
  h(
    'p.small.centred',
    button(t(draft.isPaper ? 'members.paper.leave' : 'members.paper.enter'), toggle, 'link'),
  );

/** @param {{paperDays: number}} counter */
export const slipDayField = ({ paperDays }) => ({
  name: 'slipDay',
  label: t('members.paper.day'),
  type: 'date',
  read(typed) {
    const isRecent = typed >= isoDay(today() - paperDays) && typed <= isoDay(today());
    return isRecent ? Date.parse(typed) / 1000 / DAY : null;
  },
  wrong: t('members.paper.badDay', { n: paperDays }),
});
