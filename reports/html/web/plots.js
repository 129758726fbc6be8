// Draws the whole run on one time axis: faults, leaders and in-sync sets as strips, metrics as
// plots by dygraphs.
// A canvas does not follow the style sheet, so these colours are readable on light and on dark.
const SERIES_COLOURS = ["#3f7fe8", "#1fa87a", "#c8801e"];
const FAULT_COLOURS = {process: "#8892a233", network: "#e8962e20", disk: "#a06ae033"};

// What `faultline why` measured, if it has.
function probabilityPlots() {
  const percent = odds => (odds.runs ? (100 * odds.failed) / odds.runs : null);
  const rows = explanation.curve.map(outlook => [
    outlook.at_ns / 1e9,
    percent(outlook["fault_free"]),
    percent(outlook.as_planned),
  ]);
  const plot = {
    title: "Probability of the violation",
    unit: "% of runs that continue from each point with new random numbers",
    series: ["with no further fault", "with the remaining faults"],
    options: {
      valueRange: [0, 101],
      drawPoints: true,
      pointSize: 2.5,
      stepPlot: false,
      colors: ["#e5534b", "#8892a2"],
    },
    rows,
  };
  // it stays visible where the curves coincide
  plot.options.series = {[plot.series[0]]: {strokeWidth: 4, pointSize: 4}};
  // If time has run out after one point, there is no curve to draw.
  return rows.length > 1 ? [plot] : [];
}

class Plots {
  // `showMoments` is called with the beginning and the end of a fault that the reader clicks.
  constructor(showMoments) {
    this.showMoments = showMoments;
    this.box = byId("plots");
    this.box.onkeydown = event => this.onKey(event);
    this.whole = [run.begin, run.end + Math.max(run.end - run.begin, 1e-8) / 80];
    // A short run may have a long, quiet end.
    const load = run.plots.find(plot => /Throughput|Traffic/.test(plot.title));
    const busy = load?.rows.findLast(row => row.slice(1).some(Boolean))?.[0] ?? run.end;
    this.range = [
      run.begin,
      Math.min(
        this.whole[1],
        run.begin + 1.3 * (Math.max(busy, ...run.instants) - run.begin) + 0.1,
      ),
    ];
    this.firstRange = this.range;
    // A plot that is zero throughout says nothing.
    const plots = [
      ...probabilityPlots(),
      ...run.plots.filter(plot => plot.rows.some(row => row.slice(1).some(Boolean))),
    ];
    byId("over-time").hidden = !plots.length && !run.faults.items.length;
    this.faults = this.addStrip(
      "faults",
      "Faults",
      steps.length ? "and the steps of the timeline" : "",
    );
    if (run.log.leaders.items.length) {
      const hint = run.log.quorum
        ? ""
        : "by the metadata. Thick: the leader and its epoch; thin: in the ISR; dotted: out of it";
      this.leaders = this.addStrip(
        "leaders",
        `Leader ${run.log.quorum ? "" : "and in-sync replicas "}of ${run.log.name}`,
        hint,
      );
    }
    const hasPlots = typeof Dygraph !== "undefined";
    if (!hasPlots) this.addFigure("No plots", "This faultline was built without dygraphs.");
    this.graphs = hasPlots ? plots.map(plot => this.addGraph(plot)) : [];
    this.drawStrips();
  }

  addFigure(title, hint) {
    const figure = add(this.box, "figure");
    add(add(figure, "h3", {}, title), "small", {}, hint);
    return figure;
  }

  addStrip(id, title, hint) {
    return add(this.addFigure(title, hint), "svg", {id, role: "img", "aria-label": title});
  }

  addGraph({title, unit, series, rows, options}) {
    const figure = this.addFigure(title, unit);
    return new Dygraph(
      add(figure, "div", {class: "plot", role: "img", "aria-label": `${title}, ${unit}`}),
      rows,
      {
        labels: ["time", ...series],
        labelsDiv: add(figure.firstChild, "span", {class: "series"}),
        legend: "always",
        colors: SERIES_COLOURS,
        dateWindow: this.range,
        stepPlot: true,
        drawPoints: rows.some(row => row.includes(null)),
        pointSize: 2,
        includeZero: true,
        strokeWidth: 1.5,
        rightGap: 0,
        yRangePad: 6,
        gridLineColor: "#8892a2",
        gridLineWidth: 0.15,
        axisLineColor: "#8892a2",
        axisLabelFontSize: 11,
        axes: {
          x: {ticker: Plots.ticks, valueFormatter: time => timeText(time), drawGrid: false},
          y: {axisLabelWidth: GUTTER - 6, pixelsPerLabel: 18, maxNumberWidth: 9},
        },
        underlayCallback: Plots.drawFaultsBehind,
        zoomCallback: (begin, end) => this.show([begin, end]),
        interactionModel: {
          ...Dygraph.defaultInteractionModel,
          dblclick: () => this.show(this.whole),
        },
        ...options,
      },
    );
  }

  static ticks(begin, end, pixels) {
    const {step, times} = roundTimes(begin, end, pixels / 70);
    return times.map(time => ({v: time, label: tickText(time, step)}));
  }

  static drawFaultsBehind(canvas, area, graph) {
    for (const [family, colour] of Object.entries(FAULT_COLOURS)) {
      canvas.beginPath();
      for (const fault of run.faults.items.filter(each => faultFamily(each) === family)) {
        const left = graph.toDomXCoord(fault.begin);
        canvas.rect(left, area.y, Math.max(graph.toDomXCoord(fault.end) - left, 1), area.h);
      }
      canvas.fillStyle = colour;
      canvas.fill();
    }
  }

  show(range) {
    this.range = range;
    for (const graph of this.graphs) graph.updateOptions({dateWindow: range});
    this.drawStrips();
    address.update();
  }

  store(fields) {
    if (this.range === this.firstRange) return;
    for (const time of this.range) fields.append("plots", timeField(time));
  }

  restore(fields) {
    this.show(rangeIn(fields, "plots", ...this.whole) ?? this.firstRange);
  }

  // The keyboard's way to zoom and pan: `share` is a part of the range.
  move(factor, share) {
    const [[begin, end], [low, high]] = [this.range, this.whole];
    const size = clamp((end - begin) / factor, (high - low) / 1e6, high - low);
    const from = clamp((begin + end - size) / 2 + share * size, low, high - size);
    this.show([from, from + size]);
  }

  onKey(event) {
    const action = {
      ArrowLeft: () => this.move(1, -0.15),
      ArrowRight: () => this.move(1, 0.15),
      "+": () => this.move(2, 0),
      "=": () => this.move(2, 0),
      "-": () => this.move(0.5, 0),
      0: () => this.show(this.whole),
    }[event.key];
    if (!action || hasModifier(event)) return;
    event.preventDefault();
    action();
  }

  resize() {
    for (const graph of this.graphs) graph.resize();
    this.drawStrips();
  }

  x(time) {
    const [begin, end] = this.range;
    return GUTTER + clamp((time - begin) / (end - begin), 0, 1) * (this.width - GUTTER);
  }

  // Empties a strip and gives it a row for each name. Returns: the height of a name's row.
  rowsOf(svg, names) {
    const y = name => 15 + 22 * names.indexOf(name);
    svg.replaceChildren();
    svg.setAttribute("viewBox", `0 0 ${this.width} ${22 * names.length + 9}`);
    for (const name of names.filter(Boolean)) {
      addLaneName(svg, name, "client", y(name));
      add(svg, "path", {class: "phase", d: `M${GUTTER} ${y(name)}H${this.width}`});
    }
    return y;
  }

  // With the first of the `names` that fits into it.
  addBar(svg, {begin, end}, y, height, style, names = []) {
    const [x, width] = [this.x(begin), this.x(end) - this.x(begin)];
    const bar = add(svg, "g");
    if (end < this.range[0] || begin > this.range[1]) return bar;
    add(bar, "rect", {x, width: Math.max(width, 2), y: y - height / 2, height, ...style});
    const name = fitting(names, width - 4);
    if (name) add(bar, "text", {class: "inside", x: x + width / 2, y: y + 4}, name);
    return bar;
  }

  drawStrips() {
    this.width = Math.max(this.box.clientWidth, 2 * GUTTER);
    this.drawFaults();
    if (this.leaders) this.drawLeaders(run.log.leaders.items);
  }

  drawFaults() {
    const y = this.rowsOf(this.faults, ["", ...distinct(run.faults.items.map(faultName))]);
    const ends = new Map(); // by row: a bar that lies on another gets no name
    const named = [];
    for (const fault of run.faults.items) {
      const row = faultName(fault);
      const siblings = run.faults.items.filter(
        other => other.name === fault.name && other.begin === fault.begin,
      );
      const lanes = distinct(siblings.flatMap(sibling => sibling.lanes));
      const names =
        fault.begin < ends.get(row)
          ? []
          : [
              lanes.join(", "),
              lanes.length > 1 ? `${lanes.length} nodes` : shortName(lanes[0] ?? "", 100),
            ];
      ends.set(row, Math.max(fault.end, ends.get(row) ?? -Infinity));
      const bar = this.addBar(
        this.faults,
        fault,
        y(row),
        16,
        {class: `band ${faultFamily(fault)}`},
        names,
      );
      explainFault(bar, fault).onclick = () => this.showMoments([fault.begin, fault.end]);
      if (names.length) named.push(bar);
    }
    this.faults.append(...named); // in front of the bars that overlap them
    const seen = steps.filter(step => step.at >= this.range[0] && step.at <= this.range[1]);
    const positions = badgePositions(
      seen.map(step => this.x(step.at)),
      GUTTER,
      this.width - 15,
    );
    seen.forEach((step, i) => addBadge(this.faults, step, positions[i], y("")));
  }

  drawLeaders(decisions) {
    const y = this.rowsOf(
      this.leaders,
      distinct(decisions.flatMap(decided => decided.replicas)).sort(byName),
    );
    decisions.forEach(({at, leader, epoch, isr}, i) => {
      const time = {begin: at, end: decisions[i + 1]?.at ?? run.end};
      const title = `${logWords.epoch} ${epoch}`;
      const style = {fill: epochColour(epoch)};
      const bars = isr.map(node => this.addBar(this.leaders, time, y(node), 5, style));
      if (leader)
        bars.push(
          this.addBar(this.leaders, time, y(leader), 18, style, [
            `leader, ${title}`,
            title,
            `${epoch}`,
          ]),
        );
      const text = `leader: ${leader || "none"}${run.log.quorum ? "" : `\nISR: ${isr.join(", ")}`}`;
      for (const bar of bars) explained(bar, at, () => [title, `from ${timeText(at)}`, text]);
    });
  }
}
