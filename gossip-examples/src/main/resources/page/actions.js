// Handles the forms: each button sends one action to the server, and the form shows the answer.
import { list, write } from './text.js';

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
    select.dispatchEvent(new Event('change'));
  }
}

/** Updates the forms with the current nodes and settings, and hides them if actions are not allowed. */
export function follow(frame) {
  for (const id of ['commands', 'write']) {
    document.getElementById(id).hidden = !frame.open;
  }
  if (frame.open && frame.nodes.every(node => node.state === 'gone')) {
    document.getElementById('disturb').open = true;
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
  showKind(frame.topics.find(topic => topic.name === topics.value)?.merges ?? false);
  write(document.getElementById('mode-now'), modesOf(frame.nodes, topics.value));
}

/** Adapts the form for writing to a counter, which is added to and cannot be removed, or to a topic of values. */
function showKind(isCounter) {
  write(document.getElementById('operator'), isCounter ? '+=' : '=');
  write(document.querySelector('#write button[value="put"]'), isCounter ? 'Add' : 'Write');
  document.querySelector('#write button[value="remove"]').disabled = isCounter;
}

function modesOf(nodes, topic) {
  const [sync, async] = ['sync', 'async'].map(mode => nodes.filter(node => node.modes?.[topic] === mode).map(node => node.name));
  if (sync.length > 0 && async.length > 0) {
    return `${topic} is in sync mode on ${list(sync)}, and in async mode on ${list(async)}.`;
  }
  return sync.length > 0 ? `${topic} is in sync mode: it pushes each update at once.`
    : async.length > 0 ? `${topic} is in async mode: it exchanges digests every second.` : '';
}

/** Shows a setting that another browser may have changed, unless the user is editing the field. */
function updateSelect(select, value) {
  if (document.activeElement !== select && select.value !== String(value)) {
    select.value = String(value);
  }
}
