#include "harness/app/project/observation.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>

#include "base/text.h"
#include "harness/app/kafka/wire_log.h"
#include "harness/app/queues/queue_log.h"

namespace faultline::harness {
namespace {

std::string server_on_node(const std::string& node) { return node.substr(0, node.rfind('-')); }

/// Returns the beginning that the keys of all records share: up to the first part with a digit.
std::string fixed_prefix_of(const std::string& path, std::string_view separators) {
  const std::size_t digit = path.find_first_of("0123456789");
  if (digit == std::string::npos) return path;
  const std::size_t end = path.find_last_of(separators, digit);
  return path.substr(0, end == std::string::npos ? 0 : end + 1);
}

std::string query_of_sql(const std::string& statement) {
  static const RE2 table(
      R"((?i)\b(?:insert\s+(?:ignore\s+)?into|replace\s+into|merge\s+into|copy|update)\s+([\w."`]+))");
  std::string name;
  return RE2::PartialMatch(statement, table, &name) ? "select * from " + name : "";
}

std::string query_of_redis(const std::string& command, const std::string& key, bool has_id_in_key) {
  if (has_id_in_key) return "keys " + fixed_prefix_of(key, ":/_-") + "*";
  if (command == "HSET" || command == "HMSET" || command == "HINCRBY") return "hgetall " + key;
  if (command == "SADD") return "smembers " + key;
  if (command == "ZADD" || command == "ZINCRBY") return "zrange " + key + " 0 -1 withscores";
  return {};
}

std::string index_of(const ServerCall& call, const std::string& path) {
  std::string index = path.substr(1, path.find('/', 1) - 1);
  if (index.starts_with('_') &&
      !RE2::PartialMatch(call.data, R"re("_index"\s*:\s*"([^"]+)")re", &index))
    return {};
  // An index for each day has another name in the baseline with another date.
  const std::string prefix = fixed_prefix_of(index, "-_.");
  return prefix == index ? index : prefix + "*";
}

/// Returns the text after "SERVER:" that reads what the call writes, or an empty one.
std::string query_for_call(const ServerCall& call, const InputIds& ids) {
  const std::vector<std::string_view> words = list_items(call.text, " ");
  if (words.size() < 2) return {};
  const std::string verb(words[0]);
  std::string subject(words[1]);
  switch (call.protocol) {
    case Protocol::postgres:
    case Protocol::mysql: return query_of_sql(call.text);
    case Protocol::mongodb: return subject;
    case Protocol::opensearch: return call.inputs.empty() ? "" : index_of(call, subject);
    case Protocol::redis: return query_of_redis(verb, subject, !ids.distinct_in(subject).empty());
    case Protocol::s3: {
      const std::string folder = subject.substr(0, subject.rfind('/') + 1);
      const std::size_t key = folder.find('/') + 1;
      return key == 0 ? "" : folder.substr(0, key) + fixed_prefix_of(folder.substr(key), "/");
    }
    case Protocol::http: {
      // A digit may be part of a version, as in /v1/charges, so only an id ends the path.
      std::string path;
      for (const std::string_view part : list_items(subject, "/")) {
        if (part.empty()) continue;
        if (!ids.distinct_in(part).empty() || RE2::PartialMatch(std::string(part), R"(\d{3})"))
          break;
        path += "/" + std::string(part);
      }
      return verb + " " + (path.empty() ? "/" : path);
    }
    default: return {};
  }
}

void add_topics_of(const AppTrace& trace, Observation& seen, std::set<std::string>& inputs) {
  const WireLog& wire = wire_of(trace);
  seen.missing_topics = wire.missing_topics;
  for (const auto& [reader, position] : wire.positions) inputs.insert(topic_in(reader.second));

  const auto has_id = [](const checkers::OutputRecord& record) { return !record.inputs.empty(); };
  for (const Exchange& exchange : wire.exchanges) {
    for (const ProducedBatch& batch : exchange.batches) {
      const std::string topic = topic_in(batch.partition);
      // A topic that the program reads back is its own state, or that of its retries.
      if (inputs.contains(topic)) continue;
      (std::ranges::any_of(batch.records, has_id) ? seen.outputs : seen.other_outputs)
          .insert(topic);
    }
  }
}

void add_queues_of(const QueueLog& log, const InputIds& ids, const AppTrace& trace,
                   Observation& seen, std::set<std::string>& inputs) {
  const std::string prefix = server_on_node(log.server) + ":";
  for (const auto& [name, event] : log.subscriptions) {
    // Such queues and subjects are for replies and for the workers' own coordination.
    const auto declared = log.declarations.find(name);
    if (name.starts_with("_INBOX") ||
        (declared != log.declarations.end() && declared->second.ends_with_connection))
      continue;
    if (event.style == QueueStyle::script) {
      seen.has_script_input = true;
    } else if (log.protocol != Protocol::nats || event.style == QueueStyle::core_nats) {
      if (one_line(name, SIZE_MAX) == name) inputs.insert(prefix + name);
    } else {
      for (const auto& [consumer, settings] : log.configurations) {
        std::string subject = settings.subject;
        if (subject.empty() && declared != log.declarations.end())
          subject = declared->second.subject;
        RE2::GlobalReplace(&subject, "[*>]", "test");
        if (consumer.starts_with(name + " ") && !subject.empty()) inputs.insert(prefix + subject);
      }
    }
  }

  for (const auto& [name, event] : log.destinations) {
    const auto has_id = [&](const ServerCall& call) {
      return call.kind == &request_kinds::publish && call.server == log.server &&
             !call.inputs.empty() && call.text.find(name) != std::string::npos;
    };
    if (inputs.contains(prefix + name)) continue;
    const bool has_id_in_name = !ids.distinct_in(name).empty() && log.protocol == Protocol::nats;
    (std::ranges::any_of(trace.calls, has_id) ? seen.outputs : seen.other_outputs)
        .insert(prefix + (has_id_in_name ? fixed_prefix_of(name, ".") + ">" : name));
  }
}

}  // namespace

Observation observe(const AppTrace& trace) {
  Observation seen;
  const InputIds& ids = trace.identity.input_ids();
  std::set<std::string> inputs;
  add_topics_of(trace, seen, inputs);
  for (const QueueLog* log : queue_logs_of(trace)) add_queues_of(*log, ids, trace, seen, inputs);
  seen.inputs.assign(inputs.begin(), inputs.end());
  std::ranges::sort(seen.inputs, {},
                    [](const std::string& name) { return std::pair(name.size(), name); });

  for (const ServerCall& call : trace.calls) {
    if (call.kind == nullptr) continue;
    seen.used_servers.insert(server_on_node(call.server));
    // What the program writes before its input, as a migration does, is no output.
    const bool is_at_work = trace.input.empty() || call.sent >= trace.input.front().written;
    if (!call.is_write() || !is_at_work || !call.responded || !call.error.empty()) continue;
    if (const std::string query = query_for_call(call, ids); !query.empty())
      (call.inputs.empty() ? seen.other_outputs : seen.outputs)
          .insert(server_on_node(call.server) + ":" + query);
  }
  std::erase_if(seen.other_outputs,
                [&](const std::string& one) { return seen.outputs.contains(one); });

  seen.has_acknowledged_input = trace.progress.is_acknowledged();
  seen.missing_addresses = trace.missing_addresses;
  seen.default_responses = trace.interference.default_responses;
  seen.server_error = trace.last_server_error;
  const auto crashed = std::ranges::find_if(trace.starts, &ProgramStart::has_crashed);
  if (crashed != trace.starts.end()) seen.crash = how_it_ended(*crashed);
  if (!trace.starts.empty()) {
    const auto& lines = (crashed != trace.starts.end() ? *crashed : trace.starts.back()).last_lines;
    seen.last_lines.assign(lines.begin(), lines.end());
  }
  return seen;
}

}  // namespace faultline::harness
