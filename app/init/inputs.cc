#include "app/init/inputs.h"

#include <algorithm>

#include "app/init/sample_search.h"
#include "app/init/task_queues.h"

namespace faultline::harness {
namespace {

/// Sends one request to each of the channels.
Result<std::vector<ObservedResponse>> ask(const std::vector<DraftLine>& channels,
                                          const std::string& what, WatchedRuns& runs) {
  return TRY(runs.run(1, what,
                      [&](Draft& draft) {
                        draft.lists["reads"] = channels;
                        draft.texts.erase("input_template");
                        draft.texts.erase("enqueue");
                        draft.checks.clear();
                      }))
      .responses;
}

}  // namespace

std::vector<InputCandidate> message_inputs(const Observation& idle, const Draft& draft,
                                           std::span<const ProjectText> texts) {
  std::vector<InputCandidate> inputs = task_inputs(idle, draft, texts);
  if (!inputs.empty()) return inputs;
  for (const std::string& channel : idle.inputs) {
    InputCandidate& input = inputs.emplace_back(channel);
    for (const ProjectText& file : texts)
      std::ranges::move(messages_in_async_api(file, channel), std::back_inserter(input.samples));
  }
  // A channel for retries usually has the longer name, so it is tried later.
  std::ranges::sort(inputs, {}, [](const InputCandidate& one) {
    return std::pair(one.channel.size(), one.channel);
  });
  return inputs;
}

Result<std::vector<InputCandidate>> routes_at(const std::string& origin,
                                              std::span<const ProjectText> texts,
                                              WatchedRuns& runs) {
  // The first response shows what the program says of a route that it does not have.
  std::vector<DraftLine> probes{{origin + "/no-such-route"}};
  for (const char* path : served_documents) probes.push_back({"GET " + origin + path});
  std::vector<InputCandidate> described;
  for (const ProjectText& file : texts)
    std::ranges::move(routes_in_open_api(file, origin), std::back_inserter(described));
  for (const std::string& path : guess_routes(texts)) {
    if (std::ranges::count(described, origin + path, &InputCandidate::channel) == 0)
      described.push_back({origin + path});
  }
  for (const InputCandidate& route : described) probes.push_back({route.channel});

  const std::vector<ObservedResponse> responses =
      TRY(ask(probes, "asking for the routes of " + origin, runs));
  std::vector<InputCandidate> routes;
  for (std::size_t index = 1; index < std::min(responses.size(), probes.size()); ++index) {
    const ObservedResponse& response = responses[index];
    if (index <= std::size(served_documents)) {
      routes = routes_in_open_api({response.request, response.body}, origin);
      if (!routes.empty()) break;
    } else if (response.status != 404 && response.status != 405 && response.status != 501 &&
               (response.status != 0 || responses.front().status != 0)) {
      routes.push_back(described[index - 1 - std::size(served_documents)]);
    }
  }
  return routes;
}

}  // namespace faultline::harness
