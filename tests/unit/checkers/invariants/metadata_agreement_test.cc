#include "checkers/invariants/observed/metadata_agreement.h"

#include <array>

#include "base/random.h"
#include "catch2.h"
#include "checkers/rules.h"

namespace faultline::checkers {
namespace {

std::vector<ToldMetadata> agreeing_brokers() {
  std::vector<ToldMetadata> round;
  for (const char* node : {"broker-0", "broker-1", "broker-2"})
    round.push_back({.node = node,
                     .brokers = {0, 1, 2},
                     .features = {{"metadata.version", 20}},
                     .topics = {{{"orders", "A"},
                                 {.partitions = {{0, {0, 3, {0, 1, 2}, {0, 1, 2}}}},
                                  .settings = {{"retention.ms", "5"}}}}}});
  return round;
}

ToldMetadata::Topic& told_orders(ToldMetadata& told) { return told.topics.at({"orders", "A"}); }

struct ToldMistake {
  std::string_view variant;
  void (*make)(ToldMetadata& told);
};

constexpr auto told_mistakes = std::to_array<ToldMistake>({
    {"topic", [](ToldMetadata& told) { told.topics.erase({"orders", "A"}); }},
    {"topic", [](ToldMetadata& told) { told.topics[{"orders", "B"}] = {}; }},
    {"feature", [](ToldMetadata& told) { told.features.clear(); }},
    {"feature", [](ToldMetadata& told) { told.features["share.version"] = 1; }},
    {"brokers", [](ToldMetadata& told) { told.brokers.erase(1); }},
    {"partition", [](ToldMetadata& told) { told_orders(told).partitions[1] = {}; }},
    {"partition", [](ToldMetadata& told) { told_orders(told).partitions[0].leader = 1; }},
    {"partition", [](ToldMetadata& told) { told_orders(told).partitions[0].leader_epoch = 2; }},
    {"partition", [](ToldMetadata& told) { told_orders(told).partitions[0].isr.erase(2); }},
    {"partition", [](ToldMetadata& told) { told_orders(told).partitions[0].replicas = {1, 0, 2}; }},
    {"setting", [](ToldMetadata& told) { told_orders(told).settings.clear(); }},
    {"setting", [](ToldMetadata& told) { told_orders(told).settings["retention.ms"] = "6"; }},
});

TEST_CASE("metadata agreement: the finding names the nodes and what each tells") {
  std::vector<ToldMetadata> round = agreeing_brokers();
  round[1].topics[{"deleted", "D"}].partitions[0] = {};
  MetadataAgreement agreement;
  CHECK(!agreement.is_reached());
  agreement.observe(round);
  const Finding finding = agreement.finding("after 5s");
  CHECK(finding.anomaly == anomaly::metadata_differ);
  CHECK(to_text(finding.sentence) ==
        "after 5s, the topic deleted (id D) is absent on broker-0 and broker-2, but present on "
        "broker-1");
}

TEST_CASE("metadata agreement: a feature at level 0 need not be listed") {
  std::vector<ToldMetadata> round = agreeing_brokers();
  round[0].features["kraft.version"] = 0;
  MetadataAgreement agreement;
  agreement.observe(round);
  CHECK(agreement.is_reached());
}

TEST_CASE("metadata agreement: while topics come and go, exactly a lasting difference counts") {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    RandomStream random = RandomSource(seed).stream("rounds");
    const ToldMistake& mistake = told_mistakes[seed % told_mistakes.size()];
    const std::size_t wrong = random.below(3);
    const std::uint64_t rounds_with_mistake = 2 + random.below(5);

    MetadataAgreement agreement;
    for (std::uint64_t i = 0; i <= rounds_with_mistake; ++i) {
      std::vector<ToldMetadata> round = agreeing_brokers();
      // No round is free of differences, because only one broker knows the newest topic.
      round[random.below(3)].topics[{"newest", std::to_string(i)}] = {};
      if (i < rounds_with_mistake) mistake.make(round[wrong]);
      agreement.observe(round);
      REQUIRE(agreement.is_reached() == (i == rounds_with_mistake));
      if (i == 0 || agreement.is_reached()) continue;
      const Finding finding = agreement.finding("");
      CHECK(finding.variant == mistake.variant);
      CHECK(to_text(finding.sentence).find("newest") == std::string::npos);
    }
  }
}

}  // namespace
}  // namespace faultline::checkers
