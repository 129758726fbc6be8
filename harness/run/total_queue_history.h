// TotalQueueHistory records what the clients of a run send to a queue and receive from it. Its
// check is `check --model total-queue`: each acknowledged message comes out at least once, in any
// order, and no invented one does.
//
//   const std::size_t operation = history.enqueue(7);
//   if (send(7)) history.ok(operation);
//
// An operation that gets neither ok() nor fail() is indefinite. A missing message counts as lost
// only after a dequeue or a drain has found the end of the queue, so read it out in
// Deployment::settle(). Otherwise the run has no verdict. An indefinite dequeue excuses no loss.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history.h"

namespace faultline::harness {

class Run;

class TotalQueueHistory {
 public:
  explicit TotalQueueHistory(Run& run) : run_(run) {}

  /// These record that the currently running client begins an operation, and return its index in
  /// the run. A dequeue receives one message or none, and a drain all that the queue has.
  std::size_t enqueue(std::int64_t message);
  std::size_t dequeue();
  std::size_t drain();

  /// Records the acknowledgement of an enqueue, or what a dequeue or a drain has received.
  /// Requires: the operation has not ended, and can have received so many messages.
  void ok(std::size_t operation, std::span<const std::int64_t> received = {});
  /// Records that the operation certainly had no effect. Requires: it has not ended.
  void fail(std::size_t operation);

  /// Call this function from Deployment::check(). A run in which no operation succeeded is vacuous.
  void check();

 private:
  struct Call {
    std::string_view function;
    std::string argument;  // As JSON.
  };
  struct Event {
    std::uint32_t operation = 0;
    bool completes = false;
    std::string members;
  };

  std::size_t invoke(Call call);
  /// `rest` is the JSON that follows the key "value".
  void complete(std::size_t operation, checkers::Outcome outcome, const std::string& rest);

  Run& run_;
  std::map<std::size_t, Call> open_;  // The operations that have not ended.
  std::vector<Event> events_;
  std::uint64_t invoked_ = 0;
  std::uint64_t succeeded_ = 0;
};

}  // namespace faultline::harness
