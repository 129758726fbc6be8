#include <memory>

#include "broker/coordinator/group/group_machine.h"
#include "broker/coordinator/group_coordinator.h"
#include "broker/metadata/topic_name.h"

namespace faultline::coordinator {
namespace {

constexpr TracePoint group_rebalanced{"group.rebalanced", TraceLevel::info};
constexpr TracePoint group_member_expelled{"group.member_expelled", TraceLevel::info};
constexpr TracePoint group_migrated{"group.migrated", TraceLevel::info};
constexpr TracePoint group_over_budget{"group.out_of_room", TraceLevel::warning};
constexpr TracePoint group_too_large{"group.too_large", TraceLevel::warning};

void trace_note(Trace& trace, const group::Note& note) {
  switch (note.kind) {
    case group::Note::rebalanced:
      return trace.emit(group_rebalanced, {{"group", note.group_id}, {"generation", note.number}, {"assignor", note.text}});
    case group::Note::expelled:
      return trace.emit(group_member_expelled, {{"group", note.group_id}, {"generation", note.number}, {"member", note.text}});
    case group::Note::migrated:
      return trace.emit(group_migrated, {{"group", note.group_id}, {"generation", note.number}, {"to", note.text}});
    case group::Note::over_budget:
      return trace.emit(group_over_budget, {{"group", note.group_id}, {"wanted_bytes", note.number}});
    case group::Note::too_large:
      return trace.emit(group_too_large, {{"group", note.group_id}, {"what", note.text}, {"wanted_bytes", note.number}});
  }
}

}  // namespace

GroupCoordinator::GroupCoordinator(const CoordinatorHost& host, const BrokerConfig& config)
    : memory_{static_cast<std::size_t>(config.group_coordinator_max_bytes)},
      shards_(host, {.topic = metadata::offsets_topic,
                     .make_machine = [this, &config] { return std::make_unique<group::GroupMachine>(config, memory_); },
                     .stepped =
                         [&trace = host.env.trace](Shard& shard) {
                           for (const group::Note& note : shard.machine<group::GroupMachine>().take_notes())
                             trace_note(trace, note);
                         }}) {}

}  // namespace faultline::coordinator
