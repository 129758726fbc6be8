#include "app/io/queries.h"

#include <re2/re2.h>
#include <algorithm>

#include "app/model/applications.h"
#include "app/records/rows.h"

namespace faultline::harness {
namespace {

class BuiltInRecords final : public OutputQuery {
 public:
  BuiltInRecords(const BuiltInServer& server, std::string prefix, const Program& program)
      : server_(server),
        prefix_(std::move(prefix)),
        is_last_value_(program.guarantee == checkers::Guarantee::last_value) {}

  Result<std::vector<WrittenRecord>> read(Env& env) override {
    return server_.read(env, prefix_, is_last_value_);
  }

 private:
  const BuiltInServer& server_;
  const std::string prefix_;
  const bool is_last_value_;
};

/// A database's own client prints the rows of a query, as a command prints its lines.
class PrintedRows final : public OutputQuery {
 public:
  using Print = std::function<Result<CommandOutput>(Env&)>;

  PrintedRows(std::string output, Print print, bool has_header, const Program& program)
      : output_(std::move(output)),
        print_(std::move(print)),
        has_header_(has_header),
        program_(program) {}

  Result<std::vector<WrittenRecord>> read(Env& env) override {
    const CommandOutput printed = TRY(print_(env));
    if (!printed.failure.empty())
      return Error(Errc::invalid_argument, "the output '" + output_ + "' " + printed.failure);
    return rows_in(printed.lines, has_header_, program_);
  }

 private:
  const std::string output_;
  const Print print_;
  const bool has_header_;
  const Program& program_;
};

}  // namespace

std::unique_ptr<OutputQuery> query_for(const IoChannel& channel, const Scenario& scenario,
                                       Dependencies& dependencies, const ProgramNode& instance) {
  if (const BuiltInServer* built_in = dependencies.built_in_named(channel.prefix))
    return std::make_unique<BuiltInRecords>(*built_in, channel.text,
                                            static_cast<const Program&>(instance.program()));

  const Program* server = program_named(scenario, channel.prefix);
  const auto print = [server, text = channel.text, &dependencies, &instance](Env& env) {
    return server != nullptr
               ? dependencies.run_client(env, *server, server->query, text)
               : dependencies.run_command(env, *instance.machine(), instance.name(), text);
  };
  return std::make_unique<PrintedRows>(channel.item, print,
                                       server != nullptr && server->query_header,
                                       static_cast<const Program&>(instance.program()));
}

std::set<std::string> members_among(const std::set<SequenceColumn>& columns,
                                    const IoChannel& channel) {
  std::set<std::string> members;
  for (const SequenceColumn& column : columns) {
    if (column.server == channel.prefix &&
        RE2::PartialMatch(channel.text, R"((?i)\b)" + RE2::QuoteMeta(column.table) + R"(\b)"))
      members.insert("/" + column.name);
  }
  return members;
}

void estimate_times(std::span<WrittenRecord> rows, const AppTrace& seen, Time previous_read,
                    Time now) {
  std::map<std::size_t, Time> by_input;
  std::vector<Time> all;
  for (const ServerCall& call : seen.calls) {
    if (!call.is_write() || !call.has_taken_effect || call.is_idle) continue;
    all.push_back(call.responded.value_or(call.sent));
    for (const std::size_t input : call.inputs) by_input.emplace(input, all.back());
  }

  const bool has_calls = !all.empty();
  for (const FedRecord& record : seen.input) {
    if (!has_calls) all.push_back(record.written);
    for (const std::size_t input : record.inputs) by_input.emplace(input, record.written);
  }

  // A row that changes after the input may come from a statement that names no input.
  const bool is_late = seen.input_ended && previous_read >= *seen.input_ended;
  const Time last_write = has_calls && all.back() > previous_read ? all.back() : now;

  for (std::size_t index = 0; index < rows.size(); ++index) {
    WrittenRecord& row = rows[index];
    if (row.at != Time{}) continue;

    const std::vector<std::size_t> inputs = seen.identity.input_ids().distinct_in(row.value);
    if (!all.empty()) row.at = all[((index + 1) * all.size() - 1) / rows.size()];
    if (!inputs.empty() && by_input.contains(inputs.back())) row.at = by_input.at(inputs.back());
    row.at = is_late ? last_write : std::max({row.at, previous_read, seen.began});
  }
}

}  // namespace faultline::harness
