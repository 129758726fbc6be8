#include "harness/systems/quorum/erasure_monitor.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/text.h"
#include "quorum/store/files.h"

namespace faultline::harness {
namespace {

constexpr checkers::RuleSet erasures_examined{"removals, truncations and renames of files",
                                              {checkers::anomaly::erased_without_order}};

/// Returns the entries of a quorum's log, up to the first record that cannot be read.
std::vector<raft::Position> entries_in(Slice bytes) {
  std::vector<raft::Position> entries;
  while (const Result<quorum::DecodedRecord> decoded = quorum::decode_record(bytes)) {
    for (const raft::Entry& entry : decoded->record.entries) entries.push_back(entry.at);
    bytes = bytes.from(decoded->size_bytes);
  }
  return entries;
}

}  // namespace

ErasureMonitor::ErasureMonitor(Run& run) : run_(run) {
  run.world.on_event([this](const sim::TraceEvent& traced) {
    if (traced.kind == sim::TraceKind::node_start) opened_.erase(traced.node);
  });
}

void ErasureMonitor::watch(sim::NodeId node) {
  run_.world.on_erasure(node, [this, node](const sim::Erasure& erasure) { check(node, erasure); });
}

void ErasureMonitor::report(sim::NodeId node, std::string variant, const std::string& what) {
  // One wrong decision usually erases many files.
  if (!reported_.emplace(node, variant).second) return;
  const std::string& name = run_.world.name_of(node);
  run_.report({.anomaly = std::string(checkers::anomaly::erased_without_order),
               .sentence = fmt::format("{} erased {}", name, what),
               .variant = std::move(variant)});
}

void ErasureMonitor::check(sim::NodeId node, const sim::Erasure& erasure) {
  run_.count(erasures_examined);
  const std::string_view path = erased_path(erasure);
  const bool is_foreign = std::ranges::any_of(
      foreign_names_, [&](const std::string& name) { return path.find(name) != path.npos; });
  if (is_foreign) {
    const bool only_renames =
        erasure.kind == sim::Erasure::Kind::rename && !run_.world.peek(node, path);
    if (!only_renames)
      report(node, "foreign-file", fmt::format("{}, which an operator had put there", path));
  } else if (parent_path(path) == "quorum") {
    check_quorum(node, erasure);
  } else if (further_check_) {
    further_check_(node, erasure);
  }
}

/// Returns the last entry that a snapshot on the node's disk covers.
raft::Position ErasureMonitor::newest_snapshot(sim::NodeId node, std::string_view except) const {
  constexpr std::string_view example = "snapshot-00000000000000000017-0000000004";
  raft::Position newest;
  for (const DirectoryEntry& entry : run_.world.peek_directory(node, "quorum")) {
    const std::string_view name = entry.name;
    if (!name.starts_with("snapshot-") || name.size() != example.size() || except.ends_with(name))
      continue;
    const raft::Index index(integer_value<std::int64_t>(name.substr(9, 20)).value_or(0));
    const raft::Term term(integer_value<std::int32_t>(name.substr(30)).value_or(0));
    if (index > newest.index) newest = {term, index};
  }
  return newest;
}

// An entry or a snapshot may go if a newer snapshot covers it, or if the file that replaces it has
// it too. A running node may also drop the end of its log. The quorum's own rules check that no
// committed entry is among those.
void ErasureMonitor::check_quorum(sim::NodeId node, const sim::Erasure& erasure) {
  const std::string_view path = erased_path(erasure);
  // A draft is a copy of data that are elsewhere.
  if (path.ends_with(".tmp") || path == "quorum/incoming") return;
  const std::optional<Slice> old = run_.world.peek(node, path);
  if (!old) return;
  const Slice kept = erasure.kind == sim::Erasure::Kind::rename
                         ? run_.world.peek(node, erasure.path).value_or(Slice())
                         : old->part(0, erasure.kept_bytes);
  if (std::ranges::equal(old->bytes(), kept.bytes())) return;
  const raft::Position covered = newest_snapshot(node, path);

  if (const Result<raft::SnapshotMeta> snapshot = quorum::decode_snapshot(*old)) {
    const Result<raft::SnapshotMeta> successor = quorum::decode_snapshot(kept);
    const bool is_replaced = successor && successor->last.index >= snapshot->last.index;
    if (!is_replaced && covered.index < snapshot->last.index)
      report(node, "quorum-snapshot", fmt::format("{}, although it has no newer snapshot", path));
    return;
  }

  const std::vector<raft::Position> before = entries_in(*old);
  const std::vector<raft::Position> after = entries_in(kept);
  // Entries of term 0 only name the first voters, and are written again by each formatting.
  const auto lost = std::ranges::find_if(before, [&](const raft::Position& entry) {
    return entry.term != raft::Term() && entry.index > covered.index &&
           !std::ranges::binary_search(after, entry);
  });
  if (lost == before.end()) return;
  const bool is_end = after.empty() || after.back().index < lost->index;
  if (run_.skips(is_end && path == "quorum/log" && opened_.contains(node),
                 "erasures at the end of a running quorum's log, because the rules of commits "
                 "check those"))
    return;
  // A crash between the installation of a snapshot and the reset of the log leaves entries that
  // contradict the snapshot. The next start finishes the reset.
  const auto shared = std::ranges::find(before, covered.index, &raft::Position::index);
  if (shared != before.end() && shared->term != covered.term) return;
  report(node, "quorum-log",
         fmt::format("the entries from {} on in {}, although no snapshot covers them and no leader "
                     "has replaced them",
                     lost->index.value(), path));
}

}  // namespace faultline::harness
