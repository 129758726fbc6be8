#include "harness/systems/zookeeper/workloads/lock_recipe.h"

#include <fmt/format.h>

#include <algorithm>

namespace faultline::harness::zk {
namespace {

std::string_view number_in(std::string_view name) { return name.substr(name.rfind('-') + 1); }

}  // namespace

/// The client whose sequential znode has the lowest number holds the lock. Every other client
/// watches the znode before its own. The name's prefix contains the session id, so that a client
/// can find its znode after a lost response.
Result<Hold> acquire(Worker& worker, const std::string& parent) {
  const std::string prefix =
      fmt::format("{}-{:x}-", worker.name(), worker.client().session() & 0xffffff);
  for (;;) {
    Response listed = TRY(worker.retry({.code = OpCode::get_children2, .path = parent}));
    std::ranges::sort(listed.names, {}, number_in);
    const auto own = std::ranges::find_if(
        listed.names, [&](const std::string& name) { return name.starts_with(prefix); });
    if (own == listed.names.end()) {
      if (TRY(worker.call(creation(parent + "/" + prefix, CreateMode::ephemeral_sequential)))
              .error != ErrorCode::ok)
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
    TRY(worker.await_event(events));
  }
}

}  // namespace faultline::harness::zk
