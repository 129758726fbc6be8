// A record of an application's output.
//
// Each `channel` of a partition has an order of its own. `index` says where the application lists
// the result among its expected ones. `position` says how far the task had come when it made the
// result. `subject` is what the result is about, such as one key's window. No text has a space.

record Result(String channel, int index, int position, String subject, String content) {
  // The result must be in the output before any of its channel with a position above `due`.
  record Expected(Result result, int due) {
    // The library may leave the result out.
    static final int NEVER = Integer.MAX_VALUE;
  }

  Result(String channel, int index, String subject, String content) {
    this(channel, index, index, subject, content);
  }

  // Returns null if `text` is no result.
  static Result parse(String text) {
    var words = String.valueOf(text).split(" ");
    if (words.length != 5)
      return null;
    try {
      int index = Integer.parseInt(words[1]);
      int position = Integer.parseInt(words[2]);
      if (Math.min(index, position) < 0 || Math.max(index, position) > Input.FOREVER)
        return null;
      return new Result(words[0], index, position, words[3], words[4]);
    } catch (NumberFormatException _) {
      return null;
    }
  }

  String text() { return channel + " " + index + " " + position + " " + subject + " " + content; }

  // The same result, whenever it was made.
  Result identity() { return new Result(channel, index, subject, content); }

  Expected dueAt(int due) { return new Expected(this, due); }

  Expected requiredIf(boolean required) { return dueAt(required ? index : Expected.NEVER); }
}
