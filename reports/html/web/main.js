// Puts the parts together. The still picture is hidden last, so that it stays if anything here
// fails.
function linkChain(spaceTime, player) {
  document.querySelectorAll("#chain li").forEach((item, index) => {
    item.tabIndex = 0;
    item.title = "Show this moment";
    item.onkeydown = event => event.key === "Enter" && item.click();
    item.onclick = () => {
      if (!player.isShown) return spaceTime.showMoments([steps[index].at]);
      spaceTime.showTimeline([steps[index].at]);
      player.reveal(steps[index].at);
    };
  });
}

function listenForPopups() {
  const closeMenus = inside =>
    document.querySelectorAll(".filter[open]").forEach(menu => (menu.open = menu.contains(inside)));
  addEventListener("pointermove", event =>
    showTooltip(event.target.closest?.(".item"), event.clientX, event.clientY),
  );
  addEventListener("click", event => closeMenus(event.target));
  addEventListener("keydown", event => {
    if (event.key !== "Escape") return;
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

function main() {
  for (const part of document.querySelectorAll(".scripted")) part.hidden = false;
  const spaceTime = new SpaceTime();
  const player = new Player();
  drawCycle();
  drawGroup();
  drawTransactions();
  drawReplicas();
  drawLifetimes();
  const plots = new Plots(instants => spaceTime.showMoments(instants));
  const redraw = () => {
    spaceTime.draw();
    plots.resize();
    if (player.isShown) player.drawStrip();
  };
  addEventListener("resize", redraw);
  linkChain(spaceTime, player);
  listenForPopups();
  listenForPrinting(redraw);
  byId("still").hidden = true;
}

main();
