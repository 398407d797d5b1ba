// Runs searches and downloads as a series of short requests, so that the broker keeps nothing and other users get their turn.

import {send} from "./console.js";
import {load, showTimes} from "./records.js";

const MAX_MATCHES = 500;
const MAX_DOWNLOAD_MIB = 256;

const number = value => value.toLocaleString("en");
const count = (value, one, many = `${one}s`) => `${number(value)} ${value === 1 ? one : many}`;

/** The pause lets another user's step in. Those who found the console busy return at different times. */
const pause = busy => new Promise(resolve => setTimeout(resolve, busy ? 100 + 200 * Math.random() : 30));

/** Shows the progress of a search or download, with its button to stop. */
function startTask(id, text) {
  const element = document.getElementById(id);
  const [progress, status, button] = element.children;
  const task = {
    progress,
    stopped: false,
    say: words => (status.textContent = words),
    end(words) {
      task.say(words);
      progress.hidden = button.hidden = true;
    },
  };
  button.onclick = () => (task.stopped = true);
  element.hidden = progress.hidden = button.hidden = false;
  task.say(text);
  return task;
}

// Search

const list = document.getElementById("records");
const onward = () => document.querySelector(".pager [rel=next]");

/** A field is missing only if every step missed it. A step that searched no record hides its notices. */
function keepMissingFields(page) {
  const notices = root => [...root.querySelectorAll("[data-missing-field]")];
  for (const notice of notices(document)) {
    const again = notices(page).find(other => other.dataset.missingField === notice.dataset.missingField);
    if (!again) notice.remove();
    else if (notice.hidden) notice.replaceWith(again);
  }
}

const partitionOf = row => row.id.split("-")[0];
const millisOf = row => Number(row.querySelector("time")?.dataset.millis ?? -1);

/** Steps read some partitions before others, so a later match can belong above earlier ones. Each partition keeps its order. */
function insertByTime(row) {
  const direction = list.dataset.order === "newest first" ? -1 : 1;
  let next = null;
  for (let other = list.lastElementChild; other && partitionOf(other) !== partitionOf(row); other = other.previousElementSibling) {
    if (direction * (millisOf(other) - millisOf(row)) <= 0) break;
    next = other;
  }
  list.insertBefore(row, next);
}

/** Adds one step's matches, and takes over its notices and its link to the next step. */
function addStep(page) {
  [...page.getElementById("records").children].forEach(insertByTime);
  keepMissingFields(page);
  const gaps = document.getElementById("gaps");
  if (page.getElementById("gaps").children.length > 0) gaps.replaceWith(page.getElementById("gaps"));
  const empty = document.querySelector(".empty");
  if (list.children.length > 0) empty?.remove();
  else if (page.querySelector(".empty")) empty?.replaceWith(page.querySelector(".empty"));
  document.querySelector(".pager span").replaceWith(page.querySelector(".pager span"));
  const next = page.querySelector(".pager [rel=next]");
  if (next) onward().href = next.getAttribute("href");
  else onward().remove();
  showTimes();
}

let searching = false;

async function search() {
  searching = true;
  onward().hidden = true;
  const task = startTask("search", "Searching…");
  let ending = "";
  try {
    while (onward() && !task.stopped && list.children.length < MAX_MATCHES) {
      const page = await load(onward().href);
      if (!page) return;
      const step = page.getElementById("records").dataset;
      const busy = "busy" in step;
      const covered = Number(list.dataset.covered) + Number(step.covered);
      const total = covered + Number(step.remaining);
      list.dataset.covered = covered;
      addStep(page);
      document.getElementById("summary").textContent =
        `${count(list.children.length, "match", "matches")} in ${count(covered, "offset")}, ${list.dataset.order}`;
      task.progress.value = covered / Math.max(1, total);
      task.say(busy ? "Waiting for other searches…" : `Searched ${number(covered)} of ${count(total, "offset")}…`);
      if (!busy && step.covered === "0" && step.remaining !== "0") throw new Error("The remaining partitions cannot be read now.");
      await pause(busy);
    }
    if (!onward()) ending = document.querySelector("#gaps .notice") ? "The search has ended, but see the notice above." : "The search is complete.";
    else ending = task.stopped ? "Stopped." : "The page is full. Continue on the next one, or download all matches.";
  } catch (error) {
    ending = `The search is interrupted. ${error.message}`;
  }
  task.end(ending);
  if (onward()) onward().hidden = false;
  searching = false;
}

if (list && "search" in list.dataset && onward()) {
  onward().addEventListener("click", event => {
    if (list.children.length >= MAX_MATCHES) return;
    event.preventDefault();
    if (!searching) search();
  });
  search();
}

// Download

/** Fills in the parts and totals. Returns why it ended early, or nothing. */
async function collect(url, task, parts, totals) {
  let position = "the start";
  let bytes = 0;
  try {
    while (url) {
      if (task.stopped) return `The download was stopped at ${position}.`;
      if (bytes >= MAX_DOWNLOAD_MIB * 2 ** 20) return `The download reached its limit of ${MAX_DOWNLOAD_MIB} MiB at ${position}.`;
      const response = await send(url);
      if (!response) return "The session ended.";
      const busy = response.status === 202;
      if (!busy) {
        parts.push(await response.blob());
        bytes += parts.at(-1).size;
        Object.keys(totals).forEach(name => (totals[name] += Number(response.headers.get(`X-${name}`))));
        url = response.headers.get("X-Next");
        position = response.headers.get("X-Position");
        if (url) task.say(`Downloading: ${count(totals.records, "record")} so far, at ${position}…`);
      }
      await pause(busy);
    }
  } catch (error) {
    return `The download failed at ${position}. ${error.message}`;
  }
}

let downloading = false;

async function download(link) {
  downloading = true;
  const format = link.dataset.download;
  const task = startTask("download", "Downloading…");
  const parts = [];
  const totals = {records: 0, uncommitted: 0, skipped: 0, unread: 0, undecoded: 0};
  const cutOff = await collect(link.href, task, parts, totals);
  downloading = false;
  if (parts.length === 0) return task.end(cutOff);
  // The same lines as RecordFile.incomplete writes.
  if (cutOff) parts.push(format === "csv" ? `"INCOMPLETE: ${cutOff.replaceAll('"', '""')}"\r\n` : `${JSON.stringify({incomplete: cutOff})}\n`);
  const name = `${location.pathname.split("/")[2]}${cutOff || totals.skipped || totals.unread ? "-incomplete" : ""}.${format}`;
  const href = URL.createObjectURL(new Blob(parts));
  Object.assign(document.createElement("a"), {href, download: name}).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
  task.end([
    `Saved ${count(totals.records, "record")} as ${name}.`,
    cutOff,
    totals.skipped && `The file lacks ${count(totals.skipped, "offset")}, and says which.`,
    totals.unread && `The file lacks ${count(totals.unread, "partition")} that did not answer, and says which.`,
    totals.uncommitted && `Marked as not committed: ${number(totals.uncommitted)}. Tick Committed only to leave them out.`,
    totals.undecoded && "Some records were not decoded, so they were searched and saved as bytes.",
  ].filter(Boolean).join(" "));
}

for (const link of document.querySelectorAll("[data-download]")) {
  link.addEventListener("click", event => {
    event.preventDefault();
    if (!downloading) download(link);
  });
}
