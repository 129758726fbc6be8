// The player's picture of the nodes. The servers stand in a ring, and the clients in a column to
// its left. A link to a client is drawn only while it is cut or carries a message.
const STAGE = {width: 600, height: 360, clientX: 62, ringX: 372, ringWidth: 160, clients: 12};

// Returns how far right and down a server stands, each from -1 to 1. In a large ring, equal angles
// would crowd the top and the bottom. So it has rows, with a server on each side.
function placeInRing(i, count) {
  if (count === 1) return [0, 0];
  const angle = (2 * Math.PI * i) / count;
  if (count <= 6) return [Math.cos(angle), Math.sin(angle)];
  const rows = Math.ceil(count / 2);
  const down = (2 * (i < rows ? i : 2 * rows - 1 - i)) / (rows - 1) - 1;
  return [(i < rows ? 1 : -1) * Math.sqrt(1 - 0.78 * down * down), down];
}

class NodesView {
  constructor(svg) {
    this.svg = svg;
    const lanes = run.lanes.filter(lane => !lane.observer).sort((a, b) => byName(a.name, b.name));
    const servers = lanes.filter(lane => !lane.client);
    const named = steps.map(step => step.node);
    const all = lanes.filter(lane => lane.client && lane.name !== "setup");
    const clients = all
      .sort((a, b) => named.includes(b.name) - named.includes(a.name))
      .slice(0, STAGE.clients);
    this.remark =
      all.length > clients.length ? ` ${clients.length} of ${all.length} clients are shown.` : "";
    this.height = Math.max(STAGE.height, 66 * Math.ceil(servers.length / 2));
    this.places = new Map();
    servers.forEach((lane, i) => {
      const [right, down] = placeInRing(i, servers.length);
      const x = STAGE.ringX + STAGE.ringWidth * right;
      const y = this.height / 2 + (this.height / 2 - 34) * down;
      this.places.set(lane.name, {lane, x, y, width: 124, height: 44});
    });
    clients.forEach((lane, i) => {
      const y = (this.height * (i + 0.5)) / clients.length;
      this.places.set(lane.name, {lane, x: STAGE.clientX, y, width: 120, height: 22});
    });
    svg.setAttribute("viewBox", `0 0 ${STAGE.width} ${this.height}`);
  }

  draw(now, logs, messages) {
    this.svg.replaceChildren();
    const servers = [...this.places.values()].filter(place => !place.lane.client);
    const cut = cutLinksAt(now).filter(link => this.connects(link));
    servers.forEach((a, i) => {
      for (const b of servers.slice(0, i)) this.line(a, b, "link");
    });
    for (const link of cut) if (link.oneWay || link.from < link.to) this.drawCut(link);
    const nodes = [...this.places.values()].map(place => this.drawNode(place, now, logs));
    const labels = new Labels(0, STAGE.width);
    for (const {x, y, width, height} of this.places.values())
      labels.claim(x - width / 2, x + width / 2, y - height / 2, y + height / 2);
    for (const message of messages.filter(it => this.connects(it))) {
      const isHeld = cut.some(link => link.from === message.from && link.to === message.to);
      this.drawMessage(message, now, isHeld, labels);
    }
    this.svg.ariaLabel = [...nodes, ...cut.map(link => `cut: ${link.from} to ${link.to}`)].join(
      ". ",
    );
  }

  connects({from, to}) {
    const [a, b] = [this.places.get(from), this.places.get(to)];
    return a && b && a !== b && !(a.lane.client && b.lane.client);
  }

  line(a, b, style) {
    return add(this.svg, "path", {class: style, d: `M${a.x} ${a.y}L${b.x} ${b.y}`});
  }

  // Returns the point at `share` of the way from the border of one box to that of the other.
  between(a, b, share) {
    const [dx, dy] = [b.x - a.x, b.y - a.y];
    const inside = box =>
      Math.min((box.width / 2 + 5) / Math.abs(dx), (box.height / 2 + 5) / Math.abs(dy));
    const along = inside(a) + share * (1 - inside(a) - inside(b));
    return {x: a.x + along * dx, y: a.y + along * dy, angle: (Math.atan2(dy, dx) * 180) / Math.PI};
  }

  drawCut({from, to, oneWay}) {
    const [a, b] = [this.places.get(from), this.places.get(to)];
    this.line(a, b, "link cut");
    const {x, y, angle} = this.between(a, b, 0.5);
    const sign = add(this.svg, "path", {
      class: "cut-sign",
      d: oneWay ? "M-14 0H2M-4 -5L2 0L-4 5M6 -8V8" : "M-5 -5L5 5M-5 5L5 -5",
      transform: `translate(${x} ${y}) rotate(${angle})`,
    });
    explained(sign, 0, () => ["network cut", "", `${from} ${oneWay ? "→" : "↔"} ${to}`]);
  }

  // Returns the node's state in words.
  drawNode({lane, x, y, width, height}, now, logs) {
    const {name, state, faults} = nodeAt(lane, now);
    const led = logs.filter(log => log.decided?.leader === name);
    const names = led.map(log => (log.quorum ? "the quorum" : log.name));
    const leads = led.length ? `leads ${names.join(", ")}` : "";
    const condition = distinct([
      state === "running" ? "" : state,
      ...faults.filter(it => it !== "pause"),
    ])
      .filter(Boolean)
      .join(", ");
    const style = `node ${state}${led.length ? " leads" : ""}${faults.length ? " hit" : ""}`;
    const group = add(this.svg, "g", {class: style, "data-node": name});
    add(group, "rect", {x: x - width / 2, y: y - height / 2, width, height, rx: 7});

    const room = width - 10;
    const what =
      led.length > 1
        ? `${led.length} logs`
        : shortName(names[0] ?? "", room - textWidth("leads ", FONTS.minor), FONTS.minor);
    const short = fitting([leads], room, FONTS.minor) ?? `leads ${what}`;
    const note = lane.client ? "" : clipped(condition, 19) || short;
    const title = shortName(name, room, FONTS.name);
    add(group, "text", {class: "name", x, y: y + (note ? -3 : 4)}, title);
    if (note) add(group, "text", {class: "minor", x, y: y + 12}, note);
    const text = [condition || "running", leads].filter(Boolean).join("; ");
    explained(group, now, () => [name, "", text]);
    return `${name}: ${text}`;
  }

  // A message that a cut holds back stays in front of it.
  drawMessage(message, now, isHeld, labels) {
    const {from, to, sent, arrived, kind, tone} = message;
    const [a, b] = [this.places.get(from), this.places.get(to)];
    const isLost = arrived === undefined;
    const share = isLost ? (now - sent) / LOST_MESSAGE_SHOWN / 2 : (now - sent) / (arrived - sent);
    if (a.lane.client || b.lane.client) this.svg.prepend(this.line(a, b, "link"));
    const {x, y, angle} = this.between(a, b, clamp(share, 0, isHeld ? 0.33 : 1));
    const dart = add(this.svg, "path", {
      class: `in-flight ${tone}${isLost || isHeld ? " lost" : ""}`,
      d: "M6 0L-6 -5L-3 0L-6 5Z",
      transform: `translate(${x} ${y}) rotate(${angle})`,
    });
    pinnable(dart, message);
    if (!labels.centred(this.svg, kind, "minor", x, y - 9))
      labels.beside(this.svg, kind, "minor", x + 4, [y + 4, y + 10]);
  }
}
