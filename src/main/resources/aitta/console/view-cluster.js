// The Cluster page, which is the console's start page. The ring and the charts come before everything that grows with the cluster.

import { explain } from './api.js';
import { empty, h, keyed, loading, put, s, say, set, withCode } from './dom.js';
import { count, many } from './format.js';
import { findings, oneZone } from './health.js';
import { leaders } from './leaders.js';
import { NodeTable } from './nodes.js';
import * as palette from './palette.js';
import { RangeCard, RangeTable, transfers } from './ranges.js';
import { RepairCard } from './repair.js';
import { replication } from './replication.js';
import { draw, VIEW_BOX } from './ring.js';
import { state, subscribe } from './store.js';
import { glance } from './view-traffic.js';

/** Further health messages are collapsed, so that they cannot push the ring out of view. */
const OPEN_FINDINGS = 3;

export function view(root) {
  const page = new ClusterPage(root);
  const end = subscribe(() => page.show());
  page.show();
  return end;
}

class ClusterPage {
  #root;
  #made = false;
  #look = { by: 'node', chosen: null, range: null };
  #drawn = '';

  constructor(root) {
    this.#root = root;
    put(root, h('h1', { tabindex: -1 }, 'Cluster'), loading('the cluster'));
  }

  show() {
    if (!state.cluster || !state.ring) {
      const error = state.error.cluster;
      if (error) {
        put(this.#root, h('h1', { tabindex: -1 }, 'Cluster'),
          h('div', { role: 'alert' }, empty('The cluster status could not be loaded.', h('p', {}, explain(error)))));
      }
      return;
    }
    palette.nodes.learn(state.cluster.nodes.map((node) => node.id));
    palette.zones.learn(state.cluster.nodes.map((node) => node.zone));
    if (!this.#made) {
      this.#make();
    }
    this.#update();
  }

  #make() {
    this.#made = true;
    this.title = h('h1', { tabindex: -1 }, 'Cluster');
    this.findings = h('ul', { class: 'findings', 'aria-label': 'Cluster health' });
    this.moreFindings = h('details', { class: 'more-findings' }, h('summary'), h('ul', { class: 'findings' }));
    this.svg = s('svg', { viewBox: VIEW_BOX, role: 'img', 'aria-label': 'Ring of key ranges by owner', 'aria-describedby': 'ring-summary-text' });
    this.svg.addEventListener('click', (event) => {
      const range = event.target.dataset?.range;
      if (range !== undefined) {
        this.#pickRange(Number(range));
      }
    });
    this.center = h('div', { class: 'center', 'aria-hidden': 'true' }, h('strong'), h('span'), h('span'));
    this.ringSummary = h('p', { class: 'hint', id: 'ring-summary-text' });
    this.zones = h('ul', { class: 'zones' });
    this.range = new RangeCard((range) => this.#pickRange(range));
    this.table = new RangeTable();
    this.nodes = new NodeTable((id) => {
      this.#look.chosen = id;
      this.#update();
      if (id !== null) {
        this.svg.scrollIntoView({ block: 'nearest' });
      }
    });
    this.transfers = h('div');
    this.repair = new RepairCard();
    const byZone = h('input', { type: 'checkbox', onchange: (event) => {
      this.#look.by = event.target.checked ? 'zone' : 'node';
      this.#update();
    } });
    const active = this.#root.contains(document.activeElement);
    put(this.#root, this.title, h('div', {}, this.findings, this.moreFindings),
      h('div', { class: 'columns overview' },
        h('section', { class: 'card ring-card', 'aria-labelledby': 'ring-title' },
          h('div', { class: 'head' }, h('h2', { id: 'ring-title' }, 'Ring'),
            h('label', { class: 'check' }, byZone, ' Colour by zone')),
          h('div', { class: 'ring-box' }, this.svg, this.center),
          h('div', { class: 'ring-side' }, this.zones, this.ringSummary, this.range.element),
          this.table.element),
        glance()),
      h('section', { class: 'card nodes-card', 'aria-labelledby': 'nodes-title' },
        h('h2', { id: 'nodes-title' }, 'Nodes'), this.nodes.element),
      h('div', { class: 'columns' },
        h('section', { class: 'card', 'aria-labelledby': 'transfers-title' },
          h('h2', { id: 'transfers-title' }, 'Transfers'), this.transfers),
        this.repair.element),
      replication(),
      leaders());
    if (active) {
      this.title.focus({ preventScroll: true });
    }
  }

  #pickRange(range) {
    this.#look.range = range !== null && range >= 0 && range < state.ring.ranges.length ? range : null;
    this.#update();
  }

  #update() {
    const { cluster, ring } = state;
    this.#showFindings(findings(cluster, state.repair));
    this.#drawRing(cluster, ring);
    this.range.show(state, this.#look.range);
    this.table.show(state);
    this.nodes.show(state, this.#look.chosen);
    this.repair.show();
    const moving = JSON.stringify(cluster.transfers);
    if (this.transfers.renderedText !== moving) {
      this.transfers.renderedText = moving;
      put(this.transfers, transfers(cluster));
    }
  }

  #showFindings(found) {
    const all = found.toSorted((one, other) => (other.level === 'bad') - (one.level === 'bad'));
    const rest = all.slice(OPEN_FINDINGS);
    const fill = (list, items) => keyed(list, items, (one) => one.level + one.text,
      (one) => h('li', { class: one.level }, h(one.href ? 'a' : 'span', { href: one.href }, withCode(one.text))));
    fill(this.findings, all.slice(0, OPEN_FINDINGS));
    fill(this.moreFindings.lastChild, rest);
    const critical = rest.filter((one) => one.level === 'bad').length;
    say(this.moreFindings.firstChild, many(rest.length, 'more message') + (critical > 0 ? `, ${count(critical)} critical` : ''));
    this.moreFindings.hidden = rest.length === 0;
  }

  /** Redraws the ring only after a change, since it has hundreds of parts. */
  #drawRing(cluster, ring) {
    const basis = JSON.stringify([this.#look, ring.version, ring.ranges.length, cluster.transfers.map((t) => t.range),
      ring.ranges.filter((range) => range.pending.length > 0).map((range) => [range.range, range.version]),
      cluster.nodes.map((node) => [node.id, node.status, node.zone])]);
    if (basis === this.#drawn) {
      return;
    }
    this.#drawn = basis;
    draw(this.svg, cluster, ring, this.#look);
    const [ranges, replicas, version] = this.center.children;
    const sizes = new Set(ring.ranges.map((range) => range.owners.length));
    const most = Math.max(...sizes);
    const from = sizes.size > 1 ? `${Math.min(...sizes)} to ` : '';
    say(ranges, count(ring.ranges.length));
    say(replicas, `ranges × ${from}${most}`);
    say(version, `ring version ${count(ring.version)}`);
    const alone = oneZone(cluster, ring);
    const pending = ring.ranges.filter((range) => range.pending.length > 0).length;
    say(this.ringSummary, [
      `${many(ring.ranges.length, 'range')}, each with ${from}${many(most, 'owner')}; the outer band shows the first owner.`,
      pending > 0 ? `${many(pending, 'range')} ${pending === 1 ? 'has' : 'have'} a new owner receiving its data, shown as an outer rim.` : null,
      alone > 0 ? `${many(alone, 'range')} ${alone === 1 ? 'has' : 'have'} all replicas in one zone.` : null,
      this.#look.chosen ? `Only the ranges of ${this.#look.chosen} are highlighted.` : null,
    ].filter(Boolean).join(' '));
    keyed(this.zones, this.#legend(cluster), ([name]) => this.#look.by + name, ([name, hue]) => {
      const item = h('li', {}, h('span', { class: 'dot', 'aria-hidden': 'true' }), h('span'));
      item.style.setProperty('--hue', hue);
      return item;
    }, (item, [name, , text]) => {
      say(item.lastChild, text);
      set(item, 'class', cluster.nodes.some((node) => node.id === name && node.status === 'unreachable') ? 'away' : null);
    });
  }

  #legend(cluster) {
    if (this.#look.by === 'node') {
      return cluster.nodes.map((node) => [node.id, palette.nodes.hue(node.id), node.id]);
    }
    const zones = [...new Set(cluster.nodes.map((node) => node.zone))].sort();
    return zones.map((zone) => [zone, palette.zones.hue(zone),
      `${zone}: ${cluster.nodes.filter((node) => node.zone === zone).map((node) => node.id).join(', ')}`]);
  }
}
