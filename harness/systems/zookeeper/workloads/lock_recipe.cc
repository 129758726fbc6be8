#include "harness/systems/zookeeper/workloads/lock_recipe.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/sort.h"

namespace faultline::harness::zk {
namespace {

constexpr std::size_t digits_of_lock_number = 10;

std::string_view number_in(std::string_view name) {
  return name.substr(name.size() - std::min(name.size(), digits_of_lock_number));
}

// The name's prefix contains the session id, so that a client can find its znode after a lost
// response.
std::string lock_prefix_of(Worker& worker) {
  return fmt::format("{}-{:x}-", worker.name(), worker.client().session() & 0xffffff);
}

auto find_own_znode(const std::vector<std::string>& names, const std::string& prefix) {
  return std::ranges::find_if(names, [&](const std::string& name) {
    return name.starts_with(prefix) && name.size() == prefix.size() + digits_of_lock_number;
  });
}

}  // namespace

/// The client whose sequential znode has the lowest number holds the lock. Every other client
/// watches the znode before its own.
Result<Hold> acquire(Worker& worker, const std::string& parent, Time deadline) {
  const std::string prefix = lock_prefix_of(worker);
  for (;;) {
    Response listed = TRY(worker.retry({.code = OpCode::get_children2, .path = parent}));
    sort_range(listed.names, {}, number_in);
    const auto own = find_own_znode(listed.names, prefix);
    if (own == listed.names.end()) {
      if (TRY(worker.call(creation(parent + "/" + prefix, CreateMode::ephemeral_sequential)))
              .error == ErrorCode::ok)
        continue;
      if (worker.env().clock.now() >= deadline) return Error(Errc::timed_out);
      TRY(worker.pause());
      continue;
    }

    const bool is_first = own == listed.names.begin();
    const std::string path = parent + "/" + *(is_first ? own : own - 1);
    const std::int64_t events = worker.session().event_count();
    const Response read =
        TRY(worker.retry({.code = OpCode::get_data, .path = path, .watch = !is_first}));
    if (read.error != ErrorCode::ok) continue;
    if (is_first) return Hold{path, read.stat.czxid, listed.zxid};
    TRY(worker.await_event(events, deadline));
  }
}

Result<std::optional<std::string>> place_in_queue(Worker& worker, const std::string& parent) {
  const Response listed = TRY(worker.retry({.code = OpCode::get_children2, .path = parent}));
  const auto own = find_own_znode(listed.names, lock_prefix_of(worker));
  return own == listed.names.end() ? std::nullopt : std::optional(parent + "/" + *own);
}

}  // namespace faultline::harness::zk
