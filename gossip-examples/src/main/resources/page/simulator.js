// Runs experiments on the server. The URL holds their inputs, so a link reproduces the results.
import { drawing, figures } from './drawing.js';
import { InputError, PLAIN, idleFields, readInputs } from './inputs.js';

/** False on the page of a node, whose process must not run simulations. */
export const hasSimulator = document.querySelector('meta[name="gossip-simulator"]').content === 'true';

const form = document.getElementById('experiment');
const run = document.getElementById('run');
const cancel = document.getElementById('cancel');
const keep = document.getElementById('keep');
const progress = document.getElementById('progress');
const status = document.getElementById('status');
const failure = document.getElementById('failure');
const clear = document.getElementById('clear');

/** Largest number of results in one chart. */
const MAX_RESULTS = 4;

const models = document.getElementById('models');

/** The texts of the form before the first input. They apply to fields that a link omits. */
const DEFAULTS = new FormData(form);

/** The key under which the texts of the form are kept for a reload. */
const SAVED = 'experiment';

/** The experiments that run if the URL has no inputs: both modes with their defaults. */
const EXAMPLES = ['mode=sync', 'mode=async'].map(query => new URLSearchParams(query));

let running;

/** The latest experiment, and those kept for comparison. Each has its inputs and a result. */
let shown;
let kept = [];

/** Whether the examples are shown. The user's first experiment replaces them. */
let isExample = false;

export function prepare() {
  form.addEventListener('submit', event => {
    event.preventDefault();
    const inputs = inputsOf(formTexts());
    if (inputs) {
      kept = isExample ? [] : kept;
      isExample = false;
      begin(inputs);
    }
  });
  // These buttons disable themselves, so they pass the focus on.
  cancel.addEventListener('click', () => {
    end();
    status.textContent = 'Cancelled.';
    run.focus();
  });
  keep.addEventListener('click', () => {
    isExample = false;
    kept.push(shown);
    show();
    run.focus();
  });
  clear.addEventListener('click', () => {
    kept = [];
    show();
    run.focus();
  });
  form.addEventListener('input', disableIdleFields);
  disableIdleFields();
  window.addEventListener('hashchange', follow);
  window.addEventListener('pagehide', () => sessionStorage.setItem(SAVED, formTexts()));
  follow();
  if (performance.getEntriesByType('navigation')[0]?.type === 'reload') {
    fill(new URLSearchParams(sessionStorage.getItem(SAVED) ?? ''));
  }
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
  for (const texts of query ? linked(new URLSearchParams(query)) : EXAMPLES) {
    const inputs = inputsOf(texts);
    kept = [...results];
    if (!inputs || !await begin(inputs)) {
      return;
    }
    results.push(shown);
  }
}

/** Returns the experiments in a URL, and fills in the form with the last one. */
function linked(address) {
  form.reset();
  fill(address);
  return [...address.getAll('beside').slice(1 - MAX_RESULTS).map(beside => new URLSearchParams(beside)), address];
}

function fill(texts) {
  for (const [name, text] of texts) {
    if (DEFAULTS.has(name)) {
      form.elements[name].value = text;
    }
  }
  models.open ||= Object.keys(PLAIN).some(name => form.elements[name].value !== PLAIN[name]);
  disableIdleFields();
}

/** The texts of all fields. FormData would omit those that are disabled. */
function formTexts() {
  return new URLSearchParams([...DEFAULTS.keys()].map(name => [name, form.elements[name].value]));
}

function disableIdleFields() {
  const idle = idleFields(name => form.elements[name].value);
  for (const name of DEFAULTS.keys()) {
    form.elements[name].disabled = idle.includes(name);
  }
}

/** Returns the inputs for these texts of the fields. If one is not valid, shows why, and returns undefined. */
function inputsOf(texts) {
  form.querySelector('[aria-invalid]')?.removeAttribute('aria-invalid');
  try {
    return readInputs(name => texts.get(name) ?? DEFAULTS.get(name));
  } catch (wrong) {
    if (!(wrong instanceof InputError)) {
      throw wrong;
    }
    end();
    const field = form.elements[wrong.field];
    models.open ||= models.contains(field);
    field.ariaInvalid = 'true';
    field.focus();
    failure.textContent = wrong.message;
    return undefined;
  }
}

/** Runs an experiment. Resolves to true with its result, and to false if it fails or is cancelled. */
function begin(inputs) {
  end();
  failure.textContent = '';
  status.textContent = '';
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
      status.textContent = '';
      resolve(isDone);
    };
    running = finish;
    let begun;
    const fail = text => { finish(false); failure.textContent = text; };
    events.addEventListener('waiting', () => { failure.textContent = 'Another simulation is running. Yours comes next.'; });
    events.addEventListener('progress', event => {
      failure.textContent = '';
      begun ??= performance.now();
      status.textContent = progressOf(Number(event.data), Number(inputs.get('runs')), performance.now() - begun);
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

/** Says how many runs are done, and how long the others will take if that is a minute or more. */
function progressOf(done, runs, millis) {
  const minutes = done === 0 ? 0 : millis / done * (runs - done) / 60_000;
  return `${done} of ${runs} runs are done.`
    + (minutes < 1 ? '' : ` The others take about ${Math.round(minutes)} min. For an earlier result, choose fewer runs.`);
}

/** Cancels the running experiment: the server stops it when the connection closes. */
function end() {
  running?.(false);
}

/** Labels a result with the inputs in which it differs from the others, or with its main inputs if it is alone. */
function label(one, others) {
  const value = (result, name) => result.inputs.get(name) ?? PLAIN[name];
  const idle = idleFields(name => value(one, name) ?? '');
  const names = [...DEFAULTS.keys()].filter(name => !idle.includes(name)).filter(name => others.length > 0
    ? others.some(other => value(one, name) !== value(other, name))
    : ['nodes', 'mode', 'interval', 'loss'].includes(name));
  return names.map(name => `${name} ${value(one, name) || 'all'}`).join(', ') || 'the same again';
}

function show() {
  const all = [...kept.filter(one => one !== shown), shown];
  const address = new URLSearchParams(shown.inputs);
  all.slice(0, -1).forEach(one => address.append('beside', one.inputs));
  shown.address = address.toString();
  if (!isExample && location.hash.startsWith('#simulator')) {
    history.replaceState(null, '', `#simulator?${address}`);
  }
  const results = all.map(one => ({ label: label(one, all.filter(other => other !== one)), result: one.result }));
  const picture = drawing(results, document.getElementById('curve').clientWidth || innerWidth);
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
