// The table of the cluster's nodes. On narrow screens, each row is shown as a card.

import { button, h, keyed, put, say, set } from './dom.js';
import { ago, bytes, count, figure, many } from './format.js';
import { depart } from './departure.js';
import { repairOf } from './health.js';
import * as palette from './palette.js';
import { stateMarks } from './states.js';
import { checkStop } from './stop-check.js';

const COLUMNS = ['Node', 'Status', 'Keys', 'Values', 'Ranges', 'Hints held', 'Condition', ''];

/** @param onPick called with the id of the node whose ranges are to be shown, or null */
export class NodeTable {
  #body = h('tbody', { role: 'rowgroup' });
  #onPick;
  #seen = new Map(); // when each node was last reachable

  constructor(onPick) {
    this.#onPick = onPick;
    this.element = h('table', { class: 'nodes stacked', role: 'table' },
      h('caption', { class: 'unseen' }, 'Nodes of the cluster'),
      h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, COLUMNS.map((name) =>
        h('th', { scope: 'col', role: 'columnheader', class: isFigure(name) ? 'figure' : null },
          name === '' ? h('span', { class: 'unseen' }, 'Actions') : name)))),
      this.#body);
  }

  show({ cluster, ring, repair, canLeave, at }, chosen) {
    const differing = differingByOwner(ring, repair);
    keyed(this.#body, cluster.nodes, (node) => node.id, (node) => this.#make(node), (row, node) => {
      const cells = row.cells;
      set(row, 'class', node.status === 'unreachable' ? 'away' : null);
      set(row.pick, 'aria-pressed', chosen === node.id ? 'true' : 'false');
      const here = node.id === cluster.node;
      say(row.note, [here ? 'this node' : null, node.region === '*' ? null : node.region ? `region ${node.region}` : 'no region', `zone ${node.zone}`,
        node.weight === 1 ? null : `weight ${figure(node.weight)}`].filter(Boolean).join(' · '));
      link(row.link, here ? null : `${location.protocol}//${node.http}/`, node);
      say(row.status, node.status);
      set(row.status, 'class', `status ${node.status}`);
      say(row.build, node.version ? `${node.version} · ${node.commit}` : '');
      say(cells[2].firstChild, count(node.keys));
      say(row.bytes, bytes(node.bytes));
      say(row.used, node.usedBytes == null ? '' : `${bytes(node.usedBytes)} on disk`);
      say(row.free, node.freeBytes == null ? '' : `${bytes(node.freeBytes)} free`);
      say(cells[4].firstChild, count(node.rangesOwned));
      say(row.hints, count(node.hintsHeld));
      say(row.hintsFor, Object.entries(node.hintsFor ?? {})
        .map(([target, amount]) => `${count(amount)} for ${target}`).join(', '));
      if (node.status !== 'unreachable') {
        this.#seen.set(node.id, at.cluster);
      }
      condition(cells[6], node, stateMarks(cluster, node), differing.get(node.id) ?? 0, this.#seen.get(node.id));
      row.actions.hidden = !canLeave;
      row.stop.hidden = node.status === 'unreachable' || node.status === 'removed';
      row.leave.hidden = node.status !== 'up' && node.status !== 'joining';
      row.removal.hidden = node.status !== 'unreachable';
    });
  }

  #make(node) {
    const pick = button(node.id, () => {
      this.#onPick(pick.getAttribute('aria-pressed') === 'true' ? null : node.id);
    }, 'swatch', { 'aria-pressed': 'false', title: `Show the ranges of ${node.id} on the ring` });
    pick.style.setProperty('--hue', palette.nodes.hue(node.id));
    const parts = {
      pick,
      note: h('span', { class: 'note' }),
      link: h('a', { class: 'note' }),
      status: h('span'),
      build: h('span', { class: 'note', title: 'Version and commit' }),
      bytes: h('span'),
      used: h('span', { class: 'note', title: 'Data and event journal, including deleted data that has not been freed yet' }),
      free: h('span', { class: 'note', title: 'Free space on the disk' }),
      hints: h('span'),
      hintsFor: h('span', { class: 'note' }),
      stop: button('Safe to stop?', () => checkStop(node.id), 'quiet small', { 'aria-label': `Safe to stop? Check ${node.id}` }),
      leave: button('Leave', () => depart('leave', node.id), 'quiet small', { 'aria-label': `Let ${node.id} leave` }),
      removal: button('Remove', () => depart('remove', node.id), 'quiet small', { 'aria-label': `Remove ${node.id}` }),
    };
    parts.actions = h('span', { class: 'actions' }, parts.stop, parts.leave, parts.removal);
    const contents = [
      [pick, parts.note, parts.link], [parts.status, parts.build], [h('span')], [parts.bytes, parts.used, parts.free],
      [h('span')], [parts.hints, parts.hintsFor], [], [parts.actions],
    ];
    const row = h('tr', { role: 'row' }, contents.map((content, index) =>
      h(index === 0 ? 'th' : 'td', {
        role: index === 0 ? 'rowheader' : 'cell', scope: index === 0 ? 'row' : null,
        'data-label': COLUMNS[index], class: isFigure(COLUMNS[index]) ? 'figure' : null,
      }, content)));
    return Object.assign(row, parts); // A part's name must not shadow a DOM member such as `remove`.
  }
}

function isFigure(column) {
  return ['Keys', 'Values', 'Ranges', 'Hints held'].includes(column);
}

/** Links to another node's own console, because this page may send requests only to its own origin. */
function link(element, href, node) {
  element.hidden = href === null;
  if (href !== null) {
    set(element, 'href', href);
    set(element, 'aria-label', `Console of ${node.id}, ${node.http}`);
    say(element, node.http);
  }
}

function condition(cell, node, marks, differing, seen) {
  if (differing > 0) {
    marks.push(['warn', `${many(differing, 'range')} out of sync`]);
  }
  const statusMarks = node.status === 'unreachable'
    ? [['plain', seen ? `last seen ${ago(seen)}` : 'not seen since this page was opened']]
    : marks.length === 0 ? [['plain', 'caught up']] : marks;
  const text = statusMarks.join('|');
  if (cell.renderedText !== text) {
    cell.renderedText = text;
    put(cell, statusMarks.map(([level, mark, detail]) =>
      h('span', { class: `mark ${level}` }, mark, detail ? h('span', { class: 'note' }, detail) : null)));
  }
}

/** Counts, for each owner, the ranges whose replicas differed at the last comparison. */
function differingByOwner(ring, repair) {
  const differing = new Set((repair?.ranges ?? [])
    .filter((range) => repairOf(range) === 'different').map((range) => range.range));
  const counts = new Map();
  for (const range of ring?.ranges ?? []) {
    if (differing.has(range.range)) {
      range.owners.forEach((owner) => counts.set(owner, (counts.get(owner) ?? 0) + 1));
    }
  }
  return counts;
}
