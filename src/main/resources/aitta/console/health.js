// Derives the health messages at the top of the cluster page from the node's status reports. Each
// message is {level: bad | warn | well, text}, and the most severe ones come first.

import { count, list, many } from './format.js';

export function findings(cluster, ring, repair) {
  const found = [];
  const ids = (nodes) => list(nodes.map((node) => node.id));
  const away = cluster.nodes.filter((node) => node.status === 'unreachable');
  if (away.length > 0) {
    found.push(bad(`${ids(away)} cannot be reached. Other nodes store ${away.length === 1 ? 'its' : 'their'} writes as hints.`));
  }
  for (const node of away.filter((one) => one.start)) {
    found.push(bad(`To restart ${node.id}, run this in a terminal: '${node.start}'`));
  }
  if (ring) {
    found.push(...quorums(cluster, ring));
  }
  const full = cluster.nodes.filter((node) => node.diskFull);
  if (full.length > 0) {
    found.push(bad(`The disk is full on ${ids(full)}. Writes to a full disk are refused until you free some space.`));
  }
  const catchingUp = cluster.nodes.filter((node) => node.catchingUp > 0 && node.status !== 'unreachable');
  if (catchingUp.length > 0) {
    const each = catchingUp.map((node) => `${node.id} (${many(node.catchingUp, 'range')})`);
    found.push(warn(`These nodes have replicas that are catching up and do not count towards strict reads yet: ${list(each)}.`));
  }
  const moving = cluster.nodes.filter((node) => ['joining', 'leaving', 'removed'].includes(node.status));
  if (moving.length > 0) {
    found.push(warn(`${list(moving.map((node) => `${node.id} is ${node.status}`))}.`));
  }
  const hints = hintsByTarget(cluster);
  if (hints.size > 0) {
    const each = [...hints].map(([target, amount]) => `${count(amount)} for ${target}`);
    found.push(warn(`Hints are waiting to be delivered: ${list(each)}.`));
  }
  const aside = cluster.nodes.filter((node) => node.setAside > 0);
  if (aside.length > 0) {
    found.push(warn(`${ids(aside)} ${aside.length === 1 ? 'has' : 'have'} orphaned data that other nodes may lack. See ${aside.length === 1 ? 'its log' : 'their logs'} for details.`));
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

/** Sorts messages so that the most severe ones come first. */
export function bySeverity(messages) {
  return ['bad', 'warn', 'well'].flatMap((level) => messages.filter((one) => one.level === level));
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

/** Returns messages about ranges that have too few reachable owners. */
function quorums(cluster, ring) {
  const here = new Set(cluster.nodes.filter((node) => !['unreachable', 'removed'].includes(node.status)).map((node) => node.id));
  let without = 0;
  let few = 0;
  for (const range of ring.ranges) {
    const reachable = range.owners.filter((owner) => here.has(owner)).length;
    if (range.owners.length > 0 && reachable === 0) {
      without++;
    } else if (reachable < Math.floor(range.owners.length / 2) + 1) {
      few++;
    }
  }
  const found = [];
  if (without > 0) {
    found.push(bad(`${many(without, 'range')} ${without === 1 ? 'has' : 'have'} no reachable owner. Reads of the affected keys fail with status 503.`));
  }
  if (few > 0) {
    found.push(bad(`${many(few, 'range')} ${few === 1 ? 'has' : 'have'} no reachable majority of owners. Strict quorums and strong buckets fail with status 503 for the affected keys.`));
  }
  return found;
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

function bad(text) {
  return { level: 'bad', text };
}

function warn(text) {
  return { level: 'warn', text };
}
