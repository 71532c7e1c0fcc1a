// The condition of the system in five lines.
import { h } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { ask } from '../../rpc.js';
import { checkLine } from '../accounting/month_end.js';

const line = (key, isWell, text) =>
  checkLine(isWell ? 'passed' : 'failed', t(`system.check.${key}`), h(isWell ? 'span.soft' : 'span.bad', text));

/** The answer of `staff_getSystem`, with the state of the `directory` unless that is still being loaded. */
export async function loadSystem() {
  const { system, directory } = await ask({ system: ['staff_getSystem'], 'directory?': ['directory_getStatus'] });
  // The gateway counts the best copies, which are not complete if this server has asked for items in vain.
  const hasLost = directory?.missing > 0 && system.kinds.includes('data_damaged');
  return { ...system, directory: hasLost ? { ...directory, copies: 0 } : directory };
}

function directoryLine({ copies: n, nodes }) {
  const key = n === 1 ? 'system.oneCopy' : n === nodes.length ? 'system.copiesComplete' : 'system.copiesOf';
  return line('directory', n > 1 && n === nodes.length, t(key, { n, count: nodes.length }));
}

/** @param {any} system what `loadSystem` returns */
export function systemChecks(system) {
  const { nodes, kinds, backupTime, stalled } = system;
  const up = nodes.filter((one) => one.isConnected).length;
  const isLate = kinds.includes('jobs_late');
  const jobs = stalled.length
    ? t('system.stalledCount', { n: stalled.length })
    : t(isLate ? 'system.late' : 'system.onTime');
  const backup = backupTime === null ? t('system.never') : date(backupTime, 'hour');
  return h(
    'ul.lines.checks',
    line('nodes', up === nodes.length, t('system.of', { n: up, count: nodes.length })),
    system.directory?.isAdopted && directoryLine(system.directory),
    line('backup', backupTime !== null && !kinds.includes('backup_old'), backup),
    line('jobs', !stalled.length && !isLate, jobs),
    line('warnings', !kinds.length, kinds.length ? t('system.warningCount', { n: kinds.length }) : t('system.none')),
  );
}
