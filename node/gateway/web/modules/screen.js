// A module that is on: #module/NAME lists its objects, #module/NAME/KIND/NUMBER is the page of one.
import { act } from '../act.js';
import { encodeBody } from '../calls.js';
import { hex } from '../codec.js';
import { Code } from '../constants.js';
import { button, signButton } from '../controls.js';
import { h, reload } from '../dom.js';
import { hasMoved } from '../gateways.js';
import { holder } from '../holder.js';
import { t } from '../i18n.js';
import { me } from '../me.js';
import { learnModule } from '../methods/book.js';
import { camel, capital, flatten, listFacts, nameObject, numberOf, say, scopeOf, show } from '../methods/values.js';
import { price } from '../money.js';
import { card, columns, facts, hint, row, rows } from '../parts.js';
import { ask, call } from '../rpc.js';
import { begin, listOpen, purpose } from './forms.js';

const TRIAL_GAS = 100_000;
const TRIAL_SECONDS = 480;
let pagesWanted = 1;

export function enter() {
  pagesWanted = 1;
}

/** Ask a query of an object; what is not given is the member. */
/** @returns {[RpcMethod, object]} a module's queries are known only when it runs */
const question = (kind, query, given) => [
  /** @type {RpcMethod} */ (`${kind.module}_${camel(query.name)}`),
  Object.fromEntries(query.arguments.map((name) => [camel(name), name in given ? given[name] : holder().address])),
];

async function listObjects(kind) {
  const found = [];
  for (let page = 0; page < pagesWanted && found.length === page * kind.listed.page; page++)
    found.push(...(await call(...question(kind, kind.listed, { after: page ? numberOf(kind, found.at(-1)) : null }))));
  return found;
}

const subjectOf = (method, kind) => method.fields.find((one) => one.form === 'object' && one.kind === kind.name);

/** Try a call. Where values are still to be filled in, the least ones stand in, and only a final no counts. */
async function mayDo(module, method, fixed) {
  const open = listOpen(method, fixed);
  if (open.some((one) => !one.kind && !one.isOptional && one.form !== 'flag')) return true;
  const least = open.map((one) => [one.name, one.isOptional ? null : one.kind ? BigInt(one.low) : false]);
  const calls = [[`${module.name}.${method.name}`, { ...fixed, ...Object.fromEntries(least) }]];
  const tx = hex(encodeBody({ calls, actor: holder().address, until: me.coop.time + TRIAL_SECONDS, gas: TRIAL_GAS }));
  const { trial } = await ask({ 'trial?': ['tx_simulate', { tx }] });
  return !trial || trial.ok || (open.length > 0 && ![Code.ROLE, ...module.finalErrors].includes(trial.code));
}

/** The grants that the records of an object name, which the member has given and not taken back. */
async function loadMandates(scopes) {
  const named = scopes.flatMap(Object.values).filter(({ field, value }) => field.kind === 'grant' && Number(value));
  const found = await ask(
    Object.fromEntries(named.map(({ value }) => [`${value}?`, ['grants_grant', { grant: value }]])),
  );
  return Object.values(found).filter((one) => one?.grantor === holder().address);
}

async function loadObject(book, kind, number, methods) {
  const given = { [kind.one.arguments[0]]: number };
  const { one, mine } = await ask({
    one: question(kind, kind.one, given),
    mine: kind.mine && question(kind, kind.mine, { [kind.mine.arguments[0]]: number }),
  });
  if (!one) return null;
  book.objects[kind.name].push(one);
  const state = kind.states[one[camel(kind.state)] ?? ''] ?? { next: '', actions: [] };
  const offers = methods
    .filter((method) => state.actions.includes(method.name))
    .map((method) => [method, subjectOf(method, kind) ? { [subjectOf(method, kind).name]: number } : {}]);
  const may = await Promise.all(offers.map((offer) => mayDo(book.module, ...offer)));
  const parts = [mine ?? []].flat().map((record) => scopeOf(kind.mine.fields, record));
  const mandates = await loadMandates([scopeOf(kind.one.fields, one), ...parts]);
  return { kind, one, parts, mandates, next: state.next, offers: offers.filter((_, at) => may[at]) };
}

export async function load([name, kindName, number]) {
  const module = await learnModule(name ?? '');
  if (!module) return {};
  const { funds, roles } = await ask({
    funds: ['treasury_funds', { after: 0 }],
    roles: ['auth_roles', { address: holder().address }],
  });
  const lists = await Promise.all(module.objects.map(async (kind) => [kind.name, await listObjects(kind)]));
  const named = { fund: funds.map(({ fund, name }) => ({ number: fund, name })) };
  const book = { module, lists: named, objects: Object.fromEntries(lists) };
  const methods = module.methods.filter(({ offices }) => !offices.length || offices.some((one) => roles.includes(one)));
  const own = module.objects.filter((one) => one.module === module.name);
  const kind = /^[1-9]\d{0,8}$/.test(number) && own.find((one) => one.name === kindName);
  const offers = methods.filter((method) => !own.some((one) => subjectOf(method, one))).map((method) => [method, {}]);
  return { book, own, offers, opened: kind && (await loadObject(book, kind, Number(number), methods)) };
}

const actions = (book, offers) =>
  card(
    t('module.canDo'),
    offers.length
      ? offers.map(([method, fixed], at) =>
          signButton(purpose(book, method, fixed), () => begin(book, method, fixed), at ? 'second' : 'main'),
        )
      : hint(t('module.nothingToDo')),
  );

const stateOf = (book, kind, scope) =>
  kind.state in scope && show(book, scope[kind.state].field, scope[kind.state].value, scope);

const titleOf = (book, kind, one) =>
  one[camel(kind.title)] || capital(nameObject(book, kind.name, numberOf(kind, one)));

function list(book, kind) {
  const found = book.objects[kind.name];
  const line = (one) => {
    const scope = scopeOf(kind.listed.fields, one);
    const sum = Object.values(scope).find(({ field }) => field.form === 'money');
    return row({
      sign: numberOf(kind, one),
      title: titleOf(book, kind, one),
      note: [stateOf(book, kind, scope), sum && `${sum.field.label} ${show(book, sum.field, sum.value, scope)}`]
        .filter(Boolean)
        .join(' · '),
      end: '›',
      href: `#module/${book.module.name}/${kind.name}/${numberOf(kind, one)}`,
    });
  };
  const older = () => {
    pagesWanted++;
    reload();
  };
  return [
    rows(found.map(line), t('module.nothing')),
    found.length === pagesWanted * kind.listed.page && button(t('module.more'), older, 'quiet'),
  ];
}

function mandate({ grant, caps: [{ asset, perCall, perPeriod }], spent: [spent] }) {
  const left = price(BigInt(perPeriod) - BigInt(spent), asset);
  const describe = ({ values }, { isDone }) => t(isDone ? 'module.revoked' : 'module.revoke', { n: values.grant });
  const revoke = () => act([['grants.revoke', { grant }]], { say: describe });
  return [
    h('p', t('module.mandate', { n: grant, each: price(perCall, asset), left })),
    signButton(t('module.revoke', { n: grant }), revoke, 'quiet'),
  ];
}

function page(book, { kind, one, parts, mandates, next, offers }) {
  const scope = flatten(scopeOf(kind.one.fields, one));
  const key = kind.one.fields[0].name;
  const yours = [
    ...parts.map((own) => facts(...listFacts(book, flatten(own), scope, [key]))),
    ...mandates.map(mandate),
  ];
  const told = [key, kind.title, kind.state, next && kind.next, ...kind.hidden];
  return [
    h(
      'div.head',
      h('a.more', { href: `#module/${book.module.name}` }, `‹ ${book.module.title}`),
      kind.warning && hint(kind.warning),
      h('h1', titleOf(book, kind, one)),
      hint(
        [capital(t('form.numbered', { label: kind.label, n: numberOf(kind, one) })), stateOf(book, kind, scope)]
          .filter(Boolean)
          .join(' · '),
      ),
    ),
    columns(
      [
        next && card(t('module.next'), h('p', say(book, next, scope))),
        yours.length > 0 && card(t('module.yours'), yours),
        actions(book, offers),
      ],
      card(null, facts(...listFacts(book, scope, {}, told))),
    ),
  ];
}

export function view({ book, own, offers, opened }) {
  if (!book) return h('h1', hasMoved() ? t('module.hasMoved') : t('module.isOff'));
  if (opened) return page(book, opened);
  return [
    h('div.head', h('h1', book.module.title), hint(book.module.purpose)),
    columns(
      own.map((kind) => card(own.length > 1 && capital(kind.label), list(book, kind))),
      offers.length > 0 && actions(book, offers),
    ),
  ];
}
