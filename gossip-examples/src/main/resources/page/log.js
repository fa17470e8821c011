// Lists what happened while this page was open: writes, cuts, and nodes that stopped or started.
import { write } from './text.js';

const MAX_ENTRIES = 8;

const entries = document.getElementById('log');

/** The entry of each write that is listed, by its number. */
const writes = new Map();

let lastWrite = 0;

let before;

export function follow(view) {
  for (const [number, fate] of view.fates) {
    if (number > lastWrite) {
      writes.set(number, add());
      lastWrite = number;
    }
    if (writes.has(number)) {
      setText(writes.get(number), fate.text);
    }
  }
  const states = new Map(view.nodes.map(node => [node.name, node.state]));
  const sides = view.sides.map(side => side.join(', ')).join(' | ');
  if (before) {
    if (sides !== before.sides) {
      setText(add(), sides === '' ? 'The network is whole again.' : `The network is cut: ${sides}`);
    }
    for (const [name, state] of states) {
      if (before.states.get(name) !== state) {
        setText(add(), `${name} is ${state}`);
      }
    }
  }
  before = { states, sides };
}

/** Clears the log, for a switch to another topic or between a recording and the live cluster. */
export function clear() {
  entries.replaceChildren();
  writes.clear();
  lastWrite = 0;
  before = undefined;
}

function add() {
  const item = document.createElement('li');
  const time = document.createElement('time');
  time.textContent = new Date().toLocaleTimeString('en-GB');
  item.append(time, document.createElement('span'));
  entries.prepend(item);
  if (entries.children.length > MAX_ENTRIES) {
    const last = entries.lastElementChild;
    last.remove();
    writes.forEach((one, number) => one === last && writes.delete(number));
  }
  return item;
}

function setText(item, text) {
  write(item.lastElementChild, text);
}
