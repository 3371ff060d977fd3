// Inputs for the names of keys and fields. The user types a name as plain text, or percent-encoded if it is binary.

import { field, h } from './dom.js';
import { decodeBytes, encodeBytes, encodeText } from './keys.js';

/** @param changed called when the user switches between plain and percent-encoded input */
export function typedNames(changed = () => {}) {
  const encoded = h('input', { type: 'checkbox', onchange: () => changed() });
  const problem = h('p', { class: 'problem', role: 'alert' });

  /** Returns the input's value in percent-encoded form. If it is invalid, shows an error and returns null. */
  function given(input) {
    try {
      problem.textContent = '';
      return encoded.checked ? encodeBytes(decodeBytes(input.value)) : encodeText(input.value);
    } catch (error) {
      problem.textContent = error.message;
      return null;
    }
  }

  /** Creates a form that opens the page for the entered name. The name must have at least `least` bytes. */
  function opener(noun, least, addressOf) {
    const name = h('input', { type: 'text', spellcheck: 'false', autocomplete: 'off', autocapitalize: 'off' });
    return h('form', { class: 'inline', novalidate: true, onsubmit: (event) => {
      event.preventDefault();
      const typed = given(name);
      const length = typed === null ? least : decodeBytes(typed).length;
      if (length < least || length > 1024) {
        problem.textContent = `The name of a ${noun} must have ${least} to 1024 bytes.`;
      }
      if (problem.textContent) {
        name.focus();
      } else {
        location.hash = addressOf(typed);
      }
    } }, field(`Open or create a ${noun}`, name), h('button', { type: 'submit' }, 'Open'));
  }

  const choice = h('label', { class: 'check' }, encoded, ' Enter names percent-encoded (for binary names)');
  return { given, opener, choice, problem };
}
