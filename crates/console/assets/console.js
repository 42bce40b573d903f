// Live updates: requests the page's own URL as an event stream and applies the parts that have changed.
"use strict";

const SILENCE_MAX_MS = 4000; // The node sends an update every second.
const RETRY_MS = 1000;

const silent = document.getElementById("silent");
let heard = Date.now();
let heardAt = document.getElementById("clock")?.textContent ?? "";
let source = null;
let isOver = false; // The user has lost access to the page.

// Patches `old` to match `now`. Unchanged nodes are left alone, which preserves selection, input, open details and
// focus.
function update(old, now) {
  if (old.nodeType !== now.nodeType || old.nodeName !== now.nodeName) {
    old.replaceWith(now.cloneNode(true));
    return;
  }
  if (old.dataset?.held) return;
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

function follow() {
  source?.close();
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
  source.addEventListener("over", (event) => {
    isOver = true;
    source.close();
    say(`${JSON.parse(event.data)} Last updated at ${heardAt} UTC.`);
  });
  source.addEventListener("trouble", (event) => {
    heard = Date.now();
    say(`${JSON.parse(event.data)} Last updated at ${heardAt} UTC.`);
  });
}

function look() {
  if (document.hidden || isOver) return;
  if (Date.now() - heard > SILENCE_MAX_MS) {
    say(`This node is not responding. Last updated at ${heardAt} UTC. Try this page on another node.`);
  }
  // Browsers reconnect automatically after a broken connection, but not after an HTTP error.
  if (source === null || source.readyState === EventSource.CLOSED) follow();
}

if (document.body.hasAttribute("data-live")) {
  follow();
  setInterval(look, RETRY_MS);
  // Close the stream while the tab is hidden, so that it puts no load on the node.
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) {
      source?.close();
      source = null;
    } else if (!isOver) {
      heard = Date.now();
      follow();
    }
  });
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

document.addEventListener("keydown", (event) => {
  const types = event.target.closest("input, select, textarea");
  if (event.key === "/" && !types && !event.ctrlKey && !event.metaKey && !event.altKey) {
    event.preventDefault();
    document.querySelector(".search input")?.focus();
  }
});
