// Keeps the state of the page in the fragment of its address, so that a link or a reload opens the
// same moment. A part stores only what differs from its first state, and returns to that state if
// its fields are missing or malformed.

/**
 * @typedef {object} AddressPart
 * @property {(fields: URLSearchParams) => void} store
 * @property {(fields: URLSearchParams) => void} restore
 */

// Browsers refuse a page that changes its address too often, as the playing player would.
const ADDRESS_RATE = {intervalMs: 200, burstMs: 6000};

/** @param {number} time */
const timeField = time => String(Number(time.toFixed(9)));

/**
 * Returns the numbers of a field in ascending order.
 * @param {URLSearchParams} fields
 * @param {string} key
 */
function numbersIn(fields, key) {
  return fields
    .getAll(key)
    .filter(text => text.trim() !== "")
    .map(Number)
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
}

/**
 * Returns a stretch of time between `low` and `high`, or null if the field has none.
 * @param {URLSearchParams} fields
 * @param {string} key
 * @param {number} low
 * @param {number} high
 * @returns {number[] | null}
 */
function rangeIn(fields, key, low, high) {
  const range = numbersIn(fields, key).map(time => clamp(time, low, high));
  return range.length === 2 && range[1] - range[0] > 5e-10 ? range : null;
}

class Address {
  /** @type {AddressPart[]} */
  parts = [];
  known = ""; // The state that the address has now.
  isPending = false;
  due = -Infinity;

  /**
   * @param {AddressPart[]} parts
   * @param {(fields: URLSearchParams) => void} reveal Scrolls to what a link is about.
   */
  attach(parts, reveal) {
    this.parts = parts;
    addEventListener("hashchange", () => reveal(this.restore()));
    if (!location.hash) return;
    const fields = this.restore();
    // After a reload, the browser returns to where the reader was.
    const [visit] = performance.getEntriesByType("navigation");
    const isReturn = visit instanceof PerformanceNavigationTiming && visit.type !== "navigate";
    if (!isReturn) reveal(fields);
  }

  restore() {
    const fields = new URLSearchParams(location.hash.slice(1));
    for (const part of this.parts) part.restore(fields);
    this.known = this.state();
    return fields;
  }

  state() {
    const fields = new URLSearchParams();
    for (const part of this.parts) part.store(fields);
    return fields.toString();
  }

  // A part calls this when its state may have changed.
  update() {
    if (this.isPending) return;
    this.isPending = true;
    const wait = this.due - performance.now();
    if (wait > 0) setTimeout(() => this.write(), wait);
    else queueMicrotask(() => this.write());
  }

  write() {
    this.isPending = false;
    const state = this.state();
    if (state === this.known) return;
    this.known = state;
    this.due =
      Math.max(this.due, performance.now() - ADDRESS_RATE.burstMs) + ADDRESS_RATE.intervalMs;
    try {
      history.replaceState(null, "", location.href.split("#")[0] + (state && `#${state}`));
    } catch (error) {
      // A preview in a sandbox has no address of its own.
      if (!(error instanceof DOMException)) throw error;
    }
  }
}

const address = new Address();
