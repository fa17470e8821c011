// A strip for each node with the colours of the values that it had, and one for converged(). Cuts are outlined.
import { colourOf } from './colours.js';
import { viewOf } from './view.js';

const LONGEST = 40_000;
const SHORTEST = 1_000;
const PACE = 250;
const LABEL = 88;
const MAX_LABELS = 12;

const canvas = document.getElementById('strips');

/** Number of moments at which a recording is sampled. */
const MOMENTS = 300;

/** The samples, oldest first: the time, the value of each node, and whether the network was cut. */
let samples = [];

/** The recording that is shown, if it is one, with the topic and the moment. */
let played;

function sample(view, at) {
  const values = new Map(view.nodes.map(node => [node.name, node.isUp ? node.value ?? '' : undefined]));
  if (view.uses && view.topic.name === 'flags' && view.topic.key === 'colour') {
    values.set('converged()', view.uses.converged ?? '');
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
  const row = (height - 18) / names.length;
  const x = at => left + (width - left) * Math.max(0, 1 - (now - at) / span);
  names.forEach((name, place) => {
    if (isLabelled) {
      pen.fillStyle = style.color;
      pen.fillText(name, 0, row * (place + 0.5) + 4, LABEL - 8);
    }
    spans(sample => sample.values.get(name)).forEach(({ value, from, to }) => {
      if (value !== undefined) {
        pen.fillStyle = value === '' ? style.getPropertyValue('--line') : colourOf(value);
        pen.fillRect(x(from), row * place, Math.max(1, x(to ?? now) - x(from)), row - (row > 6 ? 3 : 0));
      }
    });
  });
  marks(pen, style, x, now, height);
  if (played) {
    pen.fillStyle = style.color;
    pen.fillRect(x(played.millis) - 1, 0, 2, height - 18);
  }
}

function marks(pen, style, x, now, height) {
  const strips = height - 18;
  pen.strokeStyle = pen.fillStyle = style.getPropertyValue('--bad');
  pen.setLineDash([4, 4]);
  const cuts = spans(sample => sample.isCut).filter(span => span.value);
  cuts.forEach(({ from, to }) => {
    pen.strokeRect(x(from), 1, x(to ?? now) - x(from) - 1, strips - 2);
    pen.fillText('cut', x(from), height - 3);
  });
  pen.fillStyle = style.getPropertyValue('--faint');
  let free = 0;
  spans(sample => sample.write).slice(1).filter(span => span.value !== undefined).forEach(({ from }) => {
    const isBesideCut = cuts.some(cut => Math.abs(x(cut.from) - x(from)) < 40);
    if (x(from) > free && x(from) + 40 < x(now) && !isBesideCut) {
      pen.fillText('write', x(from), height - 3);
      free = x(from) + 40;
    }
  });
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
