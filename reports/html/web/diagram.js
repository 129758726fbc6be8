// The space-time diagram's controls: filters, zoom and pan, by pointer and by keyboard.

// How long a message takes; in a history without messages, an operation.
const typicalTime =
  median(
    run.messages.items.map(message => message.arrived - message.sent).filter(time => time > 0),
  ) ??
  median(
    run.operations.items.map(operation => operation.end - operation.begin).filter(time => time > 0),
  ) ??
  (run.hasClock ? 0.1 : 1);

const kindOfMark = mark =>
  ({election: "elections", isr: "changes of the ISR"})[mark.kind] ?? "other events";

const filterKey = name => name.split(" ")[0].toLowerCase();

// A menu of checkboxes.
class Filter {
  constructor(name, options, chosen, onChange) {
    Object.assign(this, {name, options, atFirst: chosen, key: filterKey(name), boxes: []});
    const id = `filter-${this.key}`;
    const menu = add(byId("filters"), "details", {class: "filter", id, name: "filter"});
    menu.hidden = !options.length;
    this.summary = add(menu, "summary");
    const list = add(menu, "div");
    menu.onchange = () => {
      this.read();
      onChange();
    };
    for (const word of ["All", "None"]) {
      add(list, "button", {}, word).onclick = () => {
        this.choose(() => word === "All");
        onChange();
      };
    }
    for (const value of options) {
      const box = add(add(list, "label"), "input", {type: "checkbox", value});
      box.after(value);
      this.boxes.push(box);
    }
    this.choose(chosen);
  }

  choose(isChosen) {
    for (const box of this.boxes) box.checked = isChosen(box.value);
    this.read();
  }

  read() {
    this.chosen = new Set(this.boxes.filter(box => box.checked).map(box => box.value));
    const count = this.chosen.size;
    const only = count === 1 ? [...this.chosen][0] : "";
    const some = only ? shortName(only, 140) : `${count} of ${this.options.length}`;
    this.summary.textContent = `${this.name}: ${count === this.options.length ? "all" : some}`;
    this.summary.title = only;
  }

  has(value) {
    return this.chosen.has(value);
  }

  // The address has the shorter list: what is chosen, or what is not. One empty name stands for
  // an empty list.
  store(fields) {
    if (this.options.every(value => this.has(value) === this.atFirst(value))) return;
    const listsChosen = 2 * this.chosen.size <= this.options.length;
    const listed = this.options.filter(value => this.has(value) === listsChosen);
    for (const value of listed.length ? listed : [""])
      fields.append(listsChosen ? this.key : `not-${this.key}`, value);
  }

  restore(fields) {
    const [chosen, others] = [this.key, `not-${this.key}`].map(key =>
      fields.getAll(key).filter(value => value === "" || this.options.includes(value)),
    );
    if (chosen.length) this.choose(value => chosen.includes(value));
    else this.choose(others.length ? value => !others.includes(value) : this.atFirst);
  }
}

// Of many lanes the diagram begins with those that have a part in the timeline, and fills up with
// the busiest around it.
function lanesOfTheTimeline(names, room) {
  const {operations, messages, log} = run;
  const near = (begin, end) =>
    run.instants.some(at => begin <= at + typicalTime && end >= at - 10 * typicalTime);
  const among = list => distinct(list).filter(name => names.includes(name));
  const needed = among([
    ...steps.map(step => step.node),
    ...operations.items.filter(isInWitness).map(operation => operation.lane),
    ...(log.quorum
      ? []
      : log.snapshots.items.flatMap(snapshot => snapshot.replicas.map(replica => replica.node))),
  ]);
  const busy = [
    ...operations.items
      .filter(operation => near(operation.begin, operation.end))
      .map(operation => operation.lane),
    ...messages.items
      .filter(message => near(message.sent, message.sent))
      .flatMap(message => [message.from, message.to]),
  ];
  return among([...needed, ...busy, ...names.filter(name => name !== "setup")]).slice(
    0,
    Math.max(room, needed.length),
  );
}

// A timeline of few steps has room for the messages before and after each, which may be far away in
// a quiet system.
function instantsOfTheTimeline() {
  if (run.instants.length > 3) return run.instants;
  const sent = run.messages.items
    .filter(message => message.tone !== "routine")
    .map(message => message.sent);
  const around = at => [
    ...sent.filter(time => time < at).slice(-3),
    at,
    ...sent.filter(time => time > at).slice(0, 2),
  ];
  return distinct(run.instants.flatMap(around)).sort((a, b) => a - b);
}

class SpaceTime {
  constructor(onDraw) {
    this.onDraw = onDraw;
    this.instant = null;
    this.svg = byId("diagram");
    this.lanes = [...run.lanes].sort((a, b) => a.client - b.client || byName(a.name, b.name));
    this.addFilters();
    this.listenToPointer();
    this.svg.onkeydown = event => this.onKey(event);
    byId("zoom-in").onclick = () => this.zoom(2);
    byId("zoom-out").onclick = () => this.zoom(0.5);
    byId("show-timeline").onclick = () => this.showTimeline();
    byId("show-all").onclick = () => this.showAll();
    this.showFirstView();
  }

  showFirstView() {
    if (steps.length) this.showTimeline();
    else this.showAll();
  }

  // A view is "all", "timeline", or the instants around which time is drawn to scale.
  store(fields) {
    if (this.view[0] !== (steps.length ? "timeline" : "all"))
      for (const part of this.view) fields.append("view", part);
    const range = this.range();
    if (`${range}` !== `${this.firstRange}`) for (const time of range) fields.append("range", time);
    for (const filter of this.filters) filter.store(fields);
  }

  restore(fields) {
    for (const filter of this.filters) filter.restore(fields);
    const instants = numbersIn(fields, "view").map(at => clamp(at, run.begin, run.end));
    if (fields.get("view") === "all") this.showAll();
    else if (fields.get("view") === "timeline") this.showTimeline();
    else if (instants.length) this.showTimeline(instants);
    else this.showFirstView();

    const {pieces} = this.scale;
    const range = rangeIn(fields, "range", pieces[0].begin, pieces.at(-1).end);
    if (!range) return;
    this.scale.show(...range);
    this.zoom(1); // The zoom has a limit.
  }

  range() {
    return [0, 1].map(share => timeField(this.scale.timeAt(share)));
  }

  // Makes the filters show these lanes, and at least one of these subjects.
  include(lanes = [], subjects = []) {
    for (const filter of [this.nodes, this.clients])
      filter.choose(name => filter.has(name) || lanes.includes(name));
    if (!subjects.some(name => this.subjects.has(name)))
      this.subjects.choose(name => this.subjects.has(name) || name === subjects[0]);
  }

  markInstant(at) {
    this.instant = at;
    this.drawing.drawInstant(at);
    for (const key of byId("space-time").querySelectorAll(".key"))
      key.hidden = !this.svg.querySelector(`.${key.classList[1]}`);
    address.update();
  }

  addFilters() {
    const redraw = () => this.draw();
    const laneFilter = (title, client, room) => {
      const names = this.lanes.filter(lane => lane.client === client).map(lane => lane.name);
      const isObserver = name => this.lanes.some(lane => lane.name === name && lane.observer);
      const first = lanesOfTheTimeline(
        names.filter(name => !isObserver(name)),
        room,
      );
      return new Filter(title, names, name => first.includes(name), redraw);
    };
    this.nodes = laneFilter("Nodes", false, 7);
    this.clients = laneFilter("Clients", true, this.nodes.options.length > 1 ? 4 : 10);
    const named = [...run.messages.items, ...run.operations.items].flatMap(item => item.subjects);
    const subjects = distinct([...named, ...run.marks.items.map(mark => mark.subject)])
      .filter(Boolean)
      .sort(byName);
    const told = [
      run.subject,
      ...run.operations.items.filter(isInWitness).flatMap(it => it.subjects),
    ];
    const atFirst = subject => told.includes(subject) || !subjects.includes(run.subject);
    this.subjects = new Filter(run.subjectsTitle, subjects, atFirst, redraw);
    const kinds = distinct(run.messages.items.map(message => message.kind)).sort(byName);
    const others = ["faults", "operations"]
      .filter(name => run[name].items.length)
      .concat(run.marks.items.map(kindOfMark).sort());
    this.kinds = new Filter("Kinds", [...distinct(others), ...kinds], () => true, redraw);
    this.filters = [this.nodes, this.clients, this.subjects, this.kinds];
  }

  // What is about no subject passes the filter of subjects.
  filtered() {
    const on = lane => this.nodes.has(lane) || this.clients.has(lane);
    const about = subjects =>
      !subjects.some(Boolean) || subjects.some(subject => this.subjects.has(subject));
    return {
      lanes: this.lanes.filter(lane => on(lane.name)),
      messages: run.messages.items.filter(
        it => on(it.from) && on(it.to) && about(it.subjects) && this.kinds.has(it.kind),
      ),
      operations: run.operations.items.filter(
        it => on(it.lane) && about(it.subjects) && this.kinds.has("operations"),
      ),
      marks: run.marks.items.filter(
        it => (!it.lane || on(it.lane)) && about([it.subject]) && this.kinds.has(kindOfMark(it)),
      ),
      faults: this.kinds.has("faults") ? run.faults.items : [],
    };
  }

  draw() {
    showTooltip(null);
    const drawing = (this.drawing = new Drawing(this.svg, this.scale, this.filtered()));
    drawing.draw();
    this.markInstant(this.instant);
    const precision = Math.min((drawing.end - drawing.begin) / 100, 1e-3);
    byId("view-range").textContent =
      `${tickText(drawing.begin, precision)} to ${tickText(drawing.end, precision)}`;
    this.onDraw();
  }

  setScale(scale, view) {
    Object.assign(this, {scale, view});
    this.firstRange = this.range();
    this.draw();
  }

  showTimeline(chosen) {
    const view = chosen?.map(timeField);
    const instants = view?.map(Number) ?? instantsOfTheTimeline();
    const margin = typicalTime * (run.messages.items.length ? 8 + 24 / instants.length : 3);
    this.setScale(TimeScale.around(instants, margin, run.begin, run.end), view ?? ["timeline"]);
  }

  showMoments(instants) {
    this.showTimeline(instants);
    this.svg.focus();
  }

  showAll() {
    this.setScale(TimeScale.even(run.begin, run.end), ["all"]);
  }

  zoom(factor, share) {
    this.scale.zoom(factor, share);
    this.draw();
  }

  pan(share) {
    this.scale.pan(share);
    this.draw();
  }

  listenToPointer() {
    const {svg} = this;
    const shareOf = event => {
      const point = new DOMPoint(event.clientX, 0).matrixTransform(svg.getScreenCTM().inverse());
      return (point.x - GUTTER) / (svg.viewBox.baseVal.width - GUTTER);
    };
    // A captured pointer clicks no item, so only a drag captures it.
    let [held, pressedAt] = [0, null];
    svg.onpointerdown = event => ([held, pressedAt] = [shareOf(event), event.clientX]);
    svg.onpointermove = event => {
      if (!(event.buttons & 1)) pressedAt = null;
      if (pressedAt === null) return;
      if (Math.abs(event.clientX - pressedAt) > 3) svg.setPointerCapture(event.pointerId);
      if (!svg.hasPointerCapture(event.pointerId)) return;
      this.pan(held - shareOf(event));
      held = shareOf(event);
    };
    svg.ondblclick = event => this.zoom(3, shareOf(event));
    svg.onwheel = event => {
      if (event.ctrlKey || event.metaKey)
        this.zoom(Math.exp(-clamp(event.deltaY, -40, 40) / 100), shareOf(event));
      else if (Math.abs(event.deltaX) > Math.abs(event.deltaY))
        this.pan(event.deltaX / svg.clientWidth);
      else return; // the page scrolls
      event.preventDefault();
    };
  }

  onKey(event) {
    const action = {
      ArrowLeft: () => this.pan(-0.15),
      ArrowRight: () => this.pan(0.15),
      "+": () => this.zoom(2),
      "=": () => this.zoom(2),
      "-": () => this.zoom(0.5),
      0: () => this.showTimeline(),
    }[event.key];
    if (!action || hasModifier(event)) return;
    event.preventDefault();
    action();
  }
}
