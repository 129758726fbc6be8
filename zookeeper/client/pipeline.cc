#include "zookeeper/client/pipeline.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <vector>

#include "runtime/sync.h"

namespace faultline::zookeeper {
namespace {

// Apache ZooKeeper throttles all of its clients at 1,000 requests (globalOutstandingLimit).
constexpr std::size_t pipelined_max = 500;

struct PipelinedResponses {
  std::vector<Response> received;
  Condition grown;
};

}  // namespace

Result<> call_for_each(Client& client, const Clock& clock, Duration timeout, OpCode code,
                       std::span<const std::string> paths, const ResponseHandler& handle) {
  while (!paths.empty()) {
    const auto round = paths.first(std::min(paths.size(), pipelined_max));
    paths = paths.subspan(round.size());

    // The callbacks share the responses, because they outlive a call that has failed.
    const auto responses = std::make_shared<PipelinedResponses>();
    for (const std::string& path : round) {
      client.submit({.operation = {.code = code, .path = path}}, [responses](const Response& came) {
        responses->received.push_back(came);
        responses->grown.notify_all();
      });
    }

    for (std::size_t i = 0; i < round.size(); ++i) {
      const bool has_come = responses->grown
                                .wait_until([&] { return responses->received.size() > i; },
                                            after(clock.now(), timeout))
                                .has_value();
      const Response response =
          has_come ? responses->received[i]
                   : Response{{.code = code, .error = ErrorCode::connection_loss}, -1};
      TRY(handle({.code = code, .path = round[i]}, response));
    }
  }
  return {};
}

}  // namespace faultline::zookeeper
