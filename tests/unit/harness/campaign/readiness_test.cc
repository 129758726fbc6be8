// Tests how a server tells the process that started it that it is ready.
#include "harness/real/readiness.h"

#include <cstdlib>

#include "catch2.h"

namespace faultline::harness {
namespace {

TEST_CASE("readiness: only the listener of this start hears that the server is ready") {
  ReadinessListener earlier = ReadinessListener::open().value();
  ReadinessListener listener = ReadinessListener::open().value();
  CHECK(!listener.has_heard_ready());

  std::string variable = listener.variable();
  ::putenv(variable.data());
  notify_ready();
  ::unsetenv("NOTIFY_SOCKET");

  CHECK(listener.has_heard_ready());
  CHECK(listener.has_heard_ready());
  CHECK(!earlier.has_heard_ready());
}

}  // namespace
}  // namespace faultline::harness
