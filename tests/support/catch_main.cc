// The main() of every unit test. With Catch2 2 this unit also holds the whole runner, which is slow
// to compile, so the tests share it.
#define CATCH_CONFIG_RUNNER
#include "catch2.h"
#include "tier.h"

#if __has_include(<catch2/catch_session.hpp>)
#include <catch2/catch_session.hpp>
#endif

int main(int argc, char** argv) {
  Catch::Session session;
  if (const int status = session.applyCommandLine(argc, argv); status != 0) return status;

  // Without a filter, the tier selects the cases.
  std::vector<std::string>& filter = session.configData().testsOrTags;
  const std::string_view tier = faultline::test_tier();
  if (filter.empty() && tier != "nightly")
    filter = {tier == "ci" ? "~[nightly]" : "~[nightly]~[ci]"};
  return session.run();
}
