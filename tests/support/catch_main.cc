// The main() of every unit test. With Catch2 2 this unit also holds the whole runner, which is slow
// to compile, so the tests share it.
#define CATCH_CONFIG_RUNNER
#include "catch2.h"
#include "tier.h"

#if __has_include(<catch2/catch_session.hpp>)
#include <catch2/catch_session.hpp>
#endif

namespace {

// CTest reports a program with this status as skipped: cmake/Tests.cmake.
constexpr int skipped_status = 77;
bool has_skipped = false;

}  // namespace

void faultline::skip_test(std::string_view reason) {
  const char* const no_skips = std::getenv("FAULTLINE_NO_SKIPS");
  if (test_tier() != "quick" || (no_skips != nullptr && no_skips == std::string_view("ON")))
    FAIL("This run skips nothing, but the case " << reason);
  WARN("Skipped: the case " << reason);
  has_skipped = true;
}

int main(int argc, char** argv) {
  Catch::Session session;
  if (const int status = session.applyCommandLine(argc, argv); status != 0) return status;

  // Without a filter, the tier selects the cases.
  std::vector<std::string>& filter = session.configData().testsOrTags;
  const std::string_view tier = faultline::test_tier();
  if (filter.empty() && tier != "nightly")
    filter = {tier == "ci" ? "~[nightly]" : "~[nightly]~[ci]"};
  // Catch2's own status is the number of failures, which could be that of a skip.
  if (session.run() != 0) return 1;
  return has_skipped ? skipped_status : 0;
}
