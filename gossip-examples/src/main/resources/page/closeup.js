// The details of one node: its members, entries and counters. They are fetched once a second while they are shown.

const PACE = 1000;

const panel = document.getElementById('closeup');
const topics = document.getElementById('topic');

/** The content of each list, as JSON. */
const filled = new Map();

let shown;

/** Shows this node, or none if it is shown already. */
export async function toggle(name) {
  shown = shown === name ? undefined : name;
  panel.hidden = shown === undefined;
  await refresh();
  if (shown === name) {
    panel.scrollIntoView({ block: 'nearest' });
  }
}

async function refresh() {
  const name = shown;
  if (name === undefined) {
    return;
  }
  try {
    const response = await fetch(`nodes/${encodeURIComponent(name)}?topic=${encodeURIComponent(topics.value)}`);
    const closeup = response.ok ? await response.json() : {};
    if (name === shown) {
      panel.querySelector('h4').textContent = response.ok ? name : `${name} does not run in this process`;
      document.getElementById('missing').textContent = closeup.missing ?? '';
      fill('members', closeup.members);
      fill('entries', closeup.entries);
      document.getElementById('omitted').textContent = closeup.omitted > 0 ? `${closeup.omitted.toLocaleString('en')} more are not listed.` : '';
      fill('counters', closeup.counters);
    }
  } catch {
    // main.js already reports that the server does not answer.
  }
}

/** Leaves an unchanged list alone, so that a selection in it stays. */
function fill(id, values = {}) {
  const state = JSON.stringify(values);
  if (filled.get(id) === state) {
    return;
  }
  filled.set(id, state);
  document.getElementById(id).replaceChildren(...Object.entries(values).flatMap(([name, value]) => {
    const term = document.createElement('dt');
    term.textContent = name;
    const description = document.createElement('dd');
    description.textContent = typeof value === 'number' ? value.toLocaleString('en') : value;
    return [term, description];
  }));
}

setInterval(refresh, PACE);
topics.addEventListener('change', refresh);
