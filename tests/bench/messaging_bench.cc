// Benchmarks the checkers for queues, sets, counters, ids and banks, on valid histories with a
// million operations from ten clients.
#include <fmt/format.h>

#include "base/check.h"
#include "base/random.h"
#include "checkers/messaging/check.h"
#include "tests/bench/checkers_bench.h"

namespace faultline::bench {
namespace {

class MessagingWriter {
 public:
  messaging::History run(messaging::Checker checker) && {
    using enum messaging::Checker;
    for (std::uint32_t step = 1; history_.operations.size() < operations; ++step) {
      switch (checker) {
        case total_queue:
        case unordered_queue: use_queue(); break;
        case set:
        case set_full:
        case broadcast: use_set(step); break;
        case counter:
        case g_counter:
        case pn_counter: use_counter(); break;
        case unique_ids: add(messaging::Function::read, {new_value()}); break;
        case bank: use_bank(); break;
      }
    }

    // A final read is checked only if it begins after all other operations have ended.
    messaging::Operation& last = history_.operations.back();
    last.is_final = true;
    last.begin += 2 * clients;
    last.end += 2 * clients;
    return std::move(history_);
  }

 private:
  static constexpr std::uint32_t operations = 1'000'000;
  static constexpr std::uint32_t clients = 10;
  static constexpr std::uint32_t reads_of_set = 20;

  // The values are random, because consecutive values would hide the checkers' cache misses.
  std::int64_t new_value() { return static_cast<std::int64_t>(random_.next() >> 1); }

  void add(messaging::Function function, const std::vector<std::int64_t>& values,
           checkers::Outcome outcome = checkers::Outcome::ok) {
    const auto number = static_cast<std::uint32_t>(history_.operations.size());
    history_.operations.push_back(
        {.function = function,
         .outcome = outcome,
         .process = static_cast<std::int32_t>(number % clients),
         .begin = 2 * number,
         .end = 2 * (number + static_cast<std::uint32_t>(random_.below(clients))) + 1,
         .value_count = static_cast<std::uint32_t>(values.size()),
         .first_value = history_.values.size()});
    history_.values.insert(history_.values.end(), values.begin(), values.end());
  }

  void use_queue() {
    constexpr std::size_t backlog = 1000;
    std::vector<std::int64_t> messages(backlog);
    for (std::int64_t& message : messages) message = new_value();
    for (const std::int64_t message : messages) add(messaging::Function::write, {message});
    random_.shuffle(std::span(messages));
    for (const std::int64_t message : messages) add(messaging::Function::dequeue, {message});
  }

  // The elements are increasing integers, as in Jepsen's and Maelstrom's set workloads.
  void use_set(std::uint32_t step) {
    if (step % (operations / reads_of_set) == 0) return add(messaging::Function::read, elements_);
    elements_.push_back(step);
    add(messaging::Function::write, {step});
  }

  void use_counter() {
    const std::int64_t amount = random_.between(0, 4);
    sum_ += amount;
    add(messaging::Function::write, {amount},
        random_.chance({1, 20}) ? checkers::Outcome::indefinite : checkers::Outcome::ok);
    add(messaging::Function::read, {sum_});
  }

  void use_bank() {
    const std::int64_t moved = random_.between(0, 20);
    add(messaging::Function::write, {});
    add(messaging::Function::read, {0, 20 - moved, 1, 20 + moved, 2, 20, 3, 20, 4, 20});
  }

  messaging::History history_;
  RandomStream random_ = RandomSource(1).stream("messaging");
  std::vector<std::int64_t> elements_;
  std::int64_t sum_ = 0;
};

}  // namespace

std::vector<Metric> messaging_metrics() {
  constexpr double bound_ms = 1000;
  std::vector<Metric> metrics;
  for (const messaging::Checker checker : messaging::all_checkers()) {
    const messaging::History history = MessagingWriter().run(checker);
    const double ms = median_ms([&] {
      ENSURE(check(checker, history).verdict.outcome == checkers::Verdict::Outcome::valid);
    });
    metrics.push_back({.name = fmt::format("{}: {} operations, {} values", to_string(checker),
                                           history.operations.size(), history.values.size()),
                       .value = ms,
                       .unit = "ms",
                       .at_most = bound_ms});
  }
  return metrics;
}

}  // namespace faultline::bench
