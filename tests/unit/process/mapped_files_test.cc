// Tests that faults reach what a program stores through a mapping, without a name, or outside its
// data directory, and that the machine knows which faults a process has met.
#include <algorithm>
#include <bitset>
#include <cerrno>
#include <fstream>
#include <set>
#include <string>
#include <vector>

#include "base/random.h"
#include "catch2.h"
#include "python_server.h"
#include "sim/process/files/byte_ranges.h"
#include "tier.h"

using namespace faultline;

namespace {

using Outcomes = std::set<std::string>;
using MetKind = sim::process::MetDiskFault::Kind;

// Each of eight pages begins with "old", durably. Then "new" is stored in all of them.
const std::string stores_in_pages = R"(
import mmap
file = os.open("a", os.O_CREAT | os.O_RDWR)
os.write(file, b"old".ljust(4096) * 8)
os.fsync(file)
pages = mmap.mmap(file, 0)
def store():
  for at in range(0, len(pages), 4096): pages[at:at + 3] = b"new"
)";
const std::string prints_pages = R"(print(open("a").read()[::4096]))";

std::string pages_after_power_loss(const std::string& steps) {
  return PythonServer(stores_in_pages + steps, prints_pages).after(&sim::World::crash);
}

std::vector<MetKind> kinds_met_by(const PythonServer& server) {
  std::vector<MetKind> kinds;
  for (const auto& fault : server.machine->notes().met_disk_faults) kinds.push_back(fault.kind);
  return kinds;
}

// Runs `steps` in a start at which the second of the three pages of the file is unreadable.
// touch() reads a byte in a child process, and prints it or the signal that ends the child.
std::pair<std::string, std::vector<MetKind>> with_unreadable_page(const std::string& steps) {
  PythonServer server(R"(
file = os.open("a", os.O_CREAT | os.O_RDWR)
os.write(file, b"o" * 12288); os.fsync(file)
time.sleep(7)
os.pwrite(file, b"n" * 4096, 4096); os.fsync(file)
)",
                      R"(
import mmap, _signal
file = os.open("a", os.O_RDWR)
def touch(*offsets):
  for at in offsets:
    if os.fork() == 0: os._exit(pages[at])
    end = os.waitstatus_to_exitcode(os.wait()[1])
    print("SIGBUS" if end == -_signal.SIGBUS else repr(chr(end)), end=" ")
)" + steps + "\nprint()");
  REQUIRE(server.run().empty());
  server.world.disk(server.node).latent_error = {1, 1};
  const std::string printed = server.after(&sim::World::crash);
  return {printed, kinds_met_by(server)};
}

// The supervisor runs on the test's thread. Returns: 0 if the kernel does not count.
std::uint64_t bytes_read_by_supervisor() {
  std::string name;
  std::uint64_t count = 0;
  std::ifstream("/proc/thread-self/io") >> name >> count;
  return count;
}

}  // namespace

TEST_CASE("mapping: a power loss takes unsynced stores, however the mapping has ended") {
  const std::string steps =
      GENERATE("store()", "store(); pages.close(); os.close(file)",
               "if os.fork() == 0: store(); os._exit(0)",
               "pages.resize(4096); os.fsync(file); os.write(file, b\"\"); pages.resize(32768); "
               "pages[:] = b\"old\".ljust(4096) * 8; pages.flush(); store()",
               R"(os.rename("a", "b"); store(); os.rename("b", "a"); os.fsync(os.open(".", 0)))",
               "store(); os.ftruncate(file, 30000); os.fsync(os.open(\".\", 0))");
  CAPTURE(steps);
  const std::string left = pages_after_power_loss(steps);
  CHECK(left.contains('o'));
  CHECK(left.contains('n'));
  CHECK(left == pages_after_power_loss(steps));
  CHECK(PythonServer(stores_in_pages + steps, prints_pages).after(&sim::World::kill) ==
        "nnnnnnnn\n");
}

TEST_CASE("mapping: each kind of sync makes the stores durable") {
  const std::string sync =
      GENERATE("pages.flush()", "os.fsync(file)", "pages.close(); os.fdatasync(os.open(\"a\", 0))",
               "os.sync()", "if os.fork() == 0: pages.flush(); os._exit(0)");
  CAPTURE(sync);
  CHECK(pages_after_power_loss("store()\n" + sync) == "nnnnnnnn\n");
}

TEST_CASE("mapping: msync covers only its range, and only the stores before it") {
  const Outcomes outcomes =
      after_power_losses(stores_in_pages + "store(); pages.flush(4096, 4097)", prints_pages);
  for (const std::string& left : outcomes) CHECK(left.substr(1, 2) == "nn");
  for (const std::size_t page : {0U, 3U})
    CHECK(
        std::ranges::any_of(outcomes, [&](const std::string& left) { return left[page] == 'o'; }));
  CHECK(pages_after_power_loss("pages.flush(); store()").contains('o'));
}

TEST_CASE("mapping: a page can be torn, and the kernel writes it back in the end") {
  const std::string fills = stores_in_pages + R"(pages[:] = b"n" * len(pages))";
  const std::string is_torn =
      R"(text = open("a").read(); print(any(text[at:at + 4096].count("n") % 4096 for at in range(0, 32768, 4096))))";
  CHECK(PythonServer(fills, is_torn).after(&sim::World::crash) == "True\n");

  PythonServer idle(stores_in_pages + "store()", prints_pages);
  idle.world.run_for(35s);
  CHECK(idle.after(&sim::World::crash) == "nnnnnnnn\n");
}

TEST_CASE("mapping: a process that has exited leaves its stores unsynced") {
  PythonServer server(stores_in_pages + "store(); os._exit(0)", prints_pages);
  const std::string left = server.after(&sim::World::crash);
  CHECK(left.contains('o'));
  CHECK(left.contains('n'));
}

TEST_CASE("mapping: a failed msync is an error that the process has met") {
  PythonServer server(stores_in_pages + R"(
time.sleep(7); store()
try: pages.flush()
except OSError as error: print(errno.errorcode[error.errno])
)",
                      "");
  REQUIRE(server.run().empty());
  server.world.fail_next_sync(server.node, "a");
  CHECK(server.run() == "EIO\n");
  REQUIRE(kinds_met_by(server) == std::vector{MetKind::error});
  CHECK(server.machine->notes().met_disk_faults[0].error == EIO);
  server.after(&sim::World::kill);
  CHECK(kinds_met_by(server).empty());
}

TEST_CASE("damage: a running process sees bit rot in each way of reading, and has then met it") {
  const std::string read = GENERATE(
      "os.pread(file, 99, 0)", "mmap.mmap(file, 0)[:]", "mmap.mmap(file, 0, mmap.MAP_PRIVATE)[:]",
      "os.read(out, os.sendfile(into, file, 0, 99))", "os.read(out, os.splice(file, into, 99, 0))",
      "os.pread(other, ctypes.CDLL(None).copy_file_range(file, None, other, None, 99, 0), 0)");
  CAPTURE(read);
  PythonServer server(R"(
import ctypes, mmap
file, other = (os.open(name, os.O_CREAT | os.O_RDWR) for name in "ab")
out, into = os.pipe()
os.pwrite(file, b"sound", 0)
os.fsync(file)
time.sleep(12)
seen = )" + read + "\nprint(len(seen), seen == b\"sound\")",
                      "");
  REQUIRE(server.run().empty());
  REQUIRE(server.world.rot(server.node, "a"));
  REQUIRE(server.run().empty());
  CHECK(kinds_met_by(server).empty());
  CHECK(server.run() == "5 False\n");
  CHECK(kinds_met_by(server) == std::vector{MetKind::damage});
}

TEST_CASE("damage: bit rot under a writable mapping shows there, and stays after a sync") {
  PythonServer server(stores_in_pages + R"(
before = pages[:]
time.sleep(7)
pages.flush()
print(pages[:] == before, os.pread(file, 32768, 0) == pages[:])
)",
                      "");
  REQUIRE(server.run().empty());
  REQUIRE(server.world.rot(server.node, "a"));
  CHECK(server.run() == "False True\n");
  CHECK(server.machine->notes().met_disk_faults.at(0).is_mapped);
}

TEST_CASE("damage: a writable mapping shows each of several flipped bits in one page") {
  PythonServer server(R"(
import mmap
file = os.open("a", os.O_CREAT | os.O_RDWR)
os.write(file, b"x" * 4096); os.fsync(file)
pages = mmap.mmap(file, 0)
time.sleep(7)
pages.flush()
print(4096 - pages[:].count(b"x"), os.pread(file, 4096, 0) == pages[:])
)",
                      "");
  REQUIRE(server.run().empty());
  REQUIRE(server.world.rot(server.node, "a"));
  REQUIRE(server.world.rot(server.node, "a"));
  CHECK(server.run() == "2 True\n");
  CHECK(kinds_met_by(server) == std::vector{MetKind::damage});
}

TEST_CASE("damage: stores on both sides of a flipped bit do not repair it") {
  PythonServer server(R"(
import mmap
file = os.open("a", os.O_CREAT | os.O_RDWR)
os.write(file, b"x" * 4096); os.fsync(file)
pages = mmap.mmap(file, 0)
time.sleep(7)
pages[0] = pages[4095] = 0
pages.flush()
print(4094 - pages[:].count(b"x"))
)",
                      R"(open("a", "rb").read())");
  REQUIRE(server.run().empty());
  REQUIRE(server.world.rot(server.node, "a"));
  REQUIRE(server.run() == "1\n");
  server.world.kill(server.node);
  server.world.restart(server.node, 1ms);
  CHECK(server.run().empty());
  CHECK(kinds_met_by(server) == std::vector{MetKind::damage});
}

TEST_CASE("damage: a later start meets it only if it reads the bytes before it overwrites them") {
  const auto met_after_rot = [](const std::string& second) {
    PythonServer server(stores_in_pages + "pages.close()", second);
    REQUIRE(server.run().empty());
    server.world.kill(server.node);
    REQUIRE(server.world.rot(server.node, "a"));
    server.world.restart(server.node, 1ms);
    CHECK(server.run().empty());
    return kinds_met_by(server);
  };
  CHECK(met_after_rot(R"(open("a", "rb").read())") == std::vector{MetKind::damage});
  CHECK(met_after_rot(R"(open("a", "ab").write(b"more"))").empty());
  CHECK(met_after_rot(
            R"(file = open("a", "r+b", 0); file.write(bytes(32768)); file.seek(0); file.read())")
            .empty());

  PythonServer torn(stores_in_pages + "store()", prints_pages);
  CHECK(torn.after(&sim::World::crash).contains('o'));
  CHECK(kinds_met_by(torn).empty());
}

TEST_CASE("damage: what a lying sync has lost is met by the start that reads it") {
  PythonServer server(stores_in_pages + "time.sleep(7); store(); pages.flush()", prints_pages);
  REQUIRE(server.run().empty());
  server.world.disk(server.node).lying_sync = {1, 1};
  CHECK(server.after(&sim::World::crash).contains('o'));
  CHECK(kinds_met_by(server) == std::vector{MetKind::damage});
}

TEST_CASE("damage: a missing file counts only until the server has made it again") {
  PythonServer server(R"(open("a", "w").close(); os.sync())", R"(
time.sleep(7)
open("a", "w").close(); os.rename("a", "b")
time.sleep(1000)
)");
  REQUIRE(server.run().empty());
  server.world.kill(server.node);
  server.world.wipe(server.node);
  server.world.restart(server.node, 1ms);
  REQUIRE(server.run().empty());
  CHECK(kinds_met_by(server) == std::vector{MetKind::missing});
  REQUIRE(server.run().empty());
  CHECK(kinds_met_by(server) == std::vector{MetKind::repaired});
  server.after(&sim::World::kill);
  CHECK(kinds_met_by(server).empty());
}

TEST_CASE("damage: a shortened file counts only until the server has extended it") {
  const auto met_after = [](const std::string& step) {
    PythonServer server(R"(
file = os.open("a", os.O_CREAT | os.O_RDWR); os.fsync(file)
time.sleep(7)
for _ in range(99): os.write(file, b"entry")
os.fsync(file)
)",
                        "file = os.open(\"a\", os.O_RDWR | os.O_APPEND)\n" + step);
    REQUIRE(server.run().empty());
    server.world.disk(server.node).lying_sync = {1, 1};
    server.after(&sim::World::crash);
    const std::vector<MetKind> first = kinds_met_by(server);
    server.after(&sim::World::kill);
    return std::pair(first, kinds_met_by(server));
  };
  const std::vector damage{MetKind::damage};
  CHECK(met_after("") == std::pair(damage, damage));
  CHECK(met_after(R"(os.write(file, b"x"); os.pread(file, 999, 0))") ==
        std::pair(std::vector{MetKind::repaired}, std::vector<MetKind>{}));
  CHECK(met_after("os.ftruncate(file, 999); os.pread(file, 999, 0)").second == damage);
}

TEST_CASE(
    "unreadable page: an access through a mapping raises SIGBUS, and is an error of the disk") {
  const std::string map =
      GENERATE("pages = mmap.mmap(file, 0)", "pages = mmap.mmap(file, 0, mmap.MAP_PRIVATE)",
               R"(pages = mmap.mmap(os.open("a", 0), 0, prot=mmap.PROT_READ))",
               "pages = mmap.mmap(file, 0); pages.resize(1 << 20); pages.flush()");
  CAPTURE(map);
  const auto [printed, met] = with_unreadable_page(map + "\ntouch(4095, 4096, 8191, 8192)");
  CHECK(printed == "'o' SIGBUS SIGBUS 'o' \n");
  CHECK(std::ranges::contains(met, MetKind::error));
}

TEST_CASE("unreadable page: SIGBUS past the end of the file is no error of the disk") {
  const auto [printed, met] =
      with_unreadable_page("pages = mmap.mmap(file, 0); os.ftruncate(file, 8192); touch(8192)");
  CHECK(printed == "SIGBUS \n");
  CHECK_FALSE(std::ranges::contains(met, MetKind::error));
}

TEST_CASE("unreadable page: a mapping shows it again after it is overwritten or cut") {
  const std::string map = "pages = mmap.mmap(file, 0); touch(4096)\n";
  CHECK(with_unreadable_page(map + R"(
os.pwrite(file, b"x" * 4096, 4096); touch(4096)
pages[4097] = ord("y"); print(os.pread(file, 2, 4096), end="")
)")
            .first == "SIGBUS 'x' b'xy'\n");
  CHECK(with_unreadable_page(map + "os.ftruncate(file, 5000); touch(4096)").first ==
        "SIGBUS 'n' \n");
  CHECK(with_unreadable_page(map + R"(
os.closerange(3, 99); os.pwrite(os.open("a", os.O_WRONLY), b"x" * 4096, 4096); touch(4096)
)")
            .first == "SIGBUS 'x' \n");
}

TEST_CASE("unnamed file: a link after a sync gives the whole content or no file") {
  const auto outcomes = [](const std::string& sync) {
    return after_power_losses(R"(
file = os.open(".", os.O_TMPFILE | os.O_WRONLY)
os.write(file, b"state")
)" + sync + R"(
os.link(f"/proc/self/fd/{file}", "a", dst_dir_fd=os.open(".", 0), follow_symlinks=True)
)",
                              R"(print(open("a").read() if os.path.exists("a") else "gone"))");
  };
  CHECK(outcomes("os.fsync(file)") == Outcomes{"gone\n", "state\n"});
  CHECK(outcomes("").contains("\n"));
}

// The results are those of ext4 on a disk with sectors of 512 bytes.
TEST_CASE("direct transfers: the address, the size and the offset must be whole sectors") {
  PythonServer server(R"(
import fcntl, mmap
memory, file = memoryview(mmap.mmap(-1, 8192)), os.open("a", os.O_CREAT | os.O_RDWR)
try: fcntl.fcntl(file, fcntl.F_SETFL, os.O_DIRECT)
except OSError: print("unsupported"); time.sleep(1000)
for call in os.pwritev, os.preadv:
  for at, size, offset in (0, 4096, 0), (0, 512, 512), (0, 100, 0), (0, 512, 1), (8, 512, 0), (0, 100, 4096):
    try: print(call(file, [memory[at:at + size]], offset), end=" ")
    except OSError as error: print(errno.errorcode[error.errno], end=" ")
print()
)",
                      "");
  const std::string printed = server.run();
  if (printed == "unsupported\n") return skip_test("tmpfs takes O_DIRECT only since Linux 6.6");
  CHECK(printed == "4096 512 EINVAL EINVAL EINVAL EINVAL 4096 512 EINVAL EINVAL EINVAL 0 \n");
}

TEST_CASE("space: statfs shows how full the disk is") {
  PythonServer server(R"(
file = os.open("a", os.O_CREAT | os.O_WRONLY)
for _ in range(3):
  print(os.statvfs(".").f_blocks, os.statvfs(".").f_bavail, os.fstatvfs(file).f_bfree)
  if os.statvfs(".").f_bavail: os.write(file, bytes(20480))
)",
                      "");
  server.world.disk(server.node).capacity_bytes = 40960;
  CHECK(server.run() == "10 10 10\n10 5 5\n10 0 0\n");
}

TEST_CASE("outside files: a power loss takes what is not synced, and a kill takes nothing") {
  const std::string appends = R"(
file = os.open("/tmp/store", os.O_CREAT | os.O_RDWR)
os.write(file, b"one")
)";
  const std::string prints =
      R"(print(open("/tmp/store").read() if os.path.exists("/tmp/store") else "gone"))";
  CHECK(PythonServer(appends, prints).after(&sim::World::kill) == "one\n");
  CHECK(after_power_losses(appends, prints) == Outcomes{"gone\n", "one\n"});
  CHECK(after_power_losses(appends + R"(os.fsync(file); os.write(file, b" two"))", prints) ==
        Outcomes{"one\n", "one two\n"});
  const std::string maps = appends + R"(
import mmap
pages = mmap.mmap(file, 0); pages[:] = b"two"; pages.flush(); pages[:] = b"six"
)";
  CHECK(after_power_losses(maps, prints) == Outcomes{"two\n", "six\n"});
}

TEST_CASE("outside files: a change and its sync cost no comparison of the whole file") {
  const std::string change =
      GENERATE("os.write(file, page)", "os.pwrite(file, page, step * 2048)",
               "os.ftruncate(file, (step + 1) * 4096); os.write(file, page)");
  CAPTURE(change);
  PythonServer server(R"(
file, page = os.open("/tmp/store", os.O_CREAT | os.O_RDWR), b"x" * 4096
time.sleep(7)
for step in range(200): )" +
                          change + "; os.fsync(file)\nprint(step)",
                      "");
  REQUIRE(server.run().empty());
  const std::uint64_t before = bytes_read_by_supervisor();
  if (before == 0) return skip_test("the kernel has no /proc/thread-self/io");
  CHECK(server.run() == "199\n");
  CHECK(bytes_read_by_supervisor() - before < 4 * 200 * 4096);
}

TEST_CASE("outside files: a sync keeps each kind of change") {
  PythonServer server(R"(
import ctypes
libc, (out, into) = ctypes.CDLL(None), os.pipe()
file = os.open("/tmp/store", os.O_CREAT | os.O_RDWR)
os.write(file, b"abcdefghijkl"); os.fsync(file)
os.pwrite(file, b"1", 0)
os.lseek(file, 1, 0); os.writev(file, [b"2", b"3"])
os.write(into, b"4"); os.splice(out, file, 1, offset_dst=4)
libc.copy_file_range(os.open("/tmp/store", 0), None, file, ctypes.byref(ctypes.c_long(6)), 1, 0)
libc.fallocate(file, 3, 8, 1)
os.ftruncate(file, 10)
os.pwrite(os.open("/tmp/store", os.O_WRONLY | os.O_APPEND), b"5", 0)
os.fsync(file)
for _ in range(99): os.pwrite(file, b"?", os.fstat(file).st_size)
)",
                      R"(print(open("/tmp/store").read().replace(chr(0), "_")))");
  const std::string left = server.after(&sim::World::crash);
  CHECK(left.starts_with("123d4f1h_j5"));
  CHECK(left.size() < 11 + 99);
}

TEST_CASE("outside files: one more file does not change what a power loss leaves of another") {
  const auto left = [](const std::string& names, std::uint64_t seed) {
    return PythonServer("for name in " + names + R"(:
  file = os.open("/tmp/" + name, os.O_CREAT | os.O_RDWR)
  os.write(file, b"o" * 65536); os.fsync(file); os.pwrite(file, b"n" * 65536, 0)
)",
                        R"(print(open("/tmp/b").read()[::4096]))", seed)
        .after(&sim::World::crash);
  };
  Outcomes outcomes;
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    const std::string alone = left(R"("b")", seed);
    CHECK(left(R"("abc")", seed) == alone);
    outcomes.insert(alone);
  }
  CHECK(outcomes.size() > 2);
}

TEST_CASE("outside files: a removed name does not return to /dev/shm", "[ci]") {
  const std::string removes = R"(
open("/dev/shm/x", "w").write("x"); os.sync(); os.unlink("/dev/shm/x")
)";
  CHECK(after_power_losses(removes, R"(print(os.path.exists("/dev/shm/x")))") ==
        Outcomes{"False\n"});
}

TEST_CASE("outside files: a power loss undoes the last changes of names, and reports it", "[ci]") {
  const std::string changes = R"(
import sys
os.mkdir("/tmp/names"); os.chdir("/tmp/names"); os.mkdir("d")
for name in "a", "b", "d/c": open(name, "w").write(name)
os.chmod("a", 0o640); os.sync()
open("empty", "w").close(); os.unlink("a"); os.rename("d/c", "b"); os.rmdir("d")
)";
  const std::string prints = R"(
os.chdir("/tmp/names")
assert not os.path.exists("a") or os.stat("a").st_mode == 0o100640
print(*(name + "=" + (open(name).read() if name != "d" else "")
        for name in ("a", "b", "d", "d/c", "empty") if os.path.exists(name)))
)";
  const std::string all = "b=d/c empty=\n";
  Outcomes outcomes;
  for (std::uint64_t seed = 1; seed <= 40 && outcomes.size() < 5; ++seed) {
    PythonServer server(changes, prints, seed);
    const std::string left = server.after(&sim::World::crash);
    CHECK((left == all) == (server.machine->notes().outside_losses == 0));
    outcomes.insert(left);
  }
  CHECK(outcomes == Outcomes{"a=a b=b d= d/c=d/c\n", "a=a b=b d= d/c=d/c empty=\n",
                             "b=b d= d/c=d/c empty=\n", "b=d/c d= empty=\n", all});

  CHECK(PythonServer(changes, prints).after(&sim::World::kill) == all);
  CHECK(after_power_losses(changes + R"(os.fsync(os.open(".", 0)))", prints) == Outcomes{all});
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    PythonServer idle(changes, prints, seed);
    idle.world.run_for(35s);
    CHECK(idle.after(&sim::World::crash) == all);
  }
}

TEST_CASE("byte ranges: they agree with a set of single positions") {
  constexpr std::uint64_t size = 40;
  RandomStream random = RandomSource(1).stream("ranges");
  sim::process::ByteRanges ranges;
  std::bitset<size> model;
  for (int step = 0; step < 5000; ++step) {
    const std::uint64_t begin = random.below(size);
    const std::uint64_t end = random.below(size + 1);
    const bool adds = random.below(2) == 0;
    bool overlaps = false;
    for (std::uint64_t at = begin; at < end; ++at) {
      overlaps = overlaps || model[at];
      model[at] = adds;
    }
    REQUIRE(ranges.overlaps(begin, end) == overlaps);
    adds ? ranges.add(begin, end) : ranges.remove(begin, end);
    REQUIRE(ranges.empty() == model.none());
  }
}
