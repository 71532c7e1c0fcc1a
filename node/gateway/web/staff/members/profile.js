// Who a member is: the head of their file, the banners of their status, and the card by which staff identify them.
import { button, openSheet } from '../../controls.js';
import { h } from '../../dom.js';
import { date, dateOfDay, t } from '../../i18n.js';
import { facts } from '../../parts.js';
import { avatar, badge, banner } from '../parts.js';
import { requestBanners } from '../till/requests.js';
import { nameIn, saying } from '../till/saying.js';
import { findPicture, showPicture } from './files.js';

const ID_SHOWN = 4;
const TONES = { active: 'good', probation: 'good', applicant: 'warn', exiting: 'warn' };
const UNREMARKABLE = ['active', 'probation', 'applicant'];

/** The member as people.js takes one. @param {any} file the answer of staff_getMember */
export const personOf = ({ address, member, record }) => ({ address, member, name: record.details?.name });

/** The person whom a call names, who is normally the one of the file. @param {any} file @param {any} values */
export const subjectOf = (file, values) => nameIn(values.member ?? values.account ?? values.from, personOf(file));

/**
 * The `say` of a call about one member, from the texts `KEY.effect` and `KEY.done`. The sentence also covers the
 * documents that go into the same file.
 * @param {any} file
 * @param {string} method
 * @param {string} key
 * @param {(values: any) => object} [readGaps]
 */
export const sayAbout = (file, method, key, readGaps) =>
  saying({
    method,
    word: ({ values, actor }, _, tense) =>
      t(`${key}.${tense}`, { who: subjectOf(file, { from: actor, ...values }), ...readGaps?.(values) }),
    covers: ({ name, values }) =>
      name === 'directory.attach' && method !== 'directory.attach' && values.account === file.address,
  });

const nameOf = ({ member, record }) => record.details?.name ?? t('memberNumber', { n: member });

/** Whether a membership has ended. @param {any} file */
export const hasLeft = ({ status }) => status === 'exited' || status === 'declined';

/** The type and number of an ID document. @param {any} details */
export const describeId = (details) => [details?.idType, details?.idNumber].filter(Boolean).join(' ');

/** @param {string} iso a date of birth */
export const describeBorn = (iso) => dateOfDay(Date.parse(iso) / 86_400_000);

/** The warnings about a member. Every confirmation repeats them. @param {any} file */
export function statusBanners({ status, until, isDormant, estateFrom, requests }) {
  const gaps = { day: date(until), estate: date(estateFrom) };
  const note = status === 'deceased' && !until ? 'estateOpen' : status;
  return [
    !UNREMARKABLE.includes(status) &&
      banner(TONES[status] ?? 'bad', t(`members.banner.${status}`), t(`members.bannerNote.${note}`, gaps)),
    isDormant && banner('warn', t('members.banner.dormant'), t('members.bannerNote.dormant')),
    requestBanners(requests),
  ];
}

function portrait(file) {
  const { details } = file.record;
  const photo = findPicture(details?.photo);
  if (photo) return showPicture(photo, 'avatar', t('members.field.photo'));
  return details ? avatar(details.name) : h('span.avatar', { 'aria-hidden': 'true' }, file.member);
}

/** Photo, name, ID and signature, to compare with the person at the counter. @param {any} file */
export function identity(file) {
  const { details } = file.record;
  const [photo, signature] = [details?.photo, details?.signature].map(findPicture);
  const ending = file.address.slice(-4);
  return [
    h(
      'div.identity',
      photo ? showPicture(photo, 'photo', t('members.field.photo')) : portrait(file),
      h(
        'div',
        h('b', nameOf(file)),
        details && h('p', t('memberNumber', { n: file.member })),
        describeId(details) && h('p', describeId(details)),
        details?.born && h('p.soft', t('members.bornOn', { day: describeBorn(details.born) })),
        !details && h('p.soft', t('members.checkEnding', { letters: ending })),
      ),
      signature && showPicture(signature, 'signature', t('members.field.signature')),
    ),
    statusBanners(file),
  ];
}

function picturesSheet(file) {
  const { details } = file.record;
  const shown = (name) => {
    const [picture, label] = [findPicture(details[name]), t(`members.field.${name}`)];
    return h(
      'div.field.file',
      h('span', label),
      picture ? showPicture(picture, name, label) : h(`span.${name}.blank`, t('members.noneYet')),
    );
  };
  return [
    h('div.pictures.large', shown('photo'), shown('signature')),
    facts([t('members.field.name'), details.name], [t('members.field.idNumber'), describeId(details) || '–']),
  ];
}

/**
 * The head of a member's file.
 * @param {any} file
 * @param {...any} buttons
 */
export function profileHead(file, ...buttons) {
  const { member, status, record } = file;
  const { details, contacts } = record;
  const line = [
    details && t('memberNumber', { n: member }),
    contacts?.phones[0],
    details?.idNumber && t('members.maskedId', { ending: details.idNumber.slice(-ID_SHOWN) }),
    file.joinedDay > 0 && t('members.joined', { day: dateOfDay(file.joinedDay) }),
    details && button(t('members.pictures'), () => openSheet(t('members.pictures'), () => picturesSheet(file)), 'link'),
  ];
  return h(
    'div.profile',
    portrait(file),
    h(
      'div.who',
      h(
        'div.buttons',
        h('h1', nameOf(file)),
        badge(t(`members.status.${status}`), TONES[status] ?? 'bad'),
        !hasLeft(file) &&
          badge(t(file.isVerified ? 'members.kyc' : 'members.noKyc'), file.isVerified ? 'good' : 'warn'),
        file.loans.some((one) => one.daysLate > 0) && badge(t('members.inArrears'), 'bad'),
      ),
      h(
        'p.soft',
        line.filter(Boolean).flatMap((part, at) => (at ? [' · ', part] : [part])),
      ),
    ),
    h('div.buttons', buttons),
  );
}
