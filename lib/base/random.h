// Counter-based named random streams (after Salmon et al., "Parallel random numbers: as easy as 1,
// 2, 3", SC'11).
//
// A random value is a pure function of (seed, stream name, number of values that the stream has
// produced). Removing one consumer of randomness from a run therefore changes no other consumer's
// values, which makes replay and shrinking possible. Derive a stream once and keep it: deriving
// hashes the name, while a value costs only a nanosecond.
//
// All streams of a simulated world also mix in a shared salt, which is 0 until sim::World::reseed()
// changes it. That single assignment reseeds every stream, wherever it is stored.
//
// This code uses no floating point and no std distributions, because their results differ between
// compilers and machines. Sample only one value per statement, because the evaluation order of
// arguments also differs between compilers.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "base/time.h"

namespace faultline {

/// Multiplies two 64-bit values and folds the 128-bit product into 64 bits. Every hash in this
/// program uses this mixing step.
inline std::uint64_t mix64(std::uint64_t a, std::uint64_t b) {
  __extension__ using Wide = unsigned __int128;
  const Wide product = static_cast<Wide>(a) * b;
  return static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64);
}

/// Returns a 64-bit hash of `text` that is the same on every compiler and machine.
std::uint64_t hash_text(std::string_view text, std::uint64_t seed = 0);

/// A probability as an exact fraction.
struct Ratio {
  std::uint32_t numerator = 0;
  std::uint32_t denominator = 1;

  bool operator==(const Ratio&) const = default;
};

inline constexpr std::uint64_t no_salt = 0;

class RandomStream {
 public:
  RandomStream() = default;
  /// Requires: `salt` stays valid as long as the stream is used.
  explicit RandomStream(std::uint64_t key, const std::uint64_t* salt = &no_salt)
      : key_(key), salt_(salt) {}

  /// Returns 64 uniformly distributed bits.
  std::uint64_t next() {
    const std::uint64_t key = key_ ^ *salt_;
    // Two rounds are needed, because a single multiplication shows patterns for consecutive
    // counters.
    const std::uint64_t round =
        mix64(key ^ 0x9e3779b97f4a7c15u, ++counter_ * 0xd6e8feb86659fd93u ^ key);
    return mix64(round ^ 0xa0761d6478bd642fu, key ^ 0xe7037ed1a0b428dbu);
  }

  /// Returns a uniformly distributed value in [0, bound). Requires: bound > 0.
  std::uint64_t below(std::uint64_t bound) {
    ENSURE(bound > 0);
    __extension__ using Wide = unsigned __int128;
    return static_cast<std::uint64_t>((static_cast<Wide>(next()) * bound) >> 64);
  }

  /// Returns a uniformly distributed value in [low, high], including both ends. Requires: low <=
  /// high.
  std::int64_t between(std::int64_t low, std::int64_t high);
  Duration between(Duration low, Duration high) {
    return Duration(between(low.count(), high.count()));
  }

  /// Returns true with probability `ratio`.
  bool chance(Ratio ratio) { return below(ratio.denominator) < ratio.numerator; }

  /// Returns an exponentially distributed duration of at most 18 times `mean`. Uses a table and
  /// integer arithmetic.
  Duration exponential(Duration mean);

  /// Returns a uniformly chosen element of `items`. Requires: `items` is not empty.
  template <class T>
  const T& pick(std::span<const T> items) {
    return items[below(items.size())];
  }

  /// Shuffles `items` uniformly with the Fisher-Yates algorithm.
  template <class T>
  void shuffle(std::span<T> items) {
    for (std::size_t i = items.size(); i > 1; --i) {
      const std::size_t j = below(i);
      std::swap(items[i - 1], items[j]);
    }
  }

  std::uint64_t samples() const { return counter_; }

 private:
  std::uint64_t key_ = 0;
  std::uint64_t counter_ = 0;
  const std::uint64_t* salt_ = &no_salt;
};

/// A family of streams that share one seed. A child is identified only by its name.
class RandomSource {
 public:
  /// Requires: `salt` stays valid as long as any stream of the family is used.
  explicit RandomSource(std::uint64_t seed, const std::uint64_t* salt = &no_salt)
      : seed_(seed), salt_(salt) {}

  RandomStream stream(std::string_view name) const {
    return RandomStream(hash_text(name, seed_), salt_);
  }
  RandomSource child(std::string_view name) const {
    return RandomSource(hash_text(name, seed_ ^ 0x5851f42d4c957f2du), salt_);
  }
  std::uint64_t seed() const { return seed_; }

 private:
  std::uint64_t seed_;
  const std::uint64_t* salt_;
};

}  // namespace faultline
