// The workload `register`: operations on single znodes, which must be linearizable.
#include <map>
#include <optional>

#include "harness/run/linearizable_history.h"
#include "harness/systems/zookeeper/workloads/workload.h"
#include "zookeeper/tree/transaction.h"

namespace faultline::harness::zk {
namespace {

using linearizability::ZnodeInput;
using linearizability::ZnodeOutput;

std::optional<ZnodeOutput> output_of(const Response& response) {
  using Error = ZnodeOutput::Error;
  switch (response.error) {
    case ErrorCode::no_node: return ZnodeOutput{.error = Error::no_node};
    case ErrorCode::node_exists: return ZnodeOutput{.error = Error::node_exists};
    case ErrorCode::bad_version: return ZnodeOutput{.error = Error::bad_version};
    case ErrorCode::ok: break;
    default: return std::nullopt;
  }
  const bool has_version = response.code == OpCode::get_data || response.code == OpCode::set_data;
  return ZnodeOutput{.data = value_in(response.data),
                     .version = has_version ? writes_of(response.stat.version) : -1};
}

ZnodeInput::Kind register_operation_kind(std::uint64_t choice, bool exists) {
  using Kind = ZnodeInput::Kind;
  if (choice < 9) return Kind::get;
  if (!exists) return Kind::create;
  return choice == 9 ? Kind::remove : Kind::set;
}

class RegisterWorkload final : public Workload {
 public:
  using Workload::Workload;

  Result<> set_up(Worker& worker) override {
    versions_[worker.name()].clear();
    return {};
  }

  /// Runs one of these operations: create, delete, setData with or without a version, or sync
  /// followed by getData.
  Result<> step(Worker& worker) override {
    using Kind = ZnodeInput::Kind;
    Versions& versions = versions_[worker.name()];
    Operation operation = worker.next_value_for(worker.any_of("/register-"));
    const auto known = versions.find(operation.path);
    const std::uint64_t choice = worker.random().below(20);
    const Kind kind = register_operation_kind(choice, known != versions.end());
    if (kind == Kind::create) operation.acl = zookeeper::open_acl();
    if (kind == Kind::get || kind == Kind::remove) operation.data.reset();
    if (kind == Kind::remove || (kind == Kind::set && choice % 2 == 0))
      operation.version = known->second;
    switch (kind) {
      case Kind::get: operation.code = OpCode::get_data; break;
      case Kind::create: operation.code = OpCode::create; break;
      case Kind::set: operation.code = OpCode::set_data; break;
      default: operation.code = OpCode::remove;
    }

    const std::size_t index = history_.invoke(
        {kind, operation.path, value_in(operation.data), writes_of(operation.version)});
    worker.session().count_as(index);
    // If the connection ends between the sync and the read, the read may be sent alone on the next
    // connection. This is safe, because the reconnection also goes through the log.
    if (kind == Kind::get)
      worker.client().submit({.operation = {.code = OpCode::sync, .path = operation.path}},
                             [](const Response&) {});
    const Result<Response> response = worker.call(operation);
    worker.session().count_as(std::nullopt);

    const std::optional<ZnodeOutput> output = response ? output_of(*response) : std::nullopt;
    const bool is_unknown = response ? response->error == ErrorCode::connection_loss
                                     : response.error() == Errc::cancelled;
    // A write with an unknown outcome stays open in the history, because it may have taken effect.
    if (!output && (kind == Kind::get || !is_unknown)) history_.fail(index);
    TRY(response);
    if (!output) return {};

    history_.ok(index, *output);
    const bool is_missing = response->error == ErrorCode::no_node ||
                            (kind == Kind::remove && response->error == ErrorCode::ok);
    if (is_missing) versions.erase(operation.path);
    if (!is_missing && response->error != ErrorCode::bad_version)
      versions[operation.path] =
          kind == Kind::create ? zookeeper::first_version() : response->stat.version;
    worker.done();
    return {};
  }

  void check() override { history_.check(); }

 private:
  /// The version of each register that a session has last seen.
  using Versions = std::map<std::string, std::int32_t>;

  LinearizableHistory<linearizability::Znodes> history_{state_.run};
  std::map<std::string, Versions> versions_;  // By client.
};

}  // namespace

constinit const WorkloadType registers_type{.make = make_workload<RegisterWorkload>,
                                            .is_checked_from_outside = true};

}  // namespace faultline::harness::zk
