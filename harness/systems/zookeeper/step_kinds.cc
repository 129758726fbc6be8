#include "harness/systems/zookeeper/step_kinds.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "harness/systems/zookeeper/spec.h"
#include "zookeeper/protocol/path.h"

namespace faultline::harness::zk {
namespace {

using Verb = ClientStep::Verb;

// The other workloads expect that only they change their znodes. None of those begins like this.
constexpr std::string_view paths_of_steps = "/steps";
// With its path, the request stays below the 1 MiB at which a server closes the connection.
constexpr std::size_t step_text_bytes_max = 500'000;

void check_step_client(const ZooKeeperSpec& spec, const ClientStep& step, const std::string& path,
                       Problems& problems) {
  const std::vector<ClientSpec> clients = single_clients(spec);
  const auto client = std::ranges::find(clients, step.client, &ClientSpec::name);
  if (client == clients.end()) {
    std::vector<std::string_view> names;
    for (const ClientSpec& one : clients) names.emplace_back(one.name);
    problems.add(path, unknown_word("client", step.client, names));
  } else if (client->workload != WorkloadKind::steps) {
    problems.add(path, fmt::format(R"({} has the workload '{}'; name one with workload = "steps")",
                                   step.client, name_of(client->workload)));
  }
}

std::string problem_with_znode(const ZooKeeperSpec& spec, const ClientStep& step) {
  if (step.path.size() > step_text_bytes_max)
    return fmt::format("expected at most {} bytes", step_text_bytes_max);
  if (!zookeeper::is_valid_path(step.sequential ? step.path + "0" : step.path))
    return R"(expected a path such as "/a/b", without an empty, "." or ".." part)";
  if (step.path == zookeeper::system_path ||
      step.path.starts_with(std::string(zookeeper::system_path) + "/"))
    return "the servers own /zookeeper; choose another path";
  if (step.is_read() || step.verb == Verb::sync) return {};

  if (step.path == zookeeper::root_path && !step.sequential)
    return R"(expected a path below the root, such as "/a")";
  const bool has_others = std::ranges::any_of(
      spec.clients, [](const ClientSpec& one) { return one.workload != WorkloadKind::steps; });
  if (has_others && !step.path.starts_with(paths_of_steps))
    return fmt::format("beside other workloads, a step changes only paths that begin with {}",
                       paths_of_steps);
  return {};
}

void check_client_step(const Scenario& scenario, const Spec& arguments, const std::string& path,
                       Problems& problems) {
  if (!problems.was_read("client")) return;
  const ZooKeeperSpec& spec = zookeeper_spec_of(scenario);
  const auto& step = arguments.as<ClientStep>();
  check_step_client(spec, step, path_below(path, "client"), problems);
  if (step.verb == Verb::close_session) return;

  if (const std::string problem = problem_with_znode(spec, step); !problem.empty())
    problems.add(path_below(path, "path"), problem);
  if (step.data && step.data->size() > step_text_bytes_max)
    problems.add(path_below(path, "data"),
                 fmt::format("expected at most {} bytes", step_text_bytes_max));
  if (step.wait && *step.wait >= step.timeout)
    problems.add(path_below(path, "wait"), "expected less than 'timeout'; raise that");
}

template <Verb verb>
constexpr StepKind client_step_kind(std::string_view name, std::string_view meaning) {
  return {name, meaning, [] { return Spec(ClientStep{.verb = verb}); }, check_client_step};
}

constexpr std::array kinds_of_client_steps{
    client_step_kind<Verb::create>("create", "creates a znode, and returns its `path`"),
    client_step_kind<Verb::get>("get", "returns a znode's `data` and `version`"),
    client_step_kind<Verb::set>("set", "replaces a znode's data, and returns its new `version`"),
    client_step_kind<Verb::remove>("delete", "deletes a znode that has no children"),
    client_step_kind<Verb::children>("children", "returns the sorted names of its `children`"),
    client_step_kind<Verb::exists>("exists", "returns `exists`, and then also the `version`"),
    client_step_kind<Verb::sync>("sync", "waits until the client's server has all earlier writes"),
    client_step_kind<Verb::close_session>(
        "close_session", "ends the session, with its ephemeral znodes and locks. A new one begins"),
    client_step_kind<Verb::lock>(
        "lock",
        "takes the lock `path`, whose znode it creates if needed, and returns a fencing `token`. "
        "It fails, with the queue as before, if another client holds the lock for all of `wait`"),
    client_step_kind<Verb::unlock>("unlock", "releases the lock `path`, or leaves its queue"),
};

}  // namespace

void describe(Fields& fields, ClientStep& step) {
  const auto is = [&](auto... verbs) { return ((step.verb == verbs) || ...); };
  fields.add("client", step.client, required);
  if (!is(Verb::close_session)) fields.add("path", step.path, required);
  if (is(Verb::create, Verb::set)) fields.add("data", step.data);
  if (is(Verb::set, Verb::remove))
    fields.add("version", step.version, {.min = -1, .max = INT32_MAX});
  if (is(Verb::create)) {
    fields.add("ephemeral", step.ephemeral);
    fields.add("sequential", step.sequential);
  }
  if (step.is_read()) fields.add("sync", step.sync);
  if (is(Verb::lock)) fields.add("wait", step.wait);
  fields.add("timeout", step.timeout, {.min = Duration(1ms).count(), .max = Duration(1h).count()});
}

std::vector<const StepKind*> client_step_kinds() {
  std::vector<const StepKind*> kinds;
  for (const StepKind& kind : kinds_of_client_steps) kinds.push_back(&kind);
  return kinds;
}

}  // namespace faultline::harness::zk
