// Tests share sessions against a model, and the lease against clocks of different speeds.
#include "broker/share/delivery/sessions.h"

#include <algorithm>

#include "base/random.h"
#include "broker/share/delivery/lease.h"
#include "catch2.h"

namespace faultline::share {

TEST_CASE(
    "share: a session takes each epoch once, ends with its connection, and keeps its limits") {
  struct Expected {
    std::uint64_t connection;
    std::int32_t epoch;
  };
  constexpr std::size_t bytes_max = 4000;
  RandomStream random(1);
  Sessions sessions(3, bytes_max);
  std::map<std::pair<std::string, std::string>, Expected> model;

  for (int step = 0; step < 5000; ++step) {
    const std::string group = std::to_string(random.below(2));
    const std::pair key(group, std::to_string(random.below(2)));
    const std::uint64_t connection = random.below(3);
    const auto epoch = static_cast<std::int32_t>(random.between(-2, 4));
    if (epoch == -2) {
      for (const SessionPtr& session : sessions.of_connection(connection)) sessions.close(session);
      std::erase_if(model, [&](const auto& one) { return one.second.connection == connection; });
    } else if (epoch == 0) {
      model.erase(key);
      const bool has_one = std::ranges::any_of(
          model, [&](const auto& one) { return one.second.connection == connection; });
      const bool fits = model.size() < (has_one ? 2 : 3);
      REQUIRE(sessions.open({group, MemberId(key.second)}, connection).has_value() == fits);
      if (fits) model[key] = {connection, 1};
    } else {
      const Outcome<SessionPtr> found = sessions.resume({group, MemberId(key.second)}, epoch);
      REQUIRE(found.has_value() ==
              (model.contains(key) && (epoch == -1 || model[key].epoch == epoch)));
      if (!found) continue;
      if (epoch > 0) ++model[key].epoch;
      std::vector<TopicIdPartition> added(random.below(8));
      for (TopicIdPartition& id : added) id.partition = static_cast<std::int32_t>(random.below(50));
      if (sessions.add(**found, added, Time()) && !added.empty())
        sessions.forget(**found, added[0]);
      REQUIRE((*found)->partitions.size() <= 5);
    }
    REQUIRE(sessions.size() == model.size());
    REQUIRE(sessions.bytes() <= (model.empty() ? 0 : bytes_max));
  }
}

TEST_CASE("share: a session's epoch wraps to 1") {
  Sessions sessions(1, 1000);
  const MemberId member("m");
  sessions.open({"g", member}, 1).value()->next_epoch = INT32_MAX;
  CHECK(sessions.resume({"g", member}, INT32_MAX).has_value());
  CHECK(sessions.resume({"g", member}, 1).has_value());
}

TEST_CASE("share: a client takes neither all sessions nor that of another user") {
  Sessions sessions(2000, 1 << 20);
  for (std::size_t i = 0; i <= Sessions::per_connection_max; ++i) {
    const bool is_open = sessions.open({"g", MemberId(std::to_string(i)), "a"}, 1).has_value();
    CHECK(is_open == (i < Sessions::per_connection_max));
  }
  CHECK(!sessions.open({"g", MemberId("0"), "b"}, 2).has_value());
  CHECK(!sessions.resume({"g", MemberId("0"), "b"}, -1).has_value());
  CHECK(!sessions.open({std::string(30'000, 'g'), MemberId("m"), "b"}, 2).has_value());
  CHECK(sessions.open({"g", MemberId("m"), "b"}, 2).has_value());
}

TEST_CASE("share: connections with many sessions leave half of them to other connections") {
  Sessions sessions(2000, 1 << 20);
  for (std::uint64_t i = 0; i < 2000; ++i)
    static_cast<void>(sessions.open({"g", MemberId(std::to_string(i))}, i % 20));
  CHECK(sessions.size() == 1000);
  for (std::uint64_t i = 2000; i < 3000; ++i)
    REQUIRE(sessions.open({"g", MemberId(std::to_string(i))}, i).has_value());
}

TEST_CASE("share: an old leader's lease has ended before its successor confirms anything") {
  for (int percent = 51; percent < 200; ++percent) {
    Lease old;
    Lease next;
    CHECK(!old.covers(Time()));
    old.renew(Time());
    next.take_over(Time());
    CHECK(old.covers(Time() + Lease::term));
    CHECK(!old.covers(Time() + (next.confirms_from() - Time()) * percent / 100));
  }
}

}  // namespace faultline::share
