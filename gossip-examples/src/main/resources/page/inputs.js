// Reads the inputs of an experiment as people type them, such as "1,5 s" and "10 %". The server has the upper limits.

const UNITS = { ms: 1, s: 1000, m: 60_000, min: 60_000, h: 3_600_000 };

/** Longest interval or latency, which is the virtual time after which a run ends. */
const LONGEST = UNITS.h;

/** The defaults of the options for models. Links omit these values. */
export const PLAIN = { partners: '1', 'loss-of': 'messages', 'failed-exchanges': '0', answers: '' };

/** An input that cannot be read. `field` is its name in the form. */
export class InputError extends Error {
  constructor(field, rule, text) {
    super(`${field.replace('-', ' ')} must be ${rule}; it ${text === '' ? 'is empty' : `was “${text}”`}.`);
    this.field = field;
  }
}

/** Returns NaN for anything but a number. A comma is a decimal point unless it separates thousands. */
function number(text) {
  if (/^[1-9]\d{0,2}(,\d{3})+(\.\d+)?$/.test(text)) {
    return Number(text.replaceAll(',', ''));
  }
  return /^(\d+([.,]\d+)?|\.\d+)$/.test(text) ? Number(text.replace(',', '.')) : NaN;
}

/** Removes the error of binary fractions, by which 1.1 s is not quite 1100 ms. */
const exact = value => Number(value.toPrecision(12));

// Each of the following functions returns the text for the server, or undefined if the input is not valid.

function count(text) {
  const value = number(text);
  return Number.isInteger(value) && value >= 1 && value < 1e9 ? String(value) : undefined;
}

function duration(text, shortest) {
  const [, digits, unit = 'ms'] = /^(.*?)\s*(ms|s|min|m|h)?$/.exec(text) ?? [];
  const millis = exact(number(digits) * UNITS[unit]);
  return Number.isInteger(millis) && millis >= shortest && millis <= LONGEST ? `${millis}ms` : undefined;
}

/** Reads one duration, or a range such as "10 ms..100 ms". */
function latency(text) {
  const ends = text.split('..').map(end => duration(end.trim(), 0));
  const isRange = ends.length === 2 && parseInt(ends[0]) <= parseInt(ends[1]);
  return ends.length === 1 ? ends[0] : isRange ? ends.join('..') : undefined;
}

function share(text) {
  const value = text.endsWith('%') ? exact(number(text.slice(0, -1).trim()) / 100) : number(text);
  return value < 1 ? value.toLocaleString('en', { maximumFractionDigits: 20 }) : undefined;
}

const oneOf = (...words) => ({ read: text => words.find(word => word === text), rule: `one of ${words.join(', ')}` });

const COUNT = { read: count, rule: 'a whole number of 1 or more, with at most nine digits' };
const SHARE = { read: share, rule: 'at least 0 % and less than 100 %, written as 10 % or 0.1' };

/**
 * The fields in the order of the form. One has no effect if `applies` is false for the inputs before it. It is then left
 * out, unless it has a `fixed` value.
 */
const FIELDS = {
  nodes: COUNT,
  runs: COUNT,
  mode: oneOf('sync', 'async'),
  dissemination: { ...oneOf('auto', 'rumor', 'direct', 'tree', 'flood'), applies: read => read.get('mode') === 'sync' },
  fanout: { ...COUNT, applies: read => read.get('dissemination') === 'rumor' },
  interval: {
    read: text => duration(text, 1),
    rule: '1 ms to 1 h in whole milliseconds, such as 200 ms or 1.5 s',
    applies: read => read.get('mode') === 'async' || read.get('dissemination') === 'rumor',
    fixed: '1000ms', // The only rounds of the other strategies are those that repair lost pushes.
  },
  latency: { read: latency, rule: '0 ms to 1 h in whole milliseconds, such as 20 ms' },
  loss: SHARE,
  seed: { read: text => /^-?\d{1,18}$/.exec(text)?.[0], rule: 'a whole number with at most 18 digits' },
  partners: { ...COUNT, applies: read => read.get('mode') === 'async' },
  'loss-of': { ...oneOf('messages', 'exchanges'), applies: read => read.get('loss') !== '0' },
  'failed-exchanges': SHARE,
  answers: { read: text => text === '' ? '' : count(text), rule: `empty, or ${COUNT.rule}` },
};

/**
 * Returns the inputs as the server and links have them. Throws an InputError for the first that is not valid.
 *
 * @param textOf returns the text of a field by its name
 */
export function readInputs(textOf) {
  const inputs = new URLSearchParams();
  for (const [name, { read, rule, fixed, applies = () => true }] of Object.entries(FIELDS)) {
    if (applies(inputs)) {
      const text = textOf(name).trim();
      const value = read(text);
      if (value === undefined) {
        throw new InputError(name, rule, text);
      }
      if (value !== PLAIN[name]) {
        inputs.set(name, value);
      }
    } else if (fixed) {
      inputs.set(name, fixed);
    }
  }
  return inputs;
}

/**
 * Returns the names of the fields that have no effect, given the others. Texts need not be valid.
 *
 * @param textOf returns the text of a field by its name
 */
export function idleFields(textOf) {
  const inputs = new Map();
  for (const [name, { read, applies = () => true }] of Object.entries(FIELDS)) {
    if (applies(inputs)) {
      inputs.set(name, read(textOf(name).trim()));
    }
  }
  return Object.keys(FIELDS).filter(name => !inputs.has(name));
}
