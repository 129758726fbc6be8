// Compares a program's expected output with outputs that are derived from it by known changes.
#include "checkers/output_guarantee.h"

#include <rapidcheck.h>

#include <algorithm>

#include "catch2.h"

using namespace faultline::checkers;

namespace {

using Indexes = std::vector<std::size_t>;

// Parses a list of records. In "a1 b2", the keys are a and b, and the ids are 1 and 2.
std::vector<OutputRecord> output_of(std::string_view text) {
  std::vector<OutputRecord> records;
  for (std::size_t i = 0; i < text.size(); i += 3)
    records.push_back({"out", std::string(1, text[i]), std::string(1, text[i + 1])});
  return records;
}

OutputDifference compared(Guarantee guarantee, std::string_view required, std::string_view written,
                          bool ordered = false) {
  const std::vector<OutputRecord> records = output_of(required);
  return compare_output({guarantee, ordered, records, records}, output_of(written));
}

}  // namespace

TEST_CASE("output: removed copies count as lost and added copies as duplicates, in any order") {
  CHECK(rc::check([](const std::vector<std::uint8_t>& ids) {
    std::vector<OutputRecord> required;
    std::vector<OutputRecord> written;
    std::size_t taken = 0;
    std::size_t added = 0;
    for (const std::uint8_t id : ids) {
      required.push_back({"out", "", std::to_string(id % 16)});
      // All records with the same id get the same number of copies, so that a duplicate cannot hide
      // a loss.
      const std::size_t copies = id % 16 % 3;
      written.insert(
          written.begin() + *rc::gen::inRange<std::ptrdiff_t>(0, std::ssize(written) + 1), copies,
          required.back());
      taken += copies == 0 ? 1 : 0;
      added += copies == 2 ? 1 : 0;
    }
    const OutputDifference difference =
        compare_output({Guarantee::exactly_once, false, required, required}, written);
    RC_ASSERT(difference.lost.size() == taken);
    RC_ASSERT(difference.duplicated.size() == added);
    RC_ASSERT(difference.breaks(Guarantee::at_least_once) == (taken > 0));
    RC_ASSERT(difference.breaks(Guarantee::exactly_once) == (taken + added > 0));
  }));
}

TEST_CASE("output: a record that is not expected breaks only exactly-once") {
  const OutputDifference difference = compared(Guarantee::exactly_once, "a1", "a1 a2");
  CHECK(difference.unexpected == Indexes{1});
  CHECK_FALSE(difference.breaks(Guarantee::at_least_once));
}

TEST_CASE("output: order is checked per key, using each record's first copy") {
  CHECK(compared(Guarantee::at_least_once, "a1 a2 b3", "b3 a1 a2 a1 a2", true).reordered.empty());
  CHECK(compared(Guarantee::at_least_once, "a1 a2 b3", "a2 b3 a1", true).reordered == Indexes{2});
  CHECK(compared(Guarantee::at_least_once, "a1 a2 b3", "a2 b3 a1").reordered.empty());
}

TEST_CASE("output: last-value checks only the last record of each key") {
  CHECK_FALSE(
      compared(Guarantee::last_value, "a1 a2 b1", "b1 a7 a2").breaks(Guarantee::last_value));
  const OutputDifference difference = compared(Guarantee::last_value, "a1 a2 b1", "a2 a3");
  CHECK(difference.wrong_last == Indexes{1});
  CHECK(difference.lost == Indexes{2});
}
