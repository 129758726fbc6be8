// harness::main() provides the complete command line for your own system: run, shrink, why, report,
// hunt and known-bugs.
//
//   int main(int argc, char** argv) { return faultline::harness::main(argc, argv, MySystem()); }
#pragma once

#include "harness/system.h"

namespace faultline::harness {

/// Returns: the exit status.
int main(int argc, char** argv, const System& system);

}  // namespace faultline::harness
