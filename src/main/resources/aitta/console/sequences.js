// Shows the contents of a list or a stream, page by page. Redis clients write these objects, so the console only reads them.

import { json } from './api.js';
import { button, dialog, field, h, put, table } from './dom.js';
import { count, many, moment } from './format.js';
import { decodeBytes, encodeBytes, fromBase64, isFolded, pathOf, showField, textOf } from './keys.js';
import { LIMIT, Pages } from './pages.js';
import { preview, show } from './value.js';

/** The title of each kind of object, and the function that builds the content of its card. */
export const SEQUENCES = {
  list: { title: 'List', content: listContent },
  stream: { title: 'Stream', content: streamContent },
};

/** The largest value of each half of a stream entry's id. The records of consumer groups follow the largest id. */
const MAX_ID_PART = 2n ** 64n - 1n;
const FIELDS_IN_ROW = 6;
const FIELDS_IN_DIALOG = 100;

/**
 * Returns the content of the card that shows a list or a stream.
 *
 * @param listed receives an object whose method `refresh` reloads the content
 */
export function sequence(bucket, key, kind, listed) {
  if (isFolded(key)) {
    return h('p', { class: 'hint' }, 'A browser cannot send this key in a URL. To see its contents, run ',
      h('code', {}, `aitta get ${bucket} ${key}`), '.');
  }
  const read = (after, limit) => json(`${pathOf(bucket, key)}/${kind}?limit=${limit}${after ? `&after=${after}` : ''}`);
  return SEQUENCES[kind].content(read, listed);
}

function listContent(read, listed) {
  const pages = new Pages(
    async (start, cursor) => {
      const { fields, next } = await read(cursor || start, LIMIT);
      return { items: fields, next: next && fields.at(-1).field };
    },
    (items) => table('Elements of this list', 'sequence', ['Index', 'Value'], items.map((item) => [
      opener(item.field, `Element ${item.field}`, () => show({ bytes: bytesOf(item), whole: true }, 'Value')),
      preview(bytesOf(item)),
    ])),
    (start) => (start ? 'The list ends before this index.' : 'The list is empty.'),
    'element');
  pages.begin('');
  listed(pages);
  return [startForm('Start at index', 'The first element has the index 0.', pages, (text) => {
    if (!/^\d{1,15}$/.test(text)) {
      throw new Error('Enter the index as a whole number, such as 0 or 250.');
    }
    return Number(text) === 0 ? '' : String(Number(text) - 1);
  }), pages.element];
}

function streamContent(read, listed) {
  const facts = h('dl', { class: 'facts' });
  const entries = new Pages(
    async (start, cursor) => {
      // One extra item shows whether more entries follow, or only the records of consumer groups.
      const { fields, next } = await read(cursor || start || '0-0', LIMIT + 1);
      const found = fields.filter((item) => /^\d+-\d+$/.test(item.field));
      const items = found.slice(0, LIMIT);
      const hasMore = found.length > LIMIT || (next && found.length === fields.length);
      return { items, next: hasMore ? items.at(-1).field : undefined };
    },
    (items) => table('Entries of this stream', 'sequence', ['Id', 'Fields'], items.map(entryRow)),
    (start) => (start ? 'The stream has no entries from this point on.' : 'The stream has no entries.'),
    'entry', 'entries');
  const groups = new Pages(
    async (start, cursor) => {
      const { fields, next } = await read(cursor || `${MAX_ID_PART}-${MAX_ID_PART}`, LIMIT);
      return { items: fields, next: next && fields.at(-1).field };
    },
    (items) => table('Consumer groups, their consumers and their pending entries', 'sequence',
      ['Group', 'Record', 'State'], items.map(groupRow)),
    () => 'The stream has no consumer groups.',
    'record');

  async function showMetadata() {
    const head = (await read('', 1).catch(() => null))?.fields[0]; // The list of entries reports a failure.
    if (head?.field === '') {
      const { last, added } = formOf(head);
      put(facts, [['Last id', h('code', {}, last), timeOf(last, ' ')], ['Entries ever added', count(BigInt(added))]]
        .map(([name, ...value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value))));
    }
  }

  showMetadata();
  groups.begin('');
  entries.begin('');
  listed({ refresh: () => Promise.all([showMetadata(), entries.refresh(), groups.refresh()]) });
  return [
    facts,
    h('details', { class: 'groups' }, h('summary', {}, 'Consumer groups'), groups.element),
    startForm('Start at id or time', 'For example 1700000000000-0, or 2026-11-27 14:30 in local time.', entries, idBefore),
    h('section', { class: 'pages', 'aria-label': 'Entries' }, entries.element),
  ];
}

/** Returns the id that precedes a typed id or time, or '' to start at the first entry. */
function idBefore(text) {
  const time = /^\d{4}-\d\d-\d\d[ T]\d\d:\d\d/.test(text) ? Date.parse(text.replace(' ', 'T')) : NaN;
  const parts = /^(\d+)(?:-(\d+))?$/.exec(Number.isNaN(time) ? text : String(time));
  const [millis, number] = [BigInt(parts?.[1] ?? 0), BigInt(parts?.[2] ?? 0)];
  if (!parts || millis > MAX_ID_PART || number > MAX_ID_PART) {
    throw new Error('Enter an entry id such as 1700000000000-0, or a time such as 2026-11-27 14:30.');
  }
  if (number > 0n) {
    return `${millis}-${number - 1n}`;
  }
  return millis > 0n ? `${millis - 1n}-${MAX_ID_PART}` : '';
}

function entryRow(item) {
  const pairs = pairsOf(item);
  const first = (most, className, valueOf) => [
    h('dl', { class: className }, pairs.slice(0, most).map(([name, value]) =>
      h('div', {}, h('dt', {}, h('bdi', {}, shortName(name))), h('dd', {}, valueOf(decodeBytes(value), shortName(name)))))),
    pairs.length > most ? h('p', { class: 'hint' }, `Showing ${most} of ${many(pairs.length, 'field')}.`) : null,
  ];
  const whole = () => first(FIELDS_IN_DIALOG, 'entry', (bytes, name) => show({ bytes, whole: true }, `Value of ${name}`));
  return [[opener(item.field, `Entry ${item.field}`, whole), timeOf(item.field)], first(FIELDS_IN_ROW, 'pairs', preview)];
}

function shortName(encoded) {
  const name = showField(encoded);
  return name.length > 80 ? `${name.slice(0, 80)} …` : name;
}

/** Converts a record named group:mail, consumer:4:mail:anna or pending:7-0:mail to the cells of its row. */
function groupRow(item) {
  const name = String.fromCharCode(...decodeBytes(item.field)); // Each character stands for one byte.
  const shown = (raw) => h('bdi', { class: 'mono' }, showField(encodeBytes(Uint8Array.from(raw, (char) => char.charCodeAt(0)))));
  const form = formOf(item);
  if (name.startsWith('group:')) {
    return [shown(name.slice('group:'.length)), 'group', ['delivered up to ', h('code', {}, form.delivered)]];
  }
  const [, kind, detail, rest] = /^(\w+):([\d-]+):(.*)$/s.exec(name);
  if (kind === 'consumer') {
    return [shown(rest.slice(0, Number(detail))), ['consumer ', shown(rest.slice(Number(detail) + 1))], `last seen ${moment(Number(form.seen))}`];
  }
  return [shown(rest), ['pending entry ', h('code', {}, detail)],
    [`delivered ${many(Number(form.deliveries), 'time')}, last to `, h('bdi', { class: 'mono' }, showField(form.consumer)), ` at ${moment(Number(form.time))}`]];
}

/** Returns the time in an entry's id, or null if the id is evidently not a time, because a client chose it. */
function timeOf(id, separator = '') {
  const millis = Number(id.split('-')[0]);
  return millis >= 1e12 && millis < 1e13 ? [separator, h('span', { class: 'note' }, moment(millis))] : null;
}

function bytesOf({ number, value }) {
  return number === undefined ? fromBase64(value ?? '') : new TextEncoder().encode(number);
}

/** Splits a value such as sacks=12&kind=rye into pairs, which stay percent-encoded. A name may occur more than once. */
function pairsOf(item) {
  return textOf(bytesOf(item)).split('&').map((pair) => pair.split('='));
}

function formOf(item) {
  return Object.fromEntries(pairsOf(item));
}

/** Creates the button that shows an element or an entry in full, in a dialog. */
function opener(name, title, content) {
  const open = () => dialog(title, (close) => [content(), h('div', { class: 'buttons' }, button('Close', close))]).classList.add('wide');
  return button(name, open, 'link mono', { 'data-item': name, 'aria-haspopup': 'dialog' });
}

/** @param before converts the typed position to the name of the preceding item, or throws if the position is invalid */
function startForm(label, hint, pages, before) {
  const input = h('input', { type: 'text', spellcheck: 'false', autocomplete: 'off', 'aria-describedby': 'start-hint' });
  const problem = h('p', { class: 'problem', role: 'alert' });
  return [
    h('form', { class: 'inline start', novalidate: true, onsubmit: (event) => {
      event.preventDefault();
      const text = input.value.trim();
      try {
        pages.begin(text === '' ? '' : before(text));
        put(problem);
      } catch (error) {
        put(problem, error.message);
      }
    } }, field(label, input), h('button', { type: 'submit' }, 'Show'), h('p', { class: 'hint', id: 'start-hint' }, hint)),
    problem,
  ];
}
