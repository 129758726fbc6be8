// Decides whether a fault that has begun has affected anything. A partition of an idle link, or an
// error of a disk that no process uses, tests nothing.
//
// The evidence is what the simulator has recorded since the fault began. So a fault is asked at
// its end, before its changes are undone.
#include <algorithm>
#include <ranges>

#include "base/check.h"
#include "harness/faults/nemesis.h"

namespace faultline::harness {

std::optional<std::string> Nemesis::why_idle(const std::string& id) const {
  const auto fault = std::ranges::find(scenario_.faults, id, &FaultSpec::id);
  ENSURE(fault != scenario_.faults.end());
  const std::string_view why =
      missing_effect(static_cast<std::size_t>(fault - scenario_.faults.begin()));
  return why.empty() ? std::nullopt : std::optional(std::string(why));
}

std::vector<std::string> Nemesis::effective_faults() const {
  std::vector<std::string> ids;
  for (std::size_t index = 0; index < active_.size(); ++index) {
    if (active_[index].has_begun && missing_effect(index).empty())
      ids.push_back(scenario_.faults[index].id);
  }
  return ids;
}

// Returns a literal that says what the fault has not met, or an empty text if it has had an effect.
// The switch has no default, so that a new kind of fault must state its evidence.
std::string_view Nemesis::missing_effect(std::size_t index) const {
  const FaultSpec& fault = scenario_.faults[index];
  const Active& active = active_[index];
  ENSURE(active.has_begun);
  if (active.missed_at_end) return *active.missed_at_end;

  constexpr std::string_view no_operation = "it hit no operation of the disk";
  constexpr std::string_view no_packet = "it hit no packet";
  constexpr std::string_view no_connection = "it hit no connection";
  constexpr std::string_view no_process = "the node was down all the time";
  constexpr std::string_view no_change = "its size changes nothing";
  const auto unless = [](bool has_effect, std::string_view why) {
    return has_effect ? std::string_view() : why;
  };
  // A disk that becomes read-only is recorded as a metadata_error that lasts, which is no
  // operation.
  const auto on_disk = [&](sim::FaultKind kind) {
    return unless(has_caused(active,
                             [&](const sim::FaultEvent& hit) {
                               const bool is_state =
                                   kind == sim::FaultKind::metadata_error && hit.end != hit.start;
                               return hit.kind == kind && !is_state &&
                                      affected(active, world_.name_of(hit.node));
                             }),
                  no_operation);
  };
  const auto on_link = [&](sim::FaultKind kind, std::string_view why) {
    return unless(has_caused(active,
                             [&](const sim::FaultEvent& hit) {
                               return hit.kind == kind &&
                                      concerns(fault, active, world_.name_of(hit.node),
                                               world_.name_of(hit.peer));
                             }),
                  why);
  };
  const auto has_used_disk = [&](const std::string& node) {
    return world_.last_disk_operation(id_of(node)) >= active.began_at;
  };

  if (fault.latency && fault.latency->low == Duration{}) return no_change;
  switch (fault.kind) {
    case FaultKind::sync_error: return on_disk(sim::FaultKind::sync_error);
    case FaultKind::write_error: return on_disk(sim::FaultKind::write_error);
    case FaultKind::read_error: return on_disk(sim::FaultKind::read_error);
    case FaultKind::read_only:
    case FaultKind::metadata_error: return on_disk(sim::FaultKind::metadata_error);
    case FaultKind::latent_sector_error: return on_disk(sim::FaultKind::latent_error);
    case FaultKind::misdirected_write: return on_disk(sim::FaultKind::misdirected_write);
    case FaultKind::lost_write: return on_disk(sim::FaultKind::lost_write);
    case FaultKind::lying_flush: return on_disk(sim::FaultKind::lying_sync);
    case FaultKind::disk_full: return on_disk(sim::FaultKind::no_space);
    case FaultKind::slow_disk:
    case FaultKind::disk_stall:
      return unless(std::ranges::any_of(active.nodes, has_used_disk), no_operation);

    case FaultKind::partition:
    case FaultKind::one_way_partition:
    case FaultKind::split:
    case FaultKind::bridge:
    case FaultKind::clog:
    case FaultKind::swizzle:
    case FaultKind::hold_response: return unless(has_blocked_packet(active), no_packet);
    case FaultKind::packet_loss: return on_link(sim::FaultKind::stall, no_packet);
    case FaultKind::slow_reader: return on_link(sim::FaultKind::small_window, no_connection);
    case FaultKind::refuse: return on_link(sim::FaultKind::refuse, no_connection);
    case FaultKind::half_open: return on_link(sim::FaultKind::half_open, no_connection);
    case FaultKind::reset: return unless(active.has_broken_connection, no_connection);
    case FaultKind::short_reads:
      return unless(has_used_link(fault, active, &sim::LinkUse::short_transfer), no_packet);
    case FaultKind::slow_network:
      return unless(has_used_link(fault, active, &sim::LinkUse::packet), no_packet);

    case FaultKind::slow_node:
      return fault.factor->low == 1 ? no_change : unless(has_met_process(active), no_process);
    case FaultKind::directory_failure: return unless(has_met_process(active), no_process);
    case FaultKind::late_thread: return unless(active.has_delayed_thread, "it held no thread back");
    // A clock keeps its error, so a node that is down meets it after its restart.
    case FaultKind::clock_step: return unless(fault.by->low != Duration{}, no_change);
    case FaultKind::clock_drift: return unless(fault.ppm->low != 0, no_change);
    case FaultKind::pause:
    case FaultKind::clock_freeze: return unless(fault.lasts->low > Duration{}, no_change);

    // These begin only if they find their process, request, file or disk.
    case FaultKind::power_loss:
    case FaultKind::kill:
    case FaultKind::stop:
    case FaultKind::wipe:
    case FaultKind::rename_host:
    case FaultKind::directory_loss:
    case FaultKind::bit_rot:
    case FaultKind::hold_request:
    case FaultKind::truncate:
    case FaultKind::command:
    case FaultKind::offline_command:
    case FaultKind::start_empty:
    case FaultKind::reformat:
    case FaultKind::restore_backup:
    case FaultKind::copy_directory:
    case FaultKind::found_anew:
    case FaultKind::force_recovery:
    // Only the deployment sees a program's requests and lookups. It removes an idle fault from
    // RunResult::effective_faults.
    case FaultKind::lost_response:
    case FaultKind::late_response:
    case FaultKind::error_response:
    case FaultKind::half_sent_request:
    case FaultKind::throttle:
    case FaultKind::no_leader:
    case FaultKind::missing_topic:
    case FaultKind::missing_partition:
    case FaultKind::unresolved_names:
    case FaultKind::lasting_error:
    case FaultKind::refuse_record:
    case FaultKind::late_request:
    case FaultKind::bad_record:
    case FaultKind::repeat_record:
    case FaultKind::add_partition:
    case FaultKind::add_instance: break;
  }
  return {};
}

bool Nemesis::has_caused(const Active& active,
                         const std::function<bool(const sim::FaultEvent&)>& is_effect) const {
  for (const sim::FaultEvent& event : std::views::reverse(world_.faults().events())) {
    if (event.start < active.began_at) break;
    if (is_effect(event)) return true;
  }
  return false;
}

// A process that has started and ended in between was killed.
bool Nemesis::has_met_process(const Active& active) const {
  const auto runs = [this](const std::string& node) { return world_.is_running(id_of(node)); };
  return active.has_met_process || std::ranges::any_of(active.nodes, runs) ||
         has_caused(active, [&](const sim::FaultEvent& end) {
           return (end.kind == sim::FaultKind::kill || end.kind == sim::FaultKind::crash) &&
                  end.start > active.began_at && affected(active, world_.name_of(end.node));
         });
}

// A packet that an earlier fault has stopped counts too, because this one has kept it waiting.
bool Nemesis::has_blocked_packet(const Active& active) const {
  const auto any_link = [&](const auto& has_packet) {
    for (const Links& links : active.blocked) {
      for (const sim::NodeId from : links.from) {
        for (const sim::NodeId to : links.to) {
          if (from == to) continue;
          if (has_packet(from, to) || (links.has_way_back && has_packet(to, from))) return true;
        }
      }
    }
    return false;
  };
  const auto was_used = [&](sim::NodeId from, sim::NodeId to) {
    return world_.use_of(from, to).packet >= active.began_at;
  };
  const auto holds_back = [&](sim::NodeId from, sim::NodeId to) {
    return world_.holds_back(from, to);
  };
  return any_link(was_used) || any_link(holds_back);
}

bool Nemesis::has_used_link(const FaultSpec& fault, const Active& active,
                            Time sim::LinkUse::* use) const {
  for (const std::string& node : active.nodes) {
    for (const sim::NodeId peer : peers_of(fault, active, node)) {
      const Time last =
          std::max(world_.use_of(id_of(node), peer).*use, world_.use_of(peer, id_of(node)).*use);
      if (last >= active.began_at) return true;
    }
  }
  return false;
}

}  // namespace faultline::harness
