// Lists the keys of all buckets that have siblings, so that the user can resolve them.

import { json } from './api.js';
import { h } from './dom.js';
import { many } from './format.js';
import { href, show } from './keys.js';
import { LIMIT, Pages } from './pages.js';

async function page(cursor, limit) {
  const query = new URLSearchParams({ limit, ...(cursor && { cursor }) });
  return json(`/v1/conflicts?${query}`);
}

/** @returns the card that lists the keys with siblings, and its paginated list */
export function conflicts() {
  const pages = new Pages(
    async (prefix, cursor) => {
      const found = await page(cursor, LIMIT);
      return { items: found.conflicts, next: found.next };
    },
    (keys) => h('ul', { class: 'rows' }, keys.map((one) => h('li', {}, link(one, `${one.bucket} / `, h('bdi', { class: 'mono' }, show(one.key))),
      h('span', { class: 'badge warn' }, many(one.siblings, 'version'))))),
    () => 'No key has conflicting versions.',
    'key');
  pages.begin('');
  const card = h('section', { class: 'card', 'aria-labelledby': 'conflicts-title' },
    h('h2', { id: 'conflicts-title' }, 'Keys with conflicting versions'),
    h('p', { class: 'note' }, 'These keys have siblings from concurrent writes. Open a key to keep one version or to merge them.'),
    pages.element);
  return { card, pages };
}

/** Returns a link to another key with siblings, or null if there is none. */
export async function nextConflict(bucket, key) {
  const found = await page('', 2);
  const next = found.conflicts.find((one) => one.bucket !== bucket || one.key !== key);
  return next ? link(next, 'Next key with conflicting versions') : null;
}

function link(one, ...text) {
  return h('a', { href: href(one.bucket, one.key), 'data-item': true }, text);
}
