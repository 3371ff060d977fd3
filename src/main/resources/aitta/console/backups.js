// Evaluates the nodes' reports on backups. Each result has a level (bad, warn, well or plain) and a text.

import { ago, list } from './format.js';

const UNIT_SECONDS = { ms: 0.001, s: 1, m: 60, h: 3600, d: 86400 };
/** A node is overdue once it has missed two incremental backups, but not before it is this late. */
const GRACE_SECONDS = 60;
/** How long a failed one-time backup is reported while a continuous backup protects the data. */
const RECENT_MILLIS = 24 * 3600_000;

/** Parses the setting backup.schedule, such as "shop every 1m keep 7d". Returns null if there is no schedule. */
export function scheduleOf(text) {
  const [, name, every, keep] = /^(\S+) every (\S+) keep (\S+)$/.exec(text ?? '') ?? [];
  return name ? { name, every, keep } : null;
}

/**
 * Returns the condition of one node in the continuous backup.
 *
 * @param now when the report was made, by the nodes' clock
 */
export function conditionOf({ state, saved, detail }, { every }, now) {
  if (state === 'failed') {
    return { level: 'bad', text: 'failing' };
  }
  if (state === 'unreachable') {
    return { level: 'warn', text: 'not responding' };
  }
  if (state !== 'running') {
    return { level: 'warn', text: 'not started' };
  }
  if (!saved) {
    return { level: 'warn', text: 'writing its first backup' };
  }
  const [, amount, unit] = /^(\d+)(\w+)$/.exec(every);
  const interval = amount * UNIT_SECONDS[unit];
  if ((now - Date.parse(saved)) / 1000 > interval + Math.max(2 * interval, GRACE_SECONDS)) {
    return { level: 'bad', text: 'overdue' };
  }
  return detail ? { level: 'warn', text: 'lost earlier files' } : { level: 'well', text: 'up to date' };
}

/** Returns whether a listed backup is a continuous one, which has a span of times instead of a start time. */
export function isContinuous(backup) {
  return backup.nodes.some((node) => node.restorable);
}

/** Returns the outcome of a backup that is not the running continuous backup. */
export function outcomeOf(backup) {
  const has = (...states) => backup.nodes.some((node) => states.includes(node.state));
  if (isContinuous(backup)) {
    return { level: 'plain', text: 'stopped' };
  }
  if (has('running')) {
    return { level: has('failed') ? 'warn' : 'plain', text: 'running' };
  }
  if (has('failed', 'missing')) {
    return { level: 'bad', text: has('done') ? 'incomplete' : 'failed' };
  }
  return has('unreachable') ? { level: 'warn', text: 'unconfirmed' } : { level: 'well', text: 'complete' };
}

/** Returns the span {from, until} that the files of all given nodes cover, or null if there is none. */
export function commonSpan(nodes) {
  if (nodes.length === 0 || nodes.some((node) => !node.restorable)) {
    return null;
  }
  const from = Math.max(...nodes.map((node) => Date.parse(node.restorable.from)));
  const until = Math.min(...nodes.map((node) => Date.parse(node.restorable.until)));
  return from <= until ? { from, until } : null;
}

/** Returns a message for each problem with backups. The messages are the same on the Cluster and Backups pages. */
export function backupProblems({ continuous, backups }) {
  const found = continuous?.schedule ? problemsOfContinuous(continuous) : [];
  const latest = backups?.backups.find((one) => one.name !== continuous?.schedule?.name && !isContinuous(one));
  const outcome = latest && outcomeOf(latest);
  if (continuous && outcome?.level === 'bad') {
    const text = `The latest one-time backup, ${latest.name}, ${outcome.text === 'failed' ? 'has failed' : 'is incomplete'}.`;
    if (!continuous.schedule) {
      found.push({ level: 'bad', text });
    } else if (continuous.now - Date.parse(latest.started) < RECENT_MILLIS) {
      found.push({ level: 'warn', text });
    }
  }
  for (const { node, state, detail } of backups?.unlisted ?? []) {
    if (state === 'failed') {
      found.push({ level: 'warn', text: `${node} cannot list its backups: ${detail}.` });
    }
  }
  return found;
}

function problemsOfContinuous({ schedule, report, now }) {
  const sentences = {
    failing: (ids) => `The continuous backup is failing on ${ids}.`,
    overdue: (ids) => `The continuous backup is overdue on ${ids}.`,
    'not responding': (ids) => `The state of the continuous backup is unknown on ${ids}.`,
    'not started': (ids) => `The continuous backup has not started on ${ids}.`,
    'writing its first backup': (ids) => `The first full backup is still being written on ${ids}.`,
    'lost earlier files': (ids) => `The continuous backup has lost files on ${ids}, so earlier times may not be restorable.`,
  };
  return Object.entries(sentences).flatMap(([condition, sentence]) => {
    const nodes = report.nodes.filter((node) => conditionOf(node, schedule, now).text === condition);
    if (nodes.length === 0) {
      return [];
    }
    const { level } = conditionOf(nodes[0], schedule, now);
    const oldest = Math.min(...nodes.map((node) => Date.parse(node.saved)));
    const age = level === 'bad' && Number.isFinite(oldest) ? ` The last backup there succeeded ${ago(oldest, Math.max(now, oldest))}.` : '';
    return [{ level, text: sentence(list(nodes.map((node) => node.node))) + age }];
  });
}
