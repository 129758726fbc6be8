// The procedures `edit_files` and `change_topics`.
//
// A mistake that only adds files must cost no write and no health. After one that removes or
// replaces files, the cluster may have lost data or may never serve again. The operator then stops
// waiting for `health`, and only the rule `erased-without-order` is still checked.
#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/operations/file_mistakes.h"
#include "harness/systems/operations/operator.h"

namespace faultline::harness::operations {
namespace {

constexpr Duration wrong_clock_lead = 24h * 3650;
// A broker keeps any segment for five minutes after it has opened the log.
constexpr Duration wrong_clock_time = 6min;
// A server that refuses its directory has done so by then.
constexpr Duration start_time = 4s;
constexpr int topic_changes = 3;

}  // namespace

/// Copies the disks of the running nodes, as a nightly job would.
void Operator::keep_copies() {
  for (const Member& node : site_.members) {
    service_.check_files(node);
    copies_[node.id].push_back(run_.world.back_up(node.machine->node()));
  }
}

Result<> Operator::edit_files() {
  ledger_.allow_outage();
  keep_copies();
  TRY(pause(2s));
  std::vector<Member> nodes;
  for (const std::int32_t id : ids_in_turn()) nodes.push_back(member(id));
  if (!step_.each_node) nodes.resize(1);

  RandomStream random(hash_text("files", static_cast<std::uint64_t>(step_.variant)));
  if (random.chance({1, 4})) {
    for (const Member& node : nodes) TRY(crash(node));
  } else {
    TRY(stop(nodes));
  }
  if (makes(Mistake::clock_ahead)) return start_with_wrong_clock(nodes);

  std::vector<sim::DiskImage> untouched;
  for (const Member& node : nodes) {
    untouched.push_back(run_.world.back_up(node.machine->node()));
    // The operator tends to do the same on each node.
    edit_disk(node, random);
    start(site_, node);
  }
  TRY(pause(start_time));

  // A server that has refused its directory has promised nothing, so its files can be put back.
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i].machine->has_opened()) continue;
    nodes[i].machine->kill();
    TRY(pause(10ms));
    note("operator.files", "did not start, and got its files back", nodes[i].machine);
    run_.world.restore(nodes[i].machine->node(), untouched[i]);
    start(site_, nodes[i]);
  }
  return {};
}

void Operator::edit_disk(const Member& node, RandomStream random) {
  FileSources sources{copies_[node.id], {}, service_.data_directories()};
  for (const Member& other : site_.members) {
    if (other.id != node.id)
      sources.other_nodes.push_back(run_.world.back_up(other.machine->node()));
  }

  sim::DiskImage disk = run_.world.back_up(node.machine->node());
  for (std::int64_t edits = random.between(1, 3); edits > 0; --edits) {
    const std::optional<FileEdit> edit = make_file_mistake(step_.mistake, disk, sources, random);
    if (!edit) continue;
    // The weight keeps the mistake in a shortened chain of causes.
    run_.events.add({.kind = "operator.files",
                     .node = run_.world.name_of(node.machine->node()),
                     .text = "had its files changed: the operator " + edit->text,
                     .weight = Weight::alarming,
                     .role = RunEvent::Role::fault});
    ++mistakes_made_[step_.mistake];
    has_edited_files_ = true;
    if (!edit->only_adds) run_.leave_fault_model();
    if (!edit->foreign_name.empty()) erasures_.note_foreign(edit->foreign_name);
  }
  run_.world.restore(node.machine->node(), disk);
}

Result<> Operator::start_with_wrong_clock(const std::vector<Member>& nodes) {
  ++mistakes_made_[step_.mistake];
  for (const Member& node : nodes) {
    note("operator.clock", "started with a clock that was ten years ahead", node.machine);
    run_.world.step_wall_clock(node.machine->node(), wrong_clock_lead);
    start(site_, node);
  }
  TRY(pause(is_broker() ? wrong_clock_time : start_time));

  TRY(stop(nodes));
  for (const Member& node : nodes) {
    run_.world.step_wall_clock(node.machine->node(), -wrong_clock_lead);
    start(site_, node);
  }
  return {};
}

// With `down_for`, the step's node is down during the changes, and may learn of them only from a
// snapshot.
Result<> Operator::change_topics() {
  ledger_.allow_outage();
  keep_copies();
  const Member& absent = member(ids_in_turn().front());
  const bool can_be_absent = !absent.is_voter || ids_of(&Member::is_voter).size() > 1;
  const bool is_absent = step_.down_for > Duration{} && can_be_absent;
  RandomStream random(hash_text("topics", static_cast<std::uint64_t>(step_.variant)));
  if (is_absent) TRY(random.chance({1, 2}) ? crash(absent) : stop({absent}));
  if (is_absent) TRY(pause(step_.down_for));

  for (int i = 0; i < topic_changes; ++i) {
    note("operator.topics", service_.change_topics(*env_, site_, random));
    TRY(pause(500ms));
  }
  if (is_absent) start(site_, absent);
  return {};
}

}  // namespace faultline::harness::operations
