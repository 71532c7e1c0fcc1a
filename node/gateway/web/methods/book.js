// A built-in method in the reader's language, and the names of what the numbers in its arguments refer to.
import { METHODS, learn } from '../calls.js';
import { Limit } from '../constants.js';
import { hasMoved } from '../gateways.js';
import { hasText, t } from '../i18n.js';
import { me } from '../me.js';
import { ask, call } from '../rpc.js';
import { titleOf } from './values.js';

const OPEN_STATES = ['draft', 'open', 'counting', 'passed'];

const word = (key, otherwise) => (hasText(key) ? t(key) : otherwise);

function localise(field) {
  const { label, options, item, fields } = field;
  return {
    ...field,
    label: label && word(`label.${label}`, label),
    options: options?.map(([number, key, text]) => [number, key, word(`word.${key}`, text)]),
    item: item && localise(item),
    fields: fields?.map(localise),
  };
}

/**
 * The description of a built-in method, with its title and labels.
 * @param {string} name
 * @returns {import('../calls.js').Method}
 */
export const findMethod = (name) => ({
  ...METHODS[name],
  name,
  title: titleOf(name),
  fields: METHODS[name].fields.map(localise),
});

/**
 * Let the page sign and describe the calls of a module, and return its description if it is on.
 * That description decides which bytes are signed, so it is taken only from the gateway that served the page.
 */
export async function learnModule(name) {
  const module = hasMoved() ? null : await call('module_describe', { name });
  if (!module) return null;
  const { contract, methods } = module;
  learn({ methods: Object.fromEntries(methods.map((one) => [`${name}.${one.name}`, { ...one, contract, module }])) });
  return module;
}

/** The same for all modules that are on. */
export const learnModules = () => Promise.all(me.coop.modules.map(({ name }) => learnModule(name)));

/** Whether a method that the page knows belongs to a module. */
export const isOfModule = (name) => 'module' in METHODS[name];

/** All rows of a query that takes the key of the last row of the page before. */
export async function listPaged(method, params, key, first = null) {
  const rows = [];
  for (let page = 0; rows.length === page * Limit.QUERY_ITEMS; page++)
    rows.push(...(await call(method, { ...params, after: rows.at(-1)?.[key] ?? first })));
  return rows;
}

const named = (key) => (rows) =>
  rows.map((row) => ({
    number: row[key],
    name: row.name ?? row.title,
    asset: row.asset,
    isClosed: row.isOpen === false,
  }));

const listFunds = () => listPaged('treasury_funds', {}, 'fund', 0);

/** The lines of every fund's budget, each with the asset and the name of its fund. */
export async function listLines() {
  const ofFund = async ({ fund, asset, name }) =>
    (await listPaged('treasury_budget', { fund }, 'line')).map((line) => ({ ...line, asset, fundName: name }));
  return (await Promise.all((await listFunds()).map(ofFund))).flat();
}

async function listProposals() {
  const pages = await ask(Object.fromEntries(OPEN_STATES.map((state) => [state, ['gov_list', { state }]])));
  return Object.values(pages).flatMap((page) => page.items);
}

const LISTS = {
  charge: async () => named('charge')((await ask({ 'found?': ['charges_inForce'] })).found ?? []),
  employer: async () => named('employer')((await ask({ 'found?': ['bank_employers'] })).found ?? []),
  fund: () => listFunds().then(named('fund')),
  line: async () => named('line')((await listLines()).map((one) => ({ ...one, name: `${one.name} ${one.year}` }))),
  'loan product': () => call('lending_products').then(named('product')),
  proposal: () => listProposals().then(named('proposal')),
  'proposal type': async () =>
    (await call('voting_policies')).map(({ type, name }) => ({ number: type, name: typeName(name) })),
  'savings product': () => call('savings_products').then(named('product')),
  'share class': () => listPaged('shares_classes', {}, 'class').then(named('class')),
};

/** What a proposal type is called; one that the co-op has named itself is not translated. */
export const typeName = (name) => word(`word.type.${name}`, name);

/** Fields, with those in their lists and records. */
export const listLeaves = (fields) =>
  fields.flatMap((field) =>
    field.item ? listLeaves([field.item]) : field.fields ? listLeaves(field.fields) : [field],
  );

/**
 * Load the lists to which some fields refer.
 * @returns {Promise<import('./values.js').Book['lists']>}
 */
export async function loadLists(fields) {
  const kinds = [...new Set(listLeaves(fields).map(({ kind }) => kind))].filter((kind) => Object.hasOwn(LISTS, kind));
  return Object.fromEntries(await Promise.all(kinds.map(async (kind) => [kind, await LISTS[kind]()])));
}
