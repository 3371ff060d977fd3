// The replication plan: the replicas and nodes of each region, and the progress of a change.

import { h, table } from './dom.js';
import { bytes, count, list, many } from './format.js';
import { polled } from './polled.js';

const WAITING = {
  unreachable: 'unreachable', 'disk-full': 'disk full', 'catching-up': 'catching up', 'too-few-others': 'stays until another node joins',
};

export function replication() {
  return polled('replication-title', 'Replication', () => '/v1/cluster/replicas', draw).element;
}

function draw(report) {
  const regional = report.regions.some((region) => region.name !== '*');
  return [
    h('p', {}, 'The plan is ', regional ? [h('code', {}, report.plan), ', with '] : null, `${many(report.replicas, 'replica')} of each range. `,
      report.rangesChanging === 0 ? 'All ranges have their planned owners.' : null),
    report.rangesChanging > 0 ? progress(report) : null,
    report.warnings.map((warning) => h('p', { class: 'mark warn' }, warning)),
    regional ? table('The regions of the plan', 'regions', ['Region', 'Replicas per range', 'Nodes', 'Remaining work'],
      report.regions.map(({ name, replicas }) => {
        const nodes = report.nodes.filter((node) => node.region === name);
        return [h('strong', {}, name === '*' ? '* (other zones)' : name), count(replicas),
          nodes.map((node) => node.id).join(', ') || 'none', work(nodes) || 'none'];
      })) : null,
  ];
}

function progress({ ranges, rangesChanging, nodes, bytesToCopy, heldUpBy }) {
  const label = `${count(ranges - rangesChanging)} of ${many(ranges, 'range')} have their planned owners`;
  const waiting = heldUpBy.map(({ node, reason }) => `${node} (${WAITING[reason] ?? reason})`);
  return h('div', { class: 'change' },
    h('span', {}, `${label}.`),
    h('progress', { max: ranges, value: ranges - rangesChanging, 'aria-label': label }),
    h('span', { class: 'note' }, work(nodes) || 'No data is left to move.',
      bytesToCopy > 0 ? ` · about ${bytes(bytesToCopy)} to transfer` : null),
    waiting.length > 0 ? h('span', { class: 'mark warn' }, `Some ranges are waiting for ${list(waiting)}.`) : null);
}

/** Describes what these nodes have yet to receive and to drop. The result is empty if there is nothing. */
function work(nodes) {
  return [['rangesToReceive', 'copy'], ['rangesToDrop', 'drop']]
    .map(([field, action]) => [nodes.reduce((sum, node) => sum + node[field], 0), action])
    .filter(([amount]) => amount > 0)
    .map(([amount, action]) => `${many(amount, 'replica')} to ${action}`).join(', ');
}
