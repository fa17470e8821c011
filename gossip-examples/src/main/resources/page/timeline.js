// A strip for each node with the colours of the values that it had, and one for converged(). Steps of the guide, cuts
// and writes are marked above the strips, and the time below them.
import { colourOf } from './colours.js';
import { viewOf } from './view.js';

const LONGEST = 40_000;
const SHORTEST = 1_000;
const PACE = 250;
const LABEL = 88;
const MAX_LABELS = 12;

/** Heights of the row of marks and of the time axis, and the least distance of two labels in them. */
const MARKS = 16;
const AXIS = 18;
const GAP = 44;

const canvas = document.getElementById('strips');

/** Number of moments at which a recording is sampled. */
const MOMENTS = 300;

/** The samples, oldest first: the time, the value of each node, and whether the network was cut. */
let samples = [];

/** The recording that is shown, if it is one, with the topic and the moment. */
let played;

/** The steps of the guide that have begun, each with its text and time. */
let steps = [];

export function mark(text) {
  const now = performance.now();
  steps = [...steps.filter(step => step.at > now - LONGEST), { text, at: now }];
}

function sample(view, at) {
  const values = new Map(view.nodes.map(node => [node.name, node.isUp ? node.value ?? '' : undefined]));
  if (view.uses?.converged.topic === view.topic.name) {
    values.set('converged()', view.uses.converged.value ?? '');
  }
  return { at, values, isCut: view.sides.length > 0, write: view.write?.number };
}

export function follow(view) {
  const now = performance.now();
  samples.push(sample(view, now));
  forgetOld(now);
}

/** Drops samples that are too old to be drawn. Also runs while the timeline is hidden, to bound its memory. */
function forgetOld(now) {
  while (samples.length > 1 && samples[1].at < now - LONGEST) {
    samples.shift();
  }
}

/** Shows a recording from its beginning to its end, with the moment that is played. */
export function showRecording({ recording, millis }, topic) {
  if (played?.recording !== recording || played.topic !== topic) {
    samples = Array.from({ length: MOMENTS + 1 }, (none, moment) => moment * recording.length / MOMENTS)
      .map(at => sample(viewOf(recording.frame(at), topic), at));
  }
  played = { recording, topic, millis };
  draw();
}

export function clear() {
  samples = [];
  steps = [];
  played = undefined;
}

function draw() {
  const { clientWidth: width, clientHeight: height } = canvas;
  const last = samples.at(-1);
  if (!last || width === 0) {
    return;
  }
  const now = played ? last.at : performance.now();
  if (!played) {
    forgetOld(now);
  }
  const span = played ? Math.max(1, now) : Math.min(LONGEST, Math.max(SHORTEST, now - samples[0].at));
  const ratio = devicePixelRatio;
  canvas.width = width * ratio;
  canvas.height = height * ratio;
  const pen = canvas.getContext('2d');
  pen.scale(ratio, ratio);
  const style = getComputedStyle(canvas);
  pen.font = `12px ${style.fontFamily}`;
  const names = [...last.values.keys()];
  const isLabelled = names.length <= MAX_LABELS;
  const left = isLabelled ? LABEL : 0;
  const row = (height - MARKS - AXIS) / names.length;
  const x = at => left + (width - left) * Math.max(0, 1 - (now - at) / span);
  names.forEach((name, place) => {
    if (isLabelled) {
      pen.fillStyle = style.color;
      pen.fillText(name, 0, MARKS + row * (place + 0.5) + 4, LABEL - 8);
    }
    spans(sample => sample.values.get(name)).forEach(({ value, from, to }) => {
      if (value !== undefined) {
        pen.fillStyle = value === '' ? style.getPropertyValue('--line') : colourOf(value);
        pen.fillRect(x(from), MARKS + row * place, Math.max(1, x(to ?? now) - x(from)), row - (row > 6 ? 3 : 0));
      }
    });
  });
  axis(pen, style, x, now, span, height);
  marks(pen, style, x, now, height);
  if (played) {
    pen.fillStyle = style.color;
    pen.fillRect(x(played.millis) - 1, MARKS, 2, height - MARKS - AXIS);
  }
}

/** Labels the time: since the beginning of a recording, and else before now. */
function axis(pen, style, x, now, span, height) {
  const perSecond = (x(now) - x(now - span)) / span * 1000;
  const seconds = [1, 2, 5, 10, 30, 60, 300, 1800].find(step => step * perSecond > 1.5 * GAP) ?? span / 1000;
  pen.fillStyle = style.getPropertyValue('--faint');
  for (let tick = 0; tick * 1000 <= span; tick += seconds) {
    const at = x(played ? tick * 1000 : now - tick * 1000);
    pen.textAlign = at > x(now) - GAP / 2 ? 'right' : 'center';
    pen.fillRect(at - 1, height - AXIS, 1, 4);
    pen.fillText(played ? `${Math.round(tick)} s` : tick === 0 ? 'now' : `−${tick} s`, at, height - 3);
  }
  pen.textAlign = 'left';
}

/** Of labels that would overlap, that of a step is drawn before that of a cut, and that of a write last. */
function marks(pen, style, x, now, height) {
  const taken = [];
  const label = (text, at, colour) => {
    if (taken.every(other => Math.abs(other - x(at)) >= GAP)) {
      taken.push(x(at));
      pen.fillStyle = colour;
      pen.fillText(text, Math.min(x(at) + 3, x(now) - GAP), MARKS - 5);
    }
  };
  steps.filter(step => step.at >= now - LONGEST).forEach(({ text, at }) => {
    pen.fillStyle = style.color;
    pen.fillRect(x(at), 0, 1, height - AXIS);
    label(text, at, style.color);
  });
  pen.strokeStyle = style.getPropertyValue('--bad');
  pen.setLineDash([4, 4]);
  spans(sample => sample.isCut).filter(span => span.value).forEach(({ from, to }) => {
    pen.strokeRect(x(from), MARKS, x(to ?? now) - x(from) - 1, height - MARKS - AXIS - 1);
    label('cut', from, pen.strokeStyle);
  });
  spans(sample => sample.write).slice(1).filter(span => span.value !== undefined && x(span.from) + GAP < x(now))
    .forEach(({ from }) => label('write', from, style.getPropertyValue('--faint')));
}

/** Returns the periods in which `read` yields the same value. */
function spans(read) {
  const found = [];
  for (const sample of samples) {
    const value = read(sample);
    if (found.length === 0 || found.at(-1).value !== value) {
      if (found.length > 0) {
        found.at(-1).to = sample.at;
      }
      found.push({ value, from: sample.at });
    }
  }
  return found;
}

setInterval(draw, PACE);
