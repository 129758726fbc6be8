// Operator faults simulate mistakes such as emptying, restoring or copying a data directory. The
// nemesis changes the disks. The deployment then runs the system's own commands on them, for
// example to format a directory.
#include <algorithm>

#include "harness/faults/nemesis.h"
#include "harness/scenario/sampling.h"

namespace faultline::harness {

bool Nemesis::begin_operator_fault(const FaultSpec& fault, const std::string& name,
                                   Active& active) {
  NodeNames others = topology_.servers;
  for (const NodeNames& of_program : topology_.nodes_of_programs) {
    if (std::ranges::count(of_program, name) > 0) others = of_program;
  }
  std::erase(others, name);

  switch (fault.kind) {
    case FaultKind::restore_backup: active.backups[name] = world_.back_up(id_of(name)); return true;
    case FaultKind::copy_directory: {
      const auto source = std::ranges::find_if(
          others, [&](const std::string& other) { return is_peer(fault, active, other); });
      if (source != others.end()) replace_directory(fault, name, world_.back_up(id_of(*source)));
      return source != others.end();
    }
    case FaultKind::found_anew: {
      std::vector<sim::NodeId> founders;
      for (const std::string& other : others) {
        replace_directory(fault, other, {});
        founders.push_back(id_of(other));
      }
      if (!founders.empty()) active.partitions.push_back(world_.partition({id_of(name)}, founders));
      return !founders.empty();
    }
    case FaultKind::force_recovery:
      stop_for_operator(fault, name);
      deployment_.on_fault(fault, name);
      return true;
    default: replace_directory(fault, name, {}); return true;
  }
}

void Nemesis::replace_directory(const FaultSpec& fault, const std::string& name,
                                const sim::DiskImage& image) {
  stop_for_operator(fault, name);
  world_.restore(id_of(name), image);
  deployment_.on_fault(fault, name);
}

bool Nemesis::truncate_file(const FaultSpec& fault, const std::string& name) {
  const auto is_candidate = [&](const sim::DiskImage::Entry& entry) {
    return entry.content && !entry.content->empty() &&
           entry.path.find(fault.path) != std::string::npos;
  };
  if (std::ranges::none_of(world_.back_up(id_of(name)).entries, is_candidate)) return false;

  // The kill comes first, because a write that is under way may still land.
  if (world_.is_running(id_of(name))) end_process(fault, name);
  sim::DiskImage image = world_.back_up(id_of(name));
  std::vector<Slice*> files;
  for (sim::DiskImage::Entry& entry : image.entries) {
    if (is_candidate(entry)) files.push_back(&*entry.content);
  }
  if (!files.empty()) {
    Slice& file = *files[fault_source(seed_, fault.id).stream("file").below(files.size())];
    const std::size_t lost = std::min(file.size(), static_cast<std::size_t>(fault.count->low));
    file = Slice::copy_of(file.bytes().first(file.size() - lost));
  }
  world_.restore(id_of(name), image);
  deployment_.on_fault(fault, name);
  return true;
}

// If the server is not running, its restart is already scheduled.
void Nemesis::stop_for_operator(const FaultSpec& fault, const std::string& name) {
  if (world_.is_running(id_of(name))) end_process(fault, name);
  if (!topology_.has_server_programs)
    operator_erred_at_ = std::min(operator_erred_at_, world_.now());
}

}  // namespace faultline::harness
