// Derives the view of one topic from a frame: each node's value, the partition, and the progress of the last write.
import { duration, list } from './text.js';

export function viewOf(frame, name) {
  const topic = frame.topics.find(one => one.name === name) ?? { name };
  const states = lettersOf(frame.nodes, name);
  const writes = frame.writes.filter(one => one.topic === name && (!topic.key || one.key === topic.key));
  const write = writes.findLast(one => isShown(one, frame.nodes));
  const { sides = [], oneWay = false, paused = [] } = frame.network ?? {};
  const nodes = frame.nodes.map(node => {
    const print = node.prints[name];
    return {
      name: node.name,
      isUp: print !== undefined || node.holds?.[name] !== undefined,
      state: paused.includes(node.name) ? 'paused' : node.state,
      letter: states.get(print) ?? '',
      side: Math.max(0, sides.findIndex(side => side.includes(node.name))),
      arrival: write?.arrivals[node.name],
      isWriter: write?.writer === node.name,
      ...held(node, name, states.get(print), frame.nodes[0]),
    };
  });
  const view = { topic, nodes, write, uses: frame.uses && usesOf(frame), oneWay, sides: sides.length > 1 ? sides : [], groups: groupsOf(nodes) };
  const fates = new Map(writes.map(one => [one.number, fateOf(one, view)]));
  return { ...view, fates, fate: fates.get(write?.number) ?? (writes.length > 0 ? UNTIMED : NO_WRITE), summary: summaryOf(view) };
}

/** Whether the picture has the value of a write. Writes and values are read one after the other, so they can differ. */
function isShown(write, nodes) {
  return write.value === undefined || nodes.some(node => !node.values || (node.values[write.topic] ?? null) === write.value);
}

/** Adds to the results of the guide what the picture shows: the colour on the first node, and who has another one. */
function usesOf({ uses, nodes, topics }) {
  const up = nodes.filter(node => node.prints.flags !== undefined);
  const isColour = topics.find(topic => topic.name === 'flags')?.key === 'colour';
  const held = isColour ? up[0]?.values?.flags ?? null : uses.converged ?? null;
  const lacking = up.filter(node => isColour && (node.values?.flags ?? null) !== held).map(node => node.name);
  return { ...uses, converged: uses.converged ?? null, held, lacking };
}

/** The number of nodes that hold each state of a topic. */
export function statesOf(nodes, topic) {
  const counts = new Map();
  for (const node of nodes) {
    const print = node.prints[topic];
    if (print !== undefined) {
      counts.set(print, (counts.get(print) ?? 0) + 1);
    }
  }
  return counts;
}

/** Assigns a letter to each distinct state, starting with A for the most frequent one. */
function lettersOf(nodes, topic) {
  const sorted = [...statesOf(nodes, topic).entries()].sort((one, other) => other[1] - one[1] || (one[0] < other[0] ? -1 : 1));
  return new Map(sorted.map(([print], place) => [print, place < 26 ? String.fromCharCode(65 + place) : '*']));
}

/**
 * Returns the text in a node's box, and the value that determines its colour. Recordings have states, but no values.
 * For a node in another process, it is only known whether it holds the same write as the first node.
 */
function held(node, topic, letter, first) {
  const holds = node.holds?.[topic];
  if (holds !== undefined) {
    return holds ? { text: 'has it', value: first.values[topic] } : { text: 'does not have it' };
  }
  if (letter === undefined) {
    return { text: node.state === 'gone' ? 'stopped' : 'unknown' };
  }
  if (!node.values) {
    return { text: `state ${letter}`, value: node.prints[topic] };
  }
  const value = node.values[topic];
  return value === undefined ? { text: 'no value' } : { text: value === '' ? '(empty)' : value, value };
}

/** Nodes with the same text, the most frequent first. */
export function groupsOf(nodes) {
  const groups = new Map();
  for (const node of nodes) {
    groups.set(node.text, [...groups.get(node.text) ?? [], node]);
  }
  return [...groups.entries()].map(([text, members]) => ({ text, members }))
    .sort((one, other) => other.members.length - one.members.length);
}

const NO_WRITE = { large: '–', small: 'nothing was written yet', text: 'Nothing was written yet.', isEverywhere: false };
const UNTIMED = { ...NO_WRITE, small: 'the last write was not timed', text: '' };

/** Describes the progress of a write, as a short figure and as a sentence. */
function fateOf(write, { nodes, sides, write: last }) {
  const arrivals = Object.values(write.arrivals);
  const took = duration(Math.max(0, ...arrivals));
  const expected = write.expected ?? Object.keys(write.arrivals);
  const missing = nodes.filter(node => expected.includes(node.name) && write.arrivals[node.name] === undefined);
  const what = `${write.key}${write.value === undefined ? '' : write.value === null ? ' removed' : ` = ${write.value}`}`;
  if (missing.length === 0) {
    return {
      large: took,
      small: `until all ${expected.length} nodes had the last write`,
      text: `${what}, written by ${write.writer}: on all ${expected.length} nodes after ${took}`,
      isEverywhere: true,
    };
  }
  const side = nodes.find(node => node.name === write.writer)?.side;
  const isCutOff = write === last && sides.length > 0 && missing.every(node => node.side !== side);
  const reason = write !== last ? 'a later write has replaced it'
    : isCutOff ? `${missing.length} ${missing.length === 1 ? 'is' : 'are'} cut off`
      : 'the others do not have it yet';
  const share = `${arrivals.length} of ${expected.length}`;
  return {
    large: share,
    small: `nodes have the last write; ${reason}`,
    text: `${what}, written by ${write.writer}: on ${share} nodes after ${took}; `
      + (isCutOff ? `${list(missing.map(node => node.name))} cannot be reached` : reason),
    isEverywhere: false,
  };
}

/** Everything that the picture shows, as text. */
function summaryOf({ topic, nodes, sides, oneWay, groups }) {
  if (nodes.length === 0) {
    return 'No node is there.';
  }
  const key = topic.key ?? topic.name;
  const parts = groups.map(({ text, members }) => `${text} on ${list(members.map(node => node.name))}`);
  const values = groups.length === 1 ? `All ${nodes.length} nodes have the same ${key}: ${groups[0].text}.`
    : `${key} has ${groups.length} states: ${parts.join('; ')}.`;
  if (sides.length === 0) {
    return values;
  }
  const names = sides.map(side => list(side));
  const cut = oneWay ? `The network is cut one way: what ${names[0]} send does not reach ${names.slice(1).join(' or ')}.`
    : `The network is cut: ${names.join(' cannot reach ')}.`;
  const reason = groups.length > 1 ? ' Each side keeps its own value until the network is whole again.' : '';
  return `${cut} ${values}${reason}`;
}
