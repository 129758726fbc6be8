// TestProgram: the program whose command line is carried out. That is `faultline`, or a user's program (main.h).
#pragma once

#include <string>

namespace faultline::harness {
class System;
}

namespace faultline::cli {

struct TestProgram {
  std::string name{};                       // as it was called. Each command that is printed for the user begins with it
  const harness::System* system = nullptr;  // what it tests
};

}  // namespace faultline::cli
