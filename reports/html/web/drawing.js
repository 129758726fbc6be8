// Pixels for the names of lanes, and for the axes of plots.
const GUTTER = clamp(
  Math.ceil(Math.max(...run.lanes.map(lane => textWidth(lane.name, FONTS.lane)))) + 12,
  110,
  innerWidth < 860 ? 140 : 180,
);
const NARROWEST = 540; // A picture has at least this many pixels. In less room, it scrolls.

const isLate = message => message.arrived - message.sent > 30 * typicalTime;

// A late cause is a delayed message that reached a node just before a step of the causal chain on
// that node.
function isLateCause(message) {
  const follows = step =>
    step.node === message.to &&
    step.at >= message.arrived &&
    step.at - message.arrived < 10 * typicalTime;
  return isLate(message) && message.tone !== "routine" && steps.some(follows);
}

function addLaneName(parent, name, style, y) {
  const room = GUTTER - 10;
  addName(parent, name, {class: `lane ${style}`, x: room, y: y + 4}, room, FONTS.lane);
}

const CAPTION = {narrowest: 108, widest: 280, lowest: 70, gap: 4, name: 150}; // In pixels.

/** @typedef {{number: number, decisive: boolean, kind: string, text: string}} CaptionedStep */

/**
 * Where the captions would be too narrow to read, the decisive step and the last ones get theirs.
 * @param {CaptionedStep[]} seen
 * @param {number} room
 */
function captionsOf(seen, room) {
  const byImportance = [...seen].sort(
    (a, b) => Number(b.decisive) - Number(a.decisive) || b.number - a.number,
  );
  const captioned = byImportance.slice(0, Math.floor(room / CAPTION.narrowest));
  return {captioned, width: Math.min(CAPTION.widest, room / captioned.length)};
}

/**
 * @param {Element} parent
 * @param {CaptionedStep} step
 * @param {number} width
 */
function addCaption(parent, step, width) {
  const caption = parent.appendChild(document.createElement("div"));
  caption.className = `caption ${step.kind}${step.decisive ? " decisive" : ""}`;
  add(add(caption, "p"), "b", {}, `${step.number}: `).after(
    withShortNames(step.text, Math.max(width - 26, CAPTION.name), FONTS.label),
  );
  return caption;
}

const captionHeights = new Map(); // By the width of the diagram.

/**
 * The height of the longest caption when all steps are in view. It holds for every view, so the
 * lanes stay in place while the reader pans.
 * @param {number} room
 */
function captionHeight(room) {
  if (!captionHeights.has(room)) {
    const {width} = captionsOf(steps, room);
    const probe = add(document.body, "div", {style: `width: ${width - CAPTION.gap}px`});
    for (const step of steps) addCaption(probe, step, width);
    const heights = [...probe.children].map(caption => caption.offsetHeight);
    captionHeights.set(room, Math.max(CAPTION.lowest, ...heights));
    probe.remove();
  }
  return captionHeights.get(room);
}

// One drawing of the space-time diagram. Positions come from time and lane. Labels are placed in
// the order of their importance, and one that finds no free position is left to the tooltip.
class Drawing {
  // `shown`: what the filters leave: {lanes, messages, operations, marks, faults}.
  constructor(svg, scale, shown) {
    Object.assign(this, {
      scale,
      shown,
      begin: scale.timeAt(0),
      end: scale.timeAt(1),
      named: [],
      rows: new Map(),
    });
    this.width = Math.max(svg.parentElement.clientWidth, NARROWEST);
    this.labels = new Labels(GUTTER, this.width);
    this.captionHeight = captionHeight(this.width);
    this.top = steps.length ? this.captionHeight + 22 : 4;
    this.bottom = this.top + 14;
    for (const lane of shown.lanes) {
      const bystander = shown.lanes.length > 4 && !steps.some(step => step.node === lane.name);
      const height = lane.client || bystander ? 46 : 72;
      this.rows.set(lane.name, this.bottom + height / 2);
      this.bottom += height;
    }
    this.bottom += 22;
    svg.replaceChildren();
    svg.setAttribute("viewBox", `0 0 ${this.width} ${this.bottom + 24}`);
    add(add(svg, "clipPath", {id: "plot-area"}), "rect", {
      x: GUTTER,
      width: this.width - GUTTER,
      height: this.bottom + 24,
    });
    this.frame = add(svg, "g");
    [this.back, this.middle, this.front] = [0, 1, 2].map(() =>
      add(svg, "g", {"clip-path": "url(#plot-area)"}),
    );
  }

  draw() {
    const {lanes, faults, marks, operations} = this.shown;
    const pieces = this.scale.pieces
      .filter(piece => this.sees(piece.begin, piece.end))
      .map(piece => this.inView(piece));
    pieces.forEach(piece => this.drawAxis(piece));
    this.drawOmissions();
    lanes.forEach(lane => this.drawLane(lane));
    this.drawSteps(steps.filter(step => this.sees(step.at)));
    pieces.forEach(piece => this.drawMilestones(piece));
    faults.forEach(fault => this.drawFault(fault));
    operations.forEach(operation => isInWitness(operation) && this.drawOperation(operation));
    operations.forEach(operation => isInWitness(operation) || this.drawOperation(operation));
    marks.forEach(mark => mark.kind === "phase" && this.drawPhase(mark));
    this.shown.messages.filter(isLateCause).forEach(message => this.drawLateCause(message));
    pieces.forEach(piece => this.drawTraffic(piece));
    // They got their labels first, but the pointer must reach them in front of the others.
    this.middle.append(...this.middle.querySelectorAll(".message.offending"));
  }

  // The line of the instant that the player shows, or that the reader has chosen.
  drawInstant(at) {
    this.cursor?.remove();
    if (at === null || !this.sees(at)) return;
    this.cursor = add(this.back, "path", {
      class: "instant",
      d: `M${this.x(at)} ${this.top}V${this.bottom}`,
    });
  }

  x(time) {
    return GUTTER + this.scale.share(time) * (this.width - GUTTER);
  }

  sees(begin, end = begin) {
    return end >= this.begin && begin <= this.end;
  }

  // The part of a stretch of time that is in view, with its pixels.
  inView(stretch) {
    const [begin, end] = [Math.max(stretch.begin, this.begin), Math.min(stretch.end, this.end)];
    return {gap: stretch.gap, begin, end, x: this.x(begin), width: this.x(end) - this.x(begin)};
  }

  label(text, style, x, heights) {
    this.labels.beside(this.front, withShortNames(text, 160, FONTS.label), style, x, heights);
  }

  drawAxis({gap, begin, end, x, width}) {
    const write = (text, at, y) =>
      this.labels.write(this.frame, text, "tick", FONTS.plain, size => [[at - size / 2, y]]);
    if (width < 1) return;
    if (gap)
      add(this.frame, "rect", {
        class: "gap",
        x,
        width,
        y: this.top,
        height: this.bottom - this.top,
      });
    if (gap && width < 200) {
      if (width > 36) write(durationText(end - begin), x + width / 2, this.bottom - 4);
      return;
    }
    const {step, times} = roundTimes(begin, end, Math.max(width / 70, 2.5));
    for (const time of times) {
      add(this.frame, "path", {
        class: "grid",
        d: `M${this.x(time)} ${this.top}V${this.bottom + 4}`,
      });
      if (run.hasClock || time >= 0) write(tickText(time, step), this.x(time), this.bottom + 16);
    }
  }

  drawLane({name, client}) {
    const y = this.rows.get(name);
    addLaneName(this.frame, name, client ? "client" : "server", y);
    add(this.frame, "path", {class: "life", d: `M${GUTTER} ${y}H${this.width}`});
  }

  // Each link of the chain has a badge where it happened, and a thread from there to its sentence
  // above the lanes.
  drawSteps(seen) {
    const {captioned, width} = captionsOf(seen, this.width);
    let [free, remaining] = [0, captioned.length];
    seen.forEach((step, i) => {
      const y = this.rows.get(step.node) ?? this.top + 10;
      const later = seen.slice(i + 1).filter(other => other.node === step.node);
      const half = step.decisive ? 14 : 10;
      let x = Math.min(this.x(step.at), this.width - 15 - 24 * later.length);
      while (!this.labels.claim(x - half, x + half, y - half, y + half)) x += 2;
      addBadge(this.front, step, x, y);
      if (step.decisive) this.label("decided here", "offending", x, [y - 20, y + 29]);
      if (!captioned.includes(step)) return;
      const left = clamp(x - width / 2, free, this.width - remaining-- * width);
      free = left + width;
      this.drawCaption(step, left, width, x, y);
    });
  }

  drawCaption(step, left, width, x, y) {
    const height = this.captionHeight;
    const box = {x: left + CAPTION.gap / 2, y: 0, width: width - CAPTION.gap, height};
    addCaption(add(this.frame, "foreignObject", box), step, width).title = step.text;
    const [foot, knee] = [clamp(x, left + 14, left + width - 14), (height + this.top) / 2];
    add(this.frame, "path", {
      class: `thread ${step.kind}`,
      d: `M${foot} ${height}C${foot} ${knee} ${x} ${knee} ${x} ${this.top}V${y}`,
    });
  }

  drawFault(fault) {
    if (!this.sees(fault.begin, fault.end)) return;
    const {x, width} = this.inView(fault);
    const labelled =
      width > 60 || this.shown.faults.length <= 8 || run.instants.includes(fault.begin);
    const family = faultFamily(fault);
    const half = {process: 9, disk: 12, network: 15}[family]; // bands that overlap stay visible
    for (const y of fault.lanes.length
      ? fault.lanes.map(lane => this.rows.get(lane)).filter(Boolean)
      : [this.top + 10]) {
      const box = {
        class: `band ${family}`,
        x,
        y: y - half,
        width: Math.max(width, 3),
        height: 2 * half,
        rx: 3,
      };
      explainFault(add(this.back, "rect", box), fault);
      if (
        !labelled ||
        this.named.some(
          near => near.name === fault.name && near.y === y && Math.abs(near.x - x) < 120,
        )
      )
        continue;
      this.named.push({name: fault.name, x, y});
      this.label(faultName(fault), family, x + 15, [y + 4, y + 26, y - 19]);
    }
  }

  // Where they crowd, they are small and have no labels.
  drawMilestones({begin, end, width}) {
    const marks = ["loss", "election", "isr"].flatMap(kind =>
      this.shown.marks.filter(mark => mark.kind === kind && mark.at >= begin && mark.at < end),
    );
    marks.forEach(mark => this.drawMark(mark, marks.length > 2 + width / 60));
  }

  drawMark(mark, minor) {
    const [x, y] = [this.x(mark.at), this.rows.get(mark.lane)];
    const size = minor ? 3.5 : 7;
    const d = `M${x} ${y - size}l${size} ${size}l-${size} ${size}l-${size} -${size}z`;
    const shape = add(this.front, "path", {class: `mark ${mark.kind}`, d});
    this.front.prepend(
      explained(shape, mark.at, () => [mark.lane, timeText(mark.at), mark.text]),
    );
    if (!minor) this.label(mark.text, mark.kind, x, [y - 19, y + 28, y - 32]);
    else if (!run.messages.items.length)
      this.label(clipped(mark.text, 44), "minor", x, [y - 9, y + 17, y - 22]);
  }

  drawPhase(mark) {
    if (!this.sees(mark.at)) return;
    const line = add(this.back, "path", {
      class: "phase",
      d: `M${this.x(mark.at)} ${this.top}V${this.bottom}`,
    });
    explained(line, mark.at, () => [mark.text, timeText(mark.at)]);
    this.label(clipped(mark.text.split(": ").at(-1), 44), "minor", this.x(mark.at), [
      this.top + 12,
    ]);
  }

  drawOperation(operation) {
    const {lane, begin, end, text, offending, supporting, outcome} = operation;
    const role = (offending && "offending") || (supporting && "supporting");
    if (!this.sees(begin, end)) return;
    const {x, width} = this.inView(operation);
    const y = this.rows.get(lane);
    const box = {x, y: y - 4, width: Math.max(width, role ? 6 : 1), height: 8, rx: 2};
    const layer = role ? this.middle : this.back;
    const bar = add(layer, "rect", {
      class: `operation ${role || outcome}`,
      ...box,
    });
    pinnable(bar, operation);
    // Names are shortened first, because a cut would leave only the part that they all share.
    /** @param {number} length */
    const cut = length => clipped(withShortNames(text, 110, FONTS.minor), length);
    if (role) this.label(operation.gist || cut(52), role, x + width, [y + 22, y - 14]);
    else if (width > 50 && !run.messages.items.length)
      this.label(cut(width / 5.6), "minor", x - 4, [y - 8]);
  }

  // As many arrows as a stretch of time has room for: routine goes first. The others leave a tick
  // on the lane of their sender.
  drawTraffic({gap, begin, end, width}) {
    const within = at => at >= begin && at < end;
    const enters = message =>
      begin === this.begin && message.sent < begin && message.arrived > begin;
    const all = this.shown.messages.filter(
      message => (within(message.sent) || enters(message)) && !isLateCause(message),
    );
    const room = gap && width < 200 ? 0 : width / 4;
    const tones = ["offending", "error", "plain", "routine"];
    while (tones.length > 1 && all.filter(message => tones.includes(message.tone)).length > room)
      tones.pop();
    const roomy = width > 30 * all.length;
    const said = new Set();
    for (const message of tones.flatMap(tone => all.filter(each => each.tone === tone))) {
      this.drawMessage(
        message,
        roomy || (message.tone !== "routine" && !said.has(message.kind + message.gist)),
      );
      said.add(message.kind + message.gist);
    }
    const ticks = all
      .filter(message => !tones.includes(message.tone))
      .map(message => `M${Math.round(this.x(message.sent))} ${this.rows.get(message.from) - 3}v6`);
    add(this.frame, "path", {class: "traffic", d: distinct(ticks).join("")});
    const events = this.shown.marks.filter(mark => mark.kind === "event" && within(mark.at));
    if (events.length <= room) events.forEach(mark => this.drawMark(mark, true));
  }

  // A late cause is drawn also if it was sent in compressed time, and is named where it arrives.
  drawLateCause(message) {
    const {to, sent, arrived, kind} = message;
    if (!this.sees(sent, arrived)) return;
    this.drawMessage(message, false);
    const y = this.rows.get(to);
    this.label(
      `${kind}, sent ${durationText(arrived - sent)} before`,
      "minor error",
      this.x(arrived),
      [y - 19, y + 28],
    );
  }

  // A message that never arrived ends halfway, in a cross. One that a fault held up is dotted.
  drawMessage(message, labelled) {
    const {from, to, sent, arrived, kind, gist, tone} = message;
    const lost = arrived === undefined;
    const [x0, y0] = [this.x(sent), this.rows.get(from)];
    const [x1, y1] = lost
      ? [x0 + 10, y0 + Math.sign(this.rows.get(to) - y0) * 32]
      : [this.x(arrived), this.rows.get(to)];
    const late = isLate(message);
    const arrow = add(this.middle, "g", {
      class: `message ${tone}${lost ? " lost" : late ? " late" : ""}`,
    });
    if (isLateCause(message)) arrow.classList.add("cause", "error");
    const d =
      from === to
        ? `M${x0} ${y0}Q${(x0 + x1) / 2} ${y0 - 24} ${x1} ${y1}`
        : `M${x0} ${y0}L${x1} ${y1}`;
    const angle = from === to ? 70 : (Math.atan2(y1 - y0, x1 - x0) * 180) / Math.PI;
    const transform = `translate(${x1} ${y1}) rotate(${angle})`;
    add(arrow, "path", {class: "grip", d});
    add(arrow, "path", {class: "shaft", d});
    add(arrow, "path", {d: lost ? "M-3 -3l6 6m0 -6l-6 6" : "M-1 0l-6 -2v4z", transform});
    pinnable(arrow, message);
    if (!labelled || late || from === to) return;
    const along = Math.min(0.6, 36 / Math.abs(y1 - y0));
    this.label(`${kind} ${gist}`, `minor ${tone}`, x0 + (x1 - x0) * along, [
      y0 + (y1 - y0) * along + 4,
    ]);
  }

  // The page of a long run holds only what is near the decisive instants and the faults. The rest
  // must not look like silence.
  drawOmissions() {
    const reach = Math.min(run.messages.reach, run.operations.reach, run.faults.reach);
    const edges = [-Infinity, ...run.detailed, Infinity];
    for (let i = 1; i < edges.length; ++i) {
      const omitted = {begin: edges[i - 1] + reach, end: edges[i] - reach};
      if (omitted.end <= omitted.begin || !this.sees(omitted.begin, omitted.end)) continue;
      const {x, width} = this.inView(omitted);
      add(this.back, "rect", {
        class: "unrecorded",
        x,
        y: this.top,
        width,
        height: this.bottom - this.top,
      });
      if (width < 170) continue;
      this.labels.centred(
        this.front,
        "the report omits these events",
        "tick omitted",
        x + width / 2,
        this.bottom - 5,
      );
    }
  }
}

// A decoded message with a line for each element of a list of structs.
function indented(text) {
  let depth = 0;
  return text.replace(/\[\{|\}\]|\}, \{/g, found => {
    depth = Math.max(0, depth + ({"[{": 1, "}]": -1}[found] ?? 0));
    return found === "}]" ? found : `${found.slice(0, -1)}\n${"  ".repeat(depth)}{`;
  });
}
