#include "harness/app/stack_trace.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <sstream>

#include "harness/app/deployment.h"
#include "harness/app/explain/requests.h"
#include "harness/app/explain/thread_dump.h"
#include "harness/app/model/applications.h"
#include "harness/app/prepare.h"
#include "harness/app/records/text.h"
#include "harness/campaign/program_files.h"
#include "harness/campaign/worker_pool.h"

namespace faultline::harness {
namespace {

/// Returns whether the replay has sent the same request at that occurrence. The code that dumps the
/// threads takes some time to load, so the replay may have gone another way.
bool has_sent(const AppTrace& trace, const DecisiveRequest& request) {
  return std::ranges::any_of(requests_in(trace), [&](const LoggedRequest& one) {
    return one.kind != nullptr && one.kind->before.name == request.probe &&
           one.occurrence == request.occurrence && one.name == request.text;
  });
}

/// Returns "+" and the lines of the dump, or an empty string if the request was not sent.
std::string replay_with_dump(const DecisiveRequest& request, const Scenario& sampled,
                             std::uint64_t seed, bool releases) {
  ThreadDumper dumper(request, releases);
  RunSetting setting = prepare_applications(sampled)->setting();
  setting.dumper = &dumper;

  bool is_same_request = false;
  run_applications(sample(sampled, seed), setting, {}, [&](Run&, const RunEnd& end) {
    is_same_request = std::ranges::any_of(
        end.applications, [&](const TracedApp& one) { return has_sent(one.trace, request); });
  });
  if (!is_same_request || !dumper.has_held_request()) return {};
  return fmt::format("+{}", fmt::join(dumper.lines(), "\n"));
}

}  // namespace

reports::StackTrace take_stack_trace(const DecisiveRequest& request, const Scenario& sampled,
                                     std::uint64_t seed, unsigned jobs) {
  std::array<std::string, 2> texts;  // The second replay releases the request.
  run_in_workers(
      {0, 1}, jobs,
      [&](std::uint64_t index) { return replay_with_dump(request, sampled, seed, index == 1); },
      {.on_result = [&](std::uint64_t index, const std::string& text) { texts.at(index) = text; },
       .on_crash = [](std::uint64_t, const std::string&) {},
       .on_tick = [] {},
       .quiet = true});
  if (texts.front().empty())
    return {fmt::format("There is none, because the program did not repeat {} in the extra replay.",
                        request.text)};

  const std::vector<const Program*> programs = applications_of(sampled);
  const Program& program = **std::ranges::find_if(programs, [&](const Program* one) {
    return std::ranges::count(one->nodes(), request.node) > 0;
  });
  SourceFinder sources(program.directory);
  const FindSource find_source = [&](const std::string& file, std::uint32_t line) {
    constexpr std::size_t source_bytes_max = 200;
    auto found = sources.find(file, line);
    if (found) found->second = one_line(found->second, source_bytes_max);
    return found;
  };

  const auto dump_in = [&](const std::string& text) {
    std::vector<std::string> lines;
    std::istringstream stream(text.empty() ? text : text.substr(1));
    for (std::string line; std::getline(stream, line);) lines.push_back(line);
    return read_thread_dump(lines, find_source);
  };
  return waiting_stack(dump_in(texts[0]), dump_in(texts[1]), request.text);
}

}  // namespace faultline::harness
