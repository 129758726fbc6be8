#include "sim/process/container/container.h"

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

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>

#include "sim/process/calls/filter.h"
#include "sim/process/command.h"
#include "sim/process/container/facilities.h"
#include "sim/process/container/foreign_files.h"
#include "sim/process/container/private_files.h"
#include "sim/process/container/users.h"
#include "sim/process/network/socket_address.h"
#include "sim/process/thread.h"

namespace faultline::sim::process {
namespace {

// The descriptor number of the first process's raw socket.
constexpr int raw_socket_number = 3;

std::string with_errno(std::string_view what) {
  return fmt::format("{} ({})", what, std::strerror(errno));
}

// The C library's resolver returns IPv4 results only if some interface has an address other than
// 127.0.0.1.
bool set_up_loopback(in_addr own) {
  const Descriptor socket(::socket(AF_INET, SOCK_DGRAM, 0));
  ifreq up{};
  std::strcpy(up.ifr_name, "lo");
  up.ifr_flags = IFF_UP;

  ifreq alias{};
  std::strcpy(alias.ifr_name, "lo:1");
  const sockaddr_in address{.sin_family = AF_INET, .sin_port = 0, .sin_addr = own, .sin_zero = {}};
  std::memcpy(&alias.ifr_addr, &address, sizeof address);

  return ::ioctl(socket.number(), SIOCSIFFLAGS, &up) == 0 &&
         ::ioctl(socket.number(), SIOCSIFADDR, &alias) == 0;
}

std::string hosts_file(const MachineOptions& options, bool with_other_hosts) {
  std::string text = "127.0.0.1 localhost\n::1 ip6-localhost\n";
  for (std::size_t i = 0; i < options.hosts.size(); ++i) {
    if (with_other_hosts || i == options.own_host)
      text += fmt::format("{} {}\n", ::inet_ntoa(address_of_host(i)), options.hosts[i]);
  }
  return text;
}

// A request to start a process is a list of zero-terminated strings. The first byte of each string
// is a tag for its type.
constexpr std::size_t request_bytes_max = 128 << 10;
constexpr char argument_tag = 'a';
constexpr char variable_tag = 'v';
constexpr char skip_tag = 's';  // This request is no list, but has the id of skip_ids_through().

std::string request_for(const Command* other) {
  if (other == nullptr) return ".";

  std::string request;
  for (const std::string& argument : other->arguments) request += argument_tag + argument + '\0';
  for (const std::string& variable : other->environment) request += variable_tag + variable + '\0';
  return request;
}

Command requested_command(std::string_view request, Command command) {
  if (request.starts_with(argument_tag)) command.arguments.clear();
  for (std::size_t end = request.find('\0'); end != std::string_view::npos;
       end = request.find('\0')) {
    if (request.front() == argument_tag) command.arguments.emplace_back(request.substr(1, end - 1));
    if (request.front() == variable_tag)
      command.environment.emplace_back(request.substr(1, end - 1));
    request.remove_prefix(end + 1);
  }
  return command;
}

// Each id is used up by a process that shares this one's memory, and exits at once. To set
// ns_last_pid would be faster, but Docker makes that file read-only.
pid_t use_up_ids(pid_t last) {
  constexpr pid_t round = 128;
  constexpr int flags = CLONE_VM | CLONE_VFORK | CLONE_FS | CLONE_FILES | CLONE_UNTRACED | SIGCHLD;
  alignas(16) static char stack[64 << 10];
  for (pid_t previous = 0;;) {
    const pid_t id = ::clone([](void*) { return 0; }, std::end(stack), flags, nullptr);
    if (id < previous || (last == 0 ? id % round == 1 : id >= last)) return id;
    previous = id;
  }
}

template <bool has_disk>
void become_deterministic() {
  const bool is_ready = ::unshare(CLONE_NEWIPC) == 0 && ::personality(ADDR_NO_RANDOMIZE) >= 0 &&
                        trap_counter_reads() && install_filter(filter_for(has_disk));
  if (!is_ready) ::_exit(errno);
}

}  // namespace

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
  const std::string absolute =
      std::filesystem::canonical(directory.empty() ? "." : directory, failure).string();
  if (failure)
    return Error(Errc::not_found,
                 "the program's directory '" + directory + "': " + failure.message());
  directory = absolute;
  for (auto& [name, real] : options_.mounts) {
    const std::filesystem::path path = std::filesystem::path(directory) / real;
    if (!is_directory(path))
      return Error(Errc::not_found,
                   fmt::format("the directory of the mount '{}' is missing: {}", name, real));
    real = std::filesystem::canonical(path, failure).string();
  }

  TRY(check_facilities());
  filter_for(options_.has_disk);  // Build the filter now, so that child processes inherit it.
  if (!options_.has_disk) foreign_files_in(directory);
  tracer_ = TracerSettings::get();
  output_ = TRY(Terminal::open());
  errors_ = TRY(Terminal::open());
  TRY(start_init());

  constexpr long events = PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE |
                          PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC |
                          PTRACE_O_EXITKILL;
  if (::ptrace(PTRACE_SEIZE, init_, nullptr, events) != 0)
    return refused_by_machine("trace a process", errno);
  root_ = Descriptor(::open(fmt::format("/proc/{}/root", init_).c_str(), O_PATH | O_CLOEXEC));
  vdso_file_ = Descriptor(::open((root_.link() + Vdso::path).c_str(), O_RDWR | O_CLOEXEC));
  raw_socket_ = Process(init_).borrow(raw_socket_number);
  return vdso_file_ && raw_socket_ ? Result<>()
                                   : refused_by_machine("reach the files of its container", errno);
}

Result<> Container::start_init() {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
    return Error(Errc::io_error, with_errno("no socket"));
  requests_ = Descriptor(ends[0]);
  {
    const Descriptor other_end(ends[1]);
    init_ = static_cast<pid_t>(::syscall(SYS_clone, container_namespaces | SIGCHLD, 0, 0, 0, 0));
    if (init_ < 0) return refused_by_machine("make namespaces", errno);
    if (init_ == 0) serve_as_init(ends[1]);
  }
  TRY(map_users(init_, options_.user));
  ::send(requests_.number(), ".", 1, MSG_NOSIGNAL);

  char report[2048];
  const ssize_t length = TEMP_FAILURE_RETRY(::read(requests_.number(), report, sizeof report));
  if (length <= 0) return refused_by_machine("set up namespaces", ESRCH);
  // The init process sends a single byte on success, and otherwise an error message.
  return length == 1
             ? Result<>()
             : Error(Errc::unsupported, std::string(report, static_cast<std::size_t>(length)));
}

Result<> Container::set_up_namespaces() const {
  const std::string& name = options_.hosts.at(options_.own_host);
  const bool has_network = ::socket(AF_INET, SOCK_RAW, IPPROTO_RAW) == raw_socket_number &&
                           ::sethostname(name.data(), name.size()) == 0 &&
                           set_up_loopback(address_of_host(options_.own_host));
  if (!has_network) return refused_by_machine("set up a private network", errno);
  return make_files_private(options_, hosts_file(options_, true));
}

void Container::serve_as_init(int requests) const {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::setsid();
  std::signal(SIGCHLD, SIG_IGN);  // This makes the kernel reap the children.
  // The init process keeps only three descriptors. Any other inherited descriptor would keep a
  // socket or a pipe of the parent open.
  const int kept[] = {::fcntl(requests, F_DUPFD, 3), ::fcntl(output_.slave.number(), F_DUPFD, 3),
                      ::fcntl(errors_.slave.number(), F_DUPFD, 3)};
  for (int i = 0; i < 3; ++i) ::dup2(kept[i], i);
  ::close_range(3, ~0u, 0);

  char request = 0;
  if (::read(0, &request, 1) != 1) ::_exit(1);
  const Result<> ready = set_up_namespaces();
  const std::string report = ready ? "." : ready.error().detail;
  if (::write(0, report.data(), report.size()) < 0 || !ready) ::_exit(1);

  normalize_environment();
  tracer_->restore_file_limit();
  std::string message(request_bytes_max, '\0');
  while (true) {
    const ssize_t length = ::read(0, message.data(), message.size());
    if (length <= 0) break;
    if (message.front() == skip_tag) {
      const pid_t id =
          use_up_ids(std::stoi(message.substr(1, static_cast<std::size_t>(length) - 1)));
      std::ignore = ::write(0, &id, sizeof id);
      continue;
    }

    const Command command =
        requested_command({message.data(), static_cast<std::size_t>(length)}, options_.command);
    const long child = ::syscall(SYS_clone, SIGCHLD, 0, 0, 0, 0);
    if (child == 0)
      execute(command, 1, 2,
              options_.has_disk ? become_deterministic<true> : become_deterministic<false>);
    if (child < 0) break;
  }
  ::_exit(0);
}

Result<pid_t> Container::spawn(const Command* other) {
  const std::string request = request_for(other);
  if (request.size() > request_bytes_max)
    return Error(Errc::too_large, "a command may have 128 KiB at most");

  int status = 0;
  ::send(requests_.number(), request.data(), request.size(), MSG_NOSIGNAL);
  while (TEMP_FAILURE_RETRY(::waitpid(init_, &status, __WALL)) == init_ && WIFSTOPPED(status)) {
    unsigned long child = 0;
    if (status >> 16 == PTRACE_EVENT_FORK) ::ptrace(PTRACE_GETEVENTMSG, init_, nullptr, &child);
    // This drops any signal that the program has sent to process 1.
    ::ptrace(PTRACE_CONT, init_, nullptr, 0);
    if (child != 0) return static_cast<pid_t>(child);
  }
  init_ = -1;
  return Error(Errc::resource_exhausted, "no process could be made for the program");
}

Result<pid_t> Container::skip_ids_through(pid_t last) {
  const std::string request = skip_tag + std::to_string(last);
  ::send(requests_.number(), request.data(), request.size(), MSG_NOSIGNAL);

  // A signal of the program may have stopped process 1.
  pollfd response{requests_.number(), POLLIN, 0};
  for (int status = 0; ::poll(&response, 1, 10) <= 0;) {
    if (::waitpid(init_, &status, __WALL | WNOHANG) == init_)
      ::ptrace(PTRACE_CONT, init_, nullptr, 0);
  }
  pid_t id = -1;
  if (::read(requests_.number(), &id, sizeof id) == sizeof id && id > 0) return id;
  return Error(Errc::resource_exhausted, "no process could be made for the program");
}

void Container::note_change(std::string path) {
  constexpr std::size_t paths_max = 10'000;
  // Such a file has no name, or is the kernel's.
  if (!options_.start_seed || !path.starts_with('/') || path.starts_with("/proc/") ||
      path.ends_with(" (deleted)"))
    return;
  if (changed_paths.size() >= paths_max) has_untracked_changes = true;
  if (!has_untracked_changes) changed_paths.insert(std::move(path));
}

void Container::note_read(const std::string& path) {
  constexpr std::size_t paths_max = 100'000;
  if (!(options_.start_seed || options_.notes_reads) || notes.read_paths.size() >= paths_max)
    return;
  for (const auto& [name, real] : options_.mounts) {
    const std::string point = fmt::format("{}/{}/", files_directory, name);
    if (!path.starts_with(point)) continue;
    notes.read_paths.insert(real + path.substr(point.size() - 1));
    return;
  }
  notes.read_paths.insert(path);
}

// Writes the container's own copy of /etc/hosts. The open must not follow a symbolic link, because
// the kernel would resolve the link in the real root.
Result<> Container::set_resolvable(bool resolvable, std::function<void()> on_miss) {
  if (on_miss) on_miss_.push_back(std::move(on_miss));
  if (resolvable) on_miss_.clear();

  note_change("/etc/hosts");
  const std::string text = hosts_file(options_, resolvable);
  const Descriptor file(
      ::open((root_.link() + "/etc/hosts").c_str(), O_WRONLY | O_TRUNC | O_NOFOLLOW | O_CLOEXEC));
  if (!file || ::write(file.number(), text.data(), text.size()) != std::ssize(text))
    return Error(Errc::io_error, with_errno("the program's /etc/hosts cannot be written"));

  // The modification time can stay fixed, because a caching resolver notices the changed size.
  set_fixed_time(file.link());
  return {};
}

std::string Container::take_file(const std::string& name, std::size_t bytes_max) const {
  const std::string path = fmt::format("{}{}/{}", root_.link(), shared_directory, name);
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  if (!file) return {};
  ::unlink(path.c_str());

  std::string content(std::min(static_cast<std::size_t>(file.status().st_size), bytes_max), '\0');
  const ssize_t length = ::read(file.number(), content.data(), content.size());
  content.resize(static_cast<std::size_t>(std::max<ssize_t>(length, 0)));
  return content;
}

// The file is made anew, so that no link of the program's leads the write elsewhere.
Result<> Container::put_file(const std::string& name, std::string_view content) const {
  const std::string path = fmt::format("{}{}/{}", root_.link(), shared_directory, name);
  ::unlink(path.c_str());
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644));
  if (file && ::write(file.number(), content.data(), content.size()) == std::ssize(content))
    return {};
  return Error(Errc::io_error, fmt::format("cannot write {}/{}", shared_directory, name));
}

void Container::note_unknown_host(std::string host) {
  constexpr std::size_t hosts_max = 16;
  if (std::ranges::contains(options_.hosts, host)) {
    for (const std::function<void()>& on_miss : on_miss_) on_miss();
  }
  if (!host.empty() && notes.unknown_hosts.size() < hosts_max)
    notes.unknown_hosts.insert(std::move(host));
}

std::optional<Output> Container::output_of(dev_t device) const {
  if (device == output_.device) return Output::standard;
  return device == errors_.device ? std::optional(Output::error) : std::nullopt;
}

std::string Container::path_of(Output output) const {
  return (output == Output::standard ? output_ : errors_).slave.path();
}

bool Container::has_ipv6() {
  static const bool has = static_cast<bool>(Descriptor(::socket(AF_INET6, SOCK_DGRAM, 0)));
  return has;
}

}  // namespace faultline::sim::process
