#include "harness/systems/operations/file_mistakes.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "broker/replica/folders/log_folders.h"

namespace faultline::harness::operations {
namespace {

using sim::DiskImage;

// How people and their tools name a copy. Several patterns resemble the names that the servers use.
// None gives exactly such a name, because a server may take `log.tmp` for its own draft.
constexpr std::array copy_names{"{}.bak",     "{}-20270101",    "saved-{}",   "{}.old.tmp",
                                "{}.old.log", "{}.old.deleted", "deleted~{}", "{}.old.damaged"};

bool is_within(std::string_view path, std::string_view folder) {
  return path == folder || (path.starts_with(folder) && path[folder.size()] == '/');
}

bool has_path(const DiskImage& disk, std::string_view path) {
  return std::ranges::count(disk.entries, path, &DiskImage::Entry::path) > 0;
}

std::string last_name(const std::string& path) { return path.substr(path.rfind('/') + 1); }

std::string joined(std::string_view folder, const std::string& name) {
  return folder.empty() ? name : fmt::format("{}/{}", folder, name);
}

/// Descends from `folder` and stops at random, so that a folder is as likely as all of its files.
std::optional<std::string> choose_path(const DiskImage& disk, RandomStream& random,
                                       const std::string& folder = {}) {
  std::vector<std::string> children;
  for (const DiskImage::Entry& entry : disk.entries) {
    if (parent_path(entry.path) == folder) children.push_back(entry.path);
  }
  if (children.empty()) return std::nullopt;
  const std::string child = children[random.below(children.size())];
  return random.chance({1, 2}) ? child : choose_path(disk, random, child).value_or(child);
}

void remove_path(DiskImage& disk, const std::string& path) {
  std::erase_if(disk.entries, [&](const auto& entry) { return is_within(entry.path, path); });
}

/// Works like `rm -r to; mkdir -p $(dirname to); cp -a from to`.
void copy_path(const DiskImage source, const std::string& from, DiskImage& disk,
               const std::string& to) {
  remove_path(disk, to);
  for (std::size_t end = to.find('/'); end != std::string::npos; end = to.find('/', end + 1)) {
    const std::string parent = to.substr(0, end);
    std::erase_if(disk.entries,
                  [&](const auto& entry) { return entry.path == parent && entry.content; });
    if (!has_path(disk, parent)) disk.entries.push_back({parent, std::nullopt});
  }
  for (const DiskImage::Entry& entry : source.entries) {
    if (is_within(entry.path, from))
      disk.entries.push_back({to + entry.path.substr(from.size()), entry.content});
  }
}

std::string name_of_copy(const std::string& path, RandomStream& random) {
  return fmt::format(fmt::runtime(copy_names[random.below(copy_names.size())]), last_name(path));
}

std::optional<FileEdit> take_from(const std::vector<DiskImage>& disks, std::string_view what,
                                  DiskImage& disk, RandomStream& random) {
  if (disks.empty()) return std::nullopt;
  const DiskImage& source = disks[random.below(disks.size())];
  const std::optional<std::string> path = choose_path(source, random);
  if (!path) return std::nullopt;
  const bool is_disk_new = random.chance({1, 4});
  if (is_disk_new) disk = {};
  copy_path(source, *path, disk, *path);
  return FileEdit{
      fmt::format("took {} from {}{}", *path, what, is_disk_new ? ", onto an empty disk" : "")};
}

std::optional<FileEdit> copy_under_other_name(DiskImage& disk, RandomStream& random) {
  const std::optional<std::string> path = choose_path(disk, random);
  if (!path) return std::nullopt;
  const std::string name = name_of_copy(*path, random);
  const std::string copy = joined(parent_path(*path), name);
  if (has_path(disk, copy)) return std::nullopt;
  copy_path(disk, *path, disk, copy);
  // A broker may take such a copy for a log and open it. The rule about records covers it.
  const bool is_log =
      parse_partition_directory(name) && has_path(disk, copy + "/partition.metadata");
  return FileEdit{fmt::format("copied {} to {}", *path, copy), true, is_log ? "" : name};
}

std::optional<FileEdit> copy_to_other_directory(DiskImage& disk, const FileSources& sources,
                                                RandomStream& random) {
  std::vector<std::string> directories = sources.data_directories;
  if (directories.size() < 2) return std::nullopt;
  random.shuffle(std::span(directories));
  const std::optional<std::string> path = choose_path(disk, random, directories[0]);
  if (!path || is_within(*path, directories[1])) return std::nullopt;

  const std::string below =
      directories[0].empty() ? *path : path->substr(directories[0].size() + 1);
  const std::string copy = joined(directories[1], below);
  const bool replaces = has_path(disk, copy);
  copy_path(disk, *path, disk, copy);
  return FileEdit{fmt::format("copied {} to {}", *path, copy), !replaces};
}

/// Adds a file beside a path that is or was on any node, or into a folder of that path's name.
std::optional<FileEdit> add_foreign_file(DiskImage& disk, const FileSources& sources,
                                         RandomStream& random) {
  std::vector<const DiskImage*> known{&disk};
  for (const DiskImage& copy : sources.earlier_copies) known.push_back(&copy);
  for (const DiskImage& other : sources.other_nodes) known.push_back(&other);
  const DiskImage& model = *known[random.below(known.size())];
  const std::optional<std::string> path = choose_path(model, random);
  if (!path) return std::nullopt;

  const bool is_folder = !std::ranges::find(model.entries, *path, &DiskImage::Entry::path)->content;
  const std::string name = name_of_copy("notes", random);
  const std::string top = joined(is_folder ? std::string_view(*path) : parent_path(*path), name);
  if (has_path(disk, top)) return std::nullopt;
  const std::string file = random.chance({1, 2}) ? top : top + "/readme";
  copy_path({{{"file", Slice::copy_of("Do not delete.")}}}, "file", disk, file);
  return FileEdit{"created " + file, true, name};
}

}  // namespace

std::optional<FileEdit> make_file_mistake(Mistake mistake, DiskImage& disk,
                                          const FileSources& sources, RandomStream& random) {
  switch (mistake) {
    case Mistake::removed_path: {
      const std::optional<std::string> path = choose_path(disk, random);
      if (!path) return std::nullopt;
      remove_path(disk, *path);
      return FileEdit{"removed " + *path};
    }
    case Mistake::restored_path:
      return take_from(sources.earlier_copies, "an earlier copy", disk, random);
    case Mistake::path_of_other_node:
      return take_from(sources.other_nodes, "another node", disk, random);
    case Mistake::copied_path: return copy_under_other_name(disk, random);
    case Mistake::copy_in_other_directory: return copy_to_other_directory(disk, sources, random);
    case Mistake::foreign_file: return add_foreign_file(disk, sources, random);
    default: return std::nullopt;
  }
}

}  // namespace faultline::harness::operations
