#include "app/project/compose_network.h"

#include <re2/re2.h>

#include <algorithm>
#include <numeric>

#include "app/project/images.h"

namespace faultline::harness {
namespace {

constexpr const char* docker_host_names =
    R"(((?:host|gateway)\.(?:docker|containers)\.internal|docker\.for\.\w+\.localhost))";

/// Returns its command, its variables as NAME=VALUE, and the files that it mounts for its start.
/// A variable that several `servers` have from one env file does not give this one a role.
std::string server_configuration(const ComposeService& server,
                                 std::span<const ComposeService* const> servers,
                                 const ReadFile& read) {
  std::string text = server.entrypoint + server.command + "\n";
  for (const auto& variable : server.values) {
    const std::string& name = variable.first;
    const auto shares_it = [&](const ComposeService* other) {
      return other != &server && other->origins.contains(name) &&
             other->origins.at(name) == server.origins.at(name);
    };
    if (!server.origins.contains(name) || std::ranges::none_of(servers, shares_it))
      text += name + "=" + variable.second + "\n";
  }
  for (const auto& [target, source] : server.mounts) {
    if (source.has_extension() && source.extension() != ".sql")
      text += read(source).value_or("") + "\n";
  }
  RE2::GlobalReplace(&text, R"((?m)^\s*#.*)", "");
  return text;
}

/// A service is often named like its user or its program, so the host alone is no evidence. It has
/// to follow a setting that names a primary or a peer.
bool names_as_peer(const std::string& configuration, const ComposeService& other) {
  return std::ranges::any_of(other.hosts, [&](const std::string& host) {
    const RE2 setting(
        R"((?i)(?:replicaof|slaveof|sentinel monitor|pg_basebackup|primary_conninfo|routes?|gcomm|)"
        R"((?:master|primary)_(?:host|url)|replicate_from|nodes|node_name|seed_hosts|_servers|)"
        R"(join_cluster|cluster_with)\b(?:.*[^\w.-])?)" +
            RE2::QuoteMeta(host) + R"((?:[^\w.:-]|:\d))",
        RE2::Latin1);
    return RE2::PartialMatch(configuration, setting);
  });
}

/// Returns a setting that all members of a cluster have alike, or an empty text.
std::string cluster_setting_in(const std::string& configuration) {
  static const RE2 setting(R"((replSet[ =]+[\w-]+|cluster-enabled yes|http://\S*\{\d+\.\.\.\d+\}))",
                           RE2::Latin1);
  std::string found;
  RE2::PartialMatch(configuration, setting, &found);
  return found;
}

/// Returns the hosts of a list such as "1@a:9093,2@b:9093".
std::vector<std::string> hosts_in(const std::string& list) {
  return all_matches(list + ",", R"((?:\w+@|\w+://)?([\w.-]*)[:\d]*, ?)");
}

const ComposeService* service_at(const std::string& host, const ComposeProject& project) {
  const auto found = std::ranges::find_if(
      project.services, [&](const ComposeService& one) { return one.hosts.contains(host); });
  return found == project.services.end() ? nullptr : &*found;
}

/// Without a setting that names its cluster, an image is a cluster of one node. That does not hold
/// if it may have such a setting in a form that we cannot read, or a default for ZooKeeper.
bool is_plainly_alone(const ComposeService& broker, const std::string& configuration,
                      const ComposeProject& project, const ReadFile& read) {
  const auto has_settings = [&](const auto& mount) {
    return read(mount.second) || read(mount.second / "redpanda.yaml");
  };
  const auto is_zookeeper = [](const ComposeService& one) {
    return image_named(one.image).scheme == "zookeeper";
  };
  static const RE2 mention(R"((?i)zookeeper|seed|quorum|\s-s\s)", RE2::Latin1);
  return broker.dockerfile.empty() && std::ranges::none_of(broker.mounts, has_settings) &&
         std::ranges::none_of(project.services, is_zookeeper) &&
         !RE2::PartialMatch(configuration, mention);
}

/// Two brokers are in one cluster if these sets have a common member. Returns nothing if the
/// broker's settings do not show its cluster.
std::optional<std::set<std::string>> cluster_signs_of(const ComposeService& broker,
                                                      const ComposeProject& project,
                                                      const ReadFile& read) {
  static const RE2 setting(
      R"((?i)(?:(zookeeper[._]connect)|quorum[._]voters|quorum[._]bootstrap[._]servers|--seeds))"
      R"([ =]+["']?((?:[\w.@:-]|, ?)+)(/[\w./-]*)?)",
      RE2::Latin1);
  std::string configuration = server_configuration(broker, {}, read);
  for (const auto& [target, source] : broker.mounts)
    configuration += read(source / "server.properties").value_or("") + "\n";
  RE2::GlobalReplace(&configuration, R"((?m)^\s*#.*)", "");
  if (!RE2::PartialMatch(configuration, setting) &&
      !is_plainly_alone(broker, configuration, project, read))
    return std::nullopt;

  std::set<std::string> signs{broker.name};
  re2::StringPiece rest(configuration);
  for (std::string zookeeper, list, path;
       RE2::FindAndConsume(&rest, setting, &zookeeper, &list, &path);) {
    while (path.ends_with('/')) path.pop_back();
    for (const std::string& host : hosts_in(list)) {
      const bool is_local = host == "localhost" || host == "127.0.0.1" || host == "0.0.0.0";
      if (is_local && zookeeper.empty() && !broker.has_host_network) continue;
      const ComposeService* named = service_at(host, project);
      if (named == nullptr) return std::nullopt;

      signs.insert(named->name + path);
      if (zookeeper.empty()) continue;
      // Each broker may name another member of one ensemble.
      const std::string ensemble = server_configuration(*named, {}, read);
      for (const ComposeService& other : project.services) {
        if (names_as_peer(ensemble, other)) signs.insert(other.name + path);
      }
    }
  }
  return signs;
}

/// Returns the services that are in a list of addresses together with this broker.
std::set<std::string> listed_with(const ComposeService& broker, const ComposeProject& project) {
  static const RE2 address_list(R"(([\w.-]+:\d+(?:, ?(?:\w+://)?[\w.-]+:\d+)+))", RE2::Latin1);
  std::set<std::string> all;
  for (const ComposeService& client : project.services) {
    for (const std::string& list : all_matches(settings_text_of(client), address_list)) {
      std::set<std::string> listed;
      for (const std::string& host : hosts_in(list)) {
        if (const ComposeService* named = service_at(host, project)) listed.insert(named->name);
      }
      if (listed.contains(broker.name)) all.merge(listed);
    }
  }
  return all;
}

}  // namespace

std::vector<std::string> all_matches(const std::string& text, const RE2& pattern) {
  std::vector<std::string> matches;
  re2::StringPiece rest(text);
  for (std::string match; RE2::FindAndConsume(&rest, pattern, &match);) matches.push_back(match);
  return matches;
}

bool is_docker_host(const std::string& name) { return RE2::FullMatch(name, docker_host_names); }

std::string settings_text_of(const ComposeService& service) {
  std::string text = " " + service.entrypoint + service.command;
  for (const auto& [name, value] : service.values) text += value + " ";
  return text;
}

std::set<std::string> docker_hosts_in(const ComposeProject& project) {
  std::set<std::string> names;
  for (const ComposeService& service : project.services) {
    names.insert(service.docker_hosts.begin(), service.docker_hosts.end());
    const std::string text = settings_text_of(service);
    re2::StringPiece rest(text);
    for (std::string name; RE2::FindAndConsume(&rest, docker_host_names, &name);)
      names.insert(name);
  }
  return names;
}

std::vector<std::size_t> cluster_leaders(std::span<const ComposeService* const> servers,
                                         const ReadFile& read) {
  std::vector<std::string> texts;
  for (const ComposeService* server : servers)
    texts.push_back(server_configuration(*server, servers, read));
  std::vector<std::size_t> leaders(servers.size());
  std::iota(leaders.begin(), leaders.end(), std::size_t{0});

  // The later servers join first, so that the first of equal peers leads.
  for (std::size_t own = servers.size(); own-- > 0;) {
    const std::string shared = cluster_setting_in(texts[own]);
    for (std::size_t other = servers.size(); other-- > 0;) {
      const bool is_alike = !shared.empty() && shared == cluster_setting_in(texts[other]);
      if (!is_alike && !names_as_peer(texts[own], *servers[other])) continue;
      const std::size_t from = leaders[own];
      const std::size_t to = leaders[other];
      std::ranges::replace(leaders, from, to);
    }
  }
  return leaders;
}

std::vector<BrokerPlace> kafka_clusters(std::span<const ComposeService* const> brokers,
                                        const ComposeProject& project, const ReadFile& read) {
  std::vector<BrokerPlace> places(brokers.size());
  std::vector<std::size_t> firsts(brokers.size());
  std::iota(firsts.begin(), firsts.end(), std::size_t{0});
  std::map<std::string, std::size_t> holders;  // The first broker with each sign.
  for (std::size_t own = 0; own < brokers.size(); ++own) {
    const auto shown = cluster_signs_of(*brokers[own], project, read);
    places[own].is_guess = !shown;
    std::set<std::string> signs = listed_with(*brokers[own], project);
    signs.merge(shown.value_or(std::set{brokers[own]->name, brokers.front()->name}));
    // If the cluster of the first one is not known, then no other is known to differ from it.
    if (places.front().is_guess) signs.insert(brokers.front()->name);
    for (const std::string& sign : signs) {
      const std::size_t other = firsts[holders.try_emplace(sign, own).first->second];
      const std::size_t from = std::max(firsts[own], other);
      const std::size_t to = std::min(firsts[own], other);
      std::ranges::replace(firsts, from, to);
    }
  }

  std::map<std::size_t, std::size_t> numbers;
  for (std::size_t own = 0; own < brokers.size(); ++own)
    places[own].cluster = numbers.try_emplace(firsts[own], numbers.size()).first->second;
  return places;
}

bool has_address_of(const ComposeService& client, const ComposeService& server) {
  return std::ranges::any_of(server.hosts, [&](const std::string& host) {
    const RE2 address(R"([^\w.-])" + RE2::QuoteMeta(host) + R"(:\d)", RE2::Latin1);
    return RE2::PartialMatch(settings_text_of(client), address);
  });
}

}  // namespace faultline::harness
