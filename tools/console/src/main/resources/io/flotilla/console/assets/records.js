// What the pages about records share: local time, copying, and the arrow keys in the table.

import {askInShownZone, inUtc, request, send, zone} from "./console.js";

/** Loads a page of records. Returns null if the browser leaves, and throws an error whose message is for the user. */
export async function load(url) {
  const html = await request(url);
  if (!html) return null;
  const page = new DOMParser().parseFromString(html, "text/html");
  if (!page.getElementById("records")) throw new Error(page.getElementById("problem").textContent);
  return page;
}

// Times

const utcButton = document.getElementById("utc");
const clock = date => date.toISOString().replace("T", " ").slice(0, -1);

function offset(minutes) {
  const digits = number => String(Math.floor(number)).padStart(2, "0");
  return `${minutes < 0 ? "-" : "+"}${digits(Math.abs(minutes) / 60)}:${digits(Math.abs(minutes) % 60)}`;
}

export function showTimes() {
  const utc = inUtc();
  for (const time of document.querySelectorAll("time[data-millis]")) {
    const date = new Date(Number(time.dataset.millis));
    const minutes = -date.getTimezoneOffset();
    const local = new Date(date.getTime() + minutes * 60_000);
    // A producer may set a time beyond JavaScript's range.
    if (Number.isNaN(local.getTime())) continue;
    const both = minutes === 0 ? time.title : `${clock(local)}${offset(minutes)} · ${time.title}`;
    const text = time.dataset.style === "both" ? both : clock(utc ? date : local);
    if (time.textContent !== text) time.textContent = text;
  }
  if (utcButton) {
    utcButton.ariaPressed = String(utc);
    document.getElementById("zone").textContent = `Time (${zone()})`;
  }
}

utcButton?.addEventListener("click", () => {
  localStorage.setItem("times", inUtc() ? "local" : "utc");
  showTimes();
  askInShownZone();
});
showTimes();

// Copying

/** Browsers offer navigator.clipboard only over HTTPS and on loopback. */
async function toClipboard(text) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  document.addEventListener("copy", event => {
    event.clipboardData.setData("text/plain", text);
    event.preventDefault();
  }, {once: true});
  if (!document.execCommand("copy")) throw new Error("The browser refused to copy.");
}

document.addEventListener("click", async ({target}) => {
  if (!target.dataset.copy) return;
  const status = target.parentElement.querySelector("[role=status]");
  status.textContent = "";
  try {
    const response = await send(target.dataset.copy);
    if (!response) return;
    await toClipboard(await response.text());
    status.textContent = response.headers.get("X-Encoding") === "base64" ? "Copied as Base64, since it is not text." : "Copied.";
  } catch (error) {
    status.textContent = error.message;
  }
});

// A message belongs to the subject that it was listed for.

document.addEventListener("input", ({target}) => {
  if (target.name?.endsWith("Subject")) target.form.elements[target.name.replace("Subject", "Message")]?.closest("label").remove();
});

// Enter and Space expand a row by themselves.

document.addEventListener("keydown", event => {
  const step = {ArrowDown: 1, ArrowUp: -1}[event.key];
  if (!step || !event.target.matches("summary.line")) return;
  event.preventDefault();
  const rows = [...document.querySelectorAll("summary.line")];
  rows[rows.indexOf(event.target) + step]?.focus();
});
