// Handles the forms: each button sends one action to the server, and the form shows the answer.
import { write } from './text.js';

const topics = document.getElementById('topic');
const said = document.getElementById('said');

/** Announces a text to screen readers. */
export function say(text) {
  said.textContent = text;
}

/** Sends an action, and returns the server's description of the result. Throws an error with the reason if it fails. */
export async function act(action) {
  let response;
  try {
    response = await fetch('actions', {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify(action),
    });
  } catch {
    throw new Error('The server does not answer.');
  }
  const text = await response.text();
  if (!response.ok) {
    throw new Error(text);
  }
  return text;
}

async function answer(form, action) {
  const place = form.querySelector('.answer');
  try {
    place.textContent = await act(action);
    place.classList.remove('failed');
  } catch (failure) {
    place.textContent = failure.message;
    place.classList.add('failed');
  }
  say(place.textContent);
}

for (const form of document.querySelectorAll('form[data-acts]')) {
  form.addEventListener('submit', event => {
    event.preventDefault();
    const fields = Object.fromEntries(new FormData(form));
    answer(form, { ...fields, do: event.submitter.value, topic: topics.value });
  });
}

const network = document.getElementById('network');

for (const select of network.querySelectorAll('select')) {
  select.addEventListener('change', () =>
    answer(network, { do: 'network', [select.name]: select.value }));
}

/** Selects a node in all forms. */
export function choose(name) {
  for (const select of document.querySelectorAll('select[name="node"]')) {
    select.value = name;
  }
}

/** Updates the forms with the current nodes and settings, and hides them if actions are not allowed. */
export function follow(frame) {
  for (const form of document.querySelectorAll('form[data-acts]')) {
    form.hidden = !frame.open;
  }
  const names = frame.nodes.map(node => node.name);
  for (const select of document.querySelectorAll('select[name="node"]')) {
    if ([...select.options].map(option => option.value).join('\n') !== names.join('\n')) {
      const chosen = select.value;
      select.replaceChildren(...names.map(name => new Option(name, name)));
      select.value = names.includes(chosen) ? chosen : names[0] ?? '';
    }
  }
  if (frame.network) {
    updateSelect(network.latency, frame.network.latency);
    updateSelect(network.loss, frame.network.loss);
  }
  const topic = frame.topics.find(one => one.name === topics.value);
  const text = !topic ? ''
    : topic.mode === 'sync' ? `${topic.name} is in sync mode: it pushes each update at once.` : `${topic.name} is in async mode: it exchanges digests every second.`;
  write(document.getElementById('mode-now'), text);
}

/** Shows a setting that another browser may have changed, unless the user is editing the field. */
function updateSelect(select, value) {
  if (document.activeElement !== select && select.value !== String(value)) {
    select.value = String(value);
  }
}
