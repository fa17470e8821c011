// Draws the nodes with their values, the connections between them, and the lines along which the network is cut.
import { choose } from './actions.js';
import { toggle as toggleCloseup } from './closeup.js';
import { colourOf } from './colours.js';
import { arrange, arrangeInRows } from './layout.js';
import { duration, list } from './text.js';
import { groupsOf } from './view.js';

const SVG = 'http://www.w3.org/2000/svg';

/** Largest number of nodes with a box each. With more, nodes with the same value share a box. */
const MAX_BOXES = 20;

/** Largest number of nodes with a box each if the sides do not fit beside each other. */
const MAX_BOXES_IN_ROWS = 12;

/** Largest number of nodes for which dashed lines are drawn across a cut. */
const MAX_NODES_ACROSS = 12;

/** Shortest duration of the animation of a write. Faster writes are slowed down to it. */
const VISIBLE_MILLIS = 900;

const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

function line(attributes, parent, name = 'line') {
  const made = document.createElementNS(SVG, name);
  Object.entries(attributes).forEach(([key, value]) => made.setAttribute(key, value));
  parent.append(made);
  return made;
}

export class Cluster {
  constructor() {
    this.picture = document.getElementById('picture');
    this.lines = document.getElementById('links');
    this.place = document.getElementById('boxes');
    this.boxes = new Map();
    this.drawnLines = new Map();
    this.sent = new Map();
    /** Pushes over each connection, in the last two frames: a write can have begun between its frame and the one before. */
    this.counts = [];
    new ResizeObserver(() => this.shown && this.show(...this.shown)).observe(this.picture);
  }

  show(view, links) {
    this.shown = [view, links];
    const width = this.picture.clientWidth;
    const height = parseFloat(getComputedStyle(this.picture).height);
    if (width === 0) {
      return;
    }
    const sides = view.nodes.reduce((all, node) => {
      all[node.side] = [...all[node.side] ?? [], node];
      return all;
    }, []).filter(side => side);
    const single = sides.map(side => side.map(node => ({ id: node.name, text: node.text, members: [node] })));
    const { boxes, layout } = fitting(single, width, height);
    this.arrange(boxes.flat(), layout, width, height);
    boxes.flat().forEach(box => this.fill(box, view));
    this.connect(boxes === single ? view : { ...view, nodes: [] }, links);
    this.replay(view.write, links);
  }

  /** Positions the boxes. Does nothing unless the boxes, the sides or the size of the picture have changed. */
  arrange(boxes, layout, width, height) {
    const state = JSON.stringify([boxes.map(box => box.id), width, height, layout.borders]);
    if (state === this.arranged) {
      return;
    }
    this.arranged = state;
    this.layout = layout;
    this.picture.style.paddingBottom = `${layout.height - height}px`;
    this.picture.style.setProperty('--scale', this.layout.scale);
    this.lines.setAttribute('viewBox', `0 0 ${width} ${layout.height}`);
    this.lines.replaceChildren();
    this.drawnLines.clear();
    this.layout.borders.forEach(points => line({ class: 'cut', points: points.join(' ') }, this.lines, 'polyline'));
    const ids = new Set(boxes.map(box => box.id));
    for (const [id, box] of this.boxes) {
      if (!ids.has(id)) {
        box.item.remove();
        this.boxes.delete(id);
      }
    }
    const focused = document.activeElement;
    for (const { id } of boxes) {
      const { x, y } = layout.places.get(id);
      const box = this.boxes.get(id) ?? this.box(id);
      box.item.style.transform = `translate(${x.toFixed(1)}px, ${y.toFixed(1)}px) translate(-50%, -50%)`;
      this.place.append(box.item);
    }
    focused.focus({ preventScroll: true }); // A box loses the focus when it is appended again.
  }

  box(id) {
    const item = document.createElement('li');
    const button = document.createElement('button');
    button.type = 'button';
    button.className = 'node';
    const who = document.createElement('span');
    const value = document.createElement('strong');
    const mode = document.createElement('small');
    button.append(who, value, mode);
    item.append(button);
    const box = { item, button, who, value, mode };
    button.addEventListener('click', () => {
      if (box.node) {
        choose(box.node);
        toggleCloseup(box.node);
      }
    });
    this.boxes.set(id, box);
    return box;
  }

  fill({ id, text, members }, view) {
    const box = this.boxes.get(id);
    const [node] = members;
    const isGroup = id !== node.name;
    const colour = node.value === undefined || text !== node.text ? '' : colourOf(node.value);
    const note = isGroup ? `${members.length} nodes` : `${node.name}${noteOf(node)}`;
    const others = view.sides.filter((side, place) => place !== node.side).flat();
    const mode = [...new Set(members.map(member => member.mode).filter(one => one))].sort().join(' and ');
    const label = `${note}: ${text}${mode && `, in ${mode} mode`}` + (others.length > 0 ? `, cut off from ${list(others)}` : '');
    const state = [note, label, colour].join('\n');
    if (box.state === state) {
      return;
    }
    box.state = state;
    box.node = isGroup ? undefined : node.name;
    box.button.dataset.node = box.node ?? '';
    box.button.setAttribute('aria-label', label);
    box.button.title = text;
    box.button.classList.toggle('without', colour === '');
    box.button.style.setProperty('--value', colour);
    box.who.textContent = note;
    box.value.textContent = text;
    box.mode.textContent = mode;
  }

  /** Draws the connections: bold if they carry pushes, dotted if they carry only announcements. */
  connect(view, links) {
    const now = new Map();
    for (const link of links) {
      const pair = [link.from, link.to].sort().join('\n');
      const sum = now.get(pair) ?? { pushes: 0, announcements: 0 };
      now.set(pair, { pushes: sum.pushes + link.pushes, announcements: sum.announcements + link.announcements });
    }
    const across = new Set();
    if (view.nodes.length <= MAX_NODES_ACROSS && view.sides.length > 0) {
      view.nodes.forEach((one, place) => view.nodes.slice(place + 1)
        .filter(other => other.side !== one.side && one.isUp && other.isUp)
        .forEach(other => across.add([one.name, other.name].sort().join('\n'))));
    }
    const wanted = new Set([...now.keys(), ...across].filter(pair => pair.split('\n').every(name => this.boxes.has(name))));
    for (const [pair, drawn] of this.drawnLines) {
      if (!wanted.has(pair)) {
        drawn.remove();
        this.drawnLines.delete(pair);
      }
    }
    for (const pair of wanted) {
      const before = this.sent.get(pair);
      const sent = now.get(pair);
      const isBusy = before !== undefined && sent?.pushes > before.pushes;
      const isAnnounced = before !== undefined && sent?.announcements > before.announcements;
      const drawn = this.line(pair);
      drawn.classList.toggle('across', across.has(pair));
      drawn.classList.toggle('busy', isBusy && !across.has(pair));
      if (isBusy || isAnnounced) {
        drawn.classList.toggle('lazy', !isBusy);
      }
    }
    this.sent = now;
  }

  /** Returns the line of a connection. Lines are reused between frames, since twenty nodes have 190 of them. */
  line(pair) {
    if (!this.drawnLines.has(pair)) {
      const [one, other] = pair.split('\n').map(name => this.layout.places.get(name));
      this.drawnLines.set(pair, line({ x1: one.x, y1: one.y, x2: other.x, y2: other.y }, this.lines));
    }
    return this.drawnLines.get(pair);
  }

  /** Animates the last write in slow motion, with a dot that moves along each connection that carried it. */
  replay(write, links) {
    const counts = new Map(links.map(link => [`${link.from}\n${link.to}`, link.pushes]));
    const [before = counts] = this.counts;
    // After a change of size the same frame is drawn again, which must not displace the frame before it.
    if (links !== this.countedLinks) {
      this.counts = [...this.counts, counts].slice(-2);
      this.countedLinks = links;
    }
    if (!write) {
      return;
    }
    const isNew = write.number !== this.lastWrite;
    this.base = isNew ? before : this.base;
    const seen = isNew ? new Set() : this.seen;
    const took = Math.max(0, ...Object.values(write.arrivals));
    this.slower = took > 0 && took < VISIBLE_MILLIS ? VISIBLE_MILLIS / took : 1;
    for (const [name, millis] of Object.entries(write.arrivals)) {
      if (!seen.has(name) && !reducedMotion.matches) {
        this.move(carrierOf(name, write, counts, this.base), name, write.arrivals);
        this.boxes.get(name)?.button.animate(
          [{ outlineColor: 'var(--accent)', outlineOffset: '0' }, { outlineColor: 'transparent', outlineOffset: '1rem' }],
          { duration: 700, delay: this.slower === 1 ? 0 : millis * this.slower });
      }
      seen.add(name);
    }
    this.seen = seen;
    this.lastWrite = write.number;
  }

  move(from, to, arrivals) {
    const [start, end] = [from, to].map(name => this.layout.places.get(name));
    if (!start || !end || this.lines.querySelectorAll('.dot').length > MAX_BOXES) {
      return;
    }
    const dot = line({ class: 'dot', r: 6 }, this.lines, 'circle');
    const at = place => ({ opacity: 1, transform: `translate(${place.x}px, ${place.y}px)` });
    dot.animate([at(start), at(end)], {
      delay: arrivals[from] * this.slower,
      duration: Math.max(1, (arrivals[to] - arrivals[from]) * this.slower),
    }).finished.catch(() => {}).finally(() => dot.remove());
  }
}

/**
 * Returns the first of the nodes that had the write before the named node and have pushed to it since the earlier counts.
 * A connection that is missing from the earlier counts was opened since, so all of its pushes count.
 */
export function carrierOf(name, { writer, arrivals }, counts, before) {
  return Object.keys(arrivals)
    .filter(from => name !== writer && (from === writer || arrivals[from] < arrivals[name]))
    .filter(from => counts.get(`${from}\n${name}`) > (before.get(`${from}\n${name}`) ?? 0))
    .sort((one, other) => arrivals[one] - arrivals[other])[0];
}

/** The text after the name of a node: when it received the last write. */
function noteOf(node) {
  return !node.isUp ? '' : node.state === 'paused' ? ' · paused'
    : node.isWriter ? ' · wrote it'
      : node.arrival === undefined ? '' : ` · ${duration(node.arrival)}`;
}

/**
 * Chooses the boxes and their layout. A box for each node is preferred to groups, and columns are preferred to rows.
 *
 * @param single a box for each node, by side
 */
function fitting(single, width, height) {
  const count = single.flat().length;
  const groups = single.map(side => grouped(side.flatMap(box => box.members)));
  const choices = [
    ...count <= MAX_BOXES ? [[single, arrange]] : [],
    ...count <= MAX_BOXES_IN_ROWS ? [[single, arrangeInRows]] : [],
    [groups, arrange],
    [groups.map(mostFrequent), arrange],
    [groups.map(mostFrequent), arrangeInRows],
  ];
  for (const [boxes, place] of choices) {
    const layout = place(boxes.map(side => side.map(box => box.id)), width, height);
    if (layout) {
      return { boxes, layout };
    }
  }
  throw new Error('rows have room for any number of boxes');
}

/** The nodes of one side in groups with the same value. */
function grouped(side) {
  return groupsOf(side).map(group => ({ ...group, id: `${side[0].side}\n${group.text}` }));
}

/** Reduces the groups to two boxes, the largest group and all others, for when more do not fit. */
function mostFrequent(groups) {
  const [first, ...others] = groups;
  const members = others.flatMap(group => group.members);
  return members.length === 0 ? [first]
    : [first, { id: `${members[0].side}\nothers`, text: `${others.length} other values`, members }];
}
