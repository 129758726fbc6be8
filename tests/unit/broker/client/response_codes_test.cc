// Tests that a client's observer is told of each error code in a response, and of its place.
#include "broker/client/response_codes.h"

#include <string>
#include <vector>

#include "broker/client/coordinator.h"
#include "broker/protocol/messages/share_fetch.h"
#include "catch2.h"
#include "simulated.h"

using namespace faultline;
using namespace faultline::client;
using protocol::ErrorCode;

namespace {

using Reports = std::vector<std::string>;

auto reporter_to(Reports& reports) {
  return [&reports](const ObservedCall& call) {
    if (!call.code) return;
    std::string text = call.is_additional ? "also " : "";
    if (call.field == ErrorField::session) text += "session ";
    if (call.field == ErrorField::acknowledgement) text += "acknowledgement ";
    reports.push_back(text + std::string(to_string(*call.code)));
  };
}

template <class Response>
Reports reports_of_read(const Response& response) {
  Reports reports;
  report_read_errors(response, reporter_to(reports));
  return reports;
}

template <class Request, class ErrorOf = TopLevelError>
Reports reports_of_coordinator(const ResponseTo<Request>& response, ErrorOf error_of = {}) {
  Simulated simulated;
  simulated.cluster.respond<protocol::FindCoordinatorRequest>([&](std::int32_t, const auto&) {
    protocol::FindCoordinatorResponse found;
    auto& coordinator = found.coordinators.emplace_back();
    coordinator.node_id = 1;
    coordinator.host = simulated.cluster.brokers.at(1).host;
    coordinator.port = simulated.cluster.brokers.at(1).port;
    return found;
  });
  simulated.cluster.respond<Request>([&](std::int32_t, const Request&) { return response; });

  Reports reports;
  simulated.run([&](Env& env) {
    ClusterConfig config = simulated.cluster_config();
    config.observer = reporter_to(reports);
    Cluster cluster(env, config, "test");
    Coordinator coordinator(cluster, CoordinatorKind::group, "readers");
    std::ignore = coordinator.call(Request{}, {}, error_of);
  });
  return reports;
}

template <class Topics>
void add_partitions(Topics& topics, const std::vector<ErrorCode>& codes) {
  for (const ErrorCode code : codes)
    topics.emplace_back().partitions.emplace_back().error_code = code;
}

}  // namespace

TEST_CASE("response codes: the error of a whole fetch hides those of its partitions") {
  protocol::FetchResponse response;
  add_partitions(response.responses, {ErrorCode::none, ErrorCode::corrupt_message});
  CHECK(reports_of_read(response) == Reports{"CORRUPT_MESSAGE"});
  response.error_code = ErrorCode::invalid_request;
  CHECK(reports_of_read(response) == Reports{"session INVALID_REQUEST"});
}

TEST_CASE("response codes: both requests of a share session report their acknowledgements") {
  protocol::ShareFetchResponse fetched;
  add_partitions(fetched.responses, {ErrorCode::none});
  CHECK(reports_of_read(fetched).empty());
  auto& partition = fetched.responses.front().partitions.front();
  partition.error_code = ErrorCode::corrupt_message;
  partition.acknowledge_error_code = ErrorCode::invalid_request;
  CHECK(reports_of_read(fetched) == Reports{"CORRUPT_MESSAGE", "acknowledgement INVALID_REQUEST"});

  protocol::ShareAcknowledgeResponse acknowledged;
  add_partitions(acknowledged.responses, {ErrorCode::none, ErrorCode::invalid_request});
  CHECK(reports_of_read(acknowledged) == Reports{"acknowledgement INVALID_REQUEST"});
}

TEST_CASE("response codes: a coordinator's first error hides no other") {
  const std::vector codes{ErrorCode::not_coordinator, ErrorCode::none, ErrorCode::invalid_request};
  const Reports both{"also INVALID_REQUEST", "NOT_COORDINATOR"};

  protocol::OffsetCommitResponse committed;
  add_partitions(committed.topics, codes);
  CHECK(reports_of_coordinator<protocol::OffsetCommitRequest>(committed, FirstPartitionError()) ==
        both);

  protocol::OffsetFetchResponse fetched;
  add_partitions(fetched.groups.emplace_back().topics, codes);
  const auto first = [](const auto& said) { return FirstPartitionError()(said.groups.front()); };
  CHECK(reports_of_coordinator<protocol::OffsetFetchRequest>(fetched, first) == both);
}

TEST_CASE("response codes: a LeaveGroup that succeeds reports the error of its member") {
  protocol::LeaveGroupResponse left;
  auto& member = left.members.emplace_back();
  CHECK(reports_of_coordinator<protocol::LeaveGroupRequest>(left) == Reports{"NONE"});
  member.error_code = ErrorCode::invalid_request;
  CHECK(reports_of_coordinator<protocol::LeaveGroupRequest>(left) ==
        Reports{"also INVALID_REQUEST", "NONE"});
}
