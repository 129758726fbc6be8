// The player's picture of the logs. It shows the end of each, where the replicas differ, so its
// range of offsets moves with the run.
const LOG_VIEW = {width: 520, left: 150, right: 392, row: 22, offsets: 24, opened: 3};

class LogsView {
  constructor(parent) {
    this.panels = run.logs.map((log, i) => {
      const panel = add(parent, "details", {class: "log", "data-log": log.name});
      panel.open = i < LOG_VIEW.opened;
      panel.classList.toggle("bare", !Object.keys(log.replicas).length);
      const summary = add(panel, "summary");
      add(summary, "b", {}, log.name);
      panel.ontoggle = () => this.draw(this.logs);
      const svg = add(panel, "svg", {role: "img", "aria-label": `The replicas of ${log.name}`});
      return {panel, title: add(summary, "span"), svg};
    });
    if (run.logs.length && run.logs.every(log => !Object.keys(log.replicas).length))
      byId("player-log-keys").textContent =
        "A client has observed the leaders. The replicas' logs cannot be seen from outside.";
  }

  // Opens the log of this name, if there is one, and scrolls the list to it.
  reveal(name) {
    const panel = this.panels.find(it => it.panel.dataset.log === name)?.panel;
    if (!panel) return;
    panel.open = true;
    this.draw(this.logs);
    panel.parentElement.scrollTop = panel.offsetTop;
  }

  draw(logs) {
    this.logs = logs;
    logs.forEach((log, i) => {
      const {panel, title, svg} = this.panels[i];
      title.textContent = leadershipText(log, log.decided);
      if (!panel.open) return;
      svg.replaceChildren();
      svg.setAttribute(
        "viewBox",
        `0 0 ${LOG_VIEW.width} ${LOG_VIEW.row * log.replicas.length + 4}`,
      );
      const x = this.axisOf(log.replicas);
      log.replicas.forEach((replica, row) =>
        this.drawReplica(svg, log, replica, x, 6 + LOG_VIEW.row * row),
      );
    });
  }

  axisOf(replicas) {
    const high = Math.max(...replicas.map(replica => Math.max(replica.end, replica.watermark)));
    const least = Math.min(...replicas.map(replica => Math.min(replica.end, replica.watermark)));
    const span = Math.max(LOG_VIEW.offsets, 1.3 * (high - least));
    const low = Math.max(0, high - span);
    return offset =>
      LOG_VIEW.left + (LOG_VIEW.right - LOG_VIEW.left) * clamp((offset - low) / span, 0, 1);
  }

  drawReplica(svg, log, replica, x, y) {
    const {node, role, start, end, durable, watermark, epochs, isExact} = replica;
    const row = add(svg, "g", {class: `replica ${role}`, "data-node": node});
    const isOut = !log.quorum && !log.decided.isr.includes(node);
    const standing = role === "follower" && isOut ? "not in ISR" : role;
    add(row, "text", {class: "name", y: y + 11}, shortName(node, LOG_VIEW.left - 66, FONTS.name));
    add(row, "text", {class: "minor standing", x: LOG_VIEW.left - 5, y: y + 11}, standing);

    const box = (from, until, more) =>
      add(row, "rect", {
        x: x(from),
        y,
        width: Math.max(x(until) - x(from), 0),
        height: 14,
        ...more,
      });
    const word = log.quorum ? "term" : "epoch";
    // The epochs of old records are not kept.
    box(start, end, {class: "records", fill: "var(--line)"});
    epochs.forEach(({epoch, start: first}, i) => {
      const [from, until] = [Math.max(first, start), Math.min(epochs[i + 1]?.start ?? end, end)];
      box(from, until, {class: "records", fill: epochColour(epoch)});
      const name = fitting([`${word} ${epoch}`, `${epoch}`], x(until) - x(from) - 6);
      if (name) add(row, "text", {class: "inlaid", x: x(from) + 4, y: y + 11}, name);
    });
    if (durable < end) box(durable, end, {class: "unsynced", y: y + 11, height: 3});
    add(row, "path", {class: "watermark", d: `M${x(watermark)} ${y + 14}v-14l-3 -4h6l-3 4`});

    const committed = `${log.quorum ? "commit" : "HW"} ${watermark}`;
    const numbers = `${isExact ? "" : "≈ "}end ${end}, ${committed}`;
    add(row, "text", {class: "minor numbers", x: LOG_VIEW.right + 8, y: y + 11}, numbers);
    explained(row, replica.at, () => [
      `${node}: ${standing}`,
      `${isExact ? "since" : "as of"} ${timeText(replica.at)}`,
      `log start ${start}, log end ${end}, synced below ${durable}\n` +
        `${log.quorum ? "committed below" : "high watermark"} ${watermark}`,
    ]);
  }
}
