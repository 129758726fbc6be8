#include "reports/capture/capture.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <map>

#include "base/check.h"

namespace faultline::reports {

struct Capture::State {
  struct Direction {
    std::vector<std::uint8_t> pending;
    std::uint64_t decoded = 0;                                    // bytes
    std::deque<std::pair<std::uint64_t, std::size_t>> in_flight;  // where a message ends, and its place in the diagram
  };
  struct Conversation {
    Decoder decoder;
    std::array<Direction, 2> directions;
  };

  Time in_diagram(Time at) const { return at - options.zero.time_since_epoch(); }

  std::string target_of(const sim::FaultEvent& fault) const {
    if (fault.node == sim::no_node || fault.kind == sim::FaultKind::partition) return fault.detail;
    return world.name_of(fault.node) + (fault.peer == sim::no_node ? "" : " <> " + world.name_of(fault.peer));
  }

  // Copies the nodes and faults that are new, and the ends of faults that were lasting.
  void catch_up() {
    diagram.end = in_diagram(world.now());
    while (diagram.lanes.size() < world.node_count())
      diagram.lanes.push_back({world.name_of(sim::NodeId(static_cast<sim::NodeId::rep>(diagram.lanes.size()))), true});
    const std::vector<sim::FaultEvent>& faults = world.faults().events();
    for (std::size_t i = diagram.faults.size(); i < faults.size(); ++i) {
      diagram.faults.push_back({std::string(to_string(faults[i].kind)), target_of(faults[i]), in_diagram(faults[i].start), {}});
      lasting.push_back(i);
    }
    for (const std::size_t i : lasting) diagram.faults[i].end = in_diagram(std::min(faults[i].end, world.now()));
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
      const Time now = in_diagram(world.now());
      if (!options.keeps(now)) continue;
      direction.in_flight.emplace_back(direction.decoded, diagram.messages.size());
      diagram.messages.push_back(
          {world.name_of(flow.from), world.name_of(flow.to), now, std::nullopt, std::move(message->content)});
    }
  }

  void on_arrival(const sim::Flow& flow, std::uint64_t bytes) {
    auto& in_flight = conversations[flow.connection].directions[flow.to_server ? 0 : 1].in_flight;
    for (; !in_flight.empty() && in_flight.front().first <= bytes; in_flight.pop_front())
      diagram.messages[in_flight.front().second].arrived = in_diagram(world.now());
  }

  void on_news(const sim::News& news) {
    // The world lists a fault after it has told of it.
    if (news.kind == sim::TraceKind::fault) return world.schedule(world.now(), [this] { catch_up(); });
    catch_up();
    Mark mark{.at = in_diagram(news.at), .lane = world.name_of(news.node)};
    mark.text = news.kind == sim::TraceKind::node_start ? "the process starts" : "the process has ended";
    if (news.point != nullptr) mark.text = fmt::format("{} {}", news.point->name, sim::format_fields(news.fields));
    for (const TraceField& field : news.fields) {
      if (field.key == "partition" || field.key == "log") mark.subject = field.text;
    }
    diagram.marks.push_back(std::move(mark));
  }

  sim::World& world;
  const CaptureOptions options;
  Diagram diagram{};
  std::vector<std::size_t> lasting{};  // faults
  std::map<std::uint32_t, Conversation> conversations{};
};

std::optional<Decoded> decode_as_bytes(const sim::Flow& /*flow*/, Bytes pending) {
  const Bytes shown = pending.first(std::min<std::size_t>(pending.size(), 64));
  return Decoded{
      pending.size(),
      {.kind = "Data", .gist = fmt::format("{} bytes", pending.size()), .text = fmt::format("{:02x}", fmt::join(shown, " "))}};
}

Capture::Capture(sim::World& world, CaptureOptions options) : state_(std::make_shared<State>(State{world, std::move(options)})) {
  state_->diagram.begin = state_->in_diagram(world.now());
  world.tap().on_write = [state = state_](const sim::Flow& flow, Bytes bytes) { state->on_write(flow, bytes); };
  world.tap().on_arrival = [state = state_](const sim::Flow& flow, std::uint64_t bytes) { state->on_arrival(flow, bytes); };
  world.on_news([state = state_](const sim::News& news) { state->on_news(news); });
}

Diagram Capture::take() {
  state_->lasting.clear();
  state_->conversations.clear();
  return std::exchange(state_->diagram, {});
}

}  // namespace faultline::reports
