// Known bugs are armed for one thread and one scope.
#include "base/bug.h"

#include <array>
#include <thread>

#include "catch2.h"

using namespace faultline;

namespace {

constexpr Bug first_bug{"first", "a mistake", "a rule"};
constexpr Bug second_bug{"second", "a mistake", "a rule"};

}  // namespace

TEST_CASE("known bugs: the innermost scope decides which bugs are armed") {
  CHECK_FALSE(any_bug_armed());
  {
    const ArmedBugs outer({&first_bug});
    CHECK(any_bug_armed());
    CHECK_FALSE(bug(second_bug));
    {
      const ArmedBugs none({});
      CHECK_FALSE(any_bug_armed());
    }
    CHECK(bug(first_bug));
  }
  CHECK_FALSE(bug(first_bug));
}

TEST_CASE("known bugs: a bug that is armed on one thread is not armed on another") {
  const ArmedBugs armed({&first_bug});
  bool elsewhere = true;
  std::thread([&] { elsewhere = any_bug_armed(); }).join();
  CHECK_FALSE(elsewhere);
}

TEST_CASE("known bugs: a bug can be found by name") {
  constexpr std::array catalog{&first_bug, &second_bug};
  CHECK(find_bug(catalog, "second") == &second_bug);
  CHECK(find_bug(catalog, "third") == nullptr);
}
