// Prints a line of the protocol between a workload and the harness: one JSON object.

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

final class Json {
  private final Map<String, Object> members = new LinkedHashMap<>();

  Json(String type) {
    members.put("type", type);
  }

  // Numbers, booleans, collections and maps keep their kind, and any other value becomes its text.
  Json with(String name, Object value) {
    members.put(name, value);
    return this;
  }

  void print() {
    var line = new StringBuilder();
    append(line, members);
    // One write, so that the lines of two threads do not mix.
    System.out.print(line.append('\n').toString());
  }

  private static void append(StringBuilder line, Object value) {
    if (value instanceof Number || value instanceof Boolean) {
      line.append(value);
    } else if (value instanceof Collection<?> items) {
      line.append('[');
      var separator = "";
      for (var item : items) {
        append(line.append(separator), item);
        separator = ",";
      }
      line.append(']');
    } else if (value instanceof Map<?, ?> map) {
      line.append('{');
      var separator = "";
      for (var member : map.entrySet()) {
        append(line.append(separator), member.getKey());
        append(line.append(':'), member.getValue());
        separator = ",";
      }
      line.append('}');
    } else {
      line.append('"');
      for (char c : String.valueOf(value).toCharArray()) {
        if (c == '"' || c == '\\') {
          line.append('\\').append(c);
        } else if (c < ' ' || c > '~') {
          line.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
        } else {
          line.append(c);
        }
      }
      line.append('"');
    }
  }
}
