// Keys, values and the results of reads, and their encodings in the HTTP API.
import { SiblingsError } from './errors.js';

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function toBytes(data, what) {
  if (data instanceof Uint8Array) return data;
  if (typeof data !== 'string') throw new TypeError(`${what} must be a string or a Uint8Array`);
  // TextEncoder would replace a lone surrogate, so that different strings became equal.
  if (/\p{Surrogate}/u.test(data)) throw new TypeError(`${what} has a lone surrogate, which UTF-8 cannot encode; pass a Uint8Array`);
  return new TextEncoder().encode(data);
}

const toBinary = (bytes) => Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
const fromBinary = (text) => Uint8Array.from(text, (character) => character.charCodeAt(0));

export const toBase64 = (bytes) => btoa(toBinary(bytes));

export function encodeKey(key) {
  return toBinary(toBytes(key, 'a key')).replace(/[^\w.~-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

/** Returns a string, or the bytes if they are not UTF-8. */
export function decodeKey(encoded) {
  const bytes = fromBinary(encoded.replace(/%(..)/g, (_, hex) => String.fromCharCode(parseInt(hex, 16))));
  try {
    return UTF8.decode(bytes);
  } catch {
    return bytes;
  }
}

export class Value {
  constructor(data, contentType = typeof data === 'string' ? 'text/plain; charset=utf-8' : 'application/octet-stream', contentEncoding) {
    this.bytes = toBytes(data, 'a value that is not made by Value.json()');
    this.contentType = contentType;
    this.contentEncoding = contentEncoding;
  }

  static json(object) {
    return new Value(JSON.stringify(object), 'application/json');
  }

  text() {
    return UTF8.decode(this.bytes);
  }

  json() {
    return JSON.parse(this.text());
  }
}

export const toValue = (data) => (data instanceof Value ? data : new Value(data));

const areEqual = (a, b) =>
  a.contentType === b.contentType &&
  a.contentEncoding === b.contentEncoding &&
  a.bytes.length === b.bytes.length &&
  a.bytes.every((byte, index) => byte === b.bytes[index]);

const distinctValues = (versions) =>
  versions
    .flatMap((version) => version.value ?? [])
    .filter((value, index, all) => all.findIndex((other) => areEqual(value, other)) === index);

class ReadResult {
  constructor(versions, context) {
    this.versions = versions;
    this.context = context;
    this.values = distinctValues(versions);
    this.hasDelete = versions.some((version) => version.deleted);
  }

  single() {
    return this.values[0];
  }
}

export class Missing extends ReadResult {
  type = 'missing';
}

export class Found extends ReadResult {
  type = 'found';
  value = this.values[0];
  etag = this.versions[0].etag;
  expires = expiryOf(this);
}

export class Siblings extends ReadResult {
  type = 'siblings';

  single() {
    throw new SiblingsError(`the key has ${this.versions.length} concurrent versions; merge its values with update()`);
  }
}

/** Versions with equal content, which a retry can leave, count as one. */
export function toReadResult(versions, context) {
  if (versions.every((version) => version.deleted)) return new Missing([], context);
  const agree = versions.every((version) => !version.deleted && areEqual(version.value, versions[0].value));
  return new (agree ? Found : Siblings)(versions, context);
}

/** Returns when the last live version expires, or undefined if it never does. */
export function expiryOf({ versions }) {
  const last = Math.max(...versions.filter((version) => !version.deleted).map((version) => version.expires ?? Infinity));
  return Number.isFinite(last) ? new Date(last) : undefined;
}

export const toDate = (text) => (text ? new Date(text) : undefined);

/** Parses the versions in a 300 response, a result of a batch, an entry of a listing or a change. */
export function versionsOf(document) {
  return (document.siblings ?? [document]).map(({ value, contentType, contentEncoding, deleted, etag, lastModified, expires }) => ({
    value: value === undefined ? undefined : new Value(fromBinary(atob(value)), contentType, contentEncoding),
    deleted: deleted === true,
    etag,
    lastModified: toDate(lastModified),
    expires: toDate(expires),
  }));
}

/** Parses an entry of a listing or a change. */
export function toEntry(document) {
  const { key, etag, size, kind, expires } = document;
  const versions = versionsOf(document);
  return { key: decodeKey(key), etag, size, kind, expires: toDate(expires), versions, values: distinctValues(versions) };
}
