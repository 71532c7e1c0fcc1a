// The board, and the resolutions that wait for it. They are signed under Approvals.
import { h } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { me } from '../../me.js';
import { ask, call } from '../../rpc.js';
import { describeRequest } from '../actions/describe.js';
import { list } from '../list.js';
import { badge, panel, split } from '../parts.js';
import { person } from '../people.js';

const OF_THE_BOARD = ['resolution', 'appointment', 'stream'];

async function listWaiting() {
  const found = [];
  for (let skip = 0; skip !== null;) {
    const page = await call('approvals_list', { address: me.address, skip });
    found.push(...page.items);
    skip = page.next;
  }
  const isResolution = ({ source, stakes }) =>
    source === 'program' || stakes.some(({ duty }) => OF_THE_BOARD.includes(duty));
  return found.filter((item) => isResolution(item) && item.program !== '0x');
}

export async function load() {
  const [{ board }, items] = await Promise.all([ask({ 'board?': ['controls_board'] }), listWaiting()]);
  const describe = async (item) => ({ ...item, told: await describeRequest(item.program) });
  return { board, items: await Promise.all(items.map(describe)) };
}

export const buttons = () => h('a.button.main', { href: '#actions' }, t('governance.newResolution'));

function sayProgress({ approvals, maker, missing, readyAt }) {
  if (!missing && readyAt) return t('governance.waitsUntil', { day: date(readyAt) });
  const has = new Set([maker, ...approvals]).size;
  return missing === null
    ? t('governance.signedBy', { n: has })
    : t('governance.signed', { has, needs: has + missing });
}

export function view({ board, items }) {
  /** @type {import('../list.js').Column[]} */
  const columns = [
    {
      key: 'subject',
      label: t('governance.subject'),
      value: ({ told }) => told.say(false),
      cell: ({ told }) => [h('b', told.title), h('br'), h('small.soft', told.say(false))],
    },
    { key: 'maker', label: t('governance.maker'), kind: 'person' },
    {
      key: 'progress',
      label: t('governance.signatures'),
      value: sayProgress,
      cell: (item) => badge(sayProgress(item), item.missing === 0 ? 'good' : 'warn'),
    },
  ];
  const [title, route] = [t('governance.waiting'), ({ item }) => `approvals/${item}`];
  const isFounding = board && !board.isHandedOver;
  const members = isFounding ? board.founders : board?.directors;
  return split(
    panel(
      title,
      h('a', { href: '#approvals/history' }, t('governance.decided')),
      list({ id: 'resolutions', title, columns, rows: items, route, key: route, empty: t('governance.noResolutions') }),
    ),
    members &&
      panel(
        t(isFounding ? 'governance.founders' : 'governance.directors'),
        null,
        h(
          'ul.lines',
          members.map((one) => h('li', person(one))),
        ),
        h('p.soft', t(isFounding ? 'governance.foundersNote' : 'governance.quorumNote')),
      ),
  );
}
