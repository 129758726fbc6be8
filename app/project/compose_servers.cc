#include "app/project/compose_servers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/model/cluster.h"
#include "app/project/draft_clusters.h"
#include "app/project/repository.h"
#include "base/text.h"
#include "harness/programs/presets.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

/// Escapes a value for its place in a URL, but leaves its variables as they are.
std::string part_of_url(const std::string& text) {
  if (has_variable(text)) return text;
  std::string plain = text;
  RE2::GlobalReplace(&plain, R"(\$\$)", "$");
  return percent_encoded(plain);
}

std::string server_name_of(const ComposeService& service) {
  std::string name = in_lower_case(service.name);
  RE2::GlobalReplace(&name, "[^a-z0-9]", "-");
  return name;
}

/// Returns the port in the container, which may not be the usual one.
int port_of(const ComposeService& service, const Image& image, int usual) {
  if (image.port != 0) return image.port;
  int stated = 0;
  if (image.name != "redpanda" &&
      RE2::PartialMatch(service.command,
                        R"((?:^| )(?:--port|-p|--address)[ =]+["']?[\w.]*?:?(\d+)\b)", &stated))
    return stated;
  for (const char* name : {"PGPORT", "MYSQL_TCP_PORT", "REDIS_PORT_NUMBER", "RABBITMQ_NODE_PORT",
                           "ZOOKEEPER_CLIENT_PORT"}) {
    // An env file may be shared with servers of other kinds.
    if (service.values.contains(name) && !service.origins.contains(name))
      return integer_value<int>(service.values.at(name)).value_or(usual);
  }
  if (image.scheme == "http") usual = 8080;
  const bool is_exposed = std::ranges::count(service.ports, usual, &ComposePort::target) > 0;
  const bool is_clear = service.ports.size() == 1 && image.name != "redpanda" &&
                        !kind_named(image.scheme)->compose.has_other_ports;
  return !is_exposed && is_clear ? service.ports.front().target : usual;
}

}  // namespace

void ServerDrafter::add_broker(const ComposeService& service, const Image& image) {
  static const RE2 listener(R"((?:://|addr[ =]+)([\w.-]+:\d+))");
  std::string listeners = service.command;
  for (const auto& [name, value] : service.values) {
    if (name.ends_with("ADVERTISED_LISTENERS")) listeners += " " + value;
    if ((name.ends_with("PROTOCOL_MAP") || name.ends_with("LISTENERS")) &&
        value.find("SASL_") != value.npos)
      draft_.texts["login"] = {
          "USER:${PASSWORD}",
          fmt::format("'{}' has a listener with SASL. If the program logs in, state how:",
                      service.name),
          false};
  }

  // Redpanda has a registry and an HTTP proxy at ports of their own.
  const auto is_of_other_service = [](int port) {
    return port % 1000 == 81 || port % 1000 == 82 || port == 9644;
  };
  std::set<Endpoint> addresses;
  for (const std::string& address : all_matches(listeners, listener)) {
    if (const Result<Endpoint> parsed = parse_endpoint(address);
        parsed && parsed->host != "0.0.0.0")
      addresses.insert({parsed->host == "127.0.0.1" ? "localhost" : parsed->host, parsed->port});
  }
  for (const std::string& host : service.hosts) addresses.insert({host, 9092});
  for (const ComposePort& port : service.ports) {
    if (port.published != 0 && port.target == 9092)
      addresses.insert({"localhost", static_cast<std::uint16_t>(port.published)});
  }
  for (const std::string& host : docker_hosts_) {
    for (const ComposePort& port : service.ports) {
      if (port.published != 0) addresses.insert({host, static_cast<std::uint16_t>(port.published)});
    }
  }
  // A client may bootstrap from a name or a listener that is not advertised.
  for (const ComposeService& client : project_.services) {
    if (client.dockerfile.empty()) continue;
    for (const std::string& address : all_matches(settings_text_of(client), R"(([\w.-]+:\d+))")) {
      const Result<Endpoint> parsed = parse_endpoint(address);
      if (parsed && service.hosts.contains(parsed->host)) addresses.insert(*parsed);
    }
  }
  Broker& broker = brokers_.emplace_back(Broker{&service});
  for (const Endpoint& address : addresses) {
    if (!is_of_other_service(address.port)) broker.addresses.push_back(to_string(address));
  }

  if (image.major && *image.major < 4)
    draft_.texts["like"] = {"kafka-3",
                            fmt::format("'{}' has a Kafka before version 4.", service.name)};
  if (image.name == "redpanda")
    add_server(service, {Image::Role::server, image.name, "schema-registry"});
}

std::string ServerDrafter::url_of(const ComposeService& service, const std::string& scheme,
                                  const std::string& address) {
  const ComposeFacts* login = &kind_named(scheme)->compose;
  const std::string user = variables_.reference_to(service, login->user);
  std::string password = variables_.reference_to(service, login->password);
  // A shell in the container may take the password from one of the service's variables.
  if (password.empty() && !login->password.empty() &&
      RE2::PartialMatch(service.raw_command, R"(--requirepass +["']?([^\s"']+))", &password)) {
    std::string name;
    const bool is_of_container = RE2::FullMatch(password, R"(\$\$\{?(\w+)\}?)", &name);
    password = is_of_container ? variables_.reference_to(service, name)
                               : variables_.text_for_draft(password);
  }
  const std::string database = variables_.reference_to(service, login->database);
  std::string replica_set;
  RE2::PartialMatch(service.command, R"(--replSet[ =]+([\w-]+))", &replica_set);
  return fmt::format("{}://{}{}{}{}{}{}", scheme, part_of_url(user),
                     password.empty() ? "" : ":" + part_of_url(password),
                     user.empty() && password.empty() ? "" : "@", address,
                     database.empty() ? "" : "/" + part_of_url(database),
                     replica_set.empty() ? "" : "?replicaSet=" + replica_set);
}

void ServerDrafter::add_server(const ComposeService& service, const Image& image) {
  servers_.push_back({&service, image});
}

void ServerDrafter::add_clusters() {
  std::vector<const ComposeService*> services;
  for (const Broker& broker : brokers_) services.push_back(broker.service);
  const std::vector<BrokerPlace> places = kafka_clusters(services, project_, read_if_there);
  const std::vector<Endpoint> usual = cluster().usual_addresses();

  std::set<std::string> taken;  // The listeners of two containers may both advertise localhost.
  for (std::size_t index = 0; index < brokers_.size(); ++index) {
    Broker& broker = brokers_[index];
    broker.cluster = places[index].cluster;
    if (places[index].is_guess && brokers_.size() > 1)
      draft_.notes.push_back(fmt::format(
          "{}: the settings of '{}' do not show its Kafka cluster, so it is taken to have no "
          "separate one. If it has, move its addresses to NAME=kafka://HOST:PORT in `with`.",
          broker.service->place, broker.service->name));
    if (broker.cluster == draft_.clusters.size()) {
      const std::string name = server_name_of(*broker.service);
      // The brokers have the usual host names, and Redpanda's registry has that of its service.
      const bool is_taken = std::ranges::count(usual, name, &Endpoint::host) > 0 ||
                            std::ranges::count(servers_, broker.service, &Server::service) > 0;
      draft_.clusters.push_back({is_taken ? name + "-cluster" : name});
    }
    DraftCluster& own = draft_.clusters.at(broker.cluster);
    own.services.push_back(broker.service->name);
    for (const std::string& address : broker.addresses) {
      if (taken.insert(address).second) own.addresses.push_back(address);
    }
  }
  write_clusters(draft_);
}

/// A registry keeps its schemas in Kafka, so all registries of one cluster are one server.
std::vector<std::size_t> ServerDrafter::registry_leaders(
    std::span<const ComposeService* const> registries) const {
  std::map<std::size_t, std::size_t> first_of_cluster;
  std::vector<std::size_t> leaders;
  for (const ComposeService* registry : registries) {
    const auto used = std::ranges::find_if(brokers_, [&](const Broker& broker) {
      return broker.service == registry || has_address_of(*registry, *broker.service);
    });
    const std::size_t own = used == brokers_.end() ? 0 : used->cluster;
    leaders.push_back(first_of_cluster.try_emplace(own, leaders.size()).first->second);
  }
  return leaders;
}

void ServerDrafter::name_servers(const std::string& scheme) {
  std::vector<Server*> all;
  std::vector<const ComposeService*> services;
  for (Server& server : servers_) {
    if (server.image.scheme != scheme) continue;
    all.push_back(&server);
    services.push_back(server.service);
    server.name = server_name_of(*server.service);
  }
  ENSURE(!all.empty());
  if (scheme == "http") return;

  const std::vector<std::size_t> leaders = scheme == "schema-registry"
                                               ? registry_leaders(services)
                                               : cluster_leaders(services, read_if_there);
  // One server has the name of its kind. That is also a host name, so a service with it keeps it.
  const auto namesake = std::ranges::find(all, scheme, &Server::name);
  all[namesake == all.end() ? leaders.front() : leaders.begin()[namesake - all.begin()]]->name =
      scheme;
  for (std::size_t index = 0; index < all.size(); ++index) {
    Server& server = *all[index];
    const Server& leader = *all[leaders[index]];
    server.has_siblings = all.size() > 1;
    server.is_leader = &server == &leader;
    if (server.is_leader) continue;
    server.name = leader.name;
    draft_.notes.push_back(fmt::format(
        "{}: '{}' is in a cluster with '{}'. The test has one plain server at both addresses.",
        server.service->place, server.service->name, leader.service->name));
  }
}

std::set<std::string> ServerDrafter::further_addresses(const Server& server, int port) const {
  const ComposeService& service = *server.service;
  std::set<std::string> addresses;
  for (const std::string& host : service.hosts) {
    if (host != service.name) addresses.insert(fmt::format("{}:{}", host, port));
  }

  std::vector<ComposePort> ports = service.ports;
  if (service.has_host_network) ports.push_back({port, port});
  for (const ComposePort& one : ports) {
    const bool is_its_port =
        one.target == port || (server.image.name == "redpanda" && one.target == 18081);
    if (!is_its_port || one.published == 0) continue;
    addresses.insert(fmt::format("localhost:{}", one.published));
    for (const std::string& host : docker_hosts_)
      addresses.insert(fmt::format("{}:{}", host, one.published));
  }
  return addresses;
}

void ServerDrafter::note_settings(const Server& server) {
  const ComposeService& service = *server.service;
  const ComposeFacts& login = kind_named(server.image.scheme)->compose;
  std::vector<std::string> ignored;
  if (!service.dockerfile.empty()) ignored.emplace_back("its Dockerfile");
  if (!service.command.empty() || !service.entrypoint.empty()) ignored.emplace_back("its command");
  if (service.replicas > 1) ignored.emplace_back("its replicas");
  const std::string of_login = fmt::format("{},{},{}", login.user, login.password, login.database);
  for (const ComposeVariable& variable : service.environment) {
    if (std::ranges::count(list_items(of_login), variable.name) == 0 &&
        !variable.name.ends_with("PASSWORD"))
      ignored.push_back(variable.name);
  }
  if (!ignored.empty())
    draft_.notes.push_back(
        fmt::format("{}: '{}' keeps its port and its login, but has our settings in place of: {}.",
                    service.place, service.name, fmt::join(ignored, ", ")));
}

void ServerDrafter::write_server(const Server& server) {
  const ComposeService& service = *server.service;
  const Image& image = server.image;
  const std::string& name = server.name;
  const Program preset = *preset_for(image.scheme == "http" ? "http://mock" : image.scheme);
  const int port = port_of(service, image, static_cast<int>(preset.ready.port));
  const std::string prefix = name == preset.name ? "" : name + "=";

  const Result<std::string> installed = path_with(preset.package);
  DraftLine line{
      prefix + (server.is_leader
                    ? url_of(service, image.scheme, fmt::format("{}:{}", service.name, port))
                    : fmt::format("{}://{}:{}", image.scheme, service.name, port)),
      "", installed.has_value()};
  const std::optional<int> major = installed && image.major && !preset.package.version.empty()
                                       ? choices_.installed_major(preset)
                                       : std::nullopt;
  if (!installed) line.comment = installed.error().detail + ". Then enable its line in `with`.";
  if (installed && !image.substitute.empty())
    line.comment = fmt::format("'{}' has the image {}, and gets {}.", service.name, image.name,
                               image.substitute);
  if (major && major != image.major)
    line.comment = fmt::format("'{}' has version {} of {}, and this machine has version {}.",
                               service.name, *image.major, image.name, *major);
  if (!line.comment.empty()) draft_.notes.push_back(service.place + ": " + line.comment);
  draft_.add("with", {line.value, installed ? "" : line.comment, line.is_active});

  for (const std::string& address : further_addresses(server, port)) {
    if (server.has_siblings || std::ranges::count(preset.addresses, address) == 0)
      draft_.add("with",
                 {fmt::format("{}{}://{}", prefix, image.scheme, address), "", line.is_active});
  }
  if (!server.is_leader) return;
  note_settings(server);
  add_initial_files(service, name, line.is_active && !preset.script.empty());
}

void ServerDrafter::add_initial_files(const ComposeService& service, const std::string& server,
                                      bool can_run) {
  for (const auto& [target, source] : service.mounts) {
    const bool is_initial = target.starts_with("/docker-entrypoint-initdb.d");
    if (!is_initial && source.has_extension() && read_if_there(source))
      draft_.notes.push_back(fmt::format("{}: '{}' mounts {}, which our server does not read.",
                                         service.place, service.name, source.string()));
    if (!is_initial) continue;
    const std::vector<std::filesystem::path> files = sql_files_at(source);
    for (const std::filesystem::path& file : files)
      draft_.add("setup", {server + ":" + file.string(), "", can_run});

    std::error_code ignored;
    std::vector<std::string> others;
    if (files.empty() && !std::filesystem::is_directory(source, ignored)) others.push_back(source);
    for (const auto& entry : std::filesystem::directory_iterator(source, ignored)) {
      if (RE2::PartialMatch(entry.path().string(), R"(\.(sh|js|gz|xz|zst)$|\s.*\.sql$)"))
        others.push_back(entry.path());
    }
    std::ranges::sort(others);
    if (!others.empty())
      draft_.notes.push_back(fmt::format(
          "{}: '{}' starts with {}, which is missing or no SQL. Put its work into `setup`.",
          service.place, service.name, fmt::join(others, ", ")));
  }
}

bool ServerDrafter::add_steps_in(const ComposeService& service, const std::string& script) {
  static const RE2 topic(R"(--topic[ =]+["']?(\w[\w.-]*)(?:[\s"';]|$))");
  static const RE2 topic_list(R"(rpk topic create((?: +\w[\w.-]*)+))");
  static const RE2 bucket_list(R"(\bmc +mb +([^;&|\n]*))");
  static const RE2 word(R"((\S+))");
  static const RE2 bucket(R"([\w-]+/([\w.-]+))");
  std::vector<std::string> topics = all_matches(script, topic);
  std::vector<std::string> buckets;
  for (const std::string& names : all_matches(script, topic_list))
    std::ranges::move(all_matches(names, word), std::back_inserter(topics));
  for (const std::string& names : all_matches(script, bucket_list))
    std::ranges::move(all_matches(names, bucket), std::back_inserter(buckets));
  for (const auto& [name, list] :
       {std::pair("KAFKA_CREATE_TOPICS", &topics), {"MINIO_DEFAULT_BUCKETS", &buckets}}) {
    if (!service.values.contains(name)) continue;
    for (const std::string_view item : list_items(service.values.at(name)))
      list->emplace_back(item.substr(0, item.find(':')));
  }

  std::erase(topics, "");
  for (const std::string& name : topics) draft_.add("topics", {name});
  buckets_.insert(buckets.begin(), buckets.end());
  return !topics.empty() || !buckets.empty();
}

std::string ServerDrafter::database_of(const ComposeService& job) const {
  std::string awaited;
  for (const Server& server : servers_) {
    if (errors_of(*kind_named(server.image.scheme), request_kinds::sql_write) == nullptr) continue;
    if (job.dependencies.contains(server.service->name) && awaited.empty()) awaited = server.name;
    for (const std::string& host : server.service->hosts) {
      if (RE2::PartialMatch(settings_text_of(job),
                            R"((//|@|\(|-h ?|host=))" + RE2::QuoteMeta(host) + R"((:\d+)?[/) ])"))
        return server.name;
    }
  }
  return awaited;
}

void ServerDrafter::finish() {
  add_clusters();
  for (const Server& server : servers_) {
    if (server.name.empty()) name_servers(server.image.scheme);
  }
  // The first URL of a server has its login, and the first server of a kind sets the variables.
  std::multimap<std::pair<bool, bool>, const Server*> in_order;
  for (const Server& server : servers_)
    in_order.emplace(std::pair(!server.is_leader, server.name != server.image.scheme), &server);
  for (const auto& [rank, server] : in_order) write_server(*server);

  const std::vector<std::string> servers = draft_.active("with");
  const bool has_s3 =
      std::ranges::any_of(servers, [](const std::string& one) { return one.starts_with("s3:"); });
  for (const std::string& bucket : buckets_) draft_.add("setup", {"s3:mb " + bucket, "", has_s3});
}

}  // namespace faultline::harness
