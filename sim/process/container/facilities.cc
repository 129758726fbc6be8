#include "sim/process/container/facilities.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/openat2.h>
#include <linux/seccomp.h>
#include <netinet/in.h>
#include <sys/mount.h>
#include <sys/personality.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include <cstring>

#include "sim/process/calls/filter.h"
#include "sim/process/container/container.h"
#include "sim/process/container/private_files.h"
#include "sim/process/thread.h"

namespace faultline::sim::process {
namespace {

// A test returns false and sets errno if the kernel refuses the facility.
using FacilityTest = bool (*)();

pid_t fork_with(int namespaces) {
  return static_cast<pid_t>(::syscall(SYS_clone, namespaces | SIGCHLD, 0, 0, 0, 0));
}

// Runs `test` in a child process, and returns 0 or its errno. Returns EPERM if the child is killed,
// for example by the machine's system call filter.
int try_in_child(FacilityTest test, int namespaces = 0) {
  const std::string user = fmt::format("0 {} 1", ::geteuid());
  const std::string group = fmt::format("0 {} 1", ::getegid());
  const pid_t child = fork_with(namespaces);
  if (child < 0) return errno;
  if (child == 0) {
    const bool is_ready = namespaces == 0 || (write_file("/proc/self/setgroups", "deny") &&
                                              write_file("/proc/self/uid_map", user) &&
                                              write_file("/proc/self/gid_map", group));
    ::syscall(SYS_exit_group, is_ready && test() ? 0 : errno);
  }

  int status = 0;
  TEMP_FAILURE_RETRY(::waitpid(child, &status, 0));
  return WIFEXITED(status) ? WEXITSTATUS(status) : EPERM;
}

// Runs `test` with a child process that does nothing.
template <class Test>
bool with_idle_child(const Test& test) {
  const pid_t child = fork_with(0);
  if (child < 0) return false;
  if (child == 0) ::_exit(static_cast<int>(::sleep(60)));

  const bool is_allowed = test(child);
  const int error = errno;
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  errno = error;
  return is_allowed;
}

bool makes_namespaces() { return ::unshare(CLONE_NEWIPC) == 0 && ::sethostname("node", 4) == 0; }
bool makes_raw_socket() { return ::socket(AF_INET, SOCK_RAW, IPPROTO_RAW) >= 0; }
bool mounts() {
  return make_read_only("/") && ::mount("tmpfs", "/dev/shm", "tmpfs", 0, nullptr) == 0;
}

bool mounts_proc() {
  return ::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) == 0;
}

bool mounts_overlay() {
  if (!mounts() || ::chdir("/dev/shm") != 0) return false;
  for (const char* name : {"lower", "upper", "work"}) ::mkdir(name, 0700);
  return ::mount("overlay", "lower", "overlay", 0,
                 "lowerdir=lower,upperdir=upper,workdir=work,userxattr") == 0;
}

bool traces() {
  return with_idle_child(
      [](pid_t child) { return ::ptrace(PTRACE_SEIZE, child, nullptr, 0) == 0; });
}

bool reaches_memory() {
  int word = 0;
  const auto address = reinterpret_cast<Address>(&word);
  return with_idle_child([&](pid_t child) {
    return Tracee(child).get<int>(address) && Tracee(child).put(address, 1);
  });
}

bool borrows_descriptors() {
  const Descriptor file(::open("/", O_RDONLY));
  return with_idle_child([&](pid_t child) {
    const Process process(child);
    return process.handle && process.borrow(file.number());
  });
}

bool resolves_paths() {
  const open_how how{.flags = O_PATH, .mode = 0, .resolve = 0};
  return ::syscall(SYS_openat2, AT_FDCWD, "/", &how, sizeof how) >= 0 &&
         ::syscall(SYS_faccessat2, AT_FDCWD, "/", F_OK, 0) == 0;
}

bool filters_calls() { return install_filter({BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)}); }
bool fixes_addresses() { return ::personality(ADDR_NO_RANDOMIZE) >= 0; }
bool opens_terminal() { return ::posix_openpt(O_RDWR | O_NOCTTY) >= 0; }

}  // namespace

const std::vector<Facility>& facilities() {
  static const std::vector<Facility> all{
      {"make namespaces (clone, unshare)", try_in_child(makes_namespaces, container_namespaces)},
      {"mount file systems in them (mount, mount_setattr)",
       try_in_child(mounts, CLONE_NEWUSER | CLONE_NEWNS)},
      {"mount an overlay there", try_in_child(mounts_overlay, CLONE_NEWUSER | CLONE_NEWNS)},
      {"send packets within a private network",
       try_in_child(makes_raw_socket, CLONE_NEWUSER | CLONE_NEWNET)},
      {"trace a child (ptrace)", try_in_child(traces)},
      {"reach a child's memory (process_vm_readv, process_vm_writev)",
       try_in_child(reaches_memory)},
      {"borrow a child's descriptors (pidfd_open, pidfd_getfd)", try_in_child(borrows_descriptors)},
      {"look up a child's files (openat2, faccessat2)", try_in_child(resolves_paths)},
      {"filter system calls (seccomp)", try_in_child(filters_calls)},
      {"switch random addresses off (personality)", try_in_child(fixes_addresses)},
      {is_counter_trap_certain ? "trap reads of the cycle counter (prctl)"
                               : "trap the cycle counter, if Linux is 6.12 or later (prctl)",
       try_in_child(trap_counter_reads)},
      {"open a pseudo-terminal (/dev/ptmx)", try_in_child(opens_terminal)},
  };
  return all;
}

Result<> check_facilities() {
  for (const Facility& facility : facilities()) {
    if (facility.error != 0) return refused_by_machine(facility.action, facility.error);
  }
  return {};
}

bool has_private_proc() { return try_in_child(mounts_proc, container_namespaces) == 0; }

std::string_view facility_fixes() {
  return "  Docker: docker run --security-opt seccomp=unconfined --security-opt "
         "apparmor=unconfined\n"
         "  Kubernetes: give seccompProfile and appArmorProfile the type Unconfined, in the pod's "
         "securityContext\n"
         "  Ubuntu 24.04 and GitHub's runners: sudo sysctl -w "
         "kernel.apparmor_restrict_unprivileged_userns=0\n"
         "  Elsewhere: use Linux 5.12 or later on x86-64 or arm64, without emulation, and allow "
         "user namespaces and ptrace\n";
}

Error refused_by_machine(std::string_view action, int error) {
  return {Errc::unsupported,
          fmt::format(
              "this machine does not let Faultline {}: {}.\n{}`faultline doctor` shows all checks",
              action, std::strerror(error), facility_fixes())};
}

}  // namespace faultline::sim::process
