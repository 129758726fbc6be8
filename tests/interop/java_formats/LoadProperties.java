// Reads a properties file in hexadecimal from each line of standard input, and prints a line for
// it: "!" and the error, or KEY:VALUE for each pair, in UTF-8 and in hexadecimal. The argument is
// the character set of the files.
import static java.nio.charset.StandardCharsets.UTF_8;

void main(String[] arguments) throws IOException {
  var hex = HexFormat.of();
  var input = new BufferedReader(new InputStreamReader(System.in));
  for (String line; (line = input.readLine()) != null; ) {
    var properties = new Properties() {
      @Override
      public Object put(Object key, Object value) {
        if (!UTF_8.newEncoder().canEncode(key + " " + value))
          throw new IllegalArgumentException("a lone surrogate");
        return super.put(key, value);
      }
    };
    var pairs = new StringJoiner(" ");
    try {
      properties.load(
          new InputStreamReader(new ByteArrayInputStream(hex.parseHex(line)), arguments[0]));
      for (String key : properties.stringPropertyNames()) {
        byte[] value = properties.getProperty(key).getBytes(UTF_8);
        pairs.add(hex.formatHex(key.getBytes(UTF_8)) + ":" + hex.formatHex(value));
      }
    } catch (IllegalArgumentException error) {
      pairs.add("!" + error.getMessage());
    }
    IO.println(pairs);
  }
}
