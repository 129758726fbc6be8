#include "harness/systems/quorum/durability_monitor.h"

#include <fmt/format.h>

#include "quorum/store/files.h"

namespace faultline::harness {
namespace {

constexpr checkers::RuleSet claims_examined{"claims of durability compared with the disk",
                                            {checkers::anomaly::claim_not_durable}};
constexpr checkers::RuleSet drafts_examined{"renames of drafts",
                                            {checkers::anomaly::unsafe_write_order}};

// The names are those of docs/internals/formats/.
bool is_draft(std::string_view path) { return path.ends_with(".tmp") || path == "quorum/incoming"; }

// These names tell the next start that a log is incomplete, is on another disk, or is deleted.
bool is_note(std::string_view path) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  return name == "damaged" || name == "torn" || name == "salvaged" ||
         name.starts_with("deleted~") || path.starts_with("log-placement/");
}

}  // namespace

DurabilityMonitor::DurabilityMonitor(Run& run, sim::NodeId node,
                                     std::function<void(checkers::Finding)> report)
    : run_(run), node_(node), report_(std::move(report)), order_(run.world.name_of(node)) {
  run.world.on_disk_step(node, [this](const sim::DiskStep& step) { take(step); });
}

void DurabilityMonitor::started() { order_.interrupted(); }

void DurabilityMonitor::watch(quorum::Node& node) {
  claims_.reset();
  stepped(node.core(), {});
  node.on_input([this](Time, const raft::Input& input) {
    if (const auto* done = std::get_if<raft::Persisted>(&input))
      claims_->persisted = done->sequence;
  });
  node.on_step([this](const raft::Core& core, const raft::Effects& effects) {
    stepped(core, effects.writes);
  });
}

void DurabilityMonitor::take(const sim::DiskStep& step) {
  using Kind = sim::DiskStep::Kind;
  std::optional<checkers::Finding> finding;
  if (step.kind == Kind::write) {
    finding = order_.writes(step.path);
  } else if (step.kind == Kind::sync_dir) {
    order_.syncs_directory(step.path);
  } else if (step.kind == Kind::named) {
    if ((is_draft(step.path) || is_note(step.target)) && !is_unplugged(step.target))
      order_.named(parent_path(step.target), step.target);
  } else if (step.kind != Kind::rename || !is_draft(step.path) || is_unplugged(step.path)) {
    return;
  } else if (const std::optional<sim::FileState> file = run_.world.file_state(node_, step.path)) {
    run_.count(drafts_examined);
    finding = order_.renames_draft(step.path, file->is_synced() || skips_damaged(*file));
  }
  if (finding) report_(*std::move(finding));
}

void DurabilityMonitor::check(std::string_view claim, const checkers::FileAtRisk& file) {
  run_.count(claims_examined);
  if (auto finding = checkers::check_claim(run_.world.name_of(node_), claim, file))
    report_(*std::move(finding));
}

bool DurabilityMonitor::skips_damaged(const sim::FileState& file) {
  return run_.skips(
      file.is_damaged,
      "claims about files that a fault has damaged, because the server was not told of that");
}

void DurabilityMonitor::check_file(std::string_view claim, std::string_view path) {
  const std::optional<sim::FileState> file = run_.world.file_state(node_, path);
  if (!file || skips_damaged(*file)) return;
  check(claim, {path, file->bytes, file->durable_bytes, file->name != sim::FileState::Name::durable,
                file->may_regrow});
}

// The core learns of durable writes from the store's own fiber. So no later write is in progress
// when a claim grows, and the files must be durable as a whole.
void DurabilityMonitor::stepped(const raft::Core& core, const raft::Writes& writes) {
  const raft::Index durable = core.durable_index();
  const raft::Position end{core.log().term_at(durable).value_or(raft::Term()), durable};
  if (!claims_) claims_ = {core.vote_is_durable(), end};

  if (!std::exchange(claims_->has_vote, core.vote_is_durable()) && core.vote_is_durable()) {
    check_file("its term and vote", "quorum/vote");
    check_promises("its term and vote", core.term(), {});
  }
  if (std::exchange(claims_->log_end, end).index < durable) {
    check_file("new entries of the quorum's log", "quorum/log");
    check_promises("new entries of the quorum's log", {}, end);
  }
  const raft::Position& last = core.snapshot().last;
  // A leader's snapshot of entries that the node has already is installed before it is saved.
  // Until then, the durable index rests on those entries and claims nothing about the snapshot.
  if (writes.install && !writes.reset_log) claims_->snapshot_write = writes.sequence;
  if (claims_->persisted < claims_->snapshot_write) return;
  if (last.index <= durable && std::exchange(claims_->snapshot, last) != last) check_snapshot(last);
}

void DurabilityMonitor::check_promises(std::string_view claim, raft::Term term,
                                       const raft::Position& log_end) {
  constexpr std::string_view path = "quorum/promises";
  const Result<quorum::Promises> saved =
      quorum::decode_promises(run_.world.peek_durable(node_, path).value_or(Slice()));
  if (saved && saved->hard_state.term >= term && saved->log_end >= log_end) return;
  if (!skips_damaged(run_.world.file_state(node_, path).value_or(sim::FileState())))
    report_(checkers::outdated_file(run_.world.name_of(node_), claim, path));
}

// The same snapshot may be written again, so an older file under its name is as good.
void DurabilityMonitor::check_snapshot(const raft::Position& last) {
  const std::string path =
      fmt::format("quorum/snapshot-{:020}-{:010}", last.index.value(), last.term.value());
  const sim::FileState file = run_.world.file_state(node_, path).value_or(sim::FileState());
  if (!skips_damaged(file))
    check("a snapshot",
          {path, file.bytes, file.durable_bytes, file.name == sim::FileState::Name::missing});
}

}  // namespace faultline::harness
