// Lists the recent writes of the chosen topic, together with cuts and with nodes that have stopped or started.
import { write } from './text.js';

const MAX_ENTRIES = 8;

const list = document.getElementById('log');

/** The last changes of nodes and of the network since this page was opened, each with its time and text. */
let changes = [];

let before;

/** Records how the nodes and the network in a live frame differ from those in the frame before it. */
export function note({ nodes, network }) {
  const states = new Map(nodes.map(node => [node.name, network.paused.includes(node.name) ? 'paused' : node.state]));
  const sides = network.sides.length > 1 ? network.sides.map(side => side.join(', ')).join(' | ') : '';
  const texts = before ? differences(before, { states, sides }) : [];
  changes = [...changes, ...texts.map(text => ({ time: Date.now(), text }))].slice(-MAX_ENTRIES);
  before = { states, sides };
}

function differences(earlier, { states, sides }) {
  return [
    ...sides === earlier.sides ? [] : [sides === '' ? 'The network is whole again.' : `The network is cut: ${sides}`],
    ...[...states].filter(([name, state]) => earlier.states.get(name) !== state).map(([name, state]) => `${name} is ${state}`),
    ...[...earlier.states.keys()].filter(name => !states.has(name)).map(name => `${name} is no longer a member`),
  ];
}

/** Shows the newest entries. The frame of a recording brings its own changes. */
export function show(frame, view) {
  const entries = [...frame.changes ?? changes, ...view.fates.values()]
    .sort((one, other) => one.time - other.time).slice(-MAX_ENTRIES).reverse();
  while (list.children.length > entries.length) {
    list.lastElementChild.remove();
  }
  entries.forEach(({ time, text }, place) => {
    const item = list.children[place] ?? add();
    write(item.firstElementChild, new Date(time).toLocaleTimeString('en-GB'));
    write(item.lastElementChild, text);
  });
}

function add() {
  const item = document.createElement('li');
  item.append(document.createElement('time'), document.createElement('span'));
  list.append(item);
  return item;
}
