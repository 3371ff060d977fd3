// Deadlines, the choice of a node, and retries. All times are milliseconds of a monotonic clock.
//
// An attempt gets half of its call's remaining time as its window, and asks the node to finish within 40 % of that window. The rest
// allows for the network. An unanswered write has therefore expired in the cluster when its window closes, which is before the call's
// deadline. A call waits for that moment, so that the write cannot replace the caller's next one (guarantee 8).
import { AittaError, BadAnswerError, NoAnswerError, RefusedError, refusal } from './errors.js';

const MAX_WINDOW = 5000;
const MAX_DEADLINE = 600_000; // The cluster forgets an idempotency key after ten minutes.
const MAX_TIMEOUT = 60_000;
const MIN_UPLOAD_BYTES_PER_MILLI = 500;
const AVOID_FAILED_NODE = 10_000;
const MAX_INTERNAL_ERRORS = 3;
const FIRST_CONTACT_ROUNDS = 3;
const MAX_RESPONSE_BYTES = 32 << 20;

// The outcomes of a failed attempt, as in the Java client's RetryPolicy.
const FINAL = {};
const NOT_APPLIED = { retry: true };
const NODE_UNAVAILABLE = { retry: true, blamesNode: true };
const INDETERMINATE = { retry: true, unknown: true };
const RESPONSE_LOST = { retry: true, unknown: true, blamesNode: true };

const now = () => performance.now();

export const backoff = (round) => Math.min(1000, 40 * 2 ** round) * (0.5 + Math.random() / 2);

/** Returns whether a write that the cluster reported as failed can take effect nevertheless. */
export const isIndeterminate = (error) => error.type === 'quorum-not-met' || error.status === 500;

function classify(status, error) {
  if (status === 408 || status === 429 || error.type === 'busy') return NOT_APPLIED;
  if (status === 421 || error.type === 'not-ready') return NODE_UNAVAILABLE;
  if (isIndeterminate(error)) return INDETERMINATE;
  return status >= 500 && !(error instanceof RefusedError) ? RESPONSE_LOST : FINAL;
}

/** Recognizes failures to connect in Node.js. A browser hides the cause, so every request counts as sent there. */
function isUnsent(cause) {
  if (cause?.errors) return cause.errors.every(isUnsent);
  return ['connect', 'getaddrinfo'].includes(cause?.syscall) || /CONNECT_TIMEOUT|CERT|UNABLE_TO_VERIFY|WRONG_VERSION/.test(cause?.code);
}

const abortCallbacks = new WeakMap();
const runAbortCallbacks = ({ target }) => abortCallbacks.get(target).forEach((callback) => callback());

/** Returns a function that unsubscribes. All calls share one listener, because Node.js warns of a signal with more than ten. */
function subscribe(signal, callback) {
  if (!signal) return () => {};
  const callbacks = abortCallbacks.get(signal) ?? new Set();
  abortCallbacks.set(signal, callbacks.add(callback));
  signal.addEventListener('abort', runAbortCallbacks);
  return () => callbacks.delete(callback) && callbacks.size === 0 && signal.removeEventListener('abort', runAbortCallbacks);
}

/** One call of the API, which can consist of several requests. */
export class Call {
  /** When all abandoned writes of this call have expired. */
  settledAt = 0;
  /** When the write that is in flight expires. */
  inFlightUntil = 0;
  mayHaveTakenEffect = false;

  constructor(deadline, signal) {
    if (!(deadline > 0 && deadline <= MAX_DEADLINE)) throw new TypeError(`deadline must be above 0 and at most ${MAX_DEADLINE} milliseconds`);
    this.deadline = deadline;
    this.endsAt = now() + deadline;
    this.signal = signal;
  }

  get left() {
    return this.endsAt - now();
  }

  /** Returns whether a request after this pause would have enough time to succeed. */
  hasTimeAfter(pause) {
    return pause + Math.min(200, this.deadline / 10) < this.left;
  }

  /** Waits for a promise until the caller aborts, or for `millis`, after which it returns the result of `onTimeout`. */
  async race(promise, millis, onTimeout) {
    let timer, unsubscribe;
    const interrupted = new Promise((resolve, reject) => {
      timer = setTimeout(() => resolve(Promise.resolve().then(onTimeout)), Math.max(0, Math.ceil(millis)));
      const onAbort = () => reject(this.signal.reason);
      if (this.signal?.aborted) onAbort();
      unsubscribe = subscribe(this.signal, onAbort);
    });
    try {
      return await Promise.race([interrupted, promise]);
    } finally {
      clearTimeout(timer);
      unsubscribe();
    }
  }

  within(promise, millis, message = 'no answer in time') {
    return this.race(promise, millis, () => Promise.reject(new NoAnswerError(message)));
  }

  async sleep(millis) {
    const until = now() + millis;
    while (now() < until) await this.race(new Promise(() => {}), until - now());
  }
}

export class Transport {
  #nodes;
  #authorization;
  #fetch;
  #deadline;
  #turn = 0;
  #hasReachedCluster = false;
  /** The objects of aborted writes, each with the time at which that write expires. */
  #heldBack = new Map();

  constructor(urls, token, deadline, fetch) {
    if (urls.length === 0 || !urls.every((url) => /^https?:\/\/[^\s@?#/][^\s@?#]*$/.test(url))) {
      throw new TypeError('expected one or more URLs such as http://127.0.0.1:8080, without credentials or a query');
    }
    // The error of fetch for an invalid header would quote the token.
    if (token && !/^[!-~]+$/.test(token)) throw new TypeError('the token must consist of visible ASCII characters');
    this.#nodes = urls.map((url) => ({ url: new URL(url).href.replace(/\/+$/, ''), inFlight: 0, lastTurn: Math.random() - 1, failedAt: null }));
    this.#authorization = token ? { Authorization: `Bearer ${token}` } : {};
    this.#deadline = deadline;
    this.#fetch = fetch;
  }

  /** Runs `steps` as one call that writes the objects `writes`, and returns only when its abandoned writes have expired. */
  async call({ deadline = this.#deadline, signal }, writes, steps) {
    const call = new Call(deadline, signal);
    signal?.throwIfAborted();
    const unsubscribe = subscribe(signal, () => this.#holdBack(writes, Math.max(call.settledAt, call.inFlightUntil)));
    try {
      const pause = Math.max(0, ...writes.map((object) => (this.#heldBack.get(object) ?? 0) - now()));
      if (pause > 0 && !call.hasTimeAfter(pause)) throw new NoAnswerError('the write was not sent, because an aborted one could replace it');
      await call.sleep(pause);
      return await steps(call);
    } catch (error) {
      if (error instanceof AittaError) error.mayHaveTakenEffect ||= call.mayHaveTakenEffect;
      throw error;
    } finally {
      await call.sleep(call.settledAt - now()).finally(unsubscribe);
    }
  }

  #holdBack(objects, until) {
    for (const [object, time] of this.#heldBack) if (time < now()) this.#heldBack.delete(object);
    for (const object of objects) this.#heldBack.set(object, Math.max(until, this.#heldBack.get(object) ?? 0));
  }

  /**
   * Makes attempts until `request.parse` accepts a response, and returns its result. It returns undefined for an error response.
   *
   * `request.safety` is 'read', 'repeatable', 'deduplicated' or 'unrepeatable'.
   */
  async send(call, request) {
    const isWrite = request.safety !== 'read';
    const headers = new Headers(Object.entries({ ...request.headers, ...this.#authorization }).filter(([, value]) => value !== undefined));
    const canReplaceNewerWrite = isWrite && (headers.get('If-Match') ?? '*') === '*';
    const before = { settledAt: call.settledAt, mayHaveTakenEffect: call.mayHaveTakenEffect };
    const tried = new Set();
    let [round, internalErrors, retryAt, wasAnySent] = [0, 0, 0, false];
    for (;;) {
      call.signal?.throwIfAborted();
      if (call.left <= 0) throw new NoAnswerError(`${request.method} ${request.path} ran out of time`);
      const node = this.#choose(tried);
      const longest = request.isBatch ? Infinity : MAX_WINDOW;
      const uploadTime = (request.body?.length ?? 0) / MIN_UPLOAD_BYTES_PER_MILLI;
      const window = Math.min(call.left / 2, longest + uploadTime);
      const timeout = Math.ceil(Math.min(0.4 * Math.min(window, longest), MAX_TIMEOUT));
      const expiresAt = canReplaceNewerWrite ? now() + window : 0;
      call.inFlightUntil = expiresAt;
      const { result, error, verdict, retryAfter } = await this.#attempt(call, node, request, headers, window, timeout);
      call.inFlightUntil = 0;
      node.failedAt = verdict?.blamesNode ? now() : null;

      if (isWrite && (verdict?.unknown || (!error && request.mayStillRun?.(result)))) {
        call.settledAt = Math.max(call.settledAt, expiresAt);
      } else if (!error && request.safety === 'deduplicated') {
        call.settledAt = before.settledAt; // A late attempt will only get the stored response.
      }
      call.mayHaveTakenEffect ||= isWrite && (!error || verdict.unknown === true);
      if (!error) return result;
      if (error.type === 'precondition-failed' && request.safety === 'deduplicated') {
        call.mayHaveTakenEffect = before.mayHaveTakenEffect; // The node would have replayed an earlier success.
      }

      wasAnySent ||= verdict !== NODE_UNAVAILABLE;
      internalErrors += error.status === 500 ? 1 : 0;
      retryAt = Math.max(retryAt, now() + (retryAfter ?? 0));
      let pause = verdict.blamesNode ? 0 : backoff(round);
      if (tried.add(node).size === this.#nodes.length) {
        tried.clear();
        pause = Math.max(backoff(round++), retryAt - now());
      }
      const isSafe = verdict.retry && !(verdict.unknown && request.safety === 'unrepeatable');
      const areUrlsWrong = !this.#hasReachedCluster && !wasAnySent && round >= FIRST_CONTACT_ROUNDS;
      error.isTemporary = verdict.retry === true;
      if (!isSafe || areUrlsWrong || internalErrors >= MAX_INTERNAL_ERRORS || !call.hasTimeAfter(pause)) throw error;
      await call.sleep(pause);
    }
  }

  /**
   * Prefers the node with the fewest requests in flight, so that a frozen node holds up few callers. A failed node is avoided for a
   * while, and then gets one request at a time until it has responded.
   */
  #choose(tried) {
    const time = now();
    const isAvoided = (node) => node.failedAt !== null && (node.inFlight > 0 || time < node.failedAt + AVOID_FAILED_NODE);
    const [best] = this.#nodes
      .filter((node) => !tried.has(node))
      .sort((a, b) => isAvoided(a) - isAvoided(b) || a.inFlight - b.inFlight || a.lastTurn - b.lastTurn);
    best.lastTurn = this.#turn++;
    return best;
  }

  /** Returns a `result`, or an `error` with its `verdict`. Throws only if the caller aborts. */
  async #attempt(call, node, { method, path, query, body, safety, isFeed, parse }, headers, window, timeout) {
    const what = `${method} ${node.url}${path}`;
    const parameters = Object.entries({ ...query, timeout: isFeed ? undefined : `${timeout}ms` }).filter(([, value]) => value !== undefined);
    const url = `${node.url}${path}?${parameters.map((pair) => pair.join('=')).join('&')}`;
    const connection = new AbortController();
    const options = { method, headers, body, signal: connection.signal, redirect: 'manual', cache: 'no-store', credentials: 'omit' };
    const closesAt = now() + window;
    let response, bytes;
    node.inFlight++;
    try {
      response = await call.within(this.#fetch.call(undefined, url, options), window);
      if (isFeed && response.status === 200 && response.headers.get('Content-Type')?.startsWith('application/x-ndjson')) {
        this.#hasReachedCluster = true;
        return { result: { lines: (silence) => lines(call, node, response, silence), close: () => connection.abort() } };
      }
      // A read may outlast its window while the body keeps arriving.
      bytes = await readBody(call, response, () => (safety === 'read' ? Math.min(window, call.left) : closesAt - now()));
    } catch (failure) {
      connection.abort();
      call.signal?.throwIfAborted();
      if (failure instanceof BadAnswerError) return { error: failure, verdict: { unknown: true } };
      const error = new NoAnswerError(`${what} failed: ${failure.cause?.code ?? failure.cause?.message ?? failure.message}`);
      return { error, verdict: !response && isUnsent(failure.cause) ? NODE_UNAVAILABLE : RESPONSE_LOST };
    } finally {
      node.inFlight--;
    }

    const { status } = response;
    const text = () => new TextDecoder().decode(bytes);
    const reply = { status, bytes, text, json: () => JSON.parse(text()), header: (name) => response.headers.get(name) ?? undefined };
    // The message omits the body, in which a proxy could echo the token.
    let error = new BadAnswerError(`the HTTP ${status} response to ${what} is not one of Aitta's; check that the URL leads to a node`);
    try {
      const result = parse?.(reply);
      if (result === undefined && reply.header('Content-Type')?.startsWith('application/problem+json')) error = refusal(reply.json());
      this.#hasReachedCluster ||= result !== undefined || error instanceof RefusedError;
      if (result !== undefined) return { result };
    } catch {
      // The body is malformed, which `error` already says.
    }
    const retryAfter = /^\d+$/.test(reply.header('Retry-After')) ? reply.header('Retry-After') * 1000 : 0;
    return { error, verdict: status >= 200 && status <= 300 ? { unknown: true } : classify(status, error), retryAfter };
  }
}

async function readBody(call, response, timeLimit) {
  const reader = response.body?.getReader();
  const chunks = [];
  let size = 0;
  while (reader) {
    if (timeLimit() <= 0) throw new NoAnswerError('no complete answer in time');
    const { done, value } = await call.within(reader.read(), timeLimit());
    if (done) break;
    chunks.push(value);
    size += value.length;
    if (size > MAX_RESPONSE_BYTES) throw new BadAnswerError(`the response exceeds ${MAX_RESPONSE_BYTES} bytes; request less at once`);
  }
  const bytes = new Uint8Array(size);
  for (const chunk of chunks.reverse()) bytes.set(chunk, (size -= chunk.length));
  return bytes;
}

/** Yields the parsed lines of a feed until it ends, breaks, or sends not even a heartbeat for `silence`. */
async function* lines(call, node, response, silence) {
  const reader = response.body.getReader();
  const decoder = new TextDecoder();
  let partial = '';
  try {
    for (;;) {
      const { done, value } = await call.within(reader.read(), silence);
      if (done) return;
      const texts = decoder.decode(value, { stream: true }).split('\n');
      texts[0] = partial + texts[0];
      partial = texts.pop();
      if (partial.length > MAX_RESPONSE_BYTES) throw new BadAnswerError(`a line of the feed exceeds ${MAX_RESPONSE_BYTES} bytes`);
      for (const text of texts.filter(Boolean)) {
        call.signal?.throwIfAborted();
        yield JSON.parse(text);
      }
    }
  } catch (failure) {
    call.signal?.throwIfAborted();
    if (failure instanceof BadAnswerError) throw failure;
    node.failedAt = now();
  }
}
