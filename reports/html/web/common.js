// Shared code of the page: it holds the data, formats times and creates elements. The files of this
// folder become one script, in the order of CMakeLists.txt. Text enters the page as text nodes
// only, never as markup.
"use strict";

const byId = id => document.getElementById(id);
const run = JSON.parse(byId("diagram-data").textContent); // reports/html/diagram_json.cc
const explanation = JSON.parse(byId("summary-data").textContent).explanation;
/** @param {{offending: boolean, supporting?: boolean}} operation */
const isInWitness = operation => operation.offending || Boolean(operation.supporting);
const steps = explanation.chain.map((cause, index) => {
  const at = cause.at_ns / 1e9;
  const witness = run.operations.items.find(
    operation => operation.offending && operation.end === at,
  );
  const named = run.lanes.find(lane => lane.name === cause.text.split(/[ ,:]/)[0]);
  const decisive = byId("chain").children[index].querySelector("mark") !== null;
  return {
    ...cause,
    at,
    decisive,
    number: index + 1,
    node: cause.node || witness?.lane || named?.name,
  };
});

const clamp = (value, low, high) => Math.min(high, Math.max(low, value));
const distinct = list => [...new Set(list)];
const byName = new Intl.Collator("en", {numeric: true}).compare;
const median = list => [...list].sort((a, b) => a - b)[list.length >> 1];
const clipped = (text, length) => (text.length > length ? text.slice(0, length - 1) + "…" : text);
const epochColour = epoch => `var(--epoch-${Math.max(epoch, 0) % 5})`;

// Appends an element to `parent`: one of SVG inside a picture, else one of HTML.
function add(parent, tag, attributes = {}, text = "") {
  const isSvg = tag === "svg" || parent instanceof SVGElement;
  const element = isSvg
    ? document.createElementNS("http://www.w3.org/2000/svg", tag)
    : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.textContent = text;
  return parent.appendChild(element);
}

// Exactly as in events.txt, so that a search finds it: the microseconds are cut off, not rounded.
function timeText(time) {
  const ns = Math.round(time * 1e9);
  return tickText(run.end < 0.01 ? time : Math.trunc(ns / 1000) / 1e6, 1e-6);
}

// For an axis, with enough digits to tell apart two times that differ by `precision`.
function tickText(time, precision) {
  if (!run.hasClock) return `event ${Math.round(time)}`;
  if (run.end < 0.01) return `${Math.round(time * 1e9)} ns`;
  return `${time.toFixed(clamp(Math.ceil(-Math.log10(precision) - 1e-9), 0, 9))} s`.replace(
    /^-(?=[0.]+ )/,
    "",
  );
}

function durationText(time) {
  if (!run.hasClock) return `${Math.round(time)} events`;
  const [unit, name] = [
    [1, "s"],
    [1e-3, "ms"],
    [1e-6, "µs"],
  ].find(([size]) => time >= size) ?? [1e-9, "ns"];
  return `${Number((time / unit).toPrecision(2))} ${name}`;
}

function faultFamily(fault) {
  if (/disk|sync|_error|_write|space|rot|page|lost_|wipe/.test(fault.name)) return "disk";
  return /partition|clog|hold_|stall|reset|half_open|refuse|window|network|host/.test(fault.name)
    ? "network"
    : "process";
}

// To a reader who knows Kafka, a partition is something else.
const FAULT_NAMES = {partition: "network cut", kill: "killed", stall: "lost packet"};
const faultName = fault => FAULT_NAMES[fault.name] ?? fault.name.replaceAll("_", " ");

// The numbered circle of a link of the causal chain.
function addBadge(parent, step, x, y) {
  const badge = add(parent, "g", {class: `badge ${step.kind}`});
  if (step.decisive) add(badge, "circle", {class: "halo", cx: x, cy: y, r: 14});
  add(badge, "circle", {cx: x, cy: y, r: 10});
  add(badge, "text", {x, y: y + 4}, step.number);
  return explained(badge, step.at, () => [
    `Step ${step.number}`,
    timeText(step.at),
    step.text,
  ]);
}

// The badges of steps that are close in time stand side by side, between `left` and `right`.
// Returns: their x.
function badgePositions(wanted, left, right) {
  const room = 25; // a halo touches the next badge
  let x = left - room;
  return wanted.map(
    (position, i) => (x = clamp(position, x + room, right - room * (wanted.length - 1 - i))),
  );
}

// `keys`: texts by the class that they explain. A class that the section does not have is left out.
function addLegend(section, keys, remark) {
  const used = Object.entries(keys).filter(([key]) => section.querySelector(`svg .${key}`));
  const legend = add(section, "p", {class: "legend"});
  for (const [key, text] of used) add(legend, "span", {class: `key ${key}`}, text);
  add(legend, "span", {}, remark);
}

// Gives `element` a tooltip. `describe` returns its title, a line about time, and its text.
function explained(element, at, describe) {
  element.classList.add("item");
  return Object.assign(element, {at, describe});
}

function explainFault(element, fault) {
  const lasting = fault.end > fault.begin ? ` for ${durationText(fault.end - fault.begin)}` : "";
  return explained(element, fault.begin, () => [
    faultName(fault),
    timeText(fault.begin) + lasting,
    fault.target,
  ]);
}

function addDescription(parent, lines) {
  lines.forEach((text, line) => text && add(parent, ["b", "small", "pre"][line], {}, text));
}

// Shows the tooltip of `item` near a point of the window; without an item, hides it.
function showTooltip(item, x, y) {
  const tooltip = byId("tooltip");
  document.querySelector(".current")?.classList.remove("current");
  tooltip.hidden = !item;
  if (!item) return;
  item.classList.add("current");
  tooltip.replaceChildren();
  addDescription(tooltip, item.describe());
  if (item.thing) {
    const text = tooltip.querySelector("pre");
    const more = text?.scrollHeight > text?.clientHeight ? "The text goes on. " : "";
    add(tooltip, "small", {}, `${more}Click or press Enter to pin it.`);
  }
  const fitsBelow = y + 20 + tooltip.offsetHeight < innerHeight;
  tooltip.style.left = `${Math.max(0, Math.min(x + 14, innerWidth - tooltip.offsetWidth - 24))}px`;
  tooltip.style.top = `${Math.max(0, fitsBelow ? y + 16 : y - tooltip.offsetHeight - 12)}px`;
}
