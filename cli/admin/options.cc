// Defines the options and the help of the commands that administer a cluster.
#include <CLI/CLI.hpp>

#include "cli/admin/acl.h"
#include "cli/admin/config.h"
#include "cli/admin/group.h"
#include "cli/admin/health.h"
#include "cli/admin/leaders.h"
#include "cli/admin/quorum.h"
#include "cli/admin/quota.h"
#include "cli/admin/reassign.h"
#include "cli/admin/topic.h"
#include "cli/admin/transaction.h"
#include "cli/admin/unregister.h"
#include "cli/admin/user.h"
#include "cli/commands.h"
#include "cli/common/shared_options.h"

namespace faultline::cli {
namespace {

constexpr const char* exit_codes =
    "Exit status: 0 done, 1 refused, 2 bad usage, 5 internal error, 6 no broker reached.";

CLI::App* add_noun(CLI::App& app, const std::string& name, const char* what) {
  CLI::App* noun = app.add_subcommand(name, what);
  noun->require_subcommand(1);
  noun->footer("faultline " + name +
               " SUBCOMMAND --help shows a command's options and exit statuses.");
  return noun;
}

/// Adds a subcommand to `noun`, with the options for connecting to the cluster and the function to
/// run.
template <class Options>
CLI::App* add_verb(CLI::App& noun, const char* name, const char* what, Options& options,
                   Command& command, typename Options::Action action,
                   ExitCode (*run)(const Options&)) {
  CLI::App* verb = noun.add_subcommand(name, what);
  add_client_options(*verb, options.client);
  verb->callback([&options, &command, action, run] {
    options.action = action;
    command = [&options, run] { return run(options); };
  });
  verb->footer(exit_codes);
  return verb;
}

void add_json(CLI::App& sub, bool& json) {
  sub.add_flag("--json", json, "Print the result as JSON");
}

void add_user(CLI::App& app, UserOptions& options, Command& command) {
  using Action = UserOptions::Action;
  CLI::App* sub = add_noun(
      app, "user", "List the users who log in with SCRAM, set their passwords, or delete them");

  CLI::App* list =
      add_verb(*sub, "list", "Print each user's mechanisms", options, command, Action::list, &user);
  list->add_option("NAME", options.name, "Default: all");
  add_json(*list, options.json);

  const auto add = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = add_verb(*sub, name, what, options, command, action, &user);
    verb->add_option("NAME", options.name)->required();
    verb->add_option("--mechanism", options.mechanism, "Default: both")
        ->check(CLI::IsMember({"SCRAM-SHA-256", "SCRAM-SHA-512"}));
    return verb;
  };

  CLI::App* set = add(
      "set", "Create a user, or change the password; it is read from the terminal or from stdin",
      Action::set);
  set->add_option_function<std::string>(
      "--password",
      [&options](const std::string& password) { options.password = Secret(password); },
      "The password, instead of stdin; other users of this machine can see it");
  // The parser's own error would quote a password that was typed after the name.
  set->add_option_function<std::vector<std::string>>(
         "EXTRA",
         [](const std::vector<std::string>&) {
           throw CLI::ValidationError("expected only the user's name; give the password on stdin");
         })
      ->group("");
  set->add_option("--iterations", options.iterations,
                  "The number of iterations of the password hash")
      ->check(CLI::Range(4096, 16384))
      ->capture_default_str();
  add("delete", "Delete a user; connections stay until connections.max.reauth.ms has passed",
      Action::remove)
      ->add_flag("--force", options.force,
                 "Also delete the password that this command logs in with");
}

void add_health(CLI::App& app, HealthOptions& options, Command& command) {
  CLI::App* sub =
      app.add_subcommand("health", "Report what is wrong with a cluster, and how to fix it");
  // The command waits this long for each broker that is down, and for a quorum without a leader.
  options.client.timeout_ms = 5'000;
  add_client_options(*sub, options.client);
  sub->add_option("--zookeeper", options.zookeeper,
                  "Check these servers of a ZooKeeper ensemble instead")
      ->type_name("HOST:PORT,...");
  sub->add_flag("--strict", options.is_strict,
                "Exit with 1 also if there is only advice on risky settings");
  add_output_options(*sub, options.json, options.ci);
  sub->footer(
      "It only reads, and works with Apache Kafka too. Guide: docs/guides/servers/monitor.md\n"
      "Exit status: 0 healthy, 1 there are problems, 2 bad usage, 5 internal error, 6 no broker "
      "reached, 130 interrupted.");
  sub->callback([&] { command = [&] { return check_health(options); }; });
}

/// Adds --set, and --config as kafka-topics.sh spells it.
void add_topic_settings(CLI::App& verb, std::vector<std::string>& settings) {
  CLI::Option* set = add_set_option(verb, settings, "A topic setting, such as retention.ms=60000");
  const auto pass_on = [set](const std::string& value) { set->add_result(value); };
  verb.add_option_function<std::string>("--config", pass_on)->trigger_on_parse()->group("");
}

void add_topic(CLI::App& app, TopicOptions& options, Command& command) {
  using Action = TopicOptions::Action;
  CLI::App* sub = add_noun(app, "topic", "Create, list, describe, delete, alter or grow topics");
  const auto add = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = add_verb(*sub, name, what, options, command, action, &topic);
    if (action != Action::list) verb->add_option("TOPIC", options.topic)->required();
    return verb;
  };

  CLI::App* create = add("create", "Create a topic", Action::create);
  create->add_option("--partitions", options.partitions, "Default: the broker's num.partitions");
  create->add_option("--replication-factor", options.replication_factor,
                     "Default: the broker's default.replication.factor");
  add_topic_settings(*create, options.configs);

  add_json(*add("list", "Print the name and the number of partitions of each topic", Action::list),
           options.json);
  add_json(
      *add("describe", "Print leaders, offsets and configuration of a topic", Action::describe),
      options.json);
  add_json(
      *add("compaction", "Print how far each replica of a topic is compacted", Action::compaction),
      options.json);
  add("delete", "Delete a topic", Action::remove);

  CLI::App* alter =
      add("alter", "Change the configuration of a topic, or add partitions", Action::alter);
  alter->add_option("--partitions", options.partitions, "The new total number of partitions");
  add_topic_settings(*alter, options.configs);
  alter->add_option("--unset", options.removed, "Reset a setting to its default")
      ->type_name("KEY")
      ->allow_extra_args(false);

  CLI::App* grow = add("grow", "Add partitions to a topic", Action::grow);
  grow->add_option("PARTITIONS", options.partitions, "The new total number of partitions")
      ->required()
      ->check(CLI::PositiveNumber);
}

CLI::Option* add_partitions(CLI::App& verb, std::vector<std::string>& partitions,
                            const char* what) {
  return verb.add_option("-t,--topic", partitions, what)
      ->type_name("TOPIC[:PARTITION]")
      ->allow_extra_args(false);
}

CLI::Option* add_state(CLI::App& verb, std::string& state, const std::vector<std::string>& states) {
  return verb.add_option("--state", state, "List only those in this state")
      ->transform(CLI::IsMember(states, CLI::ignore_case));
}

void add_reset_options(CLI::App& reset, GroupOptions& options) {
  add_partitions(reset, options.partitions,
                 "Default: all partitions for which the group has offsets");
  CLI::Option* execute = reset.add_flag("--execute", options.execute, "Commit the new offsets");
  reset.add_flag("--share", options.is_share,
                 "If the group does not exist yet, make it a share group");
  reset.add_flag("--dry-run")
      ->description("Only print the new offsets (default)")
      ->excludes(execute);

  CLI::App* where = reset.add_option_group("Where to")->require_option(1)->footer("");
  ResetTarget& target = options.target;
  where->add_flag("--to-earliest", target.earliest, "The start of each log");
  where->add_flag("--to-latest", target.latest, "The end of each log");
  where->add_option("--to-offset", target.offset, "This offset, or the nearest in the log")
      ->check(CLI::NonNegativeNumber);
  where->add_option("--shift-by", target.shift, "This many offsets forward, or back if negative");
  where->add_option("--to-datetime", target.datetime,
                    "The first record since 2026-01-31T12:00:00; UTC without a zone");
  where->add_option("--by-duration", target.duration,
                    "The first record of the last 90s, 15m or 2h");
}

void add_group(CLI::App& app, GroupOptions& options, Command& command) {
  using Action = GroupOptions::Action;
  CLI::App* sub =
      add_noun(app, "group", "List, describe, reset or delete consumer groups and share groups");
  const auto add = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = add_verb(*sub, name, what, options, command, action, &group_command);
    if (action != Action::list) verb->add_option("GROUP", options.group)->required();
    add_json(*verb, options.json);
    return verb;
  };

  add_state(
      *add("list", "Print type, state and coordinator of each group", Action::list), options.state,
      {"Empty", "Stable", "PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling"});
  add("describe", "Print members, assignments, offsets and lag of a group", Action::describe);
  add_reset_options(*add("reset-offsets", "Choose where a group without members resumes reading",
                         Action::reset_offsets),
                    options);
  add_partitions(
      *add("delete", "Delete a group without members, and its offsets", Action::remove),
      options.partitions,
      "Delete only these offsets; a consumer group may have members that read other topics");
}

void add_transaction(CLI::App& app, TransactionOptions& options, Command& command) {
  using Action = TransactionOptions::Action;
  CLI::App* sub =
      add_noun(app, "transaction", "List, describe or abort transactions, including hanging ones");
  const auto add = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = add_verb(*sub, name, what, options, command, action, &transaction_command);
    add_json(*verb, options.json);
    return verb;
  };
  const auto add_hanging = [&](CLI::App& verb) {
    CLI::Option* hanging =
        verb.add_flag("--hanging", options.hanging,
                      "Transactions that are open in a partition but unknown to coordinators");
    add_partitions(verb, options.partitions, "Look for hanging transactions only in this topic")
        ->needs(hanging);
    return hanging;
  };

  CLI::App* list =
      add("list", "Print state and coordinator of each transactional id", Action::list);
  add_state(
      *list, options.state,
      {"Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort"})
      ->excludes(add_hanging(*list));

  add("describe", "Print producer, age and partitions of a transaction", Action::describe)
      ->add_option("ID", options.id, "Its transactional.id")
      ->required();

  CLI::App* aborting =
      add("abort", "Abort a transaction and fence its producer, or abort those that hang",
          Action::abort);
  aborting->add_option("ID", options.id, "Its transactional.id")
      ->excludes(add_hanging(*aborting)->needs("--topic"));
}

void add_config(CLI::App& app, ConfigOptions& options, Command& command) {
  using Action = ConfigOptions::Action;
  CLI::App* sub =
      add_noun(app, "config", "Get, set or unset the configuration of a topic, a group or brokers");
  const auto add = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = add_verb(*sub, name, what, options, command, action, &config);
    verb->add_option("KIND", options.kind, "topic, group or broker")
        ->required()
        ->check(CLI::IsMember({"topic", "group", "broker"}));
    verb->add_option("NAME", options.name,
                     "A topic; a group; a broker's number, or 'default' for all brokers")
        ->required();
    CLI::Option* rest = verb->add_option("SETTINGS", options.settings)
                            ->type_name(action == Action::set ? "KEY=VALUE" : "KEY");
    if (action != Action::get) rest->required();
    return verb;
  };

  add_json(*add("get", "Print settings; * marks those that differ from the default", Action::get),
           options.json);
  add("set", "Change settings", Action::set);
  add("unset", "Reset settings to their defaults", Action::unset);
}

void add_acl(CLI::App& app, AclOptions& options, Command& command) {
  using Action = AclOptions::Action;
  CLI::App* sub = add_noun(app, "acl", "List, add or remove ACLs");
  const auto add = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = add_verb(*sub, name, what, options, command, action, &acl_command);
    const auto add_list = [&](const char* flag, std::vector<std::string>& values, const char* type,
                              const char* help) {
      return verb->add_option(flag, values, help)->type_name(type)->allow_extra_args(false);
    };

    add_list("--principal", options.principals, "PRINCIPAL",
             "User:alice, or alice; '*' for all users")
        ->required(action != Action::list);
    CLI::Option* topics = add_list("-t,--topic", options.topics, "NAME", "A topic; '*' for all");
    CLI::Option* groups = add_list("--group", options.groups, "NAME", "A group; '*' for all");
    add_list("--transactional-id", options.transactional_ids, "NAME",
             "A transactional id; '*' for all");
    verb->add_flag("--cluster", options.cluster, "The cluster");
    CLI::Option* prefixed =
        verb->add_flag("--prefixed", options.prefixed, "The names are prefixes");
    add_json(*verb, options.json);
    if (action == Action::list) {
      verb->add_flag("--covering", options.covering,
                     "Also the prefixes and wildcards that cover the names")
          ->excludes(prefixed);
      return;
    }

    add_list("--operation", options.operations, "OPERATION",
             "Read, Write, Create, Delete, Alter, Describe, All, ...");
    add_list("--host", options.hosts, "ADDRESS[/BITS]",
             "Where the client connects from; default: '*', any host");
    CLI::Option* deny = verb->add_flag("--deny", options.deny,
                                       "The ACLs deny the operations instead of allowing them");
    verb->add_flag("--producer", options.producer,
                   "Write, Describe and Create on topics; Write and Describe on transactional ids")
        ->needs(topics)
        ->excludes(deny);
    verb->add_flag("--consumer", options.consumer, "Read and Describe on topics; Read on groups")
        ->needs(topics, groups)
        ->excludes(deny);
  };

  add("list", "Print all ACLs, or those of some principals or resources", Action::list);
  add("add", "Add an ACL for each combination of principal, host, resource and operation",
      Action::add);
  add("remove", "Remove the ACLs that `add` makes with the same options", Action::remove);
}

void add_quota(CLI::App& app, QuotaOptions& options, Command& command) {
  using Action = QuotaOptions::Action;
  CLI::App* sub = add_noun(app, "quota",
                           "Describe, set or remove the quotas of users, client ids and addresses");
  const auto add = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = add_verb(*sub, name, what, options, command, action, &quota_command);
    const auto add_part = [&](const std::string& option, const std::string& noun,
                              QuotaOptions::Part& part) {
      CLI::Option* named = verb->add_option("--" + option, part.name, "This " + noun);
      verb->add_flag("--default-" + option, part.is_default,
                     "Each " + noun + " without a quota of its own")
          ->excludes(named);
    };
    add_part("user", "user", options.user);
    add_part("client-id", "client id", options.client_id);
    add_part("ip", "IP address", options.ip);
    return verb;
  };

  add_json(
      *add("describe", "Print all quotas, or those of the matching entities", Action::describe),
      options.json);

  constexpr const char* keys =
      "producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate; for "
      "an address connection_creation_rate";
  add("set", "Set quotas of an entity", Action::set)
      ->add_option("QUOTAS", options.quotas, keys)
      ->type_name("KEY=VALUE")
      ->required();
  add("remove", "Remove quotas of an entity", Action::remove)
      ->add_option("KEYS", options.quotas, keys)
      ->required();
}

void add_leaders(CLI::App& app, LeadersOptions& options, Command& command) {
  CLI::App* sub = add_noun(app, "leaders", "Elect partition leaders");
  CLI::App* elect = sub->add_subcommand("elect", "Give partitions back to their preferred leaders");
  add_client_options(*elect, options.client);
  elect->add_option("PARTITION", options.partitions,
                    "TOPIC or TOPIC:PARTITION; all if none is named");
  CLI::Option* preferred_flag =
      elect->add_flag("--preferred")
          ->description("The first of the replicas, if it is in sync (default)");
  elect
      ->add_flag("--unclean", options.unclean,
                 "Any live replica, where no eligible one is left: records may be lost")
      ->excludes(preferred_flag);
  add_json(*elect, options.json);
  elect->footer(exit_codes);
  elect->callback([&] { command = [&] { return leaders(options); }; });
}

void add_reassign(CLI::App& app, ReassignOptions& options, Command& command) {
  using Action = ReassignOptions::Action;
  CLI::App* sub = add_noun(app, "reassign", "Move replicas to other brokers");
  const auto add = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = add_verb(*sub, name, what, options, command, action, &reassign);
    add_json(*verb, options.json);
    return verb;
  };

  const char* plan =
      R"({"partitions": [{"topic": "a", "partition": 0, "replicas": [1, 2]}]}, as Kafka's tool reads it)";
  CLI::App* start = add("start", "Begin moves", Action::start);
  start->add_option("MOVE", options.moves,
                    "TOPIC:PARTITION=BROKER,BROKER: the new replicas, the preferred leader first");
  start->add_option("--plan", options.plan, plan)->type_name("FILE");

  add("status", "Print the moves that are in progress", Action::status);

  CLI::App* cancel =
      add("cancel", "Cancel moves; all that are in progress if none is named", Action::cancel);
  cancel->add_option("PARTITION", options.moves, "TOPIC:PARTITION");
  cancel->add_option("--plan", options.plan, plan)->type_name("FILE");

  add_verb(*sub, "wait", "Wait until no move is in progress, and remove all throttles", options,
           command, Action::wait, &reassign);

  CLI::App* balance =
      add("balance", "Plan moves that even out the replicas and leaders of all brokers",
          Action::balance);
  CLI::App* drain =
      add("drain", "Plan moves that take all replicas off brokers, dead or alive", Action::drain);
  drain->add_option("BROKER", options.brokers, "Their node.id")
      ->required()
      ->check(CLI::NonNegativeNumber);
  drain->add_flag("--shrink", options.shrink,
                  "A partition that is on all other brokers already gets fewer replicas");
  for (CLI::App* verb : {balance, drain}) {
    verb->add_flag("--execute", options.execute,
                   "Execute the plan and wait until it is done; default: only print it");
    verb->add_option(
            "--throttle", options.throttle_bytes_per_second,
            "Bytes per second that each broker sends or receives for the moves; 0: no limit")
        ->check(CLI::NonNegativeNumber)
        ->type_name("BYTES")
        ->capture_default_str();
  }
}

void add_unregister(CLI::App& app, UnregisterOptions& options, Command& command) {
  CLI::App* sub = app.add_subcommand(
      "unregister", "Remove a broker that will not come back from the cluster and from the quorum");
  add_client_options(*sub, options.client);
  sub->add_option("BROKER", options.broker, "Its node.id")
      ->required()
      ->check(CLI::NonNegativeNumber);
  sub->add_flag("--force", options.force, "Remove the node even if it still has replicas");
  sub->footer(exit_codes);
  sub->callback([&] { command = [&] { return unregister_command(options); }; });
}

void add_quorum(CLI::App& app, QuorumOptions& options, Command& command) {
  using Action = QuorumOptions::Action;
  CLI::App* sub = add_noun(app, "quorum", "Describe the metadata quorum, or change its voters");
  add_json(*add_verb(*sub, "describe", "Print leader, voters and observers", options, command,
                     Action::describe, &quorum),
           options.json);
  add_verb(*sub, "brokers", "Print the cluster's id and its registered brokers", options, command,
           Action::brokers, &quorum);

  const auto add = [&](const char* name, const char* what, Action action) {
    CLI::App* verb = add_verb(*sub, name, what, options, command, action, &quorum);
    verb->add_option("NODE", options.node, "Its node.id")
        ->required()
        ->check(CLI::NonNegativeNumber);
    verb->add_option("--directory", options.directory,
                     "The id of its data directory; default: as the quorum knows it");
    return verb;
  };

  for (CLI::App* verb :
       {add("add", "Make an observer a voter", Action::add),
        add("move", "Confirm that a voter runs at another address", Action::move)}) {
    verb->add_option("--listener", options.listener,
                     "The address at which other nodes reach its controller.listeners")
        ->required()
        ->type_name("HOST:PORT");
  }
  add("remove", "Remove a voter from the quorum", Action::remove);
}

}  // namespace

void add_admin_commands(CLI::App& app, CommandLine& line) {
  add_health(app, line.keep<HealthOptions>(), line.command);
  add_topic(app, line.keep<TopicOptions>(), line.command);
  add_group(app, line.keep<GroupOptions>(), line.command);
  add_transaction(app, line.keep<TransactionOptions>(), line.command);
  add_config(app, line.keep<ConfigOptions>(), line.command);
  add_user(app, line.keep<UserOptions>(), line.command);
  add_acl(app, line.keep<AclOptions>(), line.command);
  add_quota(app, line.keep<QuotaOptions>(), line.command);
  add_leaders(app, line.keep<LeadersOptions>(), line.command);
  add_reassign(app, line.keep<ReassignOptions>(), line.command);
  add_unregister(app, line.keep<UnregisterOptions>(), line.command);
  add_quorum(app, line.keep<QuorumOptions>(), line.command);
}

}  // namespace faultline::cli
