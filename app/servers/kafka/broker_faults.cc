#include "app/servers/kafka/broker_faults.h"

#include <algorithm>
#include "app/model/applications.h"
#include "app/plan/input_runs.h"
#include "app/servers/kafka/request_probes.h"
#include "app/servers/kafka/unclean_election.h"
#include "app/servers/kafka/wire_log.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

// Both times are longer than a controller election and a broker's session timeout.
constexpr Duration cut_off_time = 8s;
constexpr Duration kafka_cut_off_time = 20s;
// This time is longer than the request timeouts of most clients.
constexpr Duration no_leader_time = 60s;
// The upper limit for a broker's downtime. Within this limit, the broker stays down long enough for
// a waiting program to count as stalled.
constexpr Duration broker_away_max = 10min;
// Extra downtime, which allows for the progress that the program may still make on other brokers.
constexpr Duration failover_time = 60s;
// This time is longer than the usual timeouts of flush(), after which some programs commit anyway.
constexpr Duration output_hold_time = 130s;
// An endless producer may write this many records during one fault.
constexpr std::int64_t endless_records_max = output_records_max / 5;

class BrokerFormMaker : private FaultMaker {
 public:
  BrokerFormMaker(const Moment& moment, const FaultSetting& setting)
      : FaultMaker(moment),
        moment_(moment),
        api_(moment.request == &request_kinds::other_request
                 ? protocol::ApiKey::api_versions
                 : probes_named(moment.probe().name)->api),
        setting_(setting),
        program_(setting.program) {}

  std::vector<FaultForm> forms_of(FaultCategory category) const {
    switch (category) {
      case FaultCategory::error_response: return errors();
      case FaultCategory::lasting_error: return lasting_errors();
      case FaultCategory::move: return {{fault(FaultKind::stop, subject)}};
      case FaultCategory::cut_off: return cut_offs();
      case FaultCategory::outage: return outages();
      case FaultCategory::broker_down: return crashes();
      case FaultCategory::disk_full:
        return {{lasting(FaultKind::disk_full, subject, short_fault_time)}};
      case FaultCategory::metadata: return missing_metadata();
      case FaultCategory::network: return network_faults();
      default: return {};
    }
  }

 private:
  /// Shortens a fault, because an endless producer keeps writing while one broker is down, and a
  /// run can hold only a limited number of records.
  Duration within_output_limit(Duration length) const {
    const AppTrace& baseline = setting_.baseline;
    if (!setting_.expectation.is_endless || baseline.output.empty()) return length;
    const Duration time_per_record =
        (baseline.last_output() - baseline.began) / std::ssize(baseline.output);
    return std::min<Duration>(
        length, std::chrono::ceil<std::chrono::seconds>(time_per_record * endless_records_max));
  }

  FaultSpec partition(std::string_view node, std::string_view peer, Duration length) const {
    FaultSpec made = lasting(FaultKind::partition, node, length);
    made.peer = peer;
    return made;
  }

  // Returns the faults that isolate a broker from the other brokers. Isolation also delays offset
  // commits, because the broker has a replica of the offsets topic. The program may then crash and
  // write its record again, which would hide an acks=1 loss. So a second form delays the leader's
  // acknowledgement until the isolation has ended.
  std::vector<FaultForm> cut_offs() const {
    const Duration length = is_like_kafka(setting_.fault_free) ? kafka_cut_off_time : cut_off_time;
    const FaultSpec cut_off = partition(subject, "all brokers", length);
    const bool uses_acks_1 =
        std::ranges::count(wire_of(setting_.baseline).exchanges, 1, &Exchange::acks) > 0;
    if (!uses_acks_1 || api_ != protocol::ApiKey::produce || moment_.is_after) return {{cut_off}};

    FaultSpec late = with_latency(fault(FaultKind::late_response, actor), length + 5s);
    late.when = Moment{moment_.request, true}.probe().name;
    return {{cut_off}, {cut_off, late}};
  }

  // An error that refuses a request is injected before the request. Any other error is injected
  // after the request.
  std::vector<FaultForm> errors() const {
    const auto seen = wire_of(setting_.baseline).traits.find(api_);
    const RequestTraits traits =
        seen != wire_of(setting_.baseline).traits.end() ? seen->second : RequestTraits();
    std::vector<FaultForm> forms;
    for (const InjectedError& error : injected_errors()) {
      const bool fits =
          error.api == api_ && error.fits(traits) && error.is_possible(moment_.is_after);
      if (!fits || (error.is_fatal && !setting_.has_fatal_faults)) continue;
      forms.push_back({FaultMaker::error(to_string(error.code))});
    }
    return forms;
  }

  // A write that is carried out again at each retry is left to the faults that cause that for real.
  std::vector<FaultForm> lasting_errors() const {
    std::vector<FaultForm> forms;
    if (moment_.is_after && moment_.request->purpose == Purpose::write) return forms;
    for (const FaultForm& once : errors()) {
      if (!find_injected_error(api_, once.front().error)->is_fatal)
        forms.push_back({error(once.front().error, short_fault_time)});
    }
    return forms;
  }

  // An outage before a request affects only that request's broker. The program stays in its group
  // if another broker is the coordinator.
  std::vector<FaultForm> outages() const {
    if (!moment_.is_after)
      return {{partition(subject, "all programs", within_output_limit(outage_time))}};

    const FaultForm long_outage{partition(actor, "all brokers", outage_time)};
    FaultForm short_outage{partition(actor, "all brokers", beyond_session(setting_.baseline))};
    const Duration transaction_timeout = setting_.baseline.client.timeouts.transaction;
    const bool is_in_transaction = transaction_timeout > beyond_session(setting_.baseline) &&
                                   moment_.request->purpose != Purpose::fetch;
    if (!is_in_transaction) return {long_outage, short_outage};

    // The long outage aborts any open transaction. A short outage shows whether the group fences
    // that transaction. For that the consumer has to join again before the producer goes on, so the
    // producer gets its response last.
    if (api_ == protocol::ApiKey::produce) {
      const Duration latency =
          std::min(2 * beyond_session(setting_.baseline), transaction_timeout - 1s);
      short_outage.push_back(with_latency(fault(FaultKind::late_response, actor), latency));
    }
    return {short_outage, long_outage};
  }

  std::vector<FaultForm> crashes() const {
    const Duration length =
        std::min(setting_.expectation.limits.stall + failover_time, broker_away_max);
    const FaultSpec stays_away =
        away(subject, within_output_limit(std::chrono::ceil<std::chrono::seconds>(length)));
    return {
        {stays_away}, {fault(FaultKind::kill, subject)}, {fault(FaultKind::power_loss, subject)}};
  }

  // Only an input topic loses a partition, because a producer that sees fewer partitions would send
  // its keys to other partitions.
  std::vector<FaultForm> missing_metadata() const {
    std::vector<FaultForm> forms{{lasting(FaultKind::no_leader, actor, no_leader_time)},
                                 {lasting(FaultKind::missing_topic, actor, short_fault_time)}};
    const bool has_several = spec_of(setting_.fault_free).topics.empty() ||
                             spec_of(setting_.fault_free).topics.front().partitions.low > 1;
    if (moment_.request->purpose == Purpose::fetch && has_several)
      forms.push_back({lasting(FaultKind::missing_partition, actor, short_fault_time)});
    return forms;
  }

  // A client resolves a host name only for a new connection, so the request's broker is stopped at
  // the same moment.
  std::vector<FaultForm> network_faults() const {
    std::vector<FaultForm> forms;
    if (!moment_.is_after && moment_.request != &request_kinds::other_request)
      forms.push_back({with_latency(fault(FaultKind::half_sent_request, actor), late_by)});
    for (const Duration time : {Duration(1ms), Duration(2s)})
      forms.push_back({with_latency(lasting(FaultKind::throttle, actor, short_fault_time), time)});
    if (!program_.real_time)
      forms.push_back({lasting(FaultKind::unresolved_names, actor, short_fault_time),
                       fault(FaultKind::stop, subject)});
    return forms;
  }

  const Moment& moment_;
  const protocol::ApiKey api_;
  const FaultSetting& setting_;
  const Program& program_;
};

/// Returns runs in which one partition of each output has no leader for a long time, so that the
/// program can go on with the others.
std::vector<PlannedRun> output_holds(const Moment& send, const FaultSetting& setting) {
  std::vector<PlannedRun> runs;
  for (const IoChannel& topic : setting.program.writes) {
    if (!topic.is_topic() || setting.baseline.commits.empty()) continue;
    FaultSpec hold = FaultMaker(send).lasting(FaultKind::no_leader, actor, output_hold_time);
    hold.topic = topic.item;
    runs.push_back(run_at(FaultCategory::metadata, {hold},
                          time_of(Occurrence::busiest, send, setting.baseline)));
    runs.back().follows_up = true;
  }
  return runs;
}

/// With three brokers, the controllers would lose their majority before a partition lacks replicas.
/// So the outputs need all three, and one broker is down.
std::vector<PlannedRun> loss_of_replicas(const Moment& send, const FaultSetting& setting) {
  PlannedRun run =
      run_at(FaultCategory::lasting_error, {FaultMaker(send).away(subject, no_leader_time)},
             time_of(Occurrence::busiest, send, setting.baseline));
  run.tables = setting.fault_free.spec;
  for (Topic& topic : run.tables->as<KafkaSpec>().topics) {
    if (has_item(setting.program.writes, topic.name)) topic.config["min.insync.replicas"] = {"3"};
  }
  if (run.tables == setting.fault_free.spec) return {};
  return {run};
}

/// An instance joins while the program holds input, and the first instance waits for its JoinGroup
/// as if another member were slow. It stays in the group, and no SIGTERM makes it flush.
std::optional<PlannedRun> slow_rebalance(const FaultSetting& setting) {
  const AppTrace& baseline = setting.baseline;
  const Moment fetch{probes_of(protocol::ApiKey::fetch), true};
  const Moment join{probes_of(protocol::ApiKey::join_group), true};
  if (fetch.times_in(baseline) == nullptr || join.times_in(baseline) == nullptr) return {};
  const std::vector<FaultForm> changes = forms_of(FaultCategory::change, fetch, setting);
  if (changes.empty()) return {};

  const ClientTimeouts& timeouts = baseline.client.timeouts;
  const Duration latency =
      std::min({timeouts.session / 2, timeouts.rebalance / 2, short_fault_time});
  FaultForm form = changes.front();
  // Otherwise the second instance would excuse each wrong value (check/disturbance.h).
  if (setting.program.count == 1) form.front().form = short_lived_form;
  form.push_back(FaultMaker::with_latency(
      FaultMaker(join).fault(FaultKind::late_response, setting.program.nodes().front()), latency));
  PlannedRun run =
      run_at(FaultCategory::change, form, time_of(Occurrence::busiest, fetch, baseline));
  // The new instance needs as long as the first one to start.
  run.wait += latency + (join.times_in(baseline)->front().at - baseline.began);
  return run;
}

/// Returns runs with a new partition, a group that keeps rebalancing, and a slow rebalance.
std::vector<PlannedRun> changes_of_group(const FaultSetting& setting) {
  std::vector<PlannedRun> runs;
  // The last value of a key is not defined if its records are in two partitions.
  if (has_changeable_input(setting) && setting.program.reads.front().is_topic() &&
      setting.program.guarantee != checkers::Guarantee::last_value)
    runs.push_back(input_run(FaultCategory::change, FaultKind::add_partition,
                             setting.program.reads.front(), setting));

  const Moment heartbeat{probes_of(protocol::ApiKey::heartbeat), false};
  if (heartbeat.times_in(setting.baseline) != nullptr)
    runs.push_back(run_at(FaultCategory::change,
                          {FaultMaker(heartbeat).error("REBALANCE_IN_PROGRESS", short_fault_time)},
                          time_of(Occurrence::middle, heartbeat, setting.baseline)));
  if (const std::optional<PlannedRun> slow = slow_rebalance(setting)) runs.push_back(*slow);
  return runs;
}

class KafkaFaults final : public BrokerFaults {
 public:
  std::vector<FaultForm> forms_of(FaultCategory category, const Moment& moment,
                                  const FaultSetting& setting) const override {
    if (!has_brokers(setting.fault_free)) return {};
    return BrokerFormMaker(moment, setting).forms_of(category);
  }

  std::vector<PlannedRun> own_runs(FaultCategory category,
                                   const FaultSetting& setting) const override {
    const Moment send{probes_of(protocol::ApiKey::produce), false};
    if (category == FaultCategory::change) return changes_of_group(setting);
    if (category == FaultCategory::broker_down) return unclean_elections(setting);
    if (send.times_in(setting.baseline) == nullptr) return {};
    if (category == FaultCategory::metadata) return output_holds(send, setting);
    if (category == FaultCategory::lasting_error) return loss_of_replicas(send, setting);
    return {};
  }
};

}  // namespace

const BrokerFaults& kafka_faults() {
  static const KafkaFaults faults;
  return faults;
}

}  // namespace faultline::harness
