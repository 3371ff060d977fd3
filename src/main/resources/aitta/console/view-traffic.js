// The Traffic page. It plots request rates, latencies and resource usage for one node or the whole cluster.

import { busiest, slowRequests } from './activity.js';
import { explain } from './api.js';
import { field, h, put, say } from './dom.js';
import { bytes, figure, latency } from './format.js';
import { FAMILIES } from './history.js';
import { Plot } from './plot.js';
import { plot, state, subscribe, TOGETHER } from './store.js';

const perSecond = (value) => `${figure(value)}/s`;
const share = (value) => `${figure(value * 100)}\u202f%`;

const REQUESTS = {
  title: 'Requests', lines: ['read', 'write', 'delete', 'list', 'batch'], format: perSecond,
  series: (history) => ['read', 'write', 'delete', 'list', 'batch'].map((kind) => history.rate(kind)),
};
const LATENCY = (kind, title) => ({
  title, lines: ['p50', 'p95', 'p99'], format: latency,
  series: (history) => [0.5, 0.95, 0.99].map((q) => history.percentile(kind, q)),
});
const READS = LATENCY('read', 'Read latency');

/** This many plots come before the lists, whose length varies. */
const FIRST_ROW = 3;
const ALL = [
  REQUESTS,
  READS,
  LATENCY('write', 'Write latency'),
  {
    title: 'Requests refused or failed', lines: ['refused (4xx except 404)', 'failed (5xx)'], format: perSecond,
    series: (history) => [history.rate('refused'), history.rate('failed')],
  },
  {
    title: 'Redis commands', lines: ['strings', 'lists', 'hashes', 'sets', 'sorted sets', 'generic'], format: perSecond,
    series: (history) => FAMILIES.map((family) => history.rate(`redis ${family}`)),
  },
  LATENCY('redis', 'Redis command latency'),
  {
    title: 'Redis commands refused or failed', lines: ['refused', 'failed'], format: perSecond,
    series: (history) => ['refused', 'failed'].map((result) => history.rate(`redis ${result}`)),
  },
  {
    title: 'Fallbacks and repair', lines: ['requests to fallback nodes', 'hedged reads', 'read repairs', 'keys repaired by anti-entropy'], format: perSecond,
    series: (history) => ['fallbacks', 'hedges', 'readRepairs', 'keysRepaired'].map((name) => history.rate(name)),
  },
  {
    title: 'Hints held', lines: ['hints'], format: figure,
    series: (history) => [history.gauge('hints')],
  },
  {
    title: 'Journal fsync latency', lines: ['p50', 'p99'], format: latency,
    series: (history) => [0.5, 0.99].map((q) => history.percentile('fsync', q)),
  },
  {
    title: 'Written to the journal', lines: ['journal'], format: (value) => `${bytes(value)}/s`,
    series: (history) => [history.rate('journalBytes')],
  },
  {
    title: 'CPU usage', lines: ['process'], format: share,
    series: (history) => [history.gauge('cpu')],
  },
  {
    title: 'Heap in use', lines: ['heap'], format: bytes,
    series: (history) => [history.gauge('heap')],
  },
];

function plots(specs, level) {
  const made = specs.map((spec) => ({ spec, plot: new Plot(spec.title, spec.lines, spec.format, level) }));
  return {
    elements: made.map((one) => one.plot.element),
    show: () => made.forEach(({ spec, plot }) => plot.show(spec.series(state.history))),
  };
}

export function view(root) {
  const all = plots(ALL, 'h2');
  const summaryText = h('p', { class: 'lead' });
  const choice = h('select', { onchange: () => plot(choice.value || null) });
  put(root, h('h1', { tabindex: -1 }, 'Traffic'), summaryText, field('Plots of', choice),
    h('div', { class: 'plots' }, all.elements.slice(0, FIRST_ROW)), busiest(), slowRequests(),
    h('div', { class: 'plots' }, all.elements.slice(FIRST_ROW)));
  let seen = -1;
  const show = () => {
    const error = state.error.metrics;
    say(summaryText, error
      ? `The metrics could not be updated: ${explain(error)}`
      : "Client requests and load, for up to 15 minutes. The console's own requests about the cluster are not counted.");
    offer(choice);
    const newest = state.history.readings.at(-1)?.at ?? 0;
    if (newest !== seen) {
      seen = newest;
      all.show();
    }
  };
  show();
  const end = subscribe(show);
  return () => {
    end();
    plot(null);
  };
}

/** Updates the options of the node selector, and preserves the current selection. */
function offer(choice) {
  const others = (state.cluster?.nodes ?? []).map((node) => node.id).filter((id) => id !== state.cluster.node);
  const options = [['', state.cluster?.node ?? 'this node'], ...others.map((id) => [id, id]), [TOGETHER, 'all nodes together']];
  if (options.map(([value, name]) => value + name).join() !== [...choice.options].map((one) => one.value + one.text).join()) {
    const chosen = choice.value;
    put(choice, options.map(([value, name]) => h('option', { value, selected: value === chosen }, name)));
  }
}

/** Creates the request and read latency plots for the Cluster page. They update until they are removed from the page. */
export function glance() {
  const two = plots([REQUESTS, READS], 'h3');
  const element = h('section', { class: 'card glance', 'aria-labelledby': 'glance-title' },
    h('div', { class: 'head' }, h('h2', { id: 'glance-title' }, 'This node'), h('a', { href: '#/traffic' }, 'All metrics')),
    h('div', { class: 'plots' }, two.elements));
  let seen = -1;
  const end = subscribe(() => {
    if (!element.isConnected && seen >= 0) {
      end();
      return;
    }
    const newest = state.history.readings.at(-1)?.at ?? 0;
    if (newest !== seen) {
      seen = newest;
      two.show();
    }
  });
  two.show();
  return element;
}
