#include "harness/systems/zookeeper/workloads.h"

#include "harness/run/client_pause.h"
#include "harness/systems/zookeeper/script_player.h"
#include "harness/systems/zookeeper/worker.h"

namespace faultline::harness::zk {
namespace {

constexpr std::int64_t znodes_of_a_kind = 3;

/// Returns the persistent znodes that a workload needs, with parents before their children.
std::vector<std::string> znodes_for(Workload workload) {
  switch (workload) {
    case Workload::multi: return {"/account-0", "/account-1", "/account-2"};
    case Workload::queue: return {"/queue"};
    case Workload::lock: return {"/lock"};
    case Workload::election: return {"/election", "/elected"};
    case Workload::discovery: return {"/services"};
    case Workload::watch:
      return {"/settings", "/settings/key-0", "/settings/key-1", "/settings/key-2"};
    case Workload::secrets: return {"/secrets"};
    default: return {};
  }
}

}  // namespace

void run_workload(Env& env, RunState& state, const ClientSpec& spec) {
  RandomStream random = env.random.stream("workload");
  while (Worker(env, state, spec, random).run().error() != Errc::cancelled) {
  }
}

Worker::Worker(Env& env, RunState& state, const ClientSpec& spec, RandomStream& random)
    : env_(env),
      state_(state),
      spec_(spec),
      random_(random),
      session_(env, state, spec, RandomStream(random.next())) {}

Worker::~Worker() {
  state_.lock.forget(spec_.name);
  state_.election.forget(spec_.name);
  state_.registry.forget(spec_.name);
}

Result<> Worker::run() {
  for (const std::string& path : znodes_for(spec_.workload)) TRY(retry(creation(path)));
  if (spec_.workload == Workload::watch) {
    TRY(retry({.code = OpCode::add_watch, .path = "/services"}));
    for (const char* path : {"/secrets", "/queue", "/lock"})
      TRY(retry({.code = OpCode::add_watch, .path = path, .recursive = true}));
  }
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
    TRY(step());
  }
}

Result<> Worker::step() {
  switch (spec_.workload) {
    case Workload::registers: return use_register();
    case Workload::multi: return random_.chance({1, 2}) ? write_multi() : read_multi();
    case Workload::queue: return use_queue();
    case Workload::lock: return use_lock();
    case Workload::election: return lead();
    case Workload::discovery: return discover();
    case Workload::watch: return write_and_watch();
    case Workload::read: return read_and_watch();
    case Workload::secrets: return use_secret();
    case Workload::reconfig: return reconfigure();
    case Workload::script: return play_script(env_, state_, spec_, random_);
  }
  return {};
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

Result<> Worker::await_event(std::int64_t seen, Time deadline) {
  return session_.client().wait_until([&] { return session_.event_count() > seen; }, deadline);
}

Operation Worker::creation(std::string path, CreateMode mode) {
  return {
      .code = OpCode::create2, .path = std::move(path), .acl = zookeeper::open_acl(), .mode = mode};
}

Operation Worker::next_value_for(std::string path) {
  return {.code = OpCode::set_data,
          .path = std::move(path),
          .data = Slice::copy_of(std::to_string(++state_.last_value))};
}

std::string Worker::any_of(std::string_view prefix) {
  return std::string(prefix) + std::to_string(random_.below(znodes_of_a_kind));
}

}  // namespace faultline::harness::zk
