// Opens recordings, and plays them in the place of the live cluster.
import { Recording } from './recording.js';

const STEP = 100;

const file = document.getElementById('file');
const controls = document.getElementById('controls');
const moment = document.getElementById('moment');
const play = document.getElementById('play');
const live = document.getElementById('live');
const clock = document.getElementById('clock');
const errorText = document.getElementById('answer');

let recording;
let playing;

/** The recording that is shown, and the moment; undefined if the page shows what happens now. */
export function opened() {
  return recording && { recording, millis: Number(moment.value) };
}

/** @param show draws a frame */
export function prepare(show) {
  const showMoment = () => {
    clock.textContent = `${(moment.value / 1000).toFixed(1)} of ${(recording.length / 1000).toFixed(1)} s`;
    show(recording.frame(Number(moment.value)));
  };
  const stop = () => {
    clearInterval(playing);
    playing = undefined;
    play.textContent = 'Play';
  };
  file.addEventListener('change', async () => {
    errorText.textContent = '';
    try {
      const opened = await Recording.read(file.files[0]);
      stop();
      recording = opened;
      moment.max = STEP * Math.ceil(opened.length / STEP);
      moment.value = 0;
      controls.hidden = false;
      showMoment();
    } catch (failure) {
      errorText.textContent = failure.message;
    }
  });
  moment.addEventListener('input', showMoment);
  play.addEventListener('click', () => {
    if (playing) {
      stop();
      return;
    }
    play.textContent = 'Pause';
    playing = setInterval(() => {
      moment.value = Number(moment.value) + STEP;
      showMoment();
      if (moment.value === moment.max) {
        stop();
      }
    }, STEP);
  });
  live.addEventListener('click', () => {
    stop();
    recording = undefined;
    file.value = '';
    controls.hidden = true;
  });
}
