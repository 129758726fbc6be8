// Program represents a scenario's [[program]] table. It describes a server, a client that prints
// its history, or an application with its inputs, outputs and guarantees. The references are
// docs/guides/testing/servers.md and docs/guides/applications/input-and-faults.md.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/secret.h"
#include "checkers/output_guarantee.h"
#include "harness/programs/channel.h"
#include "harness/programs/program_spec.h"
#include "harness/programs/system_keys.h"

namespace faultline::harness {

enum class Role : std::uint8_t {
  server,
  client,  // Runs from the start of the workload.
  /// Runs after the servers have recovered and the clients have ended, until it exits with status
  /// 0.
  final,
};
EnumNames<Role> names_of(Role);

/// Says who is blamed for a finding.
enum class Suspect : std::uint8_t { program, broker, library };
EnumNames<Suspect> names_of(Suspect);

/// A finding that breaks no guarantee. It fails a run only if `fail_on` names it.
enum class Warning : std::uint8_t {
  crash,
  rewind,
  standstill,
  hang,
  stopped_commits,
  failed_sends,
  aborted_input,
  blocked,
  stop_duplicates
};
EnumNames<Warning> names_of(Warning);

/// These keys say what a program offers to the applications beside it.
struct ServiceKeys {
  /// The protocol separates the traffic into requests, so that a fault can wait for a particular
  /// request. With "tcp", each burst of bytes is a request. See app/model/server_kind.h.
  std::string protocol = "tcp";
  std::string built_in;  // Names a server that is a part of Faultline, and needs no command.
  /// Each HOST:PORT is routed to `ready.port`, or to PORT itself if `ready.port` is unset.
  std::vector<std::string> addresses;
  std::vector<std::string> hosts;  // Further names of its nodes, for all ports.
  Named<ConfigText> exports;  // The other programs get these variables. The values are templates.
  std::string query;  // This shell script runs the query "$1", and prints a row on each line.
  /// The query's first output line holds the column names, separated by tabs.
  bool query_header = false;
  std::string script;  // This shell script runs the SQL file "$1".
  /// This query lists the columns that sequences fill, as a table and a column in each row.
  std::string generated_columns;
  std::string advance_sequences;  // This statement makes each sequence skip a thousand values.
  /// The responses of the built-in mock server, such as "POST /charges 201 {}".
  std::vector<std::string> responses;

  bool operator==(const ServiceKeys&) const = default;
};

/// These keys describe an application's environment, input, output and guarantees.
struct ApplicationKeys {
  std::vector<std::string> pass_environment;  // See passed_environment.h.
  /// The values that the command line or the project file has for those. They are no key of a file.
  std::map<std::string, Secret> passed_values;
  std::vector<std::string> setup;  // These steps run once, and each run starts from their result.
  std::vector<std::string> broker_addresses;  // The brokers are also reachable at each HOST:PORT.
  bool tls = false;                           // The brokers and the mock servers also speak TLS.
  std::string tls_ca;  // The path at which the program finds the certificate of the TLS authority.
  bool login = false;  // The brokers accept the login in $FAULTLINE_LOGIN.

  SystemKeys system;
  /// The folder of the set-up, the input, the clients and the checks, if it is not `directory`.
  std::string test_directory;

  Channels reads;
  Channels writes;
  Channels dead_letter;  // An input that arrives here is not expected in `writes`.
  /// The channels and the services that may stay idle in the baseline, or refuse each write.
  std::vector<std::string> unused;

  checkers::Guarantee guarantee = checkers::Guarantee::at_least_once;
  bool ordered = false;
  std::vector<Warning> fail_on;
  std::string id;                   // Identifies a record (app/records/identity.h).
  std::vector<std::string> ignore;  // The columns or JSON members that are not compared.
  /// A record is expected only if the program confirms it by printing a line that matches this
  /// pattern.
  std::string confirms;

  /// How long missing output is awaited on the program's own clock (app/check/pending.h).
  std::optional<Duration> settle;
  bool settle_always = false;  // Extra output is awaited for that long too.

  std::string input;           // The input file. Without a file, the input is generated.
  std::string input_template;  // The generated records have this form.
  /// This shell command reads the input records, a line each, and enqueues a task for each of them.
  std::string enqueue;
  /// The number of records to generate for each item of `reads`.
  std::optional<std::int64_t> records;
  std::int64_t keys = 4;         // The number of values of {{key}}.
  std::int64_t concurrency = 1;  // So many requests of `reads` are in progress at once.
  std::int64_t retries = 0;      // A request with an unknown outcome is repeated so often.
  /// Only so many records are sent, and so many clients started. The baselines have them all.
  std::optional<std::int64_t> input_limit;
  /// The period over which the input arrives. With 0s, all input exists before the program starts.
  /// By default, the schedule depends on the program's timers and the faults
  /// (app/trace/input_schedule.h).
  std::optional<Duration> input_time;
  /// By default, the middle part of the input is spread over the scenario's duration. With this key
  /// it ends at another time, so that a longer run has the same beginning.
  std::optional<Duration> input_until;
  /// Whether the last part of the input waits for the end of the faults. By default it does, unless
  /// a fault waits for a request that only that part causes.
  std::optional<bool> input_waits;
  /// Most of the input, and the first round of the clients, is spread until `input_until`.
  bool input_flows = false;
  /// The input also has transactions that stay open for a while, and are then aborted.
  bool input_transactions = false;
  bool input_gaps = false;  // Compaction has left gaps between the first input records.
  /// The input comes in turns, each for the faults with that `turn` (app/trace/turn.h).
  bool input_turns = false;
  /// While nothing moves after a fault, timers fire late (app/check/coalescing.h).
  bool coalesce_timers = false;
  /// The baselines include runs that show which members may change (app/check/controls.h).
  bool control_runs = false;
  /// The program is known to make a dead letter of a refused record, so it must not lose that one.
  bool keeps_refused = false;
  bool share_restarts = false;  // See MachineOptions::shares_restarts.

  std::int64_t spare = 0;  // These further instances start only at an `add_instance` fault.
  bool real_time = false;
  Suspect suspect = Suspect::program;

  bool operator==(const ApplicationKeys&) const = default;
};

struct Program : ProgramSpec, ServiceKeys, ApplicationKeys {
  std::string name = "app";
  std::optional<Role> stated_role;
  std::int64_t count = 1;

  /// By default, a program that reads or writes is a client, and any other program is a server.
  Role role() const {
    return stated_role.value_or(reads.empty() && writes.empty() ? Role::server : Role::client);
  }
  /// Returns: "NAME-0", "NAME-1" and so on. The spare instances come last.
  NodeNames nodes() const;
  const std::string& test_folder() const {
    return test_directory.empty() ? directory : test_directory;
  }
  bool is_mock_server() const { return built_in == "http"; }
  /// Returns `writes`, followed by any additional items of `dead_letter`.
  Channels outputs() const;
  /// Returns the output with this item. That is standard output if the program has no such one.
  const IoChannel& output(std::string_view item) const;

  bool operator==(const Program&) const = default;
};

void describe(Fields& fields, Program& program);
/// A table with the key `use` starts from that preset (presets.h).
void read_value(const Source& source, Program& program);

TemplateNames template_names(std::span<const Program> all, const Program& own);
/// Adds the nodes of servers and clients, and the sets "NAME" and "all NAME".
void add_programs(Topology& topology, std::span<const Program> programs);
ExternalProgram external_program(const Program& program);
/// Reports each name that is already taken or is not a valid host name.
void check_names(std::span<const Program> programs, Problems& problems);

}  // namespace faultline::harness

namespace faultline::checkers {
/// The scenario reader finds this function by argument-dependent lookup.
harness::EnumNames<Guarantee> names_of(Guarantee);
}  // namespace faultline::checkers
