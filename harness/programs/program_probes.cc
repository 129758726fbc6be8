#include "harness/programs/program_probes.h"

#include <re2/re2.h>

namespace faultline::harness {

ProgramProbes::ProgramProbes(Run& run, const ProgramSpec& program, std::string node)
    : run_(run), node_(std::move(node)) {
  for (const auto& [name, probe] : program.probes) {
    for (const Kind kind : {&ProbeSpec::line, &ProbeSpec::request, &ProbeSpec::creates,
                            &ProbeSpec::renames, &ProbeSpec::writes}) {
      if (!(probe.*kind).empty())
        watched_.push_back({{name, ""}, kind, std::make_unique<RE2>(probe.*kind, RE2::Latin1)});
    }
  }
}

ProgramProbes::~ProgramProbes() = default;

/// Returns: the last probe that matches, or nullptr.
const ProgramProbes::Watched* ProgramProbes::reach(Kind kind, std::string_view text) {
  const Watched* reached = nullptr;
  for (const Watched& one : watched_) {
    if (one.kind != kind || text.empty() ||
        !RE2::PartialMatch(re2::StringPiece(text.data(), text.size()), *one.pattern))
      continue;
    run_.reach(one.probe, node_);
    on_reach(one.probe.name);
    last_ = one.probe.name;
    reached = &one;
  }
  return reached;
}

void ProgramProbes::add_step(const Watched* reached, const std::string& text, Weight weight) {
  if (reached == nullptr) return;
  const std::string name(reached->probe.name);
  run_.events.add({"probe." + name, node_, "reached '" + name + "': " + text, {}, weight});
}

void ProgramProbes::take_line(std::string_view line) {
  constexpr std::size_t shown_bytes = 160;
  add_step(reach(&ProbeSpec::line, line), std::string(line.substr(0, shown_bytes)),
           Weight::notable);
}

void ProgramProbes::take_request(Bytes bytes) {
  const Targeting& targeting = run_.scenario.system->targeting();
  const std::string_view name = targeting.request_in(bytes);
  add_step(reach(&ProbeSpec::request, name.empty() ? as_text(bytes) : name),
           "it was sent " + std::string(name.empty() ? "such a request" : name), Weight::routine);
}

void ProgramProbes::take_disk_step(const sim::DiskStep& step) {
  using enum sim::DiskStep::Kind;
  const std::string path(step.path);
  const std::string target(step.target);
  if (step.kind == write) {
    add_step(reach(&ProbeSpec::writes, path), "it writes to " + path, Weight::routine);
  } else if (step.kind == rename) {
    const Watched* reached = reach(&ProbeSpec::renames, path);
    add_step(reached != nullptr ? reached : reach(&ProbeSpec::renames, target),
             "it renames " + path + " to " + target, Weight::routine);
  } else if (step.kind == made_directory || (step.kind == named && path.empty())) {
    add_step(reach(&ProbeSpec::creates, path + target), "it has created " + path + target,
             Weight::routine);
  }
}

}  // namespace faultline::harness
