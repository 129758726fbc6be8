// Finds the applications among a scenario's programs, and says how they depend on each other.
#pragma once

#include "checkers/run_event.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

inline bool has_programs(const Scenario& scenario) { return !spec_of(scenario).programs.empty(); }
bool reads_output_of(const Program& reader, const Program& writer);
/// Returns: the programs that are clients. Each comes after the programs whose output it reads.
std::vector<const Program*> applications_of(const Scenario& scenario);
inline bool has_servers(const Scenario& scenario) {
  return applications_of(scenario).size() < spec_of(scenario).programs.size();
}
/// Returns the program with this name, or nullptr if there is none.
const Program* program_named(const Scenario& scenario, std::string_view name);
/// Returns whether the application has input. Even without `reads`, it does if it is downstream of
/// an application with input. An outbox relay is an example.
bool has_input(const Scenario& scenario, const Program& application);
/// The input can contain transactions and gaps if there is a single application and it reads only
/// topics.
bool takes_irregular_input(const Scenario& scenario);
/// The input can come in turns if there is a single application, and the harness chooses when to
/// write plain records to its topics or queues.
bool takes_input_in_turns(const Scenario& scenario);
/// Returns whether the channel is a queue or an exchange of RabbitMQ, a subject of NATS, or a list
/// or a stream of Redis. A statement for Redis has several words.
bool is_queue(const Scenario& scenario, const std::string& channel);
/// Returns whether an application reads or writes a queue of this server.
bool has_queues(const Scenario& scenario, const Program& server);
inline bool has_brokers(const Scenario& scenario) {
  return spec_of(scenario).cluster.brokers.high > 0;
}

/// The subject of the events that record an application's starts, exits and output lines.
inline checkers::Subject about_program() { return {"program", std::string()}; }

}  // namespace faultline::harness
