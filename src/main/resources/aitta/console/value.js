// Displays a stored value without ever executing it. Text is inserted as text and images are decoded by
// <img>. No value gets a same-origin URL that a browser could open as a page.

import { button, h, put, set } from './dom.js';
import { bytes as size } from './format.js';
import { textOf } from './keys.js';

const MOST_TEXT = 256 * 1024;
const MOST_HEX = 8 * 1024;
const PREVIEW_TEXT = 200;
const PREVIEW_BYTES = 12;
const MOST_IMAGE = 16 << 20;
const PICTURES = ['image/png', 'image/jpeg', 'image/gif', 'image/webp', 'image/avif', 'image/bmp'];
const DRAWING = 'image/svg+xml';

/** Returns the media type in lower case, without parameters. */
export function mediaType(contentType) {
  return (contentType ?? '').split(';')[0].trim().toLowerCase();
}

/**
 * @param version bytes, contentType, whole, contentEncoding
 * @param common the result of `commonLines`; all other lines are highlighted. If null, nothing is highlighted.
 */
export function show(version, label, common = null) {
  const forms = formsOf(version, common);
  const place = h('div', { class: 'value-place' });
  const choices = forms.map((form) => button(form.name, () => choose(form), 'small'));
  function choose(form) {
    choices.forEach((choice, index) => set(choice, 'aria-pressed', forms[index] === form ? 'true' : 'false'));
    put(place, form.make());
  }
  choose(forms[0]);
  return h('div', { class: 'shown', role: 'group', 'aria-label': label },
    choices.length > 1 ? h('div', { class: 'forms', role: 'group', 'aria-label': 'Shown as' }, choices) : null, place);
}

/** Returns the beginning of a value for a table cell: as text if possible, and otherwise in hex. */
export function preview(bytes) {
  if (bytes.length === 0) {
    return h('span', { class: 'quiet-text' }, '(empty)');
  }
  const text = textOf(bytes);
  if (text !== null && !looksBinary(text)) {
    return h('bdi', {}, visible(text.slice(0, PREVIEW_TEXT)), text.length > PREVIEW_TEXT ? ' …' : '');
  }
  const hex = [...bytes.subarray(0, PREVIEW_BYTES)].map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
  return [h('code', {}, hex, bytes.length > PREVIEW_BYTES ? ' …' : ''), ' ', h('span', { class: 'badge' }, `binary, ${size(bytes.length)}`)];
}

/** Returns the lines that occur in all of the given values, after JSON formatting. */
export function commonLines(versions) {
  const all = versions.map(({ bytes }) => {
    const text = textOf(bytes) ?? '';
    return new Set((formatted(text) ?? text).split('\n').map(bare));
  });
  return new Set([...all[0] ?? []].filter((one) => all.every((lines) => lines.has(one))));
}

/** Removes a trailing comma, so that a JSON member compares equal whether or not it is the last one. */
function bare(one) {
  return one.replace(/,$/, '');
}

/** Returns the text as indented JSON, or null if it is not JSON or is too long. */
export function formatted(text) {
  return text.length <= MOST_TEXT ? prettyJson(text) : null;
}

function formsOf({ bytes, contentType, whole, contentEncoding }, common) {
  const type = mediaType(contentType);
  const forms = [];
  const hex = { name: 'Hex', make: () => hexDump(bytes) };
  if (bytes.length === 0) {
    return [{ name: 'Text', make: () => h('p', { class: 'hint' }, 'The value is empty: zero bytes.') }];
  }
  if (contentEncoding) {
    return [{ name: 'Hex', make: () => [h('p', { class: 'hint' }, `Stored with Content-Encoding ${contentEncoding}. These are the encoded bytes.`), hexDump(bytes)] }];
  }
  if (whole && bytes.length <= MOST_IMAGE && (PICTURES.includes(type) || type === DRAWING)) {
    forms.push({ name: 'Image', make: () => picture(bytes, type) });
  }
  const text = textOf(whole ? bytes : cutAtCharacter(bytes));
  if (text === null) {
    return [...forms, hex];
  }
  const pretty = whole ? formatted(text) : null;
  if (pretty !== null) {
    forms.push({ name: 'JSON', make: () => textBlock(pretty, common) });
  }
  forms.push({ name: 'Text', make: () => textBlock(text, pretty === null ? common : null) });
  return [...(looksBinary(text) ? [hex, ...forms] : [...forms, hex])];
}

/** Drops an incomplete UTF-8 character from the end of a partial value. */
function cutAtCharacter(bytes) {
  let end = bytes.length;
  while (end > 0 && end > bytes.length - 4 && (bytes[end - 1] & 0xc0) === 0x80) {
    end--;
  }
  return bytes.subarray(0, end > 0 && bytes[end - 1] >= 0xc0 ? end - 1 : bytes.length);
}

function looksBinary(text) {
  return /[\0-\x08\x0e-\x1a\x1c-\x1f]/.test(text.slice(0, 4096));
}

function textBlock(text, common) {
  const cut = text.length > MOST_TEXT;
  const shown = cut ? text.slice(0, MOST_TEXT) : text;
  const content = common === null ? visible(shown) : shown.split('\n').map((one, index) => {
    const line = visible(one);
    return [index > 0 ? '\n' : '', common.has(bare(one)) ? line : h('mark', {}, line)];
  });
  return [
    h('pre', { class: 'block', tabindex: 0, role: 'group', 'aria-label': 'Text of the value' }, content),
    cut ? h('p', { class: 'hint' }, `Showing the first ${size(MOST_TEXT)}. Download the value to see all of it.`) : null,
  ];
}

/** Replaces invisible characters, and those that change the text direction, with visible symbols. */
export function visible(text) {
  return text.replace(/[\0-\x08\x0b-\x1f\x7f\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]/g, (char) => {
    const code = char.charCodeAt(0);
    return code < 0x20 ? String.fromCharCode(0x2400 + code) : `⟦U+${code.toString(16).toUpperCase().padStart(4, '0')}⟧`;
  });
}

function picture(bytes, type) {
  const image = h('img', { class: 'picture', alt: `The value as an image (${type})` });
  const problem = h('p', { class: 'problem', role: 'alert', hidden: true }, `The value is not a valid image of type ${type}.`);
  image.addEventListener('error', () => {
    image.hidden = true;
    problem.hidden = false;
  });
  if (type === DRAWING) {
    // Use a data URL. An SVG opened from a blob URL could run scripts with the console's origin.
    const reader = new FileReader();
    reader.onload = () => { image.src = reader.result; };
    reader.readAsDataURL(new Blob([bytes], { type }));
  } else {
    const address = URL.createObjectURL(new Blob([bytes], { type }));
    const done = () => URL.revokeObjectURL(address);
    image.addEventListener('load', done);
    image.addEventListener('error', done);
    image.src = address;
  }
  return [h('div', { class: 'canvas-image' }, image), problem];
}

function hexDump(bytes) {
  const shown = bytes.subarray(0, MOST_HEX);
  const lines = [];
  for (let at = 0; at < shown.length; at += 16) {
    const row = [...shown.subarray(at, at + 16)];
    const hex = row.map((byte) => byte.toString(16).padStart(2, '0'));
    const left = hex.slice(0, 8).join(' ').padEnd(23);
    const right = hex.slice(8).join(' ').padEnd(23);
    const text = row.map((byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${left}  ${right}  ${text}`);
  }
  return [
    h('pre', { class: 'block hex', tabindex: 0, role: 'group', 'aria-label': 'Bytes of the value' }, lines.join('\n')),
    bytes.length > MOST_HEX ? h('p', { class: 'hint' }, `Showing the first ${size(MOST_HEX)} of ${size(bytes.length)}.`) : null,
  ];
}

/**
 * Formats JSON with one line per member. Works on the text instead of parsed values, so that large
 * numbers, repeated names and the order of members stay as they are.
 *
 * @returns null if the text is neither an object nor an array
 */
export function prettyJson(text) {
  if (!/^\s*[[{]/.test(text)) {
    return null;
  }
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  const tokens = text.match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g);
  let depth = 0;
  let out = '';
  tokens.forEach((token, index) => {
    const before = tokens[index - 1];
    if (token === '}' || token === ']') {
      depth--;
      out += before === '{' || before === '[' ? token : line(depth) + token;
    } else if (token === ',') {
      out += ',';
    } else if (token === ':') {
      out += ': ';
    } else {
      out += (before === ',' || before === '{' || before === '[' ? line(depth) : '') + token;
      depth += token === '{' || token === '[' ? 1 : 0;
    }
  });
  return out;
}

function line(depth) {
  return '\n' + '  '.repeat(depth);
}
