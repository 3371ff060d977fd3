// The operations of the client. index.d.ts documents them.
import { AittaError, BadAnswerError, RefusedError, refusal } from './errors.js';
import { Call, Transport, backoff, isIndeterminate } from './transport.js';
import { Siblings, Value, encodeKey, expiryOf, toBase64, toDate, toEntry, toReadResult, toValue, versionsOf } from './values.js';

export {
  AittaError, BadAnswerError, NoAnswerError, PreconditionFailedError, QuorumNotMetError, QuotaExceededError, RefusedError, SiblingsError,
  StrongBucketRequiredError,
} from './errors.js';
export { Found, Missing, Siblings, Value } from './values.js';

const MAX_MERGES = 8;
const MAX_ROUNDS = 32;
const environment = () => globalThis.process?.env ?? {};

export class Client {
  #transport;

  constructor(urls = environment().AITTA_URL ?? 'http://127.0.0.1:8080', options = {}) {
    const { token = environment().AITTA_TOKEN, deadline = 10_000, fetch = globalThis.fetch } = options;
    const list = typeof urls === 'string' ? urls.split(',') : urls;
    this.#transport = new Transport(list.map((url) => String(url).trim()), token, deadline, fetch);
  }

  async get(bucket, key, options = {}) {
    const path = keyPath(bucket, key);
    return this.#transport.call(options, [], (call) => this.#read(call, path, options));
  }

  async put(bucket, key, value, options = {}) {
    return this.#write(putRequest(keyPath(bucket, key), toValue(value), options), options);
  }

  async delete(bucket, key, options = {}) {
    return this.#write(writeRequest('DELETE', keyPath(bucket, key), options), options);
  }

  async increment(bucket, key, amount = 1, options = {}) {
    const path = keyPath(bucket, key);
    const request = writeRequest('POST', `${path}/add`, { once: options.once || true });
    request.query = { number: numberText(amount), ttl: durationText(options.ttl) };
    request.parse = (reply) => (reply.status === 200 ? reply.text() : undefined);
    return this.#transport.call(options, [path], async (call) => toSum(await this.#transport.send(call, request), amount));
  }

  async update(bucket, key, merge, options = {}) {
    const path = keyPath(bucket, key);
    let merges = 0;
    return this.#readModifyWrite(path, options, async (call, read) => {
      for (;;) {
        const merged = await call.within(merge(read), call.left, 'the merge function did not finish before the deadline');
        if (merged === undefined || merged === null) return read;
        read = await this.#transport.send(call, replacement(path, merged, read, options, { context: read.context }));
        if (!(read instanceof Siblings) || ++merges >= MAX_MERGES || !call.hasTimeAfter(0)) return read;
      }
    });
  }

  async compareAndUpdate(bucket, key, change, options = {}) {
    const path = keyPath(bucket, key);
    return this.#readModifyWrite(path, options, async (call, read) => {
      const next = await call.within(change(read.single()), call.left, 'the change function did not finish before the deadline');
      if (next === undefined || next === null) return read;
      return this.#transport.send(call, replacement(path, next, read, options, read.etag ? { ifMatch: read.etag } : { ifAbsent: true }));
    });
  }

  async batch(operations, options = {}) {
    if (operations.length === 0) return [];
    const encoded = operations.map((operation) => encodeOperation(operation, options.atomic));
    const writes = encoded.filter(({ op }) => op !== 'get');
    const objects = writes.map(({ bucket, key }) => `${bucketPath(bucket)}/keys/${key}`);
    let safety = 'unrepeatable';
    if (writes.length === 0) safety = 'read';
    else if (writes.every((write) => write.idempotencyKey)) safety = 'deduplicated';
    // Two attempts at a batch that writes a key twice could interleave, and leave the earlier value.
    else if (new Set(objects).size === objects.length && writes.every((write) => safetyOf(write) !== 'unrepeatable')) safety = 'repeatable';

    return this.#transport.call(options, objects, (call) => {
      const parse = (reply) => {
        if (reply.status !== 200) return undefined;
        const { results } = reply.json();
        return operations.map((operation, index) => {
          const result = toBatchResult(operation, results[index]);
          if (result instanceof RefusedError && operation.op !== 'get') {
            const wouldBeReplayed = result.type === 'precondition-failed' && encoded[index].idempotencyKey !== undefined;
            result.mayHaveTakenEffect = isIndeterminate(result) || (call.mayHaveTakenEffect && !wouldBeReplayed);
          }
          return result;
        });
      };
      return this.#transport.send(call, {
        method: 'POST',
        path: '/v1/batch',
        query: parameters(options, 'r', 'w', 'strict', 'atomic'),
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify({ operations: encoded }),
        isBatch: true,
        mayStillRun: (results) => results.some((result) => result instanceof RefusedError && result.mayHaveTakenEffect),
        safety,
        parse,
      });
    });
  }

  async *list(bucket, options = {}) {
    const query = parameters({ ...options, limit: options.pageSize }, 'prefix', 'after', 'strict', 'limit');
    query.include = options.values ? 'value' : 'meta';
    const parse = (reply) => {
      const page = reply.status === 200 ? reply.json() : undefined;
      return page && { entries: page.keys.map(toEntry), next: page.next };
    };
    const request = { method: 'GET', path: `${bucketPath(bucket)}/keys`, query, safety: 'read', parse };
    do {
      const { entries, next } = await this.#transport.call(options, [], (call) => this.#transport.send(call, request));
      yield* entries;
      Object.assign(query, { after: undefined, cursor: next ? encodeKey(next) : undefined });
    } while (query.cursor);
  }

  async *watch(bucket, options = {}) {
    const query = { since: 'now', ...parameters(options, 'prefix', 'since', 'values', 'part'), wait: '1h' };
    const request = { method: 'GET', path: `${bucketPath(bucket)}/changes`, query, safety: 'read', isFeed: true };
    let hasOpened = false;
    for (;;) {
      let feed;
      try {
        feed = await this.#transport.call(options, [], (call) => this.#transport.send(call, request));
        hasOpened = true;
        for await (const line of feed.lines(options.silence ?? 35_000)) {
          if (line.cursor) query.since = encodeKey(line.cursor);
          yield line.cursor ? { type: 'mark', cursor: line.cursor } : { type: 'change', ...toEntry(line), deleted: line.deleted === true };
        }
      } catch (error) {
        if (error.type === 'cursor-expired' && query.since !== '0') {
          query.since = '0';
          yield { type: 'reset' };
        } else if (!hasOpened || !error.isTemporary) {
          throw error;
        }
      } finally {
        feed?.close();
      }
      await new Call(1, options.signal).sleep(backoff(3));
    }
  }

  async #read(call, path, options) {
    const query = parameters(options, 'r', 'strict');
    const read = await this.#transport.send(call, { method: 'GET', path, query, safety: 'read', parse: parseRead });
    if (read instanceof AittaError) throw read;
    return read;
  }

  #write(request, options) {
    return this.#transport.call(options, [request.path], (call) => this.#transport.send(call, request));
  }

  /** Reads a key and passes it to `write`, and starts again if another client's write made the cluster refuse that. */
  #readModifyWrite(path, options, write) {
    return this.#transport.call(options, [path], async (call) => {
      for (let round = 1; ; round++) {
        const read = await this.#read(call, path, options);
        const pause = Math.random() * Math.min(100, 4 * round);
        try {
          return await write(call, read);
        } catch (error) {
          const isOutdated = error?.type === 'too-many-siblings' || (error?.type === 'precondition-failed' && !call.mayHaveTakenEffect);
          if (!isOutdated || round >= MAX_ROUNDS || !call.hasTimeAfter(pause)) throw error;
        }
        await call.sleep(pause);
      }
    });
  }
}

function bucketPath(bucket) {
  if (typeof bucket !== 'string' || !/^[\w-][\w.-]{0,127}$/.test(bucket)) {
    throw new TypeError('a bucket name must have 1 to 128 characters from A-Z a-z 0-9 . _ - and must not start with a dot');
  }
  return `/v1/buckets/${bucket}`;
}

function keyPath(bucket, key) {
  const encoded = encodeKey(key);
  if (encoded === '') throw new TypeError('a key must have 1 to 1024 bytes');
  if (encoded === '.' || encoded === '..') throw new TypeError(`fetch removes '${encoded}' from a URL; use batch() for this key`);
  return `${bucketPath(bucket)}/keys/${encoded}`;
}

/** Encodes the named options as query parameters. */
function parameters(options, ...names) {
  const encode = (value) => encodeKey(value instanceof Uint8Array ? value : String(value));
  return Object.fromEntries(names.filter((name) => (options[name] ?? '') !== '').map((name) => [name, encode(options[name])]));
}

function durationText(duration) {
  if (duration === undefined) return undefined;
  return encodeKey(typeof duration === 'number' ? `${Math.ceil(duration)}ms` : duration);
}

function numberText(amount) {
  if ((typeof amount === 'number' && !Number.isSafeInteger(amount)) || !/^-?\d+(\.\d+)?$/.test(amount)) {
    throw new TypeError("an amount must be a bigint, a safe integer, or a decimal string such as '0.25'");
  }
  return String(amount);
}

function toSum(text, amount) {
  if (typeof amount === 'string') return text;
  if (/^-?\d+(\.0+)?$/.test(text)) return BigInt(text.split('.')[0]);
  const error = new BadAnswerError('the counter was incremented, but its sum is not an integer; pass the amount as a string');
  throw Object.assign(error, { mayHaveTakenEffect: true });
}

/**
 * Returns what a write depends on, with the names of a batch operation. A condition needs a strong bucket, so it can always have an
 * idempotency key.
 */
function conditions({ context, ifMatch, ifAbsent, once }) {
  const randomKey = () => toBase64(crypto.getRandomValues(new Uint8Array(18)));
  const needsKey = once || ifAbsent || ifMatch !== undefined;
  return {
    context,
    ifMatch: ifMatch === undefined || ifMatch === '*' ? ifMatch : `"${ifMatch}"`,
    ifNoneMatch: ifAbsent ? '*' : undefined,
    idempotencyKey: once && typeof once === 'string' ? once : needsKey ? randomKey() : undefined,
  };
}

function safetyOf({ context, idempotencyKey }) {
  if (idempotencyKey) return 'deduplicated';
  return context === 'none' || context === '' ? 'unrepeatable' : 'repeatable';
}

function writeRequest(method, path, options) {
  const { context, ifMatch, ifNoneMatch, idempotencyKey } = conditions(options);
  return {
    method,
    path,
    query: parameters(options, 'w', 'strict'),
    headers: { 'Aitta-Context': context, 'If-Match': ifMatch, 'If-None-Match': ifNoneMatch, 'Idempotency-Key': idempotencyKey },
    safety: safetyOf({ context, idempotencyKey }),
    parse: (reply) => (reply.status === 204 ? { etag: etagOf(reply), context: reply.header('Aitta-Context') } : undefined),
  };
}

function putRequest(path, value, options) {
  const request = writeRequest('PUT', path, options);
  request.query.ttl = durationText(options.ttl);
  Object.assign(request.headers, { 'Content-Type': value.contentType, 'Content-Encoding': value.contentEncoding });
  // The copy keeps all attempts equal if the caller reuses its buffer.
  return { ...request, body: new Uint8Array(value.bytes) };
}

/** Builds a write that returns the key's new state. It keeps the expiry of what it replaces, unless the options set a time to live. */
function replacement(path, value, read, { w, strict, ttl, once }, condition) {
  const request = putRequest(path, toValue(value), { w, strict, ttl, once, ...condition });
  if (ttl === undefined) request.headers['Aitta-Expires'] = expiryOf(read)?.toUTCString();
  return { ...request, query: { ...request.query, return: 'body' }, parse: parseRead };
}

const etagOf = (reply) => reply.header('ETag')?.replace(/^W\/|"/g, '');

const hasFields = (kind) => new AittaError(`the key holds a ${kind}, and this client reads only plain values; use the HTTP API`);

function parseRead(reply) {
  const context = reply.header('Aitta-Context');
  if (reply.header('Aitta-Kind')) return hasFields(reply.header('Aitta-Kind'));
  if (!context) return undefined; // A 404 without a context means that the URL is wrong.
  if (reply.status === 404) return toReadResult([], context);
  if (reply.status === 300) return toReadResult(versionsOf({ siblings: [...reply.json().siblings] }), context);
  if (reply.status !== 200) return undefined;
  // fetch has already undone the encodings that it knows.
  const encoding = reply.header('Content-Encoding');
  const value = new Value(reply.bytes, reply.header('Content-Type'), /^((x-)?gzip|deflate|br)$/i.test(encoding) ? undefined : encoding);
  const [lastModified, expires] = [toDate(reply.header('Last-Modified')), toDate(reply.header('Aitta-Expires'))];
  return toReadResult([{ value, deleted: false, etag: etagOf(reply), lastModified, expires }], context);
}

function encodeOperation(operation, isAtomic) {
  const { op, bucket, key, amount = 1, ttl, once } = operation;
  const target = { op, bucket, key: encodeKey(key) };
  if (op === 'get') return target;
  const write = { ...target, ...conditions({ ...operation, once: once || isAtomic || op === 'increment' }) };
  if (op === 'delete') return write;
  if (op === 'increment') return { ...write, op: 'add', number: numberText(amount), ttl: durationText(ttl) };
  if (op !== 'put') throw new TypeError("op must be 'get', 'put', 'delete' or 'increment'");
  const { bytes, contentType, contentEncoding } = toValue(operation.value);
  return { ...write, value: toBase64(bytes), contentType, contentEncoding, ttl: durationText(ttl) };
}

function toBatchResult({ op, amount }, result) {
  // A key that was never written has no context here. Without one, a write would replace values that the caller has not read.
  if (op === 'get' && result.status === 404) return toReadResult([], result.context ?? 'none');
  if (result.problem) return refusal(result.problem);
  if (op === 'get') return result.kind ? hasFields(result.kind) : toReadResult(versionsOf(result), result.context);
  if (op !== 'increment') return { etag: result.etag, context: result.context };
  try {
    return toSum(atob(result.value), amount);
  } catch (error) {
    return error;
  }
}
