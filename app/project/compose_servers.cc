#include "app/project/compose_servers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/model/cluster.h"
#include "app/project/repository.h"
#include "base/text.h"
#include "harness/programs/presets.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

std::vector<std::string> all_matches(const std::string& text, const RE2& pattern) {
  std::vector<std::string> matches;
  re2::StringPiece rest(text);
  for (std::string match; RE2::FindAndConsume(&rest, pattern, &match);) matches.push_back(match);
  return matches;
}

/// Escapes a value for its place in a URL, but leaves its variables as they are.
std::string part_of_url(const std::string& text) {
  if (has_variable(text)) return text;
  std::string plain = text;
  RE2::GlobalReplace(&plain, R"(\$\$)", "$");
  return percent_encoded(plain);
}

/// Returns the port in the container, which may not be the usual one.
int port_of(const ComposeService& service, const Image& image, int usual) {
  if (image.port != 0) return image.port;
  int stated = 0;
  if (image.name != "redpanda" &&
      RE2::PartialMatch(service.command,
                        R"((?:^| )(?:--port|-p|--address)[ =]+["']?[\w.]*?:?(\d+)\b)", &stated))
    return stated;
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
  const std::vector<Endpoint> usual = cluster().usual_addresses();
  for (const Endpoint& address : addresses) {
    if (std::ranges::count(usual, address) == 0 && !is_of_other_service(address.port))
      draft_.add("broker_addresses", {to_string(address)});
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
  const Program preset = *preset_for(image.scheme == "http" ? "http://mock" : image.scheme);
  const int port = port_of(service, image, static_cast<int>(preset.ready.port));
  // A second database is a server of its own. The members of a cluster share one.
  const bool is_first = schemes_.insert(image.scheme).second;
  const bool is_separate = !is_first && !preset.script.empty();
  std::string name =
      is_separate || image.scheme == "http" ? in_lower_case(service.name) : preset.name;
  RE2::GlobalReplace(&name, "[^a-z0-9]", "-");
  const std::string prefix = name == preset.name ? "" : name + "=";

  const Result<std::string> installed = path_with(preset.package);
  DraftLine line{
      prefix + (is_first || is_separate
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

  std::set<std::string> addresses;
  for (const std::string& host : service.hosts) {
    if (host != service.name) addresses.insert(fmt::format("{}:{}", host, port));
  }
  for (const ComposePort& one : service.ports) {
    const bool is_its_port =
        one.target == port || (image.name == "redpanda" && one.target == 18081);
    if (is_its_port && one.published != 0)
      addresses.insert(fmt::format("localhost:{}", one.published));
  }
  for (const std::string& address : addresses) {
    if (is_separate || std::ranges::count(preset.addresses, address) == 0)
      draft_.add("with",
                 {fmt::format("{}{}://{}", prefix, image.scheme, address), "", line.is_active});
  }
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

void ServerDrafter::add_buckets() {
  const std::vector<std::string> servers = draft_.active("with");
  const bool has_s3 =
      std::ranges::any_of(servers, [](const std::string& one) { return one.starts_with("s3:"); });
  for (const std::string& bucket : buckets_) draft_.add("setup", {"s3:mb " + bucket, "", has_s3});
}

}  // namespace faultline::harness
