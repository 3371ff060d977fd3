// The states that change what a node does, such as warming up, a full disk or a reserved stop.

import { list, span } from './format.js';

/** Returns a [level, text, explanation] for each state of a node. A state that has raised an alert takes its severity. */
export function stateMarks(cluster, node) {
  return (node.states ?? []).map(({ name, seconds, detail }) => {
    const alert = cluster.alerts?.find((one) => one.kind === name && [node.id, ''].includes(one.node));
    const level = alert?.severity === 'critical' ? 'bad' : alert || name === node.phase ? 'warn' : 'state';
    const repeatsName = detail === `is ${name.replace('-', ' ')}`;
    return [level, seconds > 0 ? `${name} for ${span(seconds)}` : name, repeatsName ? null : detail];
  });
}

/** Returns a message about the nodes that are in another phase than serving, unless an alert already reports that. */
export function phaseFindings(cluster) {
  const nodes = cluster.nodes.filter((node) => node.phase && node.phase !== 'serving'
    && !cluster.alerts?.some((one) => one.kind === node.phase && one.node === node.id));
  return nodes.length === 0 ? []
    : [{ level: 'warn', text: `${list(nodes.map((node) => `${node.id} is ${node.phase.replace('-', ' ')}`))}.` }];
}
