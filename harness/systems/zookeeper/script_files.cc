#include "harness/systems/zookeeper/script_files.h"

namespace faultline::harness::zk {

std::span<const script::File> zookeeper_scripts() {
  static constexpr script::File files[] = {
#include "zookeeper_scripts.inc"
  };
  return files;
}

}  // namespace faultline::harness::zk
