// Gives each node and zone a colour that stays the same while the page is open. Consecutive hues are
// a golden angle apart, which keeps them distinct for any number of nodes.

const GOLDEN = 137.508;
const FIRST = 235;

export class Palette {
  #hues = new Map();

  /** Assigns a colour to each name that does not have one yet. */
  learn(names) {
    for (const name of [...names].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))) {
      if (!this.#hues.has(name)) {
        this.#hues.set(name, (FIRST + this.#hues.size * GOLDEN) % 360);
      }
    }
  }

  /** Returns the value for the CSS property --hue, from which the style sheet derives a colour for the theme. */
  hue(name) {
    return (this.#hues.get(name) ?? 0).toFixed(1);
  }
}

export const nodes = new Palette();
export const zones = new Palette();
