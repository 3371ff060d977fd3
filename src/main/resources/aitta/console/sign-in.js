// The sign-in form, which replaces the current page when the node requires an access token.

import { explain, json, keepToken } from './api.js';
import { field, h, put } from './dom.js';
import { learnAbilities, refresh } from './store.js';

/** @param again called when the token was accepted */
export function signIn(root, hadToken, again) {
  const input = h('input', {
    type: 'password', autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', required: true,
  });
  const problem = h('p', { class: 'problem', role: 'alert' }, hadToken ? 'The node does not recognize this token.' : '');
  const submit = h('button', { type: 'submit', class: 'primary' }, 'Sign in');
  const form = h('form', { class: 'card sign-in', novalidate: true, onsubmit: async (event) => {
    event.preventDefault();
    const text = input.value.trim();
    if (!/^[\x21-\x7e]+$/.test(text)) {
      problem.textContent = 'Enter a token. It consists of printable ASCII characters without spaces.';
      input.focus();
      return;
    }
    submit.disabled = true;
    keepToken(text);
    try {
      await json('/v1/cluster');
      again();
      refresh();
      learnAbilities();
    } catch (error) {
      submit.disabled = false;
      if (error.status === 403) {
        again(); // The token is valid. It cannot read the cluster status, but it may have access to buckets.
        return;
      }
      problem.textContent = error.status === 401 ? 'The node does not recognize this token.' : explain(error);
      input.focus();
    }
  } },
  h('h1', { tabindex: -1 }, 'Sign in'),
  h('p', {}, 'This node requires an access token.'),
  field('Token', input, 'The browser keeps the token until you close this tab, and sends it only to this node.'),
  problem,
  h('div', { class: 'buttons' }, submit));
  put(root, form);
  input.focus();
}
