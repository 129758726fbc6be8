// The text of a message or an operation, and the panel that pins it so that it can be read in full
// and copied.

/**
 * @typedef {object} Message As in reports/html/diagram_json.cc and details/long_texts.h.
 * @property {number} id
 * @property {string} from
 * @property {string} to
 * @property {number} sent
 * @property {number} [arrived]
 * @property {string} kind
 * @property {string} text
 * @property {string[]} subjects
 * @property {number} [rest]
 * @property {number} [missing]
 */
/** @typedef {{lane: string, begin: number, end: number, text: string, subjects: string[]}} Call */
/** @typedef {{at: number, lanes?: string[], subjects?: string[]}} Moment */

/** @param {Message} message */
function describeMessage({from, to, sent, arrived, kind, text, rest, missing}) {
  const fate =
    arrived === undefined
      ? "never arrived"
      : `arrived at ${timeText(arrived)}, after ${durationText(arrived - sent)}`;
  const whole = rest === undefined ? text : text.slice(0, -1) + run.messages.rests[rest];
  const lack = missing ? `\nThe report has no room for its other ${missing} bytes.` : "";
  return [`${kind}: ${from} → ${to}`, `sent at ${timeText(sent)}, ${fate}`, indented(whole) + lack];
}

/** @param {Call} operation */
function describeOperation({lane, begin, end, text}) {
  return [lane, `${timeText(begin)} to ${timeText(end)}, ${durationText(end - begin)}`, text];
}

/** @param {Message | Call} thing */
const describePinnable = thing =>
  "kind" in thing ? describeMessage(thing) : describeOperation(thing);

/**
 * Gives `element` the tooltip of `thing`, and lets a click pin it.
 * @param {Element} element
 * @param {Message | Call} thing
 */
function pinnable(element, thing) {
  element.classList.add("pinnable");
  const at = "kind" in thing ? thing.sent : thing.begin;
  return Object.assign(
    explained(element, at, () => describePinnable(thing)),
    {thing},
  );
}

class Pinned {
  /** @type {Message | Call | null} */
  thing = null;
  panel = /** @type {HTMLElement} */ (byId("pinned"));
  text = /** @type {HTMLElement} */ (byId("pinned-text"));
  status = /** @type {HTMLElement} */ (byId("pinned-status"));

  /** @param {(moment: Moment) => void} showMoment */
  constructor(showMoment) {
    addEventListener("click", ({target}) => {
      const item = target instanceof Element && target.closest(".pinnable");
      if (!item || !("thing" in item)) return;
      this.show(/** @type {Message | Call} */ (item.thing), item.closest("#player"));
      showTooltip(null);
      this.panel.scrollIntoView({block: "nearest"});
    });
    byId("pinned-copy")?.addEventListener("click", () => this.copy());
    byId("pinned-moment")?.addEventListener("click", () => showMoment(this.moment()));
    byId("pinned-close")?.addEventListener("click", () => {
      const picture = this.panel.parentElement?.querySelector(".picture, #diagram");
      this.show(null);
      /** @type {HTMLElement} */ (picture).focus({preventScroll: true});
    });
  }

  /**
   * @param {Message | Call | null} thing
   * @param {Element | null} section The panel moves below the picture that was clicked.
   */
  show(thing, section = null) {
    this.thing = thing;
    this.panel.hidden = !thing;
    this.status.textContent = "";
    this.text.replaceChildren();
    if (thing) {
      addDescription(this.text, describePinnable(thing));
      (section ?? byId("space-time"))?.append(this.panel);
    }
    this.mark();
    address.update();
  }

  // Call this after the diagram is drawn.
  mark() {
    for (const item of document.querySelectorAll("#diagram .pinnable"))
      item.classList.toggle("pinned", "thing" in item && item.thing === this.thing);
  }

  /** @returns {Moment} */
  moment() {
    const thing = /** @type {Message | Call} */ (this.thing);
    const {subjects} = thing;
    if (!("kind" in thing)) return {at: thing.end, lanes: [thing.lane], subjects};
    return {at: thing.sent, lanes: [thing.from, thing.to], subjects};
  }

  async copy() {
    if (!this.thing) return;
    try {
      await navigator.clipboard.writeText(describePinnable(this.thing).join("\n"));
      this.status.textContent = "Copied.";
    } catch {
      // A page from a plain HTTP server has no clipboard.
      getSelection()?.selectAllChildren(this.text);
      this.status.textContent = "The text is selected. Press Ctrl+C to copy it.";
    }
  }

  /** @param {URLSearchParams} fields */
  store(fields) {
    if (!this.thing) return;
    if ("kind" in this.thing) fields.set("message", String(this.thing.id));
    else fields.set("operation", run.operations.items.indexOf(this.thing));
  }

  /** @param {URLSearchParams} fields */
  restore(fields) {
    const [[id], [index]] = [numbersIn(fields, "message"), numbersIn(fields, "operation")];
    /** @type {Message[]} */
    const messages = run.messages.items;
    this.show(messages.find(it => it.id === id) ?? run.operations.items[index] ?? null);
  }
}
