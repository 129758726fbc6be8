// Gives the keyboard what the pointer has. A picture is one stop of the Tab key. In it, N and P
// move the tooltip through its items, and Enter clicks the current one.

/** @typedef {Element & {at: number}} Item An element that explained() has given a tooltip. */

/**
 * Empties a section below its heading, and returns a frame that scrolls if its picture is too wide.
 * @param {HTMLElement} section
 * @returns {HTMLElement}
 */
function newPicture(section) {
  // A frame that stays keeps the focus.
  const frame =
    section.querySelector(".picture") ??
    add(section, "div", {class: "picture", tabindex: 0, role: "group", "aria-label": "Picture"});
  frame.replaceChildren();
  section.querySelector(".legend")?.remove();
  return frame;
}

/**
 * @param {Element} picture
 * @param {number} direction 1 or -1.
 */
function visitItem(picture, direction) {
  const items = /** @type {Item[]} */ ([...picture.querySelectorAll(".item")]).filter(
    item => !item.closest("details:not([open])"),
  );
  // The diagram is drawn in layers. The other pictures are drawn in the order of reading.
  if (picture.id === "diagram") items.sort((a, b) => a.at - b.at);
  if (direction < 0) items.reverse();
  const item = items[(items.findIndex(it => it.matches(".current")) + 1) % items.length];
  // Firefox does not scroll to a group of shapes.
  (item?.firstElementChild ?? item)?.scrollIntoView({block: "nearest", inline: "nearest"});
  const box = item?.getBoundingClientRect();
  showTooltip(item, box?.left, box?.bottom);
}

/** @param {KeyboardEvent} event */
const hasModifier = event => event.ctrlKey || event.metaKey || event.altKey;

function listenInPictures() {
  addEventListener("keydown", event => {
    const picture = event.target;
    if (!(picture instanceof Element) || !picture.matches(".picture, #diagram")) return;
    if (hasModifier(event)) return;
    const key = event.key.toLowerCase();
    if (key === "n" || key === "p") visitItem(picture, key === "n" ? 1 : -1);
    else if (key === "enter")
      picture.querySelector(".current")?.dispatchEvent(new MouseEvent("click", {bubbles: true}));
    else return;
    event.preventDefault();
  });
  addEventListener("focusout", () => showTooltip(null));
}
