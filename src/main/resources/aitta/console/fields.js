// A paginated list of the fields of a map, set or sorted set. Each field links to its own page, where it
// can be edited or deleted like a key.

import { json } from './api.js';
import { field, h } from './dom.js';
import { bytes } from './format.js';
import { fromBase64, href, isFolded, pathOf, showField, textOf } from './keys.js';
import { typedNames } from './names.js';
import { LIMIT, Pages } from './pages.js';
import { visible } from './value.js';

/** The labels for each kind of object and its fields. The API calls a sorted set a "ranking". */
export const KINDS = {
  map: { title: 'Map', noun: 'field', columns: ['Field', 'Value'] },
  set: { title: 'Set', noun: 'member', columns: ['Member'] },
  ranking: { title: 'Sorted set', noun: 'member', columns: ['Member', 'Score'] },
};

const ORDERS = { highest: 'Highest score first', lowest: 'Lowest score first', '': 'By name' };
const MOST_TEXT = 200;

/**
 * Returns the content of the card that shows an object with fields.
 *
 * @param listed receives the paginated list, so that the caller can refresh it
 */
export function fields(bucket, key, kind, listed) {
  const { noun } = KINDS[kind];
  const names = typedNames();
  const open = names.opener(noun, 0, (name) => href(bucket, `${key}/${kind}/${name}`));
  if (isFolded(key)) {
    return h('p', { class: 'hint' }, 'A browser cannot send this key in a URL. To list its fields, run ',
      h('code', {}, `aitta get ${bucket} ${key}`), '.');
  }
  const pages = new Pages(
    async (order, cursor) => {
      const query = new URLSearchParams({ limit: LIMIT, ...(order && { order }), ...(cursor && { cursor }) });
      const page = await json(`${pathOf(bucket, key)}/${kind}?${query}`);
      return { items: page.fields, next: page.next };
    },
    (items) => table(bucket, key, kind, items),
    () => `There are no ${noun}s yet. To create one, enter its name above.`,
    noun);
  const order = h('select', { onchange: () => pages.begin(order.value) },
    Object.entries(ORDERS).map(([value, name]) => h('option', { value }, name)));
  pages.begin(kind === 'ranking' ? order.value : '');
  listed(pages);
  return [
    h('div', { class: 'finders' }, kind === 'ranking' ? field('Order', order) : null, open),
    names.choice, names.problem, pages.element,
  ];
}

function table(bucket, key, kind, items) {
  const { columns } = KINDS[kind];
  const figure = kind === 'ranking' ? 'figure' : null;
  return h('table', { class: 'stacked keys', role: 'table' },
    h('caption', { class: 'unseen' }, `${columns[0]}s of this ${KINDS[kind].title.toLowerCase()}`),
    h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, columns.map((column, at) =>
      h('th', { scope: 'col', role: 'columnheader', class: at > 0 ? figure : null }, column)))),
    h('tbody', { role: 'rowgroup' }, items.map((item) => h('tr', { role: 'row' },
      h('th', { scope: 'row', role: 'rowheader' },
        h('a', { class: 'mono', href: href(bucket, `${key}/${kind}/${item.field}`), 'data-item': true }, h('bdi', {}, showField(item.field)))),
      columns[1] ? h('td', { role: 'cell', 'data-label': columns[1], class: figure }, valueOf(item)) : null))));
}

/** Returns a short preview of a field's value. */
function valueOf({ number, value, contentType, contentEncoding }) {
  if (number !== undefined) {
    return number;
  }
  const content = fromBase64(value ?? '');
  const text = contentEncoding ? null : textOf(content);
  return text === null || /\0/.test(text)
    ? h('span', { class: 'quiet-text' }, `${bytes(content.length)} of ${contentType}`)
    : h('bdi', {}, visible(text.slice(0, MOST_TEXT)), text.length > MOST_TEXT ? ' …' : '');
}
