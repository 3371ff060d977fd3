// Shows a listing page by page. The API's cursors only move forward, so the cursors of earlier
// pages are kept for the Previous button.

import { explain } from './api.js';
import { announce, button, empty, h, put } from './dom.js';
import { many } from './format.js';
import { rove } from './rove.js';

export const LIMIT = 50;

/**
 * @param load fetches a page for a prefix and a cursor, which may be empty; returns {items, next}
 * @param list creates the element that shows the items; its links or buttons must have the attribute data-item
 * @param nothing returns the text for an empty listing, given the prefix
 * @param noun what an item is called, and `plural` what several are called
 */
export class Pages {
  #prefix = '';
  #cursors = [''];
  #turn = 0;
  #shown = '';
  #load;
  #list;
  #nothing;
  #noun;
  #plural;
  #place = h('div', { class: 'page-place', 'aria-busy': 'false' });
  #back = button('Previous', () => this.#go(-1));
  #on = button('Next', () => this.#go(1));
  #statusText = h('span', { class: 'hint' });
  #settle = rove(this.#place, '[data-item]');

  constructor(load, list, nothing, noun, plural = `${noun}s`) {
    this.#load = load;
    this.#list = list;
    this.#nothing = nothing;
    this.#noun = noun;
    this.#plural = plural;
    this.#back.disabled = true;
    this.#on.disabled = true;
    this.element = h('div', { class: 'pages' }, this.#place, h('div', { class: 'buttons' }, this.#back, this.#on, this.#statusText));
  }

  /** Shows the first page of the items with a prefix. */
  async begin(prefix) {
    this.#prefix = prefix;
    this.#cursors = [''];
    await this.#show();
  }

  async #go(by) {
    if (by < 0) {
      this.#cursors.pop();
    } else {
      this.#cursors.push(this.next);
    }
    await this.#show();
  }

  async #show() {
    const turn = ++this.#turn; // Responses to earlier requests are ignored.
    this.#place.setAttribute('aria-busy', 'true');
    if (!this.#place.firstChild) {
      put(this.#place, h('p', { class: 'empty loading', role: 'status' }, `Loading ${this.#plural} …`));
    }
    let page;
    try {
      page = await this.#load(this.#prefix, this.#cursors.at(-1));
    } catch (error) {
      if (turn === this.#turn) {
        put(this.#place, h('div', { class: 'problem', role: 'alert' }, explain(error), ' ',
          button('Try again', () => this.#show(), 'small')));
        this.#place.setAttribute('aria-busy', 'false');
      }
      return;
    }
    if (turn !== this.#turn) {
      return;
    }
    this.#render(page);
    announce(page.items.length === 0 ? this.#nothing(this.#prefix) : this.#statusText.textContent);
  }

  /** Reloads the current page and redraws it if it has changed. Ignores errors, and does not notify screen readers. */
  async refresh() {
    const turn = this.#turn;
    const page = await this.#load(this.#prefix, this.#cursors.at(-1)).catch(() => null);
    if (page && turn === this.#turn && JSON.stringify(page) !== this.#shown) {
      const focused = this.#place.contains(document.activeElement) ? identityOf(document.activeElement) : null;
      this.#render(page);
      if (focused) {
        [...this.#place.querySelectorAll('[data-item]')].find((one) => identityOf(one) === focused)?.focus({ preventScroll: true });
      }
    }
  }

  #render(page) {
    this.#shown = JSON.stringify(page);
    this.next = page.next;
    this.#back.disabled = this.#cursors.length === 1;
    this.#on.disabled = page.next === undefined;
    this.#back.hidden = this.#back.disabled && this.#on.disabled;
    this.#on.hidden = this.#back.hidden;
    this.#statusText.textContent = page.items.length === 0 ? ''
      : `${many(page.items.length, this.#noun, this.#plural)}${this.#back.hidden ? '' : `, page ${this.#cursors.length}`}`;
    put(this.#place, page.items.length === 0 ? empty(this.#nothing(this.#prefix)) : this.#list(page.items));
    this.#place.setAttribute('aria-busy', 'false');
    this.#settle();
  }
}

/** Returns what identifies an item when its page is redrawn: the target of a link, or the data-item of a button. */
function identityOf(item) {
  return item.getAttribute('href') ?? item.dataset.item;
}
