/** 1 to 1024 bytes. A string is encoded as UTF-8. Keys are returned as strings unless they are not UTF-8. */
export type Key = string | Uint8Array;
export type Data = string | Uint8Array | Value;
export type Quorum = number | 'one' | 'quorum' | 'all';
/** Milliseconds, or a text such as `'30m'` or `'7d'`. The least time to live is one second. */
export type Ttl = number | `${number}${'ms' | 's' | 'm' | 'h' | 'd'}`;

export class Value {
  constructor(data: string | Uint8Array, contentType?: string, contentEncoding?: string);
  static json(object: unknown): Value;
  readonly bytes: Uint8Array;
  readonly contentType: string;
  /** The encoding that `bytes` still have. `fetch` decompresses the single value of a `get`, but no sibling or other result. */
  readonly contentEncoding?: string;
  /** Throws a TypeError if the bytes are not UTF-8. */
  text(): string;
  json<T = any>(): T;
}

export interface Version {
  readonly value?: Value;
  /** Whether this version is a delete or has expired. */
  readonly deleted: boolean;
  readonly etag?: string;
  readonly lastModified?: Date;
  readonly expires?: Date;
}

interface Read {
  readonly versions: Version[];
  /** The distinct live values, in no particular order. */
  readonly values: Value[];
  /** Whether a sibling is a concurrent delete or has expired. Writing a merge of `values` undoes such a delete. */
  readonly hasDelete: boolean;
  /** The causal context. A write with it replaces exactly these versions. */
  readonly context: string;
  /** Returns the value, or undefined if the key is missing. Throws a SiblingsError if it has siblings. */
  single(): Value | undefined;
}
export interface Found extends Read {}
export interface Siblings extends Read {}
export interface Missing extends Read {}

/** The key has one value. Versions with equal content, which a retry can leave, count as one. */
export class Found {
  private constructor();
  readonly type: 'found';
  readonly value: Value;
  readonly etag: string;
  readonly expires?: Date;
}
export class Siblings {
  private constructor();
  readonly type: 'siblings';
}
export class Missing {
  private constructor();
  readonly type: 'missing';
}
export type ReadResult = Found | Siblings | Missing;

export interface WriteResult {
  readonly etag?: string;
  readonly context: string;
}

export interface ClientOptions {
  /** Defaults to the environment variable `AITTA_TOKEN`. */
  token?: string;
  /** The time limit of a call in milliseconds, including all retries. Defaults to 10,000, and can be at most 600,000. */
  deadline?: number;
  /** Replaces the global `fetch`, for example to set up TLS for this client only. */
  fetch?: typeof fetch;
}

export interface CallOptions {
  deadline?: number;
  /**
   * Rejects the call at once with the signal's reason. An aborted write might still take effect, so the client holds back its later
   * writes of the same key until that write has expired.
   */
  signal?: AbortSignal;
}

export interface ReadOptions extends CallOptions {
  r?: Quorum;
  strict?: boolean;
}

export interface Once {
  /**
   * Sends a generated or given idempotency key, which needs a strong bucket. Increments, conditional writes and atomic batches always
   * have one. Give your own if the application repeats the call.
   */
  once?: boolean | string;
}

/** A write takes at most one of `context`, `ifMatch` and `ifAbsent`. Without any, it replaces all acknowledged versions. */
export interface Conditions extends Once {
  /** The context of a read or write, or `'none'` to add a sibling. */
  context?: string;
  /** An ETag, or `'*'` for any version. Needs a strong bucket. */
  ifMatch?: string;
  /** Needs a strong bucket. */
  ifAbsent?: boolean;
}

export interface WriteOptions extends CallOptions, Conditions {
  w?: Quorum;
  strict?: boolean;
  ttl?: Ttl;
}

export interface UpdateOptions extends ReadOptions, Once {
  w?: Quorum;
  /** Without it, the new value keeps the latest expiry of the values that it replaces. */
  ttl?: Ttl;
}

export interface IncrementOptions extends CallOptions, Once {
  /** Applies only if the increment creates the counter. */
  ttl?: Ttl;
}

export type Operation = { bucket: string; key: Key } & (
  | { op: 'get' }
  | ({ op: 'put'; value: Data; ttl?: Ttl } & Conditions)
  | ({ op: 'delete' } & Conditions)
  | ({ op: 'increment'; amount?: number | bigint | string; ttl?: Ttl } & Once)
);

export type BatchResult<O> =
  | AittaError
  | (O extends { op: 'get' } ? ReadResult : O extends { op: 'increment' } ? (O extends { amount: string } ? string : bigint) : WriteResult);

export interface BatchOptions extends ReadOptions {
  w?: Quorum;
  /** Applies all operations or none. The keys must be in one range of a strong bucket. */
  atomic?: boolean;
}

export interface ListOptions extends CallOptions {
  prefix?: Key;
  after?: Key;
  values?: boolean;
  strict?: boolean;
  /** The number of keys per request. The deadline applies to each request. */
  pageSize?: number;
}

export interface Entry {
  readonly key: Key;
  readonly etag?: string;
  readonly size?: number;
  /** The kind of an object with fields, such as `'map'`. */
  readonly kind?: string;
  readonly expires?: Date;
  readonly versions: Version[];
  /** Empty without the option `values`. */
  readonly values: Value[];
}

export interface WatchOptions extends CallOptions {
  prefix?: Key;
  /** `'now'` (the default), `'0'` to begin with every existing key, or a cursor. */
  since?: string;
  values?: boolean;
  /** A part of the feed, such as `'3/32'`. A cluster with more than 256 key ranges refuses a feed without it. */
  part?: string;
  /** The milliseconds without a line after which the feed moves to another node. Defaults to 35,000; heartbeats come every 15 s. */
  silence?: number;
}

export type FeedEvent =
  | ({ readonly type: 'change'; readonly deleted: boolean } & Entry)
  /** The position after all preceding changes, which `since` accepts. */
  | { readonly type: 'mark'; readonly cursor: string }
  /** The cursor has expired, and every existing key follows. Discard what earlier events have built. */
  | { readonly type: 'reset' };

/** Null or undefined means that nothing is written. */
type Replacement = Data | null | undefined | Promise<Data | null | undefined>;

/** A client serves any number of concurrent callers. It holds nothing between calls that would need to be closed. */
export class Client {
  /** @param urls the nodes, as an array or separated by commas; defaults to `AITTA_URL`, or else `http://127.0.0.1:8080` */
  constructor(urls?: string | readonly (string | URL)[], options?: ClientOptions);
  get(bucket: string, key: Key, options?: ReadOptions): Promise<ReadResult>;
  put(bucket: string, key: Key, value: Data, options?: WriteOptions): Promise<WriteResult>;
  delete(bucket: string, key: Key, options?: Omit<WriteOptions, 'ttl'>): Promise<WriteResult>;
  /**
   * Reads a key, merges its values and writes the result without losing a concurrent write. `merge` can run several times and see its
   * own result, so it must be idempotent.
   */
  update(bucket: string, key: Key, merge: (read: ReadResult) => Replacement, options?: UpdateOptions): Promise<ReadResult>;
  /** Changes a value in a strong bucket atomically. `change` runs again if another client wrote first. */
  compareAndUpdate(bucket: string, key: Key, change: (value: Value | undefined) => Replacement, options?: UpdateOptions): Promise<ReadResult>;
  /** Adds to a counter in a strong bucket exactly once, and returns the sum. Pass a string for decimal fractions. */
  increment(bucket: string, key: Key, amount?: number | bigint, options?: IncrementOptions): Promise<bigint>;
  increment(bucket: string, key: Key, amount: string, options?: IncrementOptions): Promise<string>;
  /** Sends up to 1000 operations. An operation that fails by itself is not retried, and has an error as its result. */
  batch<const O extends readonly Operation[]>(operations: O, options?: BatchOptions): Promise<{ -readonly [I in keyof O]: BatchResult<O[I]> }>;
  list(bucket: string, options?: ListOptions): AsyncGenerator<Entry, void, undefined>;
  /**
   * Yields each change at least once, from the first `mark` on. The deadline applies to opening the feed, which then resumes
   * after any temporary failure until the loop is left or the signal aborts.
   */
  watch(bucket: string, options?: WatchOptions): AsyncGenerator<FeedEvent, void, undefined>;
}

export class AittaError extends Error {
  /** Whether a write of the failed call was or might be applied. */
  readonly mayHaveTakenEffect: boolean;
  /** Whether the call failed because nodes were unavailable or overloaded. */
  readonly isTemporary: boolean;
}
/** No node responded in time. */
export class NoAnswerError extends AittaError {}
/** The response does not conform to Aitta's API, for example because it is a proxy's redirect. */
export class BadAnswerError extends AittaError {}
export class SiblingsError extends AittaError {}
export class RefusedError extends AittaError {
  readonly status: number;
  /** The problem type of the HTTP API, such as `'forbidden'`. */
  readonly type: string;
  readonly problem: Readonly<Record<string, unknown>>;
}
export class PreconditionFailedError extends RefusedError {}
export class QuorumNotMetError extends RefusedError {}
export class QuotaExceededError extends RefusedError {}
export class StrongBucketRequiredError extends RefusedError {}

export {};
