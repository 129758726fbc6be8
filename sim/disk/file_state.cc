#include "sim/disk/file_state.h"

#include "sim/disk/disk.h"

namespace faultline::sim {

std::optional<FileState> SimDisk::file_state(std::string_view path) const {
  const Inode* const file = names_->look_up(path, &Inode::entries);
  if (file == nullptr || file->is_directory) return std::nullopt;

  FileState state{.id = file->id,
                  .bytes = file->cache.size(),
                  .durable_bytes = file->cache.durable_prefix(),
                  .has_durable_length = file->cache.has_durable_size(),
                  .may_regrow = file->cache.may_regrow(),
                  .is_damaged = file->is_damaged,
                  .flipped_bytes = file->flipped_bytes};
  if (const Inode* const durable = names_->look_up(path, &Inode::durable))
    state.name = durable == file ? FileState::Name::durable : FileState::Name::replaced;
  return state;
}

std::optional<Slice> SimDisk::peek_durable(std::string_view path) const {
  const Inode* const file = names_->look_up(path, &Inode::durable);
  if (file == nullptr || file->is_directory) return std::nullopt;
  return file->cache.read_durable();
}

std::vector<std::string> SimDisk::unsynced_removals(std::string_view path) const {
  std::vector<std::string> names;
  const Inode* const directory = names_->look_up(path, &Inode::entries);
  if (directory == nullptr || !names_->has_pending_changes()) return names;
  for (const auto& [name, inode] : directory->durable) {
    if (!directory->entries.contains(name)) names.push_back(name);
  }
  return names;
}

}  // namespace faultline::sim
