// Tests the requests that a follower sends. The test acts as the leader.
#include <deque>
#include <set>

#include "broker/replica/replica_fetcher.h"
#include "lone_partition.h"

using namespace faultline;
using namespace faultline::testing;

namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;

struct FetcherRun {
  Env& env;
  Peers peers;
  CatchUpThrottle throttle{self, CatchUpThrottle::no_limit};
  ReplicaFetcher fetcher;
  TaskGroup tasks;

  FetcherRun(Env& environment, std::function<Result<FetchResponse>(const FetchRequest&)> response)
      : env(environment),
        peers{.fetch = [response = std::move(response)](BrokerId, const FetchRequest& request,
                                                        Time) { return response(request); },
              .read = {},
              .alter_partition = {}},
        fetcher(env, peers,
                {.self = self,
                 .wait_max = 100ms,
                 .timeout = 1s,
                 .bytes_max = 10 << 20,
                 .partition_bytes_max = 1 << 20},
                leader, throttle),
        tasks(env.tasks) {
    fetcher.set_broker_epoch(5);
  }
  void run(std::vector<LonePartition*> partitions, Duration time) {
    for (LonePartition* lone : partitions) fetcher.add(*lone->partition);
    tasks.spawn("fetcher", [this] { fetcher.run(); });
    wait(env, time);
    tasks.cancel();
    tasks.join();
    for (LonePartition* lone : partitions) lone->partition->retire();
  }
};

/// Returns the response of a leader that has one record for each partition, but has room only for
/// the partitions that `fits` accepts.
FetchResponse one_record_where(const FetchRequest& request,
                               const std::function<bool(std::int32_t)>& fits) {
  FetchResponse response;
  for (const FetchRequest::Topic& topic : request.topics) {
    auto& responses = response.responses.emplace_back();
    responses.topic_id = topic.topic_id;
    for (const auto& wanted : topic.partitions) {
      auto& reply = responses.partitions.emplace_back();
      reply.partition_index = wanted.partition;
      reply.high_watermark = 1000;
      if (!fits(wanted.partition)) continue;
      const Slice batch = batch_of("x");
      protocol::BatchView::parse(batch).value().stamp(wanted.fetch_offset, epoch);
      reply.records.append(batch);
    }
  }
  return response;
}

/// Acts as a leader that supports fetch sessions and has no records. It reports each partition only
/// in a session's first response.
Result<FetchResponse> nothing_new(Env& env, const FetchRequest& request) {
  TRY(sleep_until(after(env.clock.now(), 100ms)));
  FetchResponse response;
  if (request.session_epoch == 0)
    response = one_record_where(request, [](std::int32_t) { return false; });
  response.session_id = 7;
  return response;
}

}  // namespace

TEST_CASE(
    "fetcher: idle partitions are omitted, a role change removes them from the session, and a "
    "failure starts a new session") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition stays(env, {}, 0);
    LonePartition leaves(env, {}, 1);
    std::vector<FetchRequest> requests;
    FetcherRun fetching(env, [&](const FetchRequest& request) -> Result<FetchResponse> {
      requests.push_back(request);
      if (requests.size() == 3) leaves.partition->end_role();
      if (requests.size() == 5) return Error(Errc::timed_out);
      return nothing_new(env, request);
    });
    leaves.host.fetch_changed = [&](Partition& partition, BrokerId) {
      fetching.fetcher.look_at(partition);
    };
    fetching.run({&stays, &leaves}, 2s);
    REQUIRE(requests.size() > 6);
    CHECK(requests[1].topics.at(0).partitions.size() == 2);
    CHECK(requests[2].session_epoch == 2);
    CHECK(requests[2].topics.empty());
    CHECK(requests[3].forgotten_topics_data.at(0).partitions == std::vector<std::int32_t>{1});
    CHECK(requests[4].forgotten_topics_data.empty());
    CHECK(requests[5].session_id == 7);
    CHECK(requests[5].session_epoch == 0);
    CHECK(requests[5].topics.at(0).partitions.size() == 1);
  });
}

TEST_CASE(
    "fetcher: partitions that are not in use join a hundred at a time, and those that the leader "
    "refuses keep no others out") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    constexpr std::int32_t refused_below = 150;
    constexpr std::int32_t in_use = 250;
    std::deque<LonePartition> partitions;
    std::set<std::int32_t> served;
    std::size_t requests = 0;
    FetcherRun fetching(env, [&](const FetchRequest& request) -> Result<FetchResponse> {
      TRY(sleep_until(after(env.clock.now(), 300ms)));
      FetchResponse response = one_record_where(request, [](std::int32_t) { return false; });
      std::size_t newcomers = 0;
      for (auto& reply : response.responses.at(0).partitions) {
        const std::int32_t index = reply.partition_index;
        if (index != in_use && !served.contains(index)) ++newcomers;
        if (index < refused_below) reply.error_code = ErrorCode::not_leader_or_follower;
        if (index >= refused_below) served.insert(index);
      }
      CHECK(newcomers <= 100);
      CHECK(served.contains(in_use));
      if (++requests <= 2) CHECK(request.max_wait_ms == 0);
      return response;
    });
    for (std::int32_t index = 0; index <= in_use; ++index) {
      Partition& partition = *partitions.emplace_back(env, TopicConfig(), index).partition;
      fetching.fetcher.add(partition);
      fetching.fetcher.note_new_role(partition.id(), index == in_use);
    }
    fetching.run({}, 1s);
    CHECK(served.size() == in_use + 1 - refused_below);
    for (LonePartition& lone : partitions) lone.partition->retire();
  });
}

TEST_CASE("fetcher: on a slow network, the second request names all partitions that still wait") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    std::deque<LonePartition> partitions;
    std::vector<std::size_t> named;
    FetcherRun fetching(env, [&](const FetchRequest& request) -> Result<FetchResponse> {
      named.push_back(request.topics.at(0).partitions.size());
      TRY(sleep_until(after(env.clock.now(), 3s)));
      return one_record_where(request, [](std::int32_t) { return false; });
    });
    for (std::int32_t index = 0; index < 450; ++index) {
      Partition& partition = *partitions.emplace_back(env, TopicConfig(), index).partition;
      fetching.fetcher.add(partition);
      fetching.fetcher.note_new_role(partition.id(), false);
    }
    fetching.run({}, 4s);
    CHECK(named.at(0) == 100);
    CHECK(named.at(1) >= 350);
    for (LonePartition& lone : partitions) lone.partition->retire();
  });
}

TEST_CASE(
    "fetcher: on a slow network, the size limit shrinks until a response is timely, and then grows "
    "again") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition lone(env, {});
    std::int32_t fits = 1 << 20;
    std::vector<std::int32_t> asked;
    FetcherRun fetching(env, [&](const FetchRequest& request) -> Result<FetchResponse> {
      asked.push_back(request.max_bytes);
      static_cast<void>(sleep_until(after(env.clock.now(), 100ms)));
      if (request.max_bytes > fits) return Error(Errc::timed_out);
      fits = 10 << 20;
      return FetchResponse();
    });
    fetching.run({&lone}, 60s);
    const auto least = std::ranges::min_element(asked);
    CHECK(asked.front() == 10 << 20);
    CHECK(*least == (10 << 20) / 16);
    CHECK(std::ranges::is_sorted(asked.begin(), least, std::greater()));
    CHECK(std::ranges::is_sorted(least, asked.end()));
    CHECK(asked.back() == 10 << 20);
  });
}

TEST_CASE("fetcher: in-sync partitions come first, unless they filled the last response") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition late(env, {}, 0, {1});
    LonePartition in_sync(env, {}, 1);
    std::vector<std::int32_t> first;
    FetcherRun fetching(env, [&](const FetchRequest& request) {
      static_cast<void>(sleep_until(after(env.clock.now(), 100ms)));
      std::int32_t served = -1;
      FetchResponse response = one_record_where(request, [&](std::int32_t partition) {
        const bool fits = served < 0;
        if (fits) served = partition;
        return fits;
      });
      first.push_back(served);
      return Result<FetchResponse>(std::move(response));
    });
    fetching.run({&late, &in_sync}, 1s);
    REQUIRE(first.size() >= 4);
    first.resize(4);
    CHECK(first == std::vector<std::int32_t>{1, 0, 1, 0});
  });
}

TEST_CASE("fetcher: a partition whose batch fits only at the start of a response is not starved") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition before(env, {}, 0);
    LonePartition large(env, {}, 1);
    LonePartition behind(env, {}, 2);
    int served_large = 0;
    FetcherRun fetching(env, [&](const FetchRequest& request) {
      static_cast<void>(sleep_until(after(env.clock.now(), 100ms)));
      bool is_first = true;
      bool full = false;
      FetchResponse response = one_record_where(request, [&](std::int32_t partition) {
        full = full || (partition == 1 && !is_first);
        is_first = false;
        served_large += !full && partition == 1;
        return !full;
      });
      return Result<FetchResponse>(std::move(response));
    });
    fetching.run({&before, &large, &behind}, 2s);
    CHECK(served_large >= 5);
  });
}

TEST_CASE("fetcher: a replica counts as catching up only while it lacks committed records") {
  on_a_node([](sim::World&, sim::NodeId, Env& env) {
    LonePartition late(env, {}, 0, {1});
    const Slice batch = batch_of("x");
    protocol::BatchView::parse(batch).value().stamp(0, epoch);
    FetchResponse::Topic::Partition response;
    response.high_watermark = 2;
    response.records.append(batch);
    late.partition->fetched(late.partition->fetch_position(), response);
    wait(env, 1s);
    CHECK(late.partition->lacks_committed());
    late.respond(1);
    wait(env, 1s);
    CHECK_FALSE(late.partition->lacks_committed());
    late.partition->retire();
  });
}

TEST_CASE("fetcher: only a registered broker fetches and it ignores unrequested partitions") {
  const bool is_registered = GENERATE(false, true);
  on_a_node([&](sim::World&, sim::NodeId, Env& env) {
    LonePartition lone(env, {});
    FetcherRun fetching(env, [&](FetchRequest request) -> Result<FetchResponse> {
      TRY(sleep_until(after(env.clock.now(), 100ms)));
      for (auto& topic : request.topics)
        topic.partitions.emplace(topic.partitions.begin())->partition = 9;
      return one_record_where(request, [](std::int32_t) { return true; });
    });
    if (!is_registered) fetching.fetcher.set_broker_epoch(metadata::no_broker_epoch);
    fetching.run({&lone}, 150ms);
    CHECK(lone.partition->log_end_offset() == (is_registered ? 1 : 0));
  });
}
