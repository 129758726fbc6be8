// What a simulated disk knows about its files, and no process can know. Monitors use it to check a
// server's claims of durability at once, without a power loss.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

namespace faultline::sim {

/// The kernel's background write-back may not be counted yet, so this is a lower bound.
struct FileState {
  enum class Name : std::uint8_t {
    durable,   // After any power loss, the path leads to this file.
    replaced,  // It may lead to the file that this one has replaced.
    missing,   // It may lead nowhere.
  };

  std::uint64_t id = 0;  // The inode number.
  std::uint64_t bytes = 0;
  std::uint64_t durable_bytes = 0;  // The length of the prefix that survives any power loss.
  bool has_durable_length = false;
  bool may_regrow = false;  // Whether a power loss can undo a truncation.
  Name name = Name::missing;
  bool is_damaged = false;  // Whether a fault has ever hit the file without an error.
  std::vector<std::uint64_t> flipped_bytes{};  // The positions that bit rot has changed.

  bool is_synced() const { return has_durable_length && durable_bytes == bytes; }
};

/// A step of the protocol "write, sync, rename, sync the directory".
struct DiskStep {
  enum class Kind : std::uint8_t {
    write,   // A process asks to write to the file `path`.
    rename,  // A process asks to give `path` the name `target`.
    named,   // It learns that this has succeeded. Without a `path`, it has created `target`.
    made_directory,  // A process learns that it has created the directory `path`.
    sync_dir,        // A process asks to sync the directory `path`.
  };

  Kind kind = Kind::write;
  std::string_view path;
  std::string_view target{};
};

using DiskStepListener = std::function<void(const DiskStep&)>;

}  // namespace faultline::sim
