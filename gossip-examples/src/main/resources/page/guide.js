// The guided tour: three uses and a partition. Each step acts on the cluster, and then reports the result.
import { act, say } from './actions.js';
import { duration, list } from './text.js';
import { mark } from './timeline.js';
import { costOf, show as showResult } from './uses.js';

/** Milliseconds after which a step without a result reports "not yet", so that the next one can begin. */
const LIMIT = 15_000;

/** Seconds for which users move, and for which each mode is measured. */
const MEASURED = 3;

const panel = document.getElementById('guide');
const button = document.getElementById('next');
const steps = document.getElementById('steps');
const failure = document.getElementById('guide-failure');
const topics = document.getElementById('topic');

const put = (node, value) => act({ do: 'put', node, topic: 'flags', key: 'colour', value });
const up = view => view.nodes.filter(node => node.isUp);
const haveAll = (nodes, value) => nodes.every(node => node.text === value);
const resume = view => Promise.all(view.nodes.filter(node => node.state === 'paused')
  .map(node => act({ do: 'resume', node: node.name })));

const CONVERGED = 'flags.converged(Ack.holders()).subscribe(\n  state -> show(state.get("colour")));';

const STEPS = [
  {
    title: 'Write on one node',
    hint: 'every node gets the value',
    button: 'Write blue',
    topic: 'flags',
    code: 'flags.put("colour", "blue").subscribe();\nflags.view().value("colour")\n  .subscribe(this::show);',
    async act(view) {
      await act({ do: 'heal' });
      await resume(view);
      await put(up(view)[0].name, 'blue');
    },
    isDone: view => haveAll(up(view), 'blue') && view.fate.isEverywhere,
    tell: view => `on all ${up(view).length} nodes after ${view.fate.large}`,
  },
  {
    title: 'Compose streams',
    hint: 'a view counts and ranks rooms',
    button: 'Move users between rooms',
    topic: 'rooms',
    result: 'ranking',
    code: 'rooms.view()\n  .countBy((user, room) -> room)\n  .top(4, comparingByValue(reverseOrder()))',
    act: () => act({ do: 'compose' }).then(() => new Promise(resolve => setTimeout(resolve, 1000 * MEASURED))),
    isDone: ({ uses }) => uses.rooms.ranking.reduce((sum, room) => sum + room.users, 0) === uses.rooms.users,
    tell: ({ uses }) => `the view on ${uses.rooms.node} follows the writes of all nodes`,
  },
  {
    title: 'Switch the mode',
    hint: 'sync, then async, under constant writes',
    button: 'Write prices and switch',
    topic: 'prices',
    result: 'costs',
    code: 'prices.switchTo(\n  Mode.async(ofSeconds(1)), Scope.CLUSTER)\n  .subscribe();',
    async act() {
      await act({ do: 'sync', topic: 'prices' });
      await act({ do: 'prices' });
      await until(({ uses }) => !uses.costs.async && uses.costs.sync?.seconds >= MEASURED, 'prices');
      await act({ do: 'async', topic: 'prices' });
    },
    isDone: ({ uses }) => uses.costs.async?.seconds >= MEASURED && uses.costs.async.writes > 0,
    tell: ({ uses }) => ['sync', 'async'].map(mode => `${mode}: ${costOf(uses.costs[mode]).slice(0, 2).join(', ')}`).join('; '),
  },
  {
    title: 'Converged state',
    hint: 'it shows only what all members hold',
    button: 'Pause a node, write pink',
    topic: 'flags',
    code: CONVERGED,
    async act(view) {
      await act({ do: 'stop-writes' });
      await act({ do: 'pause', node: up(view).at(-1).name });
      await put(up(view)[0].name, 'pink');
    },
    isDone: view => haveAll(up(view).slice(0, -1), 'pink') && view.uses.lacking.join() === up(view).at(-1).name,
    tell: ({ uses }) => `converged() stays ${uses.converged}, and waits for ${list(uses.lacking)}`,
  },
  {
    title: 'Resume the node',
    hint: 'converged() catches up',
    button: 'Resume the node',
    topic: 'flags',
    code: CONVERGED,
    act: resume,
    isDone: view => haveAll(up(view), 'pink') && view.uses.converged === 'pink',
    tell: () => 'all hold pink, and converged() has emitted it',
  },
  {
    title: 'Cut the network',
    hint: 'both sides go on writing',
    button: 'Cut, write green and orange',
    topic: 'flags',
    code: 'left.put("colour", "green").subscribe();\nright.put("colour", "orange").subscribe();',
    async act(view) {
      await act({ do: 'cut' });
      await put(up(view)[0].name, 'green');
      await put(up(view).at(-1).name, 'orange');
    },
    isDone: view => view.sides.length > 1 && up(view).every(node => ['green', 'orange'].includes(node.text)),
    tell: view => view.groups.filter(group => group.members[0].isUp)
      .map(group => `${group.text} on ${group.members.length}`).join(', '),
  },
  {
    title: 'Heal it',
    hint: 'they agree again by themselves',
    button: 'Heal the network',
    topic: 'flags',
    code: CONVERGED,
    act: () => act({ do: 'heal' }),
    isDone: view => view.sides.length === 0 && haveAll(up(view), up(view)[0]?.text),
    tell: (view, took) => `all agree after ${duration(took)}: the later write, ${up(view)[0].text}, wins`,
  },
];

/** The result text of each finished step. */
let results = [];

/** The step whose code and result are shown: the one that began last. */
let current = STEPS[0];
let newest;
let waiting;

for (const step of STEPS) {
  const item = document.createElement('li');
  const title = document.createElement('b');
  title.textContent = step.title;
  item.append(title, document.createElement('small'));
  steps.append(item);
}

function show() {
  [...steps.children].forEach((item, place) => {
    item.className = place < results.length ? 'done' : place === results.length ? 'now' : '';
    if (place === results.length) {
      item.setAttribute('aria-current', 'step');
    } else {
      item.removeAttribute('aria-current');
    }
    item.querySelector('small').textContent = results[place] ?? STEPS[place].hint;
  });
  button.textContent = STEPS[results.length]?.button ?? 'Begin again';
}

/** Updates the guide for a new frame. The guide is hidden on a read-only page. */
export function follow(view) {
  panel.hidden = !view.uses;
  newest = view;
  showResult(current, results[STEPS.indexOf(current)], view);
  waiting?.();
}

function until(isDone, topic) {
  return new Promise(resolve => {
    const end = isInTime => {
      clearTimeout(timer);
      waiting = undefined;
      resolve(isInTime);
    };
    const timer = setTimeout(() => end(false), LIMIT);
    waiting = () => newest.uses && newest.topic.name === topic && isDone(newest) && end(true);
    waiting();
  });
}

button.addEventListener('click', async () => {
  if (results.length === STEPS.length) {
    results = [];
    show();
  }
  const step = current = STEPS[results.length];
  button.disabled = true;
  failure.textContent = '';
  if (topics.value !== step.topic) {
    topics.value = step.topic;
    topics.dispatchEvent(new Event('change'));
  }
  mark(`step ${results.length + 1}`);
  try {
    const start = performance.now();
    await step.act(newest);
    const isInTime = await until(step.isDone, step.topic);
    const result = isInTime ? step.tell(newest, performance.now() - start) : `not yet: ${newest.fate.text}`;
    results.push(result);
    say(`${step.title}: ${result}. ${newest.summary}`);
  } catch (refused) {
    failure.textContent = refused.message;
    say(refused.message);
  }
  button.disabled = false;
  show();
  follow(newest);
});

show();
