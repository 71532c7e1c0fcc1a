// Keeps the back office for the time in which its gateway is down, so that it can move to another one. It keeps the
// files alone, never an answer of the node, and a gateway that is up always serves its own version.
const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));
const STORE = 'staff-DIGEST';
const FILES = ['main.js', 'style.css', 'icon.svg'].map((name) => `/staff/DIGEST/${name}`);
const WAIT_MS = 3_000;

worker.addEventListener('install', (event) => {
  worker.skipWaiting();
  event.waitUntil(caches.open(STORE).then((store) => store.addAll(['/staff', ...FILES])));
});

async function dropOthers() {
  for (const name of await caches.keys()) if (name.startsWith('staff') && name !== STORE) await caches.delete(name);
}

worker.addEventListener('activate', (event) => event.waitUntil(dropOthers().then(() => worker.clients.claim())));

async function answer(request, path) {
  const kept = await caches.match(path, { cacheName: STORE, ignoreVary: true });
  if (!kept || FILES.includes(path)) return kept ?? fetch(request);
  const late = new Promise((resolve) => setTimeout(resolve, WAIT_MS));
  const fresh = await Promise.race([fetch(request).catch(() => null), late]);
  return fresh?.ok ? fresh : kept; // a proxy answers for a dead gateway with an error
}

worker.addEventListener('fetch', (event) => {
  const { pathname } = new URL(event.request.url);
  if (pathname === '/staff' || FILES.includes(pathname)) event.respondWith(answer(event.request, pathname));
});
