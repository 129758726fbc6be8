#include "harness/systems/kafka/scripts/files.h"

namespace faultline::harness {

std::span<const script::File> kafka_scripts() {
  static constexpr script::File files[] = {
#include "kafka_scripts.inc"
  };
  return files;
}

}  // namespace faultline::harness
