// Reads and writes a key or one of its fields. For a field, `key` has the form key/kind/name.
// A write carries the causal context of the versions that the user saw, so it replaces only those.

import { ApiError, ask, json, single } from './api.js';
import { fromBase64, isFolded, named, pathOf, toBase64 } from './keys.js';

/** How many bytes of a large value are fetched until the user asks for all of it. */
export const FIRST_BYTES = 1 << 20;

/**
 * @returns {kind: 'one', bytes, whole, size, contentType, …}, {kind: 'several', siblings, …} or
 *     {kind: 'missing', …}, each with the key's causal context; or {kind: 'fields', of, expires},
 *     where `of` is the kind of the object
 */
export async function read(bucket, key, whole = false) {
  if (isFolded(key)) {
    return fromBatch(await single({ op: 'get', ...named(bucket, key) }));
  }
  let answer;
  try {
    answer = await ask(pathOf(bucket, key), {
      headers: { Accept: 'application/json' }, fine: [300, 404], wait: 30_000,
    });
    if (answer.status === 404) {
      return missing(answer.headers.get('Aitta-Context'), await answer.json());
    }
    if (answer.status === 300) {
      return several(await answer.json(), answer.headers.get('Aitta-Context'), answer.headers.get('Aitta-Quorum'));
    }
    if (answer.headers.get('Aitta-Kind')) {
      return fieldsOf(await answer.json());
    }
    return await one(answer, whole);
  } catch (error) {
    // A browser rejects a body that does not match its Content-Encoding. A batch returns the stored bytes undecoded.
    if (error instanceof ApiError && error.status !== 0) {
      throw error;
    }
    return fromBatch(await single({ op: 'get', ...named(bucket, key) }));
  }
}

async function one(answer, whole) {
  const { headers } = answer;
  const [bytes, complete] = await body(answer, whole ? Infinity : FIRST_BYTES);
  const encoding = headers.get('Content-Encoding');
  const length = headers.get('Content-Length');
  return {
    kind: 'one',
    bytes,
    whole: complete,
    size: encoding === null && length !== null ? Number(length) : complete ? bytes.length : null,
    contentType: headers.get('Content-Type') ?? '',
    decodedFrom: encoding,
    etag: (headers.get('ETag') ?? '').replaceAll('"', ''),
    lastModified: headers.get('Last-Modified'),
    expires: headers.get('Aitta-Expires'),
    context: headers.get('Aitta-Context'),
    quorum: headers.get('Aitta-Quorum'),
  };
}

/** @returns up to `most` bytes, and whether the body is complete */
async function body(answer, most) {
  const reader = answer.body.getReader();
  const parts = [];
  let length = 0;
  for (;;) {
    const { done, value } = await reader.read();
    if (done) {
      return [joined(parts, length), true];
    }
    parts.push(value);
    length += value.length;
    if (length > most) {
      reader.cancel();
      return [joined(parts, length).subarray(0, most), false];
    }
  }
}

function joined(parts, length) {
  const all = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

function fromBatch(result) {
  if (result.status === 404) {
    return missing(result.context ?? null, null);
  }
  if (result.status === 300) {
    return several(result, result.context, null);
  }
  if (result.kind) {
    return fieldsOf(result);
  }
  const bytes = fromBase64(result.value ?? '');
  return {
    kind: 'one', bytes, whole: true, size: bytes.length, contentType: result.contentType ?? '',
    contentEncoding: result.contentEncoding, etag: result.etag, lastModified: result.lastModified,
    expires: result.expires ?? null, context: result.context, quorum: null,
  };
}

function fieldsOf({ kind, expires }) {
  return { kind: 'fields', of: kind, expires };
}

function missing(context, problem) {
  return { kind: 'missing', context, detail: problem?.detail };
}

function several({ siblings }, context, quorum) {
  return {
    kind: 'several',
    context,
    quorum,
    siblings: siblings.map((sibling) => ({
      ...sibling,
      deleted: sibling.deleted === true,
      bytes: sibling.deleted ? new Uint8Array() : fromBase64(sibling.value ?? ''),
    })),
  };
}

/** @param version bytes, contentType, contentEncoding and ttl; all but the bytes may be absent */
export async function write(bucket, key, version, context) {
  const { bytes, contentType, contentEncoding, ttl } = version;
  if (isFolded(key)) {
    await single({ op: 'put', ...named(bucket, key), value: toBase64(bytes), ...defined({ contentType, contentEncoding, ttl, context }) });
    return;
  }
  await ask(pathOf(bucket, key) + (ttl ? `?ttl=${encodeURIComponent(ttl)}` : ''), {
    method: 'PUT',
    body: bytes,
    wait: 30_000,
    headers: defined({ 'Content-Type': contentType, 'Content-Encoding': contentEncoding, 'Aitta-Context': context }),
  });
}

export async function remove(bucket, key, context) {
  if (isFolded(key)) {
    await single({ op: 'delete', ...named(bucket, key), ...defined({ context }) });
    return;
  }
  await ask(pathOf(bucket, key), { method: 'DELETE', headers: defined({ 'Aitta-Context': context }) });
}

/** Returns whether the bucket is strong. Only a strong bucket has fields, increments and touch. */
export async function isStrong(bucket) {
  return (await json(`/v1/buckets/${encodeURIComponent(bucket)}`)).consistency === 'strong';
}

/** Increments a counter in a strong bucket. */
export async function add(bucket, key, number) {
  if (isFolded(key)) {
    await single({ op: 'add', ...named(bucket, key), number });
    return;
  }
  await ask(`${pathOf(bucket, key)}/add?number=${encodeURIComponent(number)}`, { method: 'POST' });
}

/** Gives an object in a strong bucket a new time to live. */
export async function touch(bucket, key, ttl, seen) {
  if (isFolded(key)) {
    await write(bucket, key, { ...seen, ttl }, seen.context);
    return;
  }
  await ask(`${pathOf(bucket, key)}/touch?ttl=${encodeURIComponent(ttl)}`, { method: 'POST' });
}

/** Returns the remaining time to live, such as "90s", or undefined if the value does not expire. */
export function ttlLeft(expires, now = Date.now()) {
  return expires ? `${Math.max(1, Math.round((new Date(expires).getTime() - now) / 1000))}s` : undefined;
}

function defined(fields) {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined && value !== null && value !== ''));
}
