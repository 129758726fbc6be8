// Share groups at their coordinator. The properties compare it with models that keep one entry for
// each offset or member. harness/systems/kafka/scripts/share-groups.script has the error codes.
#include <set>

#include "broker/coordinator/group/share/share_ranges.h"
#include "rig.h"

namespace faultline::group {
namespace {

struct ShareRig : Rig {
  using Write = ShareStates::Write;

  ShareRig() { config.group_share_assignment_interval_ms = 0; }

  protocol::ShareGroupHeartbeatResponse member(const std::string& id, int epoch = 0,
                                               const Names& topics = {"t"}) {
    protocol::ShareGroupHeartbeatRequest request{"g", id, epoch};
    if (epoch == 0) request.subscribed_topic_names = topics;
    const auto response =
        step([&](Step& taken) { return machine->share_heartbeat(taken, request, {}); });
    if (response) return *response;
    return {.error_code = response.error().code};
  }
  auto read(int leader_epoch, int partition = 0) {
    const protocol::ReadShareGroupStateRequest request{"g", {{id(), {{partition, leader_epoch}}}}};
    return step([&](Step& taken) { return machine->share_state(taken, request); })
        .results.at(0)
        .partitions.at(0);
  }
  ErrorCode write(const Write& written) {
    const protocol::WriteShareGroupStateRequest request{"g", {{id(), {written}}}};
    return step([&](Step& taken) { return machine->share_state(taken, request); })
        .results.at(0)
        .partitions.at(0)
        .error_code;
  }
  void reset(std::int64_t start) {
    const protocol::AlterShareGroupOffsetsRequest request{"g", {{"t", {{0, start}}}}};
    REQUIRE(step([&](Step& taken) { return machine->change(taken, request); }).has_value());
  }
  Uuid id() const { return image.topic("t")->id; }
  const ShareGroup& group() const { return *machine->groups().at("g").share; }
};

ShareRanges random_ranges(RandomStream& random) {
  ShareRanges ranges;
  for (std::int64_t at = random.between(0, 20); at < 30; at += random.between(1, 9)) {
    const std::int64_t first = at;
    at += random.between(0, 5);
    const std::int8_t state = std::array<std::int8_t, 6>{0, 0, 0, 2, 3, 4}[random.below(6)];
    ranges.push_back({first, at, state, static_cast<std::int16_t>(random.below(3))});
  }
  return ranges;
}

struct StoredModel {
  std::int64_t start = 0;
  std::map<std::int64_t, std::pair<int, int>> records = {};  // The state and the count.

  bool operator==(const StoredModel&) const = default;

  void apply(std::int64_t new_start, const ShareRanges& ranges) {
    start = std::max(start, new_start);
    for (const auto& [first, last, state, count] : ranges) {
      for (std::int64_t offset = first; offset <= last; ++offset) {
        auto& [old_state, old_count] = records[offset];
        if (old_state == 0 || (old_state == 3 && state != 0)) old_state = int{state};
        old_count = std::max<int>(old_count, count);
      }
    }
    records.erase(records.begin(), records.lower_bound(start));
  }

  void require_equal(const ShareStateValue& stored) const {
    StoredModel found;
    found.apply(0, stored.ranges);
    found.start = stored.start_offset;
    REQUIRE(found == *this);
    REQUIRE(are_well_formed(stored.ranges));
    REQUIRE(finished_count(stored.ranges) == std::ranges::count_if(records, [](const auto& one) {
              return one.second.first == 2 || one.second.first == 4;
            }));
  }
};

}  // namespace

TEST_CASE("share state: late writes undo nothing, and those of an old leader or state are fenced") {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    CAPTURE(seed);
    ShareRig rig;
    RandomStream random(seed);
    rig.reset(0);
    StoredModel model;
    int life = 0;
    int leader = 0;
    std::vector<std::pair<int, ShareRig::Write>> sent;
    for (int turn = 0; turn < 80; ++turn) {
      const std::uint64_t action = random.below(16);
      if (action < 2) {
        if (action == 0) REQUIRE(rig.delete_group() == ErrorCode::none);
        if (action == 0) leader = 0;
        model = {random.between(0, 5)};
        rig.reset(model.start);
        ++life;
      } else if (action == 2) {
        rig.compact();
        rig.fail_over();
      } else if (action < 8 || sent.empty()) {
        REQUIRE(rig.read(leader - 1).error_code == ErrorCode::fenced_leader_epoch);
        leader += int{action == 3};
        const std::int64_t start = model.start + random.between(0, 3);
        sent.push_back(
            {life, {0, rig.read(leader).state_epoch, leader, start, -1, random_ranges(random)}});
      } else {
        const auto& [its_life, write] =
            sent[sent.size() - 1 - random.below(std::min<std::size_t>(sent.size(), 4))];
        ErrorCode expected = its_life == life ? ErrorCode::none : ErrorCode::fenced_state_epoch;
        if (write.leader_epoch < leader) expected = ErrorCode::fenced_leader_epoch;
        REQUIRE(rig.write(write) == expected);
        if (expected == ErrorCode::none) model.apply(write.start_offset, write.state_batches);
      }
      model.require_equal(*rig.group().states().find({rig.id(), 0}));
    }
    rig.delete_group();
    CHECK(rig.memory.bytes_used == 0);
    CHECK(rig.checked_replay()->durable_state().empty());
  }
}

TEST_CASE_METHOD(ShareRig, "share state: a write is checked, merged and bounded") {
  member("a");
  const int epoch = read(0).state_epoch;
  const auto store = [&](std::int64_t start, const ShareRanges& ranges) {
    return write({0, epoch, 0, start, -1, ranges});
  };
  CHECK(store(-1, {{0, 0, 2, 1}}) == ErrorCode::invalid_request);
  for (const ShareRanges& wrong : std::vector<ShareRanges>{{{0, 0, 1, 1}},
                                                           {{1, 0, 2, 1}},
                                                           {{0, 0, 2, -1}},
                                                           {{0, INT64_MAX, 2, 1}},
                                                           {{0, 1, 2, 1}, {1, 2, 2, 1}}})
    CHECK(store(0, wrong) == ErrorCode::invalid_request);

  ShareRanges many;
  for (std::int64_t at = 0; many.size() <= share_ranges_max; at += 2)
    many.push_back({at, at, 2, 1});
  CHECK(store(0, many) == ErrorCode::group_max_size_reached);
  memory.bytes_max = 0;
  many.resize(100);
  CHECK(store(0, many) == ErrorCode::group_max_size_reached);
  CHECK(store(0, {{1, 5, 2, 1}, {6, INT64_MAX - 1, 2, 1}}) == ErrorCode::none);
  CHECK(read(0).state_batches == ShareRanges{{1, INT64_MAX - 1, 2, 1}});

  const std::size_t records = log.size();
  pass(1s);
  CHECK(store(0, {{3, 4, 0, 1}}) == ErrorCode::none);
  CHECK(log.size() == records);
}

TEST_CASE_METHOD(ShareRig, "share state: the metadata fence a leader before its successor reads") {
  member("a");
  metadata::PartitionRecord moved = *image.partition(id(), 0);
  ++moved.leader_epoch;
  ++moved.partition_epoch;
  image.apply(moved).value();
  CHECK(read(0).error_code == ErrorCode::fenced_leader_epoch);
}

TEST_CASE_METHOD(ShareRig, "share state: it outlives the members, but not its topic") {
  const int epoch = member("a").member_epoch;
  add_partitions("t", 1);
  member("a", epoch);
  pass(8 * 24h);
  CHECK(state() == "share Empty");
  CHECK(read(0, 3).start_offset == no_start_offset);
  CHECK(read(0, 4).start_offset == 0);  // KAFKA-20742

  delete_topic("t");
  pass(1s);
  CHECK(group().states().entries().empty());
  add_partitions("t", 5);
  CHECK(read(0).error_code == ErrorCode::unknown_topic_or_partition);
  member("a");
  CHECK(read(0, 4).start_offset == no_start_offset);

  image = {};  // As if the metadata were restored from an old backup.
  pass(6 * 24h);
  CHECK(group().states().entries().size() == 5);
  pass(2 * 24h);
  CHECK(group().states().entries().empty());
}

TEST_CASE_METHOD(ShareRig, "share state: a topic that is made again under a member starts at 0") {
  const int epoch = member("a").member_epoch;
  delete_topic("t");
  add_partitions("t", 1);
  pass(2s);
  member("a", epoch);
  CHECK(read(0).start_offset == 0);
}

TEST_CASE_METHOD(ShareRig, "share group: the interval and the limits hold") {
  memory.bytes_max = 1000;
  CHECK(member("a").error_code == ErrorCode::group_max_size_reached);
  CHECK(state() == "none");
  CHECK(log.empty());

  memory.bytes_max = 1 << 20;
  config.group_share_max_size = 2;
  config.group_share_assignment_interval_ms = 1000;
  member("a");
  pass(999ms);
  CHECK(member("b").assignment.value().topic_partitions.empty());
  CHECK(member("c").error_code == ErrorCode::group_max_size_reached);
  pass(1ms);
  CHECK(partitions_in(member("b", 2).assignment.value().topic_partitions).size() == 2);
  CHECK(member("b", 0, {"other"}).assignment.value().topic_partitions.empty());

  add_partitions("wide", 1000);
  CHECK(member("b", 0, {"wide"}).error_code == ErrorCode::group_max_size_reached);
  fail_over();
}

TEST_CASE_METHOD(ShareRig, "share group: it goes on working when its budget is used up") {
  memory.bytes_max = 1 << 20;
  add_partitions("wide", 1000);
  CHECK(member("a", 0, {"wide"}).error_code == ErrorCode::group_max_size_reached);
  CHECK(state() == "none");

  const auto count_of = [&](const std::string& name) {
    return partitions_in(member(name).assignment.value().topic_partitions).size();
  };
  member("a");
  add_partitions("t", 900);
  CHECK(count_of("b") == 2);
  memory.bytes_max = memory.bytes_used;
  member("a", -1);
  CHECK(count_of("b") == 4);

  ShareRanges ranges;
  for (std::int64_t at = 0; at < 80; at += 2) ranges.push_back({at, at, 2, 1});
  CHECK(write({0, read(0).state_epoch, 0, 0, -1, ranges}) == ErrorCode::none);
  memory.bytes_max = 16 << 20;
  CHECK(count_of("b") == 904);
  fail_over();
}

TEST_CASE_METHOD(ShareRig, "share group: a leftover record of an earlier group deletes no state") {
  log.push_back({encode({{"g", RecordType::classic_group}, ClassicValue()})});
  reset(7);
  fail_over();
  CHECK(read(0).start_offset == 7);
}

TEST_CASE("share group: members expire in time, and all their partitions have readers and state") {
  for (std::uint64_t seed = 0; seed < 10; ++seed) {
    CAPTURE(seed);
    ShareRig rig;
    RandomStream random(seed);
    rig.add_partitions("u", 1);
    rig.reset(0);
    struct Known {
      Names topics;
      int epoch = 0;
      Time heard = {};
      Partitions partitions = {};
    };
    std::map<std::string, Known> members;
    const auto beat = [&](const std::string& id) {
      Known& known = members.at(id);
      if (random.chance({1, 4})) rig.member(id, known.epoch, known.topics);  // A lost response.
      const auto response = rig.member(id, known.epoch, known.topics);
      REQUIRE(response.error_code == ErrorCode::none);
      REQUIRE(response.member_epoch >= known.epoch);
      known.epoch = response.member_epoch;
      known.heard = rig.now;
      if (response.assignment)
        known.partitions = partitions_in(response.assignment->topic_partitions);
      REQUIRE(known.partitions == rig.group().members().at(id).target);
      for (const auto& one : known.partitions) REQUIRE(rig.group().states().find(one) != nullptr);
      REQUIRE(rig.member(id, known.epoch + 1).error_code == ErrorCode::fenced_member_epoch);
    };

    for (int turn = 0; turn < 60; ++turn) {
      const std::string id = std::to_string(random.below(7));
      const std::uint64_t action = random.below(10);
      if (action == 0) {
        rig.compact();
        rig.fail_over();
        for (auto& [name, known] : members) known.heard = rig.now;
      } else if (action == 1) {
        rig.add_partitions("u", 1);
      } else if (action == 2) {
        REQUIRE((rig.member(id, -1).error_code == ErrorCode::none) == (members.erase(id) == 1));
      } else {
        if (action == 3 || !members.contains(id))
          members[id] = {std::array{Names{"t"}, Names{"u"}, Names{"t", "u"}}[random.below(3)]};
        beat(id);
      }
      rig.pass(random.between(0, 8) * 1s);
      std::erase_if(members, [&](const auto& one) { return one.second.heard + 45s <= rig.now; });
      REQUIRE(rig.group().members().size() == members.size());
    }

    std::set<TopicIdPartition> wanted, read;
    for (const auto& [id, known] : members) {
      beat(id);
      read.insert(known.partitions.begin(), known.partitions.end());
      for (const std::string& topic : known.topics) {
        for (const auto& one : rig.image.topic(topic)->partitions)
          wanted.insert({one.topic_id, one.partition});
      }
    }
    REQUIRE(read == wanted);
  }
}

TEST_CASE("share assignor: it is balanced for partitions and members, and keeps what is balanced") {
  RandomStream random(1);
  AssignmentProblem problem{{1, 1}, {{0, 1}}, {}};
  for (int round = 0; round < 500; ++round) {
    problem.partition_counts[0] = static_cast<std::uint32_t>(random.between(1, 6));
    problem.partition_counts[1] = static_cast<std::uint32_t>(random.between(0, 3));
    problem.members.resize(1 + random.below(14));
    std::swap(problem.members.front(), problem.members[random.below(problem.members.size())]);
    const std::size_t members = problem.members.size();
    const std::size_t partitions = problem.partition_counts[0] + problem.partition_counts[1];
    const std::size_t sharing = (members + partitions - 1) / partitions;
    REQUIRE(shared_slot_count(problem) == sharing * partitions);

    const std::vector<Share> shares = assign_shared(problem);
    std::map<NumberedPartition, std::set<std::size_t>> readers;
    for (std::size_t i = 0; i < members; ++i) {
      REQUIRE(shares[i].size() - sharing * partitions / members <= 1);
      for (const NumberedPartition& one : shares[i]) REQUIRE(readers[one].insert(i).second);
      problem.members[i].previous = shares[i];
    }
    REQUIRE(readers.size() == partitions);
    for (const auto& [partition, its] : readers) REQUIRE(its.size() == sharing);
    REQUIRE(assign_shared(problem) == shares);
  }
}

}  // namespace faultline::group
