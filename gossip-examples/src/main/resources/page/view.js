// Derives the view of one topic from a frame: each node's value, the partition, and the progress of the last write.
import { NO_NODE, duration, list, short, textOf } from './text.js';

export function viewOf(frame, name) {
  const topic = frame.topics.find(one => one.name === name) ?? { name };
  const states = lettersOf(frame.nodes, name);
  const ofTopic = frame.writes.filter(one => one.topic === name);
  const writes = ofTopic.filter(one => !topic.key || one.key === topic.key);
  const write = writes.findLast(one => topic.merges || isShown(one, frame.nodes));
  const { sides = [], oneWay = false, paused = [] } = frame.network ?? {};
  // Writes cannot be timed from or to a member in another process.
  const hasRemote = frame.nodes.some(node => !node.isLocal && node.state !== 'gone' && node.prints[name] === undefined);
  const nodes = frame.nodes.map(node => {
    const print = node.prints[name];
    const hasTopic = node.holds?.[name] || node.topics?.includes(name);
    const holds = hasTopic === false ? undefined : node.holds?.[name];
    return {
      name: node.name,
      hasTopic,
      holds,
      isUp: print !== undefined || holds !== undefined,
      state: paused.includes(node.name) ? 'paused' : node.state,
      mode: node.modes?.[name],
      letter: states.get(print) ?? '',
      side: Math.max(0, sides.findIndex(side => side.includes(node.name))),
      arrival: hasRemote || !write || !isTimed(write) ? undefined : write.arrivals[node.name],
      isWriter: write?.writer === node.name,
      ...node.topics || holds !== undefined ? heldElsewhere(hasTopic, holds, topic, frame.nodes[0]) : held(node, name, states.get(print)),
    };
  });
  const view = { topic, nodes, hasRemote, write, uses: frame.uses && { ...frame.uses, converged: convergedOf(frame) }, oneWay, sides: sides.length > 1 ? sides : [], groups: groupsOf(nodes) };
  const fates = new Map(ofTopic.map(one => [one.number, { ...fateOf(one, view, ofTopic), time: one.time }]));
  const isWritten = writes.length > 0 || frame.nodes.some(node => node.keys?.[name] > 0);
  const untimed = !isWritten ? NO_WRITE : hasRemote && topic.key ? receiptsOf(view) : UNTIMED;
  const fate = hasRemote ? { ...untimed, text: fates.get(write?.number)?.text ?? untimed.text } : fates.get(write?.number) ?? untimed;
  return { ...view, fates, fate, summary: summaryOf(view, frame.open) };
}

/** Whether a write has a delay: it was seen on its writer and on another node. */
function isTimed({ writer, arrivals }) {
  return arrivals[writer] !== undefined && Object.keys(arrivals).length > 1;
}

/** Whether the picture has the value of a write. Writes and values are read one after the other, so they can differ. */
function isShown(write, nodes) {
  return write.value === undefined || nodes.some(node => !node.values || (node.values[write.topic] ?? null) === write.value);
}

/**
 * Compares the converged state of the key that was last written with the nodes of the same frame.
 *
 * @returns what converged() has emitted, and: `held`, the value on the node `holder`, which is the writer while that is
 *     up; `lacking`, the nodes that are up and have another value; `awaited`, the members of the reader that cannot
 *     confirm what the reader holds; `uncounted`, the nodes that are not its members; `isUniform`,
 *     whether all nodes that are up hold the same writes of the topic, which equal values do not prove
 */
function convergedOf({ uses: { converged }, nodes, topics, writes, network }) {
  const { topic, reader, members } = converged;
  const { sides = [], paused = [] } = network ?? {};
  const { key, merges } = topics.find(one => one.name === topic);
  const up = nodes.filter(node => node.prints[topic] !== undefined);
  const writer = writes.findLast(write => write.topic === topic && write.key === key)?.writer;
  const holder = up.find(node => node.name === writer) ?? up[0];
  const held = holder?.values[topic] ?? null;
  const lacking = up.filter(node => (node.values[topic] ?? null) !== held).map(node => node.name);
  const reachable = sides.find(side => side.includes(reader)) ?? [];
  const isSilent = name => paused.includes(reader) || paused.includes(name) || !reachable.includes(name);
  const isBehindReader = name => lacking.includes(name) && !lacking.includes(reader);
  const awaited = nodes.map(node => node.name).filter(name => members.includes(name) && (isSilent(name) || isBehindReader(name)));
  const uncounted = nodes.map(node => node.name).filter(name => name !== reader && !members.includes(name));
  // A counter to which nothing was added is 0, and is absent from a state.
  const isEmitted = converged.hasState && (converged.value ?? (merges && key ? '0' : null)) === held;
  const isUniform = statesOf(nodes, topic).size <= 1;
  return { ...converged, key, merges, holder: holder?.name, held, lacking, awaited, uncounted, isEmitted, isUniform };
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
 * Returns the text in the box of a member in another process, and the value that determines its colour. It is only known
 * whether the member has the topic, and whether it holds the same write as the first node.
 */
function heldElsewhere(hasTopic, holds, topic, first) {
  if (holds !== undefined) {
    return holds ? { text: 'has it', value: first.values[topic.name] } : { text: 'does not have it' };
  }
  return { text: !topic.name || (hasTopic && topic.key) ? 'unknown' : hasTopic ? 'has this topic' : 'does not have this topic' };
}

/** Returns the text in a node's box, and the value that determines its colour. Recordings have states, but no values. */
function held(node, topic, letter) {
  if (letter === undefined) {
    return { text: node.state === 'gone' ? 'stopped' : node.isLocal ? 'no topic' : 'unknown' };
  }
  if (!node.values) {
    return { text: `state ${letter}`, value: node.prints[topic] };
  }
  const value = node.values[topic];
  return { text: textOf(value), value };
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

/** Counts the nodes that are known to have the last write, where members in other processes report it. */
function receiptsOf({ topic, nodes }) {
  const holding = nodes.filter(node => node.isUp && node.holds !== false);
  return { ...UNTIMED, large: `${holding.length} of ${nodes.length}`, small: `nodes have the last write of ${short(topic.key)}` };
}

/** Says who has written what. A write to a counter or set does not set the value that its key then has. */
function sentenceOf({ key, value, added, writer }, { merges }) {
  if (merges) {
    return added ? `${writer} added ${short(added)} to ${short(key)}` : `${writer} changed ${short(key)}`;
  }
  return `${short(key)}${value === undefined ? '' : value === null ? ' removed' : ` = ${short(value)}`}, written by ${writer}`;
}

/**
 * Describes the progress of a write, as a short figure and as a sentence.
 *
 * @param writes the recent writes of the topic
 */
function fateOf(write, view, writes) {
  const { topic, nodes, hasRemote } = view;
  const arrivals = Object.values(write.arrivals);
  const took = isTimed(write) ? duration(Math.max(...arrivals)) : undefined;
  const expected = write.expected ?? Object.keys(write.arrivals);
  const missing = nodes.filter(node => expected.includes(node.name) && write.arrivals[node.name] === undefined);
  const what = sentenceOf(write, topic);
  if (hasRemote) {
    return { ...UNTIMED, text: what };
  }
  if (missing.length === 0 && !took) {
    return { ...UNTIMED, text: what, isEverywhere: true };
  }
  if (missing.length === 0) {
    return {
      large: took,
      small: `until all ${expected.length} nodes had the last write of ${short(write.key)}`,
      text: `${what}: on all ${expected.length} nodes after ${took}`,
      isEverywhere: true,
    };
  }
  const { reason, brief = reason } = obstacleOf(write, missing.filter(node => node.isUp), view, writes);
  const share = `${arrivals.length} of ${expected.length}`;
  return {
    large: share,
    small: `nodes have the last write of ${short(write.key)}; ${brief}`,
    text: `${what}: on ${share} nodes${took ? ` after ${took}` : ''}; ${reason}`,
    isEverywhere: false,
  };
}

/**
 * Says why a write is not on all nodes.
 *
 * @param missing the nodes that are up and have not received it
 */
function obstacleOf(write, missing, { topic, nodes }, writes) {
  if (missing.length === 0) {
    return { reason: 'the others have stopped' };
  }
  // A recording says neither where a write was replaced, nor whether a topic merges its writes.
  if (!write.replacedOn) {
    const isLast = writes.findLast(other => other.key === write.key) === write;
    return { reason: isLast ? 'the others do not have it yet' : 'a later write has followed' };
  }
  const isReplaced = node => !topic.merges && write.replacedOn.includes(node.name);
  const holders = nodes.filter(node => node.isUp && write.arrivals[node.name] !== undefined && !isReplaced(node));
  if (holders.length === 0) {
    return { reason: nodes.some(isReplaced) ? 'a later write has replaced it' : 'the nodes that had it have stopped' };
  }
  if (missing.every(node => holders.every(holder => holder.side !== node.side))) {
    return {
      reason: `${list(missing.map(node => node.name))} cannot be reached`,
      brief: `${missing.length} ${missing.length === 1 ? 'is' : 'are'} cut off`,
    };
  }
  return { reason: missing.every(isReplaced) ? 'a later write has replaced it' : 'the others do not have it yet' };
}

/** Everything that the picture shows, as text. */
function summaryOf({ topic, nodes, hasRemote, sides, oneWay }, canStart) {
  const running = nodes.filter(node => node.state !== 'gone');
  if (running.length === 0) {
    return canStart ? NO_NODE : 'No node is up.';
  }
  if (!topic.name) {
    return `${running[0].name} is ${running[0].state}, and has no topic.`;
  }
  const known = running.filter(node => node.isUp && node.holds !== false);
  // The last write of a counter or set does not determine its value.
  const withValue = known.filter(node => !(topic.merges && node.holds));
  const groups = groupsOf(withValue.map(node => node.holds ? { ...node, text: nodes[0].text } : node));
  const key = short(topic.key ?? topic.name);
  const parts = groups.map(({ text, members }) => `${short(text)} on ${list(members.map(node => node.name))}`);
  const isMerging = topic.merges && new Set(known.map(node => node.letter).filter(letter => letter)).size > 1;
  const states = groups.length > 1 ? `${key} has ${groups.length} states: ${parts.join('; ')}.`
    : isMerging ? `${key} is ${parts[0]}, but these nodes hold different additions to ${short(topic.name)}.`
      : withValue.length > 1 && withValue.length === running.length ? `All ${running.length} nodes have the same ${key}: ${short(groups[0].text)}.`
        : topic.key === null && hasRemote ? `${running[0].name} has seen no write to ${key}.`
          : parts.map(part => `${key} is ${part}.`).join('');
  const named = (label, some) => some.length === 0 ? '' : ` ${label}: ${list(some.map(node => node.name))}.`;
  const values = states + named('With the last write', known.filter(node => !withValue.includes(node)))
    + named('Without the last write', running.filter(node => node.holds === false))
    + named('Without this topic', running.filter(node => node.hasTopic === false))
    + named('Unknown', running.filter(node => node.text === 'unknown' && !node.isUp))
    + named('Stopped', nodes.filter(node => node.state === 'gone'));
  if (sides.length === 0) {
    return values;
  }
  const names = sides.map(side => list(side));
  const cut = oneWay ? `The network is cut one way: what ${names[0]} send does not reach ${names.slice(1).join(' or ')}.`
    : sides.length > 2 ? `The network is cut into ${sides.length} sides: ${names.join(' | ')}.`
      : `The network is cut: ${names.join(' cannot reach ')}.`;
  const reason = topic.merges ? ' The additions on all sides count: the nodes combine them when the network is whole again.'
    : groups.length > 1 && !oneWay ? ' Each side keeps its own value until the network is whole again.' : '';
  return `${cut} ${values}${reason}`;
}
