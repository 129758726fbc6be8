// ProgramProbes watches one server for the `probes` of its program: printed lines, requests and
// operations on files. A probe gives a moment for a fault, the role "actor of NAME", states for a
// hunt, and steps for a causal chain.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/programs/program_spec.h"
#include "harness/run/run.h"

namespace re2 {
class RE2;
}

namespace faultline::harness {

class ProgramProbes {
 public:
  /// Requires: `program` outlives this object.
  ProgramProbes(Run& run, const ProgramSpec& program, std::string node);
  ~ProgramProbes();

  void take_line(std::string_view line);
  void take_request(Bytes bytes);
  void take_disk_step(const sim::DiskStep& step);
  /// Returns the name of the probe that the server has reached last, or an empty string.
  std::string_view last() const { return last_; }

  std::function<void(std::string_view probe)> on_reach = [](std::string_view) {};

 private:
  using Kind = std::string ProbeSpec::*;
  struct Watched {
    Probe probe;
    Kind kind;
    std::unique_ptr<re2::RE2> pattern;
  };

  const Watched* reach(Kind kind, std::string_view text);
  void add_step(const Watched* reached, const std::string& text, Weight weight);

  Run& run_;
  const std::string node_;
  std::vector<Watched> watched_;
  std::string_view last_;
};

}  // namespace faultline::harness
