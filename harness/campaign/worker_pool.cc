#include "harness/campaign/worker_pool.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <vector>

namespace faultline::harness {
namespace {

constexpr int tick_ms = 100;

// The memory that the parent and the workers share.
struct Board {
  std::atomic<std::uint64_t> next;
};

struct Header {
  enum class Kind : std::uint64_t { started, message, result };

  std::uint64_t seed;
  std::uint64_t bytes;  // Of the text that follows.
  Kind kind;
};

// In a worker: its pipe to the parent, and the seed in progress.
struct Assignment {
  int fd = -1;
  std::uint64_t seed = 0;
} assignment;

void write_all(int fd, const void* data, std::size_t bytes) {
  const auto* at = static_cast<const char*>(data);
  while (bytes > 0) {
    const ssize_t written = ::write(fd, at, bytes);
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) ::_exit(1);  // The parent has exited, so the result is useless.
    at += written;
    bytes -= static_cast<std::size_t>(written);
  }
}

void send(Header::Kind kind, const std::string& text) {
  const Header header{assignment.seed, text.size(), kind};
  write_all(assignment.fd, &header, sizeof(header));
  write_all(assignment.fd, text.data(), text.size());
}

void empty(int fd) {
  if (::ftruncate(fd, 0) != 0 || ::lseek(fd, 0, SEEK_SET) != 0) ::_exit(1);
}

// The main loop of a worker: claims seeds and writes their results to `fd`. Unless `words` is -1,
// stderr is redirected to that file, which is emptied before each seed.
[[noreturn]] void worker_main(int fd, int words, Board& board, SeedRange seeds,
                              const std::function<std::string(std::uint64_t)>& work) {
  if (words >= 0 && ::dup2(words, STDERR_FILENO) < 0) ::_exit(1);
  while (true) {
    const std::uint64_t seed = board.next.fetch_add(1);
    if (seed > seeds.last || seed < seeds.first)
      std::exit(0);  // Run the exit handlers, because `./dev profile` saves its counts there.

    if (words >= 0) empty(words);
    assignment = {fd, seed};
    send(Header::Kind::started, "");
    send(Header::Kind::result, work(seed));
  }
}

std::string how_it_ended(int status) {
  if (WIFSIGNALED(status)) {
    return "killed by signal " + std::to_string(WTERMSIG(status)) + " (" +
           ::strsignal(WTERMSIG(status)) + ")";
  }
  return "exited with status " + std::to_string(WEXITSTATUS(status));
}

// Returns the first line of a file, truncated to fit in a message.
std::string first_line_of(int fd) {
  std::string line(200, '\0');
  line.resize(
      static_cast<std::size_t>(std::max<ssize_t>(::pread(fd, line.data(), line.size(), 0), 0)));
  return line.substr(0, line.find('\n'));
}

/// Returns the last 20,000 bytes of a file.
std::string tail_of_file(int fd) {
  constexpr off_t most_bytes = 20'000;
  std::string text(most_bytes, '\0');
  const off_t begin = std::max<off_t>(::lseek(fd, 0, SEEK_END) - most_bytes, 0);
  text.resize(
      static_cast<std::size_t>(std::max<ssize_t>(::pread(fd, text.data(), text.size(), begin), 0)));
  return text;
}

class Pool {
 public:
  Pool(SeedRange seeds, const std::function<std::string(std::uint64_t)>& work,
       const PoolEvents& events, Board& board)
      : seeds_(seeds), work_(work), events_(events), board_(board) {}

  bool run(unsigned jobs) {
    for (unsigned i = 0; i < jobs; ++i) {
      if (!start_worker() && workers_.empty()) return false;
    }
    if (events_.meanwhile) {
      is_busy_ = true;
      events_.meanwhile([this] { wait_for_input(0); });
      board_.next.store(seeds_.last + 1);
    }
    while (!workers_.empty()) {
      wait_for_input(tick_ms);
      events_.on_tick();
      if (events_.enough()) kill_workers();
    }
    return true;
  }

 private:
  struct Worker {
    pid_t pid = -1;
    int fd = -1;
    int words = -1;  // The file that captures the worker's stderr, or -1.
    std::string input;
    std::optional<std::uint64_t> seed;  // The seed in progress.
  };

  bool start_worker() {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return false;
    const int words = events_.quiet ? ::memfd_create("stderr", MFD_CLOEXEC) : -1;

    std::fflush(nullptr);
    const pid_t pid = ::fork();
    if (pid == 0) {
      ::prctl(PR_SET_PDEATHSIG, SIGKILL);
      ::close(ends[0]);
      worker_main(ends[1], words, board_, seeds_, work_);
    }

    ::close(ends[1]);
    Worker worker{.pid = pid, .fd = ends[0], .words = words, .input = {}, .seed = {}};
    if (pid < 0) {
      close_files(worker);
      return false;
    }
    workers_.push_back(std::move(worker));
    return true;
  }

  static void close_files(const Worker& worker) {
    ::close(worker.fd);
    if (worker.words >= 0) ::close(worker.words);
  }

  // Returns the worker's wait status.
  static int wait_for_end(const Worker& worker) {
    int status = 0;
    while (::waitpid(worker.pid, &status, 0) < 0 && errno == EINTR) {
    }
    return status;
  }

  void kill_workers() {
    for (const Worker& worker : workers_) ::kill(worker.pid, SIGKILL);
    for (const Worker& worker : workers_) {
      wait_for_end(worker);
      close_files(worker);
    }
    workers_.clear();
  }

  void wait_for_input(int timeout_ms) {
    std::vector<pollfd> polled;
    for (const Worker& worker : workers_) polled.push_back({worker.fd, POLLIN, 0});
    if (::poll(polled.data(), polled.size(), timeout_ms) <= 0) return;
    for (std::size_t i = polled.size(); i-- > 0;) {
      if (polled[i].revents != 0) receive(i);
    }
  }

  void receive(std::size_t index) {
    Worker& worker = workers_[index];
    char block[64 * 1024];
    const ssize_t count = ::read(worker.fd, block, sizeof(block));
    if (count < 0 && errno == EINTR) return;
    if (count <= 0) return bury(index);
    worker.input.append(block, static_cast<std::size_t>(count));
    take_messages(worker);
  }

  void take_messages(Worker& worker) {
    while (worker.input.size() >= sizeof(Header)) {
      Header header;
      std::memcpy(&header, worker.input.data(), sizeof(header));
      if (worker.input.size() < sizeof(header) + header.bytes) return;
      std::string result = worker.input.substr(sizeof(header), header.bytes);
      worker.input.erase(0, sizeof(header) + header.bytes);
      if (header.kind == Header::Kind::started) {
        worker.seed = header.seed;
      } else if (header.kind == Header::Kind::message) {
        events_.on_message(header.seed, std::move(result));
      } else {
        worker.seed.reset();
        events_.on_result(header.seed, std::move(result));
      }
    }
  }

  // Reaps a worker whose pipe has closed. If it died during a seed, reports the crash and starts a
  // replacement for the remaining seeds.
  void bury(std::size_t index) {
    const Worker worker = workers_[index];
    workers_.erase(workers_.begin() + static_cast<std::ptrdiff_t>(index));
    const int status = wait_for_end(worker);
    std::string how = cause_of_death(status, worker.words);
    if (worker.seed && events_.on_last_words) events_.on_last_words(tail_of_file(worker.words));
    close_files(worker);
    if (!worker.seed) return;
    if (WIFSIGNALED(status) && events_.on_signal) events_.on_signal(*worker.seed, WTERMSIG(status));
    events_.on_crash(*worker.seed, std::move(how));
    if (!is_busy_ && board_.next.load() <= seeds_.last) start_worker();
  }

  const SeedRange seeds_;
  const std::function<std::string(std::uint64_t)>& work_;
  const PoolEvents& events_;
  Board& board_;
  std::vector<Worker> workers_;
  bool is_busy_ = false;  // A worker that was forked now would be in the middle of `meanwhile`.
};

}  // namespace

void tell_pool(const std::string& message) { send(Header::Kind::message, message); }

std::string cause_of_death(int status, int words) {
  const std::string said = words >= 0 ? first_line_of(words) : std::string();
  return how_it_ended(status) + (said.empty() ? "" : ": " + said);
}

bool run_in_workers(SeedRange seeds, unsigned jobs,
                    const std::function<std::string(std::uint64_t)>& work,
                    const PoolEvents& events) {
  void* shared =
      ::mmap(nullptr, sizeof(Board), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (shared == MAP_FAILED) return false;
  auto* board = new (shared) Board{seeds.first};
  const auto wanted =
      static_cast<unsigned>(std::min<std::uint64_t>(std::max(jobs, 1u), seeds.size()));
  const bool started = Pool(seeds, work, events, *board).run(wanted);
  ::munmap(shared, sizeof(Board));
  return started;
}

}  // namespace faultline::harness
