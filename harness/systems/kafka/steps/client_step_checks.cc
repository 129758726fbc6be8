// Reports the steps of clients that are wrong in any state of a run.
#include <fmt/format.h>

#include <algorithm>

#include "harness/systems/kafka/steps/client_step.h"
#include "harness/systems/kafka/steps/stepped_clients.h"

namespace faultline::harness {
namespace {

struct Ability {
  std::string_view needed;  // It continues "this step needs".
  bool is_given = false;
};

Ability ability_for(ClientOperation operation, const StepClient& client) {
  using enum ClientOperation;
  switch (operation) {
    case send: return {"a [[producer]]", client.producer != nullptr};
    case begin:
    case commit:
    case abort:
    case send_offsets:
      return {"a [[producer]] with transactional = true",
              client.producer != nullptr && client.producer->transactional};
    case poll:
      return {"a [[consumer]], or a member of a [[group]] or a [[share_group]]",
              client.producer == nullptr};
    case seek: return {"a [[consumer]]", client.consumer != nullptr};
    case join:
    case leave:
      return {"a member of a [[group]] or a [[share_group]]",
              client.group != nullptr || client.share_group != nullptr};
    case assignment:
    case commit_offsets: return {"a member of a [[group]]", client.group != nullptr};
    case subscribe:
      return {"a member of a [[group]] with 'changes'",
              client.group != nullptr && !client.group->changes.empty()};
    case acknowledge: return {"a member of a [[share_group]]", client.share_group != nullptr};
    case read:
    case fetch_offsets: break;
  }
  return {};
}

class ClientStepChecker {
 public:
  ClientStepChecker(const Scenario& scenario, const ClientStep& step, const std::string& path,
                    Problems& problems)
      : scenario_(scenario), step_(step), path_(path), problems_(problems) {}

  void run() {
    using enum ClientOperation;
    const ClientOperation operation = step_.operation;
    if (operation == fetch_offsets) return check_group();
    if (operation == read) return check_partition({});

    const std::optional<StepClient> client = check_client("client", step_.client, operation);
    if (operation == send_offsets) check_client("member", step_.member, commit_offsets);
    if (client && operation == subscribe) check_subscription(*client->group);
    if (client && operation == seek) check_partition(client->consumer->topics);
    if (client && operation == send) check_partition(client->producer->topics);
    if (operation == send && spec_.liveness.write_stall)
      problems_.add(path_,
                    "liveness.write_stall would count the pauses between steps: remove it, or "
                    "leave the sends to a [[producer]] with a rate");
  }

 private:
  void complain(std::string_view key, std::string message) {
    problems_.add(path_below(path_, key), std::move(message));
  }

  std::optional<StepClient> check_client(std::string_view key, const std::string& name,
                                         ClientOperation operation) {
    std::optional<StepClient> client = find_step_client(scenario_, name);
    if (!client) {
      complain(key, why_unknown(name));
    } else if (const Ability ability = ability_for(operation, *client); !ability.is_given) {
      complain(key, fmt::format("expected {}, got '{}'", ability.needed, name));
    } else if (client->has_own_rate) {
      complain(key, fmt::format("'{}' works at its own rate, so it takes no steps: remove 'every' "
                                "and 'rate' from its table",
                                name));
    } else {
      return client;
    }
    return std::nullopt;
  }

  std::string why_unknown(const std::string& name) const {
    if (std::ranges::count(spec_.pipelines, name, &Pipeline::name) > 0 ||
        std::ranges::count(spec_.admins, name, &Admin::name) > 0)
      return "a [[pipeline]] or an [[admin]] works by itself, and takes no steps";
    const std::vector<StepClient> clients = step_clients(scenario_);
    std::vector<std::string_view> known;
    for (const StepClient& one : clients) {
      if (one.table == name)
        return fmt::format("'{0}' has {1} nodes: name one, from '{0}-0' to '{0}-{2}'", name,
                           one.count, one.count - 1);
      known.push_back(one.count == 1 ? one.table : one.node);
    }
    return unknown_word("client", name, known);
  }

  // `of_client` are the topics of the client's table.
  void check_partition(const std::vector<std::string>& of_client) {
    const auto topic = std::ranges::find(spec_.topics, step_.topic, &Topic::name);
    if (topic == spec_.topics.end()) {
      std::vector<std::string_view> known;
      for (const Topic& one : spec_.topics) known.push_back(one.name);
      return complain("topic", unknown_word("topic", step_.topic, known));
    }

    if (!of_client.empty() && std::ranges::count(of_client, step_.topic) == 0)
      complain("topic",
               fmt::format("'{}' is not among the 'topics' of '{}'", step_.topic, step_.client));
    if (step_.partition >= topic->partitions.high)
      complain("partition", fmt::format("expected at most {}, the last partition of '{}'",
                                        topic->partitions.high - 1, step_.topic));
  }

  void check_subscription(const Group& group) {
    const std::vector<std::string> topics = topics_read_by(scenario_, group);
    const std::vector<std::string_view> known(topics.begin(), topics.end());
    for (const std::string& topic : step_.topics) {
      if (std::ranges::count(known, topic) == 0)
        complain("topics", unknown_word("topic of the group", topic, known));
    }
    if (step_.topics.empty() && !step_.regex)
      complain("topics", "expected at least one, or regex = true for a pattern that matches none");
    if (step_.regex && group.protocols != std::vector{GroupProtocol::consumer})
      complain("regex", "this needs a group with protocols = [\"consumer\"]");
  }

  void check_group() {
    std::vector<std::string_view> known;
    for (const Group& group : spec_.groups) known.push_back(group.name);
    for (const Pipeline& pipeline : spec_.pipelines) known.push_back(pipeline.name);
    if (std::ranges::count(known, step_.group) == 0)
      complain("group", unknown_word("[[group]] or [[pipeline]]", step_.group, known));
  }

  const Scenario& scenario_;
  const KafkaSpec& spec_ = spec_of(scenario_);
  const ClientStep& step_;
  const std::string& path_;
  Problems& problems_;
};

}  // namespace

void check_client_step(const Scenario& scenario, const Spec& arguments, const std::string& path,
                       Problems& problems) {
  ClientStepChecker(scenario, arguments.as<ClientStep>(), path, problems).run();
}

}  // namespace faultline::harness
