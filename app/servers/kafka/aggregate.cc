// The cause of a wrong aggregate, such as a running total, that goes to a topic. Its records
// contain no id. But if the baseline has one value for each input of the key, they belong together
// in their order, and the first value that differs shows which input went wrong.
#include <fmt/format.h>

#include <algorithm>

#include "app/records/text.h"
#include "app/servers/kafka/exchanges.h"
#include "app/trace/trace_view.h"

namespace faultline::harness {
namespace {

using checkers::OutputRecord;

constexpr std::size_t values_shown = 2;

struct SentValue {
  const Exchange* send;
  std::string id;
};

/// Returns the key's inputs in their order, or none if they are in several partitions.
std::vector<const FedRecord*> inputs_of_key(TraceView<const InputTrace, const OutputTrace> trace,
                                            const std::string& key) {
  const std::map<std::size_t, std::string>& keys = trace.outputs().identity.input_ids().keys;
  std::vector<const FedRecord*> inputs;
  for (const FedRecord& fed : trace.inputs().input) {
    const auto own = fed.inputs.size() == 1 ? keys.find(fed.inputs.front()) : keys.end();
    if (own == keys.end() || own->second != key) continue;
    if (fed.is_request() || (!inputs.empty() && inputs[0]->receipt.queue != fed.receipt.queue))
      return {};
    inputs.push_back(&fed);
  }
  return inputs;
}

/// A transaction may be aborted, so a program that uses them has no such values.
std::vector<SentValue> accepted_values(const WireTrace& trace, const OutputRecord& record) {
  std::vector<SentValue> values;
  for (const Exchange& send : wire_of(trace).exchanges) {
    if (!send.was_carried_out || send.traits.is_transactional) continue;
    for (const ProducedBatch& batch : send.batches) {
      for (const OutputRecord& sent : batch.records) {
        if (sent.topic == record.topic && sent.key == record.key)
          values.push_back({&send, sent.id});
      }
    }
  }
  return values;
}

/// Returns the index of the first of the inputs that the process has received.
std::size_t first_received(const WireTrace& trace, std::size_t start,
                           const std::vector<const FedRecord*>& inputs) {
  const Exchanges fetches = exchanges_where(trace, [&](const Exchange& one) {
    return one.is_fetch() && one.start == start && one.is_acknowledged();
  });
  const auto is_received = [&](const FedRecord* input) {
    return std::ranges::any_of(fetches, [&](auto* fetch) { return span_past(*fetch, *input); });
  };
  return static_cast<std::size_t>(std::ranges::find_if(inputs, is_received) - inputs.begin());
}

/// Returns whether the process has had a reason to give an input up before `send`.
bool may_have_dropped_input(TraceView<const RunTrace, const ProcessTrace, const WireTrace> trace,
                            const Exchange& send) {
  const auto is_earlier = [&](const auto& one) {
    return one.start == send.start && one.sent < send.sent;
  };
  const auto is_failed_send = [&](const Exchange& one) {
    return is_earlier(one) && !one.batches.empty() && !one.is_acknowledged();
  };
  const auto is_failed_call = [&](const ServerCall& one) {
    return is_earlier(one) && (!one.responded || !one.error.empty());
  };
  const auto is_meanwhile = [&](const Outage& one) {
    return one.from <= send.sent && trace.processes().starts[send.start].began <= one.to;
  };
  return std::ranges::any_of(trace.run().outages, is_meanwhile) ||
         std::ranges::any_of(wire_of(trace.wire()).exchanges, is_failed_send) ||
         std::ranges::any_of(trace.wire().calls, is_failed_call);
}

}  // namespace

std::pair<Steps, Steps> WireLog::steps_of_key(const AppTrace& run, const AppTrace& baseline,
                                              const OutputRecord& record) const {
  if (!run.identity.is_last_value()) return {};
  std::vector<OutputRecord> usual;
  std::ranges::copy_if(baseline.output, std::back_inserter(usual), [&](const OutputRecord& one) {
    return one.topic == record.topic && one.key == record.key;
  });
  const std::vector<const FedRecord*> inputs = inputs_of_key(run, record.key);
  if (inputs.empty() || inputs.size() != usual.size()) return {};

  // Follow the processes as long as each value is that of the process's next input.
  const std::vector<SentValue> values = accepted_values(run, record);
  std::size_t done = 0;  // The inputs so far that have had their right value.
  std::size_t next = 0;
  auto wrong = values.begin();
  for (; wrong != values.end(); ++wrong) {
    const bool is_first = wrong == values.begin() || wrong[-1].send->start != wrong->send->start;
    if (is_first) next = first_received(run, wrong->send->start, inputs);
    // An input is lost then, and the state may be right.
    if (next > done || next == inputs.size()) return {};
    if (usual[next].id == wrong->id) {
      done = std::max(done, ++next);
    } else if (is_first) {
      break;
    } else if (wrong[-1].id != wrong->id) {
      return {};
    }
  }

  if (wrong == values.begin() || wrong == values.end()) return {};
  const Exchange& before = *wrong[-1].send;
  const ProgramStart& earlier = run.starts[before.start];
  if (!earlier.ended || *earlier.ended > wrong->send->sent ||
      may_have_dropped_input(run, *wrong->send))
    return {};
  // The value of a later input is right, if the process has left out those before it.
  const auto is_sent = [&](const OutputRecord& one) { return one.id == wrong->id; };
  if (std::ranges::any_of(std::span(usual).subspan(next), is_sent) &&
      std::cmp_less(values.end() - wrong, inputs.size() - next))
    return {};

  const auto sent_for = [&](std::size_t input, const std::string& value) {
    const Receipt& receipt = inputs[input]->receipt;
    return Step{.action = Step::Action::written,
                .start = before.start,
                .text = fmt::format("sent {} for record {}", value, receipt.position),
                .phrase = fmt::format("sent {} for record {} of {}, where the baseline has {}",
                                      quoted_bytes(value), receipt.position, receipt.queue,
                                      quoted_bytes(usual[input].id)),
                .request = &before,
                .kind = &kafka_kind()};
  };

  Steps right;
  for (std::size_t index = done - std::min(done, values_shown); index < done; ++index)
    right.push_back(sent_for(index, usual[index].id));
  Steps seen = right;
  if (done < usual.size()) right.push_back(sent_for(done, usual[done].id));
  seen.push_back({Step::Action::ended, *earlier.ended, before.start, how_it_ended(earlier)});
  Step& other = seen.emplace_back(sent_for(next, wrong->id));
  other.request = wrong->send;
  other.traits = {Trait::other_value};
  return {right, seen};
}

}  // namespace faultline::harness
