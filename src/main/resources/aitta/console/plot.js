// A small line chart that spans its data, up to 15 minutes. For accessibility, the legend shows the latest
// values as text, and the arrow keys select earlier values.

import { h, put, s, say, set } from './dom.js';
import { bytes, clock, span } from './format.js';

const WIDTH = 480;
const HEIGHT = 150;
const LEFT = 4;
const RIGHT = 4;
const TOP = 16;
const BOTTOM = 18;
const MIN_SPAN_MILLIS = 5_000;
const MAX_SPAN_MILLIS = 15 * 60 * 1000;
const TICK_MILLIS = [5, 10, 15, 30, 60, 120, 300].map((seconds) => seconds * 1000);
const MOST_TICKS = 4;

/**
 * @param lines the names of the lines
 * @param format formats a value for display
 * @param level the tag name of the heading, such as h2
 */
export class Plot {
  #lines;
  #format;
  #series = [];
  #cursor = null;

  constructor(title, lines, format, level) {
    this.#lines = lines;
    this.#format = format;
    this.svg = s('svg', {
      viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', tabindex: 0, role: 'img',
      'aria-label': `${title}. Use the left and right arrow keys to select a time.`,
    });
    this.values = lines.map(() => h('span', { class: 'value' }, '–'));
    this.top = h('span', { class: 'top', 'aria-hidden': 'true' });
    this.ticks = Array.from({ length: MOST_TICKS }, () => h('span', { class: 'tick', 'aria-hidden': 'true' }));
    this.time = h('span', { class: 'time', 'aria-hidden': 'true' });
    const legend = h('ul', { class: 'legend' }, lines.map((line, index) =>
      h('li', { class: `line-${index}` }, h('span', { class: 'key', 'aria-hidden': 'true' }), `${line} `, this.values[index])));
    this.element = h('figure', { class: 'plot' },
      h('figcaption', {}, h(level, { class: 'plot-title' }, title), this.time),
      h('div', { class: 'canvas' }, this.svg, this.top, this.ticks),
      legend);
    this.svg.addEventListener('pointermove', (event) => this.#point(event));
    this.svg.addEventListener('pointerleave', () => this.#move(null));
    this.svg.addEventListener('blur', () => this.#move(null));
    this.svg.addEventListener('keydown', (event) => this.#key(event));
  }

  /** @param series for each line, its points {at, value} in chronological order; NaN leaves a gap */
  show(series) {
    this.#series = series;
    this.#paint();
  }

  #times() {
    return this.#series[0]?.map((point) => point.at) ?? [];
  }

  /** Returns the start, end and length of the time axis, in milliseconds. */
  #axis() {
    const times = this.#times();
    const to = times.at(-1) ?? Date.now();
    const length = Math.min(MAX_SPAN_MILLIS, Math.max(MIN_SPAN_MILLIS, to - (times[0] ?? to)));
    return { from: to - length, to, length };
  }

  #paint() {
    const { from, to, length } = this.#axis();
    const values = this.#series.flatMap((line) => line.map((point) => point.value)).filter(Number.isFinite);
    const most = ceiling(Math.max(0, ...values), this.#format === bytes);
    const x = (at) => LEFT + ((at - from) / length) * (WIDTH - LEFT - RIGHT);
    const y = (value) => HEIGHT - BOTTOM - (value / most) * (HEIGHT - TOP - BOTTOM);
    const grid = [0, 0.5, 1].map((part) =>
      s('line', { class: 'grid', x1: 0, x2: WIDTH, y1: y(most * part), y2: y(most * part) }));
    const step = TICK_MILLIS.find((millis) => length / millis <= MOST_TICKS);
    this.ticks.forEach((tick, index) => {
      const at = (Math.floor(to / step) - index) * step;
      const part = x(at) / WIDTH;
      tick.hidden = values.length === 0 || part < 0.08 || part > 0.92; // A label at the edge would stick out.
      if (!tick.hidden) {
        tick.style.setProperty('left', `${part * 100}%`);
        say(tick, step < 60_000 ? clock(at) : clock(at).slice(0, 5));
        grid.push(s('line', { class: 'grid', x1: x(at), x2: x(at), y1: TOP, y2: HEIGHT - BOTTOM }));
      }
    });
    const lines = this.#series.map((points, index) =>
      s('path', { class: `stroke line-${index}`, d: path(points.filter((point) => point.at >= from), x, y) }));
    const at = this.#cursor === null ? null : this.#times()[this.#cursor];
    const cursor = at ? s('line', { class: 'cursor', x1: x(at), x2: x(at), y1: 0, y2: HEIGHT - BOTTOM }) : [];
    put(this.svg, grid, lines, cursor);
    say(this.top, values.length === 0 ? 'no data yet' : this.#format(most));
    say(this.time, at ? clock(at) : values.length === 0 ? '' : `last ${span(length / 1000)}`);
    this.#lines.forEach((unused, index) => {
      const line = this.#series[index] ?? [];
      const point = this.#cursor === null ? line.at(-1) : line[this.#cursor];
      say(this.values[index], point && Number.isFinite(point.value) ? this.#format(point.value) : '–');
    });
  }

  #point(event) {
    const box = this.svg.getBoundingClientRect();
    const { from, length } = this.#axis();
    const at = from + ((event.clientX - box.left) / box.width) * length;
    const times = this.#times();
    let best = null;
    times.forEach((time, index) => {
      if (best === null || Math.abs(time - at) < Math.abs(times[best] - at)) {
        best = index;
      }
    });
    this.#move(best);
  }

  #key(event) {
    const last = this.#times().length - 1;
    const here = this.#cursor ?? last;
    const next = { ArrowLeft: here - 1, ArrowRight: here + 1, Home: 0, End: last, Escape: null }[event.key];
    if (next === undefined || last < 0) {
      return;
    }
    event.preventDefault();
    this.#move(next === null ? null : Math.min(last, Math.max(0, next)));
    const readings = this.#lines.map((line, index) => `${line} ${this.values[index].textContent}`);
    set(this.svg, 'aria-label', `${this.time.textContent}: ${readings.join(', ')}`);
  }

  #move(cursor) {
    if (cursor !== this.#cursor) {
      this.#cursor = cursor;
      this.#paint();
    }
  }
}

function path(points, x, y) {
  let drawn = '';
  let pen = false;
  points.forEach((point, index) => {
    if (!Number.isFinite(point.value)) {
      pen = false;
      return;
    }
    const alone = !pen && !Number.isFinite(points[index + 1]?.value);
    drawn += `${pen ? 'L' : 'M'}${x(point.at).toFixed(1)} ${y(point.value).toFixed(1)}${alone ? 'h1' : ''}`;
    pen = true;
  });
  return drawn;
}

/** Rounds a value up to the maximum of the y axis: one of 1, 2, 5, 10, 20 …, or a power of two if `binary`. */
export function ceiling(value, binary = false) {
  if (!(value > 0)) {
    return 1;
  }
  if (binary) {
    return 2 ** Math.ceil(Math.log2(value));
  }
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].map((step) => step * power).find((step) => step >= value * 0.999) ?? 10 * power;
}
