#include "flock.h"

#include "base/sequence.h"

namespace faultline::group {
namespace {

using PartitionSet = std::set<TopicPartition>;
using ListedTopics = std::vector<protocol::ConsumerProtocolTopic>;

std::string text_of(const PartitionSet& partitions) {
  std::string text;
  for (const TopicPartition& one : partitions) text += " " + to_string(one);
  return text;
}

ListedTopics listed(const PartitionSet& partitions) {
  ListedTopics topics;
  for (const auto& [name, index] : partitions) {
    if (topics.empty() || topics.back().topic != name) topics.push_back({name, {}});
    topics.back().partitions.push_back(index);
  }
  return topics;
}

PartitionSet set_of(const ListedTopics& topics) {
  PartitionSet partitions;
  for (const auto& [name, indexes] : topics) {
    for (const int index : indexes) partitions.insert({name, index});
  }
  return partitions;
}

}  // namespace

Flock::Flock(std::uint64_t seed) : is_cooperative_(seed % 2 == 0), members_(1 + seed / 2 % 4) {
  random = RandomStream(seed);
  config.group_consumer_session_timeout_ms = 10'000;
  config.offsets_retention_check_interval_ms = 1000;
  if (seed % 3 == 0) config.offsets_retention_minutes = 0;
  add_partitions("u", 2);
  fail_over();
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if (random.chance({1, 2})) members_[i].instance = "i" + std::to_string(i);
  }
}

void Flock::disturb() {
  Member& one = members_[random.below(members_.size())];
  switch (random.below(24)) {
    case 0: return one.runs ? stop(one) : start(one);
    case 1:
      if (one.runs) stop(one);
      return start(one);
    case 2: return resubscribe(one);
    case 3: return wait(random.between(0s, random.chance({1, 6}) ? 12s : 2s));
    case 4: return grow_topic();
    case 5: return random.chance({1, 3}) ? replace_coordinator() : compact();
    case 6: return send_commit(one);
    case 7: return deliver_commit();
    case 8: return transact();
    case 9: return commit_in_part();
    default: act(one, /*may_fail=*/true);
  }
}

void Flock::settle() {
  tell("quiet");
  for (int second = 0; second < 45; ++second) {
    for (Member& one : members_) {
      act(one, /*may_fail=*/false);
      act(one, /*may_fail=*/false);
    }
    pass(1s);
  }

  Owned wanted;
  Owned owned;
  for (const Member& one : members_) {
    if (!one.runs) continue;
    promise(std::ranges::includes(wanted_by(one), one.owned), "a member owns only its own topics");
    wanted.merge(wanted_by(one));
    owned.insert(one.owned.begin(), one.owned.end());
  }
  promise(std::ranges::includes(owned, wanted), "each subscribed partition has an owner");
}

void Flock::promise(bool is_kept, std::string_view what) const {
  if (!is_kept) FAIL(timeline_ << "The broken promise: " << what);
}

Names Flock::some_topics() {
  return std::array<Names, 3>{{{"t"}, {"u"}, {"t", "u"}}}[random.below(3)];
}

Flock::Owned Flock::partitions_of(const Names& topics) const {
  Owned all;
  for (const std::string& name : topics) {
    for (const auto& one : image.topic(name)->partitions) all.insert({name, one.partition});
  }
  return all;
}

Flock::Owned Flock::wanted_by(const Member& one) const {
  return partitions_of(one.pattern.empty() ? one.topics : Names{"t", "u"});
}

bool Flock::is_member(const Member& one) const {
  const auto group = machine->groups().find("g");
  if (!one.runs || group == machine->groups().end()) return false;
  const auto has_it = [&](const auto& kind) {
    return kind && std::ranges::any_of(kind->members(),
                                       [&](const auto& entry) { return entry.first == one.id; });
  };
  return has_it(group->second.classic) || has_it(group->second.consumer);
}

bool Flock::has_other_owner(const std::string& id, const TopicPartition& partition) const {
  return std::ranges::any_of(members_, [&](const Member& other) {
    return other.id != id && other.owned.contains(partition) && is_member(other);
  });
}

void Flock::own(Member& one, Owned owned) {
  one.owned = std::move(owned);
  tell(one.id + " in " + std::to_string(one.epoch) + " owns" + text_of(one.owned));
  for (const TopicPartition& partition : one.owned)
    promise(!is_member(one) || !has_other_owner(one.id, partition), "a partition has one owner");
}

void Flock::start(Member& one) {
  // A classic group does not look at the subscription of a static member that returns.
  const bool keeps_topics = one.instance && (one.is_classic || !state().starts_with("consumer"));
  one = {.instance = one.instance,
         .runs = true,
         .is_classic = random.chance({1, 2}),
         .topics = keeps_topics ? one.topics : some_topics()};
  if (!one.is_classic) one.id = "m" + std::to_string(++started_);
  tell("start " + one.id + " " + one.instance.value_or("") + (one.is_classic ? " classic" : "") +
       text_of(wanted_by(one)));
}

void Flock::stop(Member& one) {
  const bool says_so = random.chance({2, 3});
  tell((says_so ? "stop " : "kill ") + one.id);
  if (says_so && !one.is_classic)
    Consumer(one.id, one.instance).leave(*this, one.instance ? away_epoch : leaving_epoch);
  if (says_so && one.is_classic && !one.instance) leave(one.id);
  one.runs = false;
  one.owned.clear();
}

void Flock::resubscribe(Member& one) {
  if (!one.runs || (one.is_classic && one.instance)) return;
  if (!one.is_classic && random.chance({1, 2})) {
    one.pattern = one.pattern.empty() ? "[tu]" : "";
  } else {
    one.topics = some_topics();
  }
  one.has_news = true;
  tell(one.id + " subscribes to " + one.pattern + text_of(partitions_of(one.topics)));
}

void Flock::grow_topic() {
  if (!random.chance({1, 4})) return;
  add_partitions(random.chance({1, 2}) ? "t" : "u", 1);
  has_new_partitions_ = true;
  tell("a partition is added");
}

void Flock::replace_coordinator() {
  tell("failover");
  for (Member& one : members_) {
    if (one.phase == Member::joining || one.phase == Member::syncing) one.phase = Member::out;
  }
  fail_over();
}

void Flock::act(Member& one, bool may_fail) {
  if (one.runs) one.is_classic ? act_classic(one) : act_modern(one, may_fail);
}

void Flock::act_modern(Member& one, bool may_fail) {
  if (one.told && (!may_fail || random.chance({1, 2}))) own(one, *std::exchange(one.told, {}));
  Beat request;
  request.group_id = "g";
  request.member_id = one.id;
  request.member_epoch = one.epoch;
  request.instance_id = one.instance;
  request.rebalance_timeout_ms = one.sends_all ? 20'000 : -1;
  if (one.sends_all || one.has_news) {
    request.subscribed_topic_names = one.topics;
    request.subscribed_topic_regex = one.pattern;
  }
  if (one.sends_all || one.owned != one.reported) {
    request.topic_partitions.emplace();
    for (const auto& [name, indexes] : listed(one.owned))
      request.topic_partitions->push_back({image.topic(name)->id, indexes});
  }

  const auto response = beat(request);
  one.reported = one.owned;
  one.has_news = false;
  const bool is_refused = response.error_code != ErrorCode::none;
  if (is_refused) {
    tell(one.id + " gets " + std::string(to_string(response.error_code)));
    one.epoch = joining_epoch;
    one.owned.clear();
    one.told.reset();
  }
  const bool is_lost = !is_refused && may_fail && random.chance({1, 8});
  one.sends_all = is_refused || is_lost;
  if (one.sends_all) return;

  one.epoch = response.member_epoch;
  if (!response.assignment) return;
  one.told.emplace();
  for (const auto& [id, indexes] : response.assignment->topic_partitions) {
    for (const int index : indexes) one.told->insert({image.topic(id)->name, index});
  }
  promise(std::ranges::includes(wanted_by(one), *one.told),
          "a member is assigned no topic that it has left (KAFKA-19431)");
}

void Flock::act_classic(Member& one) {
  if (one.phase == Member::stable) {
    const ErrorCode error = heartbeat(one.id, one.epoch, one.instance);
    if (error != ErrorCode::none) return refused(one, error);
    if (one.has_news || (one.leads && has_new_partitions_)) one.phase = Member::out;
  } else if (one.phase == Member::out) {
    if (!is_cooperative_) one.owned.clear();
    const Blob wish =
        protocol::encode_subscription({3, one.topics, {}, listed(one.owned), one.epoch, {}});
    one.request =
        join({"g", 10'000, 20'000, one.id, one.instance, "consumer", {{"own", wish}}, {}}, 9);
    one.phase = Member::joining;
    one.has_news = false;
    tell(one.id + " joins with" + text_of(one.owned));
  } else if (!waits(one.request)) {
    one.phase == Member::joining ? take_join(one) : take_sync(one);
  }
}

void Flock::refused(Member& one, ErrorCode error) {
  tell(one.id + " gets " + std::string(to_string(error)));
  one.phase = Member::out;
  if (error == ErrorCode::rebalance_in_progress) return;
  one.owned.clear();
  one.epoch = -1;
  if (error != ErrorCode::illegal_generation) one.id.clear();
}

void Flock::take_join(Member& one) {
  const auto response = joined(one.request);
  if (response.error_code != ErrorCode::none) {
    refused(one, response.error_code);
    if (response.error_code == ErrorCode::member_id_required) one.id = response.member_id;
    return;
  }

  one.id = response.member_id;
  one.epoch = response.generation_id;
  one.leads = response.leader == one.id;
  tell(one.id + " has joined " + std::to_string(one.epoch) + (one.leads ? " as leader" : ""));
  protocol::SyncGroupRequest request{"g", one.epoch, one.id, one.instance, {}, {}, {}};
  if (one.leads && !response.skip_assignment) assign(response, request);
  one.request = machine->deferred().open();
  step([&](Step& taken) { machine->sync(taken, request, one.request); });
  one.phase = Member::syncing;
}

// Round robin. A partition that another member still owns is left out, as in KIP-429.
void Flock::assign(const protocol::JoinGroupResponse& response,
                   protocol::SyncGroupRequest& request) {
  std::map<TopicPartition, Names> willing;
  std::multimap<TopicPartition, std::string> owners;
  std::map<std::string, Owned> shares;
  for (const auto& member : response.members) {
    const auto wish = protocol::decode_subscription(member.metadata).value();
    for (const TopicPartition& one : partitions_of(wish.topics))
      willing[one].push_back(member.member_id);
    for (const TopicPartition& one : set_of(wish.owned_partitions))
      owners.emplace(one, member.member_id);
    shares.try_emplace(member.member_id);
  }

  for (const auto& [partition, ids] : willing) {
    const std::string& id = ids[static_cast<std::size_t>(partition.partition) % ids.size()];
    const auto [first, last] = owners.equal_range(partition);
    if (std::all_of(first, last, [&](const auto& owner) { return owner.second == id; }))
      shares[id].insert(partition);
  }
  for (const auto& [id, share] : shares)
    request.assignments.push_back({id, protocol::encode_assignment({3, listed(share), {}})});
  has_new_partitions_ = false;
}

void Flock::take_sync(Member& one) {
  const auto response = synced(one.request);
  if (response.error_code != ErrorCode::none) return refused(one, response.error_code);
  const auto assignment = protocol::decode_assignment(response.assignment);
  const Owned given = assignment ? set_of(assignment->assigned_partitions) : Owned();
  // A cooperative member that has to give a partition up joins again.
  one.phase = std::ranges::includes(given, one.owned) ? Member::stable : Member::out;
  own(one, given);
}

// Offsets expire only while time passes. Nobody knows what the members of a classic group will
// subscribe to after its rebalance (KIP-211).
void Flock::wait(Duration time) {
  const auto is_rebalancing = [this] {
    return state().starts_with("classic") && state().ends_with("Rebalance");
  };
  const bool was_rebalancing = is_rebalancing();
  const int generation = was_rebalancing ? machine->groups().at("g").classic->generation() : 0;
  Owned committed = partitions_of({"t", "u"});
  std::erase_if(committed, [this](const TopicPartition& one) { return offset(one) < 0; });

  pass(time);
  const bool is_same_rebalance = was_rebalancing && is_rebalancing() &&
                                 machine->groups().at("g").classic->generation() == generation;
  for (const TopicPartition& partition : committed)
    promise(!is_same_rebalance || offset(partition) >= 0, "no offset expires during a rebalance");
}

// One request has an offset that is accepted, and one with too much metadata.
void Flock::commit_in_part() {
  const Member& one = members_[random.below(members_.size())];
  const TopicPartition refused{"u", 1};
  const std::int64_t before = offset(refused, /*require_stable=*/true);
  const std::string too_long(static_cast<std::size_t>(config.offset_metadata_max_bytes) + 1, 'x');
  const protocol::OffsetCommitRequest request{
      "g", one.epoch, one.id, {}, -1, {{"u", {{0, ++last_offset_, 7, ""}, {1, 1, 7, too_long}}}}};
  step([&](Step& taken) { return machine->commit(taken, request, 9); });
  promise(offset(refused, /*require_stable=*/true) == before, "a refused offset changes nothing");
}

void Flock::send_commit(const Member& one) {
  if (one.owned.empty()) return;
  const auto partition = std::next(one.owned.begin(), random.between(0, std::ssize(one.owned) - 1));
  late_.push_back({one.id, one.epoch, *partition});
}

void Flock::deliver_commit() {
  if (late_.empty()) return;
  const LateCommit late = late_[random.below(late_.size())];
  if (commit({late.id, late.epoch}, ++last_offset_, late.partition) != ErrorCode::none) return;
  if (late.partition == TopicPartition{"t", 0}) pending_.reset();

  const bool is_old = std::ranges::any_of(members_, [&](const Member& one) {
    return one.id == late.id && one.epoch > 0 && wrapping_precedes(late.epoch, one.epoch);
  });
  promise(!is_old || !has_other_owner(late.id, late.partition),
          "a commit from before a rebalance does not reach a partition with another owner");
}

void Flock::transact() {
  if (!std::exchange(in_transaction_, !in_transaction_)) {
    if (commit({.producer_id = 1}, ++last_offset_) == ErrorCode::none) pending_ = last_offset_;
    return;
  }
  end_transaction(1, true);
  promise(!pending_ || offset() == *pending_, "the offset of a committed transaction is served");
  pending_.reset();
}

}  // namespace faultline::group
