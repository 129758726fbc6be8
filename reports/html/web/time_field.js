// A field into which the reader types or pastes a time, such as one of events.txt.

/** @type {Record<string, number>} */
const NANOSECONDS = {"": 1e9, s: 1e9, ms: 1e6, us: 1e3, µs: 1e3, ns: 1, m: 60e9, min: 60e9};

/**
 * Returns the time in seconds, or the number of an event if the run has no clock. Returns null if
 * the text is neither.
 * @param {string} text
 */
function parsedTime(text) {
  if (!run.hasClock) return /^(event\s*)?\d+$/.test(text) ? Number(text.replace(/\D/g, "")) : null;
  const [, number, unit] = text.match(/^(-?(?:\d+\.?\d*|\.\d+))\s*(|s|ms|us|µs|ns|m|min)$/) ?? [];
  if (number === undefined) return null;
  const ns = Math.round(Number(number) * NANOSECONDS[unit]);
  // A written time has lost its nanoseconds. What it belongs to has certainly happened at the end
  // of its microsecond.
  const isCut = ns >= 0 && ns % 1000 === 0 && unit !== "ns";
  return (isCut ? ns + 999 : ns) / 1e9;
}

/**
 * @param {HTMLFormElement} form It has an input, and an element for the error.
 * @param {(at: number) => void} goTo
 */
function listenForTime(form, goTo) {
  const input = /** @type {HTMLInputElement} */ (form.querySelector("input"));
  const error = /** @type {HTMLElement} */ (form.querySelector("[role=alert]"));
  input.placeholder = run.hasClock ? "1.5 s, 200 ms" : "event 7";
  form.onsubmit = event => {
    event.preventDefault();
    const at = parsedTime(input.value.trim());
    const isValid = at !== null && at >= run.begin - 1e-6 && at <= run.end + 1e-6;
    input.ariaInvalid = String(!isValid);
    error.textContent = isValid
      ? ""
      : `Type a time from ${timeText(run.begin)} to ${timeText(run.end)}.`;
    if (isValid) goTo(clamp(at, run.begin, run.end));
  };
}
