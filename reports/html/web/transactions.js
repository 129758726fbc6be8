// Draws the log of one partition around the records of the finding, as its leader had it at each
// step: batches, markers, the last stable offset and the high watermark. A row is a step and a
// column is a batch, so a column shows the life of a transaction.
const TRANSACTIONS = {
  width: 1200,
  left: 350,
  right: 1150,
  head: 46,
  row: 58,
  cell: 22,
  before: 2,
  after: 2,
  longest: 9,
};

const isMarker = batch => batch.kind === "commit" || batch.kind === "abort";
const existsAt = (batch, at) => batch.appended <= at && !(batch.removed <= at);
const outcomeText = batch =>
  ({ok: "committed", fail: "aborted", indefinite: "outcome unknown"})[batch.outcome];

function standingAt(batch, at) {
  if (batch.kind !== "transactional") return batch.kind;
  if (!batch.marker || !existsAt(batch.marker, at)) return "open";
  return batch.marker.kind === "commit" ? "committed" : "aborted";
}

// From a little before the batch of the finding to a little after its marker. The middle of a long
// transaction is left out.
function batchesToShow() {
  const {offset} = run.transactions;
  const batches = run.transactions.batches.filter(batch =>
    run.instants.some(at => existsAt(batch, at)),
  );
  const {before, after, longest} = TRANSACTIONS;
  const found = batches.findIndex(batch => batch.last >= offset);
  const focus = found < 0 ? batches.length - 1 : found;
  const marker = Math.max(
    focus,
    batches.findIndex(batch => batch.first === batches[focus].marker?.first),
  );
  const end = marker === focus ? focus + longest - before : marker + after + 1;
  return batches.filter(
    (_, i) =>
      i >= focus - before && i <= end && (i < focus + longest - after - 2 || i >= marker - 1),
  );
}

class TransactionPanel {
  constructor(frame, batches) {
    this.batches = batches;
    this.borders = distinct(this.batches.flatMap(batch => [batch.first, batch.last + 1])).sort(
      (a, b) => a - b,
    );
    const isShown = offset =>
      this.batches.some(batch => batch.first <= offset && offset <= batch.last);
    let size = 0;
    this.positions = this.borders.map(
      (_, i) => (size += i && (isShown(this.borders[i - 1]) ? 1 : 0.3)),
    );
    this.unit = Math.min((TRANSACTIONS.right - TRANSACTIONS.left - 40) / size, 130);
    this.svg = add(frame, "svg", {
      role: "img",
      "aria-label": `Transactions in ${run.transactions.partition}`,
    });
    this.labels = new Labels(TRANSACTIONS.left - 30, TRANSACTIONS.width);
  }

  // Offsets outside the batches lie a little beyond the ends.
  x(offset) {
    const {borders, positions} = this;
    const x = position => TRANSACTIONS.left + 20 + position * this.unit;
    if (offset < borders[0]) return x(0) - 20;
    if (offset >= borders.at(-1)) return x(positions.at(-1)) + (offset > borders.at(-1) ? 20 : 0);
    const i = borders.findLastIndex(border => border <= offset);
    return x(
      positions[i] +
        ((positions[i + 1] - positions[i]) * (offset - borders[i])) / (borders[i + 1] - borders[i]),
    );
  }

  box({first, last}, y, height) {
    return {
      x: this.x(first) + 1,
      width: Math.max(this.x(last + 1) - this.x(first) - 2, 2),
      y,
      height,
    };
  }

  // A step at which nothing in view has changed shares the row of the step before.
  rows() {
    const rows = [];
    for (const leader of run.transactions.leader) {
      const {at, stable, watermark} = leader;
      const told = steps.filter(step => Math.abs(step.at - at) < 1e-10);
      const reads = run.transactions.reads.filter(read => read.at === at);
      const standings = this.batches.map(batch => existsAt(batch, at) && standingAt(batch, at));
      if (!standings.some(Boolean) && at !== run.instants.at(-1)) continue;
      const look = JSON.stringify([standings, this.x(stable), this.x(watermark)]);
      if (reads.length || rows.at(-1)?.look !== look)
        rows.push({...leader, look, reads, steps: []});
      rows.at(-1).steps.push(...told);
    }
    return rows;
  }

  draw() {
    let y = TRANSACTIONS.head;
    this.drawHead();
    for (const row of this.rows()) y += this.drawRow(row, y);
    const blamed = this.batches.find(
      batch => batch.first <= run.transactions.offset && run.transactions.offset <= batch.last,
    );
    if (blamed)
      this.svg.prepend(add(this.svg, "rect", {class: "blamed", ...this.box(blamed, 0, y)}));
    this.svg.setAttribute("viewBox", `0 0 ${TRANSACTIONS.width} ${y}`);
  }

  drawHead() {
    ["offsets", "written by", "its client received"].forEach((text, line) =>
      add(
        this.svg,
        "text",
        {class: "minor", x: TRANSACTIONS.left - 34, y: 12 + 13 * line, "text-anchor": "end"},
        text,
      ),
    );
    for (const batch of [...this.batches].sort((a, b) => ("removed" in a) - ("removed" in b))) {
      const {x, width} = this.box(batch);
      const write = (texts, style, line) => {
        const text = fitting(texts, width - 4, FONTS.minor);
        if (text)
          this.labels.centred(this.svg, text, `minor ${style}`, x + width / 2, 12 + 13 * line);
      };
      write([offsetRange(batch.first, batch.last + 1), `${batch.first}…`], "", 0);
      const sender = this.senderOf(batch);
      const texts = batch.sender ? [`${sender}, op ${batch.operation}`, sender] : [sender];
      write([...texts, this.senderOf(batch, width - 4)], "", 1);
      const deceived =
        batch.marker && batch.outcome === (batch.marker.kind === "commit" ? "fail" : "ok");
      if (batch.outcome) write([outcomeText(batch), "unknown"], deceived ? "deceived" : "", 2);
    }
  }

  // A marker is written for a producer, whose name its batches tell.
  senderOf(batch, width = Infinity) {
    if (!batch.producer) return "";
    const named =
      batch.sender ??
      run.transactions.batches.find(it => it.producer === batch.producer && it.sender)?.sender;
    const prefix = isMarker(batch) ? "for " : "";
    if (!named) return `${prefix}producer …${batch.producer.slice(-4)}`;
    return prefix + shortName(named, width - textWidth(prefix, FONTS.minor), FONTS.minor);
  }

  // Returns: the height of the row.
  drawRow(row, top) {
    const {svg} = this;
    const y = top + 20;
    const lines = row.steps.reduce(
      (sum, step) => sum + Math.ceil(textWidth(`${timeText(step.at)} ${step.text}`) / 255),
      0,
    );
    const height = Math.max(
      TRANSACTIONS.row + (row.reads.length ? 8 : 0),
      6 + 14.5 * lines + 7 * row.steps.length,
    );
    add(svg, "path", {class: "border", d: `M0 ${top}H${TRANSACTIONS.width}`});
    const frame = add(svg, "foreignObject", {
      y: top + 5,
      width: TRANSACTIONS.left - 34,
      height: height - 5,
    });
    const caption = Object.assign(frame.appendChild(document.createElement("div")), {
      className: "told",
    });
    for (const step of row.steps.length ? row.steps : [{at: row.at, text: ""}]) {
      const line = add(caption, "p");
      if (step.number) add(line, "b", {class: step.kind}, step.number);
      add(add(line, "span"), "time", {}, timeText(step.at)).after(` ${step.text}`);
    }
    this.batches
      .filter(batch => existsAt(batch, row.at))
      .forEach(batch => this.drawBatch(batch, row.at, y));
    for (const x of [this.x(row.stable), this.x(row.watermark)])
      this.labels.claim(x - 4, x + 4, y - 10, y);
    const same = row.stable === row.watermark;
    this.drawPointer(
      row.stable,
      `last stable offset ${same ? "= high watermark " : ""}${row.stable}`,
      "stable",
      y,
    );
    if (!same) this.drawPointer(row.watermark, `high watermark ${row.watermark}`, "watermark", y);
    row.reads.forEach(read => this.drawRead(read, y + TRANSACTIONS.cell + 4));
    return height;
  }

  drawBatch(batch, at, y) {
    const standing = standingAt(batch, at);
    const cell = add(this.svg, "g", {
      class: `batch ${isMarker(batch) ? "marker " : ""}is-${standing}`,
    });
    const box = this.box(batch, y, TRANSACTIONS.cell);
    add(cell, "rect", {rx: isMarker(batch) ? 11 : 2, ...box});
    const names = isMarker(batch)
      ? [`${standing} marker`, standing]
      : [standing === "plain" ? "no transaction" : standing];
    const name = fitting(names, box.width - 6);
    if (name) add(cell, "text", {class: "inside", x: box.x + box.width / 2, y: y + 15}, name);
    const producer =
      batch.producer &&
      `${this.senderOf(batch)}\nproducer id ${batch.producer}, epoch ${batch.epoch}`;
    const title = `${offsetRange(batch.first, batch.last + 1)}: ${names[0]}`;
    explained(cell, batch.appended, () => [
      title,
      `appended at ${timeText(batch.appended)}`,
      producer,
    ]);
  }

  drawPointer(offset, text, style, y) {
    const x = this.x(offset);
    add(this.svg, "path", {
      class: `pointer ${style}`,
      d: `M${x} ${y + TRANSACTIONS.cell + 2}V${y - 3}l-4 -7h8l-4 7`,
    });
    const [left, right] = [width => [x - 8 - width, y - 5], () => [x + 8, y - 5]];
    const sides = style === "stable" ? [left, right] : [right, left];
    const positions = width => [
      ...sides.map(side => side(width)),
      [x - 4, y + TRANSACTIONS.cell + 13],
    ];
    this.labels.write(this.svg, text, `pointer ${style}`, FONTS.plain, positions);
  }

  drawRead({reader, ranges}, y) {
    const shown = ranges.filter(range =>
      this.batches.some(batch => batch.first <= range.first && range.first <= batch.last),
    );
    for (const range of shown) add(this.svg, "rect", {class: "read", ...this.box(range, y - 2, 3)});
    const {offset} = run.transactions;
    const named = shown.find(range => range.last >= offset) ?? shown.at(-1);
    const skips = named && !shown.some(range => range.first <= offset && offset <= range.last);
    const who = shortName(reader, 200);
    const text = `read by ${who}${skips ? `, which did not get offset ${offset}` : ""}`;
    if (named)
      this.labels.beside(this.svg, text, "minor reader", this.x(named.first) - 3, [y + 13]);
  }
}

function drawTransactions() {
  const section = byId("transactions");
  const batches = batchesToShow();
  section.hidden = !batches.length;
  if (section.hidden) return;
  section.querySelector("h2").textContent =
    `Transactions in ${run.transactions.partition}, as its leader had them at each step`;
  new TransactionPanel(newPicture(section), batches).draw();
  addLegend(
    section,
    {blamed: "the batch that the finding is about", read: "returned by the offending read"},
    "A read_committed consumer gets only what lies before the last stable offset, " +
      "and skips what is aborted.",
  );
}
