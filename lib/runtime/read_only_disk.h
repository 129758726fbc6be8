// ReadOnlyDisk refuses every change with read_only. A command that only lists or inspects works on
// it, so that no code which it shares with a server can change the directory.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "runtime/env.h"

namespace faultline {

class ReadOnlyDisk final : public Disk {
 public:
  /// `disk` outlives this object.
  explicit ReadOnlyDisk(Disk& disk) : disk_(disk) {}

  /// Returns `env` with this disk in place of its own.
  Env in(const Env& env) {
    return {env.clock, env.network, *this,       env.random, env.tasks,
            env.trace, env.buggify, env.secrets, env.jobs};
  }

  Result<std::unique_ptr<File>> open(std::string_view path, OpenMode mode, Time deadline) override {
    if (mode != OpenMode::read) return refusal(path);
    return disk_.open(path, mode, deadline);
  }
  Result<> rename(std::string_view from, std::string_view, Time) override { return refusal(from); }
  Result<> remove(std::string_view path, Time) override { return refusal(path); }
  Result<> create_directory(std::string_view path, Time) override { return refusal(path); }
  Result<> remove_directory(std::string_view path, Time) override { return refusal(path); }
  Result<std::vector<DirectoryEntry>> list(std::string_view path, Time deadline) override {
    return disk_.list(path, deadline);
  }
  Result<> sync_dir(std::string_view, Time) override { return {}; }
  Result<DiskSpace> space(Time deadline) override { return disk_.space(deadline); }
  Result<std::unique_ptr<DirectoryLock>> lock() override { return disk_.lock(); }

 private:
  static Error refusal(std::string_view path) { return {Errc::read_only, std::string(path)}; }

  Disk& disk_;
};

}  // namespace faultline
