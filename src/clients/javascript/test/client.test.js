import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { EventEmitter, getEventListeners, once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { inspect, promisify } from 'node:util';
import * as aitta from '../lib/index.js';

const { Client, Value } = aitta;
const base64 = (text) => Buffer.from(text).toString('base64');

// A step handles one request.
const respond = (status, body = '', headers = {}) => (response) =>
  response.writeHead(status, { 'Aitta-Context': 'c', ETag: '"e"', ...headers }).end(typeof body === 'string' ? body : JSON.stringify(body));
const problem = (status, type, headers) =>
  respond(status, { type: `/problems/${type}`, status, detail: type }, { 'Content-Type': 'application/problem+json', ...headers });
const siblings = (...versions) => respond(300, { siblings: versions }, { 'Aitta-Context': 'all' });
const feed = (text) => (response) => response.writeHead(200, { 'Content-Type': 'application/x-ndjson' }).write(text);
const written = respond(204);
const lose = (response) => response.destroy();
const freeze = () => {};

/** Starts a server that runs the steps in order, and then repeats the last one. */
async function node(t, ...steps) {
  const requests = [];
  const events = new EventEmitter();
  const server = createServer(async (request, response) => {
    const body = Buffer.concat(await request.toArray()).toString();
    const closed = new Promise((resolve) => response.on('close', resolve));
    requests.push({ url: request.url, query: new URL(request.url, 'http://x').searchParams, headers: request.headers, body, closed });
    steps[Math.min(requests.length, steps.length) - 1](response);
    events.emit('request');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${server.address().port}`, requests, nextRequest: () => once(events, 'request') };
}

/**
 * Replaces the clock and the network, so that no result depends on the machine's speed. Time advances only while everything waits.
 * `handle` gets each request and its number, and returns a Response or a promise of one.
 */
function simulate(t, handle, urls = 'http://a') {
  const world = { time: 0, requests: [], timers: new Set() };
  t.mock.method(performance, 'now', () => world.time);
  t.mock.method(globalThis, 'setTimeout', (run, millis) => {
    const timer = { run, at: world.time + millis };
    world.timers.add(timer);
    return timer;
  });
  const { clearTimeout } = globalThis;
  t.mock.method(globalThis, 'clearTimeout', (timer) => world.timers.delete(timer) || clearTimeout(timer));
  const fetch = async (url, { headers }) => {
    const { host, searchParams: query } = new URL(url);
    world.requests.push({ host, query, headers, at: world.time });
    return handle(world.requests.at(-1), world.requests.length);
  };
  world.client = new Client(urls, { fetch });
  world.run = async (promise) => {
    let isDone = false;
    promise.catch(() => {}).then(() => (isDone = true));
    for (;;) {
      await new Promise(setImmediate);
      if (isDone) return promise;
      const [next] = [...world.timers].sort((a, b) => a.at - b.at);
      world.timers.delete(next);
      world.time = Math.max(world.time, next.at);
      next.run();
    }
  };
  return world;
}

const never = new Promise(() => {});
const reply = (status, body = null, headers = {}) => new Response(body, { status, headers: { 'Aitta-Context': 'c', ETag: '"e"', ...headers } });
const refuse = (status, type, headers) =>
  reply(status, JSON.stringify({ type: `/problems/${type}`, status }), { 'Content-Type': 'application/problem+json', ...headers });
const reset = () => Promise.reject(new TypeError('fetch failed'));
const refuseConnection = () => Promise.reject(new TypeError('fetch failed', { cause: { syscall: 'connect', code: 'ECONNREFUSED' } }));
const stalledBody = (text, headers) => reply(200, new ReadableStream({ start: (stream) => stream.enqueue(Buffer.from(text)) }), headers);

test('a read distinguishes a value, siblings, equal siblings and a missing key', async (t) => {
  const [a, b] = [{ value: base64('a') }, { value: base64('b') }];
  const { url } = await node(t, respond(200, 'a'), siblings(a, b, { deleted: true }), siblings(a, a), problem(404, 'not-found'));
  const client = new Client(url);
  assert.equal((await client.get('b', 'k')).value.text(), 'a');
  const read = await client.get('b', 'k');
  assert.deepEqual([read.type, read.hasDelete, read.values.map((value) => value.text())], ['siblings', true, ['a', 'b']]);
  assert.throws(() => read.single(), aitta.SiblingsError);
  assert.ok((await client.get('b', 'k')) instanceof aitta.Found);
  assert.ok((await client.get('b', 'k')) instanceof aitta.Missing);
});

test('odd keys arrive unchanged or are refused', async (t) => {
  const { url, requests } = await node(t, written, written, respond(200, { results: [{ status: 404 }] }));
  const client = new Client(url);
  await client.put('b', '../%2F +?ä', '');
  await client.put('b', Uint8Array.of(255, 0), '');
  assert.deepEqual(requests.map((one) => one.url.split(/keys\/|\?/)[1]), ['..%2f%252F%20%2b%3f%c3%a4', '%ff%00']);
  for (const key of ['.', '..', '', 'a\ud800', 7]) await assert.rejects(client.delete('b', key), TypeError);
  await assert.rejects(client.get('..', 'k'), TypeError);
  const [missing] = await client.batch([{ op: 'get', bucket: 'b', key: '..' }]);
  assert.equal(JSON.parse(requests[2].body).operations[0].key, '..');
  assert.equal(missing.context, 'none');
});

test('a listing continues after an empty page and decodes its keys', async (t) => {
  const keys = [{ key: '%EF%BB%BFa%2F' }, { key: '%FF' }];
  const { url, requests } = await node(t, respond(200, { keys: [], next: 'n' }), respond(200, { keys }));
  const listed = [];
  for await (const { key } of new Client(url).list('b', { after: 'a' })) listed.push(key);
  assert.deepEqual(listed, ['\ufeffa/', Uint8Array.of(255)]);
  assert.deepEqual([requests[1].query.get('cursor'), requests[1].query.get('after')], ['n', null]);
});

test('an update merges until one version is left, and keeps the latest expiry', async (t) => {
  const versions = [2031, 2032].map((year) => ({ value: base64(`${year}`), expires: `${year}-01-01T00:00:00.5Z` }));
  const { url, requests } = await node(t, problem(404, 'not-found'), siblings(...versions, { deleted: true }), respond(200, 'x'));
  const seen = [];
  await new Client(url).update('b', 'k', (read) => Value.json(seen.push([read.values.length, read.hasDelete])));
  assert.deepEqual(seen, [[0, false], [2, true]]);
  assert.equal(requests[2].headers['aitta-context'], 'all');
  assert.equal(requests[2].headers['aitta-expires'], 'Thu, 01 Jan 2032 00:00:00 GMT');
});

test('a compare-and-set reads again after it has lost a race', async (t) => {
  const { url, requests } = await node(t, problem(404, 'not-found'), problem(412, 'precondition-failed'), respond(200, '1'));
  await new Client(url).compareAndUpdate('b', 'k', (value) => `${value?.text()}!`);
  assert.deepEqual([requests[1].headers['if-none-match'], requests[3].headers['if-match'], requests[3].body], ['*', '"e"', '1!']);
});

test('an increment is repeated with the same idempotency key, and keeps 64 bits', async (t) => {
  const { url, requests } = await node(t, lose, respond(200, '9223372036854775807'));
  assert.equal(await new Client(url).increment('b', 'k', 2n ** 62n), 2n ** 63n - 1n);
  assert.ok(requests[0].headers['idempotency-key']);
  assert.equal(requests[1].headers['idempotency-key'], requests[0].headers['idempotency-key']);
  await assert.rejects(new Client(url).increment('b', 'k', 2 ** 53), TypeError);
});

test('a redirect is not followed, caches are bypassed, and errors omit the token', async (t) => {
  const { url, requests } = await node(t, respond(307, 'Bearer secret', { Location: '/elsewhere' }));
  const client = new Client(url, { token: 'secret' });
  const omitsToken = (type) => (error) => error instanceof type && !inspect([error, client], { depth: null }).includes('secret');
  await assert.rejects(client.get('b', 'k'), omitsToken(aitta.BadAnswerError));
  assert.deepEqual(requests.map(({ headers }) => [headers.authorization, headers['cache-control']]), [['Bearer secret', 'no-cache']]);
  assert.throws(() => new Client(url, { token: 'secret\n1' }), omitsToken(TypeError));
  assert.throws(() => new Client('http://user:secret@host'), omitsToken(TypeError));
});

test('a refused connection has no effect', async () => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = new Client(`http://127.0.0.1:${server.address().port}`);
  await once(server.close(), 'close');
  await assert.rejects(client.put('b', 'k', ''), { name: 'NoAnswerError', message: /ECONNREFUSED/, mayHaveTakenEffect: false });
});

test('an abort closes the connection', async (t) => {
  const { url, requests, nextRequest } = await node(t, freeze);
  const caller = new AbortController();
  const read = new Client(url).get('b', 'k', { signal: caller.signal, deadline: 600_000 });
  await nextRequest();
  caller.abort();
  await assert.rejects(read, { name: 'AbortError' });
  await requests[0].closed;
});

test('a feed resumes from its last mark, reports a reset, and closes with its loop', async (t) => {
  const broken = (response) => response.writeHead(200, { 'Content-Type': 'application/x-ndjson' }).end('{"cursor":"c1"}\n\n{"key":"cut');
  const { url, requests } = await node(t, broken, problem(410, 'cursor-expired'), feed('{"key":"a%20b","deleted":true}\n'));
  const events = [];
  for await (const event of new Client(url).watch('b')) {
    if (events.push(event.key ?? event.type) === 3) break;
  }
  assert.deepEqual(events, ['mark', 'reset', 'a b']);
  assert.deepEqual(requests.map(({ query }) => query.get('since')), ['now', 'c1', '0']);
  await requests[2].closed;
});

test('nothing keeps the process alive after its calls', async (t) => {
  const { url } = await node(t, written, feed('{"cursor":"c"}\n'));
  const program = `
    const client = new (await import('${new URL('../lib/index.js', import.meta.url)}')).Client('${url}', { deadline: 600_000 });
    await client.update('b', 'k', () => null).catch(() => {});
    for await (const event of client.watch('b', { silence: 2 ** 30 })) break;
    console.log(process.getActiveResourcesInfo().includes('Timeout'));`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program]);
  assert.match(stdout, /false/);
});

test('every call ends by its deadline, after its abandoned writes have expired', async (t) => {
  let response;
  const world = simulate(t, () => response(), 'http://a,http://b,http://c');
  for (response of [() => never, reset, () => stalledBody('{'), () => refuse(503, 'quorum-not-met'), () => reply(504)]) {
    for (const deadline of [50, 1000, 10_000, 60_000]) {
      for (const method of ['get', 'delete']) {
        const start = world.time;
        await assert.rejects(world.run(world.client[method]('b', 'k', { deadline })), { mayHaveTakenEffect: method === 'delete' });
        assert.ok(world.time <= start + deadline);
        const expiries = world.requests.splice(0).map(({ at, query }) => at + parseInt(query.get('timeout')));
        assert.ok(method === 'get' || Math.max(...expiries) < world.time);
        assert.equal(world.timers.size, 0);
      }
    }
  }
});

test('the deadline covers a slow body and a merge function', async (t) => {
  const trickle = () => new ReadableStream({ pull: (stream) => new Promise((resolve) => setTimeout(resolve, 999)).then(() => stream.enqueue(Buffer.from('x'))) });
  const world = simulate(t, (_, number) => reply(200, number === 1 ? 'x' : trickle()));
  await assert.rejects(world.run(world.client.update('b', 'k', () => never)), aitta.NoAnswerError);
  await assert.rejects(world.run(world.client.get('b', 'k')), aitta.NoAnswerError);
  assert.equal(world.time, 20_000);
});

test('a write is repeated at once, but returns only when the lost attempt cannot replace the next write', async (t) => {
  const world = simulate(t, (_, number) => (number % 2 ? reset() : reply(204)));
  for (const [options, waits] of [[{}, true], [{ context: 'c' }, true], [{ once: true }, false], [{ ifMatch: 'e' }, false]]) {
    const start = world.time;
    await world.run(world.client.put('b', 'k', '', options));
    assert.ok(world.requests.at(-1).at - start < 100);
    assert.equal(world.time - start > 4999, waits);
  }
});

test('a write that is unsafe to repeat is sent again only if it was certainly not applied', async (t) => {
  let failures;
  const world = simulate(t, () => failures.shift()());
  const put = { op: 'put', bucket: 'b', key: 'k', value: '' };
  for (const write of [() => world.client.put('b', 'k', '', { context: 'none' }), () => world.client.batch([put, put])]) {
    failures = [refuseConnection, () => refuse(429, 'overloaded'), () => refuse(503, 'not-ready'), () => refuse(503, 'busy'), reset, reset];
    await assert.rejects(world.run(write()), { mayHaveTakenEffect: true });
    assert.equal(failures.length, 1);
  }
});

test('an update stops if its own lost write might have caused the failed precondition', async (t) => {
  const steps = [() => reply(200, '1'), reset, () => refuse(412, 'precondition-failed')];
  const world = simulate(t, () => steps.shift()());
  await assert.rejects(world.run(world.client.update('b', 'k', () => '2')), { name: 'PreconditionFailedError', mayHaveTakenEffect: true });
});

test('a batch reports each failure, and waits for a write that might still run', async (t) => {
  const results = [[507, 'quota-exceeded'], [503, 'quorum-not-met']].map(([status, type]) => ({ problem: { status, type: `/problems/${type}` } }));
  const world = simulate(t, () => reply(200, JSON.stringify({ results })));
  const errors = await world.run(world.client.batch(['x', 'y'].map((key) => ({ op: 'delete', bucket: 'b', key }))));
  assert.deepEqual(errors.map((error) => [error.name, error.mayHaveTakenEffect]), [['QuotaExceededError', false], ['QuorumNotMetError', true]]);
  assert.equal(world.time, 5000);
});

test('calls that share a signal add one listener to it, and remove it again', async (t) => {
  const world = simulate(t, () => never);
  const { signal } = new AbortController();
  const calls = Promise.allSettled(Array.from({ length: 20 }, () => world.client.get('b', 'k', { signal })));
  await new Promise(setImmediate);
  assert.equal(getEventListeners(signal, 'abort').length, 1);
  await world.run(calls);
  assert.equal(getEventListeners(signal, 'abort').length, 0);
});

test('a call cannot outlive its idempotency key', async (t) => {
  const world = simulate(t, () => never);
  await assert.rejects(world.run(world.client.increment('b', 'k', 1, { deadline: 600_001 })), TypeError);
});

test('an aborted write holds back later writes of its key only', async (t) => {
  const world = simulate(t, (_, number) => (number === 1 ? never : reply(204)));
  const caller = new AbortController();
  const aborted = assert.rejects(world.client.put('b', 'k', '1', { signal: caller.signal }), { name: 'AbortError' });
  await new Promise(setImmediate);
  caller.abort();
  await world.run(Promise.all([aborted, world.client.put('b', 'k', '2'), world.client.put('b', 'other', '')]));
  assert.deepEqual(world.requests.map(({ at }) => at), [0, 0, 5000]);
});

test('Retry-After is honoured, and ends a call that cannot wait so long', async (t) => {
  const world = simulate(t, () => refuse(429, 'overloaded', { 'Retry-After': '6' }));
  await assert.rejects(world.run(world.client.put('b', 'k', '')), { type: 'overloaded', isTemporary: true, mayHaveTakenEffect: false });
  assert.deepEqual([world.requests.map(({ at }) => at), world.time], [[0, 6000], 6000]);
});

test('callers keep going while a node is frozen, and return to it later', async (t) => {
  const respondSoon = () => new Promise((resolve) => setTimeout(() => resolve(reply(200, '')), 250));
  const world = simulate(t, ({ host, at }) => (host === 'a' && at < 18_000 ? never : respondSoon()), 'http://a,http://b,http://c');
  const caller = async () => {
    while (world.time < 35_000) await world.client.get('b', 'k');
  };
  await world.run(Promise.all(Array.from({ length: 6 }, caller)));
  const sent = (host, from, to) => world.requests.filter((one) => one.host === host && one.at >= from && one.at < to).length;
  assert.deepEqual([sent('a', 0, 5000), sent('a', 5000, 15_000), sent('a', 15_000, 30_000)], [2, 0, 1]);
  for (const host of ['b', 'c']) assert.ok(sent(host, 0, 5000) >= 40 && sent(host, 5000, 15_000) >= 100);
  assert.ok(sent('a', 30_000, 35_000) > 20);
});

test('a feed leaves a silent node, and outlasts an outage', async (t) => {
  const isDown = ({ at }) => at > 0 && at < 90_000;
  const lines = () => stalledBody('{"cursor":"c"}\n', { 'Content-Type': 'application/x-ndjson' });
  const world = simulate(t, (request) => (isDown(request) ? refuseConnection() : lines()), 'http://a,http://b');
  const events = world.client.watch('b');
  await world.run(events.next());
  assert.equal((await world.run(events.next())).value.type, 'mark');
  const [first, second] = world.requests;
  assert.ok(second.host !== first.host && second.at >= 35_000 && second.at < 36_000);
});
