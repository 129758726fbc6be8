// Says which of a program's files outlive its run.
#pragma once

#include <string>
#include <vector>

namespace faultline::harness {

/// This file in a run's folder says why some files could not be saved.
inline constexpr const char* not_kept_file = "NOT-KEPT.txt";

/// The files that a run saves at its end. See Machine::copy_out().
struct KeptFiles {
  std::vector<std::string> paths{};
  std::string folder{};
};

}  // namespace faultline::harness
