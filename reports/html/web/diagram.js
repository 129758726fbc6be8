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

// A menu of checkboxes.
class Filter {
  constructor(name, options, chosen, onChange) {
    Object.assign(this, {name, options, boxes: []});
    const id = `filter-${name.split(" ")[0].toLowerCase()}`;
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
        for (const box of this.boxes) box.checked = word === "All";
        menu.onchange();
      };
    }
    for (const value of options) {
      const box = add(add(list, "label"), "input", {type: "checkbox", value});
      box.checked = chosen(value);
      box.after(value);
      this.boxes.push(box);
    }
    this.read();
  }

  read() {
    this.chosen = new Set(this.boxes.filter(box => box.checked).map(box => box.value));
    const count = this.chosen.size;
    const some =
      count === 1 ? clipped([...this.chosen][0], 20) : `${count} of ${this.options.length}`;
    this.summary.textContent = `${this.name}: ${count === this.options.length ? "all" : some}`;
  }

  has(value) {
    return this.chosen.has(value);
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
    ...operations.items.filter(operation => operation.offending).map(operation => operation.lane),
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
  constructor() {
    this.svg = byId("diagram");
    this.lanes = [...run.lanes].sort((a, b) => a.client - b.client || byName(a.name, b.name));
    this.addFilters();
    this.listenToPointer();
    this.svg.onkeydown = event => this.onKey(event);
    this.svg.onblur = () => showTooltip(null);
    byId("zoom-in").onclick = () => this.zoom(2);
    byId("zoom-out").onclick = () => this.zoom(0.5);
    byId("show-timeline").onclick = () => this.showTimeline();
    byId("show-all").onclick = () => this.showAll();
    if (steps.length) this.showTimeline();
    else this.showAll();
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
      ...run.operations.items.filter(it => it.offending).flatMap(it => it.subjects),
    ];
    const atFirst = subject => told.includes(subject) || !subjects.includes(run.subject);
    this.subjects = new Filter(run.subjectsTitle, subjects, atFirst, redraw);
    const kinds = distinct(run.messages.items.map(message => message.kind)).sort(byName);
    const others = ["faults", "operations"]
      .filter(name => run[name].items.length)
      .concat(run.marks.items.map(kindOfMark).sort());
    this.kinds = new Filter("Kinds", [...distinct(others), ...kinds], () => true, redraw);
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
    const drawing = new Drawing(this.svg, this.scale, this.filtered());
    drawing.draw();
    for (const key of byId("space-time").querySelectorAll(".key"))
      key.hidden = !this.svg.querySelector(`.${key.classList[1]}`);
    const precision = Math.min((drawing.end - drawing.begin) / 100, 1e-3);
    byId("view-range").textContent =
      `${timeText(drawing.begin, precision)} to ${timeText(drawing.end, precision)}`;
  }

  showTimeline(instants = instantsOfTheTimeline()) {
    const margin = typicalTime * (run.messages.items.length ? 8 + 24 / instants.length : 3);
    this.scale = TimeScale.around(instants, margin, run.begin, run.end);
    this.draw();
  }

  showMoments(instants) {
    this.showTimeline(instants);
    this.svg.focus();
  }

  showAll() {
    this.scale = TimeScale.even(run.begin, run.end);
    this.draw();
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
    let held = 0;
    svg.onpointerdown = event => {
      held = shareOf(event);
      svg.setPointerCapture(event.pointerId);
    };
    svg.onpointermove = event => {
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
      arrowleft: () => this.pan(-0.15),
      arrowright: () => this.pan(0.15),
      "+": () => this.zoom(2),
      "=": () => this.zoom(2),
      "-": () => this.zoom(0.5),
      0: () => this.showTimeline(),
      n: () => this.visit(1),
      p: () => this.visit(-1),
    }[event.key.toLowerCase()];
    if (!action || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  }

  // Moves the tooltip through the items in view, in order of time.
  visit(direction) {
    const items = [...this.svg.querySelectorAll(".item")].sort((a, b) => a.at - b.at);
    if (direction < 0) items.reverse();
    const item = items[(items.indexOf(this.svg.querySelector(".current")) + 1) % items.length];
    const box = item?.getBoundingClientRect();
    showTooltip(item, box?.left, box?.bottom);
  }
}
