// Tests the rule that finds hidden topics, against a model with the broker's own authorizer.
#include <algorithm>

#include "base/random.h"
#include "broker/client/admin/visibility_rule.h"
#include "broker/security/acl/authorizer.h"
#include "catch2.h"

using namespace faultline;

namespace {

using client::ClientResult;
using client::ResourceNames;

/// A cluster with random topics and ACLs, in which topics come and go between two requests.
class GuardedCluster {
 public:
  enum class Total : std::uint8_t { served, denied, unsupported, times_out };

  explicit GuardedCluster(std::uint64_t seed) : random_(seed) {
    total = static_cast<Total>(random_.below(4));
    for (std::int64_t left = random_.between(0, 4); left > 0; --left) topics_.insert(some_name());
    lasting = ever = topics_;
    for (std::int64_t left = random_.between(0, 3); left > 0; --left) acls_.add(some_acl());
    if (random_.chance({1, 2})) acls_.add({.name = "*", .principal = "User:ops", .host = "*"});
    opens_uncovered_ = random_.chance({1, 3});
  }

  ClientResult<> check() {
    const ResourceNames listed = visible();
    return client::check_nothing_hidden(
        acl::ResourceType::topic, listed,
        {.visible = [this]() -> ClientResult<ResourceNames> { return visible(); },
         .total = [this] { return all(); },
         .acls = [this]() -> ClientResult<std::vector<acl::Binding>> { return acls_.matching({}); },
         .denied_among = [this](const ResourceNames& names) -> ClientResult<ResourceNames> {
           return denied_among(names);
         }});
  }

  bool may_describe(const std::string& name) const {
    return acl::Authorizer("", opens_uncovered_)
        .allows(acls_, {"User:ops", "10.0.0.1"}, acl::Operation::describe, acl::ResourceType::topic,
                name);
  }

  /// No pattern of the model has a "c" or more than two letters, so these stand for all names.
  bool may_describe_any_name() const {
    std::vector<std::string> names{"a", "b", "c"};
    for (std::size_t i = 0; names[i].size() < 3; ++i) {
      for (const char letter : {'a', 'b', 'c'}) names.push_back(names[i] + letter);
    }
    return std::ranges::all_of(names, [this](const auto& name) { return may_describe(name); });
  }

  Total total = Total::served;
  ResourceNames lasting;    // The topics that have existed all the time.
  ResourceNames ever;       // The topics that have existed at some time.
  ResourceNames described;  // The topics of which the user has received a description.

 private:
  std::string some_name(std::int64_t letters_max = 3) {
    std::string name;
    for (std::int64_t left = random_.between(1, letters_max); left > 0; --left)
      name += random_.chance({1, 2}) ? 'a' : 'b';
    return name;
  }

  acl::Binding some_acl() {
    acl::Binding binding{.name = some_name(2), .principal = "User:ops", .host = "*"};
    if (random_.chance({1, 2})) binding.pattern_type = acl::PatternType::prefixed;
    if (random_.chance({1, 3})) binding.principal = "User:other";
    if (random_.chance({1, 3})) binding.permission = acl::Permission::deny;
    return binding;
  }

  void create_or_delete() {
    const std::string name = some_name();
    if (topics_.erase(name) == 0) topics_.insert(name);
    lasting.erase(name);
    ever.insert(name);
  }

  ResourceNames visible() {
    ResourceNames names = topics_;
    std::erase_if(names, [this](const std::string& name) { return !may_describe(name); });
    described.insert(names.begin(), names.end());
    return names;
  }

  ClientResult<ResourceNames> all() {
    create_or_delete();
    if (total == Total::served) return topics_;
    if (total == Total::denied)
      return client::ClientError(protocol::ErrorCode::cluster_authorization_failed, "");
    return Error(total == Total::unsupported ? Errc::unsupported : Errc::timed_out);
  }

  ResourceNames denied_among(ResourceNames names) {
    create_or_delete();
    std::erase_if(names, [this](const std::string& name) { return may_describe(name); });
    return names;
  }

  RandomStream random_;
  ResourceNames topics_;
  acl::Table acls_;
  bool opens_uncovered_ = false;
};

constexpr std::uint64_t visibility_seeds = 4'000;

/// Returns the number of seeds in which the rule succeeds although a topic stays hidden.
int overlooked_topics() {
  int overlooked = 0;
  for (std::uint64_t seed = 1; seed <= visibility_seeds; ++seed) {
    GuardedCluster cluster(seed);
    if (cluster.check() && !std::ranges::includes(cluster.described, cluster.lasting)) ++overlooked;
  }
  return overlooked;
}

}  // namespace

TEST_CASE("visibility: the rule succeeds only if the user has seen every lasting topic") {
  CHECK(overlooked_topics() == 0);
  const ArmedBugs armed({&bugs::listing_taken_for_all});
  CHECK(overlooked_topics() > 0);
}

TEST_CASE("visibility: topics that come and go raise no alarm, and a missing total is no proof") {
  using Total = GuardedCluster::Total;
  int successes = 0;
  for (std::uint64_t seed = 1; seed <= visibility_seeds; ++seed) {
    CAPTURE(seed);
    GuardedCluster cluster(seed);
    const ClientResult<> result = cluster.check();
    if (result) ++successes;

    const auto is_allowed = [&](const std::string& name) { return cluster.may_describe(name); };
    if (cluster.total == Total::times_out) {
      REQUIRE(!result.has_value());
    } else if (cluster.total != Total::served) {
      REQUIRE(result.has_value() == cluster.may_describe_any_name());
    } else if (std::ranges::all_of(cluster.ever, is_allowed)) {
      REQUIRE(result.has_value());
    }
    if (!result && cluster.total != Total::times_out)
      REQUIRE(result.error().detail.contains("Describe on"));
  }
  CHECK(successes > 1'000);
}
