// Gives the input the irregularities of a real topic: aborted and open transactions, and gaps from
// compaction.
//
// The extra records are copies of the input's own records, because the program may not understand
// other records. A consumer with read_committed gets the same records as from plain input, but at
// different offsets.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>

#include "broker/client/producer/transactional_producer.h"
#include "broker/client/record.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

/// A producer that never commits. Under a fault it skips a transaction, or lets the coordinator
/// time the transaction out.
class AbortedTransactions {
 public:
  /// Requires: both arguments outlive this object.
  AbortedTransactions(Env& env, const Scenario& scenario) : env_(env), scenario_(scenario) {}

  /// Writes copies of the first few records in a transaction, and leaves it open. Suspends.
  /// Requires: no transaction is open.
  void open(std::span<const client::ProducerRecord> records);
  /// Aborts the open transaction, if there is one. Suspends.
  void abort();

 private:
  Time deadline() const;

  Env& env_;
  const Scenario& scenario_;
  std::optional<client::TransactionalProducer> producer_;
  bool is_open_ = false;
};

/// Creates gaps in the input's offsets. Writes the leading records repeatedly, as long as their
/// keys are distinct. Then waits until compaction has removed the older copies, and switches
/// compaction off again. `write` writes the input up to an index. Suspends. Errors: timed_out,
/// invalid_argument, cancelled.
Result<> write_with_gaps(Env& env, const Scenario& scenario,
                         std::span<const client::ProducerRecord> records,
                         const std::function<Result<>(std::size_t end)>& write);

}  // namespace faultline::harness
