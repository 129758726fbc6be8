// A time axis around the causal chain, for panels that have a row for each thing. Half of its
// length is divided in proportion to time, and half equally among the stretches between the
// decisive instants, so that steps which are a millisecond apart can be told apart.
class TimelineAxis {
  static TOP = 36; // the badges of the steps stand above it

  // The axis fills `frame`, but for `left` pixels. Each step needs room for its badge.
  constructor(frame, left) {
    this.width = Math.max(frame.clientWidth, NARROWEST, left + 25 * steps.length + 12);
    const [first, last] = [run.instants[0], run.instants.at(-1)];
    const margin = Math.max((last - first) / 8, run.hasClock ? 0.02 : 1);
    Object.assign(this, {
      left,
      right: this.width - 12,
      from: first - margin,
      until: last + margin,
    });
    const edges = [this.from, ...run.instants, this.until];
    const size = (begin, end) => (end - begin) / (this.until - this.from) + 1 / (edges.length - 1);
    this.scale = new TimeScale(
      edges.slice(1).map((end, i) => ({begin: edges[i], end, size: size(edges[i], end)})),
    );
  }

  x(time) {
    return (
      this.left + (this.right - this.left) * this.scale.share(clamp(time, this.from, this.until))
    );
  }

  sees(begin, end = begin) {
    return end >= this.from && begin <= this.until;
  }

  // The attributes of a rectangle that spans a stretch of time.
  span({begin, end}, y, height) {
    return {x: this.x(begin), width: Math.max(this.x(end) - this.x(begin), 2), y, height};
  }

  // Draws the steps and their times behind the rows, which end at `bottom`, and gives the picture
  // its size.
  finish(svg, bottom) {
    const threads = add(svg, "g");
    svg.prepend(threads);
    const positions = badgePositions(
      steps.map(step => this.x(step.at)),
      this.left,
      this.right,
    );
    steps.forEach((step, i) => {
      add(threads, "path", {
        class: `thread ${step.kind}`,
        d: `M${positions[i]} 24L${this.x(step.at)} ${TimelineAxis.TOP}V${bottom}`,
      });
      addBadge(svg, step, positions[i], 15);
    });
    const labels = new Labels(0, this.width);
    for (const at of [...run.instants].reverse())
      labels.centred(svg, timeText(at), "minor", this.x(at), bottom + 13);
    svg.setAttribute("viewBox", `0 0 ${this.width} ${bottom + 18}`);
    svg.style.minWidth = `${this.width}px`;
  }
}
