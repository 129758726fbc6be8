// Tests how records are identified, and which records a run must contain.
#include <rapidcheck.h>

#include "catch2.h"
#include "harness/programs/application/findings/expected_output.h"
#include "harness/programs/application/records/comparison.h"
#include "harness/programs/application/records/rows.h"

namespace faultline::harness {
namespace {

constexpr std::size_t input_count = 6;

std::string id_of_input(std::size_t input) { return "id000" + std::to_string(input); }

Program program_with_output() {
  Program program;
  program.writes = {"out"};
  return program;
}

Identity identity_of_inputs() {
  const auto ids = std::make_shared<InputIds>();
  for (std::size_t input = 0; input < input_count; ++input)
    ids->add_generated(input, id_of_input(input));
  return Identity::of(program_with_output(), ids).value();
}

/// In each form, @ is the id of an input, # its number, and ~ something that changes from run to
/// run.
Comparison comparison_for(const std::vector<std::string>& forms) {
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
  return with_comparisons(identity_of_inputs(), program_with_output(),
                          {runs[0], runs[1], input_count, true})
      .comparisons.at("out");
}

}  // namespace

TEST_CASE("records: a comparison ignores different serial numbers, but not different values") {
  using Lines = std::vector<std::string>;
  const auto rows_of = [](const std::string& header, Lines lines) {
    Program program;
    program.guarantee = checkers::Guarantee::last_value;
    lines.insert(lines.begin(), header);
    for (std::string& line : lines) std::ranges::replace(line, '|', '\t');
    return rows_in(lines, true, program);
  };
  const auto is_same = [&](const Lines& without_faults, const Lines& with_faults,
                           const std::string& header = "id|account|total") {
    const std::vector<WrittenRecord> baseline = rows_of(header, without_faults);
    std::vector<WrittenRecord> rows = rows_of(header, with_faults);
    adopt_serial_numbers(rows, baseline, "");
    join_rows_of_one_key(rows);
    return std::ranges::equal(rows, baseline, {}, &WrittenRecord::value, &WrittenRecord::value);
  };

  CHECK(is_same({"1|a|5", "2|b|6"}, {"1|b|6", "34|a|5"}));
  CHECK(!is_same({"1|a|5", "2|b|6"}, {"1|b|5", "2|a|6"}));
  CHECK(!is_same({"1|a|5", "2|b|6"}, {"1|a|5", "2|b|6", "3|b|6"}));
  CHECK(!is_same({"1|a|5", "2|b|6"}, {"1|b|6"}));
  CHECK(!is_same({"1|a|5"}, {"NULL|a|5"}));
  CHECK(!is_same({"1|5", "2|6"}, {"1|6", "2|5"}, "id|total"));
  CHECK(!is_same({"1|50|3", "2|60|3"}, {"1|60|3", "2|50|3"}, "id|total|count"));
  CHECK(!is_same({"100|a|z"}, {"103|a|z"}, "count|min|max"));
  CHECK(!is_same({"100|a|z"}, {"103|a|z"}, "invoice_no|account|state"));
  CHECK(!is_same({"1|a|5", "2|b|6"}, {"1|a|5", "1|b|6"}));
  CHECK(!is_same({"1|50|3", "2|60|3"}, {"1|60|3", "2|50|3"}, "id|last_id|count"));
  CHECK(!is_same({"1|50|3", "2|60|3"}, {"1|60|3", "2|50|3"}, "id|amount_paid|count"));
  CHECK(!is_same({"1|50|3", "2|60|3"}, {"1|60|3", "2|50|3"}, "id|highest_bid|count"));

  CHECK(is_same({"1|70|5", "2|80|6"}, {"1|80|6", "34|70|5"}, "id|jobid|total"));
  CHECK(is_same({"1|70|5", "2|80|6"}, {"1|80|6", "34|70|5"}, "id|miner_id|total"));
  CHECK(is_same({"1|70|5", "2|80|6"}, {"1|80|6", "34|70|5"}, "pk|accountId|total"));
  CHECK(is_same({"1|a|x|5", "2|a|y|6"}, {"1|a|y|6", "9|a|x|5"}, "id|shop|product|total"));
  CHECK(!is_same({"1|a|x|5", "2|a|y|6"}, {"1|a|y|5", "2|a|x|6"}, "id|shop|product|total"));
}

TEST_CASE("records: the strictest comparison that still distinguishes the records is chosen") {
  using Ignored = std::set<std::string>;
  CHECK(comparison_for({R"({"order": "@", "state": "paid"})"}).ignored.empty());
  CHECK(comparison_for({R"({"order": "@", "at": ~})"}).ignored == Ignored{"/at"});
  CHECK(comparison_for({R"({"id": #, "order": "@"})"}).ignored == Ignored{"/id"});
  CHECK(comparison_for({R"({"order_id": #, "at": ~})"}).ignored == Ignored{"/at"});
  CHECK(comparison_for({"@ paid at 12:00:00.~"}).ignores_times);
  CHECK(comparison_for({R"({"order": "@", "updated_at": null})"}).ignored ==
        Ignored{"/updated_at"});
  CHECK(comparison_for({"\x0c@~"}).unit == Comparison::Unit::each_input);

  CHECK(comparison_text(comparison_for({R"({"at": ~, "state": "paid"})"})).empty());
  CHECK(comparison_text(comparison_for({R"({"id": #, "at": ~})"})).empty());
  CHECK(comparison_text(comparison_for({"created @ ~", "paid @ ~"})).empty());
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

TEST_CASE(
    "records: an input is lost if and only if it is required, is missing from an output, and is "
    "not a dead letter") {
  CHECK(rc::check("for any fate of each input", [] {
    Observation baseline(identity_of_inputs());
    Observation seen(identity_of_inputs());
    baseline.dead_letter = {"dead"};
    std::set<std::size_t> unconfirmed;
    std::size_t lost = 0;

    for (std::size_t input = 0; input < input_count; ++input) {
      const auto [is_confirmed, has_row, has_event, is_dead] =
          *rc::gen::arbitrary<std::array<bool, 4>>();
      for (const char* output : {"rows", "events"})
        baseline.add_written({output, "", id_of_input(input)});
      if (has_row) seen.add_written({"rows", "", id_of_input(input)});
      if (has_event) seen.add_written({"events", "", id_of_input(input)});
      if (is_dead) seen.add_written({"dead", "", "failed: " + id_of_input(input)});
      if (!is_confirmed) unconfirmed.insert(input);
      const bool is_required = is_confirmed || has_row || has_event;
      if (!is_dead && is_required) lost += (has_row ? 0u : 1u) + (has_event ? 0u : 1u);
    }

    const ComparedRuns runs[] = {{seen, baseline}};
    seen.excuses = excuses_in(runs, without_those_written(unconfirmed, runs));
    const checkers::OutputDifference difference = compare_with_baseline(Program(), seen, baseline);
    RC_ASSERT(difference.lost.size() == lost);
    RC_ASSERT(difference.unexpected.empty());
  }));
}

}  // namespace faultline::harness
