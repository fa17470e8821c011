// Assigns equal colours to equal values. The page always shows the value as text too.

/** Eight colours that colour-blind people can tell apart: those of Okabe and Ito, with grey for black. */
const NAMED = new Map(Object.entries({
  blue: '#0072b2', orange: '#e69f00', green: '#009e73', pink: '#cc79a7',
  sky: '#56b4e9', red: '#d55e00', yellow: '#f0e442', grey: '#8c8c8c',
}));
const PALETTE = [...NAMED.values()];
const REMEMBERED = 100;

/** The colour of each value, the last used one at the end. */
const used = new Map();

export function colourOf(value) {
  const colour = used.get(value) ?? NAMED.get(value) ?? free(value);
  used.delete(value);
  used.set(value, colour);
  if (used.size > REMEMBERED) {
    used.delete(used.keys().next().value);
  }
  return colour;
}

/** Picks a colour that no recent value has. The search starts at a hash of the value, so browsers tend to agree. */
function free(value) {
  const start = [...value].reduce((hash, letter) => (31 * hash + letter.codePointAt(0)) % 65521, 7) % PALETTE.length;
  const recent = [...used.values()].slice(1 - PALETTE.length);
  return [...PALETTE.slice(start), ...PALETTE.slice(0, start)].find(one => !recent.includes(one));
}
