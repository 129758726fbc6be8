#include "harness/systems/kafka/workloads/listed_requests.h"

#include <fmt/format.h>

#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

protocol::ApiKey first_request_of(GroupProtocol protocol) {
  return protocol == GroupProtocol::consumer ? protocol::ApiKey::consumer_group_heartbeat
                                             : protocol::ApiKey::join_group;
}

}  // namespace

std::vector<GroupProtocol> listed_protocols(const WorkloadState& state, const Members& members) {
  std::vector<GroupProtocol> listed = members.protocols;
  std::erase_if(listed, [&](GroupProtocol one) { return !state.lists(first_request_of(one)); });
  return listed;
}

std::string unlisted_request_of_clients(const RunState& state) {
  using enum protocol::ApiKey;
  std::string refusal;
  const auto need = [&](const std::string& client,
                        std::initializer_list<protocol::ApiKey> requests) {
    for (const protocol::ApiKey request : requests) {
      if (refusal.empty() && !state.lists(request))
        refusal =
            fmt::format("the brokers do not offer {}, which {} needs", to_string(request), client);
    }
  };
  const auto need_group = [&](const std::string& client, const Members& members) {
    need(client, {find_coordinator, offset_commit, offset_fetch});
    if (listed_protocols(state, members).empty())
      need(client, {first_request_of(members.protocols.front())});
  };

  need("every scenario", {produce, fetch, list_offsets});
  for (const Producer& producer : state.spec.producers) {
    if (is_idempotent(producer))
      need("the idempotent producer " + producer.name, {init_producer_id});
    if (producer.transactional)
      need("the transactional producer " + producer.name, {find_coordinator, end_txn});
  }
  for (const Group& group : state.spec.groups) need_group("the group " + group.name, group);
  for (const Pipeline& pipeline : state.spec.pipelines) {
    need_group("the pipeline " + pipeline.name, pipeline);
    need("the pipeline " + pipeline.name, {init_producer_id, txn_offset_commit, end_txn});
  }
  for (const ShareGroup& group : state.spec.share_groups)
    need("the share group " + group.name, {share_group_heartbeat, share_fetch, share_acknowledge});
  return refusal;
}

}  // namespace faultline::harness
