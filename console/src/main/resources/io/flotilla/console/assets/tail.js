// The live tail: asks every second for records that are newer than those shown, and puts them on top.

import {request} from "./console.js";

const INTERVAL_MS = 1000;
const MAX_SHOWN = 200;

const list = document.getElementById("records");
const stale = document.getElementById("stale");
const pause = document.getElementById("pause");
pause.hidden = !list;

async function poll() {
  const html = await request(list.dataset.poll);
  if (!html) return;
  const page = new DOMParser().parseFromString(html, "text/html");
  const fresh = page.getElementById("records");
  if (!fresh) throw new Error(page.getElementById("problem").textContent);
  list.dataset.poll = fresh.dataset.poll;
  document.getElementById("gaps").replaceWith(page.getElementById("gaps"));
  const arrived = [...fresh.children];
  if (arrived.length > 0) document.querySelector(".empty")?.remove();
  arrived.forEach(record => record.classList.add("fresh"));
  list.prepend(...arrived);
  [...list.children].slice(MAX_SHOWN).forEach(record => record.remove());
}

let tookMs = 0;
while (list) {
  // A tail that is costly to read is read less often.
  await new Promise(resolve => setTimeout(resolve, Math.max(INTERVAL_MS, 2 * tookMs)));
  const start = performance.now();
  try {
    if (!document.hidden && pause.ariaPressed !== "true") await poll();
    stale.hidden = true;
  } catch (error) {
    stale.textContent = `The tail is interrupted, and keeps trying. ${error.message}`;
    stale.hidden = false;
  }
  tookMs = performance.now() - start;
}
