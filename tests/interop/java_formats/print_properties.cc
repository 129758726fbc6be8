// Reads a properties file in hexadecimal from each line of standard input, and prints a line for
// it: "!" and the error, or KEY:VALUE:WRITTEN in hexadecimal for each pair. WRITTEN is the value as
// we write it for Java.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <iostream>

#include "base/bytes.h"
#include "base/properties.h"
#include "base/text.h"

int main() {
  using namespace faultline;
  const auto hex = [](std::string_view text) {
    return fmt::format("{:02x}", fmt::join(as_bytes(text), ""));
  };
  for (std::string line; std::getline(std::cin, line); fmt::print("\n")) {
    std::string text;
    for (std::size_t i = 0; i < line.size(); i += 2)
      text += static_cast<char>(integer_value<int>(line.substr(i, 2), 16).value());

    const Result<std::vector<PropertyPair>> pairs = load_properties("file", text);
    if (!pairs) {
      fmt::print("!{}", pairs.error().detail);
      continue;
    }
    for (const PropertyPair& pair : *pairs)
      fmt::print("{}:{}:{} ", hex(pair.key), hex(pair.value), hex(ascii_property_text(pair.value)));
  }
}
