// Tests that a name stays text, and that two names stay different, in every form of output.
#include "base/names/printable.h"

#include <array>
#include <map>
#include <string>

#include "base/random.h"
#include "base/utf8.h"
#include "catch2.h"

using namespace faultline;
using namespace std::string_view_literals;

namespace {

// A newline, an escape, a zero, DEL, the C1 control CSI, a right-to-left override, a tag character.
constexpr std::array dangerous_pieces{
    "\n"sv, "\x1b"sv, "\0"sv, "\x7f"sv, "\xc2\x9b"sv, "\xe2\x80\xae"sv, "\xf3\xa0\x80\x81"sv};
// Malformed UTF-8, and the pieces of which the escapes are made.
constexpr std::array confusing_pieces{"\xff"sv, "\xc2"sv, "\x9b"sv, "\xef\xbf\xbd"sv, "\\"sv,
                                      "x"sv,    "0a"sv,   "5c"sv,   "ff"sv,           "ef"sv,
                                      "\""sv,   "'"sv,    "012"sv,  "\xc3\xa9"sv};

std::string hostile_name(RandomStream& random) {
  std::string name;
  for (std::int64_t left = random.between(0, 5); left > 0; --left) {
    if (random.chance({1, 4})) {
      name += dangerous_pieces[random.below(dangerous_pieces.size())];
    } else {
      name += confusing_pieces[random.below(confusing_pieces.size())];
    }
  }
  return name;
}

bool is_valid_utf8(std::string_view text) {
  while (const std::size_t bytes = utf8_character_bytes(text)) text.remove_prefix(bytes);
  return text.empty();
}

bool stays_text(std::string_view text) {
  for (const std::string_view piece : dangerous_pieces) {
    if (text.contains(piece)) return false;
  }
  return is_valid_utf8(text);
}

}  // namespace

TEST_CASE("printable: an ordinary name is unchanged") {
  for (const std::string_view name :
       {"orders"sv, "CN=Doe\\, J,O=\"Acme\""sv, "gr\xc3\xbc\xc3\x9f \xf0\x9f\x98\x80"sv}) {
    CHECK(printable(name) == name);
    CHECK(well_formed(name) == name);
  }
  CHECK(shell_word("/var/lib/kafka-1") == "/var/lib/kafka-1");
  CHECK(truncated_name("orders", 6) == "orders");
}

TEST_CASE("printable: each form has its own escapes") {
  CHECK(printable("a\n\\x0a\xff") == R"(a\x0a\x5cx0a\xff)");
  CHECK(printable_in_quotes("\"\\\n") == R"(\"\\\x0a)");
  CHECK(quotable("\"\n") == R"(\"\\x0a)");
  CHECK(printable_json("[\n\"\xc2\x9b\xf3\xa0\x80\x81\"]") == "[\n\"\\u009b\\udb40\\udc01\"]");
  CHECK(shell_word("~/my data") == "'~/my data'");
  CHECK(shell_word("it's\n") == R"($'it\047s\012')");
}

TEST_CASE("printable: generated names stay text, and no two of them get the same result") {
  using Form = std::string (*)(std::string_view);
  const Form truncated = [](std::string_view name) { return printable(truncated_name(name, 3)); };
  for (const Form form :
       {&printable, &printable_in_quotes, &quotable, &shell_word, truncated, &well_formed}) {
    RandomStream random(1);
    std::map<std::string, std::string> name_of_result;
    int dangerous = 0;
    int merged = 0;
    for (int i = 0; i < 20'000; ++i) {
      const std::string name = hostile_name(random);
      const std::string result = form(name);
      if (!(form == &well_formed ? is_valid_utf8(result) : stays_text(result))) ++dangerous;
      if (name_of_result.try_emplace(result, name).first->second != name) ++merged;
      if (form == &shell_word && printable(result) != result) ++dangerous;
    }
    CHECK(dangerous == 0);
    CHECK(merged == 0);
  }
}
