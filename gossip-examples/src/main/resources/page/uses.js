// The code of the guide's current step, and what its subscriptions on the nodes have emitted.
import { colourOf } from './colours.js';
import { duration, list, write } from './text.js';

const byId = id => document.getElementById(id);

export function show(step, outcome, { uses, nodes }) {
  byId('result').hidden = !uses;
  if (!uses) {
    return;
  }
  write(byId('result-title'), step.title);
  write(byId('outcome'), outcome ?? '');
  write(byId('code'), step.code);
  for (const id of ['ranking', 'costs', 'convergence']) {
    byId(id).hidden = id !== (step.result ?? 'convergence');
  }
  showRanking(uses);
  for (const [column, mode] of ['sync', 'async'].entries()) {
    costOf(uses.costs[mode]).forEach((text, row) => write(byId('costs').tBodies[0].rows[row].cells[column + 1], text));
  }
  showConvergence(uses, nodes.find(node => node.isUp));
}

/** The mean delay, the bytes and the messages of one mode, as texts. */
export function costOf(cost) {
  return !cost?.writes || !cost.seconds ? ['–', '–', '–'] : [
    duration(cost.delayMillis / cost.writes),
    `${(cost.bytes / cost.seconds / 1000).toFixed(1)} kB/s`,
    (cost.messages / cost.seconds).toFixed(0),
  ];
}

function showRanking({ rooms, lastMove }) {
  byId('rooms').replaceChildren(...rooms.ranking.map(({ name, users }) => {
    const item = document.createElement('li');
    const bar = document.createElement('i');
    bar.style.width = `${Math.min(users, 10) * 6}%`;
    bar.style.background = colourOf(name);
    item.append(Object.assign(document.createElement('span'), { textContent: name }), bar, String(users));
    return item;
  }));
  write(byId('move'), `${lastMove}. The ranking is that of ${rooms.node}.`);
}

function showConvergence({ held, converged, lacking }, first) {
  for (const [id, value] of [['held', held], ['converged', converged]]) {
    write(byId(id), value ?? 'no value');
    byId(id).style.setProperty('--value', value ? colourOf(value) : 'var(--line)');
  }
  write(byId('held-by'), `${first?.name ?? 'no node'} holds`);
  const isWaiting = held !== converged;
  write(byId('waiting'), isWaiting ? `converged() waits${lacking.length > 0 ? ` for ${list(lacking)}` : ''}.`
    : lacking.length > 0 ? `converged() does not wait for members that have failed: ${list(lacking)}.`
      : 'Every member that is up holds this.');
}
