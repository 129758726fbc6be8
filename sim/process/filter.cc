#include "sim/process/filter.h"

#include <fcntl.h>
#include <seccomp.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <set>
#include <sstream>

namespace faultline::sim::process {
namespace {

// New threads and processes, and execve, are reported by ptrace itself.
constexpr const char* native_calls =
    "brk munmap mremap mprotect madvise mincore msync mlock mlock2 munlock mlockall munlockall membarrier memfd_create "
    "get_mempolicy set_mempolicy mbind shmat shmdt shmctl close close_range dup dup2 dup3 pipe pipe2 fcntl ioctl flock lseek "
    "stat fstat lstat newfstatat statx statfs fstatfs access faccessat faccessat2 readlink readlinkat getdents getdents64 "
    "getcwd chdir fchdir mknodat chmod fchmod fchmodat chown fchown lchown fchownat umask utime utimes utimensat fadvise64 "
    "readahead sync_file_range getxattr lgetxattr fgetxattr setxattr lsetxattr fsetxattr listxattr llistxattr flistxattr "
    "removexattr lremovexattr fremovexattr inotify_init inotify_init1 inotify_add_watch inotify_rm_watch eventfd eventfd2 "
    "signalfd signalfd4 epoll_create epoll_create1 epoll_ctl socketpair shutdown clone fork vfork execveat exit_group "
    "set_robust_list get_robust_list arch_prctl prctl personality capget getpid getppid gettid getuid geteuid getgid getegid "
    "getresuid getresgid getgroups getpgrp getpgid setpgid getsid setsid setuid setgid setreuid setregid setresuid setresgid "
    "setgroups setfsuid setfsgid getrlimit setrlimit prlimit64 uname getpriority setpriority sched_getparam sched_setparam "
    "sched_getscheduler sched_setscheduler sched_get_priority_max sched_get_priority_min rt_sigaction rt_sigprocmask "
    "rt_sigreturn rt_sigpending sigaltstack clock_getres";

// They are native too, unless the machine has a data directory.
constexpr const char* disk_calls =
    "open openat creat mmap pread64 pwrite64 preadv pwritev mkdir mkdirat rmdir unlink unlinkat rename renameat renameat2 "
    "link linkat symlink symlinkat truncate ftruncate fallocate fsync fdatasync";

constexpr const char* declined_calls =
    "rseq pkey_alloc timer_create splice tee vmsplice copy_file_range preadv2 pwritev2 io_setup perf_event_open userfaultfd "
    "shmget sched_getattr sched_setattr name_to_handle_at";

}  // namespace

void install_filter(bool has_disk) {
  const scmp_filter_ctx filter = ::seccomp_init(SCMP_ACT_TRACE(0));
  const auto add = [&](const char* names, std::uint32_t action) {
    std::istringstream words(names);
    for (std::string name; words >> name;) ::seccomp_rule_add(filter, action, ::seccomp_syscall_resolve_name(name.c_str()), 0);
  };
  add(native_calls, SCMP_ACT_ALLOW);
  if (!has_disk) add(disk_calls, SCMP_ACT_ALLOW);
  // Most calls of these kinds change no file.
  const auto allow_without = [&](int call, unsigned argument, scmp_datum_t flags) {
    const scmp_arg_cmp has_none{argument, SCMP_CMP_MASKED_EQ, flags, 0};
    if (has_disk) ::seccomp_rule_add_array(filter, SCMP_ACT_ALLOW, call, 1, &has_none);
  };
  allow_without(SCMP_SYS(mmap), 3, MAP_SHARED);
  allow_without(SCMP_SYS(open), 1, O_CREAT | O_TRUNC);
  allow_without(SCMP_SYS(openat), 2, O_CREAT | O_TRUNC);
  add(declined_calls, SCMP_ACT_ERRNO(ENOSYS));
  // Some kernels make a filtered process slower, as a defence against speculation. This is no sandbox.
  ::seccomp_attr_set(filter, SCMP_FLTATR_CTL_SSB, 1);
  if (::seccomp_load(filter) != 0) ::_exit(ENOTSUP);
}

bool is_disk_call(long number) {
  static const std::set<long> numbers = [] {
    std::set<long> all;
    std::istringstream words(disk_calls);
    for (std::string name; words >> name;) all.insert(::seccomp_syscall_resolve_name(name.c_str()));
    return all;
  }();
  return numbers.contains(number);
}

std::string name_of_call(long number) {
  char* known = ::seccomp_syscall_resolve_num_arch(SCMP_ARCH_NATIVE, static_cast<int>(number));
  std::string name = known != nullptr ? known : "number " + std::to_string(number);
  std::free(known);
  return name;
}

}  // namespace faultline::sim::process
