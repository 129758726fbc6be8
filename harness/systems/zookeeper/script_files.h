// The conformance scripts in scripts/, which are compiled into the program.
#pragma once

#include "harness/script/script.h"

namespace faultline::harness::zk {

std::span<const script::File> zookeeper_scripts();

}  // namespace faultline::harness::zk
