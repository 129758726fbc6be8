#include "harness/systems/kafka/clients/member.h"

#include <algorithm>
#include <functional>

#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using checkers::OperationKind;
using checkers::Outcome;
using protocol::ErrorCode;

constexpr Duration member_fetch_wait = 500ms;
// The pause is short, because a poll stops at the end of a segment, which may hold few records.
constexpr Range<Duration> catching_up_pause{5ms, 20ms};
constexpr std::size_t catching_up_records = 500;  // This limit applies to each poll.
constexpr int requests_of_a_call = 3;  // This many requests may time out before the call fails.
// The Java client's default.api.timeout.ms and max.block.ms.
constexpr Duration java_call_time = 60s;

bool refuses_admission(ErrorCode code) {
  return code == ErrorCode::group_max_size_reached || code == ErrorCode::unreleased_instance_id ||
         code == ErrorCode::inconsistent_group_protocol || code == ErrorCode::group_id_not_found;
}

// The first member subscribes to all topics, so that the group must consume all of them. Unless the
// table has `changes`, the other members keep their subscriptions across restarts.
std::vector<std::string> sample_topics(const WorkloadState& state, const Members& spec,
                                       const MemberLife& life) {
  std::vector<std::string> topics = topics_read_by(state.scenario, spec);
  if (!spec.subsets || life.index == 0) return topics;
  RandomStream random = state.client_source(life.node).stream("topics");
  const std::string kept = random.pick(std::span<const std::string>(topics));
  std::erase_if(topics,
                [&](const std::string& topic) { return topic != kept && random.chance({1, 2}); });
  return topics;
}

}  // namespace

protocol::ApiKey first_request_of(GroupProtocol protocol) {
  return protocol == GroupProtocol::consumer ? protocol::ApiKey::consumer_group_heartbeat
                                             : protocol::ApiKey::join_group;
}

std::vector<GroupProtocol> listed_protocols(const WorkloadState& state, const Members& members) {
  std::vector<GroupProtocol> listed = members.protocols;
  std::erase_if(listed, [&](GroupProtocol one) { return !state.lists(first_request_of(one)); });
  return listed;
}

client::ClientResult<client::Offsets> record_offset_fetch(
    WorkloadState& state, std::int32_t process, const std::string& group,
    const client::PartitionSet& partitions,
    const std::function<client::ClientResult<client::Offsets>()>& fetch) {
  const checkers::OperationId operation =
      state.recorder.invoke_listing(OperationKind::offset_fetch, process, state.now());
  state.recorder.set_group(operation, group);
  client::ClientResult<client::Offsets> offsets = fetch();
  if (offsets) {
    state.recorder.complete_listing(operation, state.now(), Outcome::ok,
                                    state.listed(partitions, *offsets));
  } else {
    state.recorder.complete_listing(operation, state.now(), Outcome::fail, {},
                                    to_string(offsets.error()));
  }
  return offsets;
}

void BegunCommit::complete(WorkloadState& state, MemberLife& life, Outcome outcome,
                           std::string_view error) const {
  state.recorder.complete(operation, state.now(), outcome, error);
  if (outcome != Outcome::ok) return;
  state.groups.note_commit(group, offsets, after_healing);
  if (!after_healing) ++life.commits;
}

Member::Member(Env& env, WorkloadState& state, const Members& spec, const ClientTimes& times,
               MemberLife& life)
    : env_(env),
      state_(state),
      spec_(spec),
      times_(times),
      life_(life),
      process_(life.process ? *life.process : state.new_process(life.node)),
      source_(state.client_source(life.node).child(std::to_string(life.starts++))),
      topics_(sample_topics(state, spec, life)),
      pauses_(stream("pause")),
      stays_(stream("stay")) {
  if (life.process.has_value()) record_rebalance({}, -1);
  if (!life.process && !reads_committed()) state.processes.note_read_uncommitted(process_);
  life.process = process_;
  if (life.roster != nullptr)
    changes_.emplace(state, spec, *life.roster, life.node, topics_, stream("changes"),
                     life.steps != nullptr);
}

bool Member::is_done() const {
  if (cancelled_ || state_.is_closing(life_.node)) return true;
  return state_.stopping && state_.groups.required.at(spec_.name).empty() &&
         (!changes_ || changes_->has_verdict());
}

void Member::run(const Work& work) {
  while (!is_done()) {
    std::ignore = stay(work, [&] { consume(work); });
    if (!is_done()) rest(spec_.away);
  }
}

client::ClientResult<> Member::stay(const Work& work, const std::function<void()>& inside) {
  client::ClientResult<> left = keep_membership(work, inside);
  consumer_ = nullptr;
  if (changes_) changes_->leave();
  record_subscription({});
  return left;
}

void Member::subscribe(MemberChoice choice) {
  ENSURE(changes_.has_value());
  if (!choice.assignor) choice.assignor = changes_->choice().assignor;
  follow(changes_->choose(std::move(choice)));
}

void Member::follow(std::optional<client::Subscription> changed) {
  if (!changed) return;
  record_subscription(changes_->topics());
  consumer_->subscribe(std::move(*changed));
}

client::ConsumerConfig Member::consumer_config() const {
  client::ConsumerConfig config;
  config.cluster = state_.application_config(life_.node, times_.request);
  config.cluster.metadata_age_max = times_.metadata_age;
  const std::optional<StartAt> reset = reset_of(state_.scenario, spec_);
  using enum client::OffsetReset;
  config.offset_reset = none;
  if (reset) config.offset_reset = reset == StartAt::earliest ? earliest : latest;
  if (reads_committed()) config.isolation = client::Isolation::read_committed;
  config.fetch_wait_max = member_fetch_wait;
  const std::int64_t racks = state_.traits.consumer_racks;
  if (racks > 0) config.rack = "rack-" + std::to_string(life_.index % racks);
  if (!spec_.rack.empty()) config.rack = spec_.rack;
  return config;
}

client::GroupConfig Member::sample_config() {
  client::GroupConfig config;
  config.group_id = spec_.name;
  if (spec_.is_static) config.instance_id = life_.node;
  config.topics = topics_;
  config.session_timeout = times_.session;
  config.heartbeat_interval = times_.heartbeat;
  config.rebalance_timeout = times_.rebalance;
  config.poll_interval_max = times_.max_poll;
  if (state_.traits.has_java_clients) {
    using enum client::WithoutCoordinator;
    config.without_coordinator =
        spec_.library == ClientLibrary::java ? follows_no_new_leader : ends_session;
  }

  const GroupProtocol sampled =
      stays_.pick(std::span<const GroupProtocol>(listed_protocols(state_, spec_)));
  // Both enums list their values in the same order.
  config.protocol = static_cast<client::GroupProtocol>(sampled);

  if (sampled != GroupProtocol::consumer) return config;
  if (spec_.assignor == Assignor::range) config.assignor = "range";
  if (spec_.regex) config.pattern = pattern_of(std::exchange(config.topics, {}));
  return config;
}

client::ClientResult<> Member::keep_membership(const Work& work,
                                               const std::function<void()>& inside) {
  const client::GroupHooks hooks{
      .find_positions =
          [this](const client::PartitionSet& partitions) { return find_positions(partitions); },
      .before_revoking = work.before_revoking,
      .after_change = [this] { record_owned(); },
  };
  const client::GroupConfig config = sample_config();
  if (!changes_) record_subscription(topics_);
  client::GroupConsumer consumer(env_, consumer_config(), config, hooks,
                                 "member-" + std::to_string(joins_++));
  consumer_ = &consumer;
  // The consumer has sent nothing yet.
  if (changes_) follow(changes_->join(static_cast<GroupProtocol>(config.protocol)));
  consumer.reader().on_jump_to_end(std::bind_front(&Member::record_reset, this));
  TaskGroup beside(env_.tasks);
  if (work.beside) beside.spawn("load.beside", work.beside);

  inside();
  client::ClientResult<> left = consumer.leave(deadline());
  note(left);
  return left;
}

void Member::consume(const Work& work) {
  const Time leaves =
      spec_.stay ? after(env_.clock.now(), stays_.between(spec_.stay->low, spec_.stay->high))
                 : no_deadline;
  const auto must_stay = [this] { return state_.stopping || (changes_ && !changes_->may_leave()); };
  while (!is_done() && (must_stay() || env_.clock.now() < leaves)) {
    if (changes_) follow(changes_->next(consumer_->is_joined()));
    const Time asked = state_.now();
    const auto records = poll(can_pay() ? Duration{} : member_fetch_wait);
    if (!records) {
      note(records.error());
      return;
    }

    const Time received = state_.now();
    const bool is_catching_up = state_.stopping;
    work.process(*records);
    rest(state_.stopping && !records->empty() ? catching_up_pause : spec_.every);
    if (is_catching_up) note_catching_up(*records, std::max(asked, received - member_fetch_wait));
  }
}

client::ClientResult<std::vector<client::ConsumerRecord>> Member::poll(Duration wait) {
  const std::size_t records_max =
      state_.stopping ? catching_up_records : static_cast<std::size_t>(spec_.batch);
  client::Polled polled = TRY(consumer_->poll(wait, records_max));
  if (polled.retrying.has_value()) note(*polled.retrying);
  for (const client::PartitionError& failed : polled.errors) recover(failed);
  return std::move(polled.records);
}

client::ClientResult<> Member::commit() {
  const BegunCommit begun = begin_commit();
  client::ClientResult<> result = consumer_->commit(begun.offsets, deadline());
  begun.complete(state_, life_, history_outcome(result), note(result));
  return result;
}

Time Member::deadline() const {
  const Duration longest = state_.traits.has_java_clients ? std::max(java_call_time, times_.request)
                                                          : times_.request * requests_of_a_call;
  return after(env_.clock.now(), longest);
}

Time Member::sample_end_of(const Range<Duration>& time) {
  return after(env_.clock.now(), state_.within_workload(pauses_.between(time.low, time.high)));
}

void Member::rest(const Range<Duration>& time) {
  if (!state_.rest_until(life_.node, sample_end_of(time))) cancelled_ = true;
}

void Member::spend(const Range<Duration>& time) {
  if (!state_.stopping && !sleep_until(sample_end_of(time))) cancelled_ = true;
}

bool Member::can_pay() const {
  if (!state_.stopping) return false;
  const client::Offsets& expected = state_.groups.required.at(spec_.name);
  return std::ranges::any_of(consumer_->positions(), [&](const auto& position) {
    const auto found = expected.find(position.first);
    return found != expected.end() && position.second >= found->second;
  });
}

void Member::record_poll(std::span<const client::ConsumerRecord> records,
                         std::int32_t in_generation) {
  const checkers::OperationId poll = state_.recorder.invoke_poll(process_, state_.now());
  state_.recorder.set_group(poll, spec_.name, in_generation);
  state_.complete_poll(poll, state_.polled(records));
  if (reads_committed()) state_.recorder.set_read_committed(poll);
}

BegunCommit Member::begin_commit() {
  const client::Offsets offsets = consumer_->positions();
  std::vector<checkers::LogRecord> records;
  for (const auto& [partition, offset] : offsets)
    records.push_back({state_.history_partition(partition), offset});
  const checkers::OperationId commit =
      state_.recorder.invoke_positioning(OperationKind::commit, process_, state_.now(), records);
  state_.recorder.set_group(commit, spec_.name, generation());
  return {.operation = commit,
          .group = spec_.name,
          .offsets = offsets,
          .after_healing = state_.stopping};
}

client::ClientResult<client::Offsets> Member::fetch_offsets(
    const client::PartitionSet& partitions) {
  auto offsets = record_offset_fetch(state_, process_, spec_.name, partitions, [&] {
    return consumer_->committed(partitions, after(env_.clock.now(), times_.request));
  });
  if (!offsets) note(offsets.error());
  return offsets;
}

client::ClientResult<client::Positions> Member::find_positions(
    const client::PartitionSet& partitions) {
  client::Offsets offsets = TRY(fetch_offsets(partitions));
  client::Positions positions;
  for (const TopicPartition& partition : partitions) {
    // A new group begins at the log start, so that it must consume every record. `reset` applies
    // if a group has lost its offsets, and to a partition that was added while the group ran.
    const bool resets = !offsets.contains(partition) &&
                        (state_.groups.has_committed(spec_.name, partition) ||
                         partition.partition >= state_.topics[partition.topic].first_partitions);
    const bool jumps = resets && reset_of(state_.scenario, spec_) == StartAt::latest;
    positions[partition] =
        jumps ? client::Position::latest() : client::Position::offset(offsets[partition]);
  }
  state_.record_positioning(OperationKind::seek, process_, state_.listed(partitions, offsets));
  return positions;
}

// A member continues at the log start if its position was deleted, and skips unreadable records.
// The member never seeks backwards, because a deposed leader also reports a position past its own
// log end as out of range.
void Member::recover(const client::PartitionError& failed) {
  state_.check_error(life_.node, failed.error);
  // The broker will repair the batch.
  if (failed.error.code == ErrorCode::corrupt_message && state_.spec.spare_last_copy) return;
  std::int64_t next = failed.position + 1;
  if (failed.error.code != ErrorCode::corrupt_message) {
    const auto starts = consumer_->reader().beginning_offsets({failed.partition}, deadline());
    if (!starts) return;
    // A seek to the same position makes the consumer accept a log that has lost records.
    const bool may_be_truncated =
        !state_.traits.has_watched_logs && failed.error.code == ErrorCode::offset_out_of_range;
    if (starts->at(failed.partition) <= failed.position && !may_be_truncated) return;
    next = std::max(starts->at(failed.partition), failed.position);
  }
  state_.record_positioning(OperationKind::seek, process_,
                            state_.positions_in(failed.partition, next));
  consumer_->reader().seek(failed.partition, client::Position::offset(next));
}

// A broker that refuses a position which it must still have does not excuse what the member skips.
void Member::record_reset(const TopicPartition& partition, std::int64_t from, std::int64_t to) {
  if (to <= from || (from >= 0 && !state_.may_be_deleted(partition, from))) return;
  state_.groups.note_reset({.group = spec_.name,
                            .process = process_,
                            .partition = state_.history_partition(partition),
                            .from = from < 0 ? checkers::no_offset : from,
                            .to = to,
                            .at = state_.since_begin()});
}

// The time in which a member works through a backlog at the harness's pace is no stall.
void Member::note_catching_up(const std::vector<client::ConsumerRecord>& records, Time since) {
  bool is_new = false;
  for (const client::ConsumerRecord& record : records)
    is_new |= state_.groups.note_late_record(spec_.name, record.partition, record.offset);
  if (is_new) state_.groups.note_catching_up(since, state_.now());
}

std::string Member::note(const client::ClientResult<>& result) {
  if (result) return {};
  const client::ClientError& error = result.error();
  if (refuses_admission(error.code)) life_.refusal = to_string(error);
  state_.check_coordinator_error(life_.node, error);
  std::string text = to_string(error);
  state_.groups.note_error(spec_.name, text);
  return text;
}

void Member::record_subscription(const std::vector<std::string>& topics) {
  std::vector<checkers::LogRecord> listed;
  if (!topics.empty()) {
    const std::vector<TopicPartition>& partitions = state_.partitions_of(topics);
    listed = state_.listed({partitions.begin(), partitions.end()});
  }
  state_.recorder.set_group(state_.record_positioning(OperationKind::subscribe, process_, listed),
                            spec_.name);
}

void Member::record_rebalance(const client::PartitionSet& owned, std::int32_t new_generation) {
  const checkers::OperationId rebalance =
      state_.recorder.invoke_listing(OperationKind::rebalance, process_, state_.now());
  state_.recorder.set_group(rebalance, spec_.name, new_generation);
  state_.recorder.complete_listing(rebalance, state_.now(), Outcome::ok, state_.listed(owned));
}

void Member::record_owned() {
  record_rebalance(consumer_->owned(), generation());
  if (changes_) changes_->note_owned(consumer_->owned());
  if (!state_.stopping && !consumer_->owned().empty()) ++life_.assignments;
}

}  // namespace faultline::harness
