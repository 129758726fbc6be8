// Maps a time to a position on the diagram. A failure takes seconds, and the messages that decide
// it take microseconds. So the time around each decisive instant is drawn to one scale, and the
// gaps between are compressed. Zooming into a gap unfolds it.
class TimeScale {
  // `pieces`: adjacent stretches of time, {begin, end, size, gap}; each is linear. Their sizes add
  // up to positions.
  constructor(pieces) {
    this.size = 0;
    this.pieces = pieces.filter(piece => piece.end > piece.begin);
    for (const piece of this.pieces) {
      piece.position = this.size;
      this.size += piece.size;
    }
    [this.from, this.until] = [0, this.size]; // the positions in view
  }

  static even(begin, end) {
    const margin = Math.max(end - begin, 1e-8) / 50;
    return new TimeScale([{begin: begin - margin, end: end + margin, size: 1, gap: false}]);
  }

  // `margin` of time before each of the ascending `instants`, and less after it: causes come first.
  static around(instants, margin, begin, end) {
    const scenes = [];
    for (const at of instants) {
      if (!scenes.length || at - scenes.at(-1).end > 2 * margin) scenes.push({begin: at - margin});
      scenes.at(-1).end = at + 0.7 * margin;
    }
    scenes[0].begin = Math.max(scenes[0].begin, Math.min(begin, instants[0]) - margin / 6);
    scenes.at(-1).end = Math.min(scenes.at(-1).end, Math.max(end, instants.at(-1)) + margin / 6);
    const shown = scenes.reduce((sum, scene) => sum + scene.end - scene.begin, 0);
    const gap = (from, until, share) => ({
      begin: from,
      end: until,
      size: Math.min(share, (until - from) / shown),
      gap: true,
    });
    const pieces = scenes.flatMap((scene, i) => [
      i ? gap(scenes[i - 1].end, scene.begin, 0.07) : gap(begin, scene.begin, 0.5),
      {...scene, size: (scene.end - scene.begin) / shown, gap: false},
    ]);
    const scale = new TimeScale([...pieces, gap(scenes.at(-1).end, end, 0.5)]);
    scale.show(scenes[0].begin, scenes.at(-1).end);
    return scale;
  }

  position(time) {
    const piece = this.pieces.find(each => time <= each.end) ?? this.pieces.at(-1);
    return piece.position + (piece.size * (time - piece.begin)) / (piece.end - piece.begin);
  }

  // 0 is the left edge of the view, 1 the right one.
  share(time) {
    return (this.position(time) - this.from) / (this.until - this.from);
  }

  timeAt(share) {
    const position = this.from + share * (this.until - this.from);
    const piece =
      this.pieces.find(each => position <= each.position + each.size) ?? this.pieces.at(-1);
    return piece.begin + ((piece.end - piece.begin) * (position - piece.position)) / piece.size;
  }

  show(begin, end) {
    [this.from, this.until] = [this.position(begin), this.position(end)];
  }

  // The time at `share` stays where it is.
  zoom(factor, share = 0.5) {
    const before = this.until - this.from;
    const after = clamp(before / factor, 1e-8, this.size);
    this.from = clamp(this.from + share * (before - after), 0, this.size - after);
    this.until = this.from + after;
  }

  pan(share) {
    const by = clamp(share * (this.until - this.from), -this.from, this.size - this.until);
    this.from += by;
    this.until += by;
  }
}

// At most `count` round times between two others, and their distance.
function roundTimes(begin, end, count) {
  const least = Math.max((end - begin) / Math.max(count, 1), run.hasClock ? 1e-9 : 1);
  const step = [1, 2, 5, 10]
    .map(digit => digit * 10 ** Math.floor(Math.log10(least)))
    .find(size => size >= least);
  const first = Math.ceil(begin / step);
  return {
    step,
    times: Array.from({length: Math.floor(end / step) - first + 1}, (_, i) => (first + i) * step),
  };
}
