// Draws the lifetimes of sessions, znodes and similar objects on one time axis around the causal
// chain. Each group shows the objects that the finding is about, and then those that began or ended
// nearest to the finding.
const LIFETIMES = {left: 330, row: 17, rowsOfAGroup: 10};

function drawLifetimes() {
  const all = run.lifetimes.items;
  byId("lifetimes").hidden = !all.length;
  if (!all.length) return;
  const frame = newPicture(byId("lifetimes"));
  const axis = new TimelineAxis(frame, Math.min(LIFETIMES.left, frame.clientWidth / 3));
  const last = run.instants.at(-1);
  const distance = it =>
    it.offending ? -1 : Math.min(Math.abs(it.begin - last), Math.abs(it.end - last));
  const svg = add(frame, "svg", {role: "img"});
  const groups = distinct(all.map(it => it.group)).sort();
  byId("lifetimes").querySelector("h2").textContent = groups
    .join(" and ")
    .toLowerCase()
    .replace(/^./, c => c.toUpperCase());
  let y = TimelineAxis.TOP;
  for (const group of groups) {
    const inView = all.filter(
      it => it.group === group && (it.offending || axis.sees(it.begin, it.end)),
    );
    const shown = inView.sort((a, b) => distance(a) - distance(b)).slice(0, LIFETIMES.rowsOfAGroup);
    const more = inView.length > shown.length ? ` (${shown.length} of ${inView.length})` : "";
    add(svg, "text", {class: "name", y: (y += LIFETIMES.row)}, group + more);
    for (const it of shown.sort((a, b) => a.begin - b.begin)) {
      const row = add(svg, "g", {class: it.offending ? "offending" : "event"});
      add(row, "text", {x: 12, y: (y += LIFETIMES.row)}, shortName(it.name, axis.left - 18));
      add(row, "rect", {class: "band", ...axis.span(it, y - 10, 12)});
      explained(row, it.begin, () => [
        it.name,
        `${timeText(it.begin)} to ${timeText(it.end)}`,
        it.text,
      ]);
    }
  }
  axis.finish(svg, y + 8);
  addLegend(byId("lifetimes"), {offending: "what the finding is about"}, "Time is not to scale.");
  svg.ariaLabel = groups.join(", ");
}
