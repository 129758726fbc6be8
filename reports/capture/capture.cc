#include "reports/capture/capture.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <tuple>
#include <utility>

#include "base/check.h"

namespace faultline::reports {

struct Capture::State {
  struct InFlight {
    std::uint64_t end = 0;  // The end position of the message in its direction's byte stream.
    // The message's index in the diagram, if the message is kept.
    std::optional<std::size_t> position{};
    std::optional<Message> watched{};  // The message to pass to on_abandoned.
  };
  struct Direction {
    std::vector<std::uint8_t> pending;
    std::uint64_t decoded = 0;  // The number of bytes decoded so far.
    std::deque<InFlight> in_flight;
  };
  struct Conversation {
    Decoder decoder;
    std::array<Direction, 2> directions;
    // Whether the last request is relevant to on_abandoned and has not been reported yet.
    bool watched = false;
    bool client_closed = false;
  };

  Time in_diagram(Time at) const { return at - options.zero.time_since_epoch(); }

  std::string target_of(const sim::FaultEvent& fault) const {
    if (fault.node == sim::no_node || fault.kind == sim::FaultKind::partition) return fault.detail;
    return world.name_of(fault.node) +
           (fault.peer == sim::no_node ? "" : " <> " + world.name_of(fault.peer));
  }

  // Copies the new nodes and faults into the diagram, and the end times of faults that were still
  // active.
  void catch_up() {
    diagram.end = in_diagram(world.now());
    while (diagram.lanes.size() < world.node_count())
      diagram.lanes.push_back(
          {world.name_of(sim::NodeId(static_cast<sim::NodeId::rep>(diagram.lanes.size()))), true});

    const std::vector<sim::FaultEvent>& faults = world.faults().events();
    for (std::size_t i = diagram.faults.size(); i < faults.size(); ++i) {
      diagram.faults.push_back({std::string(to_string(faults[i].kind)),
                                target_of(faults[i]),
                                in_diagram(faults[i].start),
                                {}});
      lasting.push_back(i);
    }

    for (const std::size_t i : lasting)
      diagram.faults[i].end = in_diagram(std::min(faults[i].end, world.now()));
    std::erase_if(lasting, [&](std::size_t i) { return faults[i].end <= world.now(); });
  }

  void on_write(const sim::Flow& flow, Bytes bytes) {
    Conversation& conversation = conversations[flow.connection];
    if (!conversation.decoder) conversation.decoder = options.decoder;
    catch_up();
    diagram.lanes[(flow.to_server ? flow.to : flow.from).value()].client = false;

    Direction& direction = conversation.directions[flow.to_server ? 0 : 1];
    std::vector<std::uint8_t>& pending = direction.pending;
    pending.insert(pending.end(), bytes.begin(), bytes.end());

    while (!pending.empty()) {
      std::optional<Decoded> message = conversation.decoder(flow, pending);
      if (!message) return;
      ENSURE(message->bytes > 0);
      ENSURE(message->bytes <= pending.size());
      pending.erase(pending.begin(), pending.begin() + static_cast<std::ptrdiff_t>(message->bytes));
      direction.decoded += message->bytes;

      if (flow.to_server) conversation.watched = options.on_abandoned && !message->content.routine;
      send(flow, direction, conversation.watched, std::move(message->content));
      if (conversation.client_closed) lose_responses(conversation);
    }
  }

  void send(const sim::Flow& flow, Direction& direction, bool is_watched, Content content) {
    const Time now = in_diagram(world.now());
    const bool is_kept = options.keeps(now);
    if (!is_kept && !is_watched) return;

    Message message{world.name_of(flow.from), world.name_of(flow.to), now, std::nullopt,
                    std::move(content)};
    InFlight& sent = direction.in_flight.emplace_back(InFlight{.end = direction.decoded});
    if (!is_kept) {
      sent.watched = std::move(message);
      return;
    }
    if (is_watched) sent.watched = message;
    sent.position = diagram.messages.size();
    diagram.messages.push_back(std::move(message));
  }

  void on_arrival(const sim::Flow& flow, std::uint64_t bytes) {
    Conversation& conversation = conversations[flow.connection];
    auto& in_flight = conversation.directions[flow.to_server ? 0 : 1].in_flight;
    for (; !in_flight.empty() && in_flight.front().end <= bytes; in_flight.pop_front()) {
      auto& [end, position, watched] = in_flight.front();
      if (position) diagram.messages[*position].arrived = in_diagram(world.now());
      if (!watched || !flow.to_server) continue;

      // A request is abandoned if its client has closed the connection, or if a later request of
      // its kind has overtaken it.
      Time& newest =
          newest_arrived.try_emplace({flow.from, flow.to, watched->content.kind}, watched->sent)
              .first->second;
      newest = std::max(newest, watched->sent);
      if (!conversation.client_closed && newest == watched->sent) continue;
      watched->arrived = in_diagram(world.now());
      conversation.watched = false;
      complete_content(watched->content);
      options.on_abandoned(*watched, true);
    }
  }

  void on_close(const sim::Flow& flow) {
    if (!flow.to_server) return;
    Conversation& conversation = conversations[flow.connection];
    conversation.client_closed = true;
    lose_responses(conversation);
  }

  void lose_responses(Conversation& conversation) const {
    for (InFlight& response : conversation.directions[1].in_flight) {
      std::optional<Message> lost = std::exchange(response.watched, std::nullopt);
      if (!lost) continue;
      complete_content(lost->content);
      if (!lost->content.error && !lost->content.one_way) options.on_abandoned(*lost, false);
    }
  }

  void note_process(sim::NodeId node, bool runs) {
    catch_up();
    std::vector<Time>& switches = diagram.lanes[node.value()].switches;
    if (runs != (switches.size() % 2 == 1)) switches.push_back(in_diagram(world.now()));
  }

  void on_event(const sim::TraceEvent& traced) {
    const auto is_fault = [&](sim::FaultKind kind) {
      return traced.kind == sim::TraceKind::fault &&
             traced.number == static_cast<std::uint64_t>(kind);
    };
    if (traced.kind == sim::TraceKind::node_start) note_process(traced.node, true);
    if (traced.kind == sim::TraceKind::node_stop || is_fault(sim::FaultKind::kill) ||
        is_fault(sim::FaultKind::crash))
      note_process(traced.node, false);

    // The world adds a fault to its list only after tracing the fault.
    if (traced.kind == sim::TraceKind::fault)
      return world.schedule(world.now(), [this] { catch_up(); });
    catch_up();
    Mark mark{.at = in_diagram(traced.at), .lane = world.name_of(traced.node)};
    mark.text =
        traced.kind == sim::TraceKind::node_start ? "the process starts" : "the process has ended";
    if (traced.point != nullptr)
      mark.text = fmt::format("{} {}", traced.point->name, sim::format_fields(traced.fields));
    for (const TraceField& field : traced.fields) {
      if (field.key == "partition" || field.key == "log") mark.subject = field.text;
    }
    diagram.marks.push_back(std::move(mark));
  }

  sim::World& world;
  const CaptureOptions options;
  Diagram diagram{};
  std::vector<std::size_t> lasting{};  // The indexes of the faults that are still active.
  std::map<std::uint32_t, Conversation> conversations{};
  // The send time of the newest request that has arrived, for each (client, server, kind).
  std::map<std::tuple<sim::NodeId, sim::NodeId, std::string>, Time> newest_arrived{};
};

std::optional<Decoded> decode_as_bytes(const sim::Flow& /*flow*/, Bytes pending) {
  const Bytes shown = pending.first(std::min<std::size_t>(pending.size(), 64));
  return Decoded{pending.size(),
                 {.kind = "Data",
                  .gist = fmt::format("{} bytes", pending.size()),
                  .text = fmt::format("{:02x}", fmt::join(shown, " "))}};
}

Capture::Capture(sim::World& world, CaptureOptions options)
    : state_(std::make_shared<State>(State{world, std::move(options)})) {
  state_->diagram.begin = state_->in_diagram(world.now());
  for (sim::NodeId::rep node = 0; node < world.node_count(); ++node)
    state_->note_process(sim::NodeId(node), world.is_running(sim::NodeId(node)));
  world.tap().on_write = [state = state_](const sim::Flow& flow, Bytes bytes) {
    state->on_write(flow, bytes);
  };
  world.tap().on_arrival = [state = state_](const sim::Flow& flow, std::uint64_t bytes) {
    state->on_arrival(flow, bytes);
  };
  world.tap().on_close = [state = state_](const sim::Flow& flow) { state->on_close(flow); };
  world.on_event([state = state_](const sim::TraceEvent& traced) { state->on_event(traced); });
}

Diagram Capture::take() {
  state_->lasting.clear();
  state_->conversations.clear();
  if (!state_->options.leaves_deferred) {
    for (Message& message : state_->diagram.messages) complete_content(message.content);
  }
  return std::exchange(state_->diagram, {});
}

}  // namespace faultline::reports
