// `TestProgram` describes the running executable, which is either `faultline` or a user's own test
// program (main.h).
#pragma once

#include <string>
#include <vector>

namespace faultline::harness {
class System;
}

namespace faultline::cli {

struct TestProgram {
  /// The name by which the program was invoked. Each command printed for the user begins with it.
  std::string name{};
  /// The systems that the program tests. A scenario that names no system uses the first.
  std::vector<const harness::System*> systems{};
};

}  // namespace faultline::cli
