// One node of a [[share_group]]. Each time it joins, it is a new member with its own acquire mode
// and its own way to acknowledge.
#include <algorithm>
#include <map>

#include "broker/client/consumer/share_consumer.h"
#include "harness/systems/kafka/clients/member_changes.h"
#include "harness/systems/kafka/shares/share_ledger.h"
#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/steps/share_steps.h"

namespace faultline::harness {
namespace {

using checkers::Outcome;
using protocol::AcknowledgeType;
using protocol::ErrorCode;

constexpr std::int32_t draining_records = 500;
// The history has an entry for each acquired offset, and no run has logs of this length.
constexpr std::int64_t acquired_offsets_max = 1'000'000;

Outcome share_outcome(ErrorCode code) {
  switch (code) {
    case ErrorCode::none: return Outcome::ok;
    case ErrorCode::invalid_record_state:
    case ErrorCode::invalid_request:
    case ErrorCode::share_session_not_found:
    case ErrorCode::invalid_share_session_epoch:
    case ErrorCode::share_session_limit_reached:
    case ErrorCode::group_authorization_failed:
    case ErrorCode::topic_authorization_failed: return Outcome::fail;
    default: return Outcome::indefinite;
  }
}

std::string_view share_error_name(ErrorCode code) {
  return code == ErrorCode::none ? "" : to_string(code);
}

class ShareMemberLoad {
 public:
  ShareMemberLoad(Env& env, RunState& state, ShareLedger& ledger, ShareMemberLife& life)
      : env_(env),
        state_(state),
        spec_(ledger.spec()),
        life_(life),
        node_(life.node),
        name_(std::to_string(life.starts++)),
        process_(state.new_process(life.node)),
        lock_duration_(lock_duration_of(state.scenario, spec_)),
        times_(times_of(state.scenario, spec_)),
        ledger_(ledger),
        random_(state.client_source(life.node).child(name_).stream("share")) {
    life.process = process_;
    life.first_request = ledger.history().requests.size();
    if (life.steps != nullptr) steps_.emplace(env.clock, state, ledger, life);
    if (life.roster != nullptr)
      changes_.emplace(state, spec_, *life.roster, node_, topics_read_by(state.scenario, spec_),
                       state.client_source(node_).child(name_).stream("changes"),
                       life.steps != nullptr);
  }

  Result<> run() {
    std::uint64_t joins = 0;
    while (steps_ && steps_->await_join()) TRY(stay(name_ + "." + std::to_string(joins++)));
    for (; !is_done(); ++joins) {
      if (!ledger_.must_be_empty()) TRY(stay(name_ + "." + std::to_string(joins)));
      TRY(rest(spec_.away));
    }
    return {};
  }

 private:
  struct Held {
    client::AcquiredRecord record;
    Time until;
  };

  bool is_done() const {
    return ledger_.phase() == ShareLedger::Phase::drained || state_.is_closing(node_);
  }
  Time within(Duration time) const { return after(env_.clock.now(), time); }

  // A long pause ends with the workload, because the drain would take it for a stuck group.
  Result<> rest(const Range<Duration>& time) {
    const Time end = within(state_.stopping ? 5ms : random_.between(time.low, time.high));
    do {
      TRY(state_.rest_until(node_, std::min(end, within(1s))));
    } while (!state_.stopping && !state_.is_closing(node_) && env_.clock.now() < end);
    return {};
  }

  client::ShareConsumerConfig sample_config() {
    client::ShareConsumerConfig config;
    config.cluster = state_.application_config(node_, times_.request);
    config.cluster.metadata_age_max = times_.metadata_age;
    config.group_id = spec_.name;
    config.topics = changes_ ? changes_->join(GroupProtocol::classic).topics
                             : topics_read_by(state_.scenario, spec_);
    has_record_limit_ = random_.chance(spec_.record_limit);
    if (has_record_limit_) config.acquire_mode = protocol::ShareAcquireMode::record_limit;
    config.fetch_wait_max = share_fetch_wait;
    config.fetch_bytes_max = static_cast<std::int32_t>(spec_.max_bytes);
    config.on_sent = [this](const client::ShareExchange& sent) { record_request(sent); };
    config.on_ended = [this](const client::ShareExchange& ended) { record_response(ended); };
    return config;
  }

  Result<> stay(const std::string& name) {
    client::ShareConsumer consumer(env_, sample_config(), name);
    member_id_ = consumer.member_id();
    const bool goes_on = !steps_ || steps_->serve(consumer);
    std::vector<Held> held;
    if (steps_) {
      for (client::AcquiredRecord& record : steps_->take_held())
        held.push_back({std::move(record), Time{}});
    }

    if (goes_on) TRY(consume(consumer, held));
    const client::ClientResult<> closed =
        consumer.close(within(times_.request + 2 * share_fetch_wait));
    if (steps_) steps_->note_left(closed);
    if (changes_) changes_->leave();
    return {};
  }

  Result<> consume(client::ShareConsumer& consumer, std::vector<Held>& held) {
    const Time leave_at =
        spec_.stay ? within(random_.between(spec_.stay->low, spec_.stay->high)) : no_deadline;
    const auto stays = [&] {
      if (is_done() || ledger_.must_be_empty()) return false;
      return state_.stopping || env_.clock.now() < leave_at || (changes_ && !changes_->may_leave());
    };

    while (stays()) {
      if (auto changed = changes_ ? changes_->next(/*is_joined=*/true) : std::nullopt)
        consumer.subscribe(std::move(changed->topics));
      const auto batch = static_cast<std::int32_t>(spec_.batch);
      auto polled = consumer.poll(share_fetch_wait, state_.stopping ? draining_records : batch);
      if (!polled) state_.check_coordinator_error(node_, polled.error());
      if (polled && !polled->empty()) {
        for (client::AcquiredRecord& record : *polled) take(std::move(record), held);
        TRY(rest(spec_.work));
      }
      std::erase_if(held, [&](const Held& one) { return one.until == no_deadline; });
      for (Held& one : held) {
        if (state_.stopping || one.until <= env_.clock.now()) decide(consumer, one);
      }
      // The history has the outcome of each acknowledgement.
      if (!random_.chance(spec_.piggyback)) std::ignore = consumer.commit(within(times_.request));
      TRY(rest(spec_.every));
    }
    return {};
  }

  // A late acknowledgement comes just before or some time after the end of its lock.
  void take(client::AcquiredRecord record, std::vector<Held>& held) {
    const bool is_late = random_.chance(spec_.late);
    const Duration wait = random_.between(lock_duration_ * 3 / 4, lock_duration_ * 3 / 2);
    held.push_back({std::move(record), is_late ? within(wait) : Time{}});
  }

  void decide(client::ShareConsumer& consumer, Held& held) {
    const AcknowledgeType type = sample_type(held.record);
    consumer.acknowledge(held.record, type);
    held.until = type == AcknowledgeType::renew
                     ? within(random_.between(lock_duration_ / 4, lock_duration_ * 3 / 4))
                     : no_deadline;
  }

  AcknowledgeType sample_type(const client::AcquiredRecord& record) {
    if (state_.stopping) return AcknowledgeType::accept;
    // All members agree on which records are poison.
    const auto value = static_cast<std::uint64_t>(state_.history_record(record).value);
    if (RandomStream(value ^ state_.seed).chance(spec_.poison)) return AcknowledgeType::release;
    if (random_.chance(spec_.renew)) return AcknowledgeType::renew;
    if (random_.chance(spec_.release)) return AcknowledgeType::release;
    return random_.chance(spec_.reject) ? AcknowledgeType::reject : AcknowledgeType::accept;
  }

  void record_request(const client::ShareExchange& exchange) {
    std::vector<checkers::ShareRequest>& requests = ledger_.history().requests;
    in_flight_[exchange.broker] = requests.size();
    requests.push_back({.process = process_,
                        .member = member_id_,
                        .broker = exchange.broker,
                        .session_epoch = exchange.epoch,
                        .fetches = exchange.records_max > 0,
                        .record_limit = has_record_limit_ ? exchange.records_max : 0,
                        .sent = state_.now()});
    for (const auto& [id, part] : exchange.parts) {
      checkers::SharePart& recorded = requests.back().parts.emplace_back();
      recorded.partition = state_.history_partition(part.partition, id.topic_id);
      for (const auto& [first, last, types] : part.acknowledgements) {
        for (std::int64_t i = 0; i <= std::min(last - first, acquired_offsets_max); ++i) {
          const AcknowledgeType type = types[types.size() == 1 ? 0 : static_cast<std::size_t>(i)];
          recorded.acks.push_back({first + i, static_cast<checkers::ShareAckType>(type)});
        }
      }
    }
  }

  void record_response(const client::ShareExchange& exchange) {
    checkers::ShareRequest& request = ledger_.history().requests.at(in_flight_.at(exchange.broker));
    request.ended = state_.now();
    if (const std::optional<client::ClientError>& error = exchange.error) {
      const bool is_lost = error->is_transport();
      request.outcome = is_lost ? history_outcome(*error) : share_outcome(error->code);
      request.error = client::code_name(*error);
      for (checkers::SharePart& part : request.parts) part.ack_outcome = request.outcome;
      ledger_.note_error(to_string(*error));
      return;
    }

    request.outcome = Outcome::ok;
    auto recorded = request.parts.begin();
    for (const auto& [id, part] : exchange.parts) record_part(part, *recorded++);
  }

  void record_part(const client::ShareExchange::Part& part, checkers::SharePart& recorded) {
    recorded.ack_outcome = share_outcome(part.acknowledge_error);
    recorded.ack_error = share_error_name(part.acknowledge_error);
    recorded.fetch_error = share_error_name(part.fetch_error);
    state_.check_error(node_, {part.acknowledge_error, "an acknowledgement"});
    for (const checkers::ShareAck& ack : recorded.acks) {
      const bool counts = recorded.ack_outcome == Outcome::ok && !state_.stopping;
      if (counts && ack.type == checkers::ShareAckType::accept) ++life_.accepted;
    }

    auto record = part.records.begin();
    for (const auto& [first, last, count] : part.acquired) {
      ledger_.note_delivery();
      ledger_.note_start(recorded.partition, first);
      for (std::int64_t i = 0; i <= std::min(last - first, acquired_offsets_max); ++i) {
        recorded.delivered.push_back({first + i, count});
        if (record != part.records.end() && record->offset == first + i)
          recorded.delivered.back().value = state_.history_record(*record++).value;
      }
    }
  }

  // These members never change.
  Env& env_;
  RunState& state_;
  const ShareGroup& spec_;
  ShareMemberLife& life_;
  const std::string& node_;
  const std::string name_;  // It differs for each start of the node.
  const std::int32_t process_;
  const Duration lock_duration_;
  const ClientTimes times_;
  ShareLedger& ledger_;
  // These members change, and exist only in memory.
  RandomStream random_;
  std::optional<ShareSteps> steps_;
  std::optional<MemberChanges> changes_;
  std::string member_id_;
  bool has_record_limit_ = false;
  std::map<std::int32_t, std::size_t> in_flight_;  // The index of the last request to each broker.
};

}  // namespace

void run_share_member(Env& env, RunState& state, ShareLedger& ledger, ShareMemberLife& life) {
  std::ignore = ShareMemberLoad(env, state, ledger, life).run();  // Only cancellation is an error.
}

}  // namespace faultline::harness
