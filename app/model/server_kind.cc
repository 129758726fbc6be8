#include "app/model/server_kind.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>
#include <algorithm>
#include "app/model/cluster.h"
#include "base/check.h"

namespace faultline::harness {
namespace {

const ServerKind* kind_with(std::string_view ServerKind::* member, std::string_view value) {
  const auto found = std::ranges::find(server_kinds(), value, member);
  return found == server_kinds().end() || value.empty() ? nullptr : *found;
}

/// Returns the command-line option that would provide the server at `address`.
std::string option_that_provides(const std::string& address) {
  const bool has_port = address.find(':') != std::string::npos;
  const ServerKind* kind = usual_server_at(address);
  if (kind == nullptr)
    return fmt::format("--with http://{0}, --with {1}://{0}, --broker-address {0} or --with FILE",
                       has_port ? address : address + ":PORT", scheme_of(*server_kinds().front()));
  if (kind->cluster != nullptr) return "--broker-address " + address + (has_port ? "" : ":PORT");
  return fmt::format("--with {}://{}", scheme_of(*kind), address);
}

}  // namespace

const ServerKind* kind_named(std::string_view name) { return kind_with(&ServerKind::name, name); }

const ServerKind* kind_speaking(std::string_view protocol) {
  return kind_with(&ServerKind::protocol, protocol);
}

const ServerKind& kind_of(const Program& server) {
  const ServerKind* kind = kind_speaking(server.protocol);
  ENSURE(kind != nullptr);
  return *kind;
}

const ServerKind& cluster_kind() {
  static const ServerKind& only = **std::ranges::find_if(server_kinds(), &ServerKind::cluster);
  return only;
}

const SimulatedCluster& cluster() { return *cluster_kind().cluster; }

RequestKinds all_request_kinds() {
  static const std::vector<const RequestKind*> all = [] {
    std::vector<const RequestKind*> kinds;
    const auto add_of_servers = [&](Purpose purpose) {
      for (const ServerKind* server : server_kinds()) {
        for (const RequestKind* kind : server->requests) {
          if (kind->purpose == purpose && std::ranges::count(kinds, kind) == 0)
            kinds.push_back(kind);
        }
      }
    };

    using namespace request_kinds;
    add_of_servers(Purpose::write);
    kinds.insert(kinds.end(), {&publish, &ack, &delivery});
    std::ranges::copy(cluster().request_kinds(), std::back_inserter(kinds));
    std::ranges::copy(of_files, std::back_inserter(kinds));
    add_of_servers(Purpose::lookup);
    kinds.insert(kinds.end(), {&subscribe, &other_request});
    return kinds;
  }();
  return all;
}

const RequestKind* kind_with_probe(std::string_view name) {
  for (const RequestKind* kind : all_request_kinds()) {
    if (kind->has_probe(name)) return kind;
  }
  return nullptr;
}

const RequestErrors* errors_of(const ServerKind& kind, const RequestKind& request) {
  const auto found = std::ranges::find(kind.errors, &request, &RequestErrors::request);
  return found == kind.errors.end() ? nullptr : &*found;
}

const ServerKind* usual_server_at(const std::string& address) {
  const auto found = std::ranges::find_if(server_kinds(), [&](const ServerKind* kind) {
    return *kind->usual_address != '\0' && RE2::PartialMatch(address, kind->usual_address);
  });
  return found == server_kinds().end() ? nullptr : *found;
}

std::string missing_addresses_text(const std::set<std::string>& addresses) {
  std::vector<std::string> parts;
  for (const std::string& address : addresses)
    parts.push_back(fmt::format("{} ({} provides that)", address, option_that_provides(address)));
  return parts.empty() ? "" : fmt::format("It could not reach {}", fmt::join(parts, ", nor "));
}

}  // namespace faultline::harness
