#include "app/project/accept_tables.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "app/explain/rules.h"
#include "base/text.h"
#include "harness/faults/fault_kind.h"
#include "harness/scenario/problems.h"

namespace faultline::harness {
namespace {

constexpr std::pair<std::string_view, std::string FailureId::*> keys_of_failure[] = {
    {"rule", &FailureId::rule},       {"service", &FailureId::service},
    {"check", &FailureId::check},     {"assertion", &FailureId::assertion},
    {"mistake", &FailureId::mistake}, {"threads", &FailureId::threads},
    {"history", &FailureId::history}};

void check_fault_kinds(const Node& item, std::vector<Problem>& problems) {
  std::vector<std::string_view> known;
  for (const FaultInfo& info : fault_infos()) known.push_back(info.name);
  std::vector<std::string_view> kinds = list_items(item.text, "+");
  if (kinds.empty()) kinds.push_back(item.text);
  for (const std::string_view kind : kinds) {
    if (std::ranges::count(known, kind) == 0)
      problems.push_back({item.at, "faults", unknown_word("fault", kind, known)});
  }
}

void check_accept_entry(const Node::Entry& entry, std::vector<Problem>& problems) {
  std::vector<std::string_view> keys{"reason", "outputs", "faults"};
  for (const auto& [key, member] : keys_of_failure) keys.push_back(key);
  std::vector<std::string_view> rules;
  for (const checkers::Rule& rule : program_rules::all()) rules.push_back(rule.anomaly);
  const auto is_text = [](const Node& one) {
    return !without_blanks(one.text).empty() && one.kind == Node::Kind::text;
  };

  const Node& value = entry.value;
  if (std::ranges::count(keys, entry.key) == 0) {
    problems.push_back({entry.at, "accept", unknown_word("key", entry.key, keys)});
  } else if (entry.key == "outputs" || entry.key == "faults") {
    if (value.items.empty() || !std::ranges::all_of(value.items, is_text)) {
      problems.push_back({value.at, entry.key, "expected a list of one or more texts"});
    } else if (entry.key == "faults") {
      for (const Node& item : value.items) check_fault_kinds(item, problems);
    }
  } else if (!is_text(value)) {
    problems.push_back({value.at, entry.key, "expected a text that is not empty"});
  } else if (entry.key == "rule" && std::ranges::count(rules, value.text) == 0) {
    problems.push_back({value.at, entry.key, unknown_word("rule", value.text, rules)});
  }
}

std::vector<FailureId> ids_in_table(const Node& table) {
  FailureId id;
  for (const auto& [key, member] : keys_of_failure) {
    if (const Node* value = table.find(key)) id.*member = value->text;
  }
  const auto items_of = [&](std::string_view key) {
    return table.find(key) != nullptr ? table.find(key)->items : std::vector<Node>(1);
  };

  std::vector<FailureId> ids;
  for (const Node& output : items_of("outputs")) {
    for (const Node& faults : items_of("faults")) {
      ids.emplace_back(id).output = output.text;
      for (const std::string_view kind : list_items(faults.text, "+"))
        ids.back().faults.emplace(kind);
    }
  }
  return ids;
}

}  // namespace

std::vector<AcceptedFailure> read_accept_tables(const Node& tables, const std::string& file,
                                                std::vector<Problem>& problems) {
  if (tables.kind != Node::Kind::array)
    problems.push_back(
        {tables.at, "accept", "expected [[accept]], as the result of a failure prints it"});

  std::vector<AcceptedFailure> all;
  for (const Node& table : tables.items) {
    for (const Node::Entry& entry : table.entries) check_accept_entry(entry, problems);
    const std::vector<FailureId> ids = ids_in_table(table);
    if (table.find("reason") == nullptr || table.find("rule") == nullptr) {
      problems.push_back({table.at, "accept", "expected a table with `reason` and `rule`"});
    } else if (table.find("faults") != nullptr && std::ranges::any_of(ids, &FailureId::has_cause)) {
      problems.push_back(
          {table.at, "accept", "a known cause is accepted after any fault; remove `faults`"});
    } else {
      all.push_back({table.find("reason")->text, ids, fmt::format("{}:{}", file, table.at.line)});
    }
  }
  return all;
}

std::string accept_tables_for(std::span<const FailureId> ids, const std::string& test) {
  std::vector<std::string> tables;
  for (const FailureId& id : ids) {
    std::string table = fmt::format("[[{}accept]]\nreason = \"TODO: why it is not fixed yet\"\n",
                                    test.empty() ? "" : "test." + quote_key(test) + ".");
    for (const auto& [key, member] : keys_of_failure) {
      if (!(id.*member).empty()) table += fmt::format("{} = {}\n", key, quote_text(id.*member));
    }

    std::set<std::string> outputs;
    std::set<std::string> faults;
    for (const FailureId& other : ids) {
      if (!has_same_cause(id, other)) continue;
      if (!other.output.empty()) outputs.insert(quote_text(other.output));
      if (!other.has_cause() && !other.faults.empty())
        faults.insert(fmt::format("\"{}\"", fmt::join(other.faults, " + ")));
    }
    if (!outputs.empty()) table += fmt::format("outputs = [{}]\n", fmt::join(outputs, ", "));
    if (!faults.empty()) table += fmt::format("faults = [{}]\n", fmt::join(faults, ", "));
    if (std::ranges::count(tables, table) == 0) tables.push_back(table);
  }
  return fmt::format("{}", fmt::join(tables, "\n"));
}

}  // namespace faultline::harness
