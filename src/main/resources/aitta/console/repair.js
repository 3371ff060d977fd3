// Shows the status of anti-entropy repair, with a button that starts a comparison of all ranges.

import { ask, explain } from './api.js';
import { announce, button, h, say, set } from './dom.js';
import { ago, count, list, many } from './format.js';
import { repairOf } from './health.js';
import { refresh, state } from './store.js';

export class RepairCard {
  #summaryText = h('p');
  #detail = h('p', { class: 'hint' });
  #bar = h('progress', { hidden: true, 'aria-label': 'Progress of the comparison', max: 1, value: 0 });
  #failed = h('p', { class: 'problem', role: 'alert', hidden: true });
  #button = button('Compare all ranges now', () => this.begin());
  #begun = null;

  constructor() {
    this.element = h('section', { class: 'card', 'aria-labelledby': 'repair-title' },
      h('h2', { id: 'repair-title' }, 'Repair'), this.#summaryText, this.#detail, this.#bar, this.#failed,
      h('div', { class: 'buttons' }, this.#button));
  }

  async begin() {
    this.#button.disabled = true;
    this.#failed.hidden = true;
    const begun = Date.now();
    try {
      await ask('/v1/cluster/repair', { method: 'POST' });
      this.#begun = begun;
      announce('All ranges are being compared.');
      refresh('repair');
    } catch (error) {
      this.#failed.hidden = false;
      say(this.#failed, explain(error));
    }
    this.#button.disabled = false;
  }

  show(now = Date.now()) {
    const ranges = state.repair?.ranges;
    if (!ranges) {
      say(this.#summaryText, state.error.repair ? explain(state.error.repair) : 'Loading …');
      return;
    }
    const by = (condition) => ranges.filter((range) => repairOf(range) === condition);
    const waiting = by('waiting');
    const others = [[by('different').length, 'different'], [by('never').length, 'not compared yet'],
      [waiting.length, `waiting for ${list([...new Set(waiting.flatMap((range) => range.waitingFor))].sort())}`]];
    say(this.#summaryText, [`${count(by('in sync').length)} of ${many(ranges.length, 'range')} in sync`,
      ...others.filter(([amount]) => amount > 0).map(([amount, text]) => `${count(amount)} ${text}`)].join(', ') + '.');
    const oldest = ranges.map((range) => range.lastRun).filter(Boolean).sort()[0];
    const repaired = ranges.reduce((total, range) => total + range.keysRepaired, 0);
    say(this.#detail, oldest
      ? `The oldest comparison ran ${ago(oldest, now)}. ${many(repaired, 'key')} repaired since the nodes started.`
      : 'Owners compare their replicas automatically every few minutes.');
    this.#progress(ranges);
  }

  #progress(ranges) {
    if (this.#begun === null) {
      return;
    }
    // Allow one second of clock skew between the browser and the nodes.
    const done = ranges.filter((range) =>
      range.lastRun !== null && new Date(range.lastRun).getTime() >= this.#begun - 1_000).length;
    set(this.#bar, 'value', done / ranges.length);
    this.#bar.hidden = done === ranges.length;
    if (done < ranges.length) {
      say(this.#detail, `${count(done)} of ${many(ranges.length, 'range')} compared so far.`);
      refreshSoon();
    } else {
      announce(`All ${many(ranges.length, 'range')} have been compared.`);
      this.#begun = null;
    }
  }
}

let last = 0;
/** Refreshes more often while a comparison is in progress. */
function refreshSoon() {
  if (Date.now() - last > 2_000) {
    last = Date.now();
    refresh('repair');
  }
}
