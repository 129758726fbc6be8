// Tests how records are identified and compared.
#include "app/records/comparison.h"
#include "app/records/rows.h"
#include "catch2.h"
#include "traces.h"

namespace faultline::harness {
namespace {

using Ignored = std::set<std::string>;
using Lines = std::vector<std::string>;

/// In each form, @ is the id of an input, # its number, and ~ something that changes from run to
/// run.
Comparison comparison_for(const std::vector<std::string>& forms, const Ignored& hidden = {}) {
  std::vector<WrittenRecord> runs[2];
  std::size_t noise = 0;
  for (std::vector<WrittenRecord>& run : runs) {
    for (std::size_t index = 0; index < input_count * forms.size(); ++index) {
      const std::size_t input = index / forms.size();
      const std::map<char, std::string> texts{{'@', id_of_input(input)},
                                              {'#', std::to_string(100 + input)},
                                              {'~', std::to_string(noise += 7)}};
      std::string& value = run.emplace_back(WrittenRecord{"out", "", ""}).value;
      for (const char letter : forms[index % forms.size()])
        value += texts.contains(letter) ? texts.at(letter) : std::string(1, letter);
    }
  }
  return with_comparisons(identity_of(program_with()), program_with(),
                          {runs[0], runs[1], input_count, {{"out", {hidden, hidden}}}})
      .comparisons.at("out");
}

std::vector<WrittenRecord> messages(const Lines& values) {
  std::vector<WrittenRecord> records;
  for (const std::string& value : values) records.push_back({"out", "", value});
  return records;
}

Comparison comparison_of(const Lines& first, const Lines& second) {
  return with_comparisons(identity_of(program_with()), program_with(),
                          {messages(first), messages(second)})
      .comparisons.at("out");
}

}  // namespace

TEST_CASE("records: under last-value only a column that the database generates is left out") {
  const Program program = program_with(checkers::Guarantee::last_value);
  const auto trace_of = [&](Lines lines) {
    lines.insert(lines.begin(), "n|shop|product|total");
    for (std::string& line : lines) std::ranges::replace(line, '|', '\t');
    std::vector<WrittenRecord> rows = rows_in(lines, true, program);
    for (WrittenRecord& row : rows) row.output = "out";
    return trace_with(program, rows);
  };
  const auto holds = [&](const Lines& with_faults, const GeneratedColumns& generated) {
    const bool is_advanced = generated.all != generated.hidden;
    AppTrace second = trace_of({"1|a|x|5", "2|a|y|6"});
    AppTrace first = is_advanced ? trace_of({"1001|a|x|5", "1002|a|y|6"}) : second;
    first.generated["out"] = generated;
    choose_comparisons(program, first, second);

    AppTrace trace = trace_of(with_faults);
    trace.identify_anew(second.identity);
    return verdict_on(trace, expectation_of(program, second)).outcome == AppOutcome::held;
  };

  for (const GeneratedColumns& generated : {GeneratedColumns{{"/n"}, {}}, {{"/n"}, {"/n"}}}) {
    CHECK(holds({"1|a|y|6", "34|a|x|5"}, generated));
    CHECK(!holds({"1|a|y|5", "2|a|x|6"}, generated));
    CHECK(!holds({"1|a|x|5", "2|a|y|6", "3|a|y|6"}, generated));
    CHECK(!holds({"1|a|x|5"}, generated));
    CHECK(!holds({"NULL|a|x|5", "2|a|y|6"}, generated));
  }
  CHECK(holds({"2|a|y|6", "1|a|x|5"}, {}));
  CHECK(!holds({"1|a|y|6", "34|a|x|5"}, {}));
}

TEST_CASE("records: the strictest comparison that still distinguishes the records is chosen") {
  CHECK(comparison_for({R"({"order": "@", "state": "paid"})"}).ignored.empty());
  CHECK(comparison_for({R"({"order": "@", "at": ~})"}).ignored == Ignored{"/at"});
  CHECK(comparison_for({R"({"order_id": #, "at": ~})"}).ignored == Ignored{"/at"});
  CHECK(comparison_for({"@ paid at 12:00:00.~"}).ignores_times);
  CHECK(comparison_for({"\x0c@~"}).unit == Comparison::Unit::each_input);

  CHECK(comparison_text(comparison_for({R"({"at": ~, "state": "paid"})"})).empty());
  CHECK(comparison_text(comparison_for({"created @ ~", "paid @ ~"})).empty());
}

TEST_CASE("records: the name of a member does not decide whether it is compared") {
  const Lines form{R"({"id": #, "order": "@", "updated_at": null})"};
  CHECK(comparison_for(form).ignored.empty());
  CHECK(comparison_for(form, {"/id"}).ignored == Ignored{"/id"});
}

TEST_CASE("records: items are compared only if each input is in exactly one batch") {
  const Lines batches{R"({"n": 2, "all": [{"o": "id0000"}, {"o": "id0001"}]})",
                      R"({"n": 1, "all": [{"o": "id0002"}]})"};
  CHECK(comparison_of(batches, batches).items == "/all");
  CHECK(comparison_of({"id0000 id0001 id0002"}, {"id0000", "id0001 id0002"}).unit ==
        Comparison::Unit::each_id);

  const Lines windows{R"({"sum": 3, "last": ["id0000", "id0001", "id0002"]})",
                      R"({"sum": 6, "last": ["id0001", "id0002", "id0003"]})"};
  CHECK(comparison_text(comparison_of(windows, windows)).empty());
  const Lines joins{R"({"order": "id0000", "payment": "id0001", "sum": 3})"};
  CHECK(comparison_text(comparison_of(joins, joins)).empty());
}

TEST_CASE("records: a number is a Unix time if it is near the date of the run") {
  const WallTime in_2027(1'800'000'000s);
  CHECK(without_times("at 1800000123 and 1800000123456.5, for 1234567890", in_2027) ==
        "at * and *, for 1234567890");
  CHECK(without_times("at 2100000000", WallTime(2'100'000'000s)) == "at *");
  CHECK(without_times("at 2100000000, for 1234567890", std::nullopt) == "at *, for 1234567890");
}

TEST_CASE("records: the id of a file's record is found as a whole word, or after its length") {
  InputIds ids;
  const std::string contents[] = {R"({"id": "order-1", "cents": 995})", "\x01\x10order-12Z"};
  ids.add_unique_words(0, contents);

  using Inputs = std::vector<std::size_t>;
  CHECK(ids.all_in("ORDER-12 and order-1.") == Inputs{1, 0});
  CHECK(ids.all_in("\x07order-12") == Inputs{0});
  CHECK(ids.all_in("order-123 costs 995").empty());
}

}  // namespace faultline::harness
