#include "sim/process/container.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>

#include "sim/process/command.h"
#include "sim/process/filter.h"
#include "sim/process/private_files.h"

namespace faultline::sim::process {
namespace {

constexpr std::uint32_t first_address = 0x0a000001;  // 10.0.0.1

Error forbidden(const std::string& what) {
  return {Errc::unsupported,
          fmt::format("this machine does not let Faultline {}. Allow user namespaces and ptrace (in Docker: --security-opt "
                      "seccomp=unconfined --security-opt apparmor=unconfined; on Ubuntu: sysctl "
                      "kernel.apparmor_restrict_unprivileged_userns=0)",
                      what)};
}

std::string with_errno(std::string_view what) { return fmt::format("{} ({})", what, std::strerror(errno)); }

// The resolver of the C library answers for IPv4 only if some interface has another address than 127.0.0.1.
bool set_up_loopback(in_addr own) {
  const Descriptor socket(::socket(AF_INET, SOCK_DGRAM, 0));
  ifreq up{};
  std::strcpy(up.ifr_name, "lo");
  up.ifr_flags = IFF_UP;
  ifreq alias{};
  std::strcpy(alias.ifr_name, "lo:1");
  const sockaddr_in address{.sin_family = AF_INET, .sin_port = 0, .sin_addr = own, .sin_zero = {}};
  std::memcpy(&alias.ifr_addr, &address, sizeof address);
  return ::ioctl(socket.number(), SIOCSIFFLAGS, &up) == 0 && ::ioctl(socket.number(), SIOCSIFADDR, &alias) == 0;
}

std::string hosts_file(const MachineOptions& options, bool with_other_hosts) {
  std::string text = "127.0.0.1 localhost\n";
  for (std::size_t i = 0; i < options.hosts.size(); ++i) {
    if (with_other_hosts || i == options.own_host)
      text += fmt::format("{} {}\n", ::inet_ntoa(address_of_host(i)), options.hosts[i]);
  }
  return text;
}

template <bool has_disk>
void become_deterministic() {
  ::personality(ADDR_NO_RANDOMIZE);
  ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
  install_filter(has_disk);
}

}  // namespace

/// What this process needs while it has any container. It waits for SIGCHLD, so that signal is blocked. It shares one processor
/// with its programs, because only one of them runs at a time, and a switch on one processor is several times faster.
class Container::TracerSettings {
 public:
  static std::shared_ptr<TracerSettings> get() {
    static std::weak_ptr<TracerSettings> in_force;
    std::shared_ptr<TracerSettings> settings = in_force.lock();
    if (!settings) in_force = settings = std::make_shared<TracerSettings>();
    return settings;
  }

  TracerSettings() {
    sigset_t child;
    ::sigemptyset(&child);
    ::sigaddset(&child, SIGCHLD);
    ::sigprocmask(SIG_BLOCK, &child, &signals_before_);
    ::sched_getaffinity(0, sizeof processors_before_, &processors_before_);
    cpu_set_t one{};
    CPU_SET(static_cast<std::size_t>(::sched_getcpu()), &one);
    ::sched_setaffinity(0, sizeof one, &one);
  }
  ~TracerSettings() {
    ::sched_setaffinity(0, sizeof processors_before_, &processors_before_);
    ::sigprocmask(SIG_SETMASK, &signals_before_, nullptr);
  }
  TracerSettings(const TracerSettings&) = delete;
  TracerSettings& operator=(const TracerSettings&) = delete;

 private:
  sigset_t signals_before_{};
  cpu_set_t processors_before_{};
};

Container::~Container() {
  if (init_ <= 0) return;
  ::kill(init_, SIGKILL);
  int status = 0;
  while (::waitpid(init_, &status, __WALL) < 0 ? errno == EINTR : WIFSTOPPED(status)) {
  }
}

Result<> Container::open() {
  std::string& directory = options_.command.directory;
  std::error_code failure;
  const std::string absolute = std::filesystem::canonical(directory.empty() ? "." : directory, failure).string();
  if (failure) return Error(Errc::not_found, "the program's directory '" + directory + "': " + failure.message());
  directory = absolute;
  tracer_ = TracerSettings::get();
  output_ = TRY(Terminal::open());
  errors_ = TRY(Terminal::open());
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) return Error(Errc::io_error, with_errno("no socket"));
  requests_ = Descriptor(ends[0]);
  const uid_t user = ::geteuid();
  const gid_t group = ::getegid();
  {
    const Descriptor other_end(ends[1]);
    constexpr long namespaces = CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWUTS;
    init_ = static_cast<pid_t>(::syscall(SYS_clone, namespaces | SIGCHLD, 0, 0, 0, 0));
    if (init_ < 0) return forbidden(with_errno("make namespaces"));
    if (init_ == 0) serve_as_init(ends[1], user, group);
  }
  char report[512];
  const ssize_t length = TEMP_FAILURE_RETRY(::read(requests_.number(), report, sizeof report));
  if (length != 1) return forbidden(length > 0 ? std::string(report, static_cast<std::size_t>(length)) : "set up namespaces");
  constexpr long events = PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK |
                          PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC | PTRACE_O_EXITKILL;
  if (::ptrace(PTRACE_SEIZE, init_, nullptr, events) != 0) return forbidden(with_errno("trace a process"));
  return {};
}

Result<> Container::set_up_namespaces(uid_t user, gid_t group) const {
  const bool is_mapped = write_file("/proc/self/setgroups", "deny") &&
                         write_file("/proc/self/uid_map", fmt::format("{0} {0} 1", user)) &&
                         write_file("/proc/self/gid_map", fmt::format("{0} {0} 1", group));
  if (!is_mapped) return Error(Errc::unsupported, with_errno("map its user into a namespace"));
  const std::string& name = options_.hosts.at(options_.own_host);
  if (::sethostname(name.data(), name.size()) != 0 || !set_up_loopback(address_of_host(options_.own_host)))
    return Error(Errc::unsupported, with_errno("set up a private network"));
  if (!make_files_private(options_.command.directory, hosts_file(options_, true)) || !add_own_files(options_))
    return Error(Errc::unsupported, with_errno("mount private files"));
  return {};
}

void Container::serve_as_init(int requests, uid_t user, gid_t group) const {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::setsid();
  std::signal(SIGCHLD, SIG_IGN);  // the kernel reaps for it
  // It keeps three descriptors. A copy of any other would hold a socket or a pipe of its parent open.
  const int kept[] = {::fcntl(requests, F_DUPFD, 3), ::fcntl(output_.slave.number(), F_DUPFD, 3),
                      ::fcntl(errors_.slave.number(), F_DUPFD, 3)};
  for (int i = 0; i < 3; ++i) ::dup2(kept[i], i);
  ::close_range(3, ~0u, 0);
  const Result<> ready = set_up_namespaces(user, group);
  const std::string report = ready ? "." : ready.error().detail;
  if (::write(0, report.data(), report.size()) < 0 || !ready) ::_exit(1);
  normalize_environment();
  for (char request = 0; ::read(0, &request, 1) == 1;) {
    const long child = ::syscall(SYS_fork);
    if (child == 0) execute(options_.command, 1, 2, options_.has_disk ? become_deterministic<true> : become_deterministic<false>);
    if (child < 0) break;
  }
  ::_exit(0);
}

Result<pid_t> Container::spawn() {
  int status = 0;
  ::send(requests_.number(), ".", 1, MSG_NOSIGNAL);
  while (TEMP_FAILURE_RETRY(::waitpid(init_, &status, __WALL)) == init_ && WIFSTOPPED(status)) {
    unsigned long child = 0;
    if (status >> 16 == PTRACE_EVENT_FORK) ::ptrace(PTRACE_GETEVENTMSG, init_, nullptr, &child);
    ::ptrace(PTRACE_CONT, init_, nullptr, 0);  // a signal that the program has sent to process 1 is dropped
    if (child != 0) return static_cast<pid_t>(child);
  }
  init_ = -1;
  return Error(Errc::resource_exhausted, "no process could be made for the program");
}

// The path leads to the container's own copy. It must not follow a link, which the kernel would resolve in the real root.
Result<> Container::set_resolvable(bool resolvable) const {
  const std::string text = hosts_file(options_, resolvable);
  const Descriptor file(::open(path_of("/etc/hosts").c_str(), O_WRONLY | O_TRUNC | O_NOFOLLOW | O_CLOEXEC));
  if (file && ::write(file.number(), text.data(), text.size()) == std::ssize(text)) return {};
  return Error(Errc::io_error, with_errno("the program's /etc/hosts cannot be written"));
}

std::optional<Output> Container::output_of(dev_t device) const {
  if (device == output_.device) return Output::standard;
  return device == errors_.device ? std::optional(Output::error) : std::nullopt;
}

in_addr address_of_host(std::size_t place) { return {htonl(first_address + static_cast<std::uint32_t>(place))}; }

std::size_t host_at(in_addr address) { return ntohl(address.s_addr) - first_address; }

}  // namespace faultline::sim::process
