// Moving to another of the co-op's gateways when this one is dead or not ready. Only the calls move: the page and its
// keys stay with the origin that served them. A sign-in holds at one gateway, so a move ends it.
import { h, reload } from './dom.js';
import { language, t } from './i18n.js';
import { me, visit } from './me.js';
import { fetchJson } from './pending.js';
import { call, request } from './rpc.js';

const PROBE_MS = 5_000;
/** Somebody who is signed in waits so long first, which is enough for a node to restart. */
const GRACE_MS = 10_000;

let failingSince = null;
let registered;

export const hasMoved = () => visit.gateway !== location.origin;

/** The gateways that this page may use. Under the two-operator rule, no other operator tells officers what they sign. */
function listOrigins() {
  const { gateways = [], needsTwoOperators } = me.coop ?? {};
  const own = gateways.find(({ origin }) => origin === location.origin);
  const isAllowed = ({ operator }) => own && !(visit.isStaff && needsTwoOperators && operator !== own.operator);
  return gateways.filter(isAllowed).map(({ origin }) => origin);
}

const isReady = (setup) => setup?.isReady && setup.isLive && setup.hasQuorum;

/** The setup of a gateway of this co-op, if it says in time that it is ready. */
async function probe(origin) {
  const limit = new AbortController();
  setTimeout(() => limit.abort(), PROBE_MS);
  const headers = { 'content-type': 'application/json', 'accept-language': language() };
  const options = { method: 'POST', headers, body: JSON.stringify(request('page_getSetup', {})), signal: limit.signal };
  const setup = (await fetchJson(`${origin}/rpc`, options).catch(() => null))?.result;
  return isReady(setup) && setup.genesisHash === me.coop.genesisHash && { origin, setup };
}

/** Everybody chooses alike, because a member's activation waits at the gateway for a teller who uses the same one. */
async function findReady() {
  const ready = (await Promise.all(listOrigins().map(probe))).filter(Boolean);
  const find = (wanted) => ready.find(({ origin }) => origin === wanted);
  return find(visit.gateway) ?? find(location.origin) ?? ready.find(({ setup }) => setup.hasDirectory) ?? ready[0];
}

/** Another gateway can shorten the list of gateways and add a currency, but cannot change what a typed amount means. */
function adopt(setup) {
  if (!hasMoved()) return setup;
  const { domain, page, staffPage, needsTwoOperators, assets } = me.coop;
  const gateways = me.coop.gateways.filter((one) => setup.gateways?.some(({ origin }) => origin === one.origin));
  const added = setup.assets.filter(({ asset }) => !assets.some((one) => one.asset === asset));
  return { ...setup, domain, page, staffPage, needsTwoOperators, gateways, assets: [...assets, ...added] };
}

/** Return the answer of page_getSetup, after moving to another gateway if that is needed and possible. */
export async function getSetup() {
  const [from, began] = [visit.gateway, performance.now()];
  const own = call('page_getSetup').then(adopt);
  if (!listOrigins().some((origin) => origin !== from)) return own;
  const patience = new Promise((resolve) => visit.proof || setTimeout(resolve, PROBE_MS));
  if (isReady(await Promise.race([own.catch(() => null), patience]))) {
    failingSince = null;
    return own;
  }
  failingSince ??= began;
  const next = !(visit.proof && performance.now() - failingSince < GRACE_MS) && (await findReady());
  if (from !== visit.gateway) return getSetup(); // another call has moved the page meanwhile
  if (!next) return own;
  failingSince = null;
  if (next.origin !== from) {
    Object.assign(visit, { gateway: next.origin, proof: null });
    dispatchEvent(new Event('moved'));
    reload();
  }
  return adopt(next.setup);
}

export const movedNotice = () => hasMoved() && h('p.notice', t('moved', { host: new URL(visit.gateway).hostname }));

/**
 * Have a service worker store the page. The browser stores the content policy with it, and that names the gateways,
 * so another list of them gives the worker another address, which installs it again.
 */
export function storePage(script, scope) {
  const origins = (me.coop?.gateways ?? []).map(({ origin }) => origin);
  const address = origins.length > 1 ? `${script}?${encodeURIComponent(origins.join())}` : script;
  if (address === registered || hasMoved() || visit.isAway) return;
  registered = address;
  navigator.serviceWorker?.register(policy?.createScriptURL('') ?? address, { scope }).catch(() => (registered = null));
}

// The one script that is loaded by its name; the content policy allows no other.
const policy = globalThis.trustedTypes?.createPolicy('page', { createScriptURL: () => registered });
