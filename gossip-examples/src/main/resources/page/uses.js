// The code of the guide's current step, and what its subscriptions on the nodes have emitted.
import { colourOf } from './colours.js';
import { NO_NODE, duration, list, short, textOf, write } from './text.js';

const byId = id => document.getElementById(id);

export function show(step, outcome, view) {
  const { uses } = view;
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
  showRanking(uses.rooms);
  write(byId('move'), movesOf(view));
  for (const [column, mode] of ['sync', 'async'].entries()) {
    costOf(uses.costs[mode]).forEach((text, row) => write(byId('costs').tBodies[0].rows[row].cells[column + 1], text));
  }
  showConvergence(uses.converged);
}

/** The mean delay, the bytes and the messages of one mode, as texts. */
export function costOf(cost) {
  return !cost?.writes || !cost.seconds ? ['–', '–', '–'] : [
    duration(cost.delayMillis / cost.writes),
    `${(cost.bytes / cost.seconds / 1000).toFixed(1)} kB/s`,
    (cost.messages / cost.seconds).toFixed(0),
  ];
}

function showRanking(rooms) {
  byId('rooms').replaceChildren(...rooms.ranking.map(({ name, users }) => {
    const item = document.createElement('li');
    const bar = document.createElement('i');
    bar.style.width = `${Math.min(users, 10) * 6}%`;
    bar.style.background = colourOf(name);
    item.append(Object.assign(document.createElement('span'), { textContent: name }), bar, String(users));
    return item;
  }));
}

/** Names the last move and the node that ranks, and says why the ranking misses moves if it does. */
function movesOf({ uses: { rooms, lastMove }, nodes }) {
  const up = nodes.filter(node => node.isUp);
  if (up.length === 0) {
    return NO_NODE;
  }
  if (rooms.node === '') {
    return 'No users are moving: each step of the guide ends the writes of the one before.';
  }
  const reader = nodes.find(node => node.name === rooms.node);
  const silent = up.filter(node => node !== reader && (node.state === 'paused' || node.side !== reader?.side));
  const reason = !reader?.isUp ? ', which is not up'
    : reader.state === 'paused' ? ', which is paused and receives no moves of other nodes'
      : silent.length > 0 ? `, which is cut off from ${list(silent.map(node => node.name))}` : '';
  return `${lastMove}. The ranking is that of ${rooms.node}${reason}.`;
}

function showConvergence(converged) {
  const { topic, key, holder, held, reader, hasState, value } = converged;
  write(byId('held-by'), `${short(key ?? 'no key')} in ${topic}${holder ? `, as ${holder} holds it` : ''}`);
  showValue('held', textOf(held), held);
  write(byId('converged-on'), reader ? `converged() on ${reader} has emitted` : 'converged() has emitted');
  showValue('converged', hasState ? textOf(value) : 'nothing yet', value);
  write(byId('waiting'), holder === undefined ? NO_NODE : sentencesOf(converged).join(' '));
}

function showValue(id, text, value) {
  write(byId(id), short(text));
  byId(id).style.setProperty('--value', value === null ? 'var(--line)' : colourOf(value));
}

/** Says which nodes lack the value, for which converged() waits, and which it does not count. */
function sentencesOf({ holder, held, reader, members, lacking, awaited, uncounted, isEmitted, merges, isUniform }) {
  const sentences = [];
  const value = `“${short(textOf(held))}”`;
  // The reader does not wait for a write of a node that is not its member.
  const isAwaited = holder === reader || members.includes(holder);
  if (!isEmitted && reader && members.length === 0) {
    sentences.push(`converged() emits nothing while ${reader} has no other member.`);
  } else if (!isEmitted && isAwaited) {
    sentences.push(awaited.length > 0 ? `converged() waits for ${list(awaited)}.`
      : lacking.includes(reader) ? `converged() waits until the write reaches ${reader}.` : 'converged() waits for confirmations.');
  }
  if (merges && !isUniform) {
    sentences.push('The nodes hold different additions. All of them count once they have reached every node.');
  } else if (lacking.length === 0) {
    sentences.push(held === null ? 'No node that is up has this key.' : `Every node that is up holds ${value}.`);
  } else {
    sentences.push(`${list(lacking)} ${lacking.length === 1 ? 'lacks' : 'lack'} ${held === null ? 'the removal' : value}.`);
  }
  if (reader && uncounted.length > 0) {
    sentences.push(`converged() does not wait for ${list(uncounted, Infinity)}, which ${reader} regards as failed or has not met.`);
  }
  return sentences;
}
