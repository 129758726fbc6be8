// The main() of every unit test. With Catch2 2 this unit also holds the whole runner, which is slow
// to compile, so the tests share it.
#define CATCH_CONFIG_RUNNER
#include "catch2.h"

#if __has_include(<catch2/catch_session.hpp>)
#include <catch2/catch_session.hpp>
#endif

int main(int argc, char** argv) { return Catch::Session().run(argc, argv); }
