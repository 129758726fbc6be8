#include "harness/systems/zookeeper/workloads/worker.h"

#include "base/text.h"
#include "harness/run/client_pause.h"
#include "harness/systems/zookeeper/workloads/workload.h"

namespace faultline::harness::zk {
namespace {

constexpr std::int64_t znodes_of_a_kind = 3;

}  // namespace

Worker::Worker(Env& env, RunState& state, Workload& workload, const ClientSpec& spec,
               RandomStream& random)
    : env_(env),
      state_(state),
      workload_(workload),
      spec_(spec),
      random_(random),
      session_(env, state, spec, workload.credentials(spec), RandomStream(random.next())) {}

Worker::~Worker() { workload_.forget(spec_.name); }

Result<> Worker::run() {
  TRY(workload_.set_up(*this));
  while (workload_.sets_own_pace()) TRY(workload_.step(*this));
  for (;;) {
    TRY(pause());
    // A request that waits for a connection would stay open for a long time, and make the search
    // for a linearization hard.
    const bool was_connected = session_.client().is_connected();
    const std::size_t wait = state_.connection_waits.size();
    if (!was_connected)
      state_.connection_waits.push_back({.lane = spec_.name,
                                         .begin = state_.now(),
                                         .end = no_deadline,
                                         .outcome = checkers::Outcome::fail});
    const Result<> connected =
        session_.client().wait_until([this] { return session_.client().is_connected(); });
    if (!was_connected) state_.connection_waits[wait].end = state_.now();
    TRY(connected);
    TRY(workload_.step(*this));
  }
}

Result<> Worker::pause() {
  const Duration wait = random_.between(spec_.every.low, spec_.every.high);
  return sleep_until(after(env_.clock.now(), within_run(state_.run, wait)));
}

Result<Response> Worker::call(zookeeper::Request request) {
  Response response = session_.client().call(std::move(request));
  if (response.error == ErrorCode::session_expired) return Error(Errc::closed);
  // The error may also mean that the fiber was cancelled. yield() fails in that case.
  if (response.error == ErrorCode::connection_loss) TRY(yield());
  return response;
}

Result<Response> Worker::retry(const Operation& operation) {
  for (;;) {
    Response response = TRY(call(operation));
    if (response.error == ErrorCode::quota_exceeded) TRY(pause());  // The server's disk is full.
    if (response.error != ErrorCode::connection_loss && response.error != ErrorCode::quota_exceeded)
      return response;
  }
}

Result<> Worker::create_all(std::initializer_list<const char*> paths) {
  for (const char* path : paths) TRY(retry(creation(path)));
  return {};
}

Result<> Worker::await_event(std::int64_t seen, Time deadline) {
  return session_.client().wait_until([&] { return session_.event_count() > seen; }, deadline);
}

Operation Worker::next_value_for(std::string path) {
  return {.code = OpCode::set_data,
          .path = std::move(path),
          .data = Slice::copy_of(std::to_string(++state_.last_value))};
}

std::string Worker::any_of(std::string_view prefix) {
  return std::string(prefix) + std::to_string(random_.below(znodes_of_a_kind));
}

Operation creation(std::string path, CreateMode mode) {
  return {
      .code = OpCode::create2, .path = std::move(path), .acl = zookeeper::open_acl(), .mode = mode};
}

linearizability::Value value_in(const zookeeper::Data& data) {
  return data ? integer_value<linearizability::Value>(as_text(*data)).value_or(-1)
              : linearizability::nil;
}

}  // namespace faultline::harness::zk
