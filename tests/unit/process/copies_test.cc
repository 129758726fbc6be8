// A start from a copy must give the run that a cold start gives.
#include "sim/process/copies.h"

#include <string>

#include "base/text.h"
#include "catch2.h"
#include "runtime/sync.h"
#include "sim/process/machine.h"
#include "sim/world.h"

namespace faultline::sim::process {
namespace {

using Catch::Matchers::ContainsSubstring;

constexpr std::string_view prelude = R"(
import os, select, signal, socket, threading, time
def meet_world():
    socket.socket().connect_ex(("127.0.0.1", 9))
)";

struct Seen {
  std::string printed;
  std::uint64_t hash = 0;
  StartCounts starts;
  std::vector<std::uint64_t> threads;  // Those at work when the last line was printed.
};

/// Runs the script `starts` times on one machine.
Seen run_starts(std::string_view script, int starts = 1, std::uint64_t seed = 1,
                Duration copied_start_min = 0s) {
  const std::string code = std::string(prelude) + std::string(script);
  const std::unique_ptr<Machine> machine =
      Machine::supervised({.command = {{FAULTLINE_PYTHON, "-BS", "-c", code}},
                           .hosts = {"app"},
                           .start_seed = 1,
                           .copied_start_min = copied_start_min})
          .value();
  Seen seen;
  World world({.seed = seed});
  world.add_node("app", {"app"}, [&](Env& env) {
    for (int start = 0; start < starts; ++start) {
      (void)machine->run(env, [&](auto, std::string_view line) {
        seen.printed += std::string(line) + "\n";
        seen.threads.clear();
        for (const ThreadName& one : machine->threads_at_work(1h))
          seen.threads.push_back(one.number);
      });
    }
  });

  take_start_counts();
  world.run_for(1h);
  seen.hash = world.hash();
  seen.starts = take_start_counts();
  return seen;
}

#ifdef __x86_64__
TEST_CASE("copies: a copy has the threads, descriptors and files of its original") {
  const std::string_view script = R"(
os.mkdir("/tmp/made")
log = open("/tmp/made/log", "w+", buffering=1)
log.write("before\n")
(reading, writing), (near, far), event = os.pipe(), socket.socketpair(), os.eventfd(3)
os.write(writing, b"piped")
duplicate, watch = os.dup(log.fileno()), select.epoll()
watch.register(far, select.EPOLLIN)
signal.signal(signal.SIGUSR1, lambda *_: print("signal"))
short = threading.Thread(target=print, args=["early"]); short.start(); short.join()
reader = threading.Thread(target=lambda: print(watch.poll(), far.recv(9), threading.get_native_id()))
reader.start()
time.sleep(0.1)

meet_world()
near.send(b"paired")
signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)
reader.join()
os.write(duplicate, b"after\n")
late = threading.Thread(target=lambda: print(threading.get_native_id())); late.start(); late.join()
print(os.read(reading, 9), os.eventfd_read(event), log.tell(), open(log.name).read().split())
print(os.urandom(4), time.time(), os.stat("/tmp/made").st_mtime, open("/proc/self/cmdline").read(9))
)";
  const Seen cold = run_starts(script);
  const Seen copied = run_starts(script);
  CHECK_THAT(cold.printed, ContainsSubstring("b'piped' 3 13 ['before', 'after']"));
  CHECK(copied.starts == StartCounts{.copied = 1});
  CHECK(copied.printed == cold.printed);
  CHECK(copied.hash == cold.hash);

  const Seen other_seed = run_starts(script, 1, 2);
  CHECK(other_seed.starts == copied.starts);
  CHECK(other_seed.printed != cold.printed);
}

TEST_CASE("copies: the same threads can be made late in a copy and in its original") {
  const std::string_view script = R"(
for _ in range(8): threading.Thread(target=time.sleep, args=[9999], daemon=True).start()
time.sleep(0.1)
meet_world()
print("met")
)";
  const Seen cold = run_starts(script);
  const Seen copied = run_starts(script);
  CHECK(copied.starts == StartCounts{.copied = 1});
  CHECK(cold.threads.size() == 9);
  CHECK(copied.threads == cold.threads);
}

TEST_CASE("copies: a restart has new random bytes, and sees the files of the start before it") {
  const std::string_view script = R"(
print(os.urandom(8).hex(), os.path.exists("/tmp/seen") and open("/tmp/seen").read())
meet_world()
with open("/tmp/seen", "w") as seen:
    seen.write(os.urandom(8).hex())
)";
  const Seen cold = run_starts(script, 2);
  const std::vector<std::string_view> words = list_items(cold.printed, " \n");
  REQUIRE(words.size() == 4);
  CHECK(words[0] != words[2]);
  CHECK(words[3] != "False");

  // Such a restart is saved at its second occurrence.
  run_starts(script, 2);
  const Seen copied = run_starts(script, 2);
  CHECK(copied.starts == StartCounts{.copied = 2});
  CHECK(copied.printed == cold.printed);

  const Seen other_file = run_starts(script, 2, 2);
  CHECK(other_file.starts.copied == 1);
  CHECK(other_file.printed != cold.printed);
}

TEST_CASE("copies: a shared restart is copied at any time, and then has the true time") {
  const std::string code = std::string(prelude) + R"(
before = time.monotonic()
meet_world()
time.sleep(0.01)
print(round(time.time()) % 1000, time.monotonic() - before < 1)
)";
  const auto restart_at = [&](Duration time) {
    const std::unique_ptr<Machine> machine =
        Machine::supervised({.command = {{FAULTLINE_PYTHON, "-BS", "-c", code}},
                             .hosts = {"app"},
                             .start_seed = 1,
                             .copied_start_min = 0s,
                             .shares_restarts = true})
            .value();
    Seen seen;
    World world({.seed = 1});
    world.add_node("app", {"app"}, [&](Env& env) {
      const OnLine keep = [&](auto, std::string_view line) { seen.printed = line; };
      (void)machine->run(env, keep);
      (void)sleep_until(Time(time));
      (void)machine->run(env, keep);
    });
    take_start_counts();
    world.run_for(1h);
    seen.starts = take_start_counts();
    return seen;
  };

  CHECK(restart_at(100s).printed == "100 True");
  const Seen later = restart_at(700s);
  CHECK(later.starts == StartCounts{.copied = 2});
  CHECK(later.printed == "700 True");
}

TEST_CASE("copies: a program that cannot be copied starts cold, with the reason") {
  const std::string_view script = R"(
import fcntl
fcntl.flock(held := open("/tmp/lock", "w"), fcntl.LOCK_EX)
meet_world()
print("done")
)";
  run_starts(script);
  const Seen again = run_starts(script);
  CHECK(again.starts == StartCounts{.cold = {{"it holds a lock on /tmp/lock", 1}}});
  CHECK(again.printed == "done\n");
}

TEST_CASE("copies: a start that costs less than a copy is not copied") {
  const std::string_view script = "meet_world()";
  run_starts(script, 1, 1, 60s);
  CHECK(run_starts(script, 1, 1, 60s).starts ==
        StartCounts{.cold = {{"its start takes less than 60 s", 1}}});
}
#endif

}  // namespace
}  // namespace faultline::sim::process
