// The fields of an object, page by page. Each is opened, changed and deleted on a page of its own, as a
// key is.

import { json } from './api.js';
import { field, h } from './dom.js';
import { bytes } from './format.js';
import { fromBase64, href, isFolded, pathOf, showField, textOf } from './keys.js';
import { typedNames } from './names.js';
import { LIMIT, Pages } from './pages.js';
import { visible } from './value.js';

/** What the fields of each kind of object are called. */
export const KINDS = {
  map: { title: 'Map', noun: 'field', columns: ['Field', 'Value'] },
  set: { title: 'Set', noun: 'member', columns: ['Member'] },
  ranking: { title: 'Ranking', noun: 'member', columns: ['Member', 'Number'] },
};

const ORDERS = { highest: 'Highest number first', lowest: 'Lowest number first', '': 'By name' };
const MOST_TEXT = 200;

/**
 * Content of the card that shows an object with fields.
 *
 * @param listed is given the pages that list them
 */
export function fields(bucket, key, kind, listed) {
  const { noun } = KINDS[kind];
  const names = typedNames();
  const open = names.opener(noun, 0, (name) => href(bucket, `${key}/${kind}/${name}`));
  if (isFolded(key)) {
    return h('p', { class: 'hint' }, 'Browsers remove this key from paths, so this page cannot list its fields; ',
      h('code', {}, `aitta get ${bucket} ${key}`), ' can.');
  }
  const pages = new Pages(
    async (order, cursor) => {
      const query = new URLSearchParams({ limit: LIMIT, ...(order && { order }), ...(cursor && { cursor }) });
      const page = await json(`${pathOf(bucket, key)}/${kind}?${query}`);
      return { items: page.fields, next: page.next };
    },
    (items) => table(bucket, key, kind, items),
    () => `There is no ${noun} yet. Open one by name to create it.`,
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
    h('caption', { class: 'unseen' }, `${columns[0]}s of this ${kind}`),
    h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, columns.map((column, at) =>
      h('th', { scope: 'col', role: 'columnheader', class: at > 0 ? figure : null }, column)))),
    h('tbody', { role: 'rowgroup' }, items.map((item) => h('tr', { role: 'row' },
      h('th', { scope: 'row', role: 'rowheader' },
        h('a', { class: 'mono', href: href(bucket, `${key}/${kind}/${item.field}`), 'data-item': true }, h('bdi', {}, showField(item.field)))),
      columns[1] ? h('td', { role: 'cell', 'data-label': columns[1], class: figure }, valueOf(item)) : null))));
}

/** Value of a field in a few words. */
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
