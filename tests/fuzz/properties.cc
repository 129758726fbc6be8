// Treats arbitrary bytes as a properties file. Each value that it has must be UTF-8, and must read
// back from both of its written forms.
#include "base/properties.h"

#include "base/bytes.h"
#include "base/check.h"
#include "base/utf8.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultline;
  const Result<std::vector<PropertyPair>> pairs =
      load_properties("file", as_text(Bytes(data, size)));
  if (!pairs) return 0;
  for (const PropertyPair& pair : *pairs) {
    for (std::string_view rest = pair.value; !rest.empty();) {
      ENSURE(utf8_character_bytes(rest) > 0);
      rest.remove_prefix(utf8_character_bytes(rest));
    }
    for (const std::string& text : {property_text(pair.value), ascii_property_text(pair.value)}) {
      const std::vector<PropertyPair> again = load_properties("file", "k=" + text + "\n").value();
      ENSURE(again.size() == 1);
      ENSURE(again.front().value == pair.value);
    }
  }
  return 0;
}
