// Tests the comparison of a stalled program's threads with those of its baseline.
#include "app/explain/stalled_threads.h"

#include <sstream>

#include "catch2.h"

namespace faultline::harness {
namespace {

ThreadDump dump_with_app_sources(const std::vector<std::string>& lines) {
  return read_thread_dump(lines, [](const std::string& file, std::uint32_t) {
    return file.starts_with("app") ? std::optional(std::pair<std::string, std::string>(file, ""))
                                   : std::nullopt;
  });
}

/// Each thread is a text such as "std wait 7 lib poll 3 app main 9", with the innermost frame
/// first.
ThreadDump written_threads(const std::vector<std::string>& threads,
                           const std::string& heading = "Thread 1") {
  const std::map<std::string, std::string> files{{"app", "app.py"},
                                                 {"lib", "/lib/python3.11/site-packages/client.py"},
                                                 {"std", "/lib/python3.11/threading.py"}};
  std::vector<std::string> lines;
  for (const std::string& thread : threads) {
    lines.push_back(heading);
    std::istringstream words(thread);
    for (std::string file, function, line; words >> file >> function >> line;)
      lines.push_back("  File \"" + files.at(file) + "\", line " + line + " in " + function);
  }
  return dump_with_app_sources(lines);
}

std::string signature_between(const std::vector<std::string>& stalled,
                              const std::vector<std::string>& usual) {
  return signature_of_stall(
      compare_threads(std::vector{written_threads(stalled)}, std::vector{written_threads(usual)}));
}

}  // namespace

TEST_CASE("stalled threads: a signature has functions, and no lines, counts or order") {
  const std::string idle = "lib poll 3 app main 9";
  const std::string stuck = "std wait 7 app take 4 app main 8";
  CHECK(signature_between({stuck}, {idle}) == "waits in take");
  CHECK(signature_between({"app take 5 app main 2", idle, stuck}, {idle}) == "waits in take");
  CHECK(signature_between({"lib join 5 app main 9"}, {idle}) == "waits in main > client.py:join");
  CHECK(signature_between({stuck, "lib send 1"}, {idle, "lib read 2"}) == "waits in take");
  CHECK(signature_between({idle, "lib send 1"}, {idle, "lib read 2"}) ==
        "ended: client.py:read; waits in client.py:send");
}

TEST_CASE("stalled threads: each end of a user's thread counts, and none of the runtime's") {
  const std::string worker = "lib get 1 app work 2 std run 3";
  CHECK(signature_between({worker}, {worker, worker}) == "ended: work");
  CHECK(signature_between({"lib read 1"}, {"lib read 1", "lib read 1"}).empty());
  CHECK(signature_between({worker, "std wait 1"}, {worker, "std run 2"}).empty());
}

TEST_CASE("stalled threads: frames that a dump lacks are no sign of a difference") {
  const auto between = [](const std::vector<std::string>& stalled,
                          const std::vector<std::string>& usual) {
    return signature_of_stall(compare_threads(std::vector{dump_with_app_sources(stalled)},
                                              std::vector{dump_with_app_sources(usual)}));
  };
  const std::string get = R"(  File "app.py", line 3 in get)";
  const std::string main = R"(  File "app.py", line 9 in main)";
  const std::string watch = R"(  File "app.py", line 5 in watch)";
  const std::vector<std::string> both{"Thread 1", get, main, "Thread 2", watch};

  for (const std::string end : {"  <invalid frame>", "  ..."}) {
    CHECK(between({"Current thread 1", get, end}, both) == "ended: watch");
    CHECK(between({"Thread 3", get, end}, both).empty());
    CHECK(between({"Thread 1", end, "Thread 2", watch}, both).empty());
    CHECK(between(both, {"Thread 1", get, end, "Thread 2", watch}).empty());
  }
}

TEST_CASE("stalled threads: a thread that polls differs only where the baseline never is") {
  const ThreadDump polls = written_threads({"app main 1"});
  const ThreadDump sleeps = written_threads({"app main 2", "app timer 5"});
  const ThreadDump retries = written_threads({"app main 3"});
  const std::vector usual{polls, sleeps, polls};

  const auto same = compare_threads(std::vector{polls}, usual);
  CHECK(signature_of_stall(same).empty());
  CHECK(stacks_of_stall(same).at(0).heading == "A thread waits here, as in the baseline.");

  const auto rarely = compare_threads(std::vector{sleeps, retries, sleeps}, usual);
  CHECK(signature_of_stall(rarely).empty());
  REQUIRE(stacks_of_stall(rarely).size() == 1);
  CHECK(stacks_of_stall(rarely)[0].frames.at(0).line == 3);
}

TEST_CASE("stalled threads: the places of a loop count together") {
  const auto signature_of_loop = [](const std::vector<std::string>& places) {
    std::vector<ThreadDump> dumps;
    for (const std::string& place : places) dumps.push_back(written_threads({place, "app beat 1"}));
    return signature_of_stall(compare_threads(
        dumps, std::vector{written_threads({"lib poll 3 app main 9", "app beat 1"})}));
  };
  CHECK(signature_of_loop({"app retry 1 app main 5", "app retry 2 app main 5",
                           "app retry 3 app main 5"}) == "waits in retry");

  const std::string asks = "app ask 1 app main 5";
  const std::string rests = "app rest 2 app main 6";
  CHECK(signature_of_loop({asks, rests, asks}) == "waits in ask | rest");
  CHECK(signature_of_loop({rests, rests, asks}) == "waits in ask | rest");
  CHECK(signature_between({asks, rests}, {"app main 9"}) == "waits in ask; waits in rest");
}

TEST_CASE("stalled threads: the callers tell two waits in one helper apart") {
  const std::vector<std::string> idle{"lib poll 3 app work 7 app main 9"};
  CHECK(signature_between({"app park 1 app on_error 2 app work 8 app main 9"}, idle) ==
        "waits in on_error > park");
  CHECK(signature_between({"app park 1 app retry 3 app retry 4 app <lambda> 5 app main 9"}, idle) ==
        "waits in retry > park");
  CHECK(signature_between({"app park 1 app work 8 app on_error 2 app main 9"}, idle) ==
        "waits in on_error > park");
}

TEST_CASE("stalled threads: only the traceback of the interrupt counts as a dump") {
  std::vector<std::string> lines{"Traceback (most recent call last):",
                                 R"(  File "app.py", line 2, in logged)", "OSError: reset"};
  CHECK(dump_of_interrupt(lines).empty());

  lines.insert(lines.end(), {lines.front(), R"(  File "app.py", line 9, in main)", "    take()",
                             R"(  File "app.py", line 4, in take)", "KeyboardInterrupt"});
  const ThreadDump dump = dump_with_app_sources(dump_of_interrupt(lines));
  REQUIRE((dump.threads.size() == 1 && dump.threads[0].size() == 2));
  CHECK(dump.threads[0].front().function == "take");
}

TEST_CASE("stalled threads: a chain of awaits is one place") {
  const std::vector stalled{written_threads(
      {"app main 8", "app take 4 app main 8", "app take 3 app main 8"}, "Thread of a promise:")};
  CHECK(signature_of_stall(compare_threads(stalled, {})) == "waits in take");
  CHECK(stacks_of_stall(compare_threads(stalled, {})).size() == 1);
}

TEST_CASE("stalled threads: Go's own frames name no place, also with -trimpath") {
  for (const std::string root : {"\t/go/src/", "\t"}) {
    const std::vector usual{dump_with_app_sources(
        {"goroutine 7 [select]:", "runtime.gopark(0x1)", root + "runtime/proc.go:4 +0x1",
         "a.org/mq.(*Group).run(0xc0)", "\ta.org/mq@v1/group.go:9", "a.org/mq.New.gowrap1()",
         "\ta.org/mq@v1/group.go:2", "runtime.goexit({})", root + "runtime/asm_amd64.s:1"})};
    CHECK(signature_of_stall(compare_threads(std::vector<ThreadDump>(1), usual)) ==
          "ended: mq.(*Group).run");
  }
}

}  // namespace faultline::harness
