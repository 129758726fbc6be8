// Tests when a debugger's messages mean that the program is suspended, or has to respond.
#include "app/protocols/debugger_wire.h"

#include "catch2.h"

namespace faultline::harness {
namespace {

std::string framed(const std::string& json) {
  return "Content-Length: " + std::to_string(json.size()) + "\r\n\r\n" + json;
}

std::string jdwp_packet(char id, char flags, char set, char command, const std::string& data = "") {
  return std::string{0,     0,   0,      static_cast<char>(11 + data.size()), 0, 0, 0, id,
                     flags, set, command} +
         data;
}

TEST_CASE("a stop that overtakes the response to a step still suspends the program") {
  const std::unique_ptr<DebuggerWire> wire = DebuggerWire::of(Debugger::debugpy);
  const std::string stopped = framed(R"({"type": "event", "event": "stopped"})");
  for (const char byte : stopped) REQUIRE(wire->read_from_program({&byte, 1}));
  CHECK(wire->is_suspended());

  REQUIRE(wire->read_from_debugger(framed(R"({"type": "request", "command": "next", "seq": 7})")));
  CHECK(!wire->is_suspended());
  CHECK(wire->awaits_response());

  REQUIRE(wire->read_from_program(
      stopped +
      framed(R"({"type": "response", "command": "next", "request_seq": 7, "success": true})")));
  CHECK(wire->is_suspended());
  CHECK(!wire->awaits_response());
}

TEST_CASE("a request of a web page is no debugger's") {
  for (const Debugger debugger : {Debugger::debugpy, Debugger::jdwp})
    CHECK(!DebuggerWire::of(debugger)->read_from_debugger("POST / HTTP/1.1\r\n" + framed("{}")));
}

TEST_CASE("a JVM is suspended until its counts are zero, or one thread steps") {
  const std::unique_ptr<DebuggerWire> wire = DebuggerWire::of(Debugger::jdwp);
  REQUIRE(wire->read_from_debugger("JDWP-Handshake"));
  CHECK(wire->awaits_response());
  REQUIRE(wire->read_from_program("JDWP-Handshake"));
  CHECK(!wire->awaits_response());

  const auto event = [&](char policy, const std::string& thread) {
    REQUIRE(
        wire->read_from_program(jdwp_packet(1, 0, 64, 100, policy + std::string(9, 0) + thread)));
  };
  const auto command = [&](char set, char number, const std::string& thread = "") {
    REQUIRE(wire->read_from_debugger(jdwp_packet(2, 0, set, number, thread)));
  };

  event(1, "thread-a");
  event(1, "thread-b");
  command(11, 3, "thread-a");
  CHECK(wire->is_suspended());
  command(1, 9);
  CHECK(!wire->is_suspended());

  event(2, "thread-a");
  command(11, 3, "thread-a");
  CHECK(!wire->is_suspended());
  event(1, "thread-a");
  CHECK(wire->is_suspended());
  command(1, 9);
  CHECK(!wire->is_suspended());
}

}  // namespace
}  // namespace faultline::harness
