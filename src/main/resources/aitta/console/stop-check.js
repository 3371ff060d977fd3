// The dialog that says whether a node can be stopped without an outage.

import { explain, json } from './api.js';
import { button, dialog, h, put } from './dom.js';
import { spans } from './format.js';

export function checkStop(id) {
  const result = h('div', { class: 'pages', role: 'status' });

  async function check() {
    put(result, h('p', { class: 'loading' }, 'Asking all nodes …'));
    try {
      put(result, verdict(await json(`/v1/cluster/nodes/${encodeURIComponent(id)}/ok-to-stop`)));
    } catch (error) {
      put(result, h('p', { class: 'problem' }, explain(error)));
    }
  }

  dialog(`Is it safe to stop ${id}?`, (close) => [result,
    h('div', { class: 'buttons' }, button('Check again', check), button('Close', close, null, { autofocus: true }))]);
  check();
}

function verdict({ node, ok, obstacles }) {
  if (ok) {
    return [h('p', { class: 'status' }, 'Yes'),
      h('p', {}, `Every range keeps a caught-up majority of its owners without ${node}. Stop only this node, and check again before the next.`)];
  }
  return [h('p', { class: 'status bad' }, 'No'),
    obstacles.map(({ ranges, reason }) =>
      h('p', {}, ranges.length === 0 ? 'Node ' : `In ${ranges.length === 1 ? 'range' : 'ranges'} ${spans(ranges)}, `, reason, '.'))];
}
