// Tests the data directory of a supervised program: which data the simulated disk keeps, and which
// disk errors the program sees.
#include <algorithm>
#include <set>
#include <string>

#include "catch2.h"
#include "python_server.h"
#include "sim/process/machine.h"
#include "sim/world.h"

using namespace faultline;

namespace {

const std::string writes_twice = R"(
os.mkdir("logs")
file = os.open("logs/a", os.O_CREAT | os.O_WRONLY | os.O_APPEND)
os.write(file, b"synced")
os.fsync(file)
os.write(file, b" and not")
)";
const std::string prints_file =
    R"(print(open("logs/a").read().strip(chr(0)) if os.path.exists("logs/a") else "gone"))";

}  // namespace

TEST_CASE(
    "data directory: a kill keeps all that was written, and a power loss keeps what was synced") {
  CHECK(PythonServer(writes_twice, prints_file).after(&sim::World::kill) == "synced and not\n");
  const std::set<std::string> outcomes = after_power_losses(writes_twice, prints_file);
  CHECK(outcomes.contains("synced\n"));
  for (const std::string& outcome : outcomes) CHECK(outcome.starts_with("synced"));
}

TEST_CASE(
    "data directory: under POSIX's rules a synced file can lose its name, and under all rules a "
    "rename can be undone") {
  CHECK(after_power_losses(writes_twice, prints_file, false).contains("gone\n"));
  const std::string renames = writes_twice + R"(os.rename("logs/a", "logs/b"))";
  const std::string lists = R"(print(os.listdir("logs")))";
  CHECK(after_power_losses(renames, lists) == std::set<std::string>{"['a']\n", "['b']\n"});
  CHECK(after_power_losses(renames + "\nos.fsync(os.open(\"logs\", 0))", lists) ==
        std::set<std::string>{"['b']\n"});
}

TEST_CASE("data directory: the program sees disk errors and corrupted data") {
  const std::string tries = R"(
try:
  with open("logs/b", "wb", buffering=0) as file:
    for i in range(100): file.write(b"x" * 1000)
    os.fsync(file.fileno())
except OSError as error: print(errno.errorcode[error.errno])
)";
  PythonServer server(writes_twice, tries + prints_file);
  REQUIRE(server.run().empty());
  std::string error = "EIO\n";
  SECTION("a failing sync") { server.world.disk(server.node).sync_error = {1, 1}; }
  SECTION("a full disk") {
    server.world.disk(server.node).capacity_bytes = 50'000;
    error = "ENOSPC\n";
  }
  CHECK(server.after(&sim::World::kill) == error + "synced and not\n");

  PythonServer rotten(writes_twice + "os.fsync(file)",
                      R"(print(open("logs/a", "rb").read() == b"synced and not"))");
  REQUIRE(rotten.run().empty());
  REQUIRE(rotten.world.rot(rotten.node, "logs/a"));
  CHECK(rotten.after(&sim::World::crash) == "False\n");
}

TEST_CASE("data directory: other threads run while one waits for a sync") {
  PythonServer server(R"(
import threading
file = os.open("a", os.O_CREAT | os.O_WRONLY | os.O_DSYNC)
time.sleep(1)
threading.Timer(0.5, print, ["meanwhile"]).start()
os.write(file, b"x")
print("written")
)",
                      "");
  server.world.disk(server.node).sync_time = {1s, 0s, 1s};
  CHECK(server.run() == "meanwhile\nwritten\n");
}

TEST_CASE(
    "data directory: with a journal, a removal survives a power loss only if earlier new names "
    "survive too") {
  const std::string replaces = writes_twice + R"(
os.close(os.open("new", os.O_CREAT))
os.remove("logs/a")
)";
  const std::string lists = R"(print(os.path.exists("new"), os.path.exists("logs/a")))";
  CHECK(after_power_losses(replaces, lists) ==
        std::set<std::string>{"False True\n", "True False\n", "True True\n"});
}

TEST_CASE(
    "data directory: a failed change of names makes the disk read-only, and a later sync fails") {
  PythonServer server(writes_twice + R"(
time.sleep(7)
for call in (lambda: os.mkdir("other"), lambda: os.fsync(file)):
  try: call()
  except OSError as error: print(errno.errorcode[error.errno])
)",
                      "");
  REQUIRE(server.run().empty());
  server.world.disk(server.node).metadata_error = {1, 1};
  CHECK(server.run() == "EIO\nEROFS\n");
}

TEST_CASE(
    "data directory: a write that is cut short returns its length, and the next one gets the "
    "error") {
  PythonServer server(writes_twice, R"(
file = os.open("logs/a", os.O_WRONLY | os.O_APPEND)
written = len(b"synced and not")
try:
  while True: written += os.write(file, b"x" * 10000)
except OSError as error: print(errno.errorcode[error.errno], written == os.path.getsize("logs/a"))
)");
  REQUIRE(server.run().empty());
  server.world.disk(server.node).write_error = {1, 1};
  CHECK(server.after(&sim::World::kill) == "EIO True\n");
}

TEST_CASE("data directory: a file keeps its mode over a power loss") {
  const std::string mode = R"(print(oct(os.stat("logs/a").st_mode & 0o777)))";
  CHECK(
      PythonServer(writes_twice + R"(os.chmod("logs/a", 0o400))", mode).after(&sim::World::crash) ==
      "0o400\n");
}

TEST_CASE(
    "data directory: ext4 truncates an append at a page boundary, and never leaves zeros or an "
    "empty replacement file") {
  const std::string appends = writes_twice + R"(os.write(file, b"x" * 5000))";
  const std::string counts =
      R"(text = open("logs/a").read(); print(len(text), text.count(chr(0))))";
  const std::set<std::string> possible{"6 0\n", "14 0\n", "4096 0\n", "5014 0\n"};
  const std::set<std::string> outcomes = after_power_losses(appends, counts);
  CHECK(std::ranges::includes(possible, outcomes));
  CHECK(outcomes.size() > 1);

  const std::string replaces =
      writes_twice + R"(os.fsync(file); open("b", "w").write("new"); os.rename("b", "logs/a"))";
  CHECK(after_power_losses(replaces, prints_file) ==
        std::set<std::string>{"synced and not\n", "new\n"});
  const std::string rewrites = writes_twice + R"(os.fsync(file); open("logs/a", "w").write("new"))";
  CHECK(std::ranges::includes(std::set<std::string>{"synced and not\n", "\n", "new\n"},
                              after_power_losses(rewrites, prints_file)));
}

TEST_CASE("data directory: the machine notes which file a fault has changed") {
  PythonServer server(writes_twice + "os.sync()", "");
  REQUIRE(server.run().empty());
  REQUIRE(server.world.rot(server.node, "logs/a"));
  server.after(&sim::World::crash);
  CHECK(server.machine->notes().damage == std::vector<std::string>{"logs/a had other content"});
}
