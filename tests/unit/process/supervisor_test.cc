// Runs real programs under the supervisor. The tests use a shell, and the system's Python for calls
// that a shell cannot make.
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>

#include "catch2.h"
#include "runtime/sync.h"
#include "sim/process/machine.h"
#include "sim/process/step_cost.h"
#include "sim/world.h"

using namespace faultline;
using Catch::Matchers::ContainsSubstring;
using sim::process::Exit;
using sim::process::Machine;

namespace {

std::vector<std::string> shell(std::string script) { return {"sh", "-c", std::move(script)}; }
std::vector<std::string> python(const std::string& script) {
  return {FAULTLINE_PYTHON, "-S", "-c", script};
}

/// A world with the program on "app", and a server on "echo" that sends back what it gets.
struct Supervised {
  explicit Supervised(std::vector<std::string> command, std::uint64_t seed = 1)
      : machine(Machine::supervised({.command = {std::move(command)}, .hosts = {"app", "echo"}})
                    .value()),
        world({.seed = seed}) {
    app = world.add_node("app", {"app"}, [this](Env& env) {
      end = machine->run(env,
                         [&](auto, std::string_view line) { printed += std::string(line) + "\n"; });
      ended = world.now();
    });
    echo = world.add_node("echo", {"echo"}, [](Env& env) {
      const std::unique_ptr<Stream> stream =
          env.network.listen({"0.0.0.0", 7}).value()->accept(no_deadline).value();
      std::vector<std::uint8_t> buffer(4096);
      for (auto count = stream->read_some(buffer, no_deadline); count && *count > 0;
           count = stream->read_some(buffer, no_deadline))
        (void)write_all(*stream, Bytes(buffer).first(*count), no_deadline);
    });
  }

  std::string run() {
    world.run_for(24h);
    REQUIRE(end.has_value());
    return *end ? printed : end->error().detail;
  }

  std::string printed;
  std::optional<Result<Exit>> end;
  Time ended{};
  std::unique_ptr<Machine> machine;
  sim::World world;
  sim::NodeId app = sim::no_node;
  sim::NodeId echo = sim::no_node;
};

}  // namespace

TEST_CASE(
    "supervisor: an hour of sleep passes in the node's time, and the program reads the node's "
    "clock") {
  Supervised program(shell("date -u +%F; sleep 3600; date -u +%H:%M; exit 3"));
  CHECK(program.run() == "2023-11-14\n23:13\n");
  CHECK(program.end->value().status == 3);
  CHECK(program.ended - Time{} < 3601s);

  Supervised stepped(shell("sleep 10; date -u +%F"));
  stepped.world.schedule(Time(5s), [&] { stepped.world.step_wall_clock(stepped.app, 48h); });
  CHECK(stepped.run() == "2023-11-16\n");
}

TEST_CASE(
    "supervisor: the seed decides random bytes and the order of threads, and nothing else does") {
  const auto racing = python(R"(
import os, threading, time
def count(name):
    for _ in range(30): os.write(1, name)
threads = [threading.Thread(target=count, args=(name,)) for name in (b"a", b"b", b"c")]
for thread in threads: thread.start()
for thread in threads: thread.join()
print(os.urandom(8).hex(), open("/dev/urandom", "rb").read(8).hex(), hash("x"), id(threads), os.getpid(), time.time_ns()))");
  const std::string first = Supervised(racing, 1).run();
  CHECK(Supervised(racing, 1).run() == first);
  const std::string other = Supervised(racing, 2).run();
  CHECK(other.substr(0, 90) != first.substr(0, 90));
  CHECK(other.substr(90, 16) != first.substr(90, 16));
}

TEST_CASE(
    "supervisor: what a process reads about itself in /proc does not depend on other runs of the "
    "machine") {
  const std::vector<std::string> reads =
      shell("cd /proc/self; cat mountinfo cgroup status statm io");
  const std::string alone = Supervised(reads).run();
  const Supervised other(shell("true"));
  CHECK(Supervised(reads).run() == alone);
}

TEST_CASE("supervisor: the program gets the same environment in every terminal") {
  const std::string first = Supervised({"env"}).run();
  ::setenv("SSH_TTY", "/dev/pts/99", 1);
  CHECK(Supervised({"env"}).run() == first);
  CHECK_THAT(first, ContainsSubstring("PATH="));
}

TEST_CASE("supervisor: children, pipes that fill up, and signals work") {
  CHECK(Supervised(shell("seq 1 100000 | sort -r | (sleep 5; wc -l)")).run() == "100000\n");
  CHECK(Supervised(shell("timeout 60 sleep 1000; echo $?")).run() == "124\n");
  CHECK(Supervised(shell("sleep 1000 & kill -9 $!; wait $! 2>/dev/null; echo $?")).run() ==
        "137\n");
  // The background child is killed when the first process exits.
  CHECK(Supervised(shell("sleep 100000 & echo done")).run() == "done\n");

  Supervised suicide(
      python("import os, threading, time\nthreading.Thread(target=time.sleep, "
             "args=(9,)).start()\nos.kill(os.getpid(), 9)"));
  suicide.run();
  CHECK(suicide.end->value().signal == SIGKILL);

  Supervised stopped(
      python("import signal, sys, time\nsignal.signal(15, lambda *_: "
             "sys.exit(print('bye')))\ntime.sleep(1000)"));
  stopped.world.schedule(Time(10s), [&] { stopped.machine->terminate(); });
  CHECK(stopped.run() == "bye\n");
  CHECK(stopped.ended - Time{} < 11s);
}

TEST_CASE("supervisor: timers and the waits for files take virtual time") {
  CHECK(Supervised(python(R"(
import ctypes, os, select, signal, struct, time
def timed(wait):
    began = time.monotonic()
    wait()
    print(round(time.monotonic() - began))
silent, _ = os.pipe()
timed(lambda: select.select([silent], [], [], 10))
timed(lambda: select.poll().poll(20000))
timed(lambda: select.epoll().poll(30))
signal.signal(signal.SIGALRM, lambda *_: None)
signal.alarm(40)
timed(signal.pause)
libc = ctypes.CDLL(None)
timer = libc.timerfd_create(1, 0)
libc.timerfd_settime(timer, 0, struct.pack("4q", 0, 0, 50, 0), None)
timed(lambda: os.read(timer, 8))
def poll_the_clock(end):
    while time.monotonic() < end: pass
timed(lambda: poll_the_clock(time.monotonic() + 2)))"))
            .run() == "10\n20\n30\n40\n50\n2\n");
}

TEST_CASE("supervisor: TCP goes through the simulated network, with its faults") {
  const auto client = python(R"(
import socket, threading, time
for address in (("echo", 8), ("192.0.2.1", 80), ("example.org", 80)):
    try: socket.create_connection(address)
    except OSError as error: print(type(error).__name__)
peer = socket.create_connection(("echo", 7))
threading.Thread(target=peer.sendall, args=(bytes(1000000),)).start()
print(len(peer.makefile("rb").read(1000000)), peer.getpeername())
try: peer.recv(1)
except OSError as error: print(type(error).__name__))");
  Supervised program(client);
  program.world.schedule(Time(100s),
                         [&] { program.world.reset_connections(program.app, program.echo); });
  CHECK(
      program.run() ==
      "ConnectionRefusedError\nOSError\ngaierror\n1000000 ('10.0.0.2', 7)\nConnectionResetError\n");

  CHECK(Supervised(python(R"(
import socket
server = socket.create_server(("", 0))
client = socket.create_connection(("localhost", server.getsockname()[1]))
client.sendall(b"hello")
client.close()
print(server.accept()[0].makefile().read()))"))
            .run() == "hello\n");
}

TEST_CASE(
    "supervisor: files survive a kill of the program, and are invisible to the host and to other "
    "machines") {
  const std::string file = "written-by-" + std::to_string(::getpid());
  const auto counting = shell("echo x >> " + file + "; echo x >> /tmp/" + file + "; cat " + file +
                              " /tmp/" + file + " | wc -l; sleep 9");
  for (int machines = 0; machines < 2; ++machines) {
    Supervised program(counting);
    program.world.schedule(Time(5s), [&] {
      program.world.kill(program.app);
      program.world.restart(program.app, 1s);
    });
    CHECK(program.run() == "2\n4\n");
  }
  CHECK_FALSE(std::filesystem::exists(file));
  CHECK_FALSE(std::filesystem::exists("/tmp/" + file));
  CHECK_THAT(Supervised(shell("echo x > /etc/" + file)).run(), ContainsSubstring("cannot create"));
  CHECK(Supervised(shell("test -w /proc/sys/vm/overcommit_memory || echo no")).run() == "no\n");
}

TEST_CASE("supervisor: the output is a terminal, and its lines are plain text") {
  CHECK(Supervised(shell(R"(test -t 1 && printf '\033[1;31mred\033[0m\r\nlast')")).run() ==
        "red\nlast\n");
}

namespace {

std::string run_with_watchdog(std::vector<std::string> command, Duration timeout) {
  Supervised program(shell("true"));
  program.machine =
      Machine::supervised(
          {.command = {std::move(command)}, .hosts = {"app"}, .watchdog_timeout = timeout})
          .value();
  return program.run();
}

}  // namespace

TEST_CASE("supervisor: what cannot be simulated is an error with a fix, and never a hang") {
  CHECK_THAT(Supervised({"no-such-program"}).run(),
             ContainsSubstring("cannot be started") && ContainsSubstring("PATH"));
  CHECK_THAT(run_with_watchdog(shell("while :; do :; done"), 500ms),
             ContainsSubstring("has computed for 0.5 s without a system call"));
  const auto unseen_wait = python(
      "import socket as s\na, b = s.socketpair()\nb.setsockopt(1, s.SO_RCVLOWAT, "
      "2)\na.send(b'x')\nb.recv(2)");
  CHECK_THAT(run_with_watchdog(unseen_wait, 1s),
             ContainsSubstring("waits in the system call recvfrom"));
}

TEST_CASE("supervisor: a wait for a time of the wall clock follows a step of that clock") {
  const std::string script = R"(
import ctypes, time
begin, until = time.monotonic(), (ctypes.c_long * 2)(int(time.time()) + 100, 0)
ctypes.CDLL(None).clock_nanosleep(time.CLOCK_REALTIME, 1, until, None)
print(round(time.monotonic() - begin, -1))
)";
  for (const auto& [step, waited] : {std::pair(-50s, "150.0\n"), {60s, "40.0\n"}}) {
    Supervised program(python(script));
    program.world.run_for(10s);
    program.world.step_wall_clock(program.app, step);
    CHECK(program.run() == waited);
  }
}

TEST_CASE("supervisor: an endless loop is preempted if the machine allows that") {
  Supervised program(shell("true"));
  program.machine =
      Machine::supervised({.command = {shell("trap 'echo ended; exit' TERM; while :; do :; done")},
                           .hosts = {"app"},
                           .watchdog_timeout = 500ms,
                           .may_be_preempted = true})
          .value();
  program.world.run_for(100ms);
  program.machine->terminate();
  CHECK(program.run() == "ended\n");
  CHECK(program.machine->notes().was_preempted);
}

TEST_CASE("supervisor: a call that is not simulated fails, and is noted") {
  Supervised program(
      python("import os\ntry: os.chroot('/')\nexcept OSError as error: print(error.strerror)"));
  CHECK(program.run() == "Operation not permitted\n");
  CHECK(program.machine->notes().refused_calls == std::set<std::string>{"chroot"});
}

TEST_CASE("supervisor: virtual time speeds up for a loop that only polls, but not for real work") {
  sim::process::StepCost working;
  sim::process::StepCost polling;
  Duration worked{};
  Duration polled{};
  for (int step = 0; step < 100'000; ++step) {
    if (step % 6 == 0) working.on_work();
    worked += working.next();
    polled += polling.next();
  }
  CHECK(worked < 1s);
  CHECK(polled > 4min);
}

TEST_CASE(
    "supervisor: another node receives datagrams, and reaches only listeners that are bound to a "
    "matching address") {
  const auto script = python(R"(
import socket as s, time
udp = s.socket(type=s.SOCK_DGRAM)
if s.gethostname() == "b":
    listeners = [s.create_server(each) for each in (("127.0.0.1", 1), ("", 2))]
    udp.bind(("", 7))
    while True:
        peer = udp.recvfrom(9)[1]
        udp.sendto(peer[0].encode(), peer)
time.sleep(1)
udp.connect(("b", 7))
udp.send(b"x")
print(udp.recvfrom(99), [s.socket().connect_ex(("b", port)) for port in (1, 2)]))");
  std::string printed;
  sim::World world({.seed = 1});
  const std::vector<std::string> hosts{"a", "b"};
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const std::shared_ptr machine =
        Machine::supervised({.command = {script}, .hosts = hosts, .own_host = i}).value();
    world.add_node(hosts[i], {hosts[i]}, [&, machine](Env& env) {
      (void)machine->run(env, [&](auto, auto line) { printed += line; });
    });
  }
  world.run_for(1min);
  CHECK(printed == "(b'10.0.0.1', ('10.0.0.2', 7)) [111, 0]");
}
