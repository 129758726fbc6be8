#include "harness/campaign/omissions.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/sort.h"

namespace faultline::harness {

void Omissions::add(const std::vector<Omission>& of_seed) {
  ++seeds_;
  for (const Omission& omission : of_seed) {
    const auto known = std::ranges::find_if(
        counted_, [&](const Counted& one) { return one.first.what == omission.what; });
    Counted& one = known != counted_.end() ? *known : counted_.emplace_back(Counted{omission});
    if (one.first.was_off) one.first = omission;
    ++one.seeds;
    one.off += omission.was_off ? 1 : 0;
  }
}

// A random choice is expected to be missing from some seeds. A client is reported if it has failed
// whenever it was on.
std::vector<Omissions::Counted> Omissions::to_report() const {
  std::vector<Counted> shown = counted_;
  std::erase_if(shown, [&](const Counted& one) {
    return one.first.was_off || (one.first.is_random && one.seeds < seeds_);
  });
  sort_range(shown, {}, [&](const Counted& one) {
    return std::tuple(!is_total(one), one.first.is_random, one.first.what);
  });
  return shown;
}

std::string Omissions::text_of(const Counted& one) const {
  if (one.off > 0)
    return fmt::format("{} whenever it ran, in {} of {} seeds", one.first.what, one.seeds - one.off,
                       seeds_);
  return seeds_ == 1 ? one.first.what
                     : fmt::format("{} in {} of {} seeds", one.first.what, one.seeds, seeds_);
}

std::vector<std::string> Omissions::in_all_seeds() const {
  std::vector<std::string> all;
  for (const Counted& one : to_report()) {
    if (is_total(one)) all.push_back(one.first.what);
  }
  return all;
}

std::vector<std::string> Omissions::texts() const {
  std::vector<std::string> all;
  for (const Counted& one : to_report()) all.push_back(text_of(one));
  return all;
}

std::string Omissions::summary() const {
  const std::vector<std::string> all = texts();
  if (all.size() < 2) return all.empty() ? "" : all.front();
  return fmt::format("{}, and {} more did not happen", all.front(), all.size() - 1);
}

std::vector<reports::Row> Omissions::rows() const {
  constexpr std::size_t brief_rows = 4;
  const std::vector<Counted> shown = to_report();
  std::vector<reports::Row> rows;
  for (const Counted& one : shown) {
    const bool adds_to_summary = shown.size() > 1 || !one.first.why.empty();
    rows.push_back({"not done", text_of(one) + (one.first.why.empty() ? "" : ": " + one.first.why),
                    adds_to_summary && rows.size() < brief_rows});
  }
  return rows;
}

}  // namespace faultline::harness
