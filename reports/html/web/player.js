// The player's controls: a time slider, play and step, by pointer and by keyboard.
const SLIDER_STEPS = 10000;

class Player {
  // `onShow` is called with each instant that the player shows.
  constructor(onShow) {
    this.onShow = onShow;
    this.section = byId("player");
    this.isShown = run.hasClock && run.lanes.some(lane => lane.switches.length);
    this.section.hidden = !this.isShown;
    if (!this.isShown) return;

    // The log of the finding stays first, and Kafka's own logs come last.
    const isInternal = log => log.quorum || log.name.startsWith("__");
    const others = run.logs.splice(1);
    others.sort((a, b) => isInternal(a) - isInternal(b) || byName(a.name, b.name));
    run.logs.push(...others);
    this.events = eventsOfTheRun();
    // Halfway, a message is clear of both nodes.
    this.flights = run.messages.items
      .map(({sent, arrived}) => (sent + (arrived ?? sent + LOST_MESSAGE_SHOWN)) / 2)
      .sort((a, b) => a - b);
    this.nodes = new NodesView(byId("player-nodes"));
    this.logs = new LogsView(byId("player-logs"));
    this.slider = byId("player-time");
    this.slider.max = SLIDER_STEPS;
    this.frame = null; // The pending animation frame, while the run plays.
    this.drawStrip();

    this.slider.oninput = () =>
      this.jump(run.begin + ((run.end - run.begin) * this.slider.valueAsNumber) / SLIDER_STEPS);
    byId("player-play").onclick = () => this.toggle();
    byId("player-back").onclick = event => this.step(-1, event.shiftKey);
    byId("player-on").onclick = event => this.step(1, event.shiftKey);
    listenForTime(byId("player-go"), at => this.reveal(at));
    this.wasClicked = false; // Whether the pointer, and not the Tab key, has last moved the focus.
    addEventListener("pointerdown", () => (this.wasClicked = true));
    addEventListener("keydown", event => this.onKey(event));
    this.show(steps[0]?.at ?? Math.max(run.begin, 0));
  }

  // The faults and the steps of the chain, above the slider.
  drawStrip() {
    const strip = byId("player-strip");
    strip.replaceChildren();
    const width = Math.max(strip.clientWidth, 100);
    strip.setAttribute("viewBox", `0 0 ${width} 40`);
    const x = at => 8 + ((width - 16) * (at - run.begin)) / (run.end - run.begin || 1);
    for (const fault of run.faults.items) {
      const size = Math.max(x(fault.end) - x(fault.begin), 3);
      const band = add(strip, "rect", {
        class: `band ${faultFamily(fault)}`,
        x: x(fault.begin),
        y: 30,
        width: size,
        height: 9,
      });
      explainFault(band, fault).onclick = () => this.jump(fault.begin);
    }
    badgePositions(
      steps.map(step => x(step.at)),
      14,
      width - 14,
    ).forEach((position, i) => {
      add(strip, "path", {
        class: `thread ${steps[i].kind}`,
        d: `M${position} 20L${x(steps[i].at)} 30V40`,
      });
      addBadge(strip, steps[i], position, 14).onclick = () => this.jump(steps[i].at);
    });
  }

  show(at) {
    this.now = clamp(Number(timeField(at)), run.begin, run.end);
    const logs = run.logs.map(log => logAt(log, this.now));
    const messages = messagesAt(this.now);
    this.nodes.draw(this.now, logs, messages ?? []);
    this.logs.draw(logs);

    const time = timeText(this.now);
    this.slider.value = (SLIDER_STEPS * (this.now - run.begin)) / (run.end - run.begin || 1);
    this.slider.ariaValueText = byId("player-clock").textContent = time;
    const flight = messages
      ? `${messages.length} message${messages.length === 1 ? " is" : "s are"} in flight.`
      : "The report keeps no messages of this time.";
    byId("player-flight").textContent = flight + this.nodes.remark;
    this.describe();
    this.onShow(this.now);
  }

  // Names the latest event, and marks the chain's latest step.
  describe() {
    const past = this.events.filter(event => isOver(event.at, this.now));
    const latest = past.filter(event => isOver(past.at(-1).at, event.at));
    const told = latest.filter(event => event.step);
    const caption = byId("player-event");
    caption.replaceChildren();
    for (const {step, text} of (told.length ? told : latest).slice(0, 3)) {
      if (step) add(caption, "b", {class: step.kind}, step.number);
      add(caption, "span", {}, text);
    }
    if (latest.length && !isOver(this.now, latest[0].at))
      add(caption, "small", {}, `${durationText(this.now - latest[0].at)} ago`);

    const reached = steps.findLastIndex(step => isOver(step.at, this.now));
    document
      .querySelectorAll("#chain li")
      .forEach((item, index) => item.classList.toggle("reached", index === reached));
  }

  jump(at) {
    this.pause();
    this.show(at);
  }

  // Also gives the player the keys, and opens the log of this name.
  reveal(at, log) {
    this.jump(at);
    this.logs.reveal(log);
    this.slider.focus({preventScroll: true});
    this.section.scrollIntoView({block: "nearest"});
  }

  step(direction, byMessage) {
    const stops = byMessage ? this.flights : this.events.map(event => event.at);
    this.jump(
      direction > 0
        ? (stops.find(at => !isOver(at, this.now)) ?? run.end)
        : (stops.findLast(at => !isOver(this.now, at)) ?? run.begin),
    );
  }

  toggle() {
    if (this.frame !== null) return this.pause();
    if (this.now >= run.end) this.show(run.begin);
    byId("player-play").textContent = "Pause";
    let shownAt = performance.now();
    const advance = () => {
      const elapsed = (performance.now() - shownAt) / 1000;
      shownAt = performance.now();
      this.show(this.now + elapsed * Number(byId("player-speed").value));
      if (this.now >= run.end) this.pause();
      else this.frame = requestAnimationFrame(advance);
    };
    this.frame = requestAnimationFrame(advance);
  }

  pause() {
    cancelAnimationFrame(this.frame);
    this.frame = null;
    byId("player-play").textContent = "Play";
  }

  // After a click, the player takes its keys while it is in view. A control that the Tab key has
  // reached keeps those for which it has a use.
  takes({key, target}) {
    if (target.matches("input[type=text], input[type=search]")) return false;
    const {top, bottom} = this.section.getBoundingClientRect();
    if (this.wasClicked && top < innerHeight && bottom > 0) return true;
    const keepers = key === " " ? "button, select, summary" : "select";
    return this.section.contains(target) && !target.matches(keepers);
  }

  onKey(event) {
    if (event.key === "Tab") this.wasClicked = false;
    const action = {
      " ": () => this.toggle(),
      ArrowLeft: () => this.step(-1, event.shiftKey),
      ArrowRight: () => this.step(1, event.shiftKey),
      Home: () => this.jump(run.begin),
      End: () => this.jump(run.end),
    }[event.key];
    if (!action || event.defaultPrevented || hasModifier(event) || !this.takes(event)) return;
    event.preventDefault();
    // Otherwise, the release of Space would press a focused button.
    if (event.target.matches("button, summary, input")) this.slider.focus({preventScroll: true});
    action();
  }
}
