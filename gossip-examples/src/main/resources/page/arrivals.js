// Plots the last writes as the share of nodes reached over time, together with the simulator's prediction.
import { hasSimulator } from './simulator.js';
import uPlot from './uPlot.esm.js';

const WRITES = 5;
const place = document.getElementById('arrivals');

let chart;
let drawn = '';

/** The simulator's curves, by their inputs; undefined while the simulation is running. */
const expected = new Map();

export function show(frame, topic) {
  const writes = frame.writes.filter(write => write.topic === topic).slice(-WRITES);
  const model = writes.length === 0 || !hasSimulator ? undefined : expectation(frame, topic);
  const state = writes.map(write => `${write.number}:${Object.keys(write.arrivals).length}`).join() + !model;
  if (state === drawn || place.clientWidth === 0) {
    return;
  }
  drawn = state;
  const nodes = frame.nodes.length;
  const curves = writes.map(write => Object.values(write.arrivals).sort((one, other) => one - other));
  const last = Math.max(1, ...curves.flat());
  const points = (model ?? []).filter(point => point.t <= last * 1.5);
  const times = [...new Set([0, last, ...curves.flat(), ...points.map(point => point.t)])]
    .sort((one, other) => one - other);
  const shares = curves.map(curve => times.map(time => 100 * curve.filter(arrival => arrival <= time).length / nodes));
  const byTime = new Map(points.map(point => [point.t, 100 * point.coverage]));
  draw(writes, [times, ...shares, times.map(time => byTime.get(time) ?? null)]);
}

/** Returns the predicted curve. Runs the simulator once for each combination of inputs. */
function expectation(frame, topic) {
  const mode = frame.topics.find(one => one.name === topic)?.mode ?? 'sync';
  const latency = document.querySelector('#network select[name=latency]').value;
  const inputs = new URLSearchParams({ nodes: frame.nodes.length, mode, latency: `${latency}ms`, interval: '1s', runs: 200 });
  if (mode === 'sync') {
    inputs.set('dissemination', 'auto');
  }
  const key = inputs.toString();
  if (!expected.has(key)) {
    expected.set(key, undefined);
    const running = new EventSource(`simulation?${key}`);
    running.addEventListener('result', event => { expected.set(key, JSON.parse(event.data).curve); running.close(); });
    running.addEventListener('failure', () => { expected.delete(key); running.close(); });
    running.onerror = () => running.close();
  }
  return expected.get(key);
}

/** Draws the chart, with the newest write emphasized. */
function draw(writes, data) {
  const style = getComputedStyle(document.documentElement);
  const ink = style.getPropertyValue('--ink');
  const axis = { stroke: ink, grid: { stroke: style.getPropertyValue('--line'), width: 0.5 } };
  chart?.destroy();
  chart = new uPlot({
    width: place.clientWidth,
    height: 200,
    legend: { show: false },
    scales: { x: { time: false }, y: { range: [0, 100] } },
    axes: [{ ...axis, label: 'ms' }, { ...axis, label: '% of the nodes' }],
    series: [{}, ...writes.map((write, place) => ({
      stroke: style.getPropertyValue('--accent'),
      width: place === writes.length - 1 ? 2.5 : 1,
      alpha: place === writes.length - 1 ? 1 : 0.45,
      paths: uPlot.paths.stepped({ align: 1 }),
      points: { show: false },
    })), { stroke: ink, dash: [6, 4], spanGaps: true, points: { show: false } }],
  }, data, place);
}
