// FileProbes holds one process at the probes of its state files, and writes the FileTrace.
#pragma once

#include "app/protocols/interceptor.h"
#include "app/trace/expectation.h"
#include "app/trace/trace_view.h"
#include "sim/process/file_paths.h"
#include "sim/process/file_watcher.h"

namespace faultline::harness {

using sim::process::FilePaths;

class FileProbes final : public sim::process::FileWatcher {
 public:
  /// Requires: the arguments outlive this object.
  FileProbes(Interceptor& interceptor, const Expectation& expectation)
      : interceptor_(interceptor),
        expectation_(expectation),
        path_of_(expectation.program.directory) {}

  /// Returns whether there is anything to watch in such a run.
  static bool is_needed(const Expectation& expectation);

  bool holds(const sim::process::FileChange& change) override;
  Result<Duration> before(const sim::process::FileChange& change) override;
  Result<> after(bool has_succeeded) override;

 private:
  Time now() const { return interceptor_.run.world.now(); }
  std::vector<std::size_t> inputs_in(const sim::process::FileChange& change) const;
  void add_evidence(const sim::process::FileChange& change);

  Interceptor& interceptor_;
  ConnectionView seen_ = interceptor_.seen;
  const Expectation& expectation_;
  const FilePaths path_of_;

  FileCall* call_ = nullptr;  // The last one of this process.
};

}  // namespace faultline::harness
