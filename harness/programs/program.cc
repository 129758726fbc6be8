#include "harness/programs/program.h"

#include <algorithm>
#include <array>
#include <set>

#include "base/shell_quote.h"
#include "harness/programs/passed_environment.h"
#include "harness/programs/presets.h"

faultline::harness::EnumNames<faultline::checkers::Guarantee> faultline::checkers::names_of(
    Guarantee) {
  using enum Guarantee;
  static constexpr auto names =
      std::to_array<std::pair<Guarantee, std::string_view>>({{at_least_once, "at-least-once"},
                                                             {exactly_once, "exactly-once"},
                                                             {last_value, "last-value"}});
  return names;
}

namespace faultline::harness {

EnumNames<Role> names_of(Role) {
  using enum Role;
  static constexpr auto names = std::to_array<std::pair<Role, std::string_view>>(
      {{server, "server"}, {client, "client"}, {final, "final"}});
  return names;
}

EnumNames<Suspect> names_of(Suspect) {
  static constexpr auto names = std::to_array<std::pair<Suspect, std::string_view>>(
      {{Suspect::program, "program"}, {Suspect::broker, "broker"}, {Suspect::library, "library"}});
  return names;
}

EnumNames<Warning> names_of(Warning) {
  using enum Warning;
  static constexpr auto names =
      std::to_array<std::pair<Warning, std::string_view>>({{crash, "crash"},
                                                           {rewind, "rewind"},
                                                           {standstill, "standstill"},
                                                           {hang, "hang"},
                                                           {stopped_commits, "stopped-commits"},
                                                           {failed_sends, "failed-sends"},
                                                           {aborted_input, "aborted-input"},
                                                           {blocked, "blocked"},
                                                           {stop_duplicates, "stop-duplicates"}});
  return names;
}

NodeNames Program::nodes() const {
  NodeNames names;
  for (std::int64_t i = 0; i < count + spare; ++i) names.push_back(name + "-" + std::to_string(i));
  return names;
}

Channels Program::outputs() const {
  Channels all = writes;
  for (const IoChannel& channel : dead_letter) {
    if (!has_item(all, channel.item)) all.push_back(channel);
  }
  return all;
}

const IoChannel& Program::output(std::string_view item) const {
  static const IoChannel printed;
  for (const Channels* channels : {&writes, &dead_letter}) {
    const auto found = std::ranges::find(*channels, item, &IoChannel::item);
    if (found != channels->end()) return *found;
  }
  return printed;
}

void describe(Fields& fields, Program& program) {
  fields.add("name", program.name, fixed);
  fields.add("role", program.stated_role, fixed);
  fields.add("count", program.count, {.min = 1, .max = 16, .fixed = true});
  describe(fields, static_cast<ProgramSpec&>(program));

  fields.add("protocol", program.protocol, fixed);
  fields.add("built_in", program.built_in, fixed);
  fields.add("addresses", program.addresses, fixed);
  fields.add("hosts", program.hosts, fixed);
  fields.add("exports", program.exports, fixed);
  fields.add("query", program.query, fixed);
  fields.add("query_header", program.query_header, fixed);
  fields.add("script", program.script, fixed);
  fields.add("generated_columns", program.generated_columns, fixed);
  fields.add("advance_sequences", program.advance_sequences, fixed);
  fields.add("responses", program.responses, fixed);

  fields.add("pass_environment", program.pass_environment, fixed);
  fields.add("setup", program.setup, fixed);
  fields.add("broker_addresses", program.broker_addresses, fixed);
  fields.add("tls", program.tls, fixed);
  fields.add("tls_ca", program.tls_ca, fixed);
  fields.add("login", program.login, fixed);
  fields.add("reads", program.reads, fixed);
  fields.add("writes", program.writes, fixed);
  fields.add("dead_letter", program.dead_letter, fixed);
  fields.add("unused", program.unused, fixed);
  fields.add("guarantee", program.guarantee, fixed);
  fields.add("ordered", program.ordered, fixed);
  fields.add("fail_on", program.fail_on, fixed);
  fields.add("id", program.id, fixed);
  fields.add("ignore", program.ignore, fixed);
  fields.add("confirms", program.confirms, fixed);
  fields.add("settle", program.settle, fixed);
  fields.add("settle_always", program.settle_always, fixed);
  fields.add("input", program.input, fixed);
  fields.add("input_template", program.input_template, fixed);
  fields.add("enqueue", program.enqueue, fixed);
  fields.add("records", program.records, {.min = 1, .max = 100'000, .fixed = true});
  fields.add("keys", program.keys, {.min = 1, .max = 10'000, .fixed = true});
  fields.add("concurrency", program.concurrency, {.min = 1, .max = 64, .fixed = true});
  fields.add("retries", program.retries, {.min = 0, .max = 20, .fixed = true});
  fields.add("input_limit", program.input_limit, {.min = 1, .fixed = true});
  fields.add("input_time", program.input_time, fixed);
  fields.add("input_until", program.input_until, fixed);
  fields.add("input_waits", program.input_waits, fixed);
  fields.add("input_flows", program.input_flows, fixed);
  fields.add("input_transactions", program.input_transactions, fixed);
  fields.add("input_gaps", program.input_gaps, fixed);
  fields.add("input_turns", program.input_turns, fixed);
  fields.add("coalesce_timers", program.coalesce_timers, fixed);
  fields.add("control_runs", program.control_runs, fixed);
  fields.add("keeps_refused", program.keeps_refused, fixed);
  fields.add("share_restarts", program.share_restarts, fixed);
  fields.add("spare", program.spare, {.min = 0, .max = 16, .fixed = true});
  fields.add("real_time", program.real_time, fixed);
  fields.add("suspect", program.suspect, fixed);
  fields.add("test_directory", program.test_directory, fixed);
  fields.add("prepare", program.system.prepare, fixed);
  fields.add("client", program.system.clients, fixed);
  fields.add("check", program.system.checks, fixed);
}

void read_value(const Source& source, Program& program) {
  const Node* use = source.node.find("use");
  if (use != nullptr && use->kind == Node::Kind::text) {
    Result<Program> found = preset_for(use->text);
    if (!found) return source.below("use", *use).complain(found.error().detail);
    program = *std::move(found);
  }

  Program preset = program;
  std::string used;
  Fields fields = fields_of(program);
  fields.add("use", used);
  fields.read(source);
  if (program.suspect == Suspect::library && !program.stated_role)
    program.stated_role = Role::client;

  // A table in the scenario is merged with the preset's table.
  program.parameters.merge(preset.parameters);
  program.environment.merge(preset.environment);
  program.exports.merge(preset.exports);
  program.files.merge(preset.files);
}

TemplateNames template_names(std::span<const Program> all, const Program& own) {
  TemplateNames names{{{"peers", own.nodes()}}};
  for (const Program& program : all) {
    names.lists.emplace(program.name, program.nodes());
    for (const std::string& variable : program.pass_environment) {
      const std::optional<Secret> passed = passed_value(program, variable);
      for (const auto& [name, value] : own.parameters) {
        if (passed && value.text == "$" + variable) names.texts[name] = passed->reveal();
      }
    }
  }
  return names;
}

void add_programs(Topology& topology, std::span<const Program> programs) {
  for (const Program& program : programs) {
    if (program.role() == Role::final) continue;

    const NodeNames nodes = program.nodes();
    NodeNames& of_role = program.role() == Role::server ? topology.servers : topology.programs;
    of_role.insert(of_role.end(), nodes.begin(), nodes.end());
    topology.sets.insert(topology.sets.end(),
                         {{program.name, nodes}, {"all " + program.name, nodes, true}});
  }
  topology.clients = topology.programs;
}

ExternalProgram external_program(const Program& program) {
  // The seed of a library's workload is a number that each run samples, as it does its faults.
  // The finding that the run waits for never reaches the workload.
  ProgramSpec spec = program;
  if (program.suspect == Suspect::library) {
    spec.parameters.erase("seed");
    spec.parameters.erase("finding");
  }
  ExternalProgram external = external_program(spec);
  std::string& text = external.description;
  if (!program.built_in.empty()) text += "the built-in server " + program.name;
  for (const auto& [variable, value] : program.exports)
    text += "\nwhich exports " + shell_quote(variable + "=" + value.text);
  for (const std::string& script :
       {program.query, program.script, program.generated_columns, program.advance_sequences}) {
    if (!script.empty()) text += "\nwith the client " + script;
  }
  for (const std::string& step : program.setup) text += "\nafter the set-up " + step;

  // Any channel but a topic may be a command.
  for (const Channels* channels : {&program.reads, &program.writes, &program.dead_letter}) {
    for (const IoChannel& channel : *channels) {
      if (!channel.is_topic() && !channel.is_printed()) text += "\nbeside " + channel.item;
    }
  }

  for (const std::string& command : commands_in(program.system)) text += "\nbeside " + command;
  if (!program.test_directory.empty()) text += "\nthose in " + shell_quote(program.test_directory);
  if (!program.enqueue.empty()) text += "\nafter the command " + program.enqueue;
  if (!program.input_template.empty()) text += "\nwith the input " + program.input_template;
  if (!program.input.empty())
    text += "\nwith the input in " + shell_quote(program.input) +
            ", which a command or a server in `reads` would execute";
  if (!program.input.empty()) external.needs.push_back("the file " + program.input);
  external.is_isolated = !program.real_time;
  return external;
}

void check_names(std::span<const Program> programs, Problems& problems) {
  constexpr std::size_t length_max = 50;
  std::set<std::string> taken{"peers", "servers", "clients", "localhost", "sh"};
  for (std::size_t i = 0; i < programs.size(); ++i) {
    const std::string& name = programs[i].name;
    const auto is_plain = [](unsigned char letter) {
      return std::isalnum(letter) != 0 || letter == '-' || letter == '_';
    };
    const bool is_host_name =
        !name.empty() && name.size() < length_max && std::ranges::all_of(name, is_plain);
    if (!is_host_name || !taken.insert(name).second)
      problems.add(item_path("program", i) + ".name",
                   "the name is taken, or is not a host name of letters, digits and '-'");
  }
}

}  // namespace faultline::harness
