// The screen Members before a member is chosen: phones that wait for activation, and applicants.
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { ask, call } from '../../rpc.js';
import { icon } from '../icons.js';
import { list, listQuery } from '../list.js';
import { badge, head, keyHint, panel, split } from '../parts.js';
import { person } from '../people.js';
import { holds, user } from '../user.js';

/** The question for the phones that wait for this officer. @returns {any} */
export const askForClaims = () => holds('desk', 'registrar') && ['claim_list', { officer: me.address }];

export const loadWaiting = () =>
  ask({
    'claims?': askForClaims(),
    'work?': holds('registrar', 'board') && ['desk_getWork', workFrom(listQuery('applicants').skip)],
  });

const workFrom = (skip) => ({ officer: me.address, asset: me.asset, skip });

async function loadAll() {
  const rows = [];
  for (let page; !page || (page.applicants.length && rows.length < page.applicantCount); rows.push(...page.applicants))
    page = await call('desk_getWork', workFrom(rows.length));
  return rows;
}

function claimItem(claim) {
  const { address, member, check, isOpen } = claim;
  if (isOpen)
    return h(
      'li',
      { key: address },
      h('a', { href: `#members/${member}` }, person(claim), h('span.soft', t('members.phone.activate'))),
    );
  const title = h('b', t('members.newcomer', { check }));
  return h(
    'li',
    { key: address },
    holds('registrar')
      ? h('a', { href: `#members/new/${check}` }, title, h('span.soft', t('members.register')))
      : h('div', title, h('span.soft', t('members.forRegistrar'))),
  );
}

function applicantsPanel({ applicants: rows, applicantCount }) {
  /** @type {import('../list.js').Column[]} */
  const columns = [
    { key: 'member', label: t('members.applicant'), kind: 'person' },
    {
      key: 'kycLevel',
      label: t('members.idDocuments'),
      value: (one) => t(one.kycLevel ? 'members.kyc' : 'members.noKyc'),
      cell: (one) => badge(t(one.kycLevel ? 'members.kyc' : 'members.noKyc'), one.kycLevel ? 'good' : 'warn'),
    },
    { key: 'feePaid', label: t('entryFee'), kind: 'amount' },
    { key: 'sharesPaid', label: t('shares'), kind: 'amount' },
  ];
  const [title, empty] = [t('members.applications'), t('members.nothingWaits')];
  const route = (one) => `members/${one.member}`;
  const paging = applicantCount > rows.length && { total: applicantCount, loadAll, isFixed: true };
  const key = (one) => one.member;
  return panel(title, null, list({ id: 'applicants', title, empty, columns, rows, route, key, ...paging }));
}

/** @param {{claims: any, work: any}} data */
export function waitingView({ claims, work }) {
  const finding = h(
    'section.card.finding',
    icon('search'),
    h('h2', t('members.find')),
    h('p.soft', t(user.hasDirectory ? 'members.find.note' : 'members.find.byNumber'), ' ', keyHint('/')),
  );
  const phones =
    claims &&
    h(
      'section.card.flush',
      h('div.card-head', h('h2', t('members.activations'))),
      claims.items.length ? h('ul.items', claims.items.map(claimItem)) : h('p.empty', t('members.nothingWaits')),
    );
  const main = [finding, work && applicantsPanel(work)];
  return [
    head(
      t('staff.menu.members'),
      null,
      holds('registrar') && h('a.button.main', { href: '#members/new' }, icon('plus'), t('members.new')),
    ),
    phones ? split(main, phones) : main,
  ];
}
