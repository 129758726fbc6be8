// The history of one record: the steps that the program took with it, in one run. A failure is
// explained by comparing that history with the record's history in the baseline. Pure.
//
// Each step is a request or the end of a process that the trace shows. A step that is absent is
// evidence only if the baseline has it, because some writes cannot be traced at all.
#pragma once

#include <string>
#include <vector>

#include "harness/app/explain/attribution.h"
#include "harness/app/kafka/exchanges.h"
#include "harness/app/queues/queue_log.h"
#include "reports/explanation.h"

namespace faultline::harness {

struct Step {
  enum class Kind : std::uint8_t {
    received,   // A process has fetched the input, or the input has arrived as a request.
    skipped,    // A process without a committed offset has begun behind the input.
    stored,     // The record was written to another place than its output.
    read_back,  // A query has returned the record.
    marked,     // After such a query, the process has changed data without naming the record.
    staged,     // The write was accepted in a transaction.
    written,    // The write has taken effect.
    failed,     // The write or its commit got an error or no response, or was never sent.
    aborted,
    committed,  // The input was committed, or its request or its record was confirmed.
    returned,   // The input has gone back to its queue.
    dropped,    // The queue no longer has the input, although no process has acknowledged it.
    ended,      // A process that had the record has ended.
  };

  Kind kind;
  Time at{};
  std::size_t start = 0;  // An index into AppTrace::starts.
  std::string text{};     // "fetched it"
  const Exchange* exchange = nullptr;
  const ServerCall* call = nullptr;
  std::string statement{};          // See statement_of(). A commit has that of its last write.
  bool is_known = true;             // The program has received the response.
  const QueueMove* move = nullptr;  // Set if the step concerns the input in its queue.
  bool is_of_item = false;  // A bulk request has succeeded, and only the record's item has failed.

  /// Returns whether the request was sent, and nothing shows what became of it.
  bool is_in_doubt() const;
};

/// The record that is followed.
struct FollowedRecord {
  checkers::OutputRecord record;
  std::optional<std::size_t> input{};  // The input that it is made from, if that is known.
};

class History {
 public:
  /// Requires: `trace` outlives this object.
  History(const AppTrace& trace, const FollowedRecord& followed, const Attribution& attribution);

  const AppTrace& trace() const { return *trace_; }
  const std::vector<Step>& steps() const { return steps_; }
  /// Returns the record's input in this run, or nullptr if it is not known.
  const FedRecord* source() const { return source_; }

  // These return nullptr if there is no such step. The time bounds are inclusive.
  const Step* first(Step::Kind kind, Time from = {}) const;
  const Step* last(Step::Kind kind, Time until = no_deadline) const;
  const Step* end_of(std::size_t start) const;

  /// Turns the writes with other statements into steps of the kind `stored`.
  void narrow_to(const std::string& statement);

 private:
  const AppTrace* trace_;
  const FedRecord* source_ = nullptr;
  std::vector<Step> steps_;  // In the order of time.
};

/// Returns the log of the queue that has this input, or nullptr if it is not in a queue.
const QueueLog* queue_log_of(const AppTrace& trace, const FedRecord* input);

/// Returns both histories in words. A long one loses steps in its middle.
reports::RecordHistory side_by_side(std::string record, const History& baseline,
                                    const History& run);

}  // namespace faultline::harness
