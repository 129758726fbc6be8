// The workload `queue`: clients add and remove the children of one znode.
#include <span>

#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {
namespace {

constexpr std::size_t queue_length = 5;  // Clients remove items when the queue is longer than this.

class QueueWorkload final : public Workload {
 public:
  using Workload::Workload;

  Result<> set_up(Worker& worker) override { return worker.create_all({"/queue"}); }

  /// Creates sequential znodes, mixed with plain znodes, containers, TTL znodes, and multis that
  /// fail.
  Result<> step(Worker& worker) override {
    const Response listed = TRY(worker.retry({.code = OpCode::get_children2, .path = "/queue"}));
    if (listed.names.size() > queue_length) {
      const std::string& name = worker.random().pick(std::span<const std::string>(listed.names));
      TRY(worker.call({.code = OpCode::remove, .path = "/queue/" + name}));
    }

    Operation item = creation("/queue/item-", CreateMode::persistent_sequential);
    const std::uint64_t choice = worker.random().below(8);
    if (choice == 0)
      TRY(worker.call(creation("/queue/named-" + std::to_string(++state_.last_value))));
    if (choice == 1)
      TRY(worker.call({.operation = {.code = OpCode::multi},
                       .multi = {item, {.code = OpCode::check, .path = "/missing"}}}));
    if (choice == 2) {
      Operation container = creation("/container", CreateMode::container);
      container.code = OpCode::create_container;
      TRY(worker.call(container));
      const Response child =
          TRY(worker.call(creation("/container/item-", CreateMode::ephemeral_sequential)));
      if (child.error == ErrorCode::ok)
        TRY(worker.call({.code = OpCode::remove, .path = child.path}));
    }
    if (choice == 3)
      item = {.code = OpCode::create_ttl,
              .path = item.path,
              .acl = item.acl,
              .mode = CreateMode::ttl_sequential,
              .ttl_ms = 300};

    if (TRY(worker.call(item)).error == ErrorCode::ok) worker.done();
    return {};
  }
};

}  // namespace

constinit const WorkloadType queue_type{.make = make_workload<QueueWorkload>};

}  // namespace faultline::harness::zk
