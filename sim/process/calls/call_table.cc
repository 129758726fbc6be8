#include "sim/process/calls/call_table.h"

#include <linux/sockios.h>
#include <seccomp.h>
#include <sys/file.h>
#include <sys/mman.h>

#include <cstdlib>

#include "sim/process/calls/handlers.h"

namespace faultline::sim::process {
namespace {

template <class Part, class... Parameters>
Outcome pass_arguments(Outcome (Part::*handler)(Thread&, Parameters...), Handlers& handlers,
                       Thread& thread) {
  [[maybe_unused]] const Arguments arguments = thread.tracee.arguments();
  return [&]<std::size_t... index>(std::index_sequence<index...>) {
    return (handlers.get<Part>().*handler)(thread, static_cast<Parameters>(arguments[index])...);
  }(std::index_sequence_for<Parameters...>());
}

/// Calls a member function with the system call's arguments. Arguments without a matching parameter
/// are dropped.
template <auto handler>
Outcome serve(Handlers& handlers, Thread& thread) {
  return pass_arguments(handler, handlers, thread);
}

std::vector<ArgumentTest> second_argument_in(std::initializer_list<std::uint64_t> values) {
  std::vector<ArgumentTest> tests;
  for (const std::uint64_t value : values) tests.push_back({1, UINT32_MAX, value});
  return tests;
}

class TableBuilder {
 public:
  using Numbers = std::initializer_list<long>;
  using Treatment = CallRow::Treatment;

  /// Sets the reason of the rows that follow.
  void because(std::string_view reason) { reason_ = reason; }
  void native(Numbers numbers) { add(numbers, {Treatment::native, reason_}); }
  void refuse(int error, Numbers numbers) { add(numbers, {Treatment::refused, reason_, error}); }
  void refuse_quietly(int error, Numbers numbers) {
    add(numbers, {Treatment::refused_quietly, reason_, error});
  }
  void handle(long number, CallRow::Handler handler,
              const std::vector<ArgumentTest>& only_if = {}) {
    add({number}, {Treatment::handled, reason_, 0, handler, only_if});
  }
  void handle_with_disk(long number, CallRow::Handler handler,
                        const std::vector<ArgumentTest>& only_if = {}) {
    add({number}, {Treatment::handled_with_disk, reason_, 0, handler, only_if});
  }

  std::map<long, CallRow> rows;

 private:
  void add(Numbers numbers, const CallRow& row) {
    for (const long number : numbers) {
      const bool is_new = rows.emplace(number, row).second;
      ENSURE(is_new);
    }
  }

  std::string_view reason_;
};

void add_native_calls(TableBuilder& table) {
  table.because("They change only the program's own memory.");
  table.native({SYS_brk, SYS_munmap, SYS_madvise, SYS_mincore, SYS_mlock, SYS_mlock2, SYS_munlock,
                SYS_mlockall, SYS_munlockall, SYS_membarrier, SYS_memfd_create, SYS_get_mempolicy,
                SYS_set_mempolicy, SYS_mbind, SYS_remap_file_pages, SYS_process_vm_readv,
                SYS_process_vm_writev});

  table.because("They make, change or close descriptors, and do not wait.");
  table.native({SYS_close, SYS_close_range, SYS_dup, SYS_dup3, SYS_pipe2, SYS_lseek, SYS_eventfd2,
                SYS_epoll_create1, SYS_epoll_ctl, SYS_socketpair, SYS_inotify_init1,
                SYS_inotify_add_watch, SYS_inotify_rm_watch, SYS_pidfd_open, SYS_pidfd_getfd});

  table.because(
      "They read directories or deal with attributes, which the simulated disk does not have.");
  table.native({SYS_fstat,        SYS_newfstatat,  SYS_statx,      SYS_faccessat,  SYS_faccessat2,
                SYS_readlinkat,   SYS_getdents64,  SYS_getcwd,     SYS_chdir,      SYS_fchdir,
                SYS_fchmod,       SYS_fchmodat,    SYS_fchown,     SYS_fchownat,   SYS_umask,
                SYS_getxattr,     SYS_lgetxattr,   SYS_fgetxattr,  SYS_setxattr,   SYS_lsetxattr,
                SYS_fsetxattr,    SYS_listxattr,   SYS_llistxattr, SYS_flistxattr, SYS_removexattr,
                SYS_lremovexattr, SYS_fremovexattr});

  table.because("They are hints, and make nothing durable.");
  table.native({SYS_fadvise64, SYS_readahead, SYS_sync_file_range, SYS_ioprio_get, SYS_ioprio_set});

  table.because("Ids, users and IPC objects are those of the container's own namespaces.");
  table.native({SYS_getpid,    SYS_getppid,   SYS_gettid,       SYS_getuid,    SYS_geteuid,
                SYS_getgid,    SYS_getegid,   SYS_getresuid,    SYS_getresgid, SYS_getgroups,
                SYS_getpgid,   SYS_setpgid,   SYS_getsid,       SYS_setsid,    SYS_setuid,
                SYS_setgid,    SYS_setreuid,  SYS_setregid,     SYS_setresuid, SYS_setresgid,
                SYS_setgroups, SYS_setfsuid,  SYS_setfsgid,     SYS_capget,    SYS_capset,
                SYS_uname,     SYS_shmget,    SYS_shmat,        SYS_shmdt,     SYS_shmctl,
                SYS_semget,    SYS_semctl,    SYS_msgget,       SYS_msgctl,    SYS_mq_open,
                SYS_mq_unlink, SYS_mq_notify, SYS_mq_getsetattr});

  table.because("They read or set attributes of a process or thread.");
  table.native({SYS_set_robust_list,
                SYS_get_robust_list,
                SYS_prctl,
                SYS_personality,
                SYS_getrlimit,
                SYS_setrlimit,
                SYS_prlimit64,
                SYS_getpriority,
                SYS_setpriority,
                SYS_sched_getparam,
                SYS_sched_setparam,
                SYS_sched_getscheduler,
                SYS_sched_setscheduler,
                SYS_sched_get_priority_max,
                SYS_sched_get_priority_min,
                SYS_sched_rr_get_interval,
                SYS_rt_sigaction,
                SYS_rt_sigprocmask,
                SYS_rt_sigreturn,
                SYS_rt_sigpending,
                SYS_sigaltstack,
                SYS_clock_getres});

  table.because("The kernel reports a new thread or process to its tracer.");
  table.native({SYS_clone});
}

void add_calls_of_machine(TableBuilder& table) {
  table.because("They read the simulated time, or wait for it.");
  table.handle(SYS_clock_gettime, serve<&Clocks::clock_gettime>);
  table.handle(SYS_gettimeofday, serve<&Clocks::gettimeofday>);
  table.handle(SYS_times, serve<&Clocks::times>);
  table.handle(SYS_getrusage, serve<&Clocks::getrusage>);
  table.handle(SYS_nanosleep, serve<&Clocks::nanosleep>);
  table.handle(SYS_clock_nanosleep, serve<&Clocks::clock_nanosleep>);
  table.handle(SYS_setitimer, serve<&Timers::setitimer>);
  table.handle(SYS_getitimer, serve<&Timers::getitimer>);
  table.handle(SYS_timer_create, serve<&Timers::timer_create>);
  table.handle(SYS_timer_settime, serve<&Timers::timer_settime>);
  table.handle(SYS_timer_gettime, serve<&Timers::timer_gettime>);
  table.handle(SYS_timer_getoverrun, serve<&Timers::timer_getoverrun>);
  table.handle(SYS_timer_delete, serve<&Timers::timer_delete>);
  table.handle(SYS_timerfd_create, serve<&Timers::timerfd_create>);
  table.handle(SYS_timerfd_settime, serve<&Timers::timerfd_settime>);
  table.handle(SYS_timerfd_gettime, serve<&Timers::timerfd_gettime>);

  table.because(
      "The simulated machine has one processor, fixed memory, and random bytes from the seed.");
  table.handle(SYS_getrandom, serve<&Hardware::getrandom>);
  table.handle(SYS_sched_yield, serve<&Hardware::sched_yield>);
  table.handle(SYS_sched_getaffinity, serve<&Hardware::sched_getaffinity>);
  table.handle(SYS_sched_setaffinity, serve<&Hardware::sched_setaffinity>);
  table.handle(SYS_getcpu, serve<&Hardware::getcpu>);
  table.handle(SYS_sysinfo, serve<&Hardware::sysinfo>);
}

void add_calls_of_threads(TableBuilder& table) {
  table.because("They end threads, or wait for their end.");
  table.handle(SYS_execve, serve<&Processes::end_siblings>);
  table.handle(SYS_execveat, serve<&Processes::end_siblings>);
  table.handle(SYS_exit_group, serve<&Processes::end_siblings>);
  table.handle(SYS_exit, serve<&Processes::exit>);
  table.handle(SYS_set_tid_address, serve<&Processes::set_tid_address>);
  table.handle(SYS_wait4, serve<&Processes::wait4>);
  table.handle(SYS_waitid, serve<&Processes::waitid>);

  table.because("The supervisor has to find the thread that takes a signal.");
  table.handle(SYS_kill, serve<&Signals::kill>);
  table.handle(SYS_tkill, serve<&Signals::kill>);
  table.handle(SYS_rt_sigqueueinfo, serve<&Signals::kill>);
  table.handle(SYS_pidfd_send_signal, serve<&Signals::kill>);
  table.handle(SYS_tgkill, serve<&Signals::tgkill>);
  table.handle(SYS_rt_tgsigqueueinfo, serve<&Signals::tgkill>);
  table.handle(SYS_signalfd4, serve<&Signals::signalfd>);
  table.handle(SYS_rt_sigsuspend, serve<&Signals::rt_sigsuspend>);
  table.handle(SYS_rt_sigtimedwait, serve<&Signals::rt_sigtimedwait>);
  table.handle(SYS_ioctl, serve<&KernelWaits::fcntl>, second_argument_in({FIOSETOWN, SIOCSPGRP}));

  table.because("They wait for a lock, a semaphore or a message.");
  table.handle(SYS_futex, serve<&Futexes::futex>);
  table.handle(SYS_flock, serve<&KernelWaits::retry>, {{1, LOCK_NB | LOCK_UN, 0}});
  table.handle(
      SYS_fcntl, serve<&KernelWaits::fcntl>,
      second_argument_in({F_SETLKW, F_OFD_SETLKW, F_SETOWN, F_SETOWN_EX, F_SETLEASE, F_NOTIFY}));
  table.handle(SYS_semop, serve<&KernelWaits::retry>);
  table.handle(SYS_semtimedop, serve<&KernelWaits::semtimedop>);
  table.handle(SYS_msgsnd, serve<&KernelWaits::retry>);
  table.handle(SYS_msgrcv, serve<&KernelWaits::retry>);
  table.handle(SYS_mq_timedsend, serve<&KernelWaits::mq_transfer>);
  table.handle(SYS_mq_timedreceive, serve<&KernelWaits::mq_transfer>);
}

void add_calls_of_transfers(TableBuilder& table) {
  table.because("They may wait for a file, or reach the simulated network or disk.");
  table.handle(SYS_read, serve<&Transfers::read>);
  table.handle(SYS_readv, serve<&Transfers::readv>);
  table.handle_with_disk(SYS_pread64, serve<&Transfers::pread64>);
  table.handle_with_disk(SYS_preadv, serve<&Transfers::preadv>);
  table.handle(SYS_recvfrom, serve<&Transfers::recvfrom>);
  table.handle(SYS_recvmsg, serve<&Transfers::recvmsg>);
  table.handle(SYS_recvmmsg, serve<&Transfers::recvmmsg>);
  table.handle(SYS_write, serve<&Transfers::write>);
  table.handle(SYS_writev, serve<&Transfers::writev>);
  table.handle(SYS_pwrite64, serve<&Transfers::pwrite64>);
  table.handle(SYS_pwritev, serve<&Transfers::pwritev>);
  table.handle(SYS_sendto, serve<&Transfers::sendto>);
  table.handle(SYS_sendmsg, serve<&Transfers::sendmsg>);
  table.handle(SYS_sendmmsg, serve<&Transfers::sendmmsg>);
  table.handle(SYS_sendfile, serve<&Transfers::sendfile>);
  table.handle(SYS_splice, serve<&Transfers::splice>);
  table.handle(SYS_tee, serve<&Transfers::tee>);
  table.handle(SYS_copy_file_range, serve<&Transfers::copy_file_range>);

  table.because("They wait for one of several files.");
  table.handle(SYS_ppoll, serve<&Polls::ppoll>);
  table.handle(SYS_pselect6, serve<&Polls::pselect6>);
  table.handle(SYS_epoll_pwait, serve<&Polls::epoll_pwait>);
  table.handle(SYS_epoll_pwait2, serve<&Polls::epoll_pwait2>);

  table.because(
      "TCP and UDP use the simulated network, and no Unix socket of the real machine can be "
      "reached.");
  table.handle(SYS_socket, serve<&Sockets::socket>);
  table.handle(SYS_bind, serve<&Sockets::bind>);
  table.handle(SYS_listen, serve<&Sockets::listen>);
  table.handle(SYS_connect, serve<&Sockets::connect>);
  table.handle(SYS_accept, serve<&Sockets::accept>);
  table.handle(SYS_accept4, serve<&Sockets::accept4>);
  table.handle(SYS_shutdown, serve<&Sockets::shutdown>);
  table.handle(SYS_getsockname, serve<&Sockets::getsockname>);
  table.handle(SYS_getpeername, serve<&Sockets::getpeername>);
  table.handle(SYS_getsockopt, serve<&Sockets::getsockopt>);
  table.handle(SYS_setsockopt, serve<&Sockets::setsockopt>);
}

void add_calls_of_files(TableBuilder& table) {
  table.because(
      "They change the simulated disk or the time of a file, or wait for the other end of a named "
      "pipe.");
  table.handle(SYS_openat, serve<&FileNames::openat>, {{2, O_DIRECTORY | O_PATH, 0}});
  table.handle(SYS_mkdirat, serve<&FileNames::mkdirat>);
  table.handle(SYS_mknodat, serve<&FileNames::mknodat>);
  table.handle(SYS_symlinkat, serve<&FileNames::symlinkat>);
  table.handle(SYS_linkat, serve<&FileNames::linkat>);
  table.handle(SYS_unlinkat, serve<&FileNames::unlinkat>);
  table.handle(SYS_renameat, serve<&FileNames::renameat>);
  table.handle(SYS_renameat2, serve<&FileNames::renameat2>);
  table.handle(SYS_utimensat, serve<&FileNames::utimensat>);
  table.handle(SYS_truncate, serve<&FileNames::truncate>);
  table.handle(SYS_ftruncate, serve<&FileNames::ftruncate>);
  table.handle(SYS_fallocate, serve<&FileNames::fallocate>);

  table.because("They sync the simulated disk, map its files, or tell its free space.");
  table.handle(SYS_fsync, serve<&DataDirectory::fsync>);
  table.handle(SYS_fdatasync, serve<&DataDirectory::fsync>);
  table.handle(SYS_sync, serve<&DataDirectory::sync>);
  table.handle(SYS_syncfs, serve<&DataDirectory::syncfs>);
  table.handle_with_disk(SYS_statfs, serve<&DataDirectory::statfs>);
  table.handle_with_disk(SYS_fstatfs, serve<&DataDirectory::fstatfs>);
  table.handle_with_disk(SYS_mmap, serve<&DataDirectory::mmap>, {{3, MAP_ANONYMOUS, 0}});
  table.handle_with_disk(SYS_mremap, serve<&DataDirectory::mremap>);
  table.handle_with_disk(SYS_msync, serve<&DataDirectory::msync>, {{2, MS_SYNC, MS_SYNC}});
  table.handle_with_disk(SYS_mprotect, serve<&DataDirectory::mprotect>,
                         {{2, PROT_WRITE, PROT_WRITE}});
}

void add_refused_calls(TableBuilder& table) {
  table.because("The C library falls back to an older call.");
  table.refuse_quietly(ENOSYS, {SYS_clone3, SYS_rseq, SYS_preadv2, SYS_pwritev2, SYS_pkey_alloc,
                                SYS_pkey_free, SYS_pkey_mprotect});

  table.because("It would continue an interrupted wait in real time.");
  table.refuse_quietly(EINTR, {SYS_restart_syscall});

  table.because("The kernel would work or wait where the supervisor cannot see it.");
  table.refuse(ENOSYS,
               {SYS_io_setup, SYS_io_destroy, SYS_io_submit, SYS_io_cancel, SYS_io_getevents,
                SYS_io_pgetevents, SYS_io_uring_setup, SYS_io_uring_enter, SYS_io_uring_register,
                SYS_userfaultfd, SYS_futex_waitv, SYS_vmsplice, SYS_openat2, SYS_name_to_handle_at,
                SYS_open_by_handle_at, SYS_fanotify_init, SYS_fanotify_mark});

  table.because("They expose the real machine, or reach its objects.");
  table.refuse(ENOSYS, {SYS_perf_event_open,
                        SYS_bpf,
                        SYS_kcmp,
                        SYS_add_key,
                        SYS_request_key,
                        SYS_keyctl,
                        SYS_sched_getattr,
                        SYS_sched_setattr,
                        SYS_migrate_pages,
                        SYS_move_pages,
                        SYS_set_mempolicy_home_node,
                        SYS_process_madvise,
                        SYS_process_mrelease,
                        SYS_memfd_secret,
                        SYS_quotactl,
                        SYS_quotactl_fd,
                        SYS_lookup_dcookie,
                        SYS_nfsservctl,
                        SYS_adjtimex,
                        SYS_clock_adjtime});

  table.because("A sandbox would forbid the calls that the supervisor makes in the program.");
  table.refuse(ENOSYS, {SYS_seccomp, SYS_landlock_create_ruleset, SYS_landlock_add_rule,
                        SYS_landlock_restrict_self});

  table.because("They need privileges that a program in a container does not have.");
  table.refuse(EPERM, {SYS_ptrace,         SYS_unshare,       SYS_setns,         SYS_chroot,
                       SYS_pivot_root,     SYS_mount,         SYS_umount2,       SYS_mount_setattr,
                       SYS_open_tree,      SYS_move_mount,    SYS_fsopen,        SYS_fsconfig,
                       SYS_fsmount,        SYS_fspick,        SYS_settimeofday,  SYS_clock_settime,
                       SYS_sethostname,    SYS_setdomainname, SYS_syslog,        SYS_acct,
                       SYS_swapon,         SYS_swapoff,       SYS_reboot,        SYS_vhangup,
                       SYS_init_module,    SYS_finit_module,  SYS_delete_module, SYS_kexec_load,
                       SYS_kexec_file_load});
}

// Newer architectures do not have these system calls.
void add_legacy_calls([[maybe_unused]] TableBuilder& table) {
#ifdef __x86_64__
  table.because("They are older forms of native calls, or belong to x86-64.");
  table.native({SYS_stat,         SYS_lstat, SYS_access, SYS_readlink, SYS_getdents,
                SYS_chmod,        SYS_chown, SYS_lchown, SYS_utime,    SYS_utimes,
                SYS_futimesat,    SYS_dup2,  SYS_pipe,   SYS_eventfd,  SYS_epoll_create,
                SYS_inotify_init, SYS_fork,  SYS_vfork,  SYS_getpgrp,  SYS_arch_prctl,
                SYS_modify_ldt});

  table.because("They are older forms of handled calls.");
  table.handle(SYS_open, serve<&FileNames::open>, {{1, O_DIRECTORY | O_PATH, 0}});
  table.handle(SYS_creat, serve<&FileNames::creat>);
  table.handle(SYS_mkdir, serve<&FileNames::mkdir>);
  table.handle(SYS_mknod, serve<&FileNames::mknod>);
  table.handle(SYS_symlink, serve<&FileNames::symlink>);
  table.handle(SYS_link, serve<&FileNames::link>);
  table.handle(SYS_unlink, serve<&FileNames::unlink>);
  table.handle(SYS_rmdir, serve<&FileNames::rmdir>);
  table.handle(SYS_rename, serve<&FileNames::rename>);
  table.handle(SYS_poll, serve<&Polls::poll>);
  table.handle(SYS_select, serve<&Polls::select>);
  table.handle(SYS_epoll_wait, serve<&Polls::epoll_wait>);
  table.handle(SYS_time, serve<&Clocks::time>);
  table.handle(SYS_alarm, serve<&Timers::alarm>);
  table.handle(SYS_pause, serve<&Signals::pause>);
  table.handle(SYS_signalfd, serve<&Signals::signalfd>);

  table.because("They are obsolete, or were never implemented.");
  table.refuse(
      ENOSYS, {SYS_uselib, SYS_ustat, SYS_sysfs, SYS__sysctl, SYS_iopl, SYS_ioperm,
               SYS_create_module, SYS_get_kernel_syms, SYS_query_module, SYS_getpmsg, SYS_putpmsg,
               SYS_afs_syscall, SYS_tuxcall, SYS_security, SYS_set_thread_area, SYS_get_thread_area,
               SYS_epoll_ctl_old, SYS_epoll_wait_old, SYS_vserver});
#endif
}

}  // namespace

const std::map<long, CallRow>& call_table() {
  static const std::map<long, CallRow> rows = [] {
    TableBuilder table;
    add_native_calls(table);
    add_calls_of_machine(table);
    add_calls_of_threads(table);
    add_calls_of_transfers(table);
    add_calls_of_files(table);
    add_refused_calls(table);
    add_legacy_calls(table);
    return table.rows;
  }();
  return rows;
}

const CallRow& row_of_call(long number) {
  static const CallRow newer{CallRow::Treatment::refused, "", ENOSYS};
  // Each stop of a program comes here.
  static const std::vector<const CallRow*> by_number = [] {
    std::vector<const CallRow*> rows(static_cast<std::size_t>(call_table().rbegin()->first) + 1,
                                     &newer);
    for (const auto& [known, row] : call_table()) {
      if (known >= 0) rows[static_cast<std::size_t>(known)] = &row;
    }
    return rows;
  }();
  return number >= 0 && number < std::ssize(by_number)
             ? *by_number[static_cast<std::size_t>(number)]
             : newer;
}

std::string name_of_call(long number) {
  char* known = ::seccomp_syscall_resolve_num_arch(SCMP_ARCH_NATIVE, static_cast<int>(number));
  std::string name = known != nullptr ? known : "number " + std::to_string(number);
  std::free(known);
  return name;
}

}  // namespace faultline::sim::process
