// Tests how many threads the real world has, and the order of a file's writes among them.
#include <pthread.h>
#include <sched.h>

#include <deque>
#include <latch>
#include <map>
#include <set>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include "catch2.h"
#include "open_world.h"
#include "runtime/asio/processors.h"
#include "runtime/asio/write_lanes.h"
#include "runtime/jobs.h"

using namespace faultline;

namespace {

/// While it exists, no thread can start, because none gets its stack.
class NoNewThreads {
 public:
  NoNewThreads() {
    REQUIRE(pthread_getattr_default_np(&usual_) == 0);
    pthread_attr_t huge;
    pthread_attr_init(&huge);
    REQUIRE(pthread_attr_setstacksize(&huge, std::size_t{1} << 60) == 0);
    REQUIRE(pthread_setattr_default_np(&huge) == 0);
    pthread_attr_destroy(&huge);
  }
  NoNewThreads(const NoNewThreads&) = delete;
  NoNewThreads& operator=(const NoNewThreads&) = delete;
  ~NoNewThreads() {
    pthread_setattr_default_np(&usual_);
    pthread_attr_destroy(&usual_);
  }

 private:
  pthread_attr_t usual_{};
};

}  // namespace

TEST_CASE("threads: if none can start, a lane uses those that it has, or takes the task back") {
  Completions completions([] {});
  std::latch release(1);
  std::string done;
  FileLane lane(completions, 2);
  const auto submit = [&](char name) {
    perform_later(lane, [&, name] {
      release.wait();
      done += name;
      return true;
    });
  };
  {
    const NoNewThreads limit;
    CHECK_THROWS_AS(submit('a'), std::system_error);
  }
  submit('b');
  {
    const NoNewThreads limit;
    CHECK_NOTHROW(submit('c'));
  }
  release.count_down();
  lane.stop();
  CHECK(done == "bc");
}

TEST_CASE("threads: a process that is bound to one processor counts one") {
  std::size_t counted = 0;
  std::thread([&] {
    cpu_set_t mask{};
    CPU_SET(static_cast<std::size_t>(sched_getcpu()), &mask);
    if (sched_setaffinity(0, sizeof(mask), &mask) == 0) counted = usable_processors();
  }).join();
  CHECK(counted == 1);
}

TEST_CASE("threads: with one processor, only long work is worth a job") {
  for (const std::size_t processors : {1U, 2U}) {
    open_world_for(processors)->run([&](Env& env) {
      const auto leaves = [&, reactor = std::this_thread::get_id()](Duration expected) {
        return *run_job(env.jobs, expected,
                        [&]() -> Result<bool> { return std::this_thread::get_id() != reactor; });
      };
      CHECK_FALSE(env.jobs.is_worthwhile(job_time_min));  // The reactor is idle.
      CHECK(env.jobs.is_worthwhile(400us) == (processors > 1));
      CHECK(env.jobs.is_worthwhile(5ms));
      CHECK(leaves(400us));  // Its caller may know no bound for its time.
    });
  }
}

TEST_CASE("write lanes: a file keeps its lane until its last change has ended") {
  Completions completions([] {});
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    INFO("seed " << seed);
    RandomStream random = RandomSource(seed).stream("changes");
    WriteLanes lanes(completions, 3);
    std::map<std::uint64_t, std::deque<WriteLanes::Ticket>> pending;
    std::map<std::uint64_t, const FileLane*> bound;
    std::set<const FileLane*> used;
    for (int step = 0; step < 200; ++step) {
      const std::uint64_t inode = random.below(6);
      std::deque<WriteLanes::Ticket>& tickets = pending[inode];
      if (random.chance({1, 2})) {
        const FileLane* lane =
            &tickets.emplace_back(lanes.admit(inode, random.below(1 << 20))).lane();
        if (tickets.size() == 1) bound[inode] = lane;
        REQUIRE(lane == bound[inode]);
        used.insert(lane);
      } else if (!tickets.empty()) {
        tickets.pop_front();
      }
      REQUIRE(lanes.has_changes(inode) == !tickets.empty());
    }
    CHECK(used.size() == 3);
  }
}

TEST_CASE("write lanes: small writes share a thread, and large ones of other files do not") {
  Completions completions([] {});
  WriteLanes lanes(completions, 2);
  const WriteLanes::Ticket first = lanes.admit(1, 20'000);
  const WriteLanes::Ticket second = lanes.admit(2, 1'000'000);
  const WriteLanes::Ticket third = lanes.admit(3, 1'000'000);
  CHECK(&second.lane() == &first.lane());
  CHECK(&third.lane() != &first.lane());
}

TEST_CASE("write lanes: nothing overtakes a write that has timed out, even after a new open") {
  const TemporaryDirectory directory;
  constexpr std::size_t size = 1 << 20;
  const Slice old_bytes = Slice::copy_of(std::string(size, 'o'));
  const Slice new_bytes = Slice::copy_of("new");
  const std::vector<Slice> backlog(4, old_bytes);
  open_world_for(4, IoBackend::epoll, directory.path)->run([&](Env& env) {
    const auto open = [&](const std::string& name) {
      return *env.disk.open(name, OpenMode::create, test_deadline(env));
    };
    for (int round = 0; round < 6; ++round) {
      const std::string name = "file-" + std::to_string(round);
      std::unique_ptr<File> file = open(name);
      const std::unique_ptr<File> other = open(name);
      for (std::uint64_t offset : {4 * size, std::size_t{0}})
        static_cast<void>(file->write_at(offset, backlog, env.clock.now()));

      if (round % 2 == 0) {
        file.reset();
        file = open(name);
        CHECK(*file->size() == 8 * size);
      }
      REQUIRE(other->write_at(4 * size - 3, {&new_bytes, 1}, test_deadline(env)));
      REQUIRE(file->truncate(4 * size, test_deadline(env)));
      CHECK(as_text(*file->read_at(4 * size - 4, 100, test_deadline(env))) == "onew");
    }
  });
}

TEST_CASE("file lanes: a pause of the process does not use up the time of the disk") {
  const TemporaryDirectory directory;
  open_world_for(1, IoBackend::epoll, directory.path)->run([&](Env& env) {
    const Time deadline = env.clock.now() + 1ms;
    TaskGroup ticker(env.tasks);
    ticker.spawn("ticker", [&] { static_cast<void>(sleep_until(env.clock.now() + 1ms)); });
    static_cast<void>(yield());
    std::this_thread::sleep_for(2s);
    const auto file = env.disk.open("a", OpenMode::create, deadline);
    REQUIRE(file);
    const Slice bytes = Slice::copy_of(std::string(8 << 20, 'a'));
    CHECK((*file)->write_at(0, {&bytes, 1}, deadline));
  });
}
