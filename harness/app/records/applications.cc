#include "harness/app/records/applications.h"

#include <algorithm>
#include "harness/app/records/channel.h"

namespace faultline::harness {

bool reads_output_of(const Program& reader, const Program& writer) {
  return std::ranges::find_first_of(reader.reads, outputs_of(writer)) != reader.reads.end();
}

std::vector<const Program*> applications_of(const Scenario& scenario) {
  std::vector<const Program*> waiting;
  for (const Program& program : spec_of(scenario).programs) {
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
  const auto found = std::ranges::find(spec_of(scenario).programs, name, &Program::name);
  return found == spec_of(scenario).programs.end() ? nullptr : &*found;
}

bool has_input(const Scenario& scenario, const Program& application) {
  return !application.reads.empty() ||
         (application.confirms.empty() && !applications_of(scenario).front()->reads.empty());
}

bool takes_irregular_input(const Scenario& scenario) {
  const std::vector<const Program*> all = applications_of(scenario);
  return all.size() == 1 && !all.front()->reads.empty() &&
         std::ranges::all_of(all.front()->reads, is_topic);
}

bool takes_input_in_turns(const Scenario& scenario) {
  const std::vector<const Program*> applications = applications_of(scenario);
  if (applications.size() != 1) return false;

  const Program& program = *applications.front();
  const auto takes_messages = [&](const std::string& item) {
    return is_topic(item) || is_queue(scenario, item);
  };
  return !program.reads.empty() && std::ranges::all_of(program.reads, takes_messages) &&
         program.confirms.empty() && !program.input_time && !program.real_time &&
         !program.input_transactions && !program.input_gaps;
}

bool is_queue(const Scenario& scenario, const std::string& channel) {
  const IoChannel parts(channel);
  const Program* server =
      parts.kind == IoChannel::Kind::server ? program_named(scenario, parts.prefix) : nullptr;
  if (server == nullptr) return false;
  if (server->protocol == Protocol::redis)
    return !parts.text.empty() && parts.text.find(' ') == std::string::npos;
  return server->protocol == Protocol::amqp || server->protocol == Protocol::nats;
}

bool has_queues(const Scenario& scenario, const Program& server) {
  const auto is_its_queue = [&](const std::string& channel) {
    return IoChannel(channel).prefix == server.name && is_queue(scenario, channel);
  };
  return std::ranges::any_of(spec_of(scenario).programs, [&](const Program& one) {
    return std::ranges::any_of(one.reads, is_its_queue) ||
           std::ranges::any_of(outputs_of(one), is_its_queue);
  });
}

}  // namespace faultline::harness
