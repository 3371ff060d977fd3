// The page of a bucket. It lists the keys in byte order, and has forms to open a key and to edit the bucket's properties.

import { json } from './api.js';
import { field, h, put } from './dom.js';
import { watch } from './feed.js';
import { ago, bytes, many, moment } from './format.js';
import { href, show } from './keys.js';
import { typedNames } from './names.js';
import { isStrong } from './objects.js';
import { LIMIT, Pages } from './pages.js';
import { properties } from './properties.js';

const COLUMNS = ['Key', 'Kind', 'Size', 'Modified', 'Expires'];

export function view(root, bucket) {
  const pages = new Pages(
    async (prefix, cursor) => {
      const page = await json(`/v1/buckets/${encodeURIComponent(bucket)}/keys?include=meta&limit=${LIMIT}`
        + (prefix ? `&prefix=${prefix}` : '') + (cursor ? `&cursor=${encodeURIComponent(cursor)}` : ''));
      return { items: page.keys, next: page.next };
    },
    (keys) => table(bucket, keys),
    (prefix) => (prefix ? `No key begins with ${show(prefix)}.` : 'No keys in this bucket. To create one, enter its name above.'),
    'key');
  const prefix = h('input', { type: 'search', spellcheck: 'false', autocomplete: 'off', autocapitalize: 'off' });
  const names = typedNames(() => begin());
  const consistency = h('p', { class: 'note consistency' });
  let waiting;
  let unwatch = () => {};

  async function showConsistency() {
    try {
      put(consistency, await isStrong(bucket)
        ? 'Strong bucket: all operations are linearizable.'
        : 'Eventual bucket: it stores plain values. Fields and counters need a strong bucket.');
    } catch {
      put(consistency); // The list of keys reports the failure.
    }
  }

  function begin() {
    const wanted = names.given(prefix);
    if (wanted !== null) {
      list(wanted);
    }
  }

  function list(wanted) {
    pages.begin(wanted);
    unwatch();
    unwatch = watch(bucket, wanted, () => pages.refresh());
  }
  prefix.addEventListener('input', () => {
    clearTimeout(waiting);
    waiting = setTimeout(begin, 250);
  });

  put(root, h('nav', { class: 'crumbs', 'aria-label': 'Path' }, h('a', { href: '#/data' }, 'Data')),
    h('h1', { tabindex: -1 }, bucket), consistency,
    h('section', { class: 'card', 'aria-labelledby': 'keys-title' },
      h('h2', { id: 'keys-title' }, 'Keys'),
      h('div', { class: 'finders' }, field('Beginning with', prefix), names.opener('key', 1, (key) => href(bucket, key))),
      names.choice, names.problem, pages.element),
    properties(bucket, showConsistency));
  showConsistency();
  list('');
  return () => {
    clearTimeout(waiting);
    unwatch();
  };
}

function table(bucket, keys) {
  return h('table', { class: 'stacked keys', role: 'table' },
    h('caption', { class: 'unseen' }, `Keys of ${bucket}`),
    h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, COLUMNS.map((column) =>
      h('th', { scope: 'col', role: 'columnheader', class: column === 'Size' ? 'figure' : null }, column)))),
    h('tbody', { role: 'rowgroup' }, keys.map((entry) => row(bucket, entry))));
}

function row(bucket, entry) {
  const several = entry.siblings?.length;
  const cell = (label, className, ...content) => h('td', { role: 'cell', 'data-label': label, class: className }, content);
  return h('tr', { role: 'row' },
    h('th', { scope: 'row', role: 'rowheader' },
      h('a', { class: 'mono', href: href(bucket, entry.key), 'data-item': true }, h('bdi', {}, show(entry.key))),
      several ? h('span', { class: 'badge warn' }, many(several, 'version')) : null),
    cell('Kind', 'quiet-text', several ? '–' : entry.kind ?? (entry.contentType || '–')),
    cell('Size', 'figure', entry.size === undefined ? '–' : bytes(entry.size)),
    cell('Modified', 'quiet-text', entry.lastModified ? h('span', { title: moment(entry.lastModified) }, ago(entry.lastModified)) : '–'),
    cell('Expires', 'quiet-text', entry.expires ? h('span', { title: moment(entry.expires) }, ago(entry.expires)) : '–'));
}
