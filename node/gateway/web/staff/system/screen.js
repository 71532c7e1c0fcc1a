// System, to read only: this server's warnings, the other servers, backups, and the copies of the directory.
import { h } from '../../dom.js';
import { date, formatNumber, hasText, t } from '../../i18n.js';
import { list } from '../list.js';
import { badge, banner, head, panel, split, technical } from '../parts.js';
import { capitalised } from '../reports/fields.js';
import { loadSystem, systemChecks } from './checks.js';

const GRAVE = [
  'no_quorum',
  'not_signing',
  'below_signing_record',
  'behind',
  'disk_full',
  'clock_wrong',
  'clock_unconfirmed',
  'ledger_ahead',
  'data_damaged',
];

export const load = loadSystem;

function alerts({ nodes, quorum, kinds, directory }) {
  const up = nodes.filter((one) => one.isConnected && one.isValidator).length;
  const effect = up < quorum ? t('system.halted', { quorum }) : t(up === quorum ? 'system.noSpare' : 'system.goesOn');
  const stopped = nodes.filter((one) => !one.isConnected);
  const warning = (kind) => {
    const [lead, rest] = t(hasText(`system.kind.${kind}`) ? `system.kind.${kind}` : 'system.kind.other').split('\n');
    return banner(GRAVE.includes(kind) ? 'bad' : 'warn', lead, rest);
  };
  const found = [
    ...stopped.map(({ operator }) => banner('bad', t('system.stopped', { operator }), effect)),
    directory?.isAdopted && directory.copies < 2 && warning(directory.copies ? 'one_copy' : 'no_copy'),
    ...kinds.map(warning),
  ].filter(Boolean);
  return found.length ? found : banner('good', t('system.well'), t('system.well.note'));
}

function servers({ nodes, quorum, height }) {
  const status = (one) =>
    t(`system.status.${one.isConnected ? (one.height && one.height < height - 10 ? 'behind' : 'running') : 'stopped'}`);
  const name = (one) => [h('b', one.operator), one.isSelf && [' ', h('small.soft', t('system.thisOne'))]];
  const role = (one) =>
    t(`system.role.${one.isValidator ? (one.role === 'leader' ? 'leader' : 'validator') : 'observer'}`);
  return panel(
    t('system.servers'),
    t('system.quorum', { n: quorum, count: nodes.filter((one) => one.isValidator).length }),
    list({
      id: 'servers',
      title: t('system.servers'),
      rows: nodes,
      key: (one) => one.operator,
      sort: 'operator',
      columns: [
        { key: 'operator', label: t('system.server'), cell: name },
        {
          key: 'status',
          label: t('system.status'),
          value: status,
          cell: (one) => badge(status(one), one.isConnected ? 'good' : 'bad'),
        },
        { key: 'role', label: t('system.role'), value: role },
        { key: 'version', label: t('system.version') },
        {
          key: 'height',
          label: t('system.block'),
          kind: 'number',
          value: (one) => (one.isConnected && one.height) || null,
        },
      ],
    }),
  );
}

function copies({ directory }) {
  const line = ({ operator, isConnected, missing }) => {
    const state = !isConnected ? 'unknown' : missing === null ? 'running' : missing ? 'incomplete' : 'complete';
    return h(
      'li',
      h('b', operator || t('system.otherServer')),
      badge(t(`system.copy.${state}`), isConnected && !missing ? 'good' : 'warn'),
    );
  };
  return panel(
    t('system.check.directory'),
    null,
    directory.isAdopted ? h('ul.lines', directory.nodes.map(line)) : h('p.empty', t('system.noDirectory')),
  );
}

const stalledWork = ({ stalled }) =>
  stalled.length > 0 &&
  panel(
    t('system.stalled'),
    null,
    h(
      'ul.lines',
      stalled.map((text) => h('li', capitalised(text))),
    ),
  );

function thisServer({ backupTime, diskFreeBytes, blockTime, warnings }) {
  const fact = (key, value) => h('li', h('span', t(`system.${key}`)), h('span.soft', value));
  const free = diskFreeBytes !== null && t('system.gigabytes', { n: formatNumber((diskFreeBytes / 1e9).toFixed(1)) });
  return panel(
    t('system.thisServer'),
    null,
    h(
      'ul.lines',
      fact('check.backup', backupTime === null ? t('system.never') : date(backupTime, 'hour')),
      fact('lastBlock', date(blockTime, 'hour')),
      free && fact('diskFree', free),
    ),
    h('p.soft.small', t('system.backupNote')),
    warnings.length > 0 && technical(warnings.map((text) => h('p.small', text))),
  );
}

export const view = (system) => [
  head(t('staff.menu.system'), t('system.subtitle', { operator: system.nodes.find((one) => one.isSelf).operator })),
  alerts(system),
  split(
    [servers(system), stalledWork(system), system.directory && copies(system)],
    [panel(t('system.summary'), null, systemChecks(system)), thisServer(system)],
  ),
];
