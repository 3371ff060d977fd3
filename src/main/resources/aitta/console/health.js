// The messages at the top of the cluster page: the alerts that the node reports, and the work in progress. Each
// message is {level: bad | warn | well, text}.

import { count, list, many } from './format.js';
import { phaseFindings } from './states.js';

/** Returns a message for each of the cluster's alerts whose kind starts with `prefix`. */
export function alerts(cluster, prefix = '') {
  return (cluster?.alerts ?? []).filter(({ kind }) => kind.startsWith(prefix)).map(({ kind, severity, message }) =>
    ({ level: severity === 'critical' ? 'bad' : 'warn', text: message, href: kind.startsWith('backup-') ? '#/backups' : null }));
}

export function findings(cluster, repair) {
  const found = alerts(cluster);
  const ids = (nodes) => list(nodes.map((node) => node.id));
  const moving = cluster.nodes.filter((node) => ['joining', 'leaving', 'removed'].includes(node.status));
  if (moving.length > 0) {
    found.push(warn(`${list(moving.map((node) => `${node.id} is ${node.status}`))}.`));
  }
  found.push(...phaseFindings(cluster));
  const hints = hintsByTarget(cluster);
  if (hints.size > 0) {
    const each = [...hints].map(([target, amount]) => `${count(amount)} for ${target}`);
    found.push(warn(`Hints are waiting to be delivered: ${list(each)}.`));
  }
  const differing = (repair?.ranges ?? []).filter((range) => repairOf(range) === 'different');
  if (differing.length > 0) {
    found.push(warn(`Replicas of ${many(differing.length, 'range')} differed at the last comparison.`));
  }
  if (found.length === 0) {
    const nodes = cluster.nodes.length;
    found.push({
      level: 'well',
      text: nodes === 1
        ? 'The node is up and caught up. With a single node, the data is not replicated.'
        : `All ${many(nodes, 'node')} are up, and all ranges are caught up.`,
    });
  }
  return found;
}

/**
 * Returns the repair status of a range: 'in sync', 'waiting' (for owners that may lack versions),
 * 'never' (not compared yet) or 'different'.
 */
export function repairOf({ inSync, waitingFor, lastRun }) {
  if (inSync) {
    return 'in sync';
  }
  return waitingFor?.length > 0 ? 'waiting' : lastRun === null ? 'never' : 'different';
}

/** Returns the number of hints in the cluster for each target node. */
export function hintsByTarget(cluster) {
  const totals = new Map();
  for (const node of cluster.nodes) {
    for (const [target, amount] of Object.entries(node.hintsFor ?? {})) {
      totals.set(target, (totals.get(target) ?? 0) + amount);
    }
  }
  return totals;
}

/** Counts the ranges whose replicas are all in one zone. Returns 0 if the cluster has only one zone. */
export function oneZone(cluster, ring) {
  const zone = new Map(cluster.nodes.map((node) => [node.id, node.zone]));
  if (new Set(zone.values()).size < 2) {
    return 0;
  }
  return ring.ranges.filter((range) =>
    range.owners.length > 1 && new Set(range.owners.map((owner) => zone.get(owner))).size === 1).length;
}

function warn(text) {
  return { level: 'warn', text };
}
