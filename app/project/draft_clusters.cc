#include "app/project/draft_clusters.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "app/model/cluster.h"
#include "app/model/server_kind.h"

namespace faultline::harness {
namespace {

std::string url_prefix_of(const std::string& name) {
  return fmt::format("{}={}://", name, scheme_of(cluster_kind()));
}

std::string note_on_brokers(const DraftCluster& own) {
  return fmt::format("Faultline's brokers replace {}, with our own settings.",
                     fmt::join(own.services, ", "));
}

std::string note_on_further(const DraftCluster& further) {
  return fmt::format(
      "The separate cluster of {} is the server '{}': one broker without TLS or logins, "
      "which gets the faults of a server. Its topics are outputs such as {}:TOPIC.",
      fmt::join(further.services, ", "), further.name, further.name);
}

}  // namespace

void write_clusters(Draft& draft) {
  if (draft.clusters.empty()) return;
  // A further cluster may have one of the usual addresses, so then the file lists all of them.
  const std::vector<Endpoint> usual = cluster().usual_addresses();
  for (const std::string& address : draft.clusters.front().addresses) {
    const auto is_it = [&](const Endpoint& one) { return to_string(one) == address; };
    if (draft.clusters.size() > 1 || std::ranges::none_of(usual, is_it))
      draft.add("broker_addresses", {address});
  }
  draft.notes.push_back(note_on_brokers(draft.clusters.front()));

  for (const DraftCluster& further : draft.clusters | std::views::drop(1)) {
    for (const std::string& address : further.addresses)
      draft.add("with", {url_prefix_of(further.name) + address});
    // A job's script does not reliably show to which cluster it talks.
    for (const std::string& topic : draft.active("topics"))
      draft.add("setup", {further.name + ":create " + topic});
    draft.notes.push_back(note_on_further(further));
  }
}

bool give_brokers_to(const std::string& name, Draft& draft) {
  const auto chosen = std::ranges::find(draft.clusters, name, &DraftCluster::name);
  if (chosen == draft.clusters.end() || chosen == draft.clusters.begin()) return false;

  const DraftCluster& former = draft.clusters.front();
  std::erase_if(draft.lists["broker_addresses"], [&](const DraftLine& line) {
    return std::ranges::count(former.addresses, line.value) > 0;
  });
  std::erase_if(draft.lists["with"],
                [&](const DraftLine& line) { return line.value.starts_with(url_prefix_of(name)); });
  std::erase_if(draft.lists["setup"],
                [&](const DraftLine& line) { return line.value.starts_with(name + ":create "); });
  std::erase(draft.notes, note_on_brokers(former));
  for (const DraftCluster& one : draft.clusters) std::erase(draft.notes, note_on_further(one));

  std::iter_swap(draft.clusters.begin(), chosen);
  write_clusters(draft);
  return true;
}

void note_unfed_cluster(const std::string& name, Draft& draft) {
  const std::string note = fmt::format(
      "The program also reads from '{}'. That cluster gets no input, so the test does not show "
      "what becomes of its records.",
      name);
  if (std::ranges::count(draft.clusters, name, &DraftCluster::name) > 0 &&
      std::ranges::count(draft.notes, note) == 0)
    draft.notes.push_back(note);
}

}  // namespace faultline::harness
