#include "harness/programs/logged_mistakes.h"

#include <algorithm>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/random.h"
#include "catch2.h"

namespace faultline::harness {
namespace {

std::vector<std::string> signatures_in_log(std::string_view log) {
  std::vector<std::string> signatures;
  MistakeReader reader;
  for (const auto line : std::views::split(log, '\n')) {
    for (const LoggedMistake& mistake : reader.take(std::string_view(line)))
      signatures.push_back(mistake.signature());
  }
  if (const auto last = reader.finish()) signatures.push_back(last->signature());
  return signatures;
}

// Each log has one mistake, whose signature begins with the second text.
constexpr std::pair<std::string_view, std::string_view> faulty_logs[] = {
    {"[main] ERROR Unexpected error\njava.lang.NullPointerException: x is null\n"
     "\tat java.base/java.util.Objects.requireNonNull(Objects.java:233)\n"
     "\tat kafka.server.KafkaApis.handle(KafkaApis.scala:12)",
     "NullPointerException at KafkaApis.handle"},
    {"java.util.concurrent.CompletionException: java.lang.IllegalStateException: no\n"
     "\tat a.Outer.run(Outer.java:1)\nCaused by: java.lang.IllegalStateException: no\n"
     "\tat a.Quorum.elect(Quorum.java:2)\n\t... 3 more",
     "IllegalStateException at Quorum.elect"},
    {"Exception in thread \"cleaner\" java.io.IOException: gone\n\tat a.Cleaner.run(C.java:1)",
     "IOException at Cleaner.run"},
    {"ERROR Uncaught exception in thread 'io':\na.OwnException: x\n\tat a.Io.run(Io.java:1)",
     "OwnException at Io.run"},
    {R"({"stack":"java.lang.ClassCastException: a\n\tat a.Cast.of(Cast.java:1)\n","level":"E"})",
     "ClassCastException at Cast.of"},
    {"TypeError: x is not a function\n    at serve (/srv/a.js:1:2)", "TypeError: x is not"},
    {"Traceback (most recent call last):\n  File \"s.py\", line 3, in serve\n    a[k]\nKeyError: 7",
     "KeyError at serve"},
    {"Exception in thread Thread-1 (flush):\nTraceback (most recent call last):\n"
     "  File \"s.py\", line 3, in flush\nRuntimeError: no",
     "RuntimeError at flush"},
    {"2027/01/09 http: panic serving 10.0.0.1:9: runtime error: index out of range [3]",
     "http: panic serving runtime error"},
    {"panic: assignment to entry in nil map\n\ngoroutine 7 [running]:", "panic: assignment"},
    {"thread 'worker' (12) panicked at src/log.rs:7:5:\nattempt to subtract with overflow",
     "thread 'worker' panicked at attempt to subtract"},
    {"    exception error: no function clause matching queue:out(x)", "    exception error: no"},
    {"    exception error: no match of right hand side value\n   undefined", "    exception error"},
    {"server: log.c:12: append: Assertion `end >= start' failed.", "server: append: Assertion"},
    {"terminate called after throwing an instance of 'std::out_of_range'", "terminate called"},
};

constexpr std::string_view harmless_logs[] = {
    "ERROR the leader is not available\nFATAL no quorum",
    "WARN a client has sent the text java.lang.NullPointerException\nINFO next",
    "java.io.IOException: Connection to 1 was disconnected\n\tat a.Net.send(Net.java:1)",
    ("java.lang.IllegalStateException: x\n\tat a.B.c(B.java:1)\nCaused by: java.io.EOFException\n"
     "\tat a.B.d(B.java:2)"),
    "Exception in thread \"peer\" java.net.SocketException: Connection reset\n\tat a.B.c(B.java:1)",
    "Traceback (most recent call last):\n  File \"s.py\", line 3, in serve\nTimeoutError: late",
    ("Traceback (most recent call last):\n  File \"s.py\", line 3, in find\nKeyError: 7\n\n"
     "During handling of the above exception, another exception occurred:\n\n"
     "Traceback (most recent call last):\n  File \"s.py\", line 5, in find\nNotFound: 7"),
    ("Exception in thread Thread-9 (serve):\nTraceback (most recent call last):\n"
     "  File \"s.py\", line 3, in serve\nBrokenPipeError: [Errno 32] Broken pipe"),
    "java.lang.IllegalArgumentException: Invalid key format\n\tat a.Key.parse(Key.java:1)",
    "INFO do not panic: the peer will return",
    "    exception error: no match of right hand side value {error,timeout}",
    "    exception error: no case clause matching\n   {error,noproc}",
};

}  // namespace

TEST_CASE("server log: a programming error, a panic or a dead thread is a mistake") {
  for (const auto& [log, signature] : faulty_logs) {
    CAPTURE(log);
    const std::vector<std::string> found = signatures_in_log(log);
    REQUIRE(found.size() == 1);
    CHECK(found.front().substr(0, signature.size()) == signature);
  }
}

TEST_CASE("server log: an error that a fault causes is no mistake") {
  for (const std::string_view log : harmless_logs) {
    CAPTURE(log);
    CHECK(signatures_in_log(log).empty());
  }
}

TEST_CASE("server log: the reports around a mistake neither hide it nor change it") {
  RandomStream random(1);
  for (int round = 0; round < 200; ++round) {
    std::string log;
    std::vector<std::string> expected;
    for (int part = 0; part < 8; ++part) {
      const std::string_view report = random.chance({1, 2})
                                          ? faulty_logs[random.below(std::size(faulty_logs))].first
                                          : harmless_logs[random.below(std::size(harmless_logs))];
      log.append(report).append(random.chance({1, 2}) ? "\n" : "\nINFO a line\n");
      std::ranges::move(signatures_in_log(report), std::back_inserter(expected));
    }
    CAPTURE(log);
    REQUIRE(signatures_in_log(log) == expected);
  }
}

}  // namespace faultline::harness
