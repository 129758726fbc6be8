// Besides what an error names, a run can show two needs. A program that reads only some partitions
// gets topics with one partition. A program that crashes without having read an env file gets the
// first such file of its project.
#include "app/init/needs.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/model/cluster.h"
#include "app/project/compose_jobs.h"
#include "app/project/compose_network.h"
#include "app/project/draft_clusters.h"
#include "app/project/repository.h"
#include "app/trace/wire_trace.h"
#include "harness/campaign/masked_output.h"
#include "harness/programs/presets.h"

namespace faultline::harness {
namespace {

bool is_host_name(const std::string& name) {
  return RE2::FullMatch(name, R"([A-Za-z][\w-]*(\.[\w-]+)*)");
}

/// Returns whether the output or the check is for a server that the draft does not have so far.
bool lacks_server(const Draft& draft, const std::string& item) {
  const IoChannel channel(item);
  return channel.kind == IoChannel::Kind::server &&
         std::ranges::none_of(draft.active("with"), [&](const std::string& word) {
           const Result<Program> server = preset_for(word);
           return !server || server->name == channel.prefix;  // A FILE.toml may have any name.
         });
}

}  // namespace

Draft NeedSupplier::for_watching(Draft draft) const {
  // A host that resolves lets the program show the port that it wants. And a test with such an
  // address has brokers, although it names no topic yet.
  if (draft.clusters.size() < 2)
    draft.add("broker_addresses", {to_string(cluster().usual_addresses().front())});
  for (const std::string& host : unknown_hosts_) draft.add("broker_addresses", {host + ":1"});

  // The user may name a server that an earlier `init` has found, and that this one has yet to find.
  std::erase_if(draft.lists["writes"],
                [this](const DraftLine& line) { return lacks_server(draft_, line.value); });
  std::erase_if(draft.checks,
                [this](const auto& check) { return lacks_server(draft_, check.second.value); });

  bool runs_sql = false;
  // A test sees the queues of a server that also has statements only if it names one.
  for (const std::string& word : draft_.active("with")) {
    const Result<Program> server = preset_for(word.substr(0, word.find(':')));
    runs_sql = runs_sql || word.ends_with(".toml") || (server && !server->script.empty());
    if (server && kind_of(*server).has_statements)
      draft.add("writes", {server->name + ":faultline-init"});
  }

  // The user's file of SQL waits until the program has shown its database.
  if (!runs_sql)
    std::erase_if(draft.lists["setup"],
                  [](const DraftLine& step) { return RE2::FullMatch(step.value, R"(\S+\.sql)"); });
  return draft;
}

bool NeedSupplier::supply(const Observation& seen, bool has_input) {
  used_servers_.insert(seen.used_servers.begin(), seen.used_servers.end());
  // Only the brokers get input, so they belong to the Kafka cluster from which the program reads.
  for (const std::string& server : seen.read_servers) {
    if (seen.inputs.empty() && tried_.insert("reads " + server).second &&
        give_brokers_to(server, draft_))
      return true;
    if (!seen.inputs.empty()) note_unfed_cluster(server, draft_);
  }
  bool has_changed = supply_in_server(with_request(seen.server_error, seen.failed_request));
  for (const std::string& step : seen.missing_steps) has_changed = supply_step(step) || has_changed;
  if (seen.skips_partitions && draft_.texts.try_emplace("partitions", DraftLine{"1"}).second) {
    draft_.notes.emplace_back(
        "The program reads only some partitions, so its topics get one. If your real ones have "
        "more, it loses the records there.");
    has_changed = true;
  }
  for (const std::string& topic : seen.missing_topics) {
    if (std::ranges::count(draft_.active("reads"), topic) == 0 && draft_.add("topics", {topic}))
      has_changed = true;
  }
  for (const std::string& address : seen.missing_addresses) {
    // A service of the test may not have listened yet.
    if (seen.origins.contains("http://" + address)) continue;
    const bool is_host = address.find(':') == std::string::npos;
    if (is_host ? is_host_name(address) && unknown_hosts_.insert(address).second
                : supply_address(address))
      has_changed = true;
  }
  return has_changed || (!seen.crash.empty() && (supply_variable(seen.last_words) ||
                                                 (!has_input && supply_env_file(seen))));
}

/// Many projects leave it to a Makefile or an editor to load their variables.
bool NeedSupplier::supply_env_file(const Observation& seen) {
  std::vector<DraftLine>& files = draft_.lists["env_file"];
  if (words_without_env_file_ == seen.last_words)
    files.back() = {files.back().value, "The program crashes with these variables too.", false};
  if (draft_.command.empty() || !files.empty()) return false;

  for (const char* name : {".env", ".env.local", "local.env", ".env.example", ".env.sample"}) {
    if (seen.opened_files.contains(std::filesystem::absolute(name))) return false;
    const Result<Variables> variables = parse_env_file(name, read_if_there(name).value_or(""), {});
    if (!variables || variables->empty()) continue;
    words_without_env_file_ = seen.last_words;
    return draft_.add("env_file", {name, "The program has crashed without these variables."});
  }
  return false;
}

/// A program that has crashed may name a variable which one of the servers would have set.
bool NeedSupplier::supply_variable(const std::vector<std::string>& lines) {
  const std::string text = fmt::format("{}", fmt::join(lines, "\n"));
  std::set<std::string> set_variables;
  for (const std::string& word : draft_.active("with")) {
    if (const Result<Program> server = preset_for(word)) {
      for (const auto& [name, value] : server->exports) set_variables.insert(name);
    }
  }

  for (const ServerKind* kind : server_kinds()) {
    const std::string word(kind->name);
    const Result<Program> preset = preset_for(word);
    const Program server = preset ? *preset : Program();
    for (const auto& [name, value] : server.exports) {
      if (!set_variables.contains(name) && RE2::PartialMatch(text, R"(\b)" + name + R"(\b)") &&
          path_with(server.package))
        return draft_.add(
            "with",
            {word,
             fmt::format("The program has ended with a message about {}, which this server sets.",
                         name)});
    }
  }
  return false;
}

/// The code or a configuration file may name Docker's host, whose ports are those of localhost.
bool NeedSupplier::supply_published(const std::string& address) {
  const std::size_t colon = address.rfind(':');
  if (!is_docker_host(address.substr(0, colon))) return false;
  const std::string local = "localhost" + address.substr(colon);
  if (std::ranges::count(draft_.active("broker_addresses"), local) > 0)
    return draft_.add("broker_addresses", {address});
  for (const std::string& word : draft_.active("with")) {
    if (word.ends_with("://" + local))
      return draft_.add("with", {word.substr(0, word.size() - local.size()) + address,
                                 "The program tries this address."});
  }
  return false;
}

bool NeedSupplier::supply_address(const std::string& address) {
  if (!tried_.insert(address).second) return false;
  if (supply_published(address)) return true;
  const ServerKind* usual = usual_server_at(address);
  if (usual != nullptr && usual->cluster != nullptr)
    return draft_.add("broker_addresses", {address});
  const std::string scheme(usual != nullptr ? scheme_of(*usual) : "");

  const std::string web_scheme = address.ends_with(":443") ? "https" : "http";
  const std::string url = (scheme.empty() ? web_scheme : scheme) + "://" + address;
  const Result<Program> server = preset_for(url);
  if (!server) return false;
  const Result<std::string> installed = path_with(server->package);
  if (!installed) {
    missing_server_ = fmt::format("The program tries {}. {}.", address, installed.error().detail);
    draft_.notes.push_back(missing_server_);
    draft_.add(
        "with",
        {url, "The program tries this address. Install the server, and enable this line.", false});
    return false;
  }

  const auto is_same_server = [&](const std::string& word) {
    const Result<Program> other = preset_for(word);
    return other && other->name == server->name;
  };
  if (!scheme.empty() && std::ranges::any_of(draft_.active("with"), is_same_server))
    draft_.notes.push_back(fmt::format(
        "The program tries {}, which now leads to '{}' too. For a separate server, write NAME={}.",
        address, server->name, url));
  if (scheme.empty()) guessed_mock_servers_[url] = server->name;
  return draft_.add("with",
                    {url, scheme.empty() ? "The program calls this address, and gets a mock server."
                                         : "The program tries this address."});
}

/// Returns whether the error names something that the server can be given.
bool NeedSupplier::supply_in_server(const std::string& error) {
  std::string server;
  std::string name;
  if (!RE2::PartialMatch(error, R"(^(\S+)-\d+ )", &server)) return false;
  // The services of a system may each have a login and a database in one server.
  constexpr std::pair<const char*, const char*> creations[] = {
      {R"re(role ("[\w-]+") does not exist)re", R"(create role \1 superuser login)"},
      {R"re(database ("[\w-]+") does not exist)re", R"(create database \1)"},
      {R"(Unknown database '([\w-]+)')", R"(create database `\1`)"}};
  for (const auto& [pattern, statement] : creations) {
    if (!RE2::Extract(error, pattern, statement, &name)) continue;
    // The first one goes into the URL, so that the queries of the test use it.
    if (!tried_.insert(server + pattern).second) return supply_step(server + ":" + name);
  }
  if (RE2::PartialMatch(error, R"re(role "([\w-]+)" does not exist)re", &name))
    return change_url(server, R"(://(?:[^@/]*@)?)", "://" + name + "@");
  if (RE2::PartialMatch(error, R"re((?:database "|Unknown database ')([\w-]+)["'])re", &name))
    return change_url(server, R"((://[^/?]*)(?:/[^?]*)?)", "\\1/" + name);
  for (const ServerKind* kind : server_kinds()) {
    for (const Need& need : kind->needs) {
      if (!need.setup.empty() && RE2::Extract(error, need.error, std::string(need.setup), &name))
        return supply_step(server + ":" + name);
    }
  }
  return RE2::PartialMatch(error, R"re((?:relation "|Table ')([\w.]+)["'] does)re", &name) &&
         supply_table(server, name);
}

bool NeedSupplier::supply_table(const std::string& server, const std::string& table) {
  // The name may come from a variable, and the user needs it to understand the server's error.
  keep_public(table.substr(table.rfind('.') + 1));
  std::vector<std::string> steps;
  const auto add_sql = [&](const std::vector<std::filesystem::path>& files) {
    for (const std::filesystem::path& file : files_that_create(table, files))
      steps.push_back(step_for_sql(server, file));
  };
  add_sql(files_);
  if (steps.empty()) steps = steps_of_migration_tool(files_, draft_);
  if (const auto above = folders_above(); steps.empty() && !above.empty())
    add_sql(repository_files(above.back()));

  bool has_changed = false;
  for (const std::string& step : steps) {
    const std::string comment =
        has_changed ? "" : fmt::format("The program expects the table {}.", table);
    has_changed = draft_.add("setup", {step, comment}) || has_changed;
  }
  return has_changed;
}

bool NeedSupplier::change_url(const std::string& server, const char* part,
                              const std::string& replacement) {
  for (DraftLine& line : draft_.lists["with"]) {
    if (!line.is_active || !(line.value == server || line.value.starts_with(server + ":") ||
                             line.value.starts_with(server + "=")))
      continue;
    const std::string before = line.value;
    if (line.value == server) line.value += "://" + server;
    RE2::Replace(&line.value, part, replacement);
    return line.value != before;
  }
  return false;
}

/// A later step for the same thing adds to it, as a further subject does to a stream. It replaces
/// a guess that ends with a wildcard, because subjects must not overlap.
bool NeedSupplier::supply_step(const std::string& step) {
  if (!tried_.insert(step).second) return false;
  const DraftLine line{
      step, "The program expects this. Check that its settings are those of your real one."};
  std::string thing;
  RE2::PartialMatch(step, R"(^(\S+:stream \S+) )", &thing);
  for (DraftLine& earlier : draft_.lists["setup"]) {
    if (thing.empty() || earlier.comment != line.comment || !earlier.value.starts_with(thing + " "))
      continue;
    earlier.value = earlier.value.ends_with('>') ? step : earlier.value + step.substr(thing.size());
    return true;
  }
  return draft_.add("setup", line);
}

void NeedSupplier::note_unknown_servers() {
  std::vector<std::string> items = draft_.active("writes");
  for (const auto& [name, query] : draft_.checks) {
    if (query.is_active) items.push_back(query.value);
  }
  for (const std::string& item : items) {
    if (lacks_server(draft_, item))
      draft_.notes.push_back(fmt::format(
          "The program has tried no server '{}'. Correct that name, or add the server with --with.",
          IoChannel(item).prefix));
  }
}

void NeedSupplier::drop_unused() {
  for (DraftLine& line : draft_.lists["with"]) {
    const auto mock = guessed_mock_servers_.find(line.value);
    if (mock != guessed_mock_servers_.end() && !used_servers_.contains(mock->second)) {
      line = {line.value,
              "The program tries this address, but not with HTTP/1. If it needs that server, "
              "describe it in a FILE.toml.",
              false};
      draft_.notes.push_back(fmt::format("The program tries {} in vain.",
                                         line.value.substr(line.value.find("//") + 2)));
    }
    const Result<Program> server = preset_for(line.value);
    const ServerKind* kind = server ? kind_named(server->built_in) : nullptr;
    if (kind == nullptr || !kind->compose.may_serve_only_brokers ||
        used_servers_.contains(server->name))
      continue;
    line = {line.value, "The program has not used it.", false};
    const std::string note = fmt::format("Left out, because no run has used it: {}.", server->name);
    if (std::ranges::count(draft_.notes, note) == 0) draft_.notes.push_back(note);
  }
}

}  // namespace faultline::harness
