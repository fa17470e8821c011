// Draws results of the simulator as a picture that stands alone: here, in a file, and in the pages of docs/.

const WIDTH = 640;
const LEFT = 48;
const BOTTOM = 292;
const TOP = 12;
const RIGHT_MARGIN = 26;

/** Where the legend begins, below the time axis, and the height of its lines. */
const LEGEND = BOTTOM + 58;
const LINE = 16;

/** Mean width of a character in the widest common font, by which the lines of the legend are broken. */
const CHARACTER = 7;

/** Seen on light and on dark ground. */
const COLOURS = ['#3b82c4', '#c9702b', '#3a9a6d', '#a968c4'];

/** Stands for a time that is null because a run has ended before the last node had the update. */
const NOT_REACHED = 'not reached';

function escaped(text) {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
}

/** A step that gives at most this number of intervals, and is 1, 2 or 5 with zeros. */
function step(last, intervals) {
  const rough = last / intervals;
  const power = 10 ** Math.floor(Math.log10(rough));
  return [1, 2, 5, 10].map(one => one * power).find(one => one >= rough);
}

/** Breaks a text at spaces into lines that fit this width. */
function wrapped(text, width) {
  const lines = [];
  for (const word of text.split(' ')) {
    if (lines.length > 0 && (lines.at(-1).length + 1 + word.length) * CHARACTER <= width) {
      lines[lines.length - 1] += ` ${word}`;
    } else {
      lines.push(word);
    }
  }
  return lines;
}

const percent = share => `${(100 * share).toLocaleString('en', { maximumFractionDigits: 1 })} %`;

/** The text for a result in the legend, which explains a curve that does not reach the top. */
function captionOf({ label, result }) {
  return result.complete === 1 ? label
    : `${label}: in ${percent(1 - result.complete)} of the runs, the update did not reach all nodes within an hour.`
      + ` On average it reached ${percent(1 - result.residue)} of them.`;
}

/** Returns the lines of the legend. The first line of a result has its colour. */
function legendOf(results, width) {
  return [
    ...results.flatMap((one, place) => wrapped(captionOf(one), width)
      .map((text, line) => ({ text, colour: line === 0 ? COLOURS[place] : undefined }))),
    ...wrapped('Solid: median of the runs. Band: 90 % of the runs.', width).map(text => ({ text })),
  ];
}

/**
 * The text of an SVG: of each result the median of its runs with a band that holds 90 of 100. The time axis ends with
 * the last arrival of any result, and the other curves keep their last value until then.
 *
 * @param results up to four, each with a label and what `simulate --json` prints
 * @param room the width that is available, in pixels; a narrower picture keeps the size of its texts
 */
export function drawing(results, room = WIDTH) {
  const width = Math.min(WIDTH, room);
  const right = width - RIGHT_MARGIN;
  const last = Math.max(1, ...results.map(({ result }) => result.curve.at(-1).t));
  const x = millis => (LEFT + (right - LEFT) * Math.min(1, millis / last)).toFixed(1);
  const y = share => (BOTTOM - (BOTTOM - TOP) * share).toFixed(1);
  const line = points => points.map(([millis, share]) => `${x(millis)},${y(share)}`).join(' ');
  const legend = legendOf(results, width - LEFT);
  const parts = [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${LEGEND + LINE * legend.length}" fill="currentColor" font-family="system-ui, sans-serif" font-size="12" role="img" aria-label="Share of the nodes that have the update, over time">`,
  ];
  for (const share of [0, 0.25, 0.5, 0.75, 1]) {
    parts.push(
      `<line x1="${LEFT}" y1="${y(share)}" x2="${right}" y2="${y(share)}" stroke="currentColor" stroke-opacity=".2"/>`,
      `<text x="${LEFT - 6}" y="${Number(y(share)) + 4}" text-anchor="end">${100 * share} %</text>`);
  }
  const apart = step(last, Math.max(2, Math.floor((right - LEFT) / 95)));
  for (let millis = 0; millis <= last; millis += apart) {
    parts.push(`<text x="${x(millis)}" y="${BOTTOM + 18}" text-anchor="middle">${millis.toLocaleString('en')}</text>`);
  }
  parts.push(`<text x="${right}" y="${BOTTOM + 36}" text-anchor="end">ms since the update was written</text>`);
  results.forEach(({ result }, place) => {
    const bands = [...result.bands, { ...result.bands.at(-1), t: last }];
    const low = bands.map(band => [band.t, band.p5]);
    const high = bands.map(band => [band.t, band.p95]).reverse();
    parts.push(
      `<polygon points="${line([...low, ...high])}" fill="${COLOURS[place]}" fill-opacity=".2"/>`,
      `<polyline points="${line(bands.map(band => [band.t, band.p50]))}" fill="none" stroke="${COLOURS[place]}" stroke-width="2.5"/>`);
  });
  legend.forEach(({ text, colour }, place) => {
    if (colour) {
      parts.push(`<rect x="${LEFT - 18}" y="${LEGEND + LINE * place - 6}" width="12" height="4" fill="${colour}"/>`);
    }
    parts.push(`<text x="${LEFT}" y="${LEGEND + LINE * place}">${escaped(text)}</text>`);
  });
  parts.push('</svg>');
  return parts.join('\n');
}

/** The rows of a table: what it is, and a text for each result. */
export function figures(results) {
  const row = (name, text) => [name, ...results.map(({ result }) => text(result))];
  const sum = counts => Object.values(counts).reduce((one, other) => one + other, 0);
  const count = value => value.toLocaleString('en', { maximumFractionDigits: 0 });
  const time = millis => millis === null ? NOT_REACHED : `${count(millis)} ms`;
  return [
    row('measured, mean', result => time(result.time.mean)),
    row('half of the runs', result => time(result.time.p50)),
    row('99 of 100 runs', result => time(result.time.p99)),
    row('rounds, mean', result => result.rounds.mean?.toFixed(2) ?? NOT_REACHED),
    row('messages, an update', result => count(result.messagesPerUpdate)),
    row('bytes, a run', result => count(sum(result.bytes))),
    row('runs in which all got it', result => percent(result.complete)),
  ];
}
