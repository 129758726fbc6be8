// TestProgram: the program whose command line is carried out. That is `faultline`, or a user's program (main.h).
#pragma once

#include <string>
#include <vector>

namespace faultline::harness {
class System;
}

namespace faultline::cli {

struct TestProgram {
  std::string name{};                             // as it was called. Each command that is printed for the user begins with it
  std::vector<const harness::System*> systems{};  // that it tests; a scenario that names none is of the first
};

}  // namespace faultline::cli
