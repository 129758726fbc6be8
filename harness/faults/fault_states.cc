// Computes the state of each disk, process and link from the lasting faults that are in force.
#include <algorithm>

#include "harness/faults/nemesis.h"

namespace faultline::harness {
namespace {

bool is_network(FaultKind kind) {
  return kind >= FaultKind::packet_loss && kind <= FaultKind::slow_network;
}

void lengthen(sim::Delay& delay, Duration by) {
  delay.min += by;
  if (delay.max != Duration::max()) delay.max += by;
}

void add_to_disk(sim::DiskOptions& disk, const FaultSpec& fault, std::uint64_t full_at) {
  const Ratio share = fault.share.value_or(Ratio{1, 1});
  switch (fault.kind) {
    case FaultKind::sync_error: disk.sync_error = disk.sync_dir_error = share; return;
    case FaultKind::write_error: disk.write_error = share; return;
    case FaultKind::read_error: disk.read_error = share; return;
    case FaultKind::metadata_error: disk.metadata_error = share; return;
    case FaultKind::latent_sector_error: disk.latent_error = share; return;
    case FaultKind::misdirected_write: disk.misdirected_write = share; return;
    case FaultKind::lost_write: disk.lost_write = share; return;
    case FaultKind::lying_flush: disk.lying_sync = share; return;
    case FaultKind::disk_full: disk.capacity_bytes = std::max<std::uint64_t>(full_at, 1); return;
    case FaultKind::slow_disk:
      lengthen(disk.read_time, fault.latency->low);
      lengthen(disk.write_time, fault.latency->low);
      lengthen(disk.sync_time, fault.latency->low);
      lengthen(disk.metadata_time, fault.latency->low);
      return;
    default: return;
  }
}

void add_to_link(sim::LinkOptions& link, const FaultSpec& fault) {
  const Ratio share = fault.share.value_or(Ratio{1, 1});
  switch (fault.kind) {
    case FaultKind::packet_loss: link.stall = share; return;
    case FaultKind::short_reads: link.short_read = link.short_write = share; return;
    case FaultKind::slow_reader: link.small_window = share; return;
    case FaultKind::refuse: link.refuse = share; return;
    case FaultKind::slow_network: lengthen(link.latency, fault.latency->low); return;
    default: return;
  }
}

}  // namespace

void Nemesis::apply_states(FaultKind kind) {
  if (is_network(kind)) return apply_links();
  for (const auto& [name, id] : nodes_) {
    apply_disk(id, name);
    apply_process(id, name);
  }
}

void Nemesis::apply_disk(sim::NodeId node, const std::string& name) {
  sim::DiskOptions disk = fault_free_disk_;
  disk.has_journal = world_.disk(node).has_journal;
  disk.write_back_after = world_.disk(node).write_back_after;
  const auto names_fail = [](const sim::DiskOptions& options) {
    return options.metadata_error.numerator != 0 || options.sync_dir_error.numerator != 0;
  };
  for_each_in_force([&](const FaultSpec& fault, const Active& active) {
    if (!affected(active, name)) return;
    const auto full_at = active.full_at.find(name);
    add_to_disk(disk, fault, full_at == active.full_at.end() ? 0 : full_at->second);
  });

  // A failed directory operation leaves the disk read-only. The disk becomes writable when the
  // fault ends, as if the file system were remounted.
  if (names_fail(world_.disk(node)) && !names_fail(disk) &&
      !any_in_force(FaultKind::read_only, name)) {
    world_.set_read_only(node, false);
  }
  world_.disk(node) = disk;
}

void Nemesis::apply_process(sim::NodeId node, const std::string& name) {
  Applied wanted;
  for_each_in_force([&](const FaultSpec& fault, const Active& active) {
    if (!affected(active, name)) return;
    if (fault.kind == FaultKind::slow_node)
      wanted.factor = std::max(wanted.factor, fault.factor->low);
    if (fault.kind == FaultKind::clock_drift) wanted.ppm = fault.ppm->low;
  });
  wanted.paused = any_in_force(FaultKind::pause, name);
  wanted.frozen = any_in_force(FaultKind::clock_freeze, name);
  wanted.read_only = any_in_force(FaultKind::read_only, name);

  Applied& is = applied_[name];
  if (wanted.paused != is.paused) {
    wanted.paused ? world_.pause(node) : world_.resume(node);
    deployment_.on_pause(name, wanted.paused);
  }
  if (wanted.frozen != is.frozen)
    wanted.frozen ? world_.freeze_clock(node) : world_.unfreeze_clock(node);
  if (wanted.read_only != is.read_only) world_.set_read_only(node, wanted.read_only);
  if (wanted.factor != is.factor) world_.slow(node, static_cast<std::uint32_t>(wanted.factor));
  if (wanted.ppm != is.ppm) world_.set_clock_drift(node, static_cast<std::int32_t>(wanted.ppm));
  is = wanted;
}

void Nemesis::apply_links() {
  for (const auto& [from, from_id] : nodes_) {
    for (const auto& [to, to_id] : nodes_) {
      if (from == to) continue;
      sim::LinkOptions link = fault_free_link_;
      for_each_in_force([&](const FaultSpec& fault, const Active& active) {
        if (concerns(fault, active, from, to)) add_to_link(link, fault);
      });
      world_.link(from_id, to_id) = link;
    }
  }
}

bool Nemesis::any_in_force(FaultKind kind, const std::string& node) const {
  bool any = false;
  for_each_in_force([&](const FaultSpec& fault, const Active& active) {
    any = any || (fault.kind == kind && affected(active, node));
  });
  return any;
}

bool Nemesis::concerns(const FaultSpec& fault, const Active& active, const std::string& from,
                       const std::string& to) const {
  if (!is_network(fault.kind)) return false;
  return (affected(active, from) && is_peer(fault, active, to)) ||
         (affected(active, to) && is_peer(fault, active, from));
}

}  // namespace faultline::harness
