// A recording, from which the frame at any moment can be rebuilt. The result does not depend on earlier seeks.

/** Number of events between two snapshots of the state, which limits the work for a seek. */
const SNAPSHOT_EVERY = 200;

/** Number of lines that are parsed before yielding to the browser. */
const LINES_PER_BATCH = 1000;

/** Number of writes per topic in a frame, as on a live page. */
const WRITES = 16;

/** Number of changes of nodes in a frame, which fill the list of what happened. */
const CHANGES = 8;

export class Recording {
  /** Reads a recording. Throws if the file is not one. */
  static async read(file) {
    const lines = (await file.text()).split('\n').filter(line => line !== '');
    const events = [];
    for (let from = 0; from < lines.length; from += LINES_PER_BATCH) {
      for (const [place, line] of lines.slice(from, from + LINES_PER_BATCH).entries()) {
        try {
          events.push(JSON.parse(line));
        } catch {
          if (from + place < lines.length - 1) {
            throw new Error(`line ${from + place + 1} of ${file.name} is no event`);
          }
        }
      }
      await new Promise(resolve => setTimeout(resolve));
    }
    if (events[0]?.what !== 'begun') {
      throw new Error(`${file.name} is no recording`);
    }
    return new Recording(events);
  }

  constructor(events) {
    this.begun = events[0].at;
    this.events = events.sort((one, other) => one.at - other.at);
    this.end = events.at(-1).at;
    this.writes = new Map();
    this.changes = [];
    this.kept = [];
    const timeOfZero = (Date.parse(events.find(event => event.what === 'begun').when) || 0) - this.begun;
    let state = { nodes: new Map(), links: new Map(), topics: new Map() };
    events.forEach((event, place) => {
      if (place % SNAPSHOT_EVERY === 0) {
        this.kept.push({ nodes: new Map(state.nodes), links: new Map(state.links), topics: new Map(state.topics) });
      }
      if (event.what === 'write') {
        const ofTopic = this.writes.get(event.topic) ?? [];
        this.writes.set(event.topic, ofTopic);
        ofTopic.push({ number: place, key: event.key ?? 'a key', writer: event.node, time: timeOfZero + event.at, ...event });
      } else if (event.what === 'member') {
        this.changes.push({ at: event.at, time: timeOfZero + event.at, text: `${event.node} is ${event.state}` });
      }
      apply(event, state);
    });
  }

  /** Milliseconds from the first event to the last. */
  get length() {
    return this.end - this.begun;
  }

  /** Returns the frame at this number of milliseconds after the beginning. */
  frame(millis) {
    const at = this.begun + millis;
    const passed = until(this.events, at);
    const nearest = Math.min(this.kept.length - 1, Math.floor(passed / SNAPSHOT_EVERY));
    const kept = this.kept[nearest];
    const state = { nodes: new Map(kept.nodes), links: new Map(kept.links), topics: new Map(kept.topics) };
    for (let place = nearest * SNAPSHOT_EVERY; place < passed; place++) {
      apply(this.events[place], state);
    }
    const writes = [...this.writes.values()].flatMap(ofTopic => {
      const passedWrites = until(ofTopic, at);
      return ofTopic.slice(Math.max(0, passedWrites - WRITES), passedWrites).map(write => arrived(write, at));
    });
    const passedChanges = until(this.changes, at);
    return {
      open: false,
      nodes: [...state.nodes.values()],
      links: [...state.links.values()],
      topics: [...state.topics.values()],
      writes,
      changes: this.changes.slice(Math.max(0, passedChanges - CHANGES), passedChanges),
    };
  }
}

/** Returns the number of events at or before this time, by binary search. */
function until(events, at) {
  let low = 0;
  let high = events.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (events[middle].at <= at) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

/** Returns a write with only the arrivals up to this time. */
function arrived(write, at) {
  const arrivals = Object.entries(write.arrivals).filter(([, millis]) => write.at + millis <= at);
  return { ...write, arrivals: Object.fromEntries(arrivals) };
}

/**
 * Applies an event to a state. Replaces the values in the maps instead of modifying them, since snapshots share them.
 */
function apply(event, { nodes, links, topics }) {
  if (event.what === 'member') {
    const before = nodes.get(event.node) ?? { name: event.node, prints: {}, keys: {} };
    nodes.set(event.node, { ...before, state: event.state, address: event.address });
  } else if (event.what === 'link') {
    const pair = `${event.node}\n${event.peer}`;
    if (event.up) {
      links.set(pair, { from: event.node, to: event.peer, pushes: 0, announcements: 0 });
    } else {
      links.delete(pair);
    }
  } else if (event.what === 'mode') {
    topics.set(event.topic, { name: event.topic, mode: event.mode });
  } else if (event.what === 'state') {
    for (const [name, print] of Object.entries(event.prints)) {
      const before = nodes.get(name) ?? { name, state: '', address: '', prints: {}, keys: {} };
      const prints = { ...before.prints, [event.topic]: print };
      if (print === '') {
        delete prints[event.topic];
      }
      nodes.set(name, { ...before, prints, keys: { ...before.keys, [event.topic]: event.keys[name] } });
    }
  }
}
