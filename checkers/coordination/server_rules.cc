#include "checkers/coordination/server_rules.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/coordination/rules.h"
#include "checkers/coordination/timeline.h"

namespace faultline::coordination {
namespace {

std::string stat_text(const DerivedTree& tree, const std::string& path) {
  const auto found = tree.find(path);
  if (found == tree.end()) return "no such znode";
  const DerivedStat& stat = found->second;
  return fmt::format(
      "czxid {:#x}, mzxid {:#x}, pzxid {:#x}, version {}, cversion {}, {} children and owner {:#x}",
      stat.czxid, stat.mzxid, stat.pzxid, stat.version, stat.cversion, stat.children, stat.owner);
}

}  // namespace

void RebuiltTree::apply(const Transaction& transaction) {
  zxid_ = transaction.zxid;
  for (const Change& change : transaction.changes) {
    if (change.type == EventType::data_changed) {
      tree_[change.path].mzxid = zxid_;
      ++tree_[change.path].version;
      continue;
    }

    DerivedStat& parent =
        tree_[change.path.substr(0, std::max<std::size_t>(change.path.rfind('/'), 1))];
    parent.pzxid = zxid_;
    ++parent.cversion;
    if (change.type == EventType::created) {
      ++parent.children;
      tree_[change.path] = {.czxid = zxid_, .mzxid = zxid_, .pzxid = zxid_, .owner = change.owner};
    } else {
      --parent.children;
      tree_.erase(change.path);
    }
  }
}

std::optional<checkers::Finding> RebuiltTree::compare(const std::string& server,
                                                      const DerivedTree& held) const {
  const auto [own, other] = std::mismatch(tree_.begin(), tree_.end(), held.begin(), held.end());
  if (own == tree_.end() && other == held.end()) return std::nullopt;
  const bool is_own = other == held.end() || (own != tree_.end() && own->first < other->first);
  const std::string& path = (is_own ? own : other)->first;
  return checkers::Finding{
      .anomaly = std::string(anomaly::tree_differs_from_log),
      .subject = znode_subject(path),
      .sentence = fmt::format("for {} at zxid {:#x}, {} has {}; the transactions give {}", path,
                              zxid_, server, stat_text(held, path), stat_text(tree_, path))};
}

std::optional<checkers::Finding> SessionFence::applied(const std::string& server, Kind kind,
                                                       std::int64_t session, Turn turn) {
  const auto stale = [&](const std::string& why) {
    return checkers::Finding{
        .anomaly = std::string(anomaly::stale_command_applied),
        .subject = session_subject(session),
        .sentence = fmt::format("{} applies a command for session {:#x} {}", server, session, why)};
  };
  const auto found = sessions_.find(session);
  if (found == sessions_.end()) return stale("after the session has ended");

  const Turn last = found->second;
  found->second = kind == Kind::resume ? Turn{turn.epoch + 1, 0} : turn;
  if (turn.epoch != last.epoch)
    return stale(
        fmt::format("and its connection {}, but the newest one is {}", turn.epoch, last.epoch));
  if (kind == Kind::request && turn.sequence != last.sequence + 1)
    return stale(fmt::format("with request {} after request {}", turn.sequence, last.sequence));
  return std::nullopt;
}

}  // namespace faultline::coordination
