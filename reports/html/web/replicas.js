// Draws the logs of all replicas at the decisive instants, side by side. All panels share one axis
// of offsets. The axis is logarithmic between the offsets at which something differs: five lost
// records must be visible beside a thousand that survived.
const PANEL = {width: 400, left: 98, right: 360, top: 16, row: 46};
const logWords = run.log.quorum
  ? {epoch: "term", watermark: "end of what is committed", offset: "index"}
  : {epoch: "epoch", watermark: "high watermark", offset: "offset"};

function offsetAxis(snapshots) {
  const replicas = snapshots.flatMap(snapshot => snapshot.replicas);
  const borders = replicas
    .flatMap(({start, end, durable, watermark, lostFrom, lostUntil}) => [
      start,
      end,
      durable,
      watermark,
      ...(lostUntil ? [lostFrom, lostUntil] : []),
    ])
    .concat(run.log.offsets);
  const epochStarts = distinct(
    replicas.flatMap(replica => replica.epochs.map(epoch => epoch.start)),
  );
  const offsets = distinct([...borders, ...epochStarts]).sort((a, b) => a - b);
  // a long run has many epochs
  const weight = offset => (borders.includes(offset) ? 1 : Math.min(1, 3 / epochStarts.length));
  let size = 0;
  const positions = new Map(
    offsets.map((at, i) => [at, (size += i && weight(at) * (1 + Math.log(at - offsets[i - 1])))]),
  );
  return offset => PANEL.left + ((PANEL.right - PANEL.left) * positions.get(offset)) / (size || 1);
}

const offsetRange = (from, until) => (until - from === 1 ? `${from}` : `${from}–${until - 1}`);

function replicaText(replica) {
  return [
    `log start ${replica.start}, log end ${replica.end}, synced below ${replica.durable}`,
    `${logWords.watermark} ${replica.watermark}`,
    ...replica.epochs.map(
      ({epoch, start}) => `${logWords.epoch} ${epoch} from ${logWords.offset} ${start}`,
    ),
  ].join("\n");
}

function drawReplica(svg, labels, replica, snapshot, x, y) {
  const {node, role, start, end, durable, watermark, epochs, lostFrom, lostUntil} = replica;
  const row = add(svg, "g", {class: `replica ${role}`});
  const standing = role + (snapshot.isr.includes(node) ? ", in ISR" : "");
  const box = (from, until, more) =>
    add(row, "rect", {x: x(from), y, width: x(until) - x(from), height: 18, ...more});
  explained(row, snapshot.at, () => [
    `${node}: ${standing}`,
    timeText(snapshot.at),
    replicaText(replica),
  ]);
  add(row, "text", {class: "name", y: y + 8}, shortName(node, PANEL.left - 6, FONTS.name));
  add(row, "text", {class: "minor", y: y + 20}, standing);
  epochs.forEach(({epoch, start: first}, i) => {
    const [from, until] = [Math.max(first, start), Math.min(epochs[i + 1]?.start ?? end, end)];
    if (until <= from) return;
    box(from, until, {class: "records", fill: epochColour(epoch)});
    const name = fitting([`${logWords.epoch} ${epoch}`, `${epoch}`], x(until) - x(from) - 6);
    if (name) add(row, "text", {x: x(from) + 4, y: y + 13}, name);
  });
  if (durable < end) box(Math.max(durable, start), end, {class: "unsynced", y: y + 14, height: 4});
  if (lostUntil) {
    box(lostFrom, lostUntil, {class: "truncated"});
    labels.centred(
      row,
      `lost ${offsetRange(lostFrom, lostUntil)}`,
      "loss",
      (x(lostFrom) + x(lostUntil)) / 2,
      y + 30,
    );
  }
  add(row, "path", {class: "watermark", d: `M${x(watermark)} ${y + 18}v-19l-3 -5h6l-3 5`});
  const crossesLoss = width => lostUntil > end && x(lostUntil) < x(end) + width + 6;
  labels.write(row, `${end}`, "minor", FONTS.minor, width => [
    [x(crossesLoss(width) ? lostUntil : end) + 4, y + 13],
  ]);
  if (watermark !== end) labels.beside(row, `${watermark}`, "minor", x(watermark) + 1, [y - 3]);
}

function drawSnapshot(snapshot, x, isLast) {
  const figure = add(byId("snapshots"), "figure");
  const caption = add(figure, "figcaption");
  for (const step of snapshot.steps) add(caption, "b", {class: step.kind}, step.number);
  const losers = snapshot.replicas
    .filter(replica => replica.lostUntil)
    .map(replica => replica.node);
  const operation = run.operations.items.find(it => it.offending && it.end === snapshot.at);
  const otherwise = losers.length
    ? `${losers.join(", ")} lost the end of the log`
    : operation?.gist || operation?.text;
  const told = snapshot.steps.find(step => losers.includes(step.node)) ?? snapshot.steps.at(-1);
  add(caption, "time", {}, timeText((told ?? snapshot).at));
  caption.append(clipped(told?.text ?? (isLast ? "what survived" : otherwise) ?? "", 300));
  const height = PANEL.top + PANEL.row * snapshot.replicas.length;
  const svg = add(figure, "svg", {viewBox: `0 0 ${PANEL.width} ${height + 8}`, role: "img"});
  svg.ariaLabel = snapshot.replicas
    .map(replica => `${replica.node}, ${replica.role}: ${replicaText(replica)}`)
    .join(". ");
  for (const offset of run.log.offsets) {
    add(svg, "path", {class: "thread violation", d: `M${x(offset)} 6V${height - 6}`});
    add(
      svg,
      "text",
      {class: "inside offending", x: x(offset), y: height + 4},
      `${logWords.offset} ${offset}`,
    );
  }
  const labels = new Labels(PANEL.left, PANEL.width);
  snapshot.replicas.forEach((replica, i) =>
    drawReplica(svg, labels, replica, snapshot, x, PANEL.top + PANEL.row * i),
  );
}

// Instants at which nothing differs share a panel.
function distinctSnapshots() {
  const panels = [];
  for (const snapshot of run.log.snapshots.items) {
    const isr = run.log.leaders.items.findLast(decided => decided.at <= snapshot.at)?.isr ?? [];
    const look = JSON.stringify([snapshot.replicas, isr], (key, value) =>
      key.startsWith("lost") ? 0 : value,
    );
    const differs =
      panels.at(-1)?.look !== look || snapshot.replicas.some(replica => replica.lostUntil);
    if (differs) panels.push({...snapshot, isr, look, steps: []});
    panels.at(-1).steps.push(...steps.filter(step => Math.abs(step.at - snapshot.at) < 1e-10));
  }
  return panels;
}

function drawReplicas() {
  const section = byId("replicas");
  const snapshots = distinctSnapshots();
  section.hidden = !snapshots.length;
  section.querySelector("h2").textContent = `What each replica of ${run.log.name} held`;
  const x = offsetAxis(snapshots);
  for (const snapshot of snapshots) drawSnapshot(snapshot, x, snapshot === snapshots.at(-1));
  const keys = {
    watermark: logWords.watermark,
    unsynced: "not synced yet",
    truncated: "cut off or lost since the step before",
  };
  addLegend(section, keys, "The number after a log is its end. Lengths are not to scale.");
}
