// Converts keys between raw bytes and percent-encoded text. The API's paths and JSON documents and the
// console's own URLs all use the encoded form.

const encoder = new TextEncoder();
const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const BARE = /[A-Za-z0-9\-._~]/;

/** Percent-encodes bytes as the API does: all but unreserved characters as upper-case %XX. */
export function encodeBytes(bytes) {
  let text = '';
  for (const byte of bytes) {
    const char = String.fromCharCode(byte);
    text += BARE.test(char) ? char : '%' + byte.toString(16).toUpperCase().padStart(2, '0');
  }
  return text;
}

export function encodeText(text) {
  return encodeBytes(encoder.encode(text));
}

/** Decodes percent-encoded text. Throws if a % is not followed by two hex digits. */
export function decodeBytes(encoded) {
  const bytes = [];
  const raw = encoder.encode(encoded);
  for (let i = 0; i < raw.length; i++) {
    if (raw[i] !== 0x25) {
      bytes.push(raw[i]);
      continue;
    }
    const hex = String.fromCharCode(raw[i + 1] ?? 0, raw[i + 2] ?? 0);
    if (!/^[0-9A-Fa-f]{2}$/.test(hex)) {
      throw new Error('A percent sign must be followed by two hexadecimal digits. To enter a literal percent sign, type %25.');
    }
    bytes.push(parseInt(hex, 16));
    i += 2;
  }
  return Uint8Array.from(bytes);
}

/** Decodes bytes as UTF-8. Returns null if they are not valid UTF-8. */
export function textOf(bytes) {
  try {
    return strict.decode(bytes);
  } catch {
    return null;
  }
}

/**
 * Formats a key for display. Characters that are invisible or change the direction of text become %XX,
 * and a percent sign becomes %25 where it would be ambiguous.
 */
export function show(encoded) {
  const text = textOf(decodeBytes(encoded));
  if (text === null) {
    return encoded;
  }
  return [...text].map((char, at, all) => {
    const edge = at === 0 || at === all.length - 1;
    const hidden = /[\p{C}\p{Zl}\p{Zp}]/u.test(char) || (/\p{Zs}/u.test(char) && (edge || char !== ' '));
    return hidden || (char === '%' && /^[0-9A-Fa-f]{2}$/.test(all.slice(at + 1, at + 3).join('')))
      ? [...encoder.encode(char)].map((b) => '%' + b.toString(16).toUpperCase().padStart(2, '0')).join('')
      : char;
  }).join('');
}

/** Formats a field name for display. Unlike a key, a field name may be empty. */
export function showField(encoded) {
  return encoded === '' ? '(empty name)' : show(encoded);
}

/**
 * Returns whether the key or field name is "." or "..". Browsers remove these segments from URL paths, even
 * when they are percent-encoded, so the console must access such a key through the batch endpoint.
 */
export function isFolded(path) {
  return path.split('/').some((name) => /^(\.|%2E){1,2}$/i.test(name));
}

/**
 * Returns the properties that identify a key, or one of its fields, in a batch operation.
 *
 * @param path the percent-encoded key, followed for a field by its kind and name: cart-17/map/apples
 */
export function named(bucket, path) {
  const [key, kind, field] = path.split('/');
  return { bucket, key, ...(kind && { [kind]: field }) };
}

export const BUCKET = /^[A-Za-z0-9_-][A-Za-z0-9._-]{0,127}$/;

/** Returns the console's URL for a bucket, key or field. */
export function href(bucket, encodedKey) {
  const base = `#/data/${encodeURIComponent(bucket)}`;
  return encodedKey === undefined ? base : `${base}/${encodedKey}`;
}

export function pathOf(bucket, encodedKey) {
  return `/v1/buckets/${encodeURIComponent(bucket)}/keys/${encodedKey}`;
}

export function toBase64(bytes) {
  let text = '';
  for (let i = 0; i < bytes.length; i += 0x8000) {
    text += String.fromCharCode(...bytes.subarray(i, i + 0x8000));
  }
  return btoa(text);
}

export function fromBase64(text) {
  return Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
}
