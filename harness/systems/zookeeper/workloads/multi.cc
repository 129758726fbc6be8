// The workload `multi`: requests on several znodes, which must be atomic and linearizable.
#include "harness/run/linearizable_history.h"
#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {
namespace {

constexpr linearizability::Key account_count = 3;

std::string account_path(linearizability::Key key) { return "/account-" + std::to_string(key); }

class MultiWorkload final : public Workload {
 public:
  using Workload::Workload;

  Result<> set_up(Worker& worker) override {
    return worker.create_all({"/account-0", "/account-1", "/account-2"});
  }

  Result<> step(Worker& worker) override {
    return worker.random().chance({1, 2}) ? write(worker) : read(worker);
  }

  void check() override { history_.check(); }

 private:
  /// Sets two accounts in one multi request. Some requests include a check that is meant to fail.
  Result<> write(Worker& worker) {
    zookeeper::Request request{.operation = {.code = OpCode::multi}};
    linearizability::MultiRegisterInput input;
    const auto first = static_cast<linearizability::Key>(worker.random().below(account_count));
    for (const linearizability::Key key : {first, (first + 1) % account_count}) {
      request.multi.push_back(worker.next_value_for(account_path(key)));
      input.accesses.push_back({.write = true, .key = key, .value = state_.last_value});
    }
    const bool must_fail = worker.random().chance({1, 5});
    if (must_fail) request.multi.push_back({.code = OpCode::check, .path = "/missing"});

    const std::size_t index = history_.invoke(input);
    if (must_fail) history_.fail(index);
    worker.session().count_as(index);
    const ErrorCode error = TRY(worker.call(request)).first_error();
    worker.session().count_as(std::nullopt);

    if (error == ErrorCode::connection_loss) return {};
    error == ErrorCode::ok ? history_.ok(index, {{linearizability::nil, linearizability::nil}})
                           : history_.fail(index);
    if (error == ErrorCode::ok) worker.done();
    return {};
  }

  Result<> read(Worker& worker) {
    zookeeper::Request request{.operation = {.code = OpCode::multi_read}};
    linearizability::MultiRegisterInput input;
    for (linearizability::Key key = 0; key < account_count; ++key) {
      request.multi.push_back({.code = OpCode::get_data, .path = account_path(key)});
      input.accesses.push_back({.key = key});
    }

    const std::size_t index = history_.invoke(input);
    worker.session().count_as(index);
    worker.client().submit({.operation = {.code = OpCode::sync, .path = "/"}},
                           [](const Response&) {});
    const Result<Response> response = worker.call(request);
    worker.session().count_as(std::nullopt);
    if (!response || response->error != ErrorCode::ok) {
      history_.fail(index);
      return response ? Result<>() : response.error();
    }

    linearizability::MultiRegisterOutput output;
    for (const zookeeper::Reply& reply : response->multi)
      output.values.push_back(value_in(reply.data));
    history_.ok(index, output);
    worker.done();
    return {};
  }

  LinearizableHistory<linearizability::MultiRegister> history_{state_.run};
};

}  // namespace

constinit const WorkloadType multi_type{.make = make_workload<MultiWorkload>,
                                        .is_checked_from_outside = true};

}  // namespace faultline::harness::zk
