// Refreshes a page when its data changes, by following the bucket's change feed or by polling.

import { ask, refused } from './api.js';

/** How long to keep refreshing after a change. The feed can report a change before reads and listings return it. */
const LAG_MILLIS = 3_000;

const FIRST_MILLIS = 100;
const NEXT_MILLIS = 1_000;
const MOST_MILLIS = 30_000;

/** Idle timeout of the feed connection. A node sends an empty line as a heartbeat every 15 s. */
const SILENCE_MILLIS = 40_000;

const sleep = (millis) => new Promise((done) => setTimeout(done, millis));

/**
 * Calls `refresh` repeatedly for a few seconds after each change in a bucket. Calls never overlap.
 *
 * A hidden tab closes its feed and resumes it when it becomes visible, because browsers allow only a few
 * connections per host.
 *
 * @param prefix the percent-encoded prefix of the keys to watch
 * @param isShown returns whether a change affects the page
 * @returns a function that stops watching
 */
export function watch(bucket, prefix, refresh, isShown = () => true) {
  let ended = false;
  let since = 'now';
  let connection = new AbortController();
  let changed = 0;
  let refreshing = false;
  let stopPolling = () => {};

  async function keepUp() {
    changed = Date.now();
    if (refreshing) {
      return;
    }
    refreshing = true;
    for (let pause = FIRST_MILLIS; !ended && Date.now() < changed + LAG_MILLIS; pause = NEXT_MILLIS) {
      await sleep(pause);
      if (!ended) {
        await refresh();
      }
    }
    refreshing = false;
  }

  function take(line) {
    const feedLine = line ? JSON.parse(line) : {};
    if (feedLine.cursor) {
      if (since === 'now') {
        keepUp(); // Pick up changes made between loading the page and opening the feed.
      }
      since = feedLine.cursor;
    } else if (feedLine.key !== undefined && isShown(feedLine)) {
      keepUp();
    }
  }

  async function read() {
    connection = new AbortController();
    const { signal } = connection;
    const query = new URLSearchParams({ since, wait: '1h' });
    const answer = await ask(`/v1/buckets/${encodeURIComponent(bucket)}/changes?${query}${prefix ? `&prefix=${prefix}` : ''}`,
      { signal, headers: { Accept: 'application/x-ndjson' } });
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (;;) {
      const silence = setTimeout(() => connection.abort(), SILENCE_MILLIS);
      const { done, value } = await reader.read().finally(() => clearTimeout(silence));
      if (done) {
        return;
      }
      const lines = (rest + value).split('\n');
      rest = lines.pop();
      lines.forEach(take);
    }
  }

  async function follow() {
    let pause = NEXT_MILLIS;
    while (!ended) {
      if (!document.hidden && !refused()) {
        const begun = Date.now();
        try {
          await read();
        } catch (error) {
          if (error.status === 410) {
            since = 'now'; // The cursor has expired. Starting a new feed also refreshes the page.
          } else if (error.status >= 400 && error.status < 500 && error.status !== 429) {
            if (!ended && ![401, 403].includes(error.status)) {
              stopPolling = poll(refresh); // The feed was refused, for example because the ring has too many ranges.
            }
            return;
          }
        }
        pause = Date.now() - begun > MOST_MILLIS ? NEXT_MILLIS : Math.min(2 * pause, MOST_MILLIS);
      }
      await sleep(document.hidden ? NEXT_MILLIS : pause);
    }
  }

  const onVisibility = () => document.hidden && connection.abort();
  document.addEventListener('visibilitychange', onVisibility);
  follow();
  return () => {
    ended = true;
    stopPolling();
    document.removeEventListener('visibilitychange', onVisibility);
    connection.abort();
  };
}

/** Calls `refresh` every 5 s while the tab is visible. Returns a function that stops polling. */
export function poll(refresh) {
  const timer = setInterval(() => document.hidden || refused() || refresh(), 5_000);
  return () => clearInterval(timer);
}
