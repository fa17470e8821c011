// The guided tour: three uses and a partition. Each step acts on the cluster, and then reports the result.
import { act, say } from './actions.js';
import { NO_NODE, duration, list, short, textOf } from './text.js';
import { mark } from './timeline.js';
import { costOf, show as showResult } from './uses.js';

/** Milliseconds after which a step without a result fails. It can then be repeated. */
const LIMIT = 15_000;

/** Seconds for which users move, and for which each mode is measured. */
const MEASURED = 3;

const button = document.getElementById('next');
const steps = document.getElementById('steps');
const failure = document.getElementById('guide-failure');
const topics = document.getElementById('topic');

/** The key under which the results survive a reload. The path has the token, which is new for each demo. */
const SAVED = `guide ${location.pathname}`;

const put = (node, value) => act({ do: 'put', node, topic: 'flags', key: 'colour', value });
const up = view => view.nodes.filter(node => node.isUp);
const haveAll = (nodes, value) => nodes.every(node => node.text === value);
const agreed = ({ uses: { converged } }) => short(textOf(converged.held));
const keyOf = ({ uses: { converged } }) => short(converged.key);
const isColour = ({ uses: { converged } }) => converged.topic === 'flags' && converged.key === 'colour';

/**
 * Whether the nodes hold the same writes of the topic, and converged() has emitted the value of its key. Since each node
 * writes telemetry every second, the nodes can agree only on single keys of that topic.
 */
function isSettled({ uses: { converged } }) {
  return converged.isEmitted && converged.lacking.length === 0 && (converged.isUniform || converged.topic === 'telemetry');
}

/** Ends what earlier steps or the user have left: constant writes, cuts and pauses. */
async function begin() {
  const { stops } = newest.uses;
  await act({ do: 'restore' });
  await act({ do: 'stop-writes' });
  await until(({ uses, nodes, sides }) =>
    uses.stops > stops && sides.length === 0 && nodes.every(node => node.state !== 'paused'));
}

/** Writes blue on the first node, and waits until all have that write. */
async function writeBlue() {
  const before = Math.max(0, ...newest.fates.keys());
  await put(up(newest)[0].name, 'blue');
  await until(view => view.write?.number > before && haveAll(up(view), 'blue'));
}

const CONVERGED = 'flags.converged(Ack.holders()).subscribe(\n  state -> show(state.get("colour")));';

/**
 * A step without a topic applies to the key that was last written, since it only ends a disturbance. Results stay in the
 * list, so they are in the past tense. That of a step that `disturbs` is shown beside the state only while it is true.
 */
const STEPS = [
  {
    title: 'Write on one node',
    hint: 'every node gets the value',
    button: 'Write blue',
    topic: 'flags',
    code: 'flags.put("colour", "blue").subscribe();\nflags.view().value("colour")\n  .subscribe(this::show);',
    act: () => begin().then(writeBlue),
    isDone: view => view.fate.isEverywhere,
    tell: view => `on all ${up(view).length} nodes after ${view.fate.large}`,
  },
  {
    title: 'Compose streams',
    hint: 'a view counts and ranks rooms',
    button: 'Move users between rooms',
    topic: 'rooms',
    result: 'ranking',
    code: 'rooms.view()\n  .countBy((user, room) -> room)\n  .top(4, comparingByValue(reverseOrder()))',
    async act() {
      await begin();
      await act({ do: 'compose' });
      await new Promise(resolve => setTimeout(resolve, 1000 * MEASURED));
    },
    isDone: ({ uses }) => uses.rooms.hasAllUsers,
    tell: ({ uses }) => `the view on ${uses.rooms.node} followed the writes of all nodes`,
  },
  {
    title: 'Switch the mode',
    hint: 'sync, then async, under constant writes',
    button: 'Write prices and switch',
    topic: 'prices',
    result: 'costs',
    code: 'prices.switchTo(\n  Mode.async(ofSeconds(1)), Scope.CLUSTER)\n  .subscribe();',
    async act(view) {
      const node = up(view)[0].name;
      await begin();
      await act({ do: 'sync', node, topic: 'prices' });
      await act({ do: 'prices' });
      await until(({ uses }) => uses.costs.sync?.seconds >= MEASURED && uses.costs.sync.writes > 0);
      await act({ do: 'async', node, topic: 'prices' });
    },
    isDone: ({ uses }) => uses.costs.async?.seconds >= MEASURED && uses.costs.async.writes > 0,
    tell: ({ uses }) => ['sync', 'async'].map(mode => `${mode}: ${costOf(uses.costs[mode]).slice(0, 2).join(', ')}`).join('; '),
  },
  {
    title: 'Converged state',
    hint: 'it shows only what all members hold',
    button: 'Pause a node, write pink',
    topic: 'flags',
    disturbs: true,
    code: CONVERGED,
    async act(view) {
      await begin();
      await writeBlue();
      await until(isSettled);
      await act({ do: 'pause', node: up(view).at(-1).name });
      await until(({ nodes }) => nodes.some(node => node.state === 'paused'));
      await put(up(view)[0].name, 'pink');
    },
    isDone: view => haveAll(up(view).slice(0, -1), 'pink') && view.uses.converged.awaited.includes(up(view).at(-1).name),
    tell: ({ uses: { converged } }) => `converged() stayed ${short(textOf(converged.value))}, and waited for ${list(converged.awaited)}`,
  },
  {
    title: 'Resume the node',
    hint: 'converged() catches up',
    button: 'Resume the node',
    code: CONVERGED,
    act: begin,
    isDone: isSettled,
    tell: view => `all held ${keyOf(view)} = ${agreed(view)}, and converged() emitted it`,
  },
  {
    title: 'Cut the network',
    hint: 'both sides go on writing',
    button: 'Cut, write green and orange',
    topic: 'flags',
    disturbs: true,
    code: 'left.put("colour", "green").subscribe();\nright.put("colour", "orange").subscribe();',
    async act(view) {
      await begin();
      await act({ do: 'cut' });
      await until(({ sides }) => sides.length > 1);
      await put(up(view)[0].name, 'green');
      await put(up(view).at(-1).name, 'orange');
    },
    isDone: view => view.sides.length > 1 && up(view).every(node => node.text === (node.side === 0 ? 'green' : 'orange')),
    tell: view => view.groups.filter(group => group.members[0].isUp)
      .map(group => `${group.text} on ${group.members.length}`).join(', '),
  },
  {
    title: 'Heal it',
    hint: 'they agree again by themselves',
    button: 'Heal the network',
    code: CONVERGED,
    act: begin,
    isDone: isSettled,
    tell: (view, took) => `all agreed after ${duration(took)}: `
      + (isColour(view) ? `the later write, ${agreed(view)}, won`
        : `${keyOf(view)} = ${agreed(view)}${view.uses.converged.merges ? ', the sum of all additions' : ''}`),
  },
];

/** The result text of each finished step. */
let results = JSON.parse(sessionStorage.getItem(SAVED) ?? '[]');

/** The step whose code and result are shown: the one that began last. */
let current = STEPS[Math.max(0, results.length - 1)];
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

/** Updates the guide for a new frame. */
export function follow(view) {
  newest = view;
  const isOver = current.disturbs && (obstacleOf(view) || !current.isDone(view));
  showResult(current, isOver ? '' : results[STEPS.indexOf(current)], view);
  waiting?.();
}

/** Waits for a frame that meets the condition. Fails if none does in time, or if too few nodes are up. */
function until(isMet) {
  return new Promise((resolve, reject) => {
    const end = reason => {
      clearTimeout(timer);
      waiting = undefined;
      if (reason) {
        reject(new Error(reason));
      } else {
        resolve();
      }
    };
    const timer = setTimeout(() => end(`The step has no result after ${LIMIT / 1000} s. Click to try again. ${newest.summary}`), LIMIT);
    waiting = () => {
      const obstacle = obstacleOf(newest);
      if (obstacle || isMet(newest)) {
        end(obstacle);
      }
    };
    waiting();
  });
}

/** Says why no step can run in this view; undefined if one can. */
function obstacleOf(view) {
  if (!view.uses) {
    return 'The guide does not work while a recording is shown.';
  }
  return [NO_NODE, 'The guide needs two nodes that are up. Start another one under “Disturb”.'][up(view).length];
}

/** Runs a step, and returns the text of its result. */
async function run(step) {
  const obstacle = obstacleOf(newest);
  if (obstacle) {
    throw new Error(obstacle);
  }
  current = step;
  const topic = step.topic ?? newest.uses.converged.topic;
  if (topics.value !== topic) {
    topics.value = topic;
    topics.dispatchEvent(new Event('change'));
  }
  mark(`step ${STEPS.indexOf(step) + 1}`);
  const start = performance.now();
  await step.act(newest);
  await until(step.isDone);
  return step.tell(newest, performance.now() - start);
}

// While a step runs, the button and the choice of the topic are locked. A button that is `disabled` would lose the focus.
button.addEventListener('click', async () => {
  if (button.ariaDisabled) {
    return;
  }
  if (results.length === STEPS.length) {
    results = [];
    show();
  }
  const step = STEPS[results.length];
  button.ariaDisabled = 'true';
  topics.disabled = true;
  failure.textContent = '';
  try {
    results.push(await run(step));
    sessionStorage.setItem(SAVED, JSON.stringify(results));
    say(`${step.title}: ${results.at(-1)}. ${newest.summary}`);
  } catch (refused) {
    failure.textContent = refused.message;
    say(refused.message);
  }
  button.ariaDisabled = null;
  topics.disabled = false;
  show();
  follow(newest);
});

show();
