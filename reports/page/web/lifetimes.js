
// When sessions, znodes or the like existed, on one axis of time around the causal chain. Each group shows those that the finding
// is about, and then those that began or ended nearest to it.
const LIFETIMES = {width: 1200, left: 330, right: 1180, top: 34, row: 17, rowsOfAGroup: 10};

function drawLifetimes() {
  const all = run.lifetimes.items;
  byId("lifetimes").hidden = !all.length;
  if (!all.length) return;
  const [first, last] = [Math.min(...run.instants), Math.max(...run.instants)];
  const margin = Math.max((last - first) / 8, 0.02);
  const [from, until] = [Math.max(first - margin, 0), last + margin];
  const x = at => LIFETIMES.left + ((LIFETIMES.right - LIFETIMES.left) * (clamp(at, from, until) - from)) / (until - from);
  const distance = it => (it.offending ? -1 : Math.min(Math.abs(it.begin - last), Math.abs(it.end - last)));
  const svg = add(byId("lifetimes"), "svg", {role: "img"});
  const groups = distinct(all.map(it => it.group)).sort();
  byId("lifetimes").querySelector("h2").textContent = groups.join(" and ").toLowerCase().replace(/^./, c => c.toUpperCase());
  let y = LIFETIMES.top;
  for (const group of groups) {
    const inView = all.filter(it => it.group === group && (it.offending || (it.end >= from && it.begin <= until)));
    const shown = inView.sort((a, b) => distance(a) - distance(b)).slice(0, LIFETIMES.rowsOfAGroup);
    const more = inView.length > shown.length ? ` (${shown.length} of ${inView.length})` : "";
    add(svg, "text", {class: "name", y: (y += LIFETIMES.row)}, group + more);
    for (const it of shown.sort((a, b) => a.begin - b.begin)) {
      const row = add(svg, "g", {class: it.offending ? "offending" : "event"});
      add(row, "text", {x: 12, y: (y += LIFETIMES.row)}, clipped(it.name, 52));
      add(row, "rect", {class: "band", x: x(it.begin), y: y - 10, width: Math.max(x(it.end) - x(it.begin), 2), height: 12});
      explained(row, it.begin, () => [it.name, `${timeText(it.begin)} to ${timeText(it.end)}`, it.text]);
    }
  }
  let free = 0;  // the badges of steps that are close in time stand side by side
  for (const step of steps) {
    free = Math.max(x(step.at), free + 21);
    add(svg, "path", {class: `thread ${step.kind}`, d: `M${free} 24L${x(step.at)} ${LIFETIMES.top + 6}V${y + 6}`});
    addBadge(svg, step, free, 15);
  }
  add(svg, "text", {class: "minor", x: LIFETIMES.left, y: y + 20}, timeText(from));
  add(svg, "text", {class: "minor", x: LIFETIMES.right - 44, y: y + 20}, timeText(until));
  svg.setAttribute("viewBox", `0 0 ${LIFETIMES.width} ${y + 26}`);
  svg.ariaLabel = groups.join(", ");
}
