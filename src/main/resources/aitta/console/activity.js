// What clients are doing: the busiest keys and clients, and the slow requests. The nodes escape and shorten all names.

import { empty, h, table } from './dom.js';
import { bytes, figure, latency, moment } from './format.js';
import { polled } from './polled.js';

const SLOW_ROWS = 10;

export function busiest() {
  const order = h('select', { onchange: () => card.refresh() }, h('option', { value: 'requests' }, 'requests'), h('option', { value: 'bytes' }, 'bytes'));
  const card = polled('busiest-title', 'Busiest keys and clients', () => `/v1/cluster/top?by=${order.value}&limit=5`, drawBusiest,
    h('label', { class: 'check order' }, 'Sort by', order));
  return card.element;
}

function drawBusiest(report) {
  if (report.clients.length === 0) {
    return empty('The cluster has served no client in the last 10 seconds.');
  }
  const list = (kind, entries, name) => {
    const element = table(`The busiest ${kind.toLowerCase()}s`, 'busiest', [kind, 'Requests/s', 'Bytes/s'],
      entries.map((one) => [name(one), figure(one.requestsPerSecond), bytes(one.bytesPerSecond)]));
    element.classList.remove('stacked'); // Three columns fit on a phone, and the heading says what the table lists.
    return entries.length === 0 ? null : element;
  };
  return [
    h('p', { class: 'note' }, `The whole cluster served about ${figure(report.requestsPerSecond)} requests and ${bytes(report.bytesPerSecond)} per second in the last 10 seconds.`),
    h('div', { class: 'columns' },
      list('Key', report.keys, key),
      list('Client', report.clients, (one) => client(one.client)),
      list('Bucket', report.buckets, (one) => one.bucket),
      list('Range', report.ranges, (one) => String(one.range))),
  ];
}

export function slowRequests() {
  return polled('slow-title', 'Slow requests', () => '/v1/cluster/slow', drawSlow).element;
}

function drawSlow({ requests }) {
  if (requests.length === 0) {
    return empty('No slow requests have been recorded.');
  }
  const waited = (one) => one.waitingMicros > one.executingMicros + one.replicatingMicros;
  const list = (title, entries) => (entries.length === 0 ? null : [
    h('h3', {}, title),
    table(title, 'slow', ['Request', 'Client', 'Time', 'Waiting', 'Executing', 'Replicating'], entries.slice(0, SLOW_ROWS).map((one) => [
      [h('code', {}, one.operation), one.key === undefined ? null : h('div', {}, key(one))],
      client(one.client, one.port),
      [h('span', { class: 'when' }, moment(one.time)), h('span', { class: 'note' }, `on ${one.node}`)],
      ...[one.waitingMicros, one.executingMicros, one.replicatingMicros].map((micros) => latency(micros / 1e6)),
    ])),
  ]);
  return [
    list('Slow to execute or replicate', requests.filter((one) => !waited(one))),
    list('Mostly waiting', requests.filter(waited)),
  ];
}

function key(one) {
  return [`${one.bucket} / `, h('code', {}, one.key)];
}

function client({ protocol, host, token, name }, port) {
  const details = [protocol === 'redis' ? 'Redis' : 'HTTP', name && host, port && `port ${port}`, token && `token ${token}`];
  return [h('code', {}, name ?? host), h('span', { class: 'note' }, details.filter(Boolean).join(' · '))];
}
