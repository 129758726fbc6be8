// Draws a consumer group around the causal chain. Each partition has a row for its committed
// offset, and one for each member that owned it or committed for it. The partitions that the
// finding is about come first.
const GROUP = {row: 24, bar: 16, partitions: 6, members: 6};

const generationText = it => (it.generation < 0 ? "" : `generation ${it.generation}`);
const inGeneration = it => (it.generation < 0 ? "" : ` in ${generationText(it)}`);

function describeOffset(it) {
  if (it.fetched)
    return it.offset < 0 ? "finds no committed offset" : `finds offset ${it.offset} committed`;
  const outcome = {ok: "", fail: ": refused", indefinite: ": outcome unknown"}[it.outcome];
  return `commits ${it.offset}${inGeneration(it)}${outcome}`;
}

const faultsOf = member => run.faults.items.filter(fault => fault.lanes.includes(member));

// The history does not tell that a process has ended, but its faults do.
function untilItsProcessEnds(owner) {
  const ends = faultsOf(owner.member).filter(
    fault => /kill|power|crash/.test(fault.name) && fault.begin >= owner.begin,
  );
  return {...owner, end: Math.min(owner.end, ...ends.map(fault => fault.begin))};
}

class GroupPanel {
  constructor(frame) {
    this.axis = new TimelineAxis(frame, clamp(frame.clientWidth / 4, 190, 280));
    this.labels = new Labels(this.axis.left, this.axis.width);
    this.offsets = run.group.offsets.items;
    // An offending rebalance also gives partitions that have no part in the finding.
    const blamed = this.offsets.filter(it => it.offending).map(it => it.partition);
    this.owners = run.group.owners.items
      .map(untilItsProcessEnds)
      .filter(it => this.axis.sees(it.begin, it.end))
      .map(it => ({
        ...it,
        offending: it.offending && (!blamed.length || blamed.includes(it.partition)),
      }));
    this.members = distinct([...this.owners, ...this.offsets].map(it => it.member)).sort(byName);
    this.svg = add(frame, "svg", {
      role: "img",
      "aria-label": `Owners and committed offsets of group ${run.group.name}`,
    });
    this.y = TimelineAxis.TOP;
  }

  // Returns: a remark about what is left out.
  draw() {
    const all = [...this.owners, ...this.offsets];
    const blame = name =>
      all.filter(it => it.partition === name && it.offending).length + (name === run.subject);
    // it may never have had an owner
    const named = run.subject && !run.subject.startsWith("__") ? [run.subject] : [];
    const partitions = distinct([...named, ...all.map(it => it.partition)]).sort(
      (a, b) => blame(b) - blame(a) || byName(a, b),
    );
    for (const partition of partitions.slice(0, GROUP.partitions)) this.drawPartition(partition);
    this.axis.finish(this.svg, this.y);
    return partitions.length > GROUP.partitions
      ? ` ${GROUP.partitions} of ${partitions.length} partitions are shown.`
      : "";
  }

  drawPartition(partition) {
    const owners = this.owners.filter(it => it.partition === partition);
    const offsets = this.offsets.filter(it => it.partition === partition);
    const seen = [...owners, ...offsets.filter(it => this.axis.sees(it.at))].sort(
      (a, b) => b.offending - a.offending,
    );
    const members = distinct(seen.map(it => it.member))
      .slice(0, GROUP.members)
      .sort(byName);
    add(this.svg, "path", {class: "border", d: `M0 ${this.y}H${this.axis.width}`});
    const changes = offsets
      .filter(it => !it.fetched && it.outcome === "ok")
      .filter((it, i, commits) => it.offset !== commits[i - 1]?.offset);
    const rewinds = changes.filter(
      (it, i) => it.offset < changes[i - 1]?.offset && this.axis.sees(it.at),
    );
    this.y += rewinds.length ? 20 : 6;
    addName(this.svg, partition, {class: "name", y: this.y + 11}, this.axis.left - 70, FONTS.name);
    add(
      this.svg,
      "text",
      {class: "minor", x: this.axis.left - 8, y: this.y + 11, "text-anchor": "end"},
      "committed",
    );
    this.drawCommitted(changes, rewinds);
    const [background, top] = [add(this.svg, "g"), (this.y += GROUP.row)];
    for (const member of members) {
      const own = it => it.member === member;
      this.drawMember(
        member,
        owners.filter(own),
        offsets.filter(it => own(it) && this.axis.sees(it.at)),
      );
    }
    if (!owners.length && this.owners.length) {
      const [style, x] = [
        partition === run.subject ? "offending" : "minor",
        this.axis.x(run.instants.at(-1)),
      ];
      this.labels.beside(this.svg, "no member owns it", style, x, [this.y + 8]);
      this.y += 14;
    }
    const shared = owners.flatMap(one =>
      owners
        .filter(other => one.member < other.member)
        .map(other => ({
          begin: Math.max(one.begin, other.begin),
          end: Math.min(one.end, other.end),
        })),
    );
    for (const time of shared.filter(it => it.end > it.begin))
      add(background, "rect", {
        class: "shared",
        ...this.axis.span(time, top - 6, this.y - top + 3),
      });
    this.y += 2;
  }

  // `changes`: the acknowledged commits that changed the offset. `rewinds`: those of them that
  // lowered it.
  drawCommitted(changes, rewinds) {
    changes.forEach((it, i) => {
      const time = {begin: it.at, end: changes[i + 1]?.at ?? Infinity};
      if (!this.axis.sees(time.begin, time.end)) return;
      const goesBack = rewinds.includes(it);
      const cell = this.explainOffset(
        add(this.svg, "g", {class: goesBack ? "committed rewound" : "committed"}),
        it,
      );
      const box = this.axis.span(time, this.y, GROUP.bar);
      add(cell, "rect", box);
      const text = fitting([`offset ${it.offset}`, `${it.offset}`], box.width - 5);
      if (text) add(cell, "text", {x: box.x + 3, y: this.y + 12}, text);
      if (!goesBack) return;
      this.labels.beside(
        cell,
        `goes back from ${changes[i - 1].offset} to ${it.offset}`,
        "minor loss",
        box.x,
        [this.y - 5],
      );
    });
  }

  drawMember(member, owners, offsets) {
    const {svg, axis, labels, y} = this;
    addName(svg, member, {x: axis.left - 8, y: y + 11, "text-anchor": "end"}, axis.left - 20);
    const bars = owners.map(it => {
      const box = axis.span(it, y, GROUP.bar);
      const fill = epochColour(this.members.indexOf(member));
      const bar = add(svg, "rect", {
        class: it.offending ? "owner offending" : "owner",
        fill,
        rx: 2,
        ...box,
      });
      const time = `${timeText(it.begin)} to ${timeText(it.end)}`;
      explained(bar, it.begin, () => [`${member} owns ${it.partition}`, time, generationText(it)]);
      return {it, box};
    });
    const faults = faultsOf(member).filter(fault => axis.sees(fault.begin, fault.end));
    for (const fault of faults)
      explainFault(
        add(svg, "rect", {
          class: `faulted ${faultFamily(fault)}`,
          ...axis.span(fault, y + GROUP.bar - 1, 3),
        }),
        fault,
      );
    const ordinaryFirst = [...offsets].sort((a, b) => a.offending - b.offending);
    ordinaryFirst.forEach(it => this.drawOffset(it, it.offending ? y + GROUP.bar / 2 : y - 1));
    // A text goes to the first position in its stretch of time that is free.
    const within = (text, style, {x, width: room}) =>
      labels.write(svg, text, `inlaid ${style}`, FONTS.minor, width =>
        Array.from({length: Math.max(0, (room - width - 2) / 4)}, (_, i) => [
          x + 4 + 4 * i,
          y + 12,
        ]),
      );
    for (const {it, box} of bars.filter(bar => bar.it.generation >= 0))
      within(generationText(it), "", box) ?? within(`gen. ${it.generation}`, "", box);
    for (const fault of faults.slice(0, 3)) within(faultName(fault), "faulted", axis.span(fault));
    const captions = [
      ...offsets.filter(it => it.offending).map(it => [it.at, describeOffset(it)]),
      ...owners
        .filter(it => it.offending)
        .map(it => [it.begin, `is given it${inGeneration(it)}`]),
    ];
    for (const [at, text] of captions)
      labels.beside(svg, text, "offending", axis.x(at), [y + GROUP.bar + 15]);
    this.y += GROUP.row + (captions.length ? 16 : 0);
  }

  drawOffset(it, y) {
    const [x, size] = [this.axis.x(it.at), it.offending ? 6 : 2.5];
    const style = it.fetched ? "fetch" : it.outcome === "ok" ? "commit" : "unacknowledged";
    const shape = it.fetched
      ? add(this.svg, "path", {
          d: `M${x} ${y - size - 1}l${size + 1} ${2 * size + 1}h-${2 * size + 2}z`,
        })
      : add(this.svg, "circle", {cx: x, cy: y, r: size});
    shape.setAttribute("class", `offset ${style}${it.offending ? " offending" : ""}`);
    if (it.offending)
      this.labels.taken.push({left: x - size, right: x + size, top: y - size, bottom: y + size});
    this.explainOffset(shape, it);
  }

  explainOffset(element, it) {
    const text = `${it.member} ${describeOffset(it)} (op ${it.operation})`;
    return explained(element, it.at, () => [it.partition, timeText(it.at), text]);
  }
}

function drawGroup() {
  const section = byId("group");
  section.hidden = !run.group.owners.items.length && !run.group.offsets.items.length;
  if (section.hidden) return;
  section.querySelector("h2").textContent =
    `Who owned which partition in group ${run.group.name}, and what was committed`;
  const remark = new GroupPanel(newPicture(section)).draw();
  addLegend(
    section,
    {
      owner: "the member believes that it owns the partition",
      shared: "two members believe so",
      commit: "commit",
      unacknowledged: "commit that was not acknowledged",
      fetch: "fetch of the committed offset",
      faulted: "fault of the member",
      offending: "offending operation",
    },
    `Time is not to scale.${remark}`,
  );
}
