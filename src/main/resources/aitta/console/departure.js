// Dialogs for making a node leave and for removing a failed node. Both first show which replicas would move.

import { ask, explain, json } from './api.js';
import { announce, button, dialog, h, put, table } from './dom.js';
import { bytes, count, many } from './format.js';
import { refresh } from './store.js';

const TEXTS = {
  leave: {
    title: (id) => `Let ${id} leave?`,
    what: 'The node transfers its data to the other nodes and then shuts down.',
    confirm: (id) => `Let ${id} leave`,
  },
  remove: {
    title: (id) => `Remove ${id}?`,
    what: 'The node is removed permanently, and the other nodes rebuild its replicas. If it returns, it stops and keeps its data.',
    confirm: (id) => `Remove ${id} permanently`,
  },
};

/** @param how 'leave' or 'remove' */
export async function depart(how, id) {
  const texts = TEXTS[how];
  const path = `/v1/cluster/nodes/${encodeURIComponent(id)}/${how}`;
  const plan = h('div', { class: 'plan' }, h('p', { class: 'loading', role: 'status' }, 'Calculating which replicas would move …'));
  const failed = h('p', { class: 'problem', role: 'alert', hidden: true });
  let close;
  let force = false;
  const confirm = button(texts.confirm(id), async () => {
    confirm.disabled = true;
    try {
      await ask(`${path}${force ? '?force=true' : ''}`, { method: 'POST' });
      close();
      announce(`${id} is ${how === 'leave' ? 'leaving' : 'being removed'}. The table of nodes shows the progress.`);
      refresh('cluster');
    } catch (error) {
      confirm.disabled = false;
      fail(error);
    }
  }, 'danger', { disabled: true });
  const insist = h('input', { type: 'checkbox', onchange: (event) => {
    force = event.target.checked;
    confirm.disabled = !force;
  } });
  const anyway = h('label', { class: 'check', hidden: true }, insist, ' Do it anyway');

  function fail(error) {
    failed.hidden = false;
    failed.textContent = explain(error);
    anyway.hidden = error.status !== 409;
    confirm.disabled = true;
  }

  dialog(texts.title(id), (end) => {
    close = end;
    return [h('p', {}, texts.what), plan, failed, anyway,
      h('div', { class: 'buttons' }, button('Cancel', end), confirm)];
  });
  try {
    const { moves, nodes = [], warnings = [] } = await json(`${path}?dry-run=true`, { method: 'POST' });
    put(plan, show(moves), result(nodes), warnings.map((warning) => h('p', { class: 'mark warn' }, warning)));
    confirm.disabled = false;
  } catch (error) {
    put(plan);
    fail(error);
  }
}

function result(nodes) {
  return nodes.length === 0 ? null : table('The expected result', 'result', ['Node', 'Share afterwards', 'Disk use afterwards'],
    nodes.map((node) => [node.id, `${Math.round(100 * node.sharePlanned)} %`,
      node.usedBytes ? `${bytes(node.usedBytesPlanned)} of ${bytes(node.capacityBytes)}` : 'unknown']));
}

function show(moves) {
  if (moves.length === 0) {
    return h('p', {}, 'No range would move.');
  }
  const pairs = new Map();
  for (const move of moves) {
    const pair = `${move.from ?? 'all remaining owners'} → ${move.to}`;
    pairs.set(pair, (pairs.get(pair) ?? 0) + 1);
  }
  return [
    h('p', {}, `${many(moves.length, 'replica')} would move:`),
    h('ul', { class: 'moves' }, [...pairs].map(([pair, amount]) =>
      h('li', {}, `${pair}: ${count(amount)}`))),
  ];
}
