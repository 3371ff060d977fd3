// Evaluates the nodes' reports on backups. Each result has a level (bad, warn, well or plain) and a text.

/** Parses the setting backup.schedule, such as "shop every 1m keep 7d". Returns null if there is no schedule. */
export function scheduleOf(text) {
  const [, name, every, keep] = /^(\S+) every (\S+) keep (\S+)$/.exec(text ?? '') ?? [];
  return name ? { name, every, keep } : null;
}

/** Returns the condition of one node in the continuous backup. */
export function conditionOf({ node, state, saved, detail }, cluster) {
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
  if (cluster?.alerts?.some((one) => one.kind === 'backup-overdue' && one.node === node)) {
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
