// The temporary folder and the process group of real servers. Both go away however the command
// ends.
//
// A server is killed when its parent dies. A janitor process removes the folder once a pipe, the
// lifeline, has no writer left. The command, its workers and the servers all hold that pipe, so no
// server can still write a file by then.
#pragma once

#include <memory>

#include "base/result.h"
#include "harness/scenario/scenario.h"

namespace faultline::harness {

class SiteOwner {
 public:
  /// Errors: io_error, resource_exhausted.
  static Result<std::unique_ptr<SiteOwner>> open();
  /// Blocks until the servers, the janitor and the folder are gone. Requires: the processes that
  /// were forked since open() have ended.
  ~SiteOwner();
  SiteOwner(const SiteOwner&) = delete;
  SiteOwner& operator=(const SiteOwner&) = delete;

  const RealSite& site() const { return site_; }

 private:
  explicit SiteOwner(RealSite site) : site_(std::move(site)) {}

  const RealSite site_;
};

}  // namespace faultline::harness
