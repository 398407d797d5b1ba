// What all pages share: the theme switch, forms that fail in place, and live updates.

const root = document.documentElement;

document.getElementById("theme").addEventListener("click", () => {
  const dark = root.dataset.theme ? root.dataset.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  root.dataset.theme = dark ? "light" : "dark";
  localStorage.setItem("theme", root.dataset.theme);
  document.dispatchEvent(new Event("console:theme"));
});

const address = new URL(location);
if (address.searchParams.has("done")) {
  address.searchParams.delete("done");
  history.replaceState(null, "", address);
}

document.addEventListener("keydown", event => {
  const search = document.querySelector("input[type=search]");
  if (event.key === "/" && search && !event.target.matches("input, textarea, select")) {
    event.preventDefault();
    search.select();
  }
});

/** Returns the response, or null if the console sends the browser elsewhere. Throws an error whose message is for the user. */
export async function send(url, options = {}) {
  let response;
  try {
    response = await fetch(url, {...options, headers: {"X-Console": "1"}, signal: AbortSignal.timeout(60_000)});
  } catch {
    throw new Error("This broker's console does not answer. If the broker is down, open the console of another one.");
  }
  if (response.headers.has("X-Location")) {
    location.assign(response.headers.get("X-Location"));
    return null;
  }
  if (!response.ok) {
    throw new Error(response.status === 413 ? "The form is larger than the console accepts (256 KiB)." : await response.text());
  }
  return response;
}

/** Like send, but returns the response's text. */
export async function request(url, options = {}) {
  return (await send(url, options))?.text() ?? null;
}

const parse = html => new DOMParser().parseFromString(html, "text/html");

// Times

export const inUtc = () => localStorage.getItem("times") === "utc";
export const zone = () => (inUtc() ? "UTC" : Intl.DateTimeFormat().resolvedOptions().timeZone);

/** Makes the forms take times in the zone in which the console lists records. */
export function askInShownZone() {
  for (const field of document.querySelectorAll("input[name=zone]")) field.value = zone();
  const label = document.getElementById("at-zone");
  if (label) label.textContent = zone();
}

// The time in a link keeps the zone in which it was written.
if (!["from", "to"].some(choice => new URLSearchParams(location.search).get(choice) === "time")) askInShownZone();

// Forms

document.addEventListener("input", ({target}) => {
  if (target.dataset.confirm) {
    target.setCustomValidity(target.value === target.dataset.confirm ? "" : "Type the name exactly as shown.");
  }
});

document.addEventListener("change", ({target}) => {
  if (target.matches("[data-submit]")) target.form.requestSubmit();
});

// A quick answer can put another form's button under the second click of a double click.
document.addEventListener("click", event => {
  if (event.detail > 1 && event.target.closest("form[method=post] button:not([type=button])")) event.preventDefault();
});

document.addEventListener("submit", async event => {
  const form = event.target;
  if (form.getAttribute("method") !== "post") {
    root.classList.add("loading");
    return;
  }
  event.preventDefault();
  if (form.ariaBusy) return;
  form.ariaBusy = "true";
  form.querySelector(".form-error")?.remove();
  try {
    const body = new URLSearchParams(new FormData(form, event.submitter));
    const html = await request(form.getAttribute("action"), {method: "POST", body});
    // The browser is leaving. The form stays busy, or it could act again until the next page arrives.
    if (html === null) return;
    document.querySelector("main").replaceWith(parse(html).querySelector("main"));
  } catch (error) {
    const message = Object.assign(document.createElement("p"), {className: "notice bad form-error", role: "alert"});
    message.textContent = error.message;
    form.append(message);
    message.scrollIntoView({block: "nearest"});
  }
  form.ariaBusy = null;
});

addEventListener("beforeunload", () => root.classList.add("loading"));
addEventListener("pageshow", ({persisted}) => {
  root.classList.remove("loading");
  if (persisted) for (const form of document.forms) form.ariaBusy = null;
});

// Live updates: each element with an id and data-live="MILLISECONDS" follows the same element of the reloaded page.

/** Changes only what differs, which keeps focus, selection and open details, and lets CSS animate. */
function morph(old, fresh) {
  if (old.nodeName !== fresh.nodeName || old.id !== fresh.id) {
    old.replaceWith(fresh);
  } else if (old.nodeType !== Node.ELEMENT_NODE) {
    if (old.nodeValue !== fresh.nodeValue) old.nodeValue = fresh.nodeValue;
  } else {
    for (const name of new Set([...old.getAttributeNames(), ...fresh.getAttributeNames()])) {
      const value = fresh.getAttribute(name);
      if (name === "open" || value === old.getAttribute(name)) continue;
      if (value === null) old.removeAttribute(name);
      else old.setAttribute(name, value);
    }
    if (old.hasAttribute("data-keep")) return;
    const olds = [...old.childNodes];
    const freshes = [...fresh.childNodes];
    freshes.forEach((child, i) => (olds[i] ? morph(olds[i], child) : old.append(child)));
    olds.slice(freshes.length).forEach(child => child.remove());
  }
}

async function refresh(regions) {
  const stale = document.getElementById("stale");
  try {
    const html = await request(location.href);
    if (!html) return;
    const page = parse(html);
    for (const region of [...regions, document.getElementById("incomplete")]) {
      const fresh = page.getElementById(region.id);
      if (fresh) morph(region, fresh);
    }
    stale.hidden = true;
    document.dispatchEvent(new Event("console:refreshed"));
  } catch (error) {
    stale.textContent = `This page is out of date. ${error.message}`;
    stale.hidden = false;
  }
}

const pause = document.getElementById("pause");
pause.addEventListener("click", () => {
  pause.ariaPressed = String(pause.ariaPressed !== "true");
  pause.textContent = pause.ariaPressed === "true" ? "Paused" : "Live";
});

async function follow() {
  const regions = () => [...document.querySelectorAll("[data-live]")];
  let tookMs = [0, 0];
  while (regions().length > 0) {
    pause.hidden = false;
    // A page that is costly to build is reloaded less often. One slow answer does not count.
    const waitMs = Math.max(5 * Math.min(...tookMs), Math.min(...regions().map(region => Number(region.dataset.live))));
    await new Promise(resolve => setTimeout(resolve, Math.min(waitMs, 15_000)));
    const start = performance.now();
    if (!document.hidden && pause.ariaPressed !== "true") await refresh(regions());
    tookMs = [tookMs[1], performance.now() - start];
  }
  pause.hidden = true;
}

follow();
