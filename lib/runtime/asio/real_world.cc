#include "runtime/asio/real_world.h"

#include <sys/random.h>

#include <cerrno>
#include <exception>
#include <utility>
#include <vector>

#include "base/bug.h"
#include "base/check.h"
#include "runtime/asio/file_lane.h"
#include "runtime/asio/posix_error.h"
#include "runtime/asio/processors.h"
#include "runtime/asio/reactor.h"
#include "runtime/asio/real_clock.h"
#include "runtime/asio/real_disk.h"
#include "runtime/asio/real_jobs.h"
#include "runtime/asio/real_network.h"
#include "runtime/asio/real_secrets.h"
#include "runtime/asio/real_trace.h"

namespace faultline {
namespace {

class NeverBuggify final : public Buggify {
 public:
  bool fires(std::string_view) override { return false; }
};

Result<std::unique_ptr<Reactor>> open_reactor(IoBackend backend, FiberStackPool& stacks) {
  if (backend == IoBackend::epoll) return open_epoll_reactor(stacks);
  Result<std::unique_ptr<Reactor>> uring = open_uring_reactor(stacks);
  if (uring.has_value() || backend == IoBackend::uring) return uring;
  return open_epoll_reactor(stacks);
}

Result<std::uint64_t> random_seed() {
  std::uint64_t seed = 0;
  // The kernel never returns a partial result for such a small request, but a signal may interrupt
  // the call while the kernel gathers entropy at boot.
  while (getrandom(&seed, sizeof(seed), 0) < 0) {
    if (errno != EINTR) return file_error(errno, "getrandom", "");
  }
  return seed;
}

}  // namespace

// The parts are listed in order of construction. Each part uses only the parts before it.
struct RealWorld::Parts {
  ThreadLimits threads{};
  std::unique_ptr<FiberStackPool> stacks;
  std::unique_ptr<Reactor> reactor;
  std::unique_ptr<RealTrace> trace;
  std::unique_ptr<Completions> completions;
  // The disks are declared before their lanes, because the lanes' threads use the disks'
  // descriptors.
  std::unique_ptr<RealDisk> disk;
  std::unique_ptr<DiskLanes> lanes;
  std::vector<std::unique_ptr<RealDisk>> further_disks;
  std::vector<std::unique_ptr<DiskLanes>> further_lanes;
  std::unique_ptr<FileLane> transfers;
  std::unique_ptr<RealNetwork> network;
  std::unique_ptr<RealJobs> jobs;
  RealClock clock;
  NeverBuggify buggify;
  RealSecrets secrets;
  std::unique_ptr<Env> env;
};

RealWorld::RealWorld(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}

RealWorld::~RealWorld() = default;

Result<std::unique_ptr<RealWorld>> RealWorld::open(RealOptions options) {
  return open(std::move(options), usable_processors());
}

Result<std::unique_ptr<RealWorld>> RealWorld::open(RealOptions options, std::size_t processors) {
  ENSURE(!any_bug_armed());  // Known bugs are for simulated runs only.
  auto parts = std::make_unique<Parts>();
  const std::uint64_t seed = TRY(random_seed());
  parts->threads = thread_limits(processors);
  parts->stacks = std::make_unique<FiberStackPool>();
  parts->reactor = TRY(open_reactor(options.backend, *parts->stacks));
  parts->trace = TRY(RealTrace::open(options.trace_file, options.trace_level, options.trace_format,
                                     options.trace_lines_per_second));
  parts->reactor->tasks().set_stopwatch(parts->clock);

  parts->completions = std::make_unique<Completions>(
      [reactor = parts->reactor.get()] { reactor->wake_from_any_thread(); });
  parts->reactor->set_on_wake([completions = parts->completions.get()] { completions->deliver(); });
  parts->lanes = std::make_unique<DiskLanes>(*parts->completions, options.sync_delay,
                                             parts->threads.file_writes);
  parts->disk = TRY(RealDisk::open(options.data_directory, *parts->lanes));
  if (parts->threads.transfers > 0) {
    parts->transfers = std::make_unique<FileLane>(*parts->completions, parts->threads.transfers);
    parts->reactor->set_transfer_lane(*parts->transfers);
  }
  parts->network = std::make_unique<RealNetwork>(*parts->reactor, *parts->completions, parts->clock,
                                                 *parts->trace);
  parts->jobs = std::make_unique<RealJobs>(*parts->completions, parts->threads.jobs,
                                           parts->threads.inline_jobs_below);

  parts->env = std::make_unique<Env>(Env{parts->clock, *parts->network, *parts->disk,
                                         RandomSource(seed), parts->reactor->tasks(), *parts->trace,
                                         parts->buggify, parts->secrets, *parts->jobs});
  return std::unique_ptr<RealWorld>(new RealWorld(std::move(parts)));
}

Env& RealWorld::env() { return *parts_->env; }

Result<Disk*> RealWorld::open_disk(const std::string& directory) {
  auto lanes = std::make_unique<DiskLanes>(*parts_->completions, parts_->lanes->sync_delay,
                                           parts_->threads.file_writes);
  parts_->further_disks.push_back(TRY(RealDisk::open(directory, *lanes)));
  parts_->further_lanes.push_back(std::move(lanes));
  return static_cast<Disk*>(parts_->further_disks.back().get());
}

void RealWorld::run(std::function<void(Env&)> main) {
  Tasks& tasks = parts_->reactor->tasks();
  tasks.spawn_root("main", [&] {
    // Cancels the other fibers when `main` returns or throws.
    struct EndOthers {
      Tasks& tasks;
      ~EndOthers() { tasks.cancel_all(); }
    } end_others{tasks};
    main(env());
  });

  std::exception_ptr escaped;
  while (tasks.fiber_count() > 0) {
    try {
      parts_->reactor->run();
    } catch (...) {
      if (escaped == nullptr) escaped = std::current_exception();
      tasks.cancel_all();
    }
  }
  if (escaped != nullptr) std::rethrow_exception(escaped);
}

Result<int> RealWorld::wait_signal(Time deadline) { return parts_->reactor->wait_signal(deadline); }

std::string_view RealWorld::backend_name() const { return parts_->reactor->name(); }

}  // namespace faultline
