// The page of a key or a field. It shows the value, siblings, fields or elements, and the actions that change them.

import { explain } from './api.js';
import { nextConflict } from './conflicts.js';
import { button, dialog, empty, field, h, loading, put } from './dom.js';
import { replicas } from './replicas.js';
import { editor } from './editor.js';
import { watch } from './feed.js';
import { ago, bytes, moment } from './format.js';
import { fields, KINDS } from './fields.js';
import { href, isFolded, named, show as showKey, showField, textOf } from './keys.js';
import { add, FIRST_BYTES, isStrong, read, remove, touch, ttlLeft, write } from './objects.js';
import { sequence, SEQUENCES } from './sequences.js';
import { siblings } from './siblings.js';
import { show } from './value.js';

export function view(root, bucket, key) {
  const page = new ObjectPage(bucket, key);
  const object = named(bucket, key).key;
  put(root, h('nav', { class: 'crumbs', 'aria-label': 'Path' }, h('a', { href: '#/data' }, 'Data'), h('a', { href: href(bucket) }, bucket),
    page.kind ? h('a', { href: href(bucket, object) }, h('bdi', {}, showKey(object))) : null),
    h('h1', { tabindex: -1, class: 'key-title' }, h('bdi', {}, page.title)),
    page.noticeLine, page.next, page.place, page.held);
  page.load();
  const unwatch = watch(bucket, object, () => page.refresh(), (change) => change.key === object);
  return () => {
    unwatch();
    page.leave();
  };
}

class ObjectPage {
  #bucket;
  #key;
  #gone = false;
  #strong = false;
  #shown = '';
  #pages = null; // the paginated list of fields, if the object has any
  place = h('div', { class: 'object' });
  noticeLine = h('p', { class: 'done', role: 'status' });
  next = h('p', { class: 'next' });

  /** @param key the percent-encoded key, or key/kind/name for a field */
  constructor(bucket, key) {
    const [object, kind, name] = key.split('/');
    this.#bucket = bucket;
    this.#key = key;
    this.kind = kind; // the kind of the enclosing object if this page shows a field, otherwise undefined
    this.title = kind ? showField(name) : showKey(object);
    this.noun = kind ? KINDS[kind].noun : 'key';
    this.held = replicas(bucket, key);
  }

  leave() {
    this.#gone = true;
  }

  /** @param noticeText a message about the last action, which is shown above the value until the next action */
  async load(noticeText = '', whole = false) {
    const pressed = noticeText || this.place.contains(document.activeElement);
    put(this.noticeLine, noticeText);
    put(this.next);
    if (!this.place.firstChild) {
      put(this.place, loading('the value'));
    }
    let seen;
    try {
      [seen, this.#strong] = await Promise.all([read(this.#bucket, this.#key, whole), isStrong(this.#bucket)]);
    } catch (error) {
      if (!this.#gone) {
        put(this.place, h('div', { class: 'problem', role: 'alert' }, explain(error), ' ', button('Try again', () => this.load(), 'small')));
      }
      return;
    }
    if (this.#gone) {
      return;
    }
    this.#render(seen);
    if (!this.noticeLine.textContent) {
      put(this.noticeLine, noticeText); // A concurrent refresh has cleared the message, so show it again.
    }
    if (pressed) {
      // Rendering has removed the focused button, so move the focus to the new content.
      const next = this.place.querySelector('button, [tabindex="0"]');
      next?.focus({ preventScroll: true });
    }
  }

  /** Redraws the key if it has changed. Does nothing while an editor or a dialog is open. */
  async refresh() {
    const before = this.#shown;
    const seen = before && !this.#isUsed() ? await read(this.#bucket, this.#key).catch(() => null) : null;
    if (!seen || this.#gone || this.#isUsed() || before !== this.#shown) {
      return;
    }
    if (versionOf(seen) === before) {
      this.#pages?.refresh();
      return;
    }
    const label = this.place.contains(document.activeElement) ? document.activeElement.textContent : null;
    put(this.noticeLine);
    put(this.next);
    this.#render(seen);
    if (label) {
      [...this.place.querySelectorAll('button')].find((one) => one.textContent === label)?.focus({ preventScroll: true });
    }
  }

  #isUsed() {
    return document.querySelector('dialog[open]') !== null
      || [...this.place.querySelectorAll('form.editor')].some((form) => form.offsetParent !== null);
  }

  #render(seen) {
    this.#shown = versionOf(seen);
    this.#pages = null;
    const parts = {
      one: () => this.#one(seen), several: () => this.#several(seen), missing: () => this.#missing(seen), fields: () => this.#fields(seen),
    };
    put(this.place, parts[seen.kind]());
    this.held.hidden = seen.kind === 'fields'; // Replicas are shown on the page of each field instead.
  }

  #one(seen) {
    const more = seen.whole ? null : h('p', { class: 'hint' },
      `Showing the first ${bytes(FIRST_BYTES)}${seen.size === null ? '' : ` of ${bytes(seen.size)}`}. `,
      button('Load all of it', () => this.load('', true), 'small'));
    return h('div', { class: 'split' },
      h('section', { class: 'card', 'aria-labelledby': 'value-title' },
        h('div', { class: 'head' }, h('h2', { id: 'value-title' }, 'Value'),
          h('div', { class: 'buttons small' },
            this.kind === 'set' ? null : button('Edit', () => this.#edit(seen)),
            this.#strong && isNumber(seen) ? button('Add', () => this.#add()) : null,
            this.#strong && !this.kind ? button('Time to live', () => this.#timeToLive(seen)) : null,
            this.kind === 'set' ? null : button('Download', () => this.#download(seen)),
            button('Delete', () => this.#delete(seen), 'danger'))),
        this.kind === 'set' ? h('p', { class: 'hint' }, 'This member is in the set. Set members have no value.') : show(seen, 'Value'), more),
      facts(seen));
  }

  #fields({ of, expires }) {
    return h('section', { class: 'card', 'aria-labelledby': 'fields-title' },
      h('div', { class: 'head' }, h('h2', { id: 'fields-title' }, (KINDS[of] ?? SEQUENCES[of]).title),
        h('div', { class: 'buttons small' },
          isFolded(this.#key) ? null : button('Time to live', () => this.#timeToLive({ expires })),
          button('Delete', () => this.#delete({ of }), 'danger'))),
      expires ? h('p', { class: 'hint', title: moment(expires) }, `Expires ${ago(expires)}.`) : null,
      (KINDS[of] ? fields : sequence)(this.#bucket, this.#key, of, (pages) => { this.#pages = pages; }));
  }

  #several(seen) {
    return siblings(this.#bucket, this.#key, seen, async (noticeText) => {
      await this.load(noticeText);
      put(this.next, await nextConflict(this.#bucket, this.#key).catch(() => null));
    });
  }

  #missing(seen) {
    const save = (version) => write(this.#bucket, this.#key, version, seen.context ?? 'none');
    const create = {
      set: () => this.#ask(`Add ${this.title} to the set?`, [], 'Add', 'primary', () => save({ bytes: new Uint8Array() }), 'Added.'),
      ranking: () => this.#number('Score', 'Create', '0', (number) => save({ bytes: new TextEncoder().encode(number) }), 'Created.'),
    }[this.kind] ?? (() => this.#editIn({ bytes: new Uint8Array() }, 'Create', save, 'Created.'));
    const begin = (kind) => button(KINDS[kind].title, () => put(this.place, this.#fields({ of: kind })));
    return h('section', { class: 'card' }, empty(
      `This ${this.noun} does not exist: it was never written, was deleted, or has expired.`,
      button('Create it', create, 'primary'),
      this.#strong && !this.kind ? h('div', { class: 'buttons small' }, 'Or create a collection:', Object.keys(KINDS).map(begin)) : null));
  }

  #add() {
    this.#number('Increment by', 'Add', '1', (number) => add(this.#bucket, this.#key, number), 'Added.');
  }

  #number(title, label, value, action, noticeText) {
    const number = h('input', { type: 'text', inputmode: 'decimal', value, spellcheck: 'false', autocomplete: 'off', autofocus: true });
    this.#ask(title, [field('Number', number, 'For example 12, -3 or 0.25.')], label, 'primary', () => action(number.value.trim()), noticeText);
  }

  async #edit(seen) {
    if (this.kind === 'ranking') {
      this.#number('Score', 'Save', textOf(seen.bytes),
        (number) => write(this.#bucket, this.#key, { bytes: new TextEncoder().encode(number) }, seen.context), 'Saved.');
      return;
    }
    const all = seen.whole ? seen : await this.#whole();
    if (all) {
      this.#editIn({ ...all, ttl: ttlLeft(all.expires) }, 'Save',
        (version) => write(this.#bucket, this.#key, version, all.context), 'Saved.');
    }
  }

  async #whole() {
    try {
      const all = await read(this.#bucket, this.#key, true);
      if (all.kind === 'one') {
        return all;
      }
      await this.load('Another client has changed the key. Its current state is shown below.');
    } catch (error) {
      put(this.noticeLine, explain(error));
    }
    return null;
  }

  #editIn(given, label, save, noticeText) {
    const form = editor(this.kind ? { ...given, ttl: null } : given, label, async (version) => {
      await save(version);
      await this.load(noticeText);
    }, () => this.load());
    put(this.noticeLine);
    put(this.place, h('section', { class: 'card', 'aria-labelledby': 'edit-title' },
      h('h2', { id: 'edit-title' }, label === 'Create' ? 'New value' : 'Edit'),
      given.decodedFrom ? h('p', { class: 'hint' }, `The value was stored with Content-Encoding ${given.decodedFrom}. It will be saved without that encoding.`) : null,
      given.contentEncoding ? h('p', { class: 'hint' }, `The value is stored with Content-Encoding ${given.contentEncoding}. It will be saved without that header.`) : null,
      form));
    form.focusFirst();
  }

  async #download(seen) {
    const all = seen.whole ? seen : await this.#whole();
    if (!all) {
      return;
    }
    // The generic content type makes the browser save the bytes instead of opening them.
    const address = URL.createObjectURL(new Blob([all.bytes], { type: 'application/octet-stream' }));
    h('a', { href: address, download: this.title.replace(/[^\p{L}\p{N}._-]+/gu, '_').slice(-80) || 'value' }).click();
    setTimeout(() => URL.revokeObjectURL(address), 10_000);
  }

  #delete(seen) {
    const noticeText = seen.of ? 'The whole object will be deleted, including anything that was added since this page loaded it.'
      : this.#strong ? 'The value will be deleted only if it has not changed since this page loaded it.'
        : 'Only the version shown here will be deleted. If another client has written a newer version, that version is kept.';
    this.#ask(`Delete ${this.title}?`, [h('p', {}, noticeText)], 'Delete', 'danger',
      () => remove(this.#bucket, this.#key, seen.context), 'Deleted.');
  }

  #timeToLive(seen) {
    const ttl = h('input', { type: 'text', value: ttlLeft(seen.expires) ?? '', spellcheck: 'false', autocomplete: 'off', autofocus: true });
    this.#ask('Time to live', [field('From now', ttl, 'For example 30s, 15m, 12h or 7d.')], 'Set', 'primary', () => {
      if (!/^\d+(ms|s|m|h|d)$/.test(ttl.value.trim())) {
        throw new Error('Enter the time to live as a number and a unit, such as 30s, 15m, 12h or 7d.');
      }
      return touch(this.#bucket, this.#key, ttl.value.trim(), seen);
    }, 'The time to live is set.');
  }

  #ask(title, content, label, kind, action, noticeText) {
    const problem = h('p', { class: 'problem', role: 'alert' });
    dialog(title, (close) => {
      const go = h('button', { type: 'submit', class: kind }, label);
      return h('form', { class: 'editor', novalidate: true, onsubmit: async (event) => {
        event.preventDefault();
        put(problem);
        go.disabled = true;
        try {
          await action();
          close();
          await this.load(noticeText);
        } catch (error) {
          go.disabled = false;
          put(problem, error.status === undefined ? error.message : explain(error));
        }
      } }, content, problem, h('div', { class: 'buttons' }, button('Cancel', close), go));
    });
  }
}

/** Returns a fingerprint of a read result that changes whenever the page must be redrawn. */
function versionOf({ kind, of, etag, expires, siblings: all }) {
  return JSON.stringify([kind, of, etag, expires, all?.map((one) => one.etag)]);
}

function isNumber({ bytes, whole }) {
  return whole && bytes.length <= 160 && /^-?\d+(\.\d+)?$/.test(textOf(bytes) ?? '');
}

function facts(seen) {
  const rows = [
    ['Content type', seen.contentType || 'none'],
    seen.decodedFrom || seen.contentEncoding ? ['Content encoding', seen.decodedFrom ?? seen.contentEncoding] : null,
    ['Size', seen.size === null ? 'unknown' : bytes(seen.size)],
    ['Modified', seen.lastModified ? `${moment(seen.lastModified)}, ${ago(seen.lastModified)}` : 'unknown'],
    ['Expires', seen.expires ? `${moment(seen.expires)}, ${ago(seen.expires)}` : 'never'],
    ['ETag', seen.etag, 'mono'],
    seen.quorum ? ['Owners that answered', seen.quorum.replace('/', ' of ')] : null,
  ].filter(Boolean);
  return h('section', { class: 'card', 'aria-labelledby': 'facts-title' }, h('h2', { id: 'facts-title' }, 'Details'),
    h('dl', { class: 'facts' }, rows.map(([name, value, kind]) => h('div', {}, h('dt', {}, name), h('dd', { class: kind }, value)))));
}
