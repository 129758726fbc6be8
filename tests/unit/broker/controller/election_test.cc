// Tests leaders, the ISR and the ELR when brokers or data are lost (KIP-966), and which changes a
// leader may report (KIP-841, KIP-903).
#include "broker/catalog/bugs.h"
#include "cluster_fixture.h"

namespace faultline::controller::testing {
namespace {

const std::vector<ConfigEdit> two_in_sync{{"min.insync.replicas", "2"}};

Cluster three_brokers(ControllerConfig config = test_config()) {
  Cluster cluster(std::move(config));
  for (const BrokerId id : {1, 2, 3}) cluster.join(id);
  return cluster;
}

TEST_CASE(
    "controller: while the ISR is too small, a replica that leaves it stays eligible, and is "
    "elected when the ISR is empty") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3}, two_in_sync);
  cluster.fall_silent(3);
  // The other two replicas can commit without broker 3, so it is not eligible.
  CHECK(cluster.at(orders).elr.empty());
  cluster.fall_silent(2);
  CHECK(cluster.at(orders).isr == Ids{1});
  CHECK(cluster.at(orders).elr == Ids{2});
  cluster.fall_silent(1);
  CHECK(cluster.at(orders).leader == no_broker);
  CHECK(cluster.at(orders).isr.empty());
  CHECK(cluster.at(orders).elr == Ids{1, 2});
  cluster.come_back(3);
  CHECK(cluster.at(orders).leader == no_broker);  // Broker 3 had fallen behind.
  cluster.come_back(2);
  CHECK(cluster.at(orders).leader == 2);
  CHECK(cluster.at(orders).isr == Ids{2});
  CHECK(cluster.at(orders).elr == Ids{1});
  CHECK_FALSE(cluster.at(orders).recovering);
}

TEST_CASE(
    "controller: like Kafka, the last leader leads again after a power loss, unless Kafka 4 has an "
    "eligible replica") {
  ControllerConfig config = test_config();
  config.eligible_leaders = GENERATE(false, true);
  config.compares_logs = false;
  Cluster cluster = three_brokers(config);
  const TopicIdPartition orders =
      cluster.topic("orders", {1, 2, 3}, {{"min.insync.replicas", "2"}, {"flush.messages", "100"}});
  for (const BrokerId id : {3, 2, 1}) cluster.fall_silent(id);
  cluster.come_back(3);
  CHECK(cluster.at(orders).leader == no_broker);
  cluster.come_back(1);
  CHECK(cluster.at(orders).leader == (config.eligible_leaders ? no_broker : 1));
  cluster.come_back(2);  // Broker 2 lost its page cache too, so no replica is eligible.
  CHECK(cluster.at(orders).leader == 1);
}

TEST_CASE("controller: a replica that may have lost data is neither in the ISR nor eligible") {
  const auto lose_all_but = [](auto&& edit, const std::vector<ConfigEdit>& topic_config) {
    Cluster cluster = three_brokers();
    const TopicIdPartition orders = cluster.topic("orders", {1}, topic_config);
    cluster.fall_silent(1);
    REQUIRE(cluster.at(orders).elr == Ids{1});
    const BrokerEpoch before = cluster.epochs[1];
    Registration request = cluster.registration(1);
    edit(request, orders, before);
    REQUIRE(cluster.submit(request).has_value());
    return cluster.at(orders).elr == Ids{1};
  };
  using Request = Registration&;
  const std::vector<ConfigEdit> page_cache{{"flush.messages", "100"}};
  CHECK(lose_all_but([](Request, TopicIdPartition, BrokerEpoch) {}, {}));
  CHECK_FALSE(lose_all_but(
      [](Request r, TopicIdPartition, BrokerEpoch) { r.directories = {Uuid::of(3, 3)}; }, {}));
  CHECK_FALSE(
      lose_all_but([](Request r, TopicIdPartition name, BrokerEpoch) { r.damaged = {name}; }, {}));
  CHECK_FALSE(lose_all_but(
      [](Request r, TopicIdPartition name, BrokerEpoch before) {
        r.damaged = {name};
        r.previous_epoch = before;  // The previous shutdown was clean.
      },
      {}));
  CHECK_FALSE(lose_all_but([](Request, TopicIdPartition, BrokerEpoch) {}, page_cache));
  CHECK(lose_all_but(
      [](Request r, TopicIdPartition, BrokerEpoch before) { r.previous_epoch = before; },
      page_cache));
  // An earlier incarnation shut down cleanly, but the last incarnation did not.
  CHECK_FALSE(lose_all_but(
      [](Request r, TopicIdPartition, BrokerEpoch before) { r.previous_epoch = before - 1; },
      page_cache));
}

TEST_CASE(
    "controller: a broker may have lost data if its own or the cluster's default allows unsynced "
    "acknowledgements") {
  const auto stays_eligible = [](const std::string& broker, const std::string& of_all,
                                 const std::string& of_one) {
    Cluster cluster = three_brokers();
    const TopicIdPartition orders = cluster.topic("orders", {1});
    const auto set = [&](const std::string& name, const std::string& value) {
      const std::vector<ConfigEdit> edits{{"log.flush.interval.messages", value}};
      REQUIRE(cluster.controller.alter_config(ConfigScope::broker, name, edits, false).has_value());
      cluster.commit();
    };
    if (!of_all.empty()) set("", of_all);
    if (!of_one.empty()) set(broker, of_one);
    cluster.fall_silent(1);
    REQUIRE(cluster.submit(cluster.registration(1)).has_value());
    return cluster.at(orders).elr == Ids{1};
  };
  CHECK(stays_eligible("1", "", ""));
  CHECK_FALSE(stays_eligible("1", "100", ""));
  CHECK_FALSE(stays_eligible("1", "", "100"));
  CHECK(stays_eligible("2", "", "100"));
  CHECK(stays_eligible("1", "100", "1"));
}

TEST_CASE(
    "controller: without an eligible replica, the longest of the last complete logs wins an "
    "unclean election") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3}, two_in_sync);
  for (const BrokerId id : {3, 2, 1}) cluster.fall_silent(id);
  REQUIRE(cluster.at(orders).elr == Ids{1, 2});
  const auto damaged = [&](Registration& request) { request.damaged = {orders}; };
  cluster.come_back(3);
  cluster.come_back(2, damaged);
  CHECK(cluster.at(orders).elr == Ids{1});
  CHECK(cluster.at(orders).leader == no_broker);
  cluster.come_back(1, damaged);
  CHECK(cluster.at(orders).elr.empty());
  CHECK(cluster.at(orders).last_known_elr == Ids{2, 1});
  CHECK(cluster.at(orders).leader == no_broker);
  REQUIRE(cluster.beat(1)->log_ends_wanted.size() == 1);

  REQUIRE(
      cluster.controller.report_log_end({3, cluster.epochs[3], orders, {{3, 900}}}).has_value());
  REQUIRE(cluster.controller.report_log_end({1, cluster.epochs[1], orders, {{4, 80}}}).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).leader == no_broker);
  CHECK(cluster.controller.report_log_end({2, cluster.epochs[2] - 1, orders, {{5, 99}}})
            .error()
            .code == ErrorCode::stale_broker_epoch);
  // The log with the later leader epoch wins.
  REQUIRE(cluster.controller.report_log_end({2, cluster.epochs[2], orders, {{5, 70}}}).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).leader == 2);
  CHECK(cluster.at(orders).leader_epoch == 6);  // It exceeds the epochs in the leader's log.
  CHECK(cluster.at(orders).isr == Ids{2});
  CHECK(cluster.at(orders).recovering);
  CHECK(cluster.at(orders).last_known_elr.empty());
}

TEST_CASE(
    "controller: a lagging replica is elected if the formerly complete replicas now have shorter "
    "logs") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3}, two_in_sync);
  for (const BrokerId id : {3, 2, 1}) cluster.fall_silent(id);
  const auto damaged = [&](Registration& request) { request.damaged = {orders}; };
  cluster.come_back(3);
  cluster.come_back(2, damaged);
  cluster.come_back(1, [](Registration& request) { request.directories = {Uuid::of(3, 1)}; });
  REQUIRE(cluster.at(orders).last_known_elr == Ids{2});
  const auto report = [&](BrokerId id, const LogEnd& end) {
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {end}}).has_value());
    cluster.commit();
  };
  report(2, {4, 10});  // Recovery rejected its log, and it had begun to fetch a new copy.
  CHECK(cluster.at(orders).leader == no_broker);
  report(1, {-1, -1});
  CHECK(cluster.at(orders).leader == no_broker);
  report(3, {4, 90});
  CHECK(cluster.at(orders).leader == 3);
}

TEST_CASE("controller: log ends are requested again when a log comparison becomes necessary") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3}, two_in_sync);
  for (const BrokerId id : {3, 2, 1}) cluster.fall_silent(id);
  const auto damaged = [&](Registration& request) { request.damaged = {orders}; };
  cluster.come_back(2, damaged);
  const auto report = [&](BrokerId id, const LogEnd& end) {
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {end}}).has_value());
    cluster.commit();
  };
  report(2, {4, 99});  // Broker 2 still follows a leader, and truncates after this report.
  cluster.come_back(1, damaged);
  report(1, {4, 80});
  CHECK(cluster.at(orders).leader == no_broker);
  report(2, {4, 70});
  CHECK(cluster.at(orders).leader == 1);
}

TEST_CASE(
    "controller: a damaged log is remembered, so that an empty one is not elected when the last "
    "disk is lost") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3}, two_in_sync);
  // Broker 3 falls behind while the other two satisfy the minimum ISR size.
  cluster.fall_silent(3);
  cluster.fall_silent(2);
  cluster.come_back(2, [&](Registration& request) { request.damaged = {orders}; });
  REQUIRE(cluster.at(orders).leader == 1);
  CHECK(cluster.at(orders).elr.empty());
  CHECK(cluster.at(orders).last_known_elr == Ids{2});
  cluster.come_back(3);
  cluster.fall_silent(1);
  REQUIRE(cluster.at(orders).elr == Ids{1});
  cluster.come_back(1, [](Registration& request) { request.directories = {Uuid::of(3, 1)}; });
  CHECK(cluster.at(orders).last_known_elr == Ids{2});
  CHECK(cluster.at(orders).leader == no_broker);
  CHECK(cluster.beat(2)->log_ends_wanted == std::vector<TopicIdPartition>{orders});
  for (const BrokerId id : {1, 3}) {
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {{3, 900}}})
                .has_value());
  }
  cluster.commit();
  // The replica that had all records has not reported its log end yet.
  CHECK(cluster.at(orders).leader == no_broker);
  REQUIRE(cluster.controller.report_log_end({2, cluster.epochs[2], orders, {{4, 80}}}).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).leader == 2);
  CHECK(cluster.at(orders).recovering);
  CHECK(cluster.at(orders).last_known_elr.empty());
}

TEST_CASE(
    "controller: a damaged log is forgotten once enough other replicas are in sync, or its disk is "
    "replaced") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3}, two_in_sync);
  const auto damaged = [&](Registration& request) { request.damaged = {orders}; };
  cluster.fall_silent(3);
  cluster.fall_silent(2);
  cluster.come_back(2, damaged);
  REQUIRE(cluster.at(orders).last_known_elr == Ids{2});
  cluster.come_back(3);
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1, 3})).has_value());
  CHECK(cluster.at(orders).last_known_elr.empty());
  cluster.fall_silent(3);
  cluster.come_back(3, damaged);
  REQUIRE(cluster.at(orders).last_known_elr == Ids{3});
  cluster.fall_silent(3);
  cluster.come_back(3, [](Registration& request) { request.directories = {Uuid::of(3, 3)}; });
  CHECK(cluster.at(orders).last_known_elr.empty());
  CHECK(cluster.at(orders).leader == 1);
}

TEST_CASE(
    "controller: when all complete replicas have lost their disks, every replica is asked for its "
    "log end") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3});
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
  cluster.fall_silent(1);
  cluster.come_back(1, [](Registration& request) { request.directories = {Uuid::of(3, 1)}; });
  CHECK(cluster.at(orders).leader == no_broker);
  CHECK(cluster.at(orders).last_known_elr == Ids{1, 2, 3});
  const std::map<BrokerId, LogEnd> ends{{1, {-1, 0}}, {2, {3, 30}}, {3, {3, 20}}};
  for (const auto& [id, end] : ends) {
    CHECK(cluster.at(orders).leader == no_broker);
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {end}}).has_value());
    cluster.commit();
  }
  CHECK(cluster.at(orders).leader == 2);
  CHECK(cluster.at(orders).recovering);
}

TEST_CASE(
    "controller: log ends that were reported before an election are asked for again when the "
    "leader is lost") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3});
  std::uint64_t disks = 0;
  const auto report = [&](BrokerId id, LogEnd end) {
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {end}}).has_value());
    cluster.commit();
  };
  const auto lose_the_disk_of = [&](BrokerId id) {
    cluster.fall_silent(id);
    cluster.come_back(id,
                      [&](Registration& request) { request.directories = {Uuid::of(3, ++disks)}; });
    REQUIRE(cluster.at(orders).last_known_elr == Ids{1, 2, 3});
  };
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
  lose_the_disk_of(1);
  report(2, {3, 30});
  report(3, {3, 20});
  REQUIRE(cluster.controller.elect_leader(orders, Election::unclean).has_value());
  cluster.commit();
  REQUIRE(cluster.at(orders).leader == 2);  // Broker 3 now fetches from broker 2.
  lose_the_disk_of(2);
  report(1, {-1, 0});
  report(2, {-1, 0});
  CHECK(cluster.at(orders).leader == no_broker);
  report(3, {4, 40});
  CHECK(cluster.at(orders).leader == 3);
}

TEST_CASE(
    "controller: an unclean election that does not wait for all log ends takes the longest log "
    "that is known") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3});
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
  cluster.fall_silent(1);
  cluster.come_back(1, [](Registration& request) { request.directories = {Uuid::of(3, 1)}; });
  const auto report = [&](BrokerId id, LogEnd end) {
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {end}}).has_value());
  };
  BrokerId expected = 1;  // This is the result if no log end is known.
  SECTION("none") {}
  SECTION("an empty log is less than an unknown one") {
    report(1, {-1, 0});
    expected = 2;
  }
  SECTION("all but one") {
    report(1, {-1, 0});
    report(3, {3, 20});
    expected = 3;
  }
  REQUIRE(cluster.controller.elect_leader(orders, Election::unclean).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).leader == expected);
}

TEST_CASE(
    "controller: an unclean election while the eligible replica is down takes the longest of the "
    "other logs") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3});
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
  cluster.fall_silent(1);
  REQUIRE(cluster.at(orders).elr == Ids{1});
  for (const BrokerId id : {2, 3}) {
    CHECK(cluster.beat(id)->log_ends_wanted == std::vector<TopicIdPartition>{orders});
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {{4, 10 * id}}})
                .has_value());
    // A reported log end is remembered until the next leader is elected.
    CHECK(cluster.beat(id)->log_ends_wanted.empty());
  }
  cluster.commit();
  CHECK(cluster.at(orders).leader == no_broker);  // The controller awaits the eligible replica.
  REQUIRE(cluster.controller.elect_leader(orders, Election::unclean).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).leader == 3);
}

TEST_CASE("controller: a log end reported by an earlier incarnation is ignored") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2}, two_in_sync);
  const auto damaged = [&](Registration& request) { request.damaged = {orders}; };
  for (const BrokerId id : {2, 1}) cluster.fall_silent(id);
  for (const BrokerId id : {2, 1}) cluster.come_back(id, damaged);
  const auto report = [&](BrokerId id, LogEnd end) {
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {end}}).has_value());
    cluster.commit();
  };
  report(1, {4, 80});
  cluster.fall_silent(1);
  cluster.come_back(1, damaged);  // Broker 1 has lost more records.
  report(2, {4, 70});
  CHECK(cluster.at(orders).leader == no_broker);
  report(1, {4, 60});
  CHECK(cluster.at(orders).leader == 2);
}

TEST_CASE(
    "controller: an unregistered broker may return empty, so all other replicas are asked for "
    "their log ends too") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3});
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
  cluster.fall_silent(1);
  REQUIRE(cluster.at(orders).elr == Ids{1});
  REQUIRE(cluster.controller.unregister_broker(1).has_value());
  cluster.commit();
  cluster.come_back(1, [](Registration& request) { request.directories = {Uuid::of(3, 1)}; });
  CHECK(cluster.at(orders).elr.empty());
  CHECK(cluster.at(orders).last_known_elr == Ids{1, 2, 3});
  for (const BrokerId id : {1, 2, 3}) {
    CHECK(cluster.at(orders).leader == no_broker);
    const LogEnd end = id == 1 ? LogEnd{} : LogEnd{3, 10 * id};
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {end}}).has_value());
    cluster.commit();
  }
  CHECK(cluster.at(orders).leader == 3);
}

TEST_CASE("controller: a log comparison waits even for a replica that earlier reported no log") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3});
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
  const auto report = [&](BrokerId id, LogEnd end) {
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {end}}).has_value());
    cluster.commit();
  };
  cluster.fall_silent(1);
  cluster.come_back(1, [&](Registration& request) { request.damaged = {orders}; });
  REQUIRE(cluster.at(orders).leader == no_broker);
  REQUIRE_FALSE(contains(cluster.at(orders).last_known_elr, 2));
  report(2, {-1, -1});
  cluster.fall_silent(1);
  cluster.come_back(1, [](Registration& request) { request.directories = {Uuid::of(3, 1)}; });
  REQUIRE(contains(cluster.at(orders).last_known_elr, 2));
  report(1, LogEnd{});
  report(3, {3, 30});
  CHECK(cluster.at(orders).leader == no_broker);
  report(2, {3, 40});
  CHECK(cluster.at(orders).leader == 2);
}

TEST_CASE(
    "controller: with the KIP-966 bug, the last ISR member leads again although it has lost data") {
  for (const bool mistaken : {false, true}) {
    const ArmedBugs armed(mistaken ? std::vector{&bugs::kip_966} : std::vector<const Bug*>());
    Cluster cluster = three_brokers(test_config());
    const TopicIdPartition orders = cluster.topic(
        "orders", {1, 2, 3}, {{"min.insync.replicas", "2"}, {"flush.messages", "100"}});
    REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
    cluster.fall_silent(1);
    cluster.come_back(1);  // Its acknowledged records were only in the page cache.
    CHECK(cluster.at(orders).leader == (mistaken ? 1 : 2));
    CHECK_FALSE(cluster.at(orders).recovering);
  }
}

TEST_CASE(
    "controller: an unclean leader is elected only where that is allowed, and recovers alone") {
  for (const bool allowed : {false, true}) {
    ControllerConfig config = test_config();
    config.default_unclean_election = !allowed;  // The topic's setting overrides this.
    Cluster cluster = three_brokers(config);
    const TopicIdPartition orders = cluster.topic(
        "orders", {1, 2}, {{"unclean.leader.election.enable", allowed ? "true" : "false"}});
    REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());  // Broker 2 falls behind.
    cluster.fall_silent(1);
    CHECK((cluster.at(orders).leader == 2) == allowed);
    CHECK(cluster.at(orders).recovering == allowed);
    if (!allowed) {
      CHECK(cluster.at(orders).elr == Ids{1});
      // An operator may still request an unclean election.
      CHECK(cluster.controller.elect_leader(orders, Election::unclean).has_value());
      cluster.commit();
      CHECK(cluster.at(orders).leader == 2);
    }
    cluster.come_back(1);
    AlterPartition both = cluster.isr_change(orders, {2, 1});
    both.recovering = true;
    CHECK(cluster.alter(both).error().code == ErrorCode::invalid_request);
    both.recovering = false;
    CHECK(cluster.alter(both).has_value());
    CHECK_FALSE(cluster.at(orders).recovering);
  }
}

TEST_CASE(
    "controller: a replica that is only being added is not elected uncleanly unless an operator "
    "asks for it") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders =
      cluster.topic("orders", {1}, {{"unclean.leader.election.enable", "true"}});
  cluster.fall_silent(1);
  REQUIRE(cluster.controller.reassign(orders, Ids{2}).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).leader == no_broker);
  REQUIRE(cluster.controller.elect_leader(orders, Election::unclean).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).leader == 2);
}

TEST_CASE(
    "controller: the longest log of an established replica wins, even if a replica being added has "
    "a longer log") {
  Cluster cluster;
  for (const BrokerId id : {1, 2, 3, 4}) cluster.join(id);
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3});
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
  REQUIRE(cluster.controller.reassign(orders, Ids{4, 2, 3}).has_value());
  cluster.commit();
  cluster.fall_silent(1);
  for (const auto& [id, end] : std::map<BrokerId, std::int64_t>{{2, 10}, {3, 90}, {4, 95}}) {
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {{4, end}}})
                .has_value());
  }
  REQUIRE(cluster.controller
              .alter_config(ConfigScope::topic, "orders",
                            {{"unclean.leader.election.enable", "true"}}, false)
              .has_value());
  cluster.commit();
  CHECK(cluster.at(orders).leader == 3);
}

TEST_CASE("controller: removing a replica discards its reported log end") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 3});
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
  REQUIRE(cluster.controller.reassign(orders, Ids{1, 3, 2}).has_value());
  cluster.commit();
  cluster.fall_silent(1);
  const auto report = [&](BrokerId id, std::int64_t end) {
    REQUIRE(cluster.controller.report_log_end({id, cluster.epochs[id], orders, {{4, end}}})
                .has_value());
  };
  report(2, 500);
  report(3, 400);
  REQUIRE(cluster.controller.reassign(orders, std::nullopt).has_value());
  cluster.commit();
  REQUIRE(cluster.controller.reassign(orders, Ids{1, 3, 2}).has_value());
  cluster.commit();
  REQUIRE(cluster.controller.elect_leader(orders, Election::unclean).has_value());
  cluster.commit();
  CHECK(cluster.at(orders).leader == 3);
}

TEST_CASE("controller: an election can complete a reassignment") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2}, two_in_sync);
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
  REQUIRE(cluster.at(orders).elr == Ids{2});
  REQUIRE(cluster.controller.reassign(orders, Ids{2}).has_value());
  cluster.commit();
  REQUIRE(cluster.at(orders).replicas == Ids{2, 1});
  cluster.fall_silent(1);
  CHECK(cluster.at(orders).leader == 2);
  CHECK(cluster.at(orders).replicas == Ids{2});
  CHECK(cluster.at(orders).removing.empty());
}

TEST_CASE("controller: a leader's report is checked in Kafka's order") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2});
  const AlterPartition good = cluster.isr_change(orders, {1});
  const auto code_of = [&](auto&& spoil) {
    AlterPartition request = good;
    spoil(request);
    const Outcome<PartitionRecord> result = cluster.controller.alter_partition(request);
    return result ? ErrorCode::none : result.error().code;
  };
  // Each request fails two checks, and must get the error of the earlier check.
  CHECK(code_of([](AlterPartition& r) { r.leader_broker_epoch = 77, r.partition.partition = 5; }) ==
        ErrorCode::stale_broker_epoch);
  CHECK(code_of([](AlterPartition& r) { r.partition.partition = 5, r.leader_epoch = 9; }) ==
        ErrorCode::unknown_topic_id);
  CHECK(code_of([](AlterPartition& r) { r.leader_epoch = 9, r.partition_epoch = -1; }) ==
        ErrorCode::not_controller);
  CHECK(code_of([](AlterPartition& r) { r.partition_epoch = 9, r.leader_epoch = -1; }) ==
        ErrorCode::not_controller);
  CHECK(code_of([&](AlterPartition& r) {
          r.leader_epoch = -1, r.leader = 2, r.leader_broker_epoch = cluster.epochs[2];
        }) == ErrorCode::fenced_leader_epoch);
  CHECK(code_of([&](AlterPartition& r) {
          r.leader = 2, r.leader_broker_epoch = cluster.epochs[2], r.partition_epoch = -1;
        }) == ErrorCode::invalid_request);
  CHECK(code_of([](AlterPartition& r) { r.partition_epoch = -1, r.isr = {}; }) ==
        ErrorCode::invalid_update_version);
  CHECK(code_of([](AlterPartition& r) { r.isr = {}; }) == ErrorCode::invalid_request);
  CHECK(code_of([](AlterPartition& r) { r.isr.push_back({3, 0}); }) == ErrorCode::invalid_request);
  CHECK(code_of([](AlterPartition& r) { r.isr.push_back(r.isr[0]); }) ==
        ErrorCode::invalid_request);
  CHECK(code_of([](AlterPartition& r) { r.recovering = true; }) == ErrorCode::invalid_request);
  // The broker epoch belongs to another incarnation.
  CHECK(code_of([](AlterPartition& r) { r.isr.push_back({2, 0}); }) ==
        ErrorCode::ineligible_replica);
  CHECK(code_of([](AlterPartition&) {}) == ErrorCode::none);
  CHECK(code_of([](AlterPartition&) {}) == ErrorCode::invalid_update_version);  // A duplicate.
}

TEST_CASE("controller: even a report that changes nothing is accepted only once") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2});
  const AlterPartition same = cluster.isr_change(orders, {1, 2});
  CHECK(cluster.alter(same)->partition_epoch == same.partition_epoch + 1);
  CHECK(cluster.alter(same).error().code == ErrorCode::invalid_update_version);
}

TEST_CASE("controller: with the KAFKA-14154 bug, a stale controller fences an up-to-date leader") {
  const ArmedBugs armed({&bugs::kafka_14154});
  Cluster cluster = three_brokers(test_config());
  AlterPartition ahead = cluster.isr_change(cluster.topic("orders", {1, 2}), {1});
  ++ahead.leader_epoch;
  CHECK(cluster.alter(ahead).error().code == ErrorCode::fenced_leader_epoch);
}

TEST_CASE(
    "controller: with the Kafka 0.8 bug, a lagging replica is elected although unclean elections "
    "are off") {
  const ArmedBugs armed({&bugs::kafka_0_8});
  Cluster cluster = three_brokers(test_config());
  const TopicIdPartition orders = cluster.topic("orders", {1, 2}, two_in_sync);
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
  cluster.fall_silent(1);
  CHECK(cluster.at(orders).leader == 2);
  CHECK(cluster.at(orders).recovering);
}

TEST_CASE("controller: brokers that are fenced or shutting down do not join an ISR") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2});
  REQUIRE(cluster.alter(cluster.isr_change(orders, {1})).has_value());
  REQUIRE(cluster.beat(2, true).has_value());
  CHECK(cluster.alter(cluster.isr_change(orders, {1, 2})).error().code ==
        ErrorCode::ineligible_replica);
  cluster.fall_silent(2);
  CHECK(cluster.alter(cluster.isr_change(orders, {1, 2})).error().code ==
        ErrorCode::ineligible_replica);
  cluster.come_back(2);
  CHECK(cluster.alter(cluster.isr_change(orders, {1, 2}))->isr == Ids{1, 2});
}

TEST_CASE("controller: changing the cluster-wide min.insync.replicas clears the ELR") {
  Cluster cluster = three_brokers();
  const auto change_minimum = [&](const std::string& minimum) {
    REQUIRE(cluster.controller
                .alter_config(ConfigScope::broker, "", {{"min.insync.replicas", minimum}}, false)
                .has_value());
    cluster.commit();
  };
  change_minimum("3");
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3});
  cluster.fall_silent(3);
  REQUIRE(cluster.at(orders).elr == Ids{3});
  change_minimum("2");  // Brokers 1 and 2 can now commit without broker 3.
  CHECK(cluster.at(orders).elr.empty());
}

TEST_CASE("controller: changing a topic's min.insync.replicas clears the ELR") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3}, two_in_sync);
  cluster.fall_silent(3);
  cluster.fall_silent(2);
  REQUIRE(cluster.at(orders).elr == Ids{2});
  REQUIRE(cluster.controller
              .alter_config(ConfigScope::topic, "orders", {{"min.insync.replicas", "3"}}, false)
              .has_value());
  cluster.commit();
  CHECK(cluster.at(orders).elr.empty());
  cluster.fall_silent(1);
  REQUIRE(cluster.at(orders).elr == Ids{1});
  // The same with an empty ISR: the replicas that were eligible are still worth waiting for.
  REQUIRE(cluster.controller
              .alter_config(ConfigScope::topic, "orders", {{"min.insync.replicas", std::nullopt}},
                            false)
              .has_value());
  cluster.commit();
  CHECK(cluster.at(orders).elr.empty());
  CHECK(cluster.at(orders).last_known_elr == Ids{2, 1});
}

TEST_CASE("controller: the preferred leader gets its partitions back") {
  ControllerConfig config = test_config();
  config.leader_balance = true;
  config.leader_balance_interval = 300s;
  Cluster cluster = three_brokers(config);
  const TopicIdPartition orders = cluster.topic("orders", {1, 2});
  cluster.fall_silent(1);
  CHECK(cluster.controller.elect_leader(orders, Election::preferred).error().code ==
        ErrorCode::preferred_leader_not_available);
  cluster.come_back(1);
  REQUIRE(cluster.alter(cluster.isr_change(orders, {2, 1})).has_value());
  CHECK(cluster.at(orders).leader == 2);
  SECTION("when an operator asks") {
    CHECK(cluster.controller.elect_leader(orders, Election::preferred).has_value());
    CHECK(cluster.controller.elect_leader(orders, Election::preferred).error().code ==
          ErrorCode::election_not_needed);
  }
  SECTION("and from time to time") {
    const Time before = cluster.now;
    while (cluster.now < before + config.leader_balance_interval) {
      cluster.now += 1s;
      for (const BrokerId id : {1, 2, 3}) REQUIRE(cluster.beat(id).has_value());
      cluster.controller.tick(cluster.now);
    }
  }
  cluster.commit();
  CHECK(cluster.at(orders).leader == 1);
}

TEST_CASE("controller: a replica with a torn log leaves the ELR, unless it is the only replica") {
  Cluster cluster = three_brokers();
  const TopicIdPartition orders = cluster.topic("orders", {1, 2, 3}, two_in_sync);
  const TopicIdPartition alone = cluster.topic("alone", {1});
  for (const BrokerId id : {3, 2, 1}) cluster.fall_silent(id);
  cluster.come_back(1, [&](Registration& request) { request.torn = {orders, alone}; });
  CHECK(cluster.at(orders).leader == no_broker);
  CHECK(cluster.at(alone).leader == 1);
  CHECK_FALSE(cluster.at(alone).recovering);
  cluster.come_back(2);
  CHECK(cluster.at(orders).leader == 2);
  CHECK_FALSE(cluster.at(orders).recovering);
}

}  // namespace
}  // namespace faultline::controller::testing
