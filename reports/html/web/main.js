// Puts the parts together. The still picture is hidden last, so that it stays if anything here
// fails.
function linkChain(showMoment) {
  document.querySelectorAll("#chain li").forEach((item, index) => {
    const {at, node, subject} = steps[index];
    item.tabIndex = 0;
    item.title = "Show this moment";
    item.onclick = () => showMoment({at, lanes: [node], subjects: [subject]});
    item.addEventListener("keydown", event => event.key === "Enter" && item.click());
  });
}

function listenForPopups() {
  const closeMenus = inside =>
    document.querySelectorAll(".filter[open]").forEach(menu => (menu.open = menu.contains(inside)));
  addEventListener("pointermove", event =>
    showTooltip(event.target.closest?.(".item"), event.clientX, event.clientY),
  );
  addEventListener("click", event => closeMenus(event.target));
  addEventListener("focusin", event => closeMenus(event.target));
  addEventListener("keydown", event => {
    if (event.key !== "Escape") return;
    document.activeElement?.closest(".filter")?.querySelector("summary").focus();
    closeMenus(null);
    showTooltip(null);
  });
}

// Paper has a width of its own, and cannot be unfolded.
function listenForPrinting(redraw) {
  const setPrinting = printing => {
    document.body.classList.toggle("printing", printing);
    for (const folded of document.querySelectorAll("#scenario, #details")) folded.open = printing;
    redraw();
  };
  addEventListener("beforeprint", () => setPrinting(true));
  addEventListener("afterprint", () => setPrinting(false));
}

function listOmissions() {
  byId("omitted").hidden = !run.omitted?.length;
  for (const text of run.omitted ?? []) add(byId("omitted").querySelector("ul"), "li", {}, text);
}

// The diagram has the instant, also in a report without a player.
function instantInAddress(spaceTime, player) {
  const first = spaceTime.instant;
  return {
    store: fields => spaceTime.instant === first || fields.set("t", timeField(spaceTime.instant)),
    restore: fields => {
      const at = numbersIn(fields, "t")[0] ?? first;
      if (player.isShown) player.jump(at);
      else spaceTime.markInstant(at === null ? null : clamp(at, run.begin, run.end));
    },
  };
}

// Scrolls to the part of the page that a link is about.
function revealLinked(fields) {
  const sections = {
    message: "pinned",
    operation: "pinned",
    record: "lookup",
    t: byId("player").hidden ? "space-time" : "player",
    view: "space-time",
    range: "space-time",
    plots: "over-time",
  };
  const [, id] =
    Object.entries(sections).find(([key, id]) => fields.has(key) && !byId(id).hidden) ?? [];
  byId(id)?.scrollIntoView({block: id === "pinned" ? "end" : "start"});
}

function main() {
  for (const part of document.querySelectorAll(".scripted")) part.hidden = false;
  const showMoment = ({at, lanes, subjects = []}) => {
    spaceTime.include(lanes, subjects);
    spaceTime.showTimeline([at]);
    if (player.isShown) return player.reveal(at, subjects[0]);
    spaceTime.markInstant(at);
    spaceTime.svg.focus();
  };
  const pinned = new Pinned(showMoment);
  const lookup = new Lookup(showMoment);
  const spaceTime = new SpaceTime(() => pinned.mark());
  const player = new Player(at => spaceTime.markInstant(at));
  const drawOnTimeAxes = () => [drawGroup, drawLifetimes].forEach(draw => draw());
  drawCycle();
  drawOnTimeAxes();
  drawTransactions();
  drawReplicas();
  listOmissions();
  const plots = new Plots(instants => spaceTime.showMoments(instants));
  const redraw = () => {
    spaceTime.draw();
    drawOnTimeAxes();
    plots.resize();
    if (player.isShown) player.drawStrip();
  };
  addEventListener("resize", redraw);
  linkChain(showMoment);
  listenForTime(byId("diagram-go"), at => {
    spaceTime.showMoments([at]);
    if (player.isShown) player.jump(at);
    else spaceTime.markInstant(at);
  });
  listenInPictures();
  listenForPopups();
  listenForPrinting(redraw);
  byId("still").hidden = true;
  const instant = instantInAddress(spaceTime, player);
  address.attach([instant, spaceTime, plots, pinned, lookup], revealLinked);
}

main();
