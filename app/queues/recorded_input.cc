#include "app/queues/recorded_input.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "app/dependencies/setup.h"
#include "app/model/applications.h"
#include "app/protocols/wire_protocol.h"
#include "app/queues/queue_rules.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr const char* records_file = "faultline-records";

class RecordingStream final : public ForwardingStream {
 public:
  RecordingStream(std::unique_ptr<Stream> inner, const ServerKind& kind,
                  std::deque<WireRequest>& all)
      : ForwardingStream(std::move(inner)),
        responds_in_order_(kind.queues->adapt_recorded != nullptr),
        protocol_(kind.make_wire(/*has_queues=*/true)),
        all_(all) {}

  Result<std::size_t> write_some(std::span<const Bytes> pieces, Time deadline) override {
    std::string bytes;
    for (const Bytes piece : pieces) bytes += as_text(piece);
    for (WireRequest& request : protocol_->read_requests(bytes))
      if (WireRequest& kept = all_.emplace_back(std::move(request)); !kept.is_one_way)
        unanswered_.push_back(&kept);
    TRY(write_all(inner(), as_bytes(bytes), deadline));
    return bytes.size();
  }

  // A client of Redis tries EVALSHA first, and sends the script after an error.
  Result<std::size_t> read_some(MutableBytes buffer, Time deadline) override {
    const std::size_t count = TRY(inner().read_some(buffer, deadline));
    for (const WireResponse& response : protocol_->read_responses(as_text(buffer.first(count)))) {
      if (!responds_in_order_ || unanswered_.empty()) break;
      if (response.is_error) unanswered_.front()->parts.clear();
      unanswered_.pop_front();
    }
    return count;
  }

 private:
  const bool responds_in_order_;
  const std::unique_ptr<WireProtocol> protocol_;
  std::deque<WireRequest>& all_;
  std::deque<WireRequest*> unanswered_;
};

class RecordingNetwork final : public RoutedNetwork {
 public:
  RecordingNetwork(Network& inner, const Addresses& addresses, const Program& server)
      : RoutedNetwork(inner, addresses), server_(server) {}

  Result<std::unique_ptr<Stream>> connect(const Endpoint& peer, Time deadline) override {
    std::unique_ptr<Stream> stream = TRY(RoutedNetwork::connect(peer, deadline));
    if (std::ranges::count(server_.nodes(), peer.host) == 0) return stream;
    return std::unique_ptr<Stream>(
        std::make_unique<RecordingStream>(std::move(stream), kind_of(server_), requests));
  }

  std::deque<WireRequest> requests;

 private:
  const Program& server_;
};

/// A write without an id belongs to the record of its transaction, or else to the previous record.
void assign_to_records(std::deque<WireRequest> requests, const QueueRules& rules,
                       const InputIds& ids, std::vector<InputRecord>& records) {
  const bool keeps_all_writes = rules.adapt_recorded != nullptr;
  if (keeps_all_writes) rules.adapt_recorded(requests);

  std::vector<RecordedRequest> unassigned;
  InputRecord* owner = nullptr;
  bool awaits_id = true;
  for (const WireRequest& request : requests) {
    if (request.parts.empty()) continue;
    if (request.begins_group || request.ends_group)
      awaits_id = request.begins_group || owner == nullptr;
    const bool is_write = request.kind != nullptr && request.kind->purpose == Purpose::write;

    const std::vector<std::size_t> inputs =
        ids.distinct_in(fmt::format("{}", fmt::join(request.parts, " ")));
    const auto named =
        std::ranges::find(records, inputs.empty() ? SIZE_MAX : inputs.back(), &InputRecord::number);
    if (is_write && named != records.end()) {
      owner = &*named;
      awaits_id = false;
    }
    if (is_write && (keeps_all_writes || named != records.end()))
      unassigned.push_back(request.parts);
    if (!awaits_id)
      std::ranges::move(std::exchange(unassigned, {}), std::back_inserter(owner->recorded));
  }
}

Result<> record_one(Env& env, Dependencies& dependencies, const Scenario& scenario,
                    const Program& program, const InputIds& ids,
                    std::vector<InputRecord>& records) {
  sim::process::MachineOptions options =
      TRY(dependencies.machine_for(program, program.nodes().front()));
  for (const InputRecord& input : records)
    options.files[records_file] += fmt::format("{}\n", client::text_of(input.record.value));
  const std::unique_ptr<sim::process::Machine> machine =
      TRY(sim::process::Machine::supervised(options));

  const Program& server = *program_named(scenario, program.reads.front().prefix);
  RecordingNetwork network(env.network, dependencies.addresses(), server);
  Env recorded = with_network(env, network);
  const CommandOutput output =
      TRY(dependencies.run_command(recorded, *machine, "localhost",
                                   fmt::format("exec <{}/{}\n{}", sim::process::files_directory,
                                               records_file, program.enqueue)));
  if (!output.failure.empty())
    return Error(Errc::invalid_argument, "--enqueue: the command " + output.failure);

  assign_to_records(std::move(network.requests), *kind_of(server).queues, ids, records);
  const auto missing =
      std::ranges::find_if(records, [](const InputRecord& one) { return one.recorded.empty(); });
  if (missing == records.end()) return {};
  return Error(
      Errc::invalid_argument,
      fmt::format("--enqueue: the command sent nothing to {} for the line {}. It must read "
                  "its standard input, and enqueue one task for each line, with that line's id",
                  server.name, quoted_bytes(client::text_of(missing->record.value))));
}

}  // namespace

Result<> record_enqueued(const Scenario& scenario, const ServerData& servers,
                         ScenarioInput& input) {
  const std::vector<const Program*> programs = applications_of(scenario);
  if (std::ranges::all_of(programs, [](const Program* one) { return one->enqueue.empty(); }))
    return {};

  return try_on_servers(programs_of(scenario), servers,
                        [&](Env& env, Dependencies& dependencies) -> Result<> {
                          for (std::size_t index = 0; index < programs.size(); ++index) {
                            if (!programs[index]->enqueue.empty())
                              TRY(record_one(env, dependencies, scenario, *programs[index],
                                             *input.ids, input.of_application[index]));
                          }
                          return {};
                        });
}

}  // namespace faultline::harness
