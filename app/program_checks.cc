// Validates the [[program]] tables of a scenario with applications, beyond the format of each
// single value.
#include <fmt/format.h>
#include <algorithm>

#include "app/dependencies/setup.h"
#include "app/protocols/sql.h"
#include "app/records/bad_records.h"
#include "app/records/identity.h"
#include "app/system.h"
#include "base/text.h"
#include "harness/programs/presets.h"
#include "harness/programs/template.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

void check_sql_error(const std::string& path, const FaultParameters& fault, Problems& problems) {
  if (!fault.when.starts_with("before"))
    problems.add(path + ".when", "a database refuses a statement before it carries it out");
  if (!fault.error.empty() && std::ranges::count(sql_errors, fault.error) == 0)
    problems.add(path + ".error",
                 unknown_word("error of SQL", fault.error, {sql_errors.begin(), sql_errors.end()}));
}

/// Returns the errors that the servers give to this request, or nullptr if none does.
const RequestErrors* errors_at(const RequestKind& request) {
  const RequestErrors* found = nullptr;
  for (const ServerKind* kind : server_kinds()) {
    const RequestErrors* own = errors_of(*kind, request);
    if (own != nullptr && (found == nullptr || found->of_one_record.empty())) found = own;
  }
  return found;
}

/// Returns the names of the errors that any server gives at this probe of the request.
std::set<std::string_view> error_names_at(const RequestKind& request, std::string_view probe) {
  std::set<std::string_view> names;
  for (const ServerKind* kind : server_kinds()) {
    const RequestErrors* own = errors_of(*kind, request);
    if (own == nullptr) continue;
    if (probe == request.after.name) {
      names.insert(own->after.begin(), own->after.end());
      continue;
    }
    names.insert(own->once.begin(), own->once.end());
    names.insert(own->lasting.begin(), own->lasting.end());
    if (!own->of_one_record.empty()) names.insert(own->of_one_record);
  }
  return names;
}

void check_error_code(const std::string& path, const FaultParameters& fault, Problems& problems) {
  const RequestKind* kind = kind_with_probe(fault.when);
  if (kind == nullptr || std::ranges::count(cluster().request_kinds(), kind) > 0)
    return cluster().check_error(path, fault, problems);
  if (is_sql(*kind)) return check_sql_error(path, fault, problems);

  const std::set<std::string_view> names = error_names_at(*kind, fault.when);
  if (names.contains(fault.error)) return;
  if (is_http(*kind)) {
    const int status = fault.error.empty() ? 503 : integer_value<int>(fault.error).value_or(0);
    if (status < 400 || status > 599)
      problems.add(path + ".error", "expected a status of HTTP from 400 to 599");
  } else if (names.empty()) {
    problems.add(path + ".when", "no server gives an error at this moment");
  } else {
    problems.add(path + ".error",
                 unknown_word("error of this request", fault.error, {names.begin(), names.end()}));
  }
}

void check_topic(const std::string& path, const FaultParameters& fault, const Scenario& scenario,
                 Problems& problems) {
  std::vector<std::string_view> known;
  const std::map<std::string, std::int64_t> topics = cluster().topics_in(scenario);
  for (const auto& [name, partitions] : topics) known.push_back(name);
  for (const Program& program : programs_of(scenario)) {
    for (const IoChannel& item : program.reads) {
      if (is_queue(scenario, item)) known.push_back(item.item);
    }
  }
  if (!fault.topic.empty() && std::ranges::count(known, fault.topic) == 0)
    problems.add(path + ".topic", unknown_word("topic", fault.topic, known));
}

void check_change(const std::string& path, const FaultParameters& fault, FaultKind kind,
                  const Scenario& scenario, Problems& problems) {
  const std::vector<const Program*> all = applications_of(scenario);
  const bool has_form = !fault.form.empty();
  if (has_form && kind == FaultKind::lasting_error && fault.form != one_record_form)
    problems.add(path + ".form", "expected one-record");
  if (has_form && kind == FaultKind::add_instance && fault.form != short_lived_form)
    problems.add(path + ".form", "expected short-lived");
  if (has_form && kind == FaultKind::bad_record && !is_bad_form(fault.form))
    problems.add(
        path + ".form",
        "expected malformed, tombstone, empty, unknown-schema, too-large, 'missing /MEMBER' "
        "or 'mistyped /MEMBER'");
  const auto has_input_to_change = [&](const Program* one) {
    return std::ranges::any_of(one->reads, [&](const IoChannel& item) {
      return item.is_topic() ||
             (is_queue(scenario, item) && kind != FaultKind::add_partition && one->enqueue.empty());
    });
  };
  if (changes_input(kind) && std::ranges::none_of(all, has_input_to_change))
    problems.add(path + ".kind", "no application reads a topic");
  if (kind == FaultKind::add_instance &&
      std::ranges::none_of(all, [](const Program* one) { return one->spare > 0; }))
    problems.add(path + ".kind", "no program has an instance to add; set spare = 1");
  const bool hits_one_record =
      kind == FaultKind::refuse_record || (has_form && kind == FaultKind::lasting_error);
  const RequestKind* request = kind_with_probe(fault.when);
  const RequestErrors* errors = request != nullptr ? errors_at(*request) : nullptr;
  if (hits_one_record &&
      (errors == nullptr || errors->of_one_record.empty() || fault.when != request->before.name))
    problems.add(
        path + ".when",
        "expected the moment before a write, such as 'before SQL write' or 'before HTTP write'");
}

void check_timing(const std::string& path, const FaultParameters& fault, FaultKind kind,
                  Problems& problems) {
  const bool awaits_takeover = kind == FaultKind::pause && !fault.release_when.empty();
  if (awaits_takeover && fault.release_when != takeover_probe.name)
    problems.add(path + ".release_when", "expected takeover");
  if (awaits_takeover && (fault.node != actor || (fault.delay && fault.delay->high > Duration{})))
    problems.add(path + ".node", "a pause until a takeover needs node = \"actor\", and no delay");

  const RequestKind* request = kind_with_probe(fault.when);
  if (kind == FaultKind::late_request && request != nullptr && request->before.name != fault.when)
    problems.add(path + ".when", "expected the moment before a request");
  const bool is_before_write = request != nullptr && request->purpose == Purpose::write &&
                               request->before.name == fault.when;
  if ((awaits_takeover || (gives_error(kind) && fault.latency)) && !is_before_write)
    problems.add(path + ".when", "expected the moment before a write, such as 'before SQL write'");
}

void check_faults_of_program(const Scenario& scenario, Problems& problems) {
  const auto check = [&](const std::string& path, const FaultParameters& fault,
                         std::optional<FaultKind> kind) {
    const bool is_sampled = fault.error == any_retriable_error && cluster().tests_library(scenario);
    if (kind && gives_error(*kind) && !is_sampled) check_error_code(path, fault, problems);
    check_topic(path, fault, scenario, problems);
    const RequestKind* request = kind_with_probe(fault.when);
    if (kind && is_of_program(*kind) && request != nullptr && is_of_file(*request))
      problems.add(path + ".when", "this fault cannot hit a call on a file; use kind = 'kill'");
    if (kind) check_change(path, fault, *kind, scenario, problems);
    if (kind) check_timing(path, fault, *kind, problems);
    if (kind == FaultKind::unresolved_names &&
        std::ranges::any_of(programs_of(scenario), &Program::real_time))
      problems.add(path + ".kind", "in real time the program has the machine's own resolver");
  };
  for (std::size_t i = 0; i < scenario.faults.size(); ++i)
    check(item_path("fault", i), scenario.faults[i], scenario.faults[i].kind);
  for (const auto& [name, family] : scenario.chaos.families)
    check(path_below("chaos", name), family, family_kind(name, family));
}

class ProgramChecker {
 public:
  ProgramChecker(const Scenario& scenario, std::size_t index, Problems& problems)
      : scenario_(scenario),
        all_(programs_of(scenario)),
        program_(all_[index]),
        path_(item_path("program", index)),
        problems_(problems) {}

  void check() {
    require(program_.role() != Role::final, "role",
            "role = \"final\" is not supported here. To read the final state, add sh:COMMAND to "
            "`writes`");
    check_kind("protocol", program_.protocol, false);
    if (!program_.built_in.empty()) check_kind("built_in", program_.built_in, true);
    check_addresses("addresses", program_.addresses);
    check_addresses("broker_addresses", program_.broker_addresses);
    for (const std::string& host : program_.hosts)
      require(
          host.find(':') == std::string::npos && host != "localhost" && parse_url("tcp://" + host),
          "hosts", "expected a host name without a port, got '" + host + "'");
    for (const auto& [name, value] : program_.exports) check_template("exports", value.text);
    if (program_.role() == Role::server) return check_server();

    check_application();
    check_identity();
    check_system();
    for (const IoChannel& item : program_.reads) check_channel("reads", item);
    for (const IoChannel& item : program_.writes) check_channel("writes", item);
    for (const IoChannel& item : program_.dead_letter) check_channel("dead_letter", item);
    for (const std::string& item : program_.setup) {
      const Result<SetupStep> step = parse_setup_step(item, all_);
      if (!step) require(false, "setup", step.error().detail);
    }
  }

 private:
  void require(bool holds, std::string_view key, const std::string& complaint) {
    if (!holds) problems_.add(path_ + "." + std::string(key), complaint);
  }

  void check_addresses(std::string_view key, const std::vector<std::string>& addresses) {
    for (const std::string& address : addresses) {
      const Result<Endpoint> parsed = parse_endpoint(address);
      require(parsed && parse_url("tcp://" + address), key,
              "expected HOST:PORT, got '" + address + "'");
    }
  }

  void check_template(std::string_view key, const std::string& text) {
    const Result<std::string> filled =
        fill_template(text, program_, "node-0", template_names(all_, program_));
    if (!filled) require(false, key, filled.error().detail);
  }

  void check_kind(std::string_view key, const std::string& value, bool is_built_in) {
    std::vector<std::string_view> known;
    for (const ServerKind* kind : server_kinds()) {
      if (is_built_in ? kind->make_built_in != nullptr : !kind->protocol.empty())
        known.push_back(is_built_in ? kind->name : kind->protocol);
    }
    require(std::ranges::count(known, value) > 0, key, unknown_word("name", value, known));
  }

  void check_server() {
    require(ApplicationKeys(program_) == ApplicationKeys(), "role",
            "a program without `reads` or `writes` is a server; an application needs one of them, "
            "or role = \"client\"");
    check_template("query", program_.query);
    check_template("script", program_.script);
    require(program_.responses.empty() || program_.is_mock_server(), "responses",
            "only a mock server has responses");
    for (const std::string& rule : program_.responses)
      require(parse_response_rule(rule).has_value(), "responses",
              "expected METHOD /PATH STATUS [BODY], got '" + rule + "'");
    if (program_.built_in.empty())
      return check_program(program_, true, template_names(all_, program_), path_, problems_);

    ProgramSpec only_readiness;
    only_readiness.ready = program_.ready;
    require(ProgramSpec(program_) == only_readiness && program_.ready.port != 0, "built_in",
            "such a server has a `ready.port`, and no command, files or variables");
  }

  void check_application() {
    require(!program_.command.empty() && !program_.command.front().empty(), "command",
            "expected a program and its arguments");
    require(program_.init.empty() && program_.ready == Readiness() && program_.built_in.empty(),
            "role", "only a server has `init`, `ready` and `built_in`");
    require(program_.setup.empty() || all_.size() > 1, "setup",
            "this option prepares the servers of --with. Files for the program can be made before "
            "the test");
    require(program_.tls || program_.tls_ca.empty(), "tls_ca", "this setting needs tls = true");

    require(program_.input.empty() || !program_.reads.empty(), "input",
            "the program reads no topic that could receive this input");
    require(program_.input_template.empty() || !program_.reads.empty(), "input_template",
            "the program reads nothing that could receive this input");
    require(program_.input.empty() || program_.input_template.empty(), "input_template",
            "the input is either a file or generated");
    require(program_.enqueue.empty() ||
                (program_.reads.size() == 1 && is_queue(scenario_, program_.reads.front())),
            "enqueue", "name the one queue that the command fills, with --reads SERVER:QUEUE");
    require(!program_.input_transactions || takes_irregular_input(scenario_), "input_transactions",
            "this setting needs one application, which reads only topics");
    require(!program_.input_gaps || takes_irregular_input(scenario_), "input_gaps",
            "this setting needs one application, which reads only topics");
    require(!program_.input_turns || takes_input_in_turns(scenario_), "input_turns",
            "this setting needs one simulated application, which reads only topics or queues, and "
            "has none of confirms, input_time, input_transactions and input_gaps");

    const bool is_alone =
        all_.size() == 1 && !program_.tls && !program_.login && program_.broker_addresses.empty();
    require(!program_.real_time || is_alone, "real_time",
            "real time offers only the brokers, without TLS and at localhost:9092");
    const bool has_other_promise =
        program_.guarantee == checkers::Guarantee::last_value || !program_.confirms.empty();
    require(program_.dead_letter.empty() || !has_other_promise, "dead_letter",
            "this cannot be combined with last-value or confirmations");
  }

  void check_system() {
    const auto is_request = [this](const IoChannel& item) {
      return !takes_messages(scenario_, item);
    };
    const bool has_requests = std::ranges::any_of(program_.reads, is_request);
    require(has_requests || program_.concurrency == 1, "concurrency",
            "this needs requests in `reads`. A client has `count`");
    require(has_requests || program_.retries == 0, "retries",
            "this needs requests in `reads`. A client repeats its own requests");
    require(program_.writes.empty() || !has_clients(scenario_), "writes",
            "the output of a client's failed request cannot be told from a lost one. Use `reads` "
            "in place of `client`, or a check");
    require(!program_.input_limit || program_.writes.empty(), "input_limit",
            "the baseline's output needs all the input");

    const SystemKeys& keys = program_.system;
    if (keys == SystemKeys()) return;
    require(
        system_owner(scenario_) == &program_, "check",
        "`prepare`, `client` and `check` belong to the whole test; state them once, at its top");
    require(!program_.real_time, "real_time", "real time offers no `prepare`, `client` or `check`");
    require(program_.input_time != Duration{}, "input_time",
            "the input follows the start of the services");
    require(has_input(scenario_, program_), keys.checks.empty() ? "prepare" : "check",
            "the test has no input; add `client` or `reads`");
    require(keys.clients.empty() || has_checks(scenario_), "client",
            "nothing would be verified; add a [check]");
    for (const ClientCommand& client : keys.clients)
      require(!client.command.empty() && !client.command.front().empty(), "client",
              "expected a command");
    for (const Check& check : keys.checks) {
      require(!check.name.empty() && std::ranges::count(keys.checks, check.name, &Check::name) == 1,
              "check", "each check needs a name of its own");
      check_query(check);
    }
  }

  void check_query(const Check& check) {
    const IoChannel& query = check.query;
    const std::string name = "'" + check.name + "': ";
    if (query.text.empty() || (!query.is_command() && query.kind != IoChannel::Kind::server))
      return require(false, "check", name + "expected SERVER:QUERY, SERVICE:COMMAND or sh:COMMAND");

    std::vector<std::string_view> known{"sh"};
    for (const Program& other : all_) {
      if (other.role() == Role::client || (!other.query.empty() && !check.by_status))
        known.push_back(other.name);
    }
    require(std::ranges::count(known, query.prefix) > 0, "check",
            name + unknown_word("database or service", query.prefix, known));
  }

  void check_channel(std::string_view key, const IoChannel& channel) {
    const std::string& item = channel.item;
    const bool is_input = key == "reads";
    if (channel.kind == IoChannel::Kind::printed)
      return require(key == "writes" && !item.empty(), key, "expected a topic");
    if (channel.kind == IoChannel::Kind::topic) return check_topic_channel(key, item);

    require(!program_.real_time, key, "in real time there are only topics and printed lines");
    require(program_.confirms.empty() || (!is_input && is_queue(scenario_, channel)), "confirms",
            "this works only with topics, and with queues that the program writes");
    const auto has_last_values = [](const Program& one) {
      return one.guarantee == checkers::Guarantee::last_value;
    };
    if (channel.kind == IoChannel::Kind::http) {
      require(
          is_input, key,
          "name the calls of a mock server as NAME:METHOD /PATH, after --with http://NAME:PORT");
      const std::optional<Url> url = parse_url(channel.text);
      require(url && channel.text.starts_with("http:"), key, "expected http://HOST:PORT/PATH");
      require(!url || (url->user.empty() && url->password.empty()), key,
              "the requests are sent without a login, and a report would store it: take it out of "
              "the URL");
      require(program_.input_time != Duration{}, "input_time",
              "no request can be sent before the program starts");
      return require(std::ranges::none_of(all_, has_last_values), "guarantee",
                     "a request may fail, so the last values are not known");
    }

    if (is_queue(scenario_, channel)) return check_queue_channel(key, channel);

    const Program* server = program_named(scenario_, channel.prefix);
    const bool is_mock_server = server != nullptr && server->is_mock_server() && !is_input;
    require(is_mock_server || !channel.text.empty() || (is_input && !program_.input.empty()), key,
            "expected a statement after the colon");
    if (channel.kind == IoChannel::Kind::command || is_mock_server) return;

    std::vector<std::string_view> known{"sh"};
    for (const Program& other : all_) {
      if (other.role() == Role::server) known.push_back(other.name);
    }
    if (server == nullptr && preset_for(channel.prefix))
      return require(false, key,
                     fmt::format("the test has no server '{0}'; add --with {0}", channel.prefix));
    if (server == nullptr)
      return require(false, key,
                     unknown_word("server", channel.prefix, known) + " (--with adds one)");
    require(!is_input || server->protocol != cluster_kind().protocol, key,
            "a further cluster gets no input. Give the cluster that the program reads to "
            "--broker-address, and the other one to --with");
    require(
        !server->query.empty(), key,
        "'" + server->name + "' has no `query`, and its `protocol` has no queues; use sh:COMMAND");
  }

  void check_queue_channel(std::string_view key, const IoChannel& channel) {
    const std::string& name = channel.text;
    require(!name.empty(), key, "expected the name of a queue after the colon");
    if (key == "reads") {
      require(program_.input_time != Duration{}, "input_time",
              "a queue gets its input only after the program has subscribed");
      require(name.find_first_of("*>") == std::string::npos, key,
              "the input is sent to this name, so it cannot have a wildcard");
    }

    // The harness would take the messages away from their reader.
    for (const Program* other : applications_of(scenario_)) {
      const bool is_own_entry = other == &program_ && key == "reads";
      require(is_own_entry || !has_item(other->reads, channel.item), key,
              "'" + channel.item + "' is also read by " + other->name +
                  ". Leave a queue between two applications out of both `reads` and `writes`");
    }
  }

  void check_topic_channel(std::string_view key, const std::string& topic) {
    std::vector<std::string_view> topics;
    const std::map<std::string, std::int64_t> known = cluster().topics_in(scenario_);
    for (const auto& [name, partitions] : known) topics.push_back(name);
    require(std::ranges::count(topics, topic) > 0, key, unknown_word("topic", topic, topics));
    if (key == "reads") return;

    require(!has_item(program_.reads, topic), key,
            "'" + topic + "' is also read, so its records prove nothing");
    for (const Program* earlier : applications_of(scenario_)) {
      if (earlier == &program_) break;
      require(!has_item(earlier->reads, topic), key,
              "'" + topic + "' closes a cycle; leave it out here and in " + earlier->name);
      require(!has_item(earlier->writes, topic), key,
              earlier->name + " writes '" + topic + "' too; name it only in the later one");
    }
  }

  void check_identity() {
    const bool is_last_value = program_.guarantee == checkers::Guarantee::last_value;
    const bool prints = has_item(program_.writes, standard_output);
    require(!program_.ordered || !is_last_value, "ordered",
            "last-value checks only the last record of each key");
    require(!is_last_value || !prints || !program_.id.empty(), "id",
            "last-value of printed lines needs a pattern that finds the key");
    require(program_.confirms.empty() || !(is_last_value || prints), "confirms",
            "this works only with at-least-once or exactly-once of topics or queues");
    require(program_.id != "key" || !(is_last_value || prints || program_.ordered), "id",
            "'key' cannot tell the records of one key apart, and a printed line has none; name a "
            "part of the value");
    require(!program_.real_time || program_.count + program_.spare == 1, "count",
            "in real time the connections of instances cannot be told apart");

    require(program_.ignore.empty() || program_.id.empty(), "ignore",
            "`id` already selects the only part that is compared");

    // Each key is added in turn, so that an error names the right one.
    Program partial;
    const auto check_key = [&](std::string_view key, auto member) {
      partial.*member = program_.*member;
      const Result<Identity> identity = Identity::of(partial);
      require(identity.has_value(), key, identity.error().detail);
      return identity.has_value();
    };
    if (check_key("id", &Program::id) && check_key("ignore", &Program::ignore))
      check_key("confirms", &Program::confirms);
  }

  const Scenario& scenario_;
  const std::vector<Program>& all_;
  const Program& program_;
  const std::string path_;
  Problems& problems_;
};

}  // namespace

void ApplicationSystem::check(const Scenario& scenario, Problems& problems) const {
  cluster_.check(scenario, problems);
  const std::vector<Program>& programs = programs_of(scenario);
  if (!has_programs(scenario) || !problems.all_was_read()) return;
  if (applications_of(scenario).empty())
    return problems.add("program", "expected an application, which has `reads` or `writes`");
  cluster().check_tables(scenario, problems);
  check_names(programs, problems);
  for (std::size_t index = 0; index < programs.size(); ++index) {
    const std::string path = item_path("program", index);
    ProgramChecker(scenario, index, problems).check();
    if (programs[index].role() == Role::server)
      refuse_keys_of_servers(programs[index], path, problems);
    if (!programs[index].inherit_environment.empty())
      problems.add(path + ".inherit_environment",
                   "the programs of an application's test inherit all variables");
  }
  check_faults_of_program(scenario, problems);
}

}  // namespace faultline::harness
