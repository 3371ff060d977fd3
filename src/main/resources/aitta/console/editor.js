// A form for entering a value as text, as hex or from a file. Text mode is disabled for values that a
// textarea would alter, such as binary data or text with mixed line endings.

import { explain } from './api.js';
import { button, field, h, put, set } from './dom.js';
import { textOf } from './keys.js';
import { mediaType } from './value.js';

const MOST_TEXT = 1 << 20;
const MOST_HEX = 64 * 1024;
const TYPES = ['text/plain; charset=utf-8', 'application/json', 'application/octet-stream', 'image/png', 'image/svg+xml', 'text/html'];
const TTL = /^\d+(ms|s|m|h|d)$/;

/** Returns the value's text and its line ending, or null if a textarea would alter the value. */
export function editable(bytes) {
  const text = bytes.length <= MOST_TEXT ? textOf(bytes) : null;
  if (text === null || /[\0-\x08\x0b\x0c\x0e-\x1f]/.test(text)) {
    return null;
  }
  const returns = text.split('\r').length - 1;
  const pairs = text.split('\r\n').length - 1;
  const lines = text.split('\n').length - 1;
  if (returns > 0 && (pairs !== returns || pairs !== lines)) {
    return null;
  }
  return { text: text.replaceAll('\r\n', '\n'), end: returns > 0 ? '\r\n' : '\n' };
}

export function toHex(bytes) {
  return [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join(' ').replace(/((?:.. ){15}..) /g, '$1\n');
}

/** @throws Error with a message for the user */
export function fromHex(text) {
  const digits = text.replace(/\s+/g, '');
  if (!/^[0-9a-fA-F]*$/.test(digits) || digits.length % 2 !== 0) {
    throw new Error('Enter two hexadecimal digits (0 to 9, a to f) for each byte. Spaces are ignored.');
  }
  return Uint8Array.from({ length: digits.length / 2 }, (unused, at) => parseInt(digits.slice(at * 2, at * 2 + 2), 16));
}

/** Returns a warning if the content type is JSON but the value is not valid JSON, and otherwise null. */
function faultOf({ bytes, contentType }) {
  if (!/[/+]json$/.test(mediaType(contentType))) {
    return null;
  }
  try {
    JSON.parse(textOf(bytes) ?? '');
    return null;
  } catch (error) {
    return `This is not valid JSON: ${error.message}. Save again to store it anyway.`;
  }
}

/**
 * @param given the initial bytes, contentType and ttl; a ttl of null hides the time-to-live input
 * @param save called with {bytes, contentType, ttl}; errors that it throws are shown
 */
export function editor(given, label, save, cancel) {
  const text = h('textarea', { spellcheck: 'false', autocomplete: 'off' });
  const hex = h('textarea', { spellcheck: 'false', autocomplete: 'off' });
  const file = h('input', { type: 'file' });
  const type = h('input', { type: 'text', value: given.contentType || TYPES[0], list: 'types', spellcheck: 'false', autocomplete: 'off' });
  const ttl = h('input', { type: 'text', value: given.ttl ?? '', placeholder: 'no expiry', spellcheck: 'false', autocomplete: 'off' });
  const problem = h('p', { class: 'problem', role: 'alert' });
  const place = h('div');
  let mode;
  let marked = null;
  let end = '\n';

  const modes = {
    Text: { control: field('Value', text), read: async () => new TextEncoder().encode(text.value.replaceAll('\n', end)) },
    Hex: { control: field('Value, in hex', hex), read: async () => fromHex(hex.value) },
    File: {
      control: field('File', file, 'The content of the file becomes the value.'),
      read: async () => {
        if (!file.files[0]) {
          throw new Error('Choose a file first.');
        }
        return new Uint8Array(await file.files[0].arrayBuffer());
      },
    },
  };
  file.addEventListener('change', () => {
    if (file.files[0]?.type) {
      type.value = file.files[0].type;
    }
  });
  const choices = Object.keys(modes).map((name) => button(name, () => turnTo(name), 'small'));
  /** Switches to another input mode, and converts the current input between text and hex. */
  async function turnTo(name) {
    put(problem);
    if (mode !== 'File' && name !== 'File') {
      try {
        fill(await modes[mode].read());
      } catch (error) {
        put(problem, error.message);
        return;
      }
    }
    if (!choices.find((choice) => choice.textContent === name).disabled) {
      choose(name);
    }
  }
  function choose(name) {
    mode = name;
    choices.forEach((choice) => set(choice, 'aria-pressed', choice.textContent === name ? 'true' : 'false'));
    put(place, modes[name].control);
  }
  function fill(bytes) {
    const plain = editable(bytes);
    choices[0].disabled = plain === null;
    choices[1].disabled = bytes.length > MOST_HEX;
    if (plain) {
      end = plain.end;
      text.value = plain.text;
    }
    hex.value = bytes.length > MOST_HEX ? '' : toHex(bytes);
    choose(plain ? 'Text' : bytes.length > MOST_HEX ? 'File' : 'Hex');
  }
  fill(given.bytes);

  const submit = h('button', { type: 'submit', class: 'primary' }, label);
  const form = h('form', { class: 'editor', novalidate: true, onsubmit: async (event) => {
    event.preventDefault();
    put(problem);
    if (ttl.value.trim() !== '' && !TTL.test(ttl.value.trim())) {
      put(problem, 'Enter the time to live as a number and a unit, such as 30s, 15m, 12h or 7d, or leave it empty.');
      ttl.focus();
      return;
    }
    submit.disabled = true;
    try {
      const version = { bytes: await modes[mode].read(), contentType: type.value.trim(), ttl: ttl.value.trim() || undefined };
      const fault = faultOf(version);
      if (fault === null || fault === marked) {
        await save(version);
      } else {
        marked = fault;
        put(problem, fault);
      }
    } catch (error) {
      put(problem, error.status === undefined ? error.message : explain(error));
    }
    submit.disabled = false;
  } },
  h('div', { class: 'forms', role: 'group', 'aria-label': 'Edit as' }, choices),
  place,
  h('div', { class: 'two' }, field('Content type', type),
    given.ttl === null ? null : field('Time to live', ttl, "For example 30s, 15m, 12h or 7d. Leave it empty to use the bucket's default.")),
  h('datalist', { id: 'types' }, TYPES.map((one) => h('option', { value: one }))),
  problem,
  h('div', { class: 'buttons' }, submit, button('Cancel', cancel)));
  return Object.assign(form, { fill, focusFirst: () => place.querySelector('textarea, input')?.focus() });
}
