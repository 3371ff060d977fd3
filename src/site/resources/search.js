// The search page. Book.java provides SECTIONS, the text of all pages, and the library Fuse.js.
// The query is kept in the address, so that the Back button returns to the results.

const MOST_RESULTS = 30;
const EXCERPT_CHARS = 200;
/** Starts every word with a space, so that "lease" finds "leases" but not "release". */
const spaced = (text) => ` ${text}`.replace(/[^\p{L}\p{N}]+/gu, ' ');
const options = {
  keys: [{ name: 'heading', weight: 2 }, 'page', 'text'], getFn: (section, [key]) => spaced(section[key]), ignoreLocation: true,
};
const exact = new Fuse(SECTIONS, { ...options, threshold: 0 });
const tolerant = new Fuse(SECTIONS, { ...options, threshold: 0.25 });
const [query, found, results] = ['query', 'found', 'results'].map((id) => document.getElementById(id));

function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

/** Returns the text around the first of `terms` that occurs in it, with all terms marked. */
function excerpt(text, terms) {
  const patterns = terms.map((term) => `(?<![a-z0-9])${term.replace(/\W/g, '\\$&')}`);
  const at = patterns.map((pattern) => text.search(new RegExp(pattern, 'i'))).find((index) => index >= 0) ?? 0;
  const from = text.lastIndexOf(' ', at - EXCERPT_CHARS / 4) + 1;
  const to = Math.max(from, at - EXCERPT_CHARS / 2) + EXCERPT_CHARS;
  const part = `${from > 0 ? '… ' : ''}${text.slice(from, to)}${to < text.length ? '…' : ''}`;
  return part.split(new RegExp(`(${patterns.join('|')})`, 'i')).map((piece, index) => (index % 2 ? element('mark', piece) : piece));
}

function search() {
  const phrase = query.value.trim();
  if (phrase === '') {
    found.textContent = 'Type a word, a setting or a command. Enter opens the first result, and the arrow keys select another.';
    results.replaceChildren();
    return;
  }
  const words = phrase.split(/\s+/);
  const anywhere = (term) => ({ $or: ['heading', 'page', 'text'].map((key) => ({ [key]: spaced(term) })) });
  // A section needs all words, and ranks higher if it has them as a phrase.
  const wanted = { $and: words.map((word) => ({ $or: [anywhere(word), anywhere(phrase)] })) };
  const matches = exact.search(wanted);
  const hits = matches.length > 0 ? matches : tolerant.search({ $and: words.map(anywhere) });
  hits.sort((one, other) => (one.item.page === 'Changelog') - (other.item.page === 'Changelog')); // History comes last.
  found.textContent = hits.length === 0 ? 'No section matches. Try fewer words.'
    : `${matches.length > 0 ? 'Matching' : 'No exact match. Similar'} sections: ${hits.length}.${hits.length > MOST_RESULTS ? ` The best ${MOST_RESULTS} are shown.` : ''}`;
  results.replaceChildren(...hits.slice(0, MOST_RESULTS).map(({ item: { href, page, heading, text } }) => {
    const link = element('a', page === heading ? page : `${page} › ${heading}`);
    link.href = href;
    return element('li', link, element('p', ...excerpt(text, [phrase, ...words])));
  }));
}

query.addEventListener('input', () => {
  history.replaceState(null, '', `#${new URLSearchParams({ q: query.value })}`);
  search();
});

document.querySelector('main').addEventListener('keydown', (event) => {
  const stops = [query, ...results.querySelectorAll('a')];
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step) {
    event.preventDefault();
    stops[stops.indexOf(event.target) + step]?.focus();
  } else if (event.key === 'Enter' && event.target === query) {
    stops[1]?.click();
  }
});

query.value ||= new URLSearchParams(location.hash.slice(1)).get('q') ?? '';
search();
