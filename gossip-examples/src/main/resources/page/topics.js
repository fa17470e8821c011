// Fills the tables of topics and nodes, and the figures at the top of the page.
import { list } from './text.js';
import { statesOf } from './view.js';

const body = document.querySelector('#topics tbody');
const rows = document.querySelector('#table tbody');
const traffic = document.getElementById('traffic');
const rate = document.getElementById('rate');

/** Shortest period over which a rate is computed, in milliseconds. */
const SPAN = 1000;

let last;

export function show(frame, view) {
  body.replaceChildren(...frame.topics.map(topic => {
    const nodes = frame.nodes.filter(node => node.prints[topic.name] !== undefined);
    return row([
      topic.name,
      topic.mode ?? '',
      Math.max(0, ...nodes.map(node => node.keys[topic.name] ?? 0)).toLocaleString('en'),
      agreementOf(topic, frame, view),
      millis(view.hasRemote ? undefined : topic.p50),
      millis(view.hasRemote ? undefined : topic.p99),
      millis(topic.window),
      topic.stale === undefined ? '' : `${(100 * topic.stale).toFixed(0)} %`,
    ]);
  }));
  rows.replaceChildren(...frame.nodes.map((node, place) => {
    const { letter, arrival, isWriter, mode } = view.nodes[place];
    const delay = isWriter ? 'wrote it' : millis(arrival);
    const line = row([node.name, node.state, letter, node.keys[view.topic.name] ?? '', delay, mode ?? '']);
    line.dataset.node = node.name;
    return line;
  }));
  document.getElementById('agreeing').textContent = agreementOf(view.topic, frame, view);
  document.getElementById('travel').textContent = view.topic.mode ?? '–';
  const senders = view.hasRemote ? list(frame.nodes.filter(node => node.isLocal).map(node => node.name)) : '';
  document.getElementById('senders').textContent = `sent by ${senders || 'all nodes'}`;
  showTraffic(frame.traffic, senders || 'all nodes together');
}

/** How many nodes hold the same. The fingerprints of members in other processes are unknown, so the node counts them. */
function agreementOf({ name, agreement }, { nodes }, { hasRemote }) {
  if (hasRemote || !name) {
    return agreement ? `${agreement.holding} of ${agreement.members}` : '–';
  }
  const counts = [...statesOf(nodes, name).values()];
  return `${Math.max(0, ...counts)} of ${counts.reduce((one, other) => one + other, 0)}`;
}

function millis(value) {
  return value ? `${value.toFixed(1)} ms` : '';
}

function row(texts) {
  const made = document.createElement('tr');
  made.append(...texts.map(text => {
    const cell = document.createElement('td');
    cell.textContent = text;
    return cell;
  }));
  return made;
}

/** Shows the rates of messages and bytes. Recordings contain no traffic. */
function showTraffic(now, senders) {
  if (!now) {
    traffic.textContent = '';
    rate.textContent = '–';
    last = undefined;
    return;
  }
  const time = performance.now();
  // The totals fall when a node stops, since its meters are removed.
  if (!last || now.bytes < last.bytes || now.messages < last.messages) {
    last = { ...now, time };
  } else if (time - last.time >= SPAN) {
    const seconds = (time - last.time) / 1000;
    const messages = ((now.messages - last.messages) / seconds).toFixed(0);
    const kilobytes = ((now.bytes - last.bytes) / seconds / 1000).toFixed(1);
    rate.textContent = `${kilobytes} kB/s`;
    traffic.textContent = `Sent by ${senders}: ${messages} messages and ${kilobytes} kB a second.`;
    last = { ...now, time };
  }
}
