#include "tests/bench/raw_logs.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <thread>
#include <vector>

#include "tests/bench/posix.h"

namespace faultline::bench {
namespace {

using Clock = std::chrono::steady_clock;
constexpr std::chrono::milliseconds tick{1};

struct Replica {
  OwnedFd file;
  Samples synced;  // The seconds from the start of each tick until its sync.
  bool failed = false;
};

// Writes and syncs all pieces. Pieces that arrive during a sync are covered by the next sync.
void write_all(const SteadyWrites& writes, Clock::time_point begin, Replica& replica) {
  const std::string piece(writes.tick_bytes, 'x');
  const std::size_t pieces = writes.warm_up_ticks + writes.ticks;
  while (replica.synced.size() < pieces) {
    std::this_thread::sleep_until(begin + replica.synced.size() * tick);
    const auto come = std::min(static_cast<std::size_t>((Clock::now() - begin) / tick) + 1, pieces);
    for (std::size_t i = replica.synced.size(); i < come; ++i) {
      if (write(replica.file.number(), piece.data(), piece.size()) !=
          static_cast<ssize_t>(piece.size()))
        replica.failed = true;
    }
    if (writes.before_sync > Duration{}) std::this_thread::sleep_for(writes.before_sync);
    if (fdatasync(replica.file.number()) != 0) replica.failed = true;
    if (replica.failed) return;
    const Clock::time_point now = Clock::now();
    while (replica.synced.size() < come)
      replica.synced.push_back(
          std::chrono::duration<double>(now - begin - replica.synced.size() * tick).count());
  }
}

}  // namespace

Result<Samples> raw_log_latencies(const SteadyWrites& writes) {
  const TemporaryDirectory directory = TRY(TemporaryDirectory::make(writes.parent));
  std::vector<Replica> replicas(writes.partitions * writes.replicas);
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    const std::string path = directory.path() + "/" + std::to_string(i);
    replicas[i].file = OwnedFd(open(path.c_str(), O_CREAT | O_WRONLY | O_APPEND | O_CLOEXEC, 0600));
    if (replicas[i].file.number() < 0) return system_error("open " + path);
  }
  const Clock::time_point begin = Clock::now();
  {
    std::vector<std::jthread> threads;
    for (Replica& replica : replicas)
      threads.emplace_back([&] { write_all(writes, begin, replica); });
  }
  if (std::ranges::any_of(replicas, &Replica::failed))
    return Error(Errc::io_error, "writing to " + directory.path());
  Samples latencies;
  for (std::size_t first = 0; first < replicas.size(); first += writes.replicas) {
    for (std::size_t piece = writes.warm_up_ticks; piece < writes.warm_up_ticks + writes.ticks;
         ++piece) {
      double slowest = 0;
      for (std::size_t i = 0; i < writes.replicas; ++i)
        slowest = std::max(slowest, replicas[first + i].synced[piece]);
      latencies.push_back(slowest);
    }
  }
  return latencies;
}

}  // namespace faultline::bench
