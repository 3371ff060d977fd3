// The Raft leaders: which ranges and Redis databases each node leads, and which followers lag.

import { empty, h, table } from './dom.js';
import { count, many, spans } from './format.js';
import { polled } from './polled.js';

export function leaders() {
  return polled('leaders-title', 'Leaders', () => '/v1/cluster/leaders', draw).element;
}

function draw({ ranges, databases }) {
  if (ranges.length === 0) {
    return empty('No range has a leader yet. A range elects one when a strong bucket or Redis first uses it.');
  }
  const nodes = new Set(ranges.flatMap((range) => [range.leader, ...range.followers.map((one) => one.node)]));
  nodes.delete(null);
  const without = ranges.filter((range) => range.leader === null).map((range) => range.range);
  return [
    without.length > 0 ? h('p', { class: 'mark bad' }, `No leader is known for these ranges: ${spans(without)}.`) : null,
    table('What each node leads and follows', 'leaders', ['Node', 'Leads the ranges', 'Leads the Redis databases', 'Lag as a follower'],
      [...nodes].sort().map((node) => [
        h('strong', {}, node),
        led(ranges.filter((range) => range.leader === node).map((range) => range.range)),
        spans(databases.filter((one) => one.leader === node).map((one) => one.database), Infinity) || '–',
        lag(ranges.flatMap(({ range, followers }) => followers.filter((one) => one.node === node).map((one) => ({ range, ...one })))),
      ])),
  ];
}

function led(ranges) {
  return ranges.length === 0 ? '–' : [many(ranges.length, 'range'), h('span', { class: 'note' }, spans(ranges))];
}

/** @param following one node's state and lag in each range that it follows */
function lag(following) {
  const where = (test) => following.filter(test).map((one) => one.range);
  const recovering = where((one) => one.state === 'recovering');
  const unknown = where((one) => one.state === 'following' && one.lag === null);
  const worst = following.reduce((most, one) => (one.lag > (most?.lag ?? 0) ? one : most), null);
  const marks = [
    following.some((one) => one.state === 'unknown') ? ['warn', 'no report'] : null,
    recovering.length > 0 ? ['warn', `recovering in ${many(recovering.length, 'range')}`] : null,
    unknown.length > 0 ? ['warn', `unknown in ${many(unknown.length, 'range')}`] : null,
    worst ? ['', `up to ${many(worst.lag, 'entry', 'entries')} behind (range ${count(worst.range)})`] : null,
  ].filter(Boolean);
  return marks.length === 0 ? 'none' : marks.map(([level, text]) => h('span', { class: `mark ${level}` }, text));
}
