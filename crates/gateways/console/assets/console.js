// Live updates: requests the page's own URL as an event stream and applies the parts that have changed. Also retries
// confirmed commands. The console works without this script.
"use strict";

const SILENCE_MAX_MS = 4000; // The node sends an update every second.
const CHECK_MS = 1000;
// Over HTTP/1.1, a browser opens at most 6 connections to a node for all its tabs together, and a stream occupies one.
// Hidden pages therefore have no stream. The STREAMS_MAX most recently used visible pages have one, and the others poll.
const STREAMS_MAX = 3;
const POLL_MS = 5000;
const PEER_TIMEOUT_MS = 3 * CHECK_MS;
const RETRY_MS = 1000;
const RETRY_FOR_MS = 60000;
const ATTEMPT_TIMEOUT_MS = 15000; // Longer than the node's own timeout for a command.

const silent = document.getElementById("silent");
let heard = Date.now();
let heardAt = document.getElementById("clock")?.textContent ?? "";
let source = null;
let isOver = false; // The user has lost access to the page.
let usedAt = 0; // When this page last became visible or got the focus.
let pollAt = 0; // The earliest time for the next poll.
let channel = null; // The channel on which the visible pages of this node announce themselves to each other.
const pageId = Math.random();
const peers = new Map(); // The other visible pages: their last announcement, by page id.

// Patches `old` to match `now`. Unchanged nodes are left alone, which preserves selection, input, open details and
// focus.
function update(old, now) {
  if (old.nodeType !== now.nodeType || old.nodeName !== now.nodeName) {
    old.replaceWith(now.cloneNode(true));
    return;
  }
  // Do not update a form that the user has started to fill in, or the chart values that the pointer is showing.
  if (old.dataset?.held || old.dataset?.edited) return;
  if (old.nodeType !== Node.ELEMENT_NODE) {
    if (old.data !== now.data) old.data = now.data;
    return;
  }
  for (const { name, value } of now.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  for (const { name } of [...old.attributes]) {
    const isUsers = name === "open" && old.nodeName === "DETAILS";
    if (!now.hasAttribute(name) && !isUsers) old.removeAttribute(name);
  }
  updateChildren(old, now);
}

function updateChildren(old, now) {
  const children = [...old.childNodes];
  [...now.childNodes].forEach((child, place) => {
    if (place < children.length) update(children[place], child);
    else old.append(child.cloneNode(true));
  });
  children.slice(now.childNodes.length).forEach((child) => child.remove());
}

function say(why) {
  silent.hidden = !why;
  if (silent.textContent !== why) silent.textContent = why;
  document.body.classList.toggle("old", Boolean(why));
}

function hear() {
  heard = Date.now();
  say("");
}

function mayStream() {
  if (performance.getEntriesByType("navigation")[0]?.nextHopProtocol === "h2") return true;
  let ahead = 0;
  for (const [id, peer] of peers) {
    if (Date.now() - peer.seenAt > PEER_TIMEOUT_MS) peers.delete(id);
    else if (peer.usedAt > usedAt || (peer.usedAt === usedAt && id > pageId)) ahead += 1;
  }
  return ahead < STREAMS_MAX;
}

function disconnect() {
  source?.close();
  source = null;
}

// Closes the stream to free its connection until the next poll. A random delay keeps several pages from polling at
// once.
function pause() {
  disconnect();
  pollAt = Date.now() + POLL_MS * (0.5 + Math.random() / 2);
}

function follow() {
  disconnect();
  source = new EventSource(location.href);
  source.addEventListener("part", (event) => {
    const { id, html } = JSON.parse(event.data);
    const now = document.createElement("template");
    now.innerHTML = html;
    const part = document.getElementById(id) ?? document.createElement("section");
    if (!part.id) {
      part.id = id;
      document.getElementById("main").append(part);
    }
    updateChildren(part, now.content);
    heardAt = document.getElementById("clock")?.textContent ?? heardAt;
    hear();
  });
  source.addEventListener("complete", () => {
    if (!mayStream()) pause();
  });
  source.addEventListener("over", (event) => {
    isOver = true;
    disconnect();
    say(`${JSON.parse(event.data)} Last updated at ${heardAt} UTC.`);
  });
  source.addEventListener("trouble", (event) => {
    heard = Date.now();
    say(`${JSON.parse(event.data)} Last updated at ${heardAt} UTC.`);
  });
}

function check() {
  if (document.hidden || isOver) return;
  channel.postMessage({ id: pageId, usedAt });
  if (source === null && !mayStream() && Date.now() < pollAt) return;
  // Restart the timer that detects an unresponsive node. Time that the page spent hidden or between polls must not
  // count.
  if (source === null) heard = Date.now();
  if (Date.now() - heard > SILENCE_MAX_MS) {
    say(`This node is not responding. Last updated at ${heardAt} UTC. Try this page on another node.`);
  }
  // Browsers reconnect automatically after a broken connection, but not after an HTTP error.
  if (source === null || source.readyState === EventSource.CLOSED) follow();
}

function activate() {
  usedAt = Date.now();
  if (document.hidden) disconnect();
  else check();
}

if (document.body.hasAttribute("data-live")) {
  channel = new BroadcastChannel("live-pages");
  channel.addEventListener("message", ({ data }) => peers.set(data.id, { usedAt: data.usedAt, seenAt: Date.now() }));
  activate();
  setInterval(check, CHECK_MS);
  document.addEventListener("visibilitychange", activate);
  window.addEventListener("focus", activate);
}

// Shows the values of the chart element under the pointer. Live updates do not overwrite them while the pointer stays.
for (const kind of ["pointerover", "pointerdown"]) {
  document.addEventListener(kind, (event) => {
    const said = event.target.closest?.("[data-says]");
    const place = said?.closest("section")?.querySelector(".says");
    document.querySelectorAll("[data-held]").forEach((held) => held !== place && delete held.dataset.held);
    if (!place) return;
    place.textContent = said.dataset.says;
    place.dataset.held = "true";
  });
}

for (const kind of ["focusin", "input"]) {
  document.addEventListener(kind, ({ target }) => {
    if (target.form) target.form.dataset.edited = "true";
  });
}

// A click on a level of the order book copies its price into the order form.
document.addEventListener("click", ({ target }) => {
  const price = target.closest?.("[data-price]")?.dataset.price;
  const field = document.querySelector("#enter [name=price]");
  if (!price || !field) return;
  field.value = price;
  field.form.dataset.edited = "true";
});

// Submits a confirmed command until its result is known. Every attempt has the same command id.
async function submitCommand(form) {
  const button = form.querySelector("button");
  const progress = document.getElementById("progress");
  const body = new URLSearchParams(new FormData(form));
  button.disabled = true;
  for (const until = Date.now() + RETRY_FOR_MS; Date.now() < until; ) {
    try {
      const response = await fetch(form.action, { method: "POST", body, signal: AbortSignal.timeout(ATTEMPT_TIMEOUT_MS) });
      if (response.redirected && response.status < 500) return location.replace(response.url);
      if (response.status < 500 && response.status !== 429) {
        const page = new DOMParser().parseFromString(await response.text(), "text/html");
        document.getElementById("main").replaceWith(page.getElementById("main"));
        document.title = page.title;
        return;
      }
    } catch {
      // The node is unreachable, and may be restarting.
    }
    progress.textContent = "Waiting for the cluster. Retrying; the command is applied only once.";
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
  progress.textContent = "The result is unknown. Submit this form again; the command is applied only once.";
  button.disabled = false;
}

const command = document.querySelector("form[data-command]");
if (command) {
  // With the id in the URL, reloading this page or returning to it yields the same command.
  const url = new URL(location.href);
  url.searchParams.set("id", command.elements.id.value);
  history.replaceState(null, "", url);
  command.addEventListener("submit", (event) => {
    event.preventDefault();
    submitCommand(command);
  });
}

document.addEventListener("keydown", (event) => {
  const types = event.target.closest("input, select, textarea");
  if (event.key === "/" && !types && !event.ctrlKey && !event.metaKey && !event.altKey) {
    event.preventDefault();
    document.querySelector(".search input")?.focus();
  }
});
