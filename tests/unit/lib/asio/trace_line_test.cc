// Tests the formatting of an event as a line of JSON. real_world_test.cc covers the text format.
#include <array>

#include "catch2.h"
#include "runtime/asio/trace_line.h"

using namespace faultline;

TEST_CASE(
    "trace line: JSON has time, level, component and event, and stays well-formed whatever a peer "
    "has sent") {
  const std::array fields{TraceField("broker", -2), TraceField("name", "a\"\\\n\xc3\xa9\xff")};
  CHECK(
      trace_line(TraceFormat::json, WallTime(86'400s + 5us),
                 {"cluster.broker_fenced", TraceLevel::notice}, fields) ==
      R"({"time":"1970-01-02T00:00:00.000005Z","level":"notice","component":"cluster","event":"broker_fenced","broker":-2,)"
      R"("name":"a\"\\\u000a)"
      "\xc3\xa9\xef\xbf\xbd"
      "ff\"}\n");
}
