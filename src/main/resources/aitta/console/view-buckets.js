// The Data page. It lists buckets, keys with siblings and quotas, and has forms to open a bucket or create a strong one.

import { ask, explain, json } from './api.js';
import { conflicts } from './conflicts.js';
import { field, h, put } from './dom.js';
import { poll } from './feed.js';
import { bytes, count } from './format.js';
import { BUCKET, href } from './keys.js';
import { isStrong } from './objects.js';
import { LIMIT, Pages } from './pages.js';
import { quotas } from './quotas.js';

export function view(root) {
  let shown = [];
  const pages = new Pages(
    async (prefix, cursor) => {
      const query = new URLSearchParams({ include: 'size', limit: LIMIT, ...(prefix && { prefix }), ...(cursor && { cursor }) });
      const page = await json(`/v1/buckets?${query}`);
      shown = await Promise.all(page.buckets.map(async (one) => ({ ...one, consistency: await consistency(one, shown) })));
      return { items: shown, next: page.next };
    },
    table,
    (prefix) => (prefix ? `No bucket begins with ${prefix}.` : 'There are no buckets yet. To create one, open it by name and write a key.'),
    'bucket');
  const prefix = h('input', { type: 'search', spellcheck: 'false', autocomplete: 'off', autocapitalize: 'off' });
  const problem = h('p', { class: 'problem', role: 'alert' });
  let waiting;
  prefix.addEventListener('input', () => {
    clearTimeout(waiting);
    waiting = setTimeout(() => pages.begin(prefix.value), 250);
  });
  /** Creates a form that takes the name of a bucket, awaits `prepare(name)`, and then opens the bucket. */
  function opener(label, action, prepare = async () => {}) {
    const name = h('input', { type: 'text', spellcheck: 'false', autocomplete: 'off', autocapitalize: 'off' });
    return h('form', { class: 'inline', novalidate: true, onsubmit: async (event) => {
      event.preventDefault();
      const bucket = name.value;
      put(problem);
      if (!BUCKET.test(bucket)) {
        put(problem, 'A bucket name must have 1 to 128 letters (A-Z, a-z), digits, dots, underscores or hyphens, and must not start with a dot.');
        name.focus();
        return;
      }
      try {
        await prepare(bucket);
        location.hash = href(bucket);
      } catch (error) {
        put(problem, explain(error));
      }
    } }, field(label, name), h('button', { type: 'submit' }, action));
  }
  const several = conflicts();
  const limits = quotas();
  put(root, h('h1', { tabindex: -1 }, 'Data'),
    h('section', { class: 'card', 'aria-labelledby': 'buckets-title' },
      h('h2', { id: 'buckets-title' }, 'Buckets'),
      h('div', { class: 'finders' }, field('Beginning with', prefix),
        opener('Open by name', 'Open'), opener('Create a strong bucket', 'Create', createStrong)),
      h('p', { class: 'hint' }, 'An eventual bucket exists as soon as you write to it. Fields and counters need a strong bucket.'),
      problem, pages.element),
    several.card, limits.element);
  pages.begin('');
  const unwatch = poll(() => [pages, several.pages].forEach((one) => one.refresh()));
  return () => {
    clearTimeout(waiting);
    unwatch();
    limits.stop();
  };
}

/** Returns 'strong', 'eventual', or null if the request fails. Only an empty bucket can change, so earlier results are reused. */
async function consistency({ bucket, keys }, earlier) {
  return earlier.find((one) => one.bucket === bucket && one.keys > 0 && keys > 0)?.consistency
    ?? isStrong(bucket).then((strong) => (strong ? 'strong' : 'eventual'), () => null);
}

function createStrong(bucket) {
  return ask(`/v1/buckets/${encodeURIComponent(bucket)}`, {
    method: 'PUT',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ consistency: 'strong' }),
    wait: 35_000, // The node takes up to 30 s to apply the change and to elect leaders.
  });
}

function table(buckets) {
  const figure = (label, text) => h('td', { role: 'cell', 'data-label': label, class: 'figure' }, text);
  return h('table', { class: 'stacked keys buckets', role: 'table' },
    h('caption', { class: 'unseen' }, 'Buckets, their consistency and their approximate sizes'),
    h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, ['Bucket', 'Consistency', 'Keys (approx.)', 'Size (approx.)'].map((column, index) =>
      h('th', { scope: 'col', role: 'columnheader', class: index > 1 ? 'figure' : null }, column)))),
    h('tbody', { role: 'rowgroup' }, buckets.map((one) => h('tr', { role: 'row' },
      h('th', { scope: 'row', role: 'rowheader' }, h('a', { href: href(one.bucket), 'data-item': true }, one.bucket)),
      h('td', { role: 'cell', 'data-label': 'Consistency' }, h(one.consistency === 'strong' ? 'strong' : 'span', {}, one.consistency ?? 'unknown')),
      figure('Keys', count(one.keys)), figure('Size', bytes(one.bytes))))));
}
