// Wires the views to the server: frames come as server-sent events, at most five a second.
import { follow as followActions } from './actions.js';
import { show as showArrivals } from './arrivals.js';
import { Cluster } from './cluster.js';
import { follow as followGuide } from './guide.js';
import { note as noteChanges, show as showLog } from './log.js';
import { opened, prepare as preparePlayer } from './player.js';
import { follow as followRace } from './race.js';
import { hasSimulator, prepare as prepareSimulator } from './simulator.js';
import { write } from './text.js';
import { clear as clearTimeline, follow as followTimeline, showRecording } from './timeline.js';
import { show as showTopics } from './topics.js';
import { viewOf } from './view.js';

/** Milliseconds until the next attempt to reach the server. */
const RETRY = 2000;

const cluster = new Cluster();
const lost = document.getElementById('lost');
const topics = document.getElementById('topic');

/** The frame that is shown, and whether it is from a recording. */
let shown;

function show(frame) {
  const played = opened();
  const isRecording = played !== undefined;
  if (shown && shown.isRecording !== isRecording) {
    clearTimeline();
  }
  shown = { frame, isRecording };
  const names = frame.topics.map(topic => topic.name);
  if ([...topics.options].map(option => option.value).join('\n') !== names.join('\n')) {
    topics.replaceChildren(...names.map(name => new Option(name, name)));
  }
  const view = viewOf(frame, topics.value);
  cluster.show(view, frame.links);
  showSummary(frame, view, cluster.slower);
  showLog(frame, view);
  if (played) {
    showRecording(played, topics.value);
  } else {
    followTimeline(view);
  }
  followGuide(view);
  showArrivals(frame, view);
  showTopics(frame, view);
  followActions(frame);
  followRace(frame);
}

function showSummary(frame, view, slower) {
  write(document.getElementById('agreement'), view.summary);
  write(document.getElementById('took'), view.fate.large);
  write(document.getElementById('took-what'), view.fate.small);
  write(document.getElementById('wave'), view.fate.text + (slower > 1.5 && view.write && !view.hasRemote ? `, shown ${Math.round(slower)} times slower.` : ''));
  write(document.getElementById('cut'), `Network cut${view.oneWay ? ' one way' : ''}: ${view.sides.map(side => side.length).join(' | ')}`);
  document.getElementById('legend').hidden = view.hasRemote; // Connections to other processes are not drawn.
  document.getElementById('cut').hidden = view.sides.length === 0;
  write(document.getElementById('health'), frame.open || !frame.network ? '' : frame.nodes.filter(node => node.isLocal)
    .map(node => `${node.name} is ${node.state}${node.reasons.map(reason => `: ${reason}`).join('')}`).join(' '));
}

topics.addEventListener('change', () => {
  clearTimeline();
  show(shown.frame);
});

/** The newest frame that is not drawn yet. Of several frames between two repaints, only the last is drawn. */
let newest;

/** Receives frames, and reconnects when the connection is lost, since browsers give up after some kinds of failure. */
function listen() {
  const frames = new EventSource('frames');
  frames.onopen = () => { lost.hidden = true; };
  frames.onerror = async () => {
    frames.close();
    const isRefused = await fetch('./', { method: 'HEAD' }).then(answer => answer.status === 403, () => false);
    write(lost, isRefused ? 'The server has started again. Open the new URL that it has printed.' : 'The server does not answer.');
    lost.hidden = false;
    if (!isRefused) {
      setTimeout(listen, RETRY);
    }
  };
  frames.onmessage = event => {
    if (newest === undefined) {
      requestAnimationFrame(showNewest);
    }
    newest = JSON.parse(event.data);
    noteChanges(newest); // A hidden tab draws nothing, and a recording hides the live frames.
  };
}

function showNewest() {
  const frame = newest;
  newest = undefined;
  if (!opened()) {
    show(frame);
  }
}

/**
 * Shows the simulator if the URL fragment names it, and otherwise the cluster. The part after a question mark holds the
 * inputs of the simulator.
 */
function showView() {
  const wanted = hasSimulator && location.hash.split('?')[0] === '#simulator' ? 'simulator' : 'cluster';
  for (const view of ['cluster', 'simulator']) {
    document.getElementById(view).hidden = view !== wanted;
    document.querySelector(`nav a[href="#${view}"]`).ariaCurrent = view === wanted ? 'page' : null;
  }
}

window.addEventListener('hashchange', showView);
showView();
listen();
preparePlayer(show);
document.querySelector('nav').hidden = !hasSimulator;
if (hasSimulator) {
  prepareSimulator();
}
