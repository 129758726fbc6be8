#include "harness/programs/system_keys.h"

#include "base/shell_quote.h"

namespace faultline::harness {

void describe(Fields& fields, Check& check) {
  fields.add("name", check.name, fixed);
  fields.add("query", check.query, {.required = true, .fixed = true});
  fields.add("always", check.always, fixed);
  fields.add("by_status", check.by_status, fixed);
  fields.add("after_clients", check.after_clients, fixed);
}

void describe(Fields& fields, ClientCommand& client) {
  fields.add("command", client.command, {.required = true, .fixed = true});
  fields.add("count", client.count, {.min = 1, .max = 32, .fixed = true});
  fields.add("runs", client.runs, {.min = 1, .max = 100, .fixed = true});
  fields.add("alone", client.alone, fixed);
  fields.add("once", client.once, fixed);
  fields.add("by_status", client.by_status, fixed);
}

std::vector<std::string> commands_in(const SystemKeys& keys) {
  std::vector<std::string> all = keys.prepare;
  for (const ClientCommand& client : keys.clients) {
    std::string& text = all.emplace_back();
    for (const std::string& word : client.command)
      text += (text.empty() ? "" : " ") + shell_quote(word);
  }
  for (const Check& check : keys.checks) all.push_back(check.query.item);
  return all;
}

}  // namespace faultline::harness
