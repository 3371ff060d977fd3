// Shows which versions of a key each owner and fallback node holds, to explain the result of a read.

import { explain, json } from './api.js';
import { h, put } from './dom.js';
import { ago, bytes, moment } from './format.js';
import { isFolded, named, pathOf } from './keys.js';

/** Creates a collapsed section that loads the replicas' versions when the user expands it. */
export function replicas(bucket, key) {
  const place = h('div');
  const object = named(bucket, key).key;
  const details = h('details', { class: 'card replicas', ontoggle: () => details.open && load() },
    h('summary', {}, 'What each owner holds'), place);

  async function load() {
    if (isFolded(key)) {
      put(place, h('p', { class: 'hint' }, 'A browser cannot send this name in a URL. To see its replicas, run ',
        h('code', {}, `aitta explain ${bucket} ${key.replace(/\/(\w+)\//, ' --$1 ')}`), '.'));
      return;
    }
    put(place, h('p', { class: 'hint loading', role: 'status' }, 'Loading replicas …'));
    try {
      const [report, where] = await Promise.all([
        json(`${pathOf(bucket, key)}?explain=true`),
        json(`/v1/cluster/locate?bucket=${encodeURIComponent(bucket)}&key=${object}`),
      ]);
      put(place, table(report), h('p', { class: 'hint mono' }, `hash ${where.hash}, range ${where.range}`));
    } catch (error) {
      put(place, h('p', { class: 'problem', role: 'alert' }, explain(error)));
    }
  }
  return details;
}

function table(report) {
  const all = new Set(report.replicas.flatMap((replica) => replica.versions.map((version) => version.dot)));
  return h('table', { class: 'stacked', role: 'table' },
    h('caption', { class: 'unseen' }, 'Replicas of this key'),
    h('thead', { role: 'rowgroup' }, h('tr', { role: 'row' }, ['Node', 'Role', 'Versions held'].map((name) =>
      h('th', { scope: 'col', role: 'columnheader' }, name)))),
    h('tbody', { role: 'rowgroup' }, report.replicas.map((replica) => h('tr', { role: 'row' },
      h('th', { scope: 'row', role: 'rowheader' }, h('strong', {}, replica.node)),
      h('td', { role: 'cell', 'data-label': 'Role' }, replica.fallback ? 'fallback' : 'owner', replica.catchingUp ? h('span', { class: 'mark warn' }, 'catching up') : null),
      h('td', { role: 'cell', 'data-label': 'Versions held', class: 'held' }, held(replica, all))))));
}

function held(replica, all) {
  if (!replica.answered) {
    return h('span', { class: 'mark bad' }, 'did not answer');
  }
  if (replica.versions.length === 0) {
    return h('span', { class: `mark ${all.size > 0 && !replica.fallback ? 'warn' : 'plain'}` }, 'nothing');
  }
  return replica.versions.map((version) => h('div', {},
    h('code', {}, version.dot), ' ',
    version.deleted ? 'deleted' : bytes(version.size), ' ',
    h('span', { class: 'note', title: moment(version.lastModified) }, ago(version.lastModified))));
}
