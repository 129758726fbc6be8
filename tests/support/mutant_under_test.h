// FAULTLINE_MUTANT=NAME runs a test program with that mistake planted (base/mutant.h). `./dev mutants` expects it to fail then.
#pragma once

namespace faultline {

/// Returns: false if the environment names a mutant that does not exist.
bool choose_mutant_under_test();

}  // namespace faultline
