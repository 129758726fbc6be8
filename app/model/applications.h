// Finds the applications among a scenario's programs, and says how they depend on each other.
#pragma once

#include "app/model/cluster.h"
#include "app/model/server_kind.h"
#include "checkers/run_event.h"

namespace faultline::harness {

inline std::vector<Program>& programs_of(Scenario& scenario) {
  return cluster().programs_in(scenario);
}
inline const std::vector<Program>& programs_of(const Scenario& scenario) {
  return programs_of(const_cast<Scenario&>(scenario));  // NOLINT(*-const-cast): it is only read.
}

inline bool has_programs(const Scenario& scenario) { return cluster().has_applications(scenario); }
bool reads_output_of(const Program& reader, const Program& writer);
/// Returns: the programs that are clients. Each comes after the programs whose output it reads.
std::vector<const Program*> applications_of(const Scenario& scenario);
/// Returns nullptr unless the scenario has exactly one application.
const Program* sole_application(const Scenario& scenario);

/// Returns the items of `reads` that the harness fills. A topic gets no further input if an
/// application before this one reads or writes it.
Channels fed_channels(const Scenario& scenario, const Program& application);

inline bool has_servers(const Scenario& scenario) {
  return applications_of(scenario).size() < programs_of(scenario).size();
}
/// Returns the program with this name, or nullptr if there is none.
const Program* program_named(const Scenario& scenario, std::string_view name);
/// Returns the application that has the SystemKeys of the test, or nullptr if none has any.
const Program* system_owner(const Scenario& scenario);
/// A client whose status counts is a check too.
bool has_checks(const Scenario& scenario);
bool has_clients(const Scenario& scenario);
/// Returns whether the application has input. Even without `reads`, it does if it is downstream of
/// an application with input. An outbox relay is an example.
bool has_input(const Scenario& scenario, const Program& application);
/// The input can contain transactions and gaps if there is a single application and it reads only
/// topics.
bool takes_irregular_input(const Scenario& scenario);
/// The input can come in turns if there is a single application, and the harness chooses when to
/// write plain records to its topics or queues.
bool takes_input_in_turns(const Scenario& scenario);
/// Returns whether the channel is a queue, an exchange, a subject or a stream of a server.
bool is_queue(const Scenario& scenario, const IoChannel& channel);

inline bool takes_messages(const Scenario& scenario, const IoChannel& channel) {
  return channel.is_topic() || is_queue(scenario, channel);
}

/// Returns whether the server has only queues, or an application reads or writes one of them. A
/// test with checks need not name the queues between its services.
bool has_queues(const Scenario& scenario, const Program& server);
inline bool has_brokers(const Scenario& scenario) { return cluster().has_brokers(scenario); }

/// Returns the name of a node that serves one application, such as "input" or "query.billing".
inline std::string helper_node(const Scenario& scenario, const std::string& role,
                               const Program& application) {
  return sole_application(scenario) != nullptr ? role : role + "." + application.name;
}

/// The nodes on which the clients and the checks of a system run.
inline constexpr const char* client_node = "client";
inline constexpr const char* check_node = "check";

/// The subject of the events that record an application's starts, exits and output lines.
inline checkers::Subject about_program() { return {"program", std::string()}; }

}  // namespace faultline::harness
