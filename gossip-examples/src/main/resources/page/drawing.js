// Draws results of the simulator as a picture that stands alone: here, in a file, and in the pages of docs/.

const WIDTH = 640;
const HEIGHT = 368;
const LEFT = 48;
const BOTTOM = 292;
const TOP = 12;
const RIGHT = 614;

/** Seen on light and on dark ground. */
const COLOURS = ['#3b82c4', '#c9702b', '#3a9a6d', '#a968c4'];

/** Stands for a time that is null because a run has ended before the last node had the update. */
const NOT_REACHED = 'not reached';

function escaped(text) {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');
}

/** A step that gives some five marks, and is 1, 2 or 5 with zeros. */
function step(last) {
  const rough = last / 5;
  const power = 10 ** Math.floor(Math.log10(rough));
  return [1, 2, 5, 10].map(one => one * power).find(one => one >= rough);
}

/**
 * The text of an SVG: of each result the median of its runs with a band that holds 90 of 100.
 * The time axis ends with the slowest measurement.
 *
 * @param results up to four, each with a label and what `simulate --json` prints
 */
export function drawing(results) {
  const last = Math.max(1, ...results.map(({ result }) => result.curve.at(-1).t));
  const x = millis => (LEFT + (RIGHT - LEFT) * Math.min(1, millis / last)).toFixed(1);
  const y = share => (BOTTOM - (BOTTOM - TOP) * share).toFixed(1);
  const line = points => points.map(([millis, share]) => `${x(millis)},${y(share)}`).join(' ');
  const height = HEIGHT + 14 * Math.max(0, results.length - 2);
  const parts = [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" fill="currentColor" font-family="system-ui, sans-serif" font-size="12" role="img" aria-label="Share of the nodes that have the update, over time">`,
  ];
  for (const share of [0, 0.25, 0.5, 0.75, 1]) {
    parts.push(
      `<line x1="${LEFT}" y1="${y(share)}" x2="${RIGHT}" y2="${y(share)}" stroke="currentColor" stroke-opacity=".2"/>`,
      `<text x="${LEFT - 6}" y="${Number(y(share)) + 4}" text-anchor="end">${100 * share} %</text>`);
  }
  const apart = step(last);
  for (let millis = 0; millis <= last; millis += apart) {
    parts.push(`<text x="${x(millis)}" y="${BOTTOM + 18}" text-anchor="middle">${millis.toLocaleString('en')}</text>`);
  }
  parts.push(`<text x="${RIGHT}" y="${BOTTOM + 36}" text-anchor="end">ms since the update was written</text>`);
  parts.push(`<text x="${LEFT}" y="${height - 8}">Solid: median of the runs. Band: 90 % of the runs.</text>`);
  results.forEach(({ label, result }, place) => {
    const colour = COLOURS[place];
    const low = result.bands.map(band => [band.t, band.p5]);
    const high = result.bands.map(band => [band.t, band.p95]).reverse();
    parts.push(
      `<polygon points="${line([...low, ...high])}" fill="${colour}" fill-opacity=".2"/>`,
      `<polyline points="${line(result.bands.map(band => [band.t, band.p50]))}" fill="none" stroke="${colour}" stroke-width="2.5"/>`,
      `<rect x="${LEFT}" y="${BOTTOM + 26 + 14 * place}" width="12" height="4" fill="${colour}"/>`,
      `<text x="${LEFT + 18}" y="${BOTTOM + 32 + 14 * place}">${escaped(label)}</text>`);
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
    row('runs in which all got it', result => `${(100 * result.complete).toLocaleString('en', { maximumFractionDigits: 1 })} %`),
  ];
}
