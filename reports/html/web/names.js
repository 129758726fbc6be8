// Shortens names to the room that a picture has. Kafka's names are long and differ late, as in
// com.example.payments.v2-3. So a name keeps the words in which it differs from the other names of
// the run, and then its end and its beginning.

/** @typedef {{size: number, weight: number}} Font */
/** @typedef {Map<string, NameTree>} NameTree The words that follow the same beginning. */

/**
 * A word includes the separators before it. A long word counts as several.
 * @param {string} name
 * @returns {string[]}
 */
const wordsOf = name =>
  name.match(/[^\p{L}\p{N}]{0,4}(\p{L}[\p{L}\p{M}]{0,9}|\p{N}{1,6})|./gsu) ?? [];

/** @type {NameTree} */
const nameTree = new Map();
/** @type {Map<string, string>} */
const shortNames = new Map();

/** @param {string} name */
function addToNameTree(name) {
  let tree = nameTree;
  // The empty word tells a name from a longer one that begins with it.
  for (const word of [...wordsOf(name), ""]) {
    const next = tree.get(word) ?? new Map();
    tree.set(word, next);
    tree = next;
  }
}

/** @type {{partition: string, member: string}[]} */
const groupItems = [...run.group.owners.items, ...run.group.offsets.items];
/** @type {{name: string}[]} */
const namedItems = [...run.lanes, ...run.logs, ...run.lifetimes.items];
/** @type {Set<string>} */
const namesOfTheRun = new Set([
  ...namedItems.map(item => item.name),
  ...groupItems.flatMap(item => [item.partition, item.member]),
  ...[...run.messages.items, ...run.operations.items].flatMap(item => item.subjects),
]);
namesOfTheRun.forEach(addToNameTree);

/**
 * Returns the positions of the words, with the most telling first.
 * @param {string[]} words
 */
function wordsByImportance(words) {
  /** @type {NameTree | undefined} */
  let tree = nameTree;
  const positions = [...words.keys()];
  const differing = positions.filter(i => {
    const differs = (tree?.size ?? 0) > 1;
    tree = tree?.get(words[i]);
    return differs;
  });
  return new Set([...differing.reverse(), words.length - 1, 0, ...positions.reverse()]);
}

/**
 * @param {string} name
 * @param {number} width In pixels.
 * @param {Font} font
 */
function shortName(name, width, font = FONTS.plain) {
  const key = `${Math.round(width)} ${font.size} ${font.weight} ${name}`;
  const known = shortNames.get(key);
  if (known !== undefined) return known;

  const words = wordsOf(name);
  /** @param {Set<number>} kept */
  const textOf = kept =>
    words
      .map((word, i) => {
        if (!kept.has(i)) return i === 0 || kept.has(i - 1) ? "…" : "";
        return i === 0 || kept.has(i - 1) ? word : word.replace(/^[^\p{L}\p{N}]+(?=.)/u, "");
      })
      .join("");
  let text = name;
  if (textWidth(name, font) > width) {
    /** @type {Set<number>} */
    const kept = new Set();
    for (const i of wordsByImportance(words)) {
      if (textWidth(textOf(kept.add(i)), font) <= width) continue;
      kept.delete(i);
      // Scattered short words would be hard to read.
      if (i !== 0 && kept.size) break;
    }
    text = textOf(kept);
  }
  shortNames.set(key, text);
  return text;
}

/**
 * Shortens each name in a sentence to `width`.
 * @param {string} text
 * @param {number} width
 * @param {Font} font
 */
const withShortNames = (text, width, font) =>
  text.replace(/[^\s,:'@]+/g, word =>
    namesOfTheRun.has(word) ? shortName(word, width, font) : word,
  );

/**
 * Writes a name into a picture. If it is shortened, its tooltip has the whole name.
 * @param {Element} parent
 * @param {string} name
 * @param {Record<string, string | number>} attributes
 * @param {number} width
 * @param {Font} font
 */
function addName(parent, name, attributes, width, font = FONTS.plain) {
  const text = shortName(name, width, font);
  const element = add(parent, "text", {...attributes, "data-name": name}, text);
  return text === name ? element : explained(element, run.begin - 1, () => [name]);
}
