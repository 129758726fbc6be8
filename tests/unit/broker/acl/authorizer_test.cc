// Tests each rule of the authorizer, and compares its index with a plain scan of all ACLs.
#include "broker/security/acl/authorizer.h"

#include <algorithm>

#include "base/random.h"
#include "catch2.h"

namespace faultline::acl {
namespace {

using enum Operation;
constexpr ResourceType topic = ResourceType::topic;
constexpr PatternType literal = PatternType::literal;
constexpr PatternType prefixed = PatternType::prefixed;
constexpr Permission allow = Permission::allow;
constexpr Permission deny = Permission::deny;

struct Acls {
  Acls(std::initializer_list<Binding> bindings) {
    for (const Binding& binding : bindings) REQUIRE(table.add(binding));
  }
  bool allows(Operation operation, std::string_view name,
              std::string_view host = "10.0.0.1") const {
    return authorizer.allows(table, {"User:a", host}, operation, topic, name);
  }
  bool writes_some() const {
    return authorizer.allows_some(table, {"User:a", "10.0.0.1"}, write, topic);
  }

  Table table;
  Authorizer authorizer{"", false};
};

/// Applies Kafka's rules by scanning all ACLs. Hosts must be plain addresses.
bool scan(const std::set<Binding>& bindings, const Requester& requester, Operation operation,
          ResourceType type, const std::string& name, bool allows_uncovered) {
  const std::set<std::pair<Operation, Operation>> implied{{read, describe},
                                                          {write, describe},
                                                          {Operation::remove, describe},
                                                          {alter, describe},
                                                          {alter_configs, describe_configs}};
  bool allowed = false;
  bool covered = false;
  for (const Binding& binding : bindings) {
    const bool covers = binding.pattern_type == literal
                            ? binding.name == name || binding.name == "*"
                            : name.substr(0, binding.name.size()) == binding.name;
    if (binding.resource_type != type || !covers) continue;
    covered = true;
    if (binding.principal != requester.principal && binding.principal != "User:*") continue;
    if (binding.host != requester.host && binding.host != "*") continue;
    const bool names_it = binding.operation == operation || binding.operation == all;
    if (binding.permission == deny && names_it) return false;
    if (binding.permission == allow &&
        (names_it || implied.contains({binding.operation, operation})))
      allowed = true;
  }
  return allowed || (allows_uncovered && !covered);
}

/// Generates short names from a small alphabet, so that many are prefixes of each other.
struct Sampler {
  template <class T>
  T one_of(std::initializer_list<T> values) {
    return values.begin()[random.next() % values.size()];
  }
  std::string name() {
    std::string text;
    for (std::uint64_t length = 1 + random.next() % 4; length > 0; --length)
      text += one_of({'a', 'a', 'b', 'b', '*', '\xff'});
    return text;
  }
  ResourceType type() { return one_of({topic, topic, ResourceType::group}); }
  Operation operation() { return one_of({read, write, describe, alter_configs, describe_configs}); }
  Binding binding() {
    return {type(),
            name(),
            one_of({literal, prefixed, prefixed}),
            one_of({"User:a", "User:b", "User:*"}),
            one_of({"*", "*", "10.0.0.1"}),
            one_of({all, operation()}),
            one_of({allow, allow, deny})};
  }

  RandomStream random;
};

}  // namespace

TEST_CASE("acl: a deny overrides an allow, and a super user overrides both") {
  Acls acls{{topic, "*", literal, "User:*", "*", all, allow},
            {topic, "pay", prefixed, "User:a", "*", write, deny}};
  CHECK(acls.allows(write, "orders"));
  CHECK(acls.allows(read, "payments"));
  CHECK_FALSE(acls.allows(write, "payments"));
  acls.authorizer = Authorizer("User:CN=x,O=y; User:a;", false);
  CHECK(acls.allows(write, "payments"));
  CHECK(acls.authorizer.is_super_user("User:CN=x,O=y"));
  CHECK_FALSE(acls.authorizer.is_super_user(""));
}

TEST_CASE("acl: allowing an operation implies Describe, but denying it implies nothing") {
  const Acls acls{{topic, "t", literal, "User:a", "*", read, allow},
                  {topic, "t", literal, "User:a", "*", write, deny},
                  {topic, "u", literal, "User:a", "*", read, allow},
                  {topic, "u", literal, "User:a", "*", describe, deny},
                  {topic, "v", literal, "User:a", "*", create, allow}};
  CHECK(acls.allows(describe, "t"));
  CHECK(acls.allows(read, "u"));
  CHECK_FALSE(acls.allows(describe, "u"));
  CHECK_FALSE(acls.allows(describe, "v"));
}

TEST_CASE("acl: a host is an address in any spelling, or a range") {
  const Acls acls{{topic, "t", literal, "User:a", "10.1.0.0/17", read, allow},
                  {topic, "t", literal, "User:a", "10.1.0.9", read, deny},
                  {topic, "t", literal, "User:a", "0:0:0:0:0:0:0:1", read, allow},
                  {topic, "t", literal, "User:a", "fe80::/10", read, allow}};
  for (const char* host : {"10.1.127.255", "::ffff:10.1.0.1", "::1", "fe80::7%eth0"})
    CHECK(acls.allows(read, "t", host));
  for (const char* host : {"10.1.128.0", "10.1.0.9", "::ffff:10.1.0.9", "a01::", "::2", ""})
    CHECK_FALSE(acls.allows(read, "t", host));
}

TEST_CASE(
    "acl: allow.everyone.if.no.acl.found opens only the resources that no ACL of any principal "
    "covers") {
  Acls acls{{topic, "pay", prefixed, "User:b", "10.9.9.9", read, allow}};
  CHECK_FALSE(acls.allows(write, "orders"));
  acls.authorizer = Authorizer("", true);
  CHECK(acls.allows(write, "orders"));
  CHECK_FALSE(acls.allows(write, "payments"));
}

TEST_CASE("acl: a longer prefix that does not match does not hide a shorter match (KAFKA-14265)") {
  const Acls acls{{topic, "f", prefixed, "User:a", "*", read, deny},
                  {topic, "fa", prefixed, "User:a", "*", read, allow},
                  {topic, "foobar", literal, "User:a", "*", read, allow}};
  CHECK_FALSE(acls.allows(read, "foobar"));
}

TEST_CASE("acl: a principal writes to some topic unless denials cover all of its patterns") {
  const auto acl = [](const char* name, PatternType type, Permission permission) {
    return Binding{topic, name, type, "User:a", "*", write, permission};
  };
  CHECK_FALSE(Acls{}.writes_some());
  CHECK(Acls{acl("ab", prefixed, allow), acl("ab", literal, deny), acl("abc", prefixed, deny)}
            .writes_some());
  CHECK(Acls{acl("*", literal, allow), acl("*", prefixed, deny)}.writes_some());
  CHECK_FALSE(Acls{acl("ab", prefixed, allow), acl("ac", literal, allow), acl("a", prefixed, deny)}
                  .writes_some());
  CHECK_FALSE(Acls{acl("ab", literal, allow), acl("ab", literal, deny)}.writes_some());
  CHECK_FALSE(Acls{acl("ab", prefixed, allow), acl("*", literal, deny)}.writes_some());
}

TEST_CASE("acl: a filter compares texts exactly, and Match finds all patterns that cover a name") {
  const Acls acls{{topic, "*", literal, "User:*", "*", read, allow},
                  {topic, "or", prefixed, "User:a", "*", read, allow},
                  {topic, "orders", literal, "User:a", "*", all, deny},
                  {ResourceType::group, "orders", literal, "User:a", "*", read, allow}};
  CHECK(acls.table.matching({}).size() == 4);
  CHECK(acls.table.matching({topic, "orders", PatternType::match}).size() == 3);
  CHECK(acls.table.matching({.name = "orders"}).size() == 2);
  CHECK(acls.table.matching({.pattern_type = prefixed}).size() == 1);
  CHECK(acls.table.matching({.principal = "User:*"}).size() == 1);
  CHECK(acls.table.matching({.operation = all}).size() == 1);
  CHECK(acls.table.matching({.permission = allow}).size() == 3);
  CHECK(acls.table.matching({.host = "10.0.0.1"}).empty());
}

TEST_CASE("acl: a malformed ACL is refused") {
  CHECK(check(Binding{topic, "t", literal, "User:a", "10.0.0.0/8", read, allow}).has_value());
  for (const Binding& bad :
       std::vector<Binding>{{ResourceType::any, "t", literal, "User:a", "*", read, allow},
                            {ResourceType{-1}, "t", literal, "User:a", "*", read, allow},
                            {ResourceType::cluster, "t", literal, "User:a", "*", read, allow},
                            {topic, "", prefixed, "User:a", "*", read, allow},
                            {topic, std::string(1025, 't'), literal, "User:a", "*", read, allow},
                            {topic, "t", PatternType::match, "User:a", "*", read, allow},
                            {topic, "t", literal, "a", "*", read, allow},
                            {topic, "t", literal, "User:a", "10.0.0.0/33", read, allow},
                            {topic, "t", literal, "User:a", "*", any, allow},
                            {topic, "t", literal, "User:a", "*", Operation{16}, allow},
                            {topic, "t", literal, "User:a", "*", read, Permission{0}}}) {
    CHECK_FALSE(check(bad).has_value());
  }
}

TEST_CASE("acl: the index agrees with a plain scan while ACLs are added and removed") {
  std::array<int, 2> verdicts{};
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    INFO("seed " << seed);
    Sampler samples{RandomStream(seed)};
    const bool allows_uncovered = seed % 2 == 0;
    const Authorizer authorizer("", allows_uncovered);
    Table table;
    std::set<Binding> bindings;
    for (int step = 0; step < 60; ++step) {
      if (!bindings.empty() && samples.one_of({true, false, false})) {
        const Binding old = *std::next(
            bindings.begin(), static_cast<std::ptrdiff_t>(samples.random.next() % bindings.size()));
        REQUIRE(table.remove(old));
        REQUIRE_FALSE(table.remove(old));
        bindings.erase(old);
      } else {
        const Binding fresh = samples.binding();
        REQUIRE(table.add(fresh) == bindings.insert(fresh).second);
      }
      for (int question = 0; question < 10; ++question) {
        const Requester requester{samples.one_of({"User:a", "User:c"}),
                                  samples.one_of({"10.0.0.1", "10.0.0.2"})};
        const auto [operation, type, name] =
            std::tuple{samples.operation(), samples.type(), samples.name()};
        const bool allowed = authorizer.allows(table, requester, operation, type, name);
        REQUIRE(allowed == scan(bindings, requester, operation, type, name, allows_uncovered));
        ++verdicts[allowed];
      }
    }
    REQUIRE(table.size() == bindings.size());
    REQUIRE(std::ranges::equal(table.matching({}), bindings));
  }
  CHECK(std::ranges::min(verdicts) > 10'000);
}

}  // namespace faultline::acl
