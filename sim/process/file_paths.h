// Names the files of a supervised program independently of where its directory is on this machine.
#pragma once

#include <string>

namespace faultline::sim::process {

/// Makes the absolute paths inside the working directory relative to it.
class FilePaths {
 public:
  explicit FilePaths(const std::string& directory);
  std::string operator()(const std::string& absolute) const;

 private:
  std::string directory_;  // It ends with a slash.
};

}  // namespace faultline::sim::process
