// The workloads that are based on ephemeral znodes and watches: lock, election and discovery.
#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/zookeeper/worker.h"

namespace faultline::harness::zk {
namespace {

// On average, a leader or a service ends its session after this many pauses.
constexpr std::uint32_t mean_steps_per_session = 30;

std::string_view number_in(std::string_view name) { return name.substr(name.rfind('-') + 1); }

}  // namespace

/// The client whose sequential znode has the lowest number holds the lock. Every other client
/// watches the znode before its own. The name's prefix contains the session id, so that a client
/// can find its znode after a lost response.
Result<Worker::Hold> Worker::acquire(const std::string& parent) {
  const std::string prefix =
      fmt::format("{}-{:x}-", spec_.name, session_.client().session() & 0xffffff);
  for (;;) {
    Response listed = TRY(retry({.code = OpCode::get_children2, .path = parent}));
    std::ranges::sort(listed.names, {}, number_in);
    const auto own = std::ranges::find_if(
        listed.names, [&](const std::string& name) { return name.starts_with(prefix); });
    if (own == listed.names.end()) {
      if (TRY(call(creation(parent + "/" + prefix, CreateMode::ephemeral_sequential))).error !=
          ErrorCode::ok)
        TRY(pause());
      continue;
    }

    const bool is_first = own == listed.names.begin();
    const std::string path = parent + "/" + *(is_first ? own : own - 1);
    const std::int64_t events = session_.event_count();
    const Response read = TRY(retry({.code = OpCode::get_data, .path = path, .watch = !is_first}));
    if (read.error != ErrorCode::ok) continue;
    if (is_first) return Hold{path, read.stat.czxid, listed.zxid};
    TRY(await_event(events));
  }
}

/// The locked resource is outside ZooKeeper. The client cannot know whether it still holds the lock
/// when its write reaches the resource.
Result<> Worker::use_lock() {
  const Hold hold = TRY(acquire("/lock"));
  state_.lock.note_holder(spec_.name);

  for (int writes = 0; writes < 3 && session_.client().is_connected(); ++writes) {
    TRY(pause());
    const bool is_accepted = state_.lock.accepts(hold.token, spec_.fencing);
    const std::string text =
        spec_.fencing ? "a write to the resource with token " + zookeeper::hex(hold.token)
                      : "a write to the resource";
    const std::uint32_t operation = session_.add_operation(
        text, hold.path, is_accepted ? checkers::Outcome::ok : checkers::Outcome::fail);
    if (!is_accepted) {
      state_.lock.note_refusal();
      break;
    }

    state_.lock.note_write(hold.token);
    state_.history.guarded_writes.push_back(
        {spec_.name, hold.path, hold.acquired, operation, state_.now()});
    done();
  }

  state_.lock.forget(spec_.name);
  TRY(retry({.code = OpCode::remove, .path = hold.path}));
  return {};
}

/// Wins the election, writes for a while, and closes the session. Each write is a multi request
/// that also checks the leader's znode, so it fails once the leadership is lost.
Result<> Worker::lead() {
  const Hold hold = TRY(acquire("/election"));
  state_.election.note_leader(spec_.name);
  while (state_.run.is_over() || !random_.chance({1, mean_steps_per_session})) {
    const Response written = TRY(
        call({.operation = {.code = OpCode::multi},
              .multi = {{.code = OpCode::check, .path = hold.path}, next_value_for("/elected")}}));
    if (written.first_error() == ErrorCode::ok)
      state_.history.guarded_writes.push_back({spec_.name, hold.path, hold.acquired,
                                               session_.last_operation(), state_.now(),
                                               written.zxid});
    TRY(pause());
  }
  state_.election.forget(spec_.name);
  TRY(retry({.code = OpCode::close}));
  return Error(Errc::closed);
}

/// Each client is a service, and keeps a list of all services. It reads that list again only when
/// its watch fires.
Result<> Worker::discover() {
  const std::string name =
      fmt::format("{}-{:x}", spec_.name, session_.client().session() & 0xffffff);
  TRY(retry(creation("/services/" + name, CreateMode::ephemeral)));
  state_.registry.note_registration(spec_.name, name);

  const Time leave_at =
      after(env_.clock.now(),
            random_.exponential(mean_steps_per_session * (spec_.every.low + spec_.every.high) / 2));
  for (Result<> woken; woken;) {
    const std::int64_t events = session_.event_count();
    Response listed =
        TRY(retry({.code = OpCode::get_children2, .path = "/services", .watch = true}));
    state_.registry.note_list(spec_.name, std::move(listed.names));
    woken = await_event(events, leave_at);
    if (!woken && woken.error() == Errc::timed_out && state_.run.is_over())
      woken = await_event(events);
    if (!woken && woken.error() != Errc::timed_out) return woken;
  }

  TRY(retry({.code = OpCode::close}));
  return Error(Errc::closed);
}

}  // namespace faultline::harness::zk
