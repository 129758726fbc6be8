// Lays out labels so that they do not overlap. Labels are measured in the reader's font, and each
// takes the first of its positions that is free. A label without a free position appears only in
// the tooltip.
const ruler = document.createElement("canvas").getContext("2d");
const FONT_FAMILY = getComputedStyle(document.body).fontFamily;
// As in charts.css.
const FONTS = {
  plain: {size: 11, weight: 400},
  minor: {size: 10, weight: 400},
  label: {size: 12, weight: 600},
  name: {size: 11, weight: 600},
  lane: {size: 12.5, weight: 600},
};

function textWidth(text, {size, weight} = FONTS.plain, family = FONT_FAMILY) {
  ruler.font = `${weight} ${size}px ${family}`;
  return ruler.measureText(text).width;
}

// The first of the texts that is at most `width` wide.
const fitting = (texts, width, font) => texts.find(text => textWidth(text, font) <= width);

class Labels {
  // Texts stay between `left` and `right`.
  constructor(left, right) {
    Object.assign(this, {left, right, taken: []});
  }

  // Takes a box if it is free. Returns: whether it was.
  claim(left, right, top, bottom) {
    const free = !this.taken.some(
      box => box.left < right && left < box.right && box.top < bottom && top < box.bottom,
    );
    if (free) this.taken.push({left, right, top, bottom});
    return free;
  }

  // `positions` returns, for the width of the text, the pairs of left edge and baseline to try.
  write(parent, text, style, font, positions) {
    const width = textWidth(text, font);
    const fits = ([x, y]) =>
      x >= this.left &&
      x + width <= this.right &&
      this.claim(x - 3, x + width + 3, y - font.size, y + 3);
    const [x, y] = positions(width).find(fits) ?? [];
    return x === undefined ? null : add(parent, "text", {class: style, x, y}, text);
  }

  // To the right or the left of x, at the first of the `heights` that has room.
  beside(parent, text, style, x, heights) {
    const font = style.startsWith("minor") ? FONTS.minor : FONTS.label;
    return this.write(parent, text, `label ${style}`, font, width =>
      heights.flatMap(y => [
        [x + 4, y],
        [x - 4 - width, y],
      ]),
    );
  }

  centred(parent, text, style, x, y) {
    const font = style.startsWith("minor") ? FONTS.minor : FONTS.plain;
    return this.write(parent, text, style, font, width => [
      [clamp(x - width / 2, this.left, this.right - width), y],
    ]);
  }
}
