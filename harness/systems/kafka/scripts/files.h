// The conformance scripts of this folder, which are compiled into the program.
#pragma once

#include "harness/script/script.h"

namespace faultline::harness {

std::span<const script::File> kafka_scripts();

}  // namespace faultline::harness
