// Runs experiments on the server. The URL holds their inputs, so a link reproduces the results.
import { drawing, figures } from './drawing.js';

/** False on the page of a node, whose process must not run simulations. */
export const hasSimulator = document.querySelector('meta[name="gossip-simulator"]').content === 'true';

const form = document.getElementById('experiment');
const cancel = document.getElementById('cancel');
const keep = document.getElementById('keep');
const progress = document.getElementById('progress');
const failure = document.getElementById('failure');

const clear = document.getElementById('clear');

/** Largest number of results in one chart. */
const MAX_RESULTS = 4;

const UNITS = { ms: 1, s: 1000, m: 60_000 };

const models = document.getElementById('models');

/** The defaults of the options for models. Links omit these values. */
const PLAIN = { partners: '1', 'loss-of': 'messages', 'failed-exchanges': '0', answers: '' };

/** The experiments that run if the URL has no inputs: both modes with their defaults. */
const EXAMPLES = [
  { mode: 'sync', dissemination: 'auto' },
  { mode: 'async' },
].map(options => new URLSearchParams({ nodes: 30, runs: 100, interval: '1s', latency: '1ms', loss: 0, seed: 1, ...options }));

let running;

/** The latest experiment, and those kept for comparison. Each has its inputs and a result. */
let shown;
let kept = [];

/** Whether the examples are shown. The user's first experiment replaces them. */
let isExample = false;

export function prepare() {
  form.addEventListener('submit', event => {
    event.preventDefault();
    kept = isExample ? [] : kept;
    isExample = false;
    begin(inputs());
  });
  cancel.addEventListener('click', end);
  keep.addEventListener('click', () => {
    isExample = false;
    kept.push(shown);
    show();
  });
  clear.addEventListener('click', () => {
    kept = [];
    show();
  });
  window.addEventListener('hashchange', follow);
  follow();
}

/** Runs the experiments in the URL, or the examples if it has none. */
async function follow() {
  const [view, query] = location.hash.slice(1).split('?');
  if (view !== 'simulator' || (query ? query === shown?.address : shown || running)) {
    return;
  }
  isExample = !query;
  kept = [];
  const results = [];
  for (const experiment of query ? linked(new URLSearchParams(query)) : EXAMPLES) {
    kept = [...results];
    if (!await begin(experiment)) {
      return;
    }
    results.push(shown);
  }
}

/** Returns the experiments in a URL, and fills in the form with the last one. */
function linked(address) {
  const others = address.getAll('beside').slice(1 - MAX_RESULTS).map(beside => new URLSearchParams(beside));
  address.delete('beside');
  form.reset();
  form.elements.dissemination.value = 'rumor';
  for (const [name, value] of address) {
    if (form.elements[name]) {
      form.elements[name].value = value;
    }
  }
  models.open ||= Object.keys(PLAIN).some(name => address.has(name));
  return [...others, inputs()];
}

/** Reads the form, and normalizes inputs such as "1,5 s", "200" and "10 %". */
function inputs() {
  const fields = new URLSearchParams(new FormData(form));
  for (const name of ['interval', 'latency']) {
    const [, number, unit] = /^([\d.]+)(ms|s|m)?$/.exec(plain(fields.get(name))) ?? [];
    if (number) {
      fields.set(name, `${Math.round(number * UNITS[unit ?? 'ms'])}ms`);
    }
  }
  for (const name of ['loss', 'failed-exchanges']) {
    const share = plain(fields.get(name));
    fields.set(name, share.endsWith('%') ? parseFloat(share) / 100 : share);
  }
  if (fields.get('mode') === 'async') {
    fields.delete('dissemination');
  } else {
    fields.delete('partners');
    if (fields.get('dissemination') !== 'rumor') {
      fields.delete('fanout');
    }
  }
  if (Number(fields.get('loss')) === 0) {
    fields.delete('loss-of');
  }
  Object.keys(PLAIN).filter(name => fields.get(name) === PLAIN[name]).forEach(name => fields.delete(name));
  return fields;
}

function plain(text) {
  return text.replace(/\s/g, '').replace(',', '.');
}

/** Runs an experiment. Resolves to true with its result, and to false if it fails or is cancelled. */
function begin(inputs) {
  end();
  failure.textContent = '';
  cancel.disabled = false;
  progress.hidden = false;
  progress.removeAttribute('value');
  return new Promise(resolve => {
    const events = new EventSource(`simulation?${inputs}`);
    const finish = isDone => {
      events.close();
      running = undefined;
      cancel.disabled = true;
      progress.hidden = true;
      resolve(isDone);
    };
    running = finish;
    const fail = text => { finish(false); failure.textContent = text; };
    events.addEventListener('waiting', () => { failure.textContent = 'Another simulation is running. Yours comes next.'; });
    events.addEventListener('progress', event => {
      failure.textContent = '';
      progress.value = event.data / inputs.get('runs');
    });
    events.addEventListener('result', event => {
      failure.textContent = '';
      shown = { inputs, text: event.data, result: JSON.parse(event.data) };
      finish(true);
      show();
    });
    events.addEventListener('failure', event => fail(event.data));
    events.onerror = () => fail('The server does not answer.');
  });
}

/** Cancels the running experiment: the server stops it when the connection closes. */
function end() {
  running?.(false);
}

/** Labels a result with the inputs in which it differs from the others, or with its main inputs if it is alone. */
function label(one, others) {
  const value = (result, name) => result.inputs.get(name) ?? PLAIN[name];
  const names = [...new Set([...one.inputs.keys(), ...Object.keys(PLAIN)])].filter(name => others.length > 0
    ? others.some(other => value(one, name) !== value(other, name))
    : ['nodes', 'mode', 'interval', 'loss'].includes(name));
  return names.map(name => `${name} ${value(one, name) || 'all'}`).join(', ') || 'the same again';
}

function show() {
  const all = [...kept.filter(one => one !== shown), shown];
  const address = new URLSearchParams(shown.inputs);
  all.slice(0, -1).forEach(one => address.append('beside', one.inputs));
  shown.address = address.toString();
  if (location.hash.startsWith('#simulator')) {
    history.replaceState(null, '', `#simulator?${address}`);
  }
  const results = all.map(one => ({ label: label(one, all.filter(other => other !== one)), result: one.result }));
  const picture = drawing(results);
  document.getElementById('curve').replaceChildren(
    document.importNode(new DOMParser().parseFromString(picture, 'image/svg+xml').documentElement, true));
  document.querySelector('#figures thead').replaceChildren(row(['', ...results.map(one => one.label)], 'col'));
  document.querySelector('#figures tbody').replaceChildren(...figures(results).map(texts => row(texts, 'row')));
  offer('json', shown.text, 'application/json');
  offer('csv', csv(results), 'text/csv');
  offer('svg', picture, 'image/svg+xml');
  document.getElementById('downloads').hidden = false;
  keep.disabled = kept.includes(shown) || kept.length >= MAX_RESULTS - 1;
  clear.disabled = kept.length === 0;
}

/** @param heads 'col' makes all cells column headers; 'row' makes the first cell a row header */
function row(texts, heads) {
  const made = document.createElement('tr');
  made.append(...texts.map((text, place) => {
    const isHead = text !== '' && (heads === 'col' || place === 0);
    const cell = document.createElement(isHead ? 'th' : 'td');
    if (isHead) {
      cell.scope = heads;
    } else {
      cell.className = 'number';
    }
    cell.textContent = text;
    return cell;
  }));
  return made;
}

function csv(results) {
  const lines = results.flatMap(({ label, result }) => result.bands.map((band, place) =>
    [`"${label}"`, band.t, result.curve[place].coverage, band.p5, band.p50, band.p95].join()));
  return ['experiment,millis,mean,p5,p50,p95', ...lines, ''].join('\n');
}

function offer(id, text, type) {
  const link = document.getElementById(id);
  URL.revokeObjectURL(link.href);
  link.href = URL.createObjectURL(new Blob([text], { type }));
}
