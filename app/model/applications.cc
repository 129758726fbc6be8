#include "app/model/applications.h"

#include <algorithm>
#include <functional>

namespace faultline::harness {

bool reads_output_of(const Program& reader, const Program& writer) {
  return std::ranges::find_first_of(reader.reads, writer.outputs()) != reader.reads.end();
}

std::vector<const Program*> applications_of(const Scenario& scenario) {
  std::vector<const Program*> waiting;
  for (const Program& program : programs_of(scenario)) {
    if (program.role() == Role::client) waiting.push_back(&program);
  }

  const auto rank_of = [&](const Program* reader) {
    const auto is_upstream = [&](const Program* writer) {
      return writer != reader && reads_output_of(*reader, *writer);
    };
    return std::pair(std::ranges::any_of(waiting, is_upstream), reader->reads.empty());
  };

  std::vector<const Program*> sorted;
  while (!waiting.empty()) {
    sorted.push_back(*std::ranges::min_element(waiting, {}, rank_of));
    std::erase(waiting, sorted.back());
  }
  return sorted;
}

const Program* program_named(const Scenario& scenario, std::string_view name) {
  const auto found = std::ranges::find(programs_of(scenario), name, &Program::name);
  return found == programs_of(scenario).end() ? nullptr : &*found;
}

const Program* sole_application(const Scenario& scenario) {
  const std::vector<const Program*> all = applications_of(scenario);
  return all.size() == 1 ? all.front() : nullptr;
}

Channels fed_channels(const Scenario& scenario, const Program& application) {
  Channels fed = application.reads;
  for (const Program* earlier : applications_of(scenario)) {
    if (earlier->name == application.name) break;
    std::erase_if(fed, [&](const IoChannel& one) {
      return one.is_topic() &&
             (has_item(earlier->reads, one.item) || has_item(earlier->outputs(), one.item));
    });
  }
  return fed;
}

const Program* system_owner(const Scenario& scenario) {
  for (const Program& program : programs_of(scenario)) {
    if (program.system != SystemKeys()) return &program;
  }
  return nullptr;
}

bool has_checks(const Scenario& scenario) {
  const Program* owner = system_owner(scenario);
  return owner != nullptr &&
         (!owner->system.checks.empty() ||
          std::ranges::any_of(owner->system.clients, &ClientCommand::by_status));
}

bool has_clients(const Scenario& scenario) {
  const Program* owner = system_owner(scenario);
  return owner != nullptr && !owner->system.clients.empty();
}

bool has_input(const Scenario& scenario, const Program& application) {
  const auto reads = [](const Program& one) { return !one.reads.empty(); };
  return reads(application) || has_clients(scenario) ||
         (application.confirms.empty() && std::ranges::any_of(programs_of(scenario), reads));
}

bool takes_irregular_input(const Scenario& scenario) {
  const Program* sole = sole_application(scenario);
  return sole != nullptr && !sole->reads.empty() && system_owner(scenario) == nullptr &&
         std::ranges::all_of(sole->reads, &IoChannel::is_topic);
}

bool takes_input_in_turns(const Scenario& scenario) {
  const Program* sole = sole_application(scenario);
  return sole != nullptr && !sole->reads.empty() &&
         std::ranges::all_of(sole->reads, std::bind_front(takes_messages, std::cref(scenario))) &&
         system_owner(scenario) == nullptr && sole->confirms.empty() && !sole->input_time &&
         !sole->real_time && !sole->input_transactions && !sole->input_gaps;
}

bool is_queue(const Scenario& scenario, const IoChannel& channel) {
  const Program* server =
      channel.kind == IoChannel::Kind::server ? program_named(scenario, channel.prefix) : nullptr;
  const ServerKind* kind = server != nullptr ? kind_speaking(server->protocol) : nullptr;
  if (kind == nullptr || kind->queues == nullptr) return false;
  return !kind->has_statements ||
         (!channel.text.empty() && channel.text.find(' ') == std::string::npos);
}

bool has_queues(const Scenario& scenario, const Program& server) {
  const ServerKind* kind = kind_speaking(server.protocol);
  if (server.role() != Role::server || kind == nullptr || kind->queues == nullptr) return false;

  const auto is_its_queue = [&](const IoChannel& channel) {
    return channel.prefix == server.name && is_queue(scenario, channel);
  };
  return !kind->has_statements || has_checks(scenario) ||
         std::ranges::any_of(programs_of(scenario), [&](const Program& one) {
           return std::ranges::any_of(one.reads, is_its_queue) ||
                  std::ranges::any_of(one.outputs(), is_its_queue);
         });
}

}  // namespace faultline::harness
