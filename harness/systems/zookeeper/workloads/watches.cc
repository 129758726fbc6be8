// The workloads `read` and `watch`, which set watches on the znodes of other workloads.
#include <array>

#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {
namespace {

/// Reads a znode of another workload, without a sync.
Result<> read_and_watch(Worker& worker) {
  static constexpr std::array parents{"/queue", "/lock", "/services", "/settings"};
  const std::uint64_t choice = worker.random().below(4);
  Operation read{.code = OpCode::get_children2};
  if (choice == 0) {
    read.path = parents.at(worker.random().below(parents.size()));
  } else {
    read.code = choice == 1 ? OpCode::exists : OpCode::get_data;
    read.path = worker.any_of(choice == 3 ? "/settings/key-" : "/register-");
  }
  read.watch = worker.random().chance({2, 3});
  if (TRY(worker.call(read)).error != ErrorCode::connection_loss) worker.done();
  return {};
}

class ReadWorkload final : public Workload {
 public:
  using Workload::Workload;

  Result<> step(Worker& worker) override { return read_and_watch(worker); }
};

class WatchWorkload final : public Workload {
 public:
  using Workload::Workload;

  Result<> set_up(Worker& worker) override {
    TRY(worker.create_all({"/settings", "/settings/key-0", "/settings/key-1", "/settings/key-2"}));
    TRY(worker.retry({.code = OpCode::add_watch, .path = "/services"}));
    for (const char* path : {"/secrets", "/queue", "/lock"})
      TRY(worker.retry({.code = OpCode::add_watch, .path = path, .recursive = true}));
    return {};
  }

  /// Sends several requests without waiting for the responses. Each write is followed by a read
  /// that sets a watch.
  Result<> step(Worker& worker) override {
    for (std::uint64_t left = 1 + worker.random().below(3); left > 0; --left) {
      worker.client().submit({.operation = worker.next_value_for(worker.any_of("/settings/key-"))},
                             [](const Response&) {});
      const Operation read{
          .code = OpCode::get_data, .path = worker.any_of("/settings/key-"), .watch = true};
      worker.client().submit({.operation = read}, [](const Response&) {});
    }
    return read_and_watch(worker);
  }
};

}  // namespace

constinit const WorkloadType read_type{.make = make_workload<ReadWorkload>};
constinit const WorkloadType watch_type{.make = make_workload<WatchWorkload>};

}  // namespace faultline::harness::zk
