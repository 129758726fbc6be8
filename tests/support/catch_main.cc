// The one translation unit that holds Catch2's runner; it is slow to compile, so every test executable shares it.
#define CATCH_CONFIG_RUNNER
#include <catch2/catch.hpp>

#include "tests/support/mutant_under_test.h"

int main(int argc, char** argv) { return faultline::choose_mutant_under_test() ? Catch::Session().run(argc, argv) : 2; }
