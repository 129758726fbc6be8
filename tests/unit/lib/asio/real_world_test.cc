// Tests how the real world starts and stops, and the features that only it has, such as signals and
// system limits.
#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "catch2.h"
#include "open_world.h"
#include "runtime/asio/real_world.h"
#include "runtime/sync.h"

using namespace faultline;

namespace {

const std::vector<IoBackend> backends = available_backends();

template <class Body>
void over_each_backend(Body&& body) {
  for (const IoBackend backend : backends) {
    INFO("backend " << static_cast<int>(backend));
    body(backend);
  }
}

}  // namespace

TEST_CASE(
    "real world: an exception that escapes a fiber ends the run and is rethrown, after all fibers "
    "have ended") {
  over_each_backend([](IoBackend backend) {
    const std::unique_ptr<RealWorld> world = open_world(backend);
    bool other_ended = false;
    const auto run = [&] {
      world->run([&](Env& env) {
        env.tasks.spawn_root("other", [&] {
          CHECK(sleep_until(no_deadline).error() == Errc::cancelled);
          other_ended = true;
        });
        env.tasks.spawn_root("thrower", [] { throw std::string("escaped"); });
        CHECK(sleep_until(no_deadline).error() == Errc::cancelled);
      });
    };
    CHECK_THROWS_AS(run(), std::string);
    CHECK(other_ended);
    bool ran_again = false;
    world->run([&](Env&) { ran_again = true; });
    CHECK(ran_again);
  });
}

TEST_CASE("real world: two worlds generate different random numbers") {
  std::unique_ptr<RealWorld> one = open_world(IoBackend::epoll);
  std::unique_ptr<RealWorld> two = open_world(IoBackend::epoll);
  CHECK(one->env().random.seed() != two->env().random.seed());
}

TEST_CASE("real world: buggify never fires") {
  const std::unique_ptr<RealWorld> world = open_world(IoBackend::epoll);
  for (int i = 0; i < 1000; ++i) REQUIRE_FALSE(world->env().buggify.fires("anywhere"));
}

TEST_CASE(
    "real world: SIGTERM and SIGINT are delivered in order of arrival, and do not end the "
    "process") {
  over_each_backend([](IoBackend backend) {
    const std::unique_ptr<RealWorld> world = open_world(backend);
    world->run([&](Env& env) {
      CHECK(world->wait_signal(after(env.clock.now(), 1ms)).error() == Errc::timed_out);
      REQUIRE(raise(SIGTERM) == 0);
      CHECK(world->wait_signal(test_deadline(env)).value() == SIGTERM);
      TaskGroup group(env.tasks);
      int seen = 0;
      group.spawn("waiter", [&] { seen = world->wait_signal(test_deadline(env)).value(); });
      REQUIRE(yield().has_value());
      REQUIRE(raise(SIGINT) == 0);
      group.join();
      CHECK(seen == SIGINT);
    });
  });
}

TEST_CASE(
    "real world: running out of descriptors fails an accept with resource_exhausted, and the "
    "listener goes on") {
  over_each_backend([](IoBackend backend) {
    const std::unique_ptr<RealWorld> world = open_world(backend);
    world->run([&](Env& env) {
      const std::unique_ptr<Listener> listener = env.network.listen({"127.0.0.1", 0}).value();
      const std::unique_ptr<Stream> client =
          env.network.connect(listener->local(), test_deadline(env)).value();
      rlimit before{};
      REQUIRE(getrlimit(RLIMIT_NOFILE, &before) == 0);
      // Set the limit so that it just excludes the lowest free descriptor.
      const int lowest_free = dup(STDIN_FILENO);
      REQUIRE(lowest_free >= 0);
      ::close(lowest_free);
      const rlimit full{static_cast<rlim_t>(lowest_free), before.rlim_max};
      REQUIRE(setrlimit(RLIMIT_NOFILE, &full) == 0);
      const Result<std::unique_ptr<Stream>> refused = listener->accept(test_deadline(env));
      REQUIRE(setrlimit(RLIMIT_NOFILE, &before) == 0);
      REQUIRE_FALSE(refused.has_value());
      CHECK(refused.error() == Errc::resource_exhausted);
      CHECK(listener->accept(test_deadline(env)).has_value());
    });
  });
}

TEST_CASE("real world: names are resolved, and an unknown name is unreachable") {
  over_each_backend([](IoBackend backend) {
    open_world(backend)->run([&](Env& env) {
      const std::unique_ptr<Listener> listener = env.network.listen({"localhost", 0}).value();
      CHECK(env.network.connect({"localhost", listener->local().port}, test_deadline(env))
                .has_value());
      CHECK(env.network.connect({"no-such-host.invalid", 9092}, test_deadline(env)).error() ==
            Errc::unreachable);
      // This address is in TEST-NET-1, so it is never a local address.
      CHECK(env.network.listen({"192.0.2.1", 0}).error() == Errc::unreachable);
      CHECK(env.network.listen({"", 9092}).error() == Errc::invalid_argument);
    });
  });
}

TEST_CASE("real world: a port that becomes free within a second can be listened on") {
  over_each_backend([](IoBackend backend) {
    open_world(backend)->run([&](Env& env) {
      std::unique_ptr<Listener> first = env.network.listen({"127.0.0.1", 0}).value();
      const Endpoint where = first->local();
      TaskGroup group(env.tasks);
      group.spawn("leaves", [&] {
        REQUIRE(sleep_until(after(env.clock.now(), 50ms)).has_value());
        first.reset();
      });
      CHECK(env.network.listen(where).has_value());
      group.join();
    });
  });
}

TEST_CASE(
    "real world: the data directory is made with its parents, and without one the disk is "
    "unsupported") {
  const TemporaryDirectory directory;
  const std::string inner = directory.path + "/not/yet/there";
  open_world(IoBackend::epoll, inner)->run([](Env& env) {
    CHECK(env.disk.open("f", OpenMode::create, no_deadline).has_value());
  });
  CHECK(std::filesystem::exists(inner + "/f"));
  open_world(IoBackend::epoll)->run([](Env& env) {
    CHECK(env.disk.open("f", OpenMode::create, no_deadline).error() == Errc::unsupported);
    CHECK(env.disk.lock().error() == Errc::unsupported);
  });
  std::ofstream(directory.path + "/file") << "x";
  const Result<std::unique_ptr<RealWorld>> impossible =
      RealWorld::open({IoBackend::epoll, directory.path + "/file/d", TraceLevel::error, ""});
  REQUIRE_FALSE(impossible.has_value());
  CHECK(impossible.error() == Errc::not_a_directory);
}

TEST_CASE("real world: two worlds cannot hold the same data directory") {
  const TemporaryDirectory directory;
  const std::unique_ptr<RealWorld> other = open_world(IoBackend::epoll, directory.path);
  open_world(IoBackend::epoll, directory.path)->run([&](Env& env) {
    const std::unique_ptr<DirectoryLock> lock = env.disk.lock().value();
    Errc code = Errc::none;
    std::thread([&] {
      other->run([&](Env& theirs) { code = theirs.disk.lock().error().code; });
    }).join();
    CHECK(code == Errc::locked);
  });
}

TEST_CASE(
    "real world: a call on a file that runs out of time may still take effect, and the world ends "
    "cleanly") {
  over_each_backend([](IoBackend backend) {
    const TemporaryDirectory directory;
    open_world(backend, directory.path)->run([](Env& env) {
      const std::unique_ptr<File> file = env.disk.open("f", OpenMode::create, no_deadline).value();
      const Slice piece = Slice::copy_of(std::string(1 << 20, 'x'));
      for (std::uint64_t i = 0; i < 100; ++i) {
        const Result<> written =
            file->write_at(i << 20, std::span<const Slice>(&piece, 1), env.clock.now());
        if (!written.has_value()) CHECK(written.error() == Errc::timed_out);
      }
      // Changes are applied in order, so this one follows all those that timed out.
      REQUIRE(file->truncate(5, no_deadline).has_value());
      CHECK(as_text(file->read_at(0, 100, no_deadline).value()) == "xxxxx");
    });
  });
}

TEST_CASE(
    "real world: a small write needs no thread, but never overtakes an earlier change to its "
    "file") {
  over_each_backend([](IoBackend backend) {
    const TemporaryDirectory directory;
    open_world(backend, directory.path)->run([](Env& env) {
      const std::unique_ptr<File> file = env.disk.open("f", OpenMode::create, no_deadline).value();
      const Slice large = Slice::copy_of(std::string(4 << 20, 'x'));
      const Slice small = Slice::copy_of("small");
      for (int round = 0; round < 20; ++round) {
        const Result<> given_up =
            file->write_at(0, std::span<const Slice>(&large, 1), env.clock.now());
        if (!given_up.has_value()) CHECK(given_up.error() == Errc::timed_out);
        REQUIRE(file->write_at(0, std::span<const Slice>(&small, 1), no_deadline).has_value());
        CHECK(as_text(file->read_at(0, 5, no_deadline).value()) == "small");
        REQUIRE(file->truncate(5, no_deadline).has_value());
        CHECK(as_text(file->read_at(0, 100, no_deadline).value()) == "small");
      }
    });
  });
}

TEST_CASE("real world: a large read is whole, however much of it is in the page cache") {
  const TemporaryDirectory directory;
  open_world(IoBackend::epoll, directory.path)->run([&](Env& env) {
    std::string text;
    while (text.size() < 6 << 20) text += std::to_string(text.size());
    const Slice content = Slice::copy_of(text);
    const std::unique_ptr<File> file = env.disk.open("f", OpenMode::create, no_deadline).value();
    REQUIRE(file->write_at(0, std::span<const Slice>(&content, 1), no_deadline).has_value());
    REQUIRE(file->sync(no_deadline).has_value());

    const int other = ::open((directory.path + "/f").c_str(), O_RDONLY);
    for (const off_t cached : {6 << 20, 2 << 20, 0}) {
      CHECK(::posix_fadvise(other, cached, 0, POSIX_FADV_DONTNEED) == 0);
      const Slice read = file->read_at(7, 3 << 20, no_deadline).value();
      CHECK((as_text(read) == std::string_view(text).substr(7, 3 << 20)));
    }
    ::close(other);
  });
}

TEST_CASE("real world: the trace writes a line per event at or above its level") {
  const TemporaryDirectory directory;
  static constexpr TracePoint quiet{"test.quiet", TraceLevel::debug};
  static constexpr TracePoint loud{"test.loud", TraceLevel::info};
  const std::string path = directory.path + "/trace";
  {
    const Result<std::unique_ptr<RealWorld>> world =
        RealWorld::open({IoBackend::epoll, "", TraceLevel::info, path});
    REQUIRE(world.has_value());
    (*world)->env().trace.emit(quiet, {{"never", 1}});
    (*world)->env().trace.emit(
        loud, {{"count", -7}, {"topic", "orders"}, {"text", "two words, \"quoted\"\n"}});
  }
  std::ifstream file(path);
  std::string stamp;
  std::string rest;
  file >> stamp;
  std::getline(file, rest);
  CHECK(rest == R"( info test.loud count=-7 topic=orders text="two words, \"quoted\"\x0a")");
  CHECK(stamp.size() == std::string("2026-03-01T12:00:00.000123Z").size());
  CHECK(stamp.back() == 'Z');
  CHECK_FALSE(std::getline(file, rest));
}
