#include "reports/html/diagram_json.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <ranges>
#include <set>
#include <utility>

#include "base/sort.h"
#include "reports/explanation_text.h"
#include "reports/html/details/long_texts.h"
#include "reports/html/markup.h"
#include "reports/html/plots.h"
#include "reports/html/snapshots.h"
#include "reports/html/thinned_states.h"
#include "reports/html/transaction_timeline.h"
#include "reports/json_text.h"

namespace faultline::reports {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t message_budget = 1'600'000;  // The budgets are in bytes.
constexpr std::size_t operation_budget = 500'000;
constexpr std::size_t leaders_budget = 600'000;  // For the leaders of all logs of the player.
constexpr std::size_t list_budget = 200'000;     // The budget of each other list.
constexpr std::size_t max_text_bytes = 1500;
constexpr std::size_t max_idle_lanes = 300;
constexpr std::size_t max_played_logs = 2000;
constexpr std::size_t least_message_bytes = 120;  // The JSON of a message without its texts.
// The player's first log gets this many states of replicas, and the other logs share as many.
constexpr std::size_t played_states = 3000;
constexpr std::size_t played_epochs = 6;  // The newest epochs of each state.
constexpr std::size_t played_switches = 2000;
// This many batches are shown on each side of a finding's batch and of its marker.
constexpr std::size_t batches_around = 40;
constexpr std::array roles{"down", "follower", "leader"};  // In the order of ReplicaState::Role.

double in_seconds(Duration time) { return std::chrono::duration<double>(time).count(); }
double in_seconds(Time time) { return in_seconds(time.time_since_epoch()); }
std::string embeddable(const Json& json) { return script_json(json_text(json)); }

// An ordered object copies all its members, with all that is in them, whenever it grows.
void reserve_members(Json& object, std::size_t count) {
  object.get_ref<Json::object_t&>().reserve(count);
}

// Keeps the items with the smallest `distances` that fit in `budget` bytes, in their original
// order. The result's "reach" is the distance of the nearest omitted item.
Json nearest(const std::vector<Duration>& distances, const std::function<Json(std::size_t)>& item,
             std::size_t budget) {
  std::vector<std::pair<Duration, std::size_t>> order;
  for (std::size_t i = 0; i < distances.size(); ++i) order.emplace_back(distances[i], i);
  sort_range(order);

  Json result{{"reach", in_seconds(Duration::max())}, {"items", Json::array()}};
  reserve_members(result, 8);
  std::map<std::size_t, Json> kept;
  for (const auto& [distance, index] : order) {
    Json json = item(index);
    const std::size_t bytes = embeddable(json).size();
    if (bytes > budget) {
      result["reach"] = in_seconds(distance);
      break;
    }
    budget -= bytes;
    kept.emplace(index, std::move(json));
  }
  for (auto& [index, json] : kept) result["items"].push_back(std::move(json));
  return result;
}

std::vector<Time> instants_to_detail(const Diagram& diagram, std::span<const Time> decisive) {
  if (!diagram.recorded_around.empty()) return diagram.recorded_around;
  std::vector<Time> faults;
  for (const checkers::FaultInterval& fault : diagram.faults) faults.push_back(fault.begin);
  return detailed_instants(decisive, std::move(faults));
}

class DiagramWriter {
 public:
  DiagramWriter(const Diagram& diagram, std::span<const Cause> chain)
      : diagram_(diagram),
        instants_(decisive_instants(diagram, chain)),
        detailed_(instants_to_detail(diagram, instants_)) {
    for (const Operation& operation : diagram.operations) {
      if (operation.offending) responses_.insert(response_to(diagram, operation));
    }
  }

  Json write() && {
    Json json{{"begin", in_seconds(diagram_.begin)},
              {"end", in_seconds(diagram_.end)},
              {"hasClock", diagram_.has_clock},
              {"subject", shortened(diagram_.subject, max_text_bytes)},
              {"subjectsTitle", diagram_.subjects_title},
              {"cycle", Json::array()},
              {"plots", Json::array()}};
    reserve_members(json, 32);
    for (const Time at : detailed_) json["detailed"].push_back(in_seconds(at));
    for (const Time at : instants_) json["instants"].push_back(in_seconds(at));

    json["about"] = of(diagram_.about);
    json["messages"] = messages();
    json["operations"] = list(diagram_.operations, operation_budget, "operations of clients");
    json["marks"] = list(diagram_.marks, list_budget, "marks on the lanes");
    json["faults"] = list(diagram_.faults, list_budget, "marks of faults");
    json["lifetimes"] = list(diagram_.lifetimes, list_budget, "lifetimes");
    json["lanes"] = lanes(json["operations"]["items"]);

    const LogTimeline& log = diagram_.log;
    json["log"] = {
        {"name", log.name},
        {"quorum", log.quorum},
        {"offsets", log.offsets},
        {"leaders", list(log.leaders, list_budget, "leaders in the plot")},
        {"snapshots", list(snapshots_of(log, instants_), list_budget, "pictures of the replicas")}};
    json["logs"] = played_logs();
    json["group"] = {
        {"name", shortened(diagram_.group.name, max_text_bytes)},
        {"owners", list(diagram_.group.owners, list_budget, "assignments of the group")},
        {"offsets", list(diagram_.group.offsets, list_budget, "committed offsets")}};
    json["transactions"] = of(diagram_.transactions);

    for (const checkers::CycleNode& node : diagram_.cycle) json["cycle"].push_back(of(node));
    for (const Plot& plot : client_plots(diagram_, detailed_)) json["plots"].push_back(of(plot));
    for (const Plot& plot : diagram_.plots) json["plots"].push_back(of(plot));
    json["omitted"] = omitted_;
    return json;
  }

 private:
  template <class Item>
  Json nearest_of(const std::vector<Item>& items, std::size_t budget) const {
    std::vector<Duration> distances;
    for (const Item& item : items) distances.push_back(distance(item));
    return nearest(distances, [&](std::size_t index) { return of(items[index]); }, budget);
  }

  void note_kept(std::size_t kept, std::size_t all, std::string_view what) {
    if (kept < all)
      omitted_.push_back(
          fmt::format("The page leaves out {} of the {} {}.", all - kept, all, what));
  }

  template <class Item>
  Json list(const std::vector<Item>& items, std::size_t budget, std::string_view what) {
    Json json = nearest_of(items, budget);
    note_kept(json["items"].size(), items.size(), what);
    return json;
  }

  // The number of all messages is not known, because a long run records only some.
  Json messages() {
    Json json = nearest_of(diagram_.messages, message_budget);
    const double reach = std::min(json["reach"].get<double>(), in_seconds(diagram_.message_reach));
    json["reach"] = reach;
    json["until"] = in_seconds(std::min(diagram_.messages_until, diagram_.end));
    add_long_texts(json, diagram_.messages, detailed_, max_text_bytes);
    if (reach < in_seconds(Duration::max()))
      omitted_.push_back(
          fmt::format("The page has only the {} messages that are within {:.3g} s of a step or a "
                      "fault near one.",
                      json["items"].size(), reach));
    if (diagram_.messages_until < diagram_.end)
      omitted_.push_back(fmt::format("No message after {} was recorded.",
                                     instant_text(diagram_.messages_until.time_since_epoch())));
    return json;
  }

  // All logs share one budget for their leaders. A change of the ISR gets only what the changes of
  // leaders leave of it, so that the player knows who leads as long as that is possible.
  void add_played_leaders(std::span<const LogTimeline> logs, Json& played) {
    std::vector<std::pair<std::size_t, const Leadership*>> all;
    std::vector<Duration> distances;
    const Duration whole_run = diagram_.end - diagram_.begin;
    for (std::size_t log = 0; log < logs.size(); ++log) {
      const Leadership* before = nullptr;
      for (const Leadership& it : logs[log].leaders) {
        const bool is_election =
            before == nullptr || before->leader != it.leader || before->epoch != it.epoch;
        all.emplace_back(log, &it);
        distances.push_back(before == nullptr ? -1ns
                                              : distance(it) + (is_election ? 0ns : 2 * whole_run));
        before = &it;
      }
    }

    const auto item = [&](std::size_t index) {
      return Json::array({all[index].first, of(*all[index].second)});
    };
    Json kept = nearest(distances, item, leaders_budget);
    for (Json& pair : kept["items"])
      played[pair[0].get<std::size_t>()]["leaders"]["items"].push_back(std::move(pair[1]));
    const bool has_all_elections = kept["reach"].get<double>() >= in_seconds(2 * whole_run);
    note_kept(kept["items"].size(), all.size(),
              has_all_elections ? "decisions about logs, but none that changes a leader"
                                : "decisions about logs, so the player may show a former leader");
  }

  // The first log gets as many states as all the others together.
  Json played_logs() {
    const auto logs =
        std::span(diagram_.logs).first(std::min(diagram_.logs.size(), max_played_logs));
    note_kept(logs.size(), diagram_.logs.size(), "logs");
    const auto others = static_cast<std::size_t>(std::ranges::count_if(
        logs | std::views::drop(1), [](const LogTimeline& log) { return !log.states.empty(); }));

    Json played = Json::array();
    std::size_t kept = 0;
    std::size_t all = 0;
    for (const LogTimeline& log : logs) {
      const std::size_t share = played.empty() ? 1 : std::max<std::size_t>(others, 1);
      const std::vector<KeptState> states = thinned_states(log, instants_, played_states / share);
      kept += states.size();
      all += log.states.size();
      played.push_back({{"name", log.name},
                        {"quorum", log.quorum},
                        {"leaders", nearest({}, {}, 0)},
                        {"replicas", of(states)}});
    }
    note_kept(kept, all, "states of replicas");
    add_played_leaders(logs, played);
    return played;
  }

  // Limits the lanes without a displayed operation, because a history may have a separate process
  // for each operation.
  Json lanes(const Json& operations) {
    std::set<std::string> busy;
    for (const Json& operation : operations) busy.insert(operation["lane"].get<std::string>());
    Json json = Json::array();
    for (const Lane& lane : diagram_.lanes) {
      if (json.size() >= max_idle_lanes && !busy.contains(lane.name)) continue;
      Json switches = Json::array();
      if (lane.switches.size() <= played_switches) {
        for (const Time at : lane.switches) switches.push_back(in_seconds(at));
      }
      note_kept(switches.size(), lane.switches.size(), "starts and ends of " + lane.name);
      json.push_back({{"name", lane.name},
                      {"client", lane.client},
                      {"observer", lane.observer},
                      {"switches", switches}});
    }
    note_kept(json.size(), diagram_.lanes.size(), "lanes");
    return json;
  }

  // An item's distance is its priority in nearest_of(): nearer items are kept first. Offending
  // items get -1ns, so they precede all others.
  Duration distance(const Message& it) const {
    return distance_to(detailed_, it.sent, it.arrived.value_or(it.sent));
  }
  Duration distance(const Operation& it) const {
    return it.is_in_witness() ? -1ns : distance_to(detailed_, it.begin, it.end);
  }
  Duration distance(const checkers::FaultInterval& it) const {
    return distance_to(detailed_, it.begin, it.end);
  }
  Duration distance(const Leadership& it) const { return distance_to(detailed_, it.at, it.at); }
  Duration distance(const Lifetime& it) const {
    return it.offending ? -1ns : distance_to(instants_, it.begin, it.end);
  }
  Duration distance(const Ownership& it) const {
    return it.offending ? -1ns : distance_to(instants_, it.begin, it.end);
  }
  Duration distance(const GroupOffset& it) const {
    return it.offending ? -1ns : distance_to(instants_, it.at, it.at);
  }
  Duration distance(const Snapshot& it) const { return distance_to(instants_, it.at, it.at); }
  Duration distance(const Mark& it) const {
    const bool milestone = it.kind == Mark::Kind::phase ||
                           (it.kind != Mark::Kind::event && it.subject == diagram_.log.name);
    return distance_to(detailed_, it.at, it.at) / (milestone ? 1000 : 1);
  }

  static Json of(const ReportSubject& it) {
    Json json{{"kind", it.of.kind},
              {"name", shortened(it.of.plain_name(), max_text_bytes)},
              {"group", shortened(it.group, max_text_bytes)}};
    if (it.offset) json["offset"] = *it.offset;
    return json;
  }

  Json of(const Message& it) const {
    const Content& content = it.content;
    Json json = Json::object();
    reserve_members(json, 12);
    json["from"] = it.from;
    json["to"] = it.to;
    json["sent"] = in_seconds(it.sent);
    json["kind"] = content.kind;
    json["gist"] = content.gist;
    json["text"] = shortened(content.text, max_text_bytes);
    json["subjects"] = content.subjects;
    json["id"] = &it - diagram_.messages.data();
    if (it.arrived) json["arrived"] = in_seconds(*it.arrived);
    json["tone"] = content.routine ? "routine" : "plain";
    if (content.error) json["tone"] = "error";
    if (responses_.contains(&it)) json["tone"] = "offending";
    return json;
  }

  static Json of(const Operation& it) {
    Json json{{"lane", it.lane},           {"begin", in_seconds(it.begin)},
              {"end", in_seconds(it.end)}, {"text", shortened(it.text, max_text_bytes)},
              {"gist", it.gist},           {"outcome", to_string(it.outcome)},
              {"subjects", it.subjects},   {"offending", it.offending}};
    if (it.supporting) json["supporting"] = true;
    return json;
  }

  static Json of(const Mark& it) {
    constexpr std::array kinds{"event", "election", "isr", "loss", "phase"};
    return {{"at", in_seconds(it.at)},
            {"lane", it.lane},
            {"kind", kinds.at(static_cast<std::size_t>(it.kind))},
            {"text", shortened(it.text, max_text_bytes)},
            {"subject", it.subject}};
  }

  Json of(const checkers::FaultInterval& it) const {
    return {{"name", it.name},
            {"target", shortened(it.target, max_text_bytes)},
            {"begin", in_seconds(it.begin)},
            {"end", in_seconds(std::min(it.end, diagram_.end))},
            {"lanes", affected_lanes(diagram_, it)}};
  }

  static Json of(const Lifetime& it) {
    return {{"group", it.group},
            {"name", it.name},
            {"begin", in_seconds(it.begin)},
            {"end", in_seconds(it.end)},
            {"text", shortened(it.text, max_text_bytes)},
            {"offending", it.offending}};
  }

  static Json of(const Leadership& it) {
    return {{"at", in_seconds(it.at)},
            {"leader", it.leader},
            {"epoch", it.epoch},
            {"replicas", it.replicas},
            {"isr", it.isr}};
  }

  // A state is an array, because there are thousands: at, until, role, start, end, durable,
  // watermark, and then the number and the start of each epoch.
  Json of(const std::vector<KeptState>& states) const {
    Json replicas = Json::object();
    for (const auto& [state, until] : states) {
      Json row{in_seconds(state->at),
               in_seconds(std::min(until, diagram_.end + 1s)),
               roles.at(static_cast<std::size_t>(state->role)),
               state->start,
               state->end,
               state->durable,
               state->watermark};
      for (const ReplicaState::Epoch& epoch :
           std::span(state->epochs).last(std::min(state->epochs.size(), played_epochs)))
        row.insert(row.end(), {epoch.epoch, epoch.start});
      replicas[state->node].push_back(std::move(row));
    }
    return replicas;
  }

  static Json of(const Snapshot& it) {
    Json replicas = Json::array();
    for (const auto& [state, lost_from, lost_until] : it.replicas) {
      Json epochs = Json::array();
      for (const ReplicaState::Epoch& epoch : state.epochs)
        epochs.push_back({{"epoch", epoch.epoch}, {"start", epoch.start}});
      replicas.push_back({{"node", state.node},
                          {"role", roles.at(static_cast<std::size_t>(state.role))},
                          {"start", state.start},
                          {"end", state.end},
                          {"durable", state.durable},
                          {"watermark", state.watermark},
                          {"epochs", epochs},
                          {"lostFrom", lost_from},
                          {"lostUntil", lost_until}});
    }
    return {{"at", in_seconds(it.at)}, {"replicas", replicas}};
  }

  static Json of(const Ownership& it) {
    return {{"partition", it.partition},   {"member", it.member},
            {"generation", it.generation}, {"begin", in_seconds(it.begin)},
            {"end", in_seconds(it.end)},   {"offending", it.offending}};
  }

  static Json of(const GroupOffset& it) {
    return {
        {"partition", it.partition},        {"member", it.member},   {"generation", it.generation},
        {"at", in_seconds(it.at)},          {"offset", it.offset},   {"operation", it.operation},
        {"outcome", to_string(it.outcome)}, {"fetched", it.fetched}, {"offending", it.offending}};
  }

  static Json of(const LogBatch& it) {
    constexpr std::array kinds{"plain", "transactional", "commit", "abort"};
    Json json{{"appended", in_seconds(it.appended)},
              {"first", it.first},
              {"last", it.last},
              {"kind", kinds.at(static_cast<std::size_t>(it.kind))},
              // A producer id is too large for a JavaScript number.
              {"producer", it.producer < 0 ? "" : std::to_string(it.producer)},
              {"epoch", it.epoch}};
    if (it.removed) json["removed"] = in_seconds(*it.removed);
    if (it.operation)
      json.update(
          {{"sender", it.sender}, {"operation", *it.operation}, {"outcome", to_string(it.told)}});
    return json;
  }

  // Returns the batches around the finding's offset and around its marker, and the leader's offsets
  // at each instant.
  Json of(const TransactionTimeline& it) {
    Json json{{"partition", it.partition}, {"offset", it.offset}};
    json["batches"] = json["leader"] = json["reads"] = Json::array();

    const auto found = std::ranges::find_if(
        it.batches, [&](const LogBatch& batch) { return batch.last >= it.offset; });
    const auto focus = static_cast<std::size_t>(found - it.batches.begin());
    const std::size_t its_marker =
        found == it.batches.end() ? focus : marker_of(it, focus).value_or(focus);
    for (std::size_t i = 0; i < it.batches.size(); ++i) {
      const auto is_near = [&](std::size_t other) {
        return std::max(i, other) - std::min(i, other) <= batches_around;
      };
      if (!is_near(focus) && !is_near(its_marker)) continue;
      json["batches"].push_back(of(it.batches[i]));
      if (const std::optional<std::size_t> marker = marker_of(it, i))
        json["batches"].back()["marker"] = of(it.batches[*marker]);
    }
    note_kept(json["batches"].size(), it.batches.size(), "batches of " + it.partition);

    for (const Time at : instants_) {
      if (const LeaderOffsets* leader = leader_at(it, at)) {
        json["leader"].push_back({{"at", in_seconds(at)},
                                  {"stable", leader->last_stable},
                                  {"watermark", leader->watermark},
                                  {"end", leader->end}});
      }
    }
    for (const OffendingRead& read : it.reads) json["reads"].push_back(of(read, json["batches"]));
    return json;
  }

  // Lists only the first and last offset that the read returned from each of `batches`, because a
  // final read returns a whole log.
  static Json of(const OffendingRead& it, const Json& batches) {
    Json ranges = Json::array();
    for (const Json& batch : batches) {
      const auto first = std::ranges::lower_bound(it.offsets, batch["first"].get<std::int64_t>());
      const auto end = std::ranges::upper_bound(it.offsets, batch["last"].get<std::int64_t>());
      if (first != end) ranges.push_back({{"first", *first}, {"last", *std::prev(end)}});
    }
    return {{"at", in_seconds(it.at)}, {"reader", it.reader}, {"ranges", ranges}};
  }

  static Json of(const checkers::CycleNode& it) {
    Json json{{"name", it.name},
              {"origin", shortened(it.origin, max_text_bytes)},
              {"operations", Json::array()},
              {"dependency", it.dependency},
              {"because", shortened(it.because, max_text_bytes)}};
    for (const std::string& operation : it.operations)
      json["operations"].push_back(shortened(operation, max_text_bytes));
    if (it.entered_at) json["enteredAt"] = *it.entered_at;
    if (it.left_at) json["leftAt"] = *it.left_at;
    return json;
  }

  static Json of(const Plot& it) {
    Json rows = Json::array();
    for (const Plot::Row& row : it.rows) {
      rows.push_back(Json::array({in_seconds(row.at)}));
      for (const double value : row.values) rows.back().push_back(value);
    }
    return {{"title", it.title}, {"unit", it.unit}, {"series", it.series}, {"rows", rows}};
  }

  const Diagram& diagram_;
  const std::vector<Time> instants_;
  const std::vector<Time> detailed_;
  std::set<const Message*> responses_;  // The responses to offending operations.
  std::vector<std::string> omitted_ = diagram_.omitted;
};

}  // namespace

std::string script_json(std::string_view json) {
  std::string result;
  for (std::size_t at = json.find('<'); at != std::string_view::npos; at = json.find('<')) {
    result.append(json.substr(0, at)).append("\\u003c");
    json.remove_prefix(at + 1);
  }
  result += json;
  return result;
}

void complete_nearest_messages(Diagram& diagram) {
  std::vector<Message>& messages = diagram.messages;
  if (std::ranges::none_of(messages, [](const Message& it) { return !!it.content.deferred; }))
    return;
  const auto distance = [&](const Message& it) {
    return distance_to(diagram.recorded_around, it.sent, it.arrived.value_or(it.sent));
  };
  std::vector<std::pair<Duration, std::size_t>> order;
  for (const Message& message : messages) order.emplace_back(distance(message), order.size());
  sort_range(order);

  std::size_t bytes = 0;
  Duration reach{};
  for (const auto& [next, index] : order) {
    if (bytes > message_budget && next > reach) {
      std::erase_if(messages, [&](const Message& it) { return distance(it) > reach; });
      diagram.message_reach = std::min(diagram.message_reach, reach);
      return;
    }
    reach = next;
    Content& content = messages[index].content;
    complete_content(content);
    bytes += least_message_bytes + std::min(content.text.size(), max_text_bytes);
  }
}

std::string diagram_json(const Diagram& diagram, std::span<const Cause> chain) {
  return embeddable(DiagramWriter(diagram, chain).write());
}

}  // namespace faultline::reports
