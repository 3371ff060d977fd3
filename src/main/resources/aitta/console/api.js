// Calls this node's API: adds the access token, applies a timeout, and turns failures into an ApiError
// whose message can be shown to the user.

const TOKEN = 'aitta-token';
const WAIT_MILLIS = 10_000;

/** A failed API call. `status` is 0 if no response arrived. */
export class ApiError extends Error {
  constructor(message, status, problem, requestId, answer) {
    super(message);
    this.status = status;
    this.problem = problem;
    this.requestId = requestId;
    this.answer = answer;
  }
}

export function token() {
  return sessionStorage.getItem(TOKEN);
}

/** Stores the access token until the tab is closed, or forgets it if `text` is empty. */
export function keepToken(text) {
  if (text) {
    sessionStorage.setItem(TOKEN, text);
  } else {
    sessionStorage.removeItem(TOKEN);
  }
  refusedWith = undefined;
}

// Polling does not resend a rejected token, because the node writes every attempt to its audit log.
let refusedWith;
let onRefused = () => {};

/** Sets the function to call when the node rejects the current token, or requires one and there is none. */
export function whenRefused(listener) {
  onRefused = listener;
}

/** Returns whether the node rejected the current token, or requires one and there is none. */
export function refused() {
  return refusedWith !== undefined && refusedWith === (token() ?? '');
}

/**
 * Sends a request. Returns the response if its status is 2xx or listed in `fine`, and otherwise throws an ApiError.
 *
 * @param options method, headers, body, wait (timeout in milliseconds), fine (other statuses to accept)
 */
export async function ask(path, options = {}) {
  const { fine = [], wait = WAIT_MILLIS, headers = {}, ...rest } = options;
  const sent = token();
  if (sent) {
    headers.Authorization = `Bearer ${sent}`;
  }
  let answer;
  try {
    answer = await fetch(path, {
      cache: 'no-store',
      credentials: 'omit',
      redirect: 'manual',
      signal: AbortSignal.timeout(wait),
      headers,
      ...rest,
    });
  } catch (failure) {
    const why = failure.name === 'TimeoutError' ? `did not respond within ${wait / 1000} s` : 'is not responding';
    throw new ApiError(`This node ${why}.`, 0);
  }
  if (answer.ok || fine.includes(answer.status)) {
    return answer;
  }
  throw await refusal(answer, sent);
}

async function refusal(answer, sent) {
  let problem = null;
  try {
    problem = await answer.json();
  } catch {
    // The body is not JSON, so the response probably came from a proxy.
  }
  // The response to a request from before a sign-in says nothing about the token that is now in use.
  if (answer.status === 401 && sent === token()) {
    refusedWith = sent ?? '';
    onRefused(Boolean(sent));
  }
  const message = problem?.detail ?? problem?.title ?? `The request failed with status ${answer.status}.`;
  return new ApiError(message, answer.status, problem, answer.headers.get('X-Request-Id'), answer);
}

export async function json(path, options) {
  return (await ask(path, options)).json();
}

/** Sends one operation as a batch, for keys that a browser cannot put into a path. */
export async function single(operation) {
  const answer = await json('/v1/batch', {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ operations: [operation] }),
  });
  const result = answer.results[0];
  if (result.status >= 400 && result.status !== 404) {
    throw new ApiError(result.problem?.detail ?? `The request failed with status ${result.status}.`, result.status, result.problem);
  }
  return result;
}

/** Returns a message that says what failed and what the user can do. */
export function explain(error) {
  const hint = {
    0: 'Check that the node is running and that your browser can reach it.',
    401: 'Sign in with a token.',
    403: 'Sign in with a token that has the required role.',
    429: 'The node is overloaded. Try again in a moment.',
    503: 'Too few replicas are available, or the node is still starting. Try again in a moment.',
  }[error.status];
  const id = error.requestId ? ` (request ${error.requestId})` : '';
  const text = `${error.message}${id}`;
  return hint ? `${text.replace(/\.?$/, '.')} ${hint}` : text;
}
