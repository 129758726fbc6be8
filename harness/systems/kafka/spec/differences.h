// The one table of the known differences between Faultline's broker and Apache Kafka.
//
// Under `like`, a result carries Kafka's name. So each difference that can change a result is
// either imitated, or the result names it in the row "unlike Kafka" whenever the scenario can meet
// it. The reference is generated from this table, and differences_test.cc walks it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "harness/systems/kafka/spec/spec.h"
#include "reports/row.h"

namespace faultline::harness {

class Exposure;

/// What a Kafka profile does about a difference.
enum class Treatment : std::uint8_t {
  absent,    // That release of Kafka behaves like our broker, or lacks the feature.
  imitated,  // The simulated broker or client behaves like Kafka.
  named,     // The result names the difference if the scenario can meet it.
  harmless,  // No result of Faultline's own workloads depends on it.
};
std::string_view to_string(Treatment treatment);

struct KafkaDifference {
  std::string_view id;
  std::string_view subject;  // A few words without a comma, for the short form of a result.
  /// What each side does. It begins in lower case, and has no full stop at its end.
  std::string_view text;
  Treatment in_kafka_3 = Treatment::named;
  Treatment in_kafka_4 = Treatment::named;
  /// For a named difference, `can_meet` in words. For a harmless one, the reason.
  std::string_view when{};
  bool (*can_meet)(const Exposure&) = nullptr;  // Only a named difference has it.
  std::string_view source;                      // The classes of Kafka 4.4 that were read.
  /// The test or the experiment that shows it on a running Kafka 4.4. It is empty if there is none.
  std::string_view shown_by{};

  /// Requires: `like` is a Kafka profile.
  Treatment treatment(Like like) const;
};

std::span<const KafkaDifference> kafka_differences();

/// Returns the named differences that some seed of the scenario can meet. There are none unless our
/// broker runs under a Kafka profile.
std::vector<const KafkaDifference*> differences_met_by(const Scenario& scenario);
/// Returns the row "unlike Kafka", or nothing if the scenario can meet no difference.
std::optional<reports::Row> unlike_kafka_row(const Scenario& scenario);

/// Returns whether the brokers lose records as Kafka does in the rows "retention-grace" and
/// "share-start". They do not in a test of applications, whose verdict would blame the program.
bool imitates_silent_losses(const Scenario& scenario);

}  // namespace faultline::harness
