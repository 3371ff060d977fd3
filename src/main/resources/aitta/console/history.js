// Computes rates and percentiles from the metrics that each node keeps for the last 15 minutes.

import { buckets, parse, quantile, sum } from './prometheus.js';

/** The sampling interval. Nodes take their readings at multiples of this interval. */
export const STEP_MILLIS = 5_000;
/** The number of readings in 15 minutes. */
export const MOST = 180;
/** A plot shows a gap between readings that are further apart than this. */
const GAP_MILLIS = 20_000;
/** The number of intervals that a percentile covers. A single interval has too few requests. */
const WINDOW = 6;

const REQUESTS = 'aitta_http_requests_seconds';
const COMMANDS = 'aitta_redis_commands_seconds';
/** The families of Redis commands that are plotted, in the order of their lines. */
export const FAMILIES = ['string', 'list', 'hash', 'set', 'sorted_set', 'key'];
const FSYNC = 'aitta_journal_fsync_seconds';
const KINDS = ['read', 'write', 'delete', 'list', 'batch'];
const TOTALS = {
  hedges: 'aitta_coordinator_hedges_total',
  fallbacks: 'aitta_coordinator_stand_ins_total', // During an upgrade, some nodes have only this deprecated name.
  readRepairs: 'aitta_coordinator_read_repairs_total',
  keysRepaired: 'aitta_antientropy_keys_repaired_total',
  journalBytes: 'aitta_journal_record_bytes_total',
};

/** Extracts the plotted values from parsed metrics. Samples from several nodes are summed. */
export function reading(metrics, at) {
  const totals = {};
  const gauges = {};
  const histograms = {};
  for (const kind of KINDS) {
    totals[kind] = sum(metrics, `${REQUESTS}_count`, (labels) => labels.kind === kind) ?? 0;
  }
  const ofClients = (labels) => KINDS.includes(labels.kind);
  totals.refused = sum(metrics, `${REQUESTS}_count`, (l) => ofClients(l) && /^4/.test(l.status) && l.status !== '404') ?? 0;
  totals.failed = sum(metrics, `${REQUESTS}_count`, (l) => ofClients(l) && /^5/.test(l.status)) ?? 0;
  for (const family of FAMILIES) {
    totals[`redis ${family}`] = sum(metrics, `${COMMANDS}_count`, (labels) => labels.family === family) ?? 0;
  }
  for (const result of ['refused', 'failed']) {
    totals[`redis ${result}`] = sum(metrics, `${COMMANDS}_count`, (labels) => labels.result === result) ?? 0;
  }
  for (const [name, metric] of Object.entries(TOTALS)) {
    totals[name] = sum(metrics, metric);
  }
  for (const kind of ['read', 'write']) {
    histograms[kind] = buckets(metrics, REQUESTS, (labels) => labels.kind === kind);
  }
  histograms.redis = buckets(metrics, COMMANDS, (labels) => FAMILIES.includes(labels.family));
  histograms.fsync = buckets(metrics, FSYNC);
  gauges.hints = sum(metrics, 'aitta_hint_held') ?? 0;
  gauges.cpu = sum(metrics, 'process_cpu_usage');
  gauges.heap = sum(metrics, 'jvm_memory_used_bytes', (labels) => labels.area === 'heap');
  return { at, totals, gauges, histograms };
}

export class History {
  readings = [];
  #shifts = new Map(); // for each node, the offset from its clock to the browser's, in milliseconds

  /** Returns how many readings to request from a node to bring this history up to date. */
  missing(now) {
    const newest = this.readings.at(-1)?.at ?? 0;
    return Math.min(MOST, Math.ceil((now - newest) / STEP_MILLIS) + 1);
  }

  /**
   * Adds new readings, summed over the given nodes. Skips times for which any node has no reading.
   *
   * @param answers pairs of a node and its response from /v1/cluster/metrics
   */
  take(answers, now) {
    const newest = this.readings.at(-1)?.at ?? 0;
    const texts = new Map(); // for each time, the nodes' readings in Prometheus format
    for (const [node, { now: theirs, series, readings }] of answers) {
      if (!this.#shifts.has(node)) {
        this.#shifts.set(node, Math.round((now - theirs) / STEP_MILLIS) * STEP_MILLIS);
      }
      for (const [at, ...values] of readings) {
        const here = at + this.#shifts.get(node);
        const text = values.map((value, index) => `${series[index]} ${value}`).join('\n');
        texts.set(here, [...texts.get(here) ?? [], text]);
      }
    }
    [...texts].sort(([one], [other]) => one - other)
      .filter(([at, all]) => at > newest && all.length === answers.length)
      .forEach(([at, all]) => this.add(reading(parse(all.join('\n')), at)));
  }

  add(one) {
    this.readings.push(one);
    if (this.readings.length > MOST) {
      this.readings.shift();
    }
  }

  /** Returns the values of a gauge as points {at, value}. */
  gauge(name) {
    return this.readings.map((one) => ({ at: one.at, value: one.gauges[name] ?? NaN }));
  }

  /** Returns the per-second rate of a counter as points {at, value}. */
  rate(name) {
    return this.#between(1, (before, after) => {
      const grown = after.totals[name] - before.totals[name];
      // A counter decreases only when the node has restarted.
      return grown < 0 ? NaN : grown / ((after.at - before.at) / 1000);
    });
  }

  /** Returns a percentile of a histogram as points {at, value}. Each point covers the preceding 30 s. */
  percentile(name, q) {
    return this.#between(WINDOW, (before, after) =>
      quantile(q, before.histograms[name], after.histograms[name]));
  }

  /** Computes a point for each reading from up to `window` preceding intervals. The value after a gap is NaN. */
  #between(window, value) {
    return this.readings.slice(1).map((after, index) => {
      let first = index;
      while (first > 0 && index + 1 - first < window && this.#close(first - 1)) {
        first--;
      }
      return { at: after.at, value: this.#close(index) ? value(this.readings[first], after) : NaN };
    });
  }

  #close(index) {
    return this.readings[index + 1].at - this.readings[index].at <= GAP_MILLIS;
  }
}
