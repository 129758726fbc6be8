// The supervisor's table of system calls, and its answers about the machine: one processor, fixed memory, seeded random bytes.
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/times.h>

#include <algorithm>
#include <cerrno>

#include "sim/process/filter.h"
#include "sim/process/supervisor.h"

namespace faultline::sim::process {
namespace {

// From this number on, calls are of Linux 5.1 or later. Programs expect that a kernel may lack them.
constexpr long first_recent_call = 424;

template <class T>
long put_result(const Thread& thread, Address address, const T& value, long result = 0) {
  return address == 0 || thread.tracee.put(address, value) ? result : -EFAULT;
}

}  // namespace

long Supervisor::put_random(const Thread& thread, Address address, std::size_t size) {
  size = std::min<std::size_t>(size, 1 << 20);
  std::vector<std::uint64_t> words((size + 7) / 8);
  for (std::uint64_t& word : words) word = entropy_.next();
  return thread.tracee.write(address, words.data(), size) ? static_cast<long>(size) : -EFAULT;
}

Answer Supervisor::handle(Thread& thread) {
  const Tracee::Arguments arguments = thread.tracee.arguments();
  if (thread.sync_result != nullptr)
    return *thread.sync_result ? Answer(**std::exchange(thread.sync_result, nullptr)) : Block{.signal_mask = ~std::uint64_t{0}};
  switch (const long number = thread.tracee.call_number()) {
    case SYS_clock_gettime:
    case SYS_gettimeofday:
    case SYS_time: return read_clock(thread);
    case SYS_nanosleep:
    case SYS_clock_nanosleep: return sleep(thread);
    case SYS_futex: return futex(thread);
    case SYS_alarm:
    case SYS_setitimer:
    case SYS_getitimer: return set_alarm(thread);
    case SYS_timerfd_create:
    case SYS_timerfd_settime:
    case SYS_timerfd_gettime: return use_timerfd(thread);

    case SYS_read:
    case SYS_readv:
    case SYS_recvfrom:
    case SYS_recvmsg:
    case SYS_recvmmsg: return read_file(thread);
    case SYS_write:
    case SYS_writev:
    case SYS_sendto:
    case SYS_sendmsg:
    case SYS_sendmmsg:
    case SYS_sendfile: return write_file(thread);
    case SYS_pread64:
    case SYS_preadv: return data_->read(thread);
    case SYS_pwrite64:
    case SYS_pwritev: return data_->write(thread);
    case SYS_poll:
    case SYS_ppoll: return poll_files(thread);
    case SYS_select:
    case SYS_pselect6: return select_files(thread);
    case SYS_epoll_wait:
    case SYS_epoll_pwait: return wait_for_epoll(thread);

    case SYS_socket:
    case SYS_connect:
    case SYS_bind:
    case SYS_listen:
    case SYS_accept:
    case SYS_accept4:
    case SYS_getsockname:
    case SYS_getpeername:
    case SYS_getsockopt:
    case SYS_setsockopt: step(); return sockets_.handle(thread, vdso_);

    case SYS_execve:
      if (!thread.is_leader()) fail("calls execve in another thread than its first one, which Faultline cannot simulate");
      return Native{};
    case SYS_exit: return exit_thread(thread);
    case SYS_set_tid_address: thread.cleared_at_exit = arguments[0]; return Native{};
    case SYS_wait4:
    case SYS_waitid: return wait_for_child(thread);
    case SYS_kill:
    case SYS_tkill:
    case SYS_tgkill:
    case SYS_rt_sigqueueinfo:
    case SYS_rt_tgsigqueueinfo: return send_signal(thread);
    case SYS_pause:
    case SYS_rt_sigsuspend:
    case SYS_rt_sigtimedwait: return wait_for_signal(thread);
    case SYS_restart_syscall: return -EINTR;
    case SYS_sched_yield: yield_turn(); return 0;

    case SYS_getrandom: return put_random(thread, arguments[0], arguments[1]);
    case SYS_sched_setaffinity: return 0;
    case SYS_sched_getaffinity: return put_result(thread, arguments[2], std::uint64_t{1}, sizeof(std::uint64_t));
    case SYS_getcpu: return put_result(thread, arguments[0], 0u, put_result(thread, arguments[1], 0u));
    case SYS_getrusage: return put_result(thread, arguments[1], rusage{});
    case SYS_times: return put_result(thread, arguments[0], tms{}, (now().time_since_epoch() + uptime) / 10ms);
    case SYS_sysinfo: {
      struct sysinfo machine{};
      machine.uptime = (now().time_since_epoch() + uptime) / 1s;
      machine.totalram = 4ul << 30;
      machine.freeram = 2ul << 30;
      machine.procs = 1;
      machine.mem_unit = 1;
      return put_result(thread, arguments[0], machine);
    }
    default:
      if (is_disk_call(number)) return data_->handle(thread);
      if (number < first_recent_call) fail("makes the system call " + name_of_call(number) + ", which Faultline cannot simulate");
      return -ENOSYS;
  }
}

}  // namespace faultline::sim::process
