#include "broker/coordinator/transaction_coordinator.h"

#include <algorithm>
#include <array>
#include <utility>

#include "broker/coordinator/trace_points.h"
#include "broker/metadata/topic_name.h"
#include "broker/replica/replicas.h"

namespace faultline::coordinator {
namespace {

// The longest time that a request waits for markers, measured from the decision to commit or abort.
// Slower markers are probably waiting for a failover.
constexpr Duration markers_timeout = 500ms;

// Returns whether this error is harmless when it comes from a stale coordinator, which does not
// know yet that it has been replaced.
bool is_harmless_if_stale(ErrorCode code) {
  return code == ErrorCode::concurrent_transactions ||
         code == ErrorCode::throttling_quota_exceeded ||
         code == ErrorCode::invalid_transaction_timeout;
}

void trace_expiries(Trace& trace, transaction::TransactionMachine& machine) {
  for (const transaction::Expiry& expiry : machine.take_expiries()) {
    const std::string_view limit = expiry.is_for_memory ? "transaction.coordinator.max.bytes"
                                                        : "transactional.id.expiration.ms";
    trace.emit(trace_transactional_id_expired,
               {{"id", expiry.transactional_id}, {"idle_ms", expiry.idle / 1ms}, {"limit", limit}});
  }
}

}  // namespace

TransactionCoordinator::TransactionCoordinator(TransactionHost host, const BrokerConfig& config)
    : host_(std::move(host)),
      commons_{.timeout_max = std::chrono::milliseconds(config.transaction_max_timeout_ms),
               .id_expiration = std::chrono::milliseconds(config.transactional_id_expiration_ms),
               .bytes_max = config.transaction_coordinator_max_bytes,
               .record_bytes_max = config.coordinator_record_bytes_max()},
      shards_(host_,
              {.topic = metadata::transactions_topic,
               .make_machine =
                   [this] { return std::make_unique<transaction::TransactionMachine>(commons_); },
               .stepped =
                   [this](Shard& shard) {
                     trace_expiries(host_.env.trace,
                                    shard.machine<transaction::TransactionMachine>());
                     markers_.collect(shard);
                   }}),
      tasks_(host_.env.tasks),
      markers_(host_, tasks_),
      add_partitions_manager_(
          host_, tasks_, config.transaction_partition_verification_enable,
          [this](const Addition& addition) { return std::move(add({&addition, 1}).front()); }) {}

TransactionCoordinator::~TransactionCoordinator() noexcept(false) { stop(); }

void TransactionCoordinator::stop() {
  tasks_.cancel();
  if (tasks_.size() > 0) tasks_.join();
}

Result<> TransactionCoordinator::run() {
  Result<> ended = shards_.run();
  stop();
  return ended;
}

Outcome<std::shared_ptr<Shard>> TransactionCoordinator::shard_of(const std::string& id) const {
  if (id.empty() || id.size() > transaction::transactional_id_bytes_max)
    return ApiError(ErrorCode::invalid_request);
  return shards_.of_key(id);
}

bool TransactionCoordinator::is_full() const {
  if (commons_.excess.is_full(static_cast<std::size_t>(commons_.bytes_max))) return true;
  const Outcome<std::vector<std::shared_ptr<Shard>>> shards = shards_.all();
  return shards && std::ranges::any_of(*shards, [&](const std::shared_ptr<Shard>& shard) {
           return !shard->machine<transaction::TransactionMachine>().has_memory_for_id(
               host_.env.clock.now());
         });
}

void TransactionCoordinator::note_refusal(const std::string& id) const {
  host_.replicas.limit_refusals().note(host_.env, write_limits::transactional_ids, id);
}

// Returns whether the commit or abort of the transaction has completed.
bool TransactionCoordinator::wait_for_markers(Shard& shard, const std::string& id,
                                              Duration timeout) {
  const transaction::TransactionMachine::Entry* entry =
      shard.machine<transaction::TransactionMachine>().find(id);
  if (entry == nullptr || !entry->transaction.is_prepared()) return true;
  const Time deadline = entry->since + timeout;
  Event wakeup;
  return host_.env.clock.now() < deadline &&
         shard.wait_woken(static_cast<RequestId>(entry->offset), wakeup, deadline).has_value();
}

/// Runs `decision` on the id's shard. After CONCURRENT_TRANSACTIONS, waits for the markers and
/// retries once.
Outcome<transaction::Producer> TransactionCoordinator::decide(const std::string& id,
                                                              const Decide& decision) {
  const std::shared_ptr<Shard> shard = TRY(shard_of(id));
  transaction::FreshId fresh;
  for (bool again = false;; again = true) {
    if (!fresh && shard->machine<transaction::TransactionMachine>().needs_producer_id(id))
      fresh = TRY(host_.new_producer_id());

    bool wrote = false;
    Outcome<transaction::Producer> result;
    const auto take_step = [&](transaction::TransactionMachine& machine, Step& step) {
      result = decision(machine, step, fresh);
      wrote = !step.records.empty();
    };
    TRY(shard->decide<transaction::TransactionMachine>(take_step));

    const ErrorCode code = result ? ErrorCode::none : result.error().code;
    if (code == ErrorCode::throttling_quota_exceeded) note_refusal(id);
    if (!wrote && !is_harmless_if_stale(code)) TRY(shard->confirm_leading());
    if (code != ErrorCode::concurrent_transactions || again ||
        !wait_for_markers(*shard, id, markers_timeout))
      return result;
  }
}

Outcome<transaction::Producer> TransactionCoordinator::init(const std::string& id,
                                                            std::int32_t timeout_ms,
                                                            transaction::Producer expected) {
  return decide(
      id, [&](transaction::TransactionMachine& machine, Step& step, transaction::FreshId fresh) {
        return machine.init(step, id, timeout_ms, expected, fresh);
      });
}

Outcome<transaction::Producer> TransactionCoordinator::end(const std::string& id,
                                                           const transaction::Ending& ending) {
  return decide(
      id, [&](transaction::TransactionMachine& machine, Step& step, transaction::FreshId fresh) {
        return machine.end(step, id, ending, fresh);
      });
}

Outcome<TransactionGuard> TransactionCoordinator::add_or_verify(const TransactionClaim& claim,
                                                                Partition& offsets) {
  Outcome<TransactionGuard> guard =
      add_partitions_manager_.add_or_verify(claim, std::array{&offsets}).front();
  if (guard) return guard;
  switch (guard.error().code) {
    case ErrorCode::not_leader_or_follower: return ApiError(ErrorCode::not_coordinator);
    case ErrorCode::concurrent_transactions:
    case ErrorCode::throttling_quota_exceeded:
      return ApiError(ErrorCode::coordinator_load_in_progress);
    default: return guard;
  }
}

}  // namespace faultline::coordinator
