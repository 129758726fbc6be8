// harness::main(): the whole command line for a system of your own: run, shrink, why, report, hunt and known-bugs.
//
//   int main(int argc, char** argv) { return faultline::harness::main(argc, argv, MySystem()); }
#pragma once

#include "harness/system.h"

namespace faultline::harness {

/// Returns: the exit status.
int main(int argc, char** argv, const System& system);

}  // namespace faultline::harness
