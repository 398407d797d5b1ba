// The live tail: asks every second for records that are newer than those shown, and puts them on top.

import {load, showTimes} from "./records.js";

const INTERVAL_MS = 1000;
const MAX_SHOWN = 200;

const list = document.getElementById("records");
const stale = document.getElementById("stale");
const pause = document.getElementById("pause");
pause.hidden = !list;

const summary = document.getElementById("summary");
const title = summary?.textContent;
/** Rows that have arrived but are not shown yet, newest first. */
const waiting = document.createDocumentFragment();

const trim = rows => [...rows.children].slice(MAX_SHOWN).forEach(row => row.remove());

/** New rows wait while a record is open, since they would push it off the screen. */
function showWaiting() {
  if (!list.querySelector(":scope > li > details[open]")) {
    list.prepend(waiting);
    trim(list);
    showTimes();
  }
  const rows = waiting.childElementCount;
  summary.textContent = rows === 0 ? title : `Live tail: ${rows}${rows === MAX_SHOWN ? " or more" : ""} new. Close the open record to see them.`;
}

list?.addEventListener("toggle", showWaiting, true);

async function poll() {
  const page = await load(list.dataset.poll);
  if (!page) return;
  const fresh = page.getElementById("records");
  list.dataset.poll = fresh.dataset.poll;
  document.getElementById("gaps").replaceWith(page.getElementById("gaps"));
  const arrived = [...fresh.children];
  if (arrived.length > 0) document.querySelector(".empty")?.remove();
  arrived.forEach(record => record.classList.add("fresh"));
  waiting.prepend(...arrived);
  trim(waiting);
  showWaiting();
  await refreshOutcomes();
  showTimes();
}

let turn = 0;

/** A record often arrives before its transaction ends. Each turn reads those of one partition again, from the oldest. */
async function refreshOutcomes() {
  const undecided = [...list.querySelectorAll("[data-outcome=OPEN], [data-outcome=UNKNOWN]")];
  const oldest = [...new Map(undecided.map(row => row.id.slice(1).split("-")))];
  if (oldest.length === 0) return;
  const [partition, at] = oldest[turn++ % oldest.length];
  const address = new URL(location);
  address.searchParams.delete("tail");
  Object.entries({partition, at, from: "offset"}).forEach(([name, value]) => address.searchParams.set(name, value));
  const page = await load(address);
  for (const row of undecided) {
    const fresh = page?.getElementById(row.id);
    if (fresh && fresh.dataset.outcome !== row.dataset.outcome) {
      fresh.querySelector("details").open = row.querySelector("details").open;
      row.replaceWith(fresh);
    }
  }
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
