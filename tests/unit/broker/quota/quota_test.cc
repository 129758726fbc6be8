// Tests the pure core of quotas: buckets, precedence, budgets, and which settings administrators
// may make.
#include <rapidcheck.h>

#include <cmath>
#include <string>
#include <vector>

#include "broker/quota/address.h"
#include "broker/quota/budgets.h"
#include "broker/quota/entities.h"
#include "broker/quota/limits.h"
#include "catch2.h"

namespace faultline::quota {
namespace {

using metadata::QuotaEntity;
using metadata::QuotaKind;
using metadata::QuotaName;
using metadata::QuotaScope;
using metadata::QuotaTable;
using protocol::QuotaMatch;
using Parts = std::vector<protocol::QuotaEntityPart>;

constexpr Time start{1h};
const QuotaName by_default{QuotaScope::by_default};

QuotaName named(std::string name) { return {QuotaScope::named, std::move(name)}; }
Limit bytes_per_second(double rate) { return limit_of(QuotaKind::producer_byte_rate, rate, {}); }
std::int64_t sample(std::int64_t least, std::int64_t most) {
  return *rc::gen::resize(100, rc::gen::inRange(least, most + 1));
}

TEST_CASE("bucket: 13,109 bytes at 1,000 a second give Kafka's delay of 3,109 ms") {
  TokenBucket bucket;
  const Limit limit = bytes_per_second(1000);
  CHECK(bucket.available(start, limit) == 10'000);
  CHECK(bucket.charge(start, 13'109, limit) == 3109ms);
  CHECK(bucket.delay(start + 3s, limit) == 109ms);
  CHECK(bucket.available(start + 5109ms, limit) == 2000);
  CHECK_FALSE(bucket.is_full(start + 13s));
  CHECK(bucket.is_full(start + 13109ms));
}

TEST_CASE(
    "bucket: a client that waits out each delay gets its quota, and no more in any stretch of "
    "time") {
  CHECK(rc::check([] {
    const Limit limit = bytes_per_second(static_cast<double>(sample(100, 1'000'000)));
    const bool is_greedy = sample(0, 1) == 1;
    TokenBucket bucket;
    Time now = start;
    struct Request {
      Time sent, released;
      std::int64_t bytes;
    };
    std::vector<Request> requests;
    for (int i = 0; i < 30; ++i) {
      if (!is_greedy) now += std::chrono::milliseconds(sample(0, 15'000));
      const std::int64_t bytes = sample(0, 30 * limit.rate);
      const Time sent = now;
      now += bucket.charge(now, bytes, limit);
      RC_ASSERT(bucket.delay(now, limit).count() == 0);
      requests.push_back({sent, now, bytes});
      std::int64_t since = 0;
      for (auto first = requests.rbegin(); first != requests.rend(); ++first) {
        since += first->bytes;
        RC_ASSERT(since <= units_in(now - first->sent + limit.burst, limit));
      }
      if (is_greedy && now > start)
        RC_ASSERT(since >= units_in(now - start + limit.burst, limit) - 1);
    }
  }));
}

TEST_CASE("bucket: quotas and charges never overflow, and delays never exceed the maximum") {
  CHECK(rc::check([] {
    TokenBucket bucket;
    Time now = start;
    for (int i = 0; i < 10; ++i) {
      const auto kind = static_cast<QuotaKind>(sample(0, metadata::quota_kind_count - 1));
      const Windows windows{static_cast<std::int32_t>(sample(1, 1000)),
                            std::chrono::seconds(sample(1, 3600))};
      const Limit limit = limit_of(
          kind, std::ldexp(1.0, static_cast<int>(sample(-1000, 1000) / sample(1, 30))), windows);
      now += Duration(sample(0, 1'000'000'000));
      const Duration before = bucket.delay(now, limit);
      const Duration delay = bucket.charge(now, INT64_MAX >> sample(0, 63), limit);
      RC_ASSERT(delay.count() >= before.count());
      RC_ASSERT(delay.count() <= limit.delay_max.count());
      RC_ASSERT(bucket.available(now, limit) >= 0);
    }
  }));
}

TEST_CASE("bucket: debt is paid at the new rate when the quota changes") {
  TokenBucket bucket;
  CHECK(bucket.charge(start, 100'000, bytes_per_second(1000)) == 90s);
  CHECK(bucket.delay(start, bytes_per_second(5000)) == 10s);
  CHECK(bucket.delay(start, bytes_per_second(500)) == 190s);
  CHECK(bucket.charge(start, 0, bytes_per_second(10'000)) == 0s);
  CHECK(bucket.is_full(start + 10s));
}

TEST_CASE("bucket: a charge that would have to wait too long is not made") {
  TokenBucket bucket;
  const Limit limit = limit_of(QuotaKind::connection_creation_rate, 2, {});
  int admitted = 0;
  for (int i = 0; i < 1000; ++i) admitted += bucket.try_charge(start, 1, limit, 1s);
  CHECK(admitted == 22);
  CHECK(bucket.try_charge(start + 500ms, 1, limit, 1s));
}

TEST_CASE(
    "limits: request time is delayed by one window at most, and mutations may use all windows at "
    "once") {
  const Limit time = limit_of(QuotaKind::request_percentage, 2.5, {});
  CHECK(TokenBucket().charge(start, Duration(260ms).count(), time) == 400ms);
  CHECK(TokenBucket().charge(start, Duration(9s).count(), time) == 1s);
  // The example of KIP-599.
  CHECK(TokenBucket().charge(start, 560 * units_per_partition,
                             limit_of(QuotaKind::controller_mutation_rate, 5, {100, 1s})) == 12s);
}

TEST_CASE(
    "precedence: the first matching entity in Kafka's order wins, and other names are ignored") {
  const std::vector<QuotaEntity> in_order{
      {named("u"), named("c")}, {named("u"), by_default}, {named("u")},
      {by_default, named("c")}, {by_default, by_default}, {by_default},
      {{}, named("c")},         {{}, by_default}};
  for (unsigned set = 0; set < 256; ++set) {
    QuotaTable quotas{{{named("c")}, 99},
                      {{named("u"), named("x")}, 99},
                      {{named("x"), named("c")}, 99},
                      {{{}, named("u")}, 99}};
    for (unsigned position = 0; position < 8; ++position) {
      if ((set >> position & 1) != 0) quotas[in_order[position]] = position + 1;
    }
    const std::optional<Rule> rule = rule_for_client(quotas, "u", "c");
    REQUIRE((rule ? rule->value : 0) == (set == 0 ? 0 : std::countr_zero(set) + 1));
  }
}

TEST_CASE("precedence: clients share a budget if they match on every part of the entity") {
  const auto share = [](const QuotaEntity& entity, std::string_view user,
                        std::string_view client_id) {
    const QuotaTable quotas{{entity, 1}};
    return rule_for_client(quotas, "u", "c")->owner ==
           rule_for_client(quotas, user, client_id)->owner;
  };
  CHECK(share({by_default}, "u", "other"));
  CHECK_FALSE(share({by_default}, "other", "c"));
  CHECK(share({{}, by_default}, "other", "c"));
  CHECK_FALSE(share({{}, by_default}, "u", ""));
  CHECK_FALSE(share({named("u"), by_default}, "u", "other"));

  const QuotaTable quotas{{{.ip = named("10.0.0.1")}, 1}, {{.ip = by_default}, 2}};
  CHECK(rule_for_address(quotas, "10.0.0.1")->value == 1);
  CHECK(rule_for_address(quotas, "10.0.0.2")->value == 2);
  CHECK(rule_for_address(quotas, "10.0.0.2")->owner != rule_for_address(quotas, "10.0.0.3")->owner);
}

TEST_CASE("budgets: a flood of client ids neither exceeds the memory limit nor erases a debt") {
  CHECK(rc::check([] {
    constexpr std::size_t bytes_max = 5000;
    const QuotaTable quotas{{{{}, by_default}, 1000}};
    const Limit limit = bytes_per_second(1000);
    Budgets budgets(bytes_max);
    Time now = start;
    const auto bucket_of = [&](const std::string& id) -> TokenBucket& {
      return budgets.bucket_of(*rule_for_client(quotas, "u", id), now);
    };
    const Time paid = now + bucket_of("debtor").charge(now, 1'000'000, limit);
    for (int i = 0; i < 100; ++i) {
      now += std::chrono::milliseconds(sample(0, 1000));
      bucket_of(std::string(static_cast<std::size_t>(sample(0, 300)), 'x') + std::to_string(i))
          .charge(now, sample(0, 50'000), limit);
      RC_ASSERT(budgets.bytes() <= bytes_max + Budgets::bucket_bytes);
      RC_ASSERT(bucket_of("debtor").delay(now, limit).count() == (paid - now).count());
    }
  }));
}

TEST_CASE(
    "budgets: once the limit is reached, new names share one bucket until older buckets refill") {
  const QuotaTable quotas{{{{}, by_default}, 1000}};
  const Limit limit = bytes_per_second(1000);
  Budgets budgets(10 * (Budgets::bucket_bytes + 3));
  const auto undelayed_of = [&](int first, Time now) {
    int undelayed = 0;
    for (int id = first; id < first + 100; ++id) {
      const std::string name = std::to_string(id);
      undelayed +=
          budgets.bucket_of(*rule_for_client(quotas, "u", name), now).charge(now, 10'000, limit) ==
          0s;
    }
    return undelayed;
  };
  CHECK(undelayed_of(100, start) == 11);
  CHECK(undelayed_of(200, start + 1h) == 11);
}

TEST_CASE("address: each address has one canonical form, and invalid text is rejected") {
  for (const char* text : {"10.0.0.1", "::ffff:10.0.0.1", "0:0:0:0:0:FFFF:a00:1"})
    CHECK(canonical_address(text) == "10.0.0.1");
  for (const char* text : {"2001:db8::1", "2001:0DB8:0:0::0:1"})
    CHECK(canonical_address(text) == "2001:db8:0:0:0:0:0:1");
  CHECK(canonical_address("::") == "0:0:0:0:0:0:0:0");
  for (const char* text :
       {"", "localhost", "1.2.3", "1.2.3.256", "1.2.3.4.", "1.2.3.-4", ":::", "1::2::3",
        "1:2:3:4:5:6:7", "1:2:3:4::5:6:7:8", "10000::", "::1:", "10.0.0.0/8"}) {
    INFO(text);
    CHECK_FALSE(canonical_address(text).has_value());
  }
}

TEST_CASE("alter: entities, keys and values that Kafka refuses are refused") {
  const auto is_accepted = [](const Parts& entity, const std::string& key, double value) {
    const auto changes = parse_changes({entity, {{key, value, false}}});
    if (!changes) CHECK(changes.error().code == ErrorCode::invalid_request);
    return changes.has_value();
  };
  const Parts user{{"user", "u"}};
  const Parts ip{{"ip", "10.0.0.1"}};
  CHECK(is_accepted(user, "producer_byte_rate", 1));
  CHECK(is_accepted(user, "request_percentage", 0.5));
  CHECK(is_accepted(ip, "connection_creation_rate", 1));
  for (const double value : {0.0, -1.0, 1.5, 1e19, std::nan(""), HUGE_VAL})
    CHECK_FALSE(is_accepted(user, "consumer_byte_rate", value));
  CHECK_FALSE(is_accepted(ip, "connection_creation_rate", 3e9));
  CHECK_FALSE(is_accepted(user, "connection_creation_rate", 1));
  CHECK_FALSE(is_accepted(ip, "producer_byte_rate", 1));
  CHECK_FALSE(is_accepted(user, "producer_rate", 1));
  for (const Parts& entity :
       {Parts{}, Parts{{"group", "g"}}, Parts{{"user", ""}}, Parts{{"user", "u"}, {"user", "v"}},
        Parts{{"user", std::string(40'000, 'u')}}, Parts{{"ip", "host"}}, Parts{user[0], ip[0]}})
    CHECK_FALSE(parse_entity(entity).has_value());
  CHECK_FALSE(
      parse_changes({user, {{"request_percentage", 1, false}, {"request_percentage", 0, true}}})
          .has_value());
}

TEST_CASE(
    "describe: a filter selects by name, by default or by type, and a strict one leaves out "
    "entities with further parts") {
  metadata::QuotaTables quotas;
  quotas[0] = {
      {{named("u")}, 1}, {{by_default}, 2}, {{named("u"), named("c")}, 3}, {{{}, named("c")}, 4}};
  quotas[1] = {{{named("u")}, 9}};
  quotas[4] = {{{.ip = named("0:0:0:0:0:0:0:1")}, 5}};
  using Components = std::vector<protocol::DescribeClientQuotasRequest::Component>;
  const auto found = [&](const Components& components, bool strict = false) {
    const auto entries = describe_quotas(quotas, {components, strict});
    if (!entries) return std::string(to_string(entries.error().code));
    std::string values;
    for (const auto& entry : *entries) {
      for (const auto& value : entry.values)
        values += std::to_string(static_cast<int>(value.value));
      values += ' ';
    }
    return values;
  };
  CHECK(found({}) == "4 2 19 3 5 ");
  CHECK(found({}, true).empty());
  CHECK(found({{"user", QuotaMatch::exact, "u"}}) == "19 3 ");
  CHECK(found({{"user", QuotaMatch::exact, "u"}}, true) == "19 ");
  CHECK(found({{"user", QuotaMatch::by_default, {}}}) == "2 ");
  CHECK(found({{"user", QuotaMatch::any, {}}}, true) == "2 19 ");
  CHECK(found({{"user", QuotaMatch::any, {}}, {"client-id", QuotaMatch::exact, "c"}}) == "3 ");
  CHECK(found({{"ip", QuotaMatch::exact, "::1"}}) == "5 ");
  CHECK(found({{"group", QuotaMatch::any, {}}}) == "UNSUPPORTED_VERSION");
  CHECK(found({{"user", QuotaMatch::exact, {}}}) == "INVALID_REQUEST");
  CHECK(found({{"user", QuotaMatch{3}, {}}}) == "INVALID_REQUEST");
  CHECK(found({{"user", QuotaMatch::any, {}}, {"ip", QuotaMatch::any, {}}}) == "INVALID_REQUEST");
}

}  // namespace
}  // namespace faultline::quota
