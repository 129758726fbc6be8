// Tests the reading of thread dumps, and the choice of the thread that waits for a request.
#include "app/explain/thread_dump.h"

#include <cstdlib>
#include <fstream>

#include "catch2.h"
#include "harness/campaign/project_files.h"
#include "reports/explanation_text.h"

namespace faultline::harness {
namespace {

ThreadDump dump_of(std::vector<std::string> lines) {
  return read_thread_dump(lines, [](const std::string& file, std::uint32_t) {
    return file.starts_with("org/") ? std::nullopt
                                    : std::optional(std::pair<std::string, std::string>(file, ""));
  });
}

std::vector<std::string> own_frames_in(const reports::StackTrace& stack) {
  std::vector<std::string> texts;
  for (const reports::StackFrame& frame : stack.frames) {
    if (frame.is_own) texts.push_back(reports::frame_text(frame));
  }
  return texts;
}

const ThreadDump elsewhere = dump_of({"Thread 1:", R"(  File "other.py", line 1 in main)"});

}  // namespace

TEST_CASE("thread dump: the user's frames are found in the format of each runtime") {
  const std::pair<ThreadDump, const char*> cases[] = {
      {dump_of({"Current thread 0x7f (most recent call first):",
                R"(  File "/usr/lib/python3/dist-packages/kafka/client.py", line 9 in poll)",
                R"(  File "app.py", line 21 in main)"}),
       "app.py:21 in main"},
      {dump_of({R"("main" #1 prio=5)", "\tat sun.nio.ch.EPoll.wait(java.base@17/Native Method)",
                "\tat org.apache.kafka.KafkaConsumer.commitSync(KafkaConsumer.java:9)",
                "\tat com.shop.Billing$Loop.run(Billing.java:21)"}),
       "com/shop/Billing.java:21 in Billing$Loop.run"},
      {dump_of({"goroutine 1 [select]:", "runtime.gopark(0x1)", "\t/go/src/runtime/proc.go:4 +0x1",
                "sync.(*Cond).Wait(...)", "\t/go/src/sync/cond.go:7", "main.(*Loop).commit(0x2)",
                "\t/shop/main.go:21 +0x2a", "created by main.main in goroutine 1",
                "\t/shop/main.go:5 +0x1"}),
       "/shop/main.go:21 in main.(*Loop).commit"}};

  for (const auto& [dump, frame] : cases)
    CHECK(own_frames_in(waiting_stack(dump, elsewhere, "it")) == std::vector<std::string>{frame});
}

TEST_CASE("thread dump: a thread that is at the same line without the delay is not blamed") {
  CHECK(waiting_stack(elsewhere, elsewhere, "it").frames.empty());
  CHECK(waiting_stack(elsewhere, {}, "it").frames.empty());
}

TEST_CASE("thread dump: a file is not quoted if other code runs under its name") {
  const ThreadDump dump =
      dump_of({"Other code runs as app.py", "Thread 1:", R"(  File "app.py", line 2 in main)"});
  CHECK_FALSE(dump.threads.at(0).at(0).is_own);
}

TEST_CASE("thread dump: a source that is newer than its build must still have the call") {
  for (const bool is_newer : {false, true}) {
    ThreadDump dump;
    dump.threads.push_back({{"client.go", 1, "kgo.(*Client).Commit"},
                            {"main.go", 5, "main.handle", "client.Commit(record)", true},
                            {"main.go", 9, "main.main", "count++", true}});
    disown_stale_frames(dump, [&](const std::string&) { return is_newer; });
    CHECK(dump.threads[0][1].is_own);
    CHECK(dump.threads[0][2].is_own != is_newer);
  }
}

TEST_CASE("lines: only a file with the code of a source is its build") {
  std::string folder = std::filesystem::temp_directory_path() / "builds-XXXXXX";
  REQUIRE(::mkdtemp(folder.data()) != nullptr);
  const std::pair<const char*, const char*> files[] = {{"main.go", ""},
                                                       {"Job.java", ""},
                                                       {"config.yaml", "/main.go"},
                                                       {"sh", "\177ELF"},
                                                       {"worker", "\177ELF /main.go"},
                                                       {"log.jar", "Log.class"},
                                                       {"job.jar", "a/Job.class"}};
  for (const auto& [name, text] : files) std::ofstream(folder + "/" + name) << text;
  const SourceFinder sources(folder, {});
  CHECK(!sources.is_built_after("main.go", {"config.yaml", "sh", "job.jar"}));
  CHECK(!sources.is_built_after("Job.java", {"log.jar"}));
  CHECK(sources.is_built_after("main.go", {"worker"}));
  CHECK(sources.is_built_after("Job.java", {"job.jar"}));
  std::filesystem::remove_all(folder);
}

TEST_CASE("thread dump: the sender is blamed, and not the thread that waits for it") {
  const ThreadDump held = dump_of(
      {"Thread 1:", R"(  File "/usr/lib/python3.11/queue.py", line 9 in get)",
       R"(  File "app.py", line 3 in work)", "Thread 2:", R"(  File "app.py", line 8 in main)"});
  CHECK(waiting_stack(held, elsewhere, "it").frames.at(0).line == 8);
}

}  // namespace faultline::harness
