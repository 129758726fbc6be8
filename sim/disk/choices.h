// Choices decides which data survives a power loss, one decision at a time.
//
// In a run the decisions come from a random stream. A test supplies every possible sequence of
// decisions, and so sees every disk state that the simulator can produce.
#pragma once

#include <array>
#include <cstdint>

#include "base/random.h"

namespace faultline::sim {

class Choices {
 public:
  enum class Kind : std::uint8_t { name, length, page, tear, torn_versions, sector };
  static constexpr std::size_t kinds = 6;

  virtual ~Choices() = default;
  /// Returns a value in [0, count). By convention, 0 selects the durable state and count - 1
  /// selects the newest state. Requires: count > 1.
  virtual std::uint64_t choose(Kind kind, std::uint64_t count) = 0;
};

/// Chooses at random. A real power loss often destroys either all unsynced data or none of it,
/// which independent choices per page would almost never produce. So this class first samples a
/// bias (`Mood`) for each kind of decision, and keeps it for the whole power loss.
class RandomChoices final : public Choices {
 public:
  explicit RandomChoices(RandomStream& random);
  std::uint64_t choose(Kind kind, std::uint64_t count) override;

 private:
  enum class Mood : std::uint8_t { durable, newest, mixed };

  RandomStream& random_;
  std::array<Mood, kinds> moods_{};
};

}  // namespace faultline::sim
