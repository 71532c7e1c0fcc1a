// Talking to the command that serves this page. The secret is what follows # in the link that it printed.
import { meter } from '../charts.js';
import { refusal } from '../controls.js';
import { h, reload } from '../dom.js';
import { language, t } from '../i18n.js';
import { keep } from '../me.js';
import { fetchJson } from '../pending.js';
import { Refused } from '../rpc.js';

/** The last answer; the first item to show of each long list; the task whose end is waited for. */
export const known = { state: null, starts: {}, begun: null };

let asking = Promise.resolve();

async function request(method, path, query, body) {
  const headers = { authorization: `Bearer ${location.hash.slice(1)}`, 'accept-language': language() };
  let answer;
  try {
    answer = await fetchJson(`/api/${path}?${new URLSearchParams(query)}`, { method, headers, body });
  } catch {
    throw new Refused('away');
  }
  if (answer.refusal) throw Object.assign(new Refused('bug'), answer.refusal);
  return answer;
}

async function takeState() {
  const state = await request('GET', 'state', known.starts);
  known.state = state;
  keep({ asset: 1, coop: { ...state.coop, assets: [{ asset: 1, ...(state.reading ?? state.book)?.currency }] } });
}

/** One after the other, so that no older answer overtakes a newer one. */
export const fetchState = () => (asking = asking.then(takeState, takeState));

/** Have the command do something, and learn what has come of it. */
export async function order(method, path, query = {}, body = undefined) {
  await request(method, path, query, body);
  await fetchState();
}

/** `task` is the name under which the command will tell of it. */
export async function begin(path, values, task = path) {
  await order('POST', path, {}, JSON.stringify(values));
  known.begun = task;
  reload();
}

export const progress = (label, counted, done, total) =>
  h('div.progress', h('b', { role: 'status' }, label), meter(done, total), counted && h('p.hint', counted));

/** How far a task is, or why it has ended without its result. */
export function taskView({ task, failure }, name, ...more) {
  if (task?.name === name) return progress(t(`doing.${name}`), task.count, task.done, task.total);
  return failure?.task === name && h('div', landing(name), refusal(failure, more));
}

/** Marks where the focus goes when a task has ended; the first such place counts. */
export const landing = (...tasks) => ({ 'data-after': tasks.join(' '), tabindex: -1 });
