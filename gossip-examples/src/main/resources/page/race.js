// Shows how long the same write takes in a topic in sync mode, and in one in async mode.
import { write as writeText } from './text.js';

const KEY = 'race';

const lanes = document.getElementById('lanes');
const writer = document.querySelector('#race select');

let drawn = '';
let nodes = [];

writer.addEventListener('change', showModes);

/** Names the modes in which the next click would write. */
function showModes() {
  const { flags, telemetry } = nodes.find(node => node.name === writer.value)?.modes ?? {};
  writeText(document.getElementById('race-modes'), !flags ? ''
    : flags === telemetry ? `On ${writer.value}, both are in ${flags} mode. Switch one to compare the modes.`
      : `On ${writer.value}, flags is in ${flags} mode, and telemetry in ${telemetry} mode.`);
}

export function follow(frame) {
  nodes = frame.nodes;
  showModes();
  const runs = frame.topics.flatMap(topic => {
    const write = frame.writes.filter(one => one.topic === topic.name && one.key === KEY).at(-1);
    return write && frame.uses?.raceModes[topic.name] ? [{ label: `${topic.name}, ${frame.uses?.raceModes[topic.name]}`, write, times: Object.values(write.arrivals) }] : [];
  });
  const state = runs.map(({ label, write, times }) => `${label}:${write.number}:${times.length}`).join();
  if (state === drawn) {
    return;
  }
  drawn = state;
  const last = Math.max(1, ...runs.flatMap(run => run.times));
  lanes.replaceChildren(...runs.map(run => lane(run, last)));
}

function lane({ label, write, times }, last) {
  const item = document.createElement('li');
  const name = document.createElement('b');
  const track = document.createElement('span');
  const text = document.createElement('span');
  name.textContent = label;
  track.className = 'track';
  track.append(...times.map(millis => {
    const mark = document.createElement('i');
    mark.style.left = `${100 * millis / last}%`;
    return mark;
  }));
  const count = write.expected.length;
  text.textContent = `${times.length === count ? `all ${count}` : `${times.length} of ${count}`} after ${
    Math.max(...times).toLocaleString('en', { maximumFractionDigits: 0 })} ms`;
  item.append(name, track, text);
  return item;
}
