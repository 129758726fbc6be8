// A cycle of dependencies, as Elle draws it: a transaction is a row of its operations, and an edge
// joins the two operations that prove it. Edges lead downwards, and the last one returns to the top
// on the left. The proofs stand beside the picture.
const CYCLE = {left: 56, top: 30, box: 36, gap: 58, font: {size: 12, weight: 400}};
const DEPENDENCIES = {
  ww: "the second transaction wrote the version after that of the first",
  wr: "the second transaction read what the first wrote",
  rw: "the first transaction did not see what the second wrote",
  process: "one process ran the first transaction and then the second",
  realtime: "the first transaction had ended when the second began",
  commit: "a reader's view forces the first transaction to commit before the second",
};

// Returns: the x of the edges that enter and leave it, and its right end.
function drawTransaction(svg, node, y) {
  const family = getComputedStyle(document.body).getPropertyValue("--mono");
  const row = add(svg, "g", {class: node.dependency ? "transaction" : "transaction skipped"});
  const width =
    Math.max(textWidth(node.name, FONTS.label), textWidth(node.origin, FONTS.minor)) + 20;
  const middle = CYCLE.left + width / 2;
  add(row, "rect", {class: "title", x: CYCLE.left, y, width, height: CYCLE.box});
  add(row, "text", {class: "inside name", x: middle, y: y + (node.origin ? 15 : 22)}, node.name);
  add(row, "text", {class: "inside minor", x: middle, y: y + 29}, node.origin);
  let right = CYCLE.left + width;
  const middles = node.operations.map((operation, i) => {
    const text = clipped(operation, 44);
    const box = {x: right, y, width: textWidth(text, CYCLE.font, family) + 20, height: CYCLE.box};
    const cell = add(row, "g", {
      class: i === node.enteredAt || i === node.leftAt ? "cell involved" : "cell",
    });
    add(cell, "rect", box);
    add(cell, "text", {class: "inside", x: right + box.width / 2, y: y + 22}, text);
    explained(cell, 0, () => [node.name, node.origin, operation]);
    right += box.width;
    return right - box.width / 2;
  });
  return {y, right, entry: middles[node.enteredAt] ?? middle, exit: middles[node.leftAt] ?? middle};
}

function drawDependency(svg, node, from, to) {
  const [y0, y1] = [from.y + CYCLE.box, to.y - 7];
  const returns = to.y <= from.y;
  const [below, above, side] = [y0 + 22, to.y - 22, 14];
  const d = returns
    ? `M${from.exit} ${y0}V${below - 8}q0 8 -8 8H${side + 8}q-8 0 -8 -8` +
      `V${above + 8}q0 -8 8 -8H${to.entry - 8}q8 0 8 8`
    : `M${from.exit} ${y0}C${from.exit} ${y0 + 34} ${to.entry} ${y1 - 30} ${to.entry} ${y1}`;
  const edge = add(svg, "g", {class: `dependency ${node.dependency || "skipped"}`});
  add(edge, "path", {class: "shaft", d: `${d}V${y1}`});
  add(edge, "path", {class: "tip", d: `M${to.entry} ${to.y - 1}l-4.5 -9h9z`});
  if (!node.dependency) return;
  const [x, y] = returns
    ? [(from.exit + side) / 2, below]
    : [(from.exit + to.entry) / 2, (y0 + y1) / 2];
  const width = textWidth(node.dependency, FONTS.label) + 14;
  add(edge, "rect", {x: x - width / 2, y: y - 9, width, height: 18, rx: 9});
  add(edge, "text", {class: "inside name", x, y: y + 4}, node.dependency);
  explained(edge, 0, () => [node.dependency, DEPENDENCIES[node.dependency], node.because]);
}

function explainCycle(parent) {
  const list = add(parent, "ol");
  run.cycle.forEach((node, i) => {
    const item = add(list, "li");
    if (!node.dependency) return item.append(`The cycle goes on through ${node.name}.`);
    add(item, "b", {class: `dependency ${node.dependency}`}, node.dependency);
    const words = add(item, "span");
    add(
      words,
      "strong",
      {},
      `${node.name} comes before ${run.cycle[(i + 1) % run.cycle.length].name}`,
    );
    words.append(`: ${node.because}.`);
  });
  add(
    parent,
    "p",
    {class: "conclusion"},
    `So ${run.cycle[0].name} comes before itself: no order of these transactions exists.`,
  );
  for (const kind of distinct(run.cycle.map(node => node.dependency)).filter(Boolean))
    add(parent, "p", {class: "aside"}, `${kind}: ${DEPENDENCIES[kind]}.`);
}

function drawCycle() {
  const section = byId("cycle");
  section.hidden = !run.cycle.length;
  if (section.hidden) return;
  byId("sentence")?.remove(); // it has the same proofs in one paragraph
  const columns = add(section, "div");
  const frame = newPicture(columns);
  const svg = add(frame, "svg", {role: "img", "aria-label": "The cycle of dependencies"});
  const rows = run.cycle.map((node, i) =>
    drawTransaction(svg, node, CYCLE.top + i * (CYCLE.box + CYCLE.gap)),
  );
  run.cycle.forEach((node, i) => drawDependency(svg, node, rows[i], rows[(i + 1) % rows.length]));
  const width = Math.max(...rows.map(row => row.right)) + 2;
  svg.setAttribute("viewBox", `0 0 ${width} ${rows.at(-1).y + CYCLE.box + 34}`);
  svg.style.width = `${width}px`;
  explainCycle(add(columns, "div"));
}
