// Looks up a record by its value or its offset, and lists its steps, each with a link to its
// moment. reports/html/details/trails_json.cc writes the data, and record_trails.h explains them.

/** @typedef {[number, number, number, string, number, number]} TrailCell */
/** @typedef {[partition: number, values: string[], fate: number, steps: TrailCell[]]} TrailRow */
/** @typedef {{row: TrailRow, index: number}} FoundRecord */
/**
 * @type {{total: number, kept: number, hasReplicas: boolean, unseen: number,
 *   senders: [string, string][], texts: string[], rows: TrailRow[]}}
 */
const trails = JSON.parse(byId("record-data")?.textContent ?? "");

const LOOKUP = {listed: 100, opened: 2, valuesPerSender: 1n << 32n};

/**
 * The name and the words of each RecordStep::Kind. `at` is "offset 5", and `detail` may be empty.
 * @type {[string, (at: string, detail: string) => string][]}
 */
const STEP_WORDS = [
  ["sent", (_, detail) => `sent it${inBrackets(detail)}`],
  ["acknowledged", at => `got its acknowledgement${at && `, for ${at}`}`],
  ["failed", (_, detail) => `learned that the send had failed${inBrackets(detail)}`],
  ["unknown", (_, detail) => `did not learn the outcome of the send${inBrackets(detail)}`],
  ["appended", at => `appended it as the leader, at ${at}`],
  ["replicated", at => `replicated it, at ${at}`],
  ["unseen", at => `got ${at}, but the report could not see which record that was`],
  ["committed", at => `moved the high watermark past ${at}`],
  ["truncated", at => `cut it off its log, at ${at}`],
  ["forgotten", at => `came back without it, at ${at}`],
  ["deleted", at => `deleted it, when the start of its log passed ${at}`],
  ["read", (at, detail) => `read it${at && ` at ${at}`}${inBrackets(detail)}`],
  ["read", at => `read it${at && ` at ${at}`}, in the final read`],
  ["displaced", (at, detail) => `found ${detail} at its ${at}`],
  ["absent", (at, detail) => `found that the log does not reach its ${at}${inBrackets(detail)}`],
  ["skipped", (_, detail) => `did not get it in the final read${inBrackets(detail)}`],
];

// In the order of RecordFate.
const FATE_WORDS = [
  ["kept", "the final read returned it"],
  ["lost", "it was acknowledged, and then lost"],
  ["dropped", "the replicas dropped it, and it was never acknowledged"],
  ["deleted", "it was deleted from the start of the log"],
  ["read", "a client read it"],
  ["unread", "no client read it"],
  ["missing", "it was acknowledged, and the final read did not return it"],
];

/**
 * A number in a string may be "-1", or masked because a password has the same digits.
 * @param {string} text
 */
const isDigits = text => /^\d+$/.test(text);

/** @param {string} text */
const inBrackets = text => text && ` (${text})`;

/**
 * Returns the offset of a record at one of its steps, or null if it has none there.
 * @param {TrailCell} cell
 * @param {number} index The record's place in its row.
 */
const offsetAt = (cell, index) => (isDigits(cell[3]) ? BigInt(cell[3]) + BigInt(index) : null);

/**
 * history.jsonl has a number where the report says "writer-0#17".
 * @param {string} query
 */
function nameOfValue(query) {
  if (!isDigits(query)) return query;
  for (const [first, sender] of trails.senders.filter(([first]) => isDigits(first))) {
    const index = BigInt(query) - BigInt(first);
    if (index >= 0n && index < LOOKUP.valuesPerSender) return `${sender}#${index}`;
  }
  return query;
}

/**
 * Reads "orders-0@5", "orders-0 5", "offset 5 of orders-0", "offset 5" and "5".
 * @param {string} query
 */
function placeIn(query) {
  const forms = [
    /^(?:offset\s*|@)?(?<offset>\d+)(?:\s+(?:of|in)\s+(?<partition>.+))?$/,
    /^(?<partition>.+?)(?:\s*@\s*|,?\s+(?:offset\s+)?)(?<offset>\d+)$/,
  ];
  const found = forms.map(form => query.match(form)?.groups).find(Boolean);
  return found && {partition: found.partition, offset: BigInt(found.offset)};
}

/**
 * @param {string} query
 * @returns {FoundRecord[]} Those with that value come before those with that offset.
 */
function findRecords(query) {
  const [name, place] = [nameOfValue(query), placeIn(query)];
  // Another program's value stands in quotes, and a part of it is enough.
  /** @param {string} value */
  const isWanted = value => value === name || (value.startsWith('"') && value.includes(query));
  /** @type {FoundRecord[][]} */
  const [byValue, byOffset] = [[], []];
  for (const row of trails.rows) {
    const [partition, values, , cells] = row;
    const isInPartition = !place?.partition || place.partition === trails.texts[partition];
    const indices =
      place && isInPartition
        ? cells.map(cell => Number(place.offset - (offsetAt(cell, 0) ?? place.offset + 1n)))
        : [];
    values.forEach((value, index) => {
      if (isWanted(value)) byValue.push({row, index});
      else if (indices.includes(index)) byOffset.push({row, index});
    });
  }
  return [...byValue, ...byOffset];
}

function limitsOfTrails() {
  const {kept, total, hasReplicas, unseen} = trails;
  return [
    kept < total &&
      `The report has only ${kept} of the run's ${total} records, those nearest to the failure. ` +
        "So an offset may have had a record that is not listed.",
    !hasReplicas && "It has only what the clients saw, and not the steps of the replicas.",
    unseen > 0 && `The report could not see ${unseen} records that replicas got.`,
  ]
    .filter(Boolean)
    .join(" ");
}

class Lookup {
  query = "";
  input = /** @type {HTMLInputElement} */ (byId("lookup-query"));
  status = /** @type {HTMLElement} */ (byId("lookup-status"));
  results = /** @type {HTMLElement} */ (byId("lookup-results"));

  /** @param {(moment: Moment) => void} showMoment */
  constructor(showMoment) {
    this.showMoment = showMoment;
    /** @type {HTMLElement} */ (byId("lookup")).hidden = trails.total === 0;
    this.input.form?.addEventListener("submit", event => {
      event.preventDefault();
      this.show(this.input.value.trim());
    });
    const [first] = trails.rows;
    if (first) {
      // A shortened name could not be typed, and an offset alone is looked up in all partitions.
      const example = `${first[1][0]} or ${trails.texts[first[0]]}@0`;
      const fits = textWidth(example, {size: 13, weight: 400}) < this.input.clientWidth - 20;
      this.input.placeholder = fits ? example : "a value, or an offset such as 0";
    }

    const blamed = run.log.offsets.length ? `${run.log.name}@${run.log.offsets[0]}` : "";
    const button = /** @type {HTMLElement} */ (byId("lookup-blamed"));
    button.hidden = !blamed || !findRecords(blamed).length;
    button.onclick = () => this.show(blamed);
  }

  /** @param {string} query */
  show(query) {
    this.input.value = this.query = query;
    this.results.replaceChildren();
    const found = query ? findRecords(query) : [];
    found.slice(0, LOOKUP.listed).forEach((record, i) => this.addRecord(record, i < LOOKUP.opened));
    this.status.textContent = query && `${this.countText(found.length)} ${limitsOfTrails()}`;
    address.update();
  }

  /** @param {number} count */
  countText(count) {
    if (count > LOOKUP.listed) return `The first ${LOOKUP.listed} of ${count} records are listed.`;
    if (count > 0) return `${count} ${count === 1 ? "record" : "records"}.`;
    return trails.kept < trails.total
      ? "The report lacks this record, if the run has it. Search history.jsonl for it."
      : "No client sent or read a record with this value or offset.";
  }

  /**
   * @param {FoundRecord} record
   * @param {boolean} isOpen
   */
  addRecord({row: [place, values, fate, cells], index}, isOpen) {
    const [partition, [fateName, fateText]] = [trails.texts[place], FATE_WORDS[fate]];
    const panel = add(this.results, "details", {"data-fate": fateName});
    panel.open = isOpen;
    const summary = add(panel, "summary");
    add(summary, "code", {}, values[index]);
    summary.append(` in ${partition}: `);
    add(summary, "b", {}, fateText);

    const table = add(panel, "table");
    const head = add(table, "tr");
    for (const title of ["time", "who", "what"]) add(head, "th", {}, title);
    let ns = 0;
    for (const cell of cells) {
      const [kind, elapsed, who, , operation, detail] = cell;
      const [[name, words], offset] = [STEP_WORDS[kind], offsetAt(cell, index)];
      const line = add(table, "tr", {"data-step": name});
      ns += elapsed;
      this.addLink(add(line, "td"), {
        at: ns / 1e9,
        lanes: [trails.texts[who]],
        subjects: [partition],
      });
      add(line, "td", {}, trails.texts[who]);
      const text = words(offset === null ? "" : `offset ${offset}`, trails.texts[detail]);
      const what = add(line, "td", {}, text);
      if (operation >= 0) add(what, "small", {}, ` op ${operation}`);
    }
  }

  /**
   * A click keeps the reader's filters, which the link does not have.
   * @param {HTMLElement} parent
   * @param {Moment} moment
   */
  addLink(parent, moment) {
    const time = timeField(moment.at);
    const fields = new URLSearchParams({t: time, view: time, record: this.query});
    for (const subject of moment.subjects ?? [])
      fields.append(filterKey(run.subjectsTitle), subject);
    /** @type {HTMLElement} */
    const link = add(parent, "a", {href: `#${fields}`}, timeText(moment.at));
    link.onclick = event => {
      if (event.ctrlKey || event.metaKey || event.shiftKey) return;
      event.preventDefault();
      this.showMoment(moment);
    };
  }

  /** @param {URLSearchParams} fields */
  store(fields) {
    if (this.query) fields.set("record", this.query);
  }

  /** @param {URLSearchParams} fields */
  restore(fields) {
    this.show(fields.get("record")?.trim() ?? "");
  }
}
