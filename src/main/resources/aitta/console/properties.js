// A form for editing the properties of a bucket.

import { ask, explain, json } from './api.js';
import { announce, button, field, h, put } from './dom.js';

/** @param changed called after the user has changed the properties */
export function properties(bucket, changed) {
  const path = `/v1/buckets/${encodeURIComponent(bucket)}`;
  const place = h('div');
  const details = h('details', { class: 'card', ontoggle: () => details.open && load() },
    h('summary', {}, 'Properties of the bucket'), place);

  async function load() {
    put(place, h('p', { class: 'hint loading', role: 'status' }, 'Loading properties …'));
    try {
      put(place, form(await json(path)));
    } catch (error) {
      put(place, h('p', { class: 'problem', role: 'alert' }, explain(error)));
    }
  }

  function form(now) {
    const level = (value) => choice(['one', 'quorum', 'all'], String(value));
    const r = level(now.r);
    const w = level(now.w);
    const strict = h('input', { type: 'checkbox' });
    strict.checked = now.strict;
    const conflicts = choice(['siblings', 'latest'], now.conflicts);
    const ttl = h('input', { type: 'text', value: now.ttl ?? '', placeholder: 'no expiry', spellcheck: 'false', autocomplete: 'off' });
    const problem = h('p', { class: 'problem', role: 'alert' });
    const change = (method, body, doneMessage) => async () => {
      put(problem);
      try {
        await ask(path, { method, ...(body && { body: JSON.stringify(body()), headers: { 'Content-Type': 'application/json' } }) });
        changed();
        await load();
        place.querySelector('[type=submit]')?.focus(); // Reloading the form has replaced the focused button.
        announce(doneMessage);
      } catch (error) {
        put(problem, explain(error));
      }
    };
    const wanted = () => ({
      r: number(r.value), w: number(w.value), strict: strict.checked, conflicts: conflicts.value, ttl: ttl.value.trim() || null,
    });
    const loaded = wanted(); // Only edited properties are sent, because the others may have changed since.
    const edited = () => Object.fromEntries(Object.entries(wanted()).filter(([name, value]) => value !== loaded[name]));
    const save = change('PUT', edited, 'Properties saved.');
    return h('form', { class: 'editor', novalidate: true, onsubmit: (event) => {
      event.preventDefault();
      save();
    } },
    h('div', { class: 'three' },
      field('Read quorum (r)', r), field('Write quorum (w)', w),
      field('Concurrent writes', conflicts, '“siblings” keeps all concurrent versions. “latest” keeps only the newest.')),
    field('Time to live of new values', ttl, 'For example 30s, 15m, 12h or 7d.'),
    h('label', { class: 'check' }, strict, ' Strict quorums: count only owners, not fallback nodes'),
    problem,
    h('div', { class: 'buttons' }, h('button', { type: 'submit', class: 'primary' }, 'Save properties'),
      button('Reset to defaults', change('DELETE', null, 'Properties reset to their defaults.'))));
  }
  return details;
}

function choice(names, now) {
  const all = names.includes(now) ? names : [...names, now];
  return h('select', {}, all.map((name) => h('option', { value: name, selected: name === now }, name)));
}

function number(text) {
  return /^\d+$/.test(text) ? Number(text) : text;
}
