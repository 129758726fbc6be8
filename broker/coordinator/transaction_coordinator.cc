#include "broker/coordinator/transaction_coordinator.h"

#include <array>
#include <utility>

#include "broker/metadata/topic_name.h"

namespace faultline::coordinator {
namespace {

// How long after the decision a request waits for the markers. Markers that take longer are probably waiting for a failover.
constexpr Duration patience_with_markers = 500ms;

// Whether this error does no harm if it comes from a coordinator that has been replaced and does not know it yet.
bool may_be_stale(ErrorCode code) {
  return code == ErrorCode::concurrent_transactions || code == ErrorCode::throttling_quota_exceeded ||
         code == ErrorCode::invalid_transaction_timeout;
}

}  // namespace

TransactionCoordinator::TransactionCoordinator(TransactionHost host, const BrokerConfig& config)
    : host_(std::move(host)),
      commons_{.timeout_max = std::chrono::milliseconds(config.transaction_max_timeout_ms),
               .id_expiration = std::chrono::milliseconds(config.transactional_id_expiration_ms),
               .bytes_max = config.transaction_coordinator_max_bytes,
               .record_bytes_max = config.coordinator_record_bytes_max()},
      shards_(host_, {.topic = metadata::transactions_topic,
                      .make_machine = [this] { return std::make_unique<txn::Transactions>(commons_); },
                      .stepped = [this](Shard& shard) { markers_.collect(shard); }}),
      tasks_(host_.env.tasks),
      markers_(host_, tasks_),
      enlister_(host_, tasks_, config.transaction_partition_verification_enable,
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
  if (id.empty() || id.size() > txn::transactional_id_bytes_max) return Refusal(ErrorCode::invalid_request);
  return shards_.of_key(id);
}

// Returns: whether the id's decision has been carried out.
bool TransactionCoordinator::wait_for_markers(Shard& shard, const std::string& id, Duration patience) {
  const txn::Transactions::Entry* entry = shard.machine<txn::Transactions>().find(id);
  if (entry == nullptr || !entry->transaction.is_prepared()) return true;
  const Time deadline = entry->since + patience;
  Event wakeup;
  return host_.env.clock.now() < deadline && shard.wait_woken(static_cast<Ticket>(entry->offset), wakeup, deadline).has_value();
}

Outcome<txn::Producer> TransactionCoordinator::decide(const std::string& id, const Decide& decision) {
  const std::shared_ptr<Shard> shard = TRY(shard_of(id));
  txn::FreshId fresh;
  for (bool again = false;; again = true) {
    if (!fresh && shard->machine<txn::Transactions>().needs_producer_id(id)) fresh = TRY(host_.new_producer_id());
    bool wrote = false;
    Outcome<txn::Producer> answer;
    const auto take_step = [&](txn::Transactions& machine, Step& step) {
      answer = decision(machine, step, fresh);
      wrote = !step.records.empty();
    };
    TRY(shard->decide<txn::Transactions>(take_step));
    const ErrorCode code = answer ? ErrorCode::none : answer.error().code;
    if (!wrote && !may_be_stale(code)) TRY(shard->confirm_leading());
    if (code != ErrorCode::concurrent_transactions || again || !wait_for_markers(*shard, id, patience_with_markers))
      return answer;
  }
}

Outcome<txn::Producer> TransactionCoordinator::init(const std::string& id, std::int32_t timeout_ms, txn::Producer expected) {
  return decide(id, [&](txn::Transactions& machine, Step& step, txn::FreshId fresh) {
    return machine.init(step, id, timeout_ms, expected, fresh);
  });
}

Outcome<txn::Producer> TransactionCoordinator::end(const std::string& id, const txn::Ending& ending) {
  return decide(id,
                [&](txn::Transactions& machine, Step& step, txn::FreshId fresh) { return machine.end(step, id, ending, fresh); });
}

Outcome<TransactionGuard> TransactionCoordinator::enlist(const TransactionClaim& claim, Partition& offsets) {
  Outcome<TransactionGuard> guard = enlister_.enlist(claim, std::array{&offsets}).front();
  if (guard) return guard;
  switch (guard.error().code) {
    case ErrorCode::not_leader_or_follower: return Refusal(ErrorCode::not_coordinator);
    case ErrorCode::concurrent_transactions:
    case ErrorCode::throttling_quota_exceeded: return Refusal(ErrorCode::coordinator_load_in_progress);
    default: return guard;
  }
}

}  // namespace faultline::coordinator
