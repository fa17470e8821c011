// Plots the last writes as the share of nodes reached over time, together with the simulator's prediction.
import { hasSimulator } from './simulator.js';
import uPlot from './uPlot.esm.js';

const WRITES = 5;
const place = document.getElementById('arrivals');

let chart;
let drawn = '';

/** The simulation for the cluster as it is: its inputs, its connection while it runs, and then its curve. */
let expected = {};

export function show(frame, { topic: { name: topic }, hasRemote }) {
  place.parentElement.hidden = hasRemote || frame.nodes.length < 2;
  if (!place.checkVisibility()) {
    return;
  }
  const writes = frame.writes.filter(write => write.topic === topic).slice(-WRITES);
  const model = writes.length === 0 ? undefined : expectation(frame, topic);
  const state = [writes.map(write => `${write.number}:${Object.keys(write.arrivals).length}`), model && expected.inputs, place.clientWidth].join();
  if (state === drawn) {
    return;
  }
  drawn = state;
  document.getElementById('simulated').hidden = !model;
  const nodes = writes.map(write => write.expected?.length || frame.nodes.length);
  const curves = writes.map(write => Object.values(write.arrivals).sort((one, other) => one - other));
  const last = Math.max(1, ...curves.flat());
  const points = (model ?? []).filter(point => point.t <= last * 1.5);
  const times = [...new Set([0, last, ...curves.flat(), ...points.map(point => point.t)])]
    .sort((one, other) => one - other);
  const shares = curves.map((curve, index) => times.map(time => 100 * curve.filter(arrival => arrival <= time).length / nodes[index]));
  const byTime = new Map(points.map(point => [point.t, 100 * point.coverage]));
  draw(writes, [times, ...shares, times.map(time => byTime.get(time) ?? null)]);
}

/** Returns the predicted curve once it is simulated. There is none for a recording, a cut, loss, or mixed modes. */
function expectation({ topics, nodes, network }, topic) {
  const mode = topics.find(one => one.name === topic)?.mode;
  if (!hasSimulator || network?.sides.length !== 1 || network.loss > 0 || !['sync', 'async'].includes(mode)) {
    return undefined;
  }
  const up = nodes.filter(node => node.state !== 'gone').length;
  const dissemination = mode === 'sync' ? '&dissemination=auto' : '';
  const inputs = `nodes=${up}&mode=${mode}${dissemination}&latency=${network.latency}ms&interval=1s&runs=200`;
  if (inputs !== expected.inputs) {
    expected.events?.close();
    const events = new EventSource(`simulation?${inputs}`);
    expected = { inputs, events };
    events.addEventListener('result', event => { expected.curve = JSON.parse(event.data).curve; events.close(); });
    events.addEventListener('failure', () => events.close());
    events.onerror = () => events.close();
  }
  return expected.curve;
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
