// What Faultline writes, it reads back: any document, summary and tally, with any text in it.
#include <array>
#include <cstdint>
#include <limits>
#include <set>
#include <string>
#include <string_view>

#include "base/random.h"
#include "catch2.h"
#include "harness/hunt/tally.h"
#include "harness/scenario/document.h"
#include "harness/scenario/scenario_file.h"
#include "harness/scenario/toml_parser.h"
#include "harness/scenario/values.h"
#include "harness/systems/broker/system.h"
#include "reports/html/report.h"

namespace faultline::harness {
namespace {

// Some texts have more dots than a line may have outside its strings.
std::string awkward_text(RandomStream& random) {
  using namespace std::string_view_literals;
  static constexpr std::array pieces{
      "a"sv, "."sv,  " "sv,      "\""sv,     "'''"sv,    "\\"sv,        "\\x41"sv, "#"sv,
      "["sv, "{{"sv, "\n"sv,     "\r"sv,     "\t"sv,     "\0"sv,        "\x7f"sv,  "\xc2\x85"sv,
      "ĭ"sv, "😀"sv, "\u2028"sv, "\uFEFF"sv, "\uFFFF"sv, "</script>"sv, "<!--"sv,  "="sv};
  std::string text;
  for (std::uint64_t left = random.below(6); left > 0; --left) {
    const std::string_view piece = pieces[random.below(pieces.size())];
    for (int times = random.chance({1, 60}) ? 5000 : 1; times > 0; --times) text += piece;
  }
  return text;
}

Node awkward_value(RandomStream& random, int depth);

Node awkward_table(RandomStream& random, int depth) {
  std::set<std::string> keys;  // The parser sorts them.
  for (std::uint64_t left = random.below(4); left > 0; --left) keys.insert(awkward_text(random));
  Node table;
  for (const std::string& key : keys) table.entries.push_back({key, awkward_value(random, depth)});
  return table;
}

Node awkward_value(RandomStream& random, int depth) {
  using Limit = std::numeric_limits<std::int64_t>;
  switch (random.below(depth == 0 ? 3 : 5)) {
    case 0: return node_of(awkward_text(random));
    case 1: return node_of(random.chance({1, 2}) ? Limit::min() : Limit::max());
    case 2: return node_of(random.chance({1, 2}));
    case 3: return awkward_table(random, depth - 1);
    default: break;
  }
  Node array = array_of({});
  const bool is_long = depth == 1 && random.chance({1, 8});
  for (std::uint64_t left = is_long ? 70 : random.below(4); left > 0; --left)
    array.items.push_back(awkward_value(random, depth - 1));
  return array;
}

TEST_CASE("round trip: any document is read back, also below any comment") {
  for (std::uint64_t seed = 1; seed <= 150; ++seed) {
    CAPTURE(seed);
    RandomStream random(seed);
    const Node document = awkward_table(random, 3);
    const ParsedToml parsed =
        parse_toml(toml_comment(awkward_text(random) + "\xff") + toml_text(document));
    for (const Problem& problem : parsed.problems) FAIL(to_string(problem, "written"));
    REQUIRE((parsed.root == document));
  }
}

TEST_CASE("round trip: a text with bytes that are not UTF-8 is still TOML") {
  CHECK(parse_toml_value(quote_text("caf\xe9 é\xc3")).value().text == "caf\uFFFD é\uFFFD");
}

TEST_CASE("round trip: a duration that would be written as 'forever' is refused") {
  const auto is_accepted = [](const std::string& duration) {
    const std::string text =
        "topic = [{ name = 't' }]\nproducer = [{ name = 'p' }]\n"
        "disk.write_back_after = '" +
        duration + "'";
    return read_scenario(kafka_system(), text, "s").problems.empty();
  };
  CHECK(is_accepted("30s"));
  CHECK_FALSE(is_accepted("9223372036854775807ns"));
}

TEST_CASE("round trip: a page gives its summary back, also with a new command and as an old one") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    RandomStream random(seed);
    reports::Summary summary{.name = awkward_text(random),
                             .headline = awkward_text(random),
                             .scenario = awkward_text(random),
                             .seed = UINT64_MAX - seed,
                             .command = "run " + awkward_text(random)};
    const std::string page = render_report(summary, {});
    summary.command = awkward_text(random);
    const std::string old =
        reports::marked_as_old(reports::with_command(page, summary.command).value());
    REQUIRE(summary_json(reports::summary_in(old).value()) == summary_json(summary));
    REQUIRE((reports::is_marked_as_old(old) && !reports::is_marked_as_old(page)));
    REQUIRE((reports::marked_as_old(old) == old));
  }
}

TEST_CASE("round trip: a tally is read back, whatever its rules are called") {
  RandomStream random(1);
  Tally tally;
  for (int i = 0; i < 20; ++i) {
    Cause cause;
    cause.rule = "my.rule/" + awkward_text(random);
    cause.symptoms = {cause.rule};
    cause.failed_runs = {{random.next(), cause.rule, awkward_text(random)}};
    tally.add(cause);
  }
  const reports::Conclusion concluded = conclusion_of(tally, "");
  const std::string text = tally_json(tally, concluded);
  CHECK((tally_json(tally_from_json(text).value(), concluded) == text));
}

TEST_CASE("hunt: a cause lists its first 10,000 runs, and another cause still gets its own") {
  Cause common;
  common.symptoms = {"lost-write"};
  common.failed_runs.resize(9'999);
  Tally tally;
  tally.add(common);
  CHECK(tally.lists_more_of(common));
  common.failed_runs.resize(1);
  tally.add(common);
  CHECK_FALSE(tally.lists_more_of(common));
  common.symptoms = {"no-progress"};
  CHECK(tally.lists_more_of(common));
}

}  // namespace
}  // namespace faultline::harness
