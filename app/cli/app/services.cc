#include "app/cli/app/services.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/programs/url.h"

namespace faultline::cli {
namespace {

/// Returns the keys at the top of the file that apply to each service.
harness::Program shared_keys_of(const harness::Program& top) {
  harness::Program shared;
  shared.directory = top.directory;
  shared.environment = top.environment;
  shared.pass_environment = top.pass_environment;
  shared.passed_values = top.passed_values;
  shared.count = top.command.empty() ? top.count : 1;
  shared.tls = top.tls;
  shared.tls_ca = top.tls_ca;
  shared.login = top.login;
  shared.fail_on = top.fail_on;
  shared.settle = top.settle;
  return shared;
}

bool is_addressed_by(const harness::Channels& reads, const harness::Program& service) {
  return std::ranges::any_of(reads, [&](const harness::IoChannel& input) {
    const std::optional<harness::Url> url = harness::parse_url(input.text);
    return url && (url->address.host == service.name ||
                   std::ranges::count(service.hosts, url->address.host) > 0);
  });
}

/// A service and its database often have one name. The service keeps it as its host, and the
/// queries keep it for the database.
void rename_server(harness::Program& server, std::vector<harness::Program>& programs) {
  const std::string prefix = server.name + ":";
  server.name += "-db";
  const auto renamed = [&](const std::string& item) {
    return item.starts_with(prefix) ? server.name + item.substr(prefix.size() - 1) : item;
  };
  for (harness::Program& program : programs) {
    for (std::string& step : program.setup) step = renamed(step);
    for (harness::Check& check : program.system.checks)
      check.query = harness::IoChannel(renamed(check.query.item));
    for (harness::Channels* channels : {&program.reads, &program.writes, &program.dead_letter}) {
      for (harness::IoChannel& channel : *channels)
        channel = harness::IoChannel(renamed(channel.item));
    }
  }
}

}  // namespace

Result<> add_services(const AppOptions& options, std::vector<harness::Program>& programs) {
  const harness::Program top = programs.front();
  const harness::Program shared = shared_keys_of(top);
  const std::size_t servers_end = programs.size();
  const auto entry =
      std::ranges::max_element(options.services, {}, [&](const harness::ServiceTable& one) {
        return is_addressed_by(top.reads, one.over(shared));
      });
  for (const harness::ServiceTable& table : options.services) {
    if (&table != &*entry || !top.command.empty()) {
      programs.push_back(table.over(shared));
      continue;
    }
    for (const auto& [key, is_set] : {std::pair("reads", !top.reads.empty()),
                                      {"writes", !top.writes.empty()},
                                      {"setup", !top.setup.empty()}}) {
      if (is_set && table.keys.find(key) != nullptr)
        return Error(
            Errc::invalid_argument,
            fmt::format(
                "{}: this service also gets the `{}` at the top of the file; state it in one place",
                table.place, key));
    }
    programs.front() = table.over(top);
  }

  for (std::size_t index = 1; index < servers_end; ++index) {
    if (std::ranges::count(options.services, programs[index].name, &harness::ServiceTable::name) >
        0)
      rename_server(programs[index], programs);
  }
  return {};
}

}  // namespace faultline::cli
