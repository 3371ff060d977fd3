// The details of one key range, and a table of all ranges. Both are text alternatives to the ring diagram.

import { ask, explain } from './api.js';
import { announce, button, field, h, put, say, set } from './dom.js';
import { ago, bytes, list, many, span } from './format.js';
import { repairOf } from './health.js';
import { refresh } from './store.js';

const PAGE = 64;

/** Shows the details of the range that the user selected by number or on the ring. */
export class RangeCard {
  #infoBox = h('dl', { class: 'facts' });
  #failed = h('p', { class: 'problem', role: 'alert', hidden: true });
  #number;
  #compare = button('Compare replicas now', () => this.#repair(), 'small');

  constructor(onPick) {
    this.#number = h('input', {
      type: 'number', min: 0, step: 1, inputmode: 'numeric',
      oninput: () => onPick(this.#number.value === '' ? null : Math.trunc(Number(this.#number.value))),
    });
    this.element = h('div', { class: 'range' },
      field('Range', this.#number, 'Enter a range number, or click a range on the ring.'), this.#infoBox, this.#failed, this.#compare);
  }

  show({ cluster, ring, repair }, range) {
    set(this.#number, 'max', ring.ranges.length - 1);
    if (document.activeElement !== this.#number) {
      this.#number.value = range === null ? '' : range;
    }
    const one = range === null ? undefined : ring.ranges[range];
    this.#compare.hidden = one === undefined;
    if (one === undefined) {
      put(this.#infoBox);
      return;
    }
    const zone = new Map(cluster.nodes.map((node) => [node.id, node.zone]));
    const named = (id) => `${id} (${zone.get(id) ?? 'unknown'})`;
    const run = repair?.ranges.find((other) => other.range === range);
    const facts = [
      ['Hashes', `${one.from} to ${one.to}`],
      ['Owners', one.owners.map(named).join(', ') || 'none'],
      one.pending.length > 0 ? ['New owners', one.pending.map(named).join(', ')] : null,
      ['Epoch of the owners', String(one.version)],
      ['Last compared', run?.lastRun ? ago(run.lastRun) : 'not yet'],
      ['Replicas', comparison(run)],
    ].filter(Boolean);
    const text = facts.flat().join('|');
    if (this.#infoBox.renderedText !== text) {
      this.#infoBox.renderedText = text;
      put(this.#infoBox, facts.map(([name, value]) =>
        h('div', {}, h('dt', {}, name), h('dd', { class: name === 'Hashes' ? 'mono' : null }, value))));
    }
  }

  async #repair() {
    const range = this.#number.value;
    this.#failed.hidden = true;
    try {
      await ask(`/v1/cluster/repair?range=${encodeURIComponent(range)}`, { method: 'POST' });
      announce(`The replicas of range ${range} are being compared.`);
      refresh('repair');
    } catch (error) {
      this.#failed.hidden = false;
      say(this.#failed, explain(error));
    }
  }
}

function comparison(run) {
  const condition = run ? repairOf(run) : 'never';
  return { never: 'not compared yet', waiting: `waiting for ${list(run?.waitingFor ?? [])}` }[condition] ?? condition;
}

/** A paginated table of all ranges. It is rendered only while it is expanded. */
export class RangeTable {
  #page = 0;
  #body = h('tbody');
  #infoBox = h('span', { class: 'hint', role: 'status' });
  #back = button('Previous', () => this.#turn(-1), 'small');
  #on = button('Next', () => this.#turn(1), 'small');
  #state;

  constructor() {
    this.element = h('details', { class: 'all-ranges', ontoggle: () => this.#paint() },
      h('summary', {}, 'All ranges as a table'),
      h('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': 'All ranges' }, h('table', {},
        h('thead', {}, h('tr', {}, ['Range', 'From', 'Owners', 'New owners', 'Repair']
          .map((name) => h('th', { scope: 'col' }, name)))),
        this.#body)),
      h('div', { class: 'buttons' }, this.#back, this.#on, this.#infoBox));
  }

  show(state) {
    this.#state = state;
    this.#paint();
  }

  #turn(by) {
    this.#page += by;
    this.#paint();
  }

  #paint() {
    if (!this.element.open || !this.#state?.ring) {
      return;
    }
    const { ring, repair } = this.#state;
    const pages = Math.ceil(ring.ranges.length / PAGE);
    this.#page = Math.min(Math.max(0, this.#page), pages - 1);
    this.#back.disabled = this.#page === 0;
    this.#on.disabled = this.#page === pages - 1;
    say(this.#infoBox, `Page ${this.#page + 1} of ${pages}`);
    const runs = new Map((repair?.ranges ?? []).map((range) => [range.range, range]));
    const shown = ring.ranges.slice(this.#page * PAGE, (this.#page + 1) * PAGE);
    put(this.#body, shown.map((range) => {
      const run = runs.get(range.range);
      return h('tr', {},
        h('th', { scope: 'row' }, String(range.range)),
        h('td', { class: 'mono' }, `${range.from.slice(0, 8)}…`),
        h('td', {}, range.owners.join(', ')),
        h('td', {}, range.pending.join(', ') || '–'),
        h('td', {}, comparison(run)));
    }));
  }
}

/** Returns a list of the ranges that are moving to new owners. */
export function transfers(cluster) {
  if (cluster.transfers.length === 0) {
    return h('p', { class: 'hint' }, 'No range is moving.');
  }
  const most = 12;
  const rows = cluster.transfers.slice(0, most).map((transfer) => {
    const part = transfer.bytesTotal > 0 ? Math.min(1, transfer.bytesDone / transfer.bytesTotal) : 0;
    const eta = transfer.etaSeconds === null ? '' : `, about ${span(transfer.etaSeconds)} left`;
    const label = `Range ${transfer.range}: ${transfer.from ?? 'all owners'} → ${transfer.to}`;
    return h('li', {},
      h('span', {}, label),
      h('progress', { max: 1, value: part.toFixed(3), 'aria-label': label }),
      h('span', { class: 'note' },
        `${bytes(transfer.bytesDone)} of ${bytes(transfer.bytesTotal)}, ${bytes(transfer.bytesPerSecond)}/s${eta}`));
  });
  const rest = cluster.transfers.length - most;
  return [
    h('ul', { class: 'transfers' }, rows),
    rest > 0 ? h('p', { class: 'hint' }, `${many(rest, 'more range')} moving to ${list([...new Set(cluster.transfers.map((t) => t.to))])}.`) : null,
  ];
}
