// TransactionAdmin describes transactions as coordinators and partitions see them, and can abort a
// transaction (KIP-664).
//
// A transaction hangs if it is open in a partition and no coordinator will ever end it. Such a
// transaction holds back the last stable offset, and so blocks all read_committed consumers. Calls
// suspend, retry and fail like the calls of Admin.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/client/admin/admin.h"

namespace faultline::client {

struct TransactionSummary {
  std::int64_t producer_id = -1;
  std::string state;
  std::int32_t coordinator = -1;

  /// Whether markers are still to be written.
  bool is_open() const { return state == "Ongoing" || state.starts_with("Prepare"); }
};

struct TransactionDescription {
  TransactionSummary summary;
  std::int16_t producer_epoch = -1;
  std::int32_t timeout_ms = 0;
  std::int64_t start_time_ms = -1;  // The Unix time at which the transaction started.
  std::set<TopicPartition> partitions;
};

/// A transaction that has records in a partition, and no marker yet.
struct OpenTransaction {
  TopicPartition partition;
  std::int64_t start_offset = -1;
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  std::int32_t coordinator_epoch = -1;  // The epoch in the producer's last marker.
  std::int64_t last_timestamp_ms = -1;
};

class TransactionAdmin {
 public:
  /// Requires: `admin` outlives this object.
  explicit TransactionAdmin(Admin& admin) : cluster_(admin.cluster()) {}

  // Calls to coordinators (admin_transactions.cc).

  /// Returns the transactions by transactional id. If `producer_ids` is not empty, returns only the
  /// transactions of those producers.
  ClientResult<std::map<std::string, TransactionSummary>> list(
      Time deadline, const std::vector<std::int64_t>& producer_ids = {});
  /// Errors: TRANSACTIONAL_ID_NOT_FOUND.
  ClientResult<TransactionDescription> describe(const std::string& id, Time deadline);
  /// Fences the producer that holds the transactional `id`, and waits until its transaction has
  /// ended. The transaction is aborted unless a commit was under way. `timeout_ms` becomes the id's
  /// transaction timeout.
  ClientResult<> fence(const std::string& id, std::int32_t timeout_ms, Time deadline);

  // Calls to partition leaders (admin_hanging.cc).

  /// Returns the open transactions in `partitions`, sorted by partition and start offset.
  ClientResult<std::vector<OpenTransaction>> open_in(const std::set<TopicPartition>& partitions,
                                                     Time deadline);
  /// Returns the open transactions in `partitions` that no coordinator tracks. Errors: a
  /// denial, if such a transaction may belong to a transactional id that is hidden from the user.
  ClientResult<std::vector<OpenTransaction>> hanging_in(const std::set<TopicPartition>& partitions,
                                                        Time deadline);
  /// Writes an abort marker into this partition only.
  /// Requires: the transaction hangs. Otherwise a part of it may still be committed.
  ClientResult<> abort_hanging(const OpenTransaction& transaction, Time deadline);
  /// Makes one attempt to do so for many hanging transactions together. Returns: for each, whether
  /// it is aborted. For the others, abort_hanging() retries and finds the reason.
  std::vector<bool> try_abort_hanging(const std::vector<OpenTransaction>& transactions,
                                      Time deadline);

 private:
  Cluster& cluster_;
};

}  // namespace faultline::client
