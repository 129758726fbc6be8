#include "sim/disk/choices.h"

namespace faultline::sim {

RandomChoices::RandomChoices(RandomStream& random) : random_(random) {
  for (Mood& mood : moods_) {
    switch (random_.below(4)) {
      case 0: mood = Mood::durable; break;
      case 1: mood = Mood::newest; break;
      default: mood = Mood::mixed;
    }
  }
  // A torn page is a mixture of versions. If all sectors were biased towards the same version, the
  // page would be whole again.
  moods_[static_cast<std::size_t>(Kind::torn_versions)] = Mood::mixed;
  moods_[static_cast<std::size_t>(Kind::sector)] = Mood::mixed;
  if (moods_[static_cast<std::size_t>(Kind::tear)] == Mood::newest)
    moods_[static_cast<std::size_t>(Kind::tear)] = Mood::mixed;
}

std::uint64_t RandomChoices::choose(Kind kind, std::uint64_t count) {
  switch (moods_[static_cast<std::size_t>(kind)]) {
    case Mood::durable: return 0;
    case Mood::newest: return count - 1;
    case Mood::mixed: break;
  }
  if (kind == Kind::tear) return random_.below(4) == 0 ? 1 : 0;
  if (kind == Kind::length) {  // Most bugs appear at the two extremes.
    const std::uint64_t sample = random_.below(4);
    if (sample == 0) return 0;
    if (sample == 1) return count - 1;
  }
  return random_.below(count);
}

}  // namespace faultline::sim
