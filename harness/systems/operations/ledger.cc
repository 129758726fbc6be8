#include "harness/systems/operations/ledger.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "harness/faults/words.h"

namespace faultline::harness::operations {
namespace {

constexpr checkers::RuleSet read_back{"acknowledged writes that were looked for",
                                      {checkers::anomaly::lost_write}};
constexpr checkers::RuleSet served_writes{"writes that had to be acknowledged in time",
                                          {checkers::anomaly::no_progress}};

}  // namespace

std::int64_t Ledger::begin_write(const std::string& target) {
  const std::int64_t value = std::ssize(writes_);
  writes_.push_back({.lane = "client",
                     .begin = now(),
                     .end = now(),
                     .text = fmt::format("write {} to {}", value, target),
                     .outcome = checkers::Outcome::indefinite,
                     .subjects = {target},
                     .writes = true});
  return value;
}

void Ledger::acknowledge(std::int64_t value, bool is_readable) {
  reports::Operation& write = writes_.at(static_cast<std::size_t>(value));
  write.end = now();
  write.outcome = checkers::Outcome::ok;
  if (is_readable) kept_.insert(value);

  const auto target = served_at_.find(write.subjects.front());
  if (target == served_at_.end()) return;
  target->second = now();
  run_.count(served_writes);
}

void Ledger::expect_service(const std::vector<std::string>& targets, Duration bound) {
  // A stricter bound does not apply to the time that has already passed.
  if (bound < bound_ || !needs_each_target_) served_at_.clear();
  needs_each_target_ = true;
  bound_ = bound;
  for (const std::string& target : targets) served_at_.try_emplace(target, now());
}

void Ledger::expect_some_service(const std::vector<std::string>& targets) {
  expect_service(targets);
  needs_each_target_ = false;
}

bool Ledger::check_service() {
  if (served_at_.empty()) return true;
  const auto [oldest, newest] =
      std::ranges::minmax_element(served_at_, {}, [](const auto& target) { return target.second; });
  const auto& [target, served_at] = needs_each_target_ ? *oldest : *newest;
  if (now() - served_at <= bound_) return true;

  run_.report(
      {.anomaly = std::string(checkers::anomaly::no_progress),
       .sentence = fmt::format("no write{} was acknowledged for {}",
                               needs_each_target_ ? " to " + target : "", in_seconds(bound_)),
       .seen = checkers::Sighting{served_at, now()},
       .variant = "outage"});
  allow_outage();
  return false;
}

Ledger::Mark Ledger::mark(Duration age) const {
  Mark mark{.acknowledged = kept_, .next_value = std::ssize(writes_)};
  std::erase_if(mark.acknowledged, [&](std::int64_t value) {
    return writes_[static_cast<std::size_t>(value)].end + age > now();
  });
  return mark;
}

void Ledger::check_read(const Mark& expected, const std::set<std::int64_t>& read,
                        const std::string& where) {
  run_.count(read_back, expected.acknowledged.size());
  std::vector<std::int64_t> lost;
  std::ranges::set_difference(expected.acknowledged, read, std::back_inserter(lost));
  if (lost.empty()) return;

  const auto first = static_cast<std::uint32_t>(lost.front());
  run_.report({.anomaly = std::string(checkers::anomaly::lost_write),
               .witness = {first},
               .sentence = fmt::format("{} lacks {}; the first is the {}", where,
                                       counted(std::ssize(lost), "acknowledged write"),
                                       writes_[first].text)});
}

void Ledger::conclude() {
  const auto acknowledged = static_cast<std::uint64_t>(
      std::ranges::count(writes_, checkers::Outcome::ok, &reports::Operation::outcome));
  run_.result.metrics.push_back({"acknowledged", "acknowledged writes", acknowledged});
  run_.result.operations = std::move(writes_);
}

}  // namespace faultline::harness::operations
