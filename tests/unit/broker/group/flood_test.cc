// Tests how much one client can make a coordinator write, and how much of the groups' shared space
// the client can take.
#include <functional>

#include "rig.h"

namespace faultline::group {
namespace {

struct FloodedRig : Rig {
  std::size_t bytes_written_by(const std::function<void()>& request) {
    log.clear();
    request();
    std::size_t bytes = 0;
    for (const Logged& logged : log)
      bytes += logged.record.key.size() + (logged.record.value ? logged.record.value->size() : 0);
    return bytes;
  }

  static Names long_names(std::size_t count) {
    Names names;
    while (names.size() < count)
      names.push_back(std::to_string(names.size()) + std::string(240, 'n'));
    return names;
  }
};

constexpr std::size_t mebibyte = 1 << 20;

}  // namespace

TEST_CASE_METHOD(
    FloodedRig,
    "flood: a classic group that a static member's return writes again has a mebibyte at most") {
  const auto [a, b] = classic_pair("one", "two");
  CHECK(joined(join(join_request(a, "one", long_names(4400)))).error_code ==
        ErrorCode::group_max_size_reached);
  const auto rebalance = [&, leader = a, other = b](int generation, std::size_t partitions) {
    join(join_request(leader, "one", long_names(2000)));
    join(join_request(other, "two"));
    return synced(sync(leader, generation, {{leader, std::vector<int>(partitions)}})).error_code;
  };
  CHECK(rebalance(3, 150'000) == ErrorCode::group_max_size_reached);
  CHECK(rebalance(4, 100'000) == ErrorCode::none);
  const std::size_t written = bytes_written_by([&] { join(join_request("", "two")); });
  CHECK(written > mebibyte / 2);
  CHECK(written <= mebibyte);

  config.topic_defaults.max_message_bytes = 2 * mebibyte;
  CHECK(waits(join(join_request(a, "one", long_names(4400)))));
}

TEST_CASE_METHOD(FloodedRig,
                 "flood: a member or a pattern whose record would exceed a mebibyte is refused") {
  CHECK(Consumer("a", {}, long_names(4000)).beat(*this) == ErrorCode::none);
  CHECK(Consumer("b", {}, long_names(4400)).beat(*this) == ErrorCode::group_max_size_reached);

  for (const std::string& name : long_names(4400)) add_partitions(name, 0);
  Consumer c("c");
  c.request.subscribed_topic_regex = ".*";
  const auto beat_for_long = [&] {
    for (int beats = 0; beats < 100; ++beats) c.beat(*this);
  };
  CHECK(bytes_written_by(beat_for_long) < mebibyte / 8);
}

TEST_CASE_METHOD(
    FloodedRig,
    "flood: a heartbeat that changes all targets cannot write a long id for each of many members") {
  add_partitions("wide", 200);
  int admitted = 0;
  for (int i = 0; i < 100; ++i) {
    if (Consumer(std::to_string(i) + std::string(30'000, 'm'), {}, {"wide"}).beat(*this) ==
        ErrorCode::none)
      ++admitted;
  }
  CHECK(admitted == 17);
  const std::size_t written =
      bytes_written_by([&] { Consumer("short", {}, {"wide"}).beat(*this); });
  CHECK(written > mebibyte / 4);
  CHECK(written <= mebibyte);
}

TEST_CASE_METHOD(FloodedRig,
                 "flood: a group is not converted to the other protocol if that would write more "
                 "than a mebibyte") {
  const auto join_large = [&] { return joined(join(join_request("", {}, long_names(1300)))); };
  SECTION("to KIP-848") {
    const std::string id = joined(join(join_request("", {}, long_names(3000)))).member_id;
    share(sync(id, 1, {{id, {0}}}));
    CHECK(Consumer("new").beat(*this) == ErrorCode::group_id_not_found);
    CHECK(state() == "classic Stable");
  }
  SECTION("to classic") {
    Consumer last("last");
    last.beat(*this);
    for (int i = 0; i < 4; ++i) CHECK(join_large().error_code == ErrorCode::none);
    CHECK(bytes_written_by([&] { last.leave(*this); }) < 1000);
    CHECK(state().starts_with("consumer"));
  }
}

TEST_CASE_METHOD(
    FloodedRig,
    "flood: large groups leave space for ordinary ones, also under the next coordinator") {
  memory.bytes_max = 16 * mebibyte;
  std::function<ErrorCode(const std::string&)> make;
  SECTION("offsets") {
    make = [&](const std::string& id) { return commit({.group = id}); };
  }
  SECTION("members of KIP-848") {
    make = [&](const std::string& id) {
      Consumer member("m");
      member.request.group_id = id;
      return member.beat(*this);
    };
  }
  SECTION("classic members") {
    make = [&](const std::string& id) {
      auto request = join_request();
      request.group_id = id.substr(0, 8);
      request.protocol_type = id;
      return joined(join(request)).error_code;
    };
  }
  int refused = 0;
  for (int i = 0; i < 300; ++i)
    refused += make(std::to_string(i) + std::string(32'000, 'g')) == ErrorCode::none ? 0 : 1;
  CHECK(refused > 100);
  CHECK(memory.bytes_used < memory.bytes_max / 8 * 5);
  machine.reset();
  machine = std::make_unique<GroupMachine>(config, memory);
  for (const Logged& logged : log)
    machine->replay({logged.record.key, logged.record.value}).value();
  step([&](Step& taken) { machine->loaded(taken); });
  const auto [a, b] = classic_pair();
  CHECK(commit({a, 2}) == ErrorCode::none);
}

TEST_CASE_METHOD(Rig,
                 "flood: a shared pattern cannot make the assignor visit over a million names") {
  const int members = GENERATE(2, 251);
  std::vector<Record> records{{{"g", RecordType::group_epoch}, GroupEpochValue{1}},
                              {{"g", RecordType::pattern, "t"}, PatternValue{Names(4000, "t")}}};
  MemberValue member;
  member.pattern = "t";
  for (int i = 0; i < members; ++i) {
    member.topics = {std::to_string(i)};
    records.push_back({{"g", RecordType::member, std::to_string(i)}, member});
  }
  load_with(records);
  CHECK(Consumer("new").beat(*this) ==
        (members == 2 ? ErrorCode::none : ErrorCode::group_max_size_reached));
}

}  // namespace faultline::group
