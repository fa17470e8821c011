// How names and times are written on the page.

/** The names of these nodes, or their number if there are more than `most`. */
export function list(names, most = 4) {
  return names.length > most ? `${names.length} nodes`
    : names.length < 2 ? names.join('')
      : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/** Number of characters of a key or value in a sentence. */
const SHORT = 40;

const segmenter = new Intl.Segmenter('en');

/** Cuts a long key or value after a whole character, for use in a sentence. */
export function short(text) {
  const cut = text.length <= SHORT ? undefined : characterAt(text, SHORT);
  return cut ? `${text.slice(0, cut.index)}…` : text;
}

function characterAt(text, place) {
  let passed = 0;
  for (const character of segmenter.segment(text)) {
    if (passed++ === place) {
      return character;
    }
  }
  return undefined;
}

/** The text for a value, which is null or undefined if the key is absent. */
export function textOf(value) {
  return value === '' ? '(empty)' : value ?? 'no value';
}

export const NO_NODE = 'No node is up. Choose a node under “Disturb”, and click “Start again”.';

export function duration(millis) {
  return millis < 9.95 ? `${millis.toFixed(1)} ms`
    : millis < 1000 ? `${millis.toFixed(0)} ms`
      : `${(millis / 1000).toFixed(1)} s`;
}

/** Changes the text of an element only if it differs, so that screen readers and selections are not disturbed. */
export function write(place, text) {
  if (place.textContent !== text) {
    place.textContent = text;
  }
}
