#include "reports/html/exports.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>

#include "base/sort.h"
#include "reports/explanation_text.h"
#include "reports/html/report.h"
#include "reports/json_text.h"

namespace faultline::reports {
namespace {

using PageJson = nlohmann::ordered_json;

constexpr int deepest_page_json = 16;
constexpr std::size_t graph_steps_max = 60;
constexpr std::size_t label_columns = 36;
constexpr const char* whole_run = "the run";

template <class Convert>
Result<std::string> convert_page(std::string_view page, const Convert& convert) {
  const Summary summary = TRY(summary_in(page));
  const std::string_view text = TRY(diagram_json_in(page));
  try {
    return convert(summary, PageJson::parse(text, [](int depth, auto, PageJson&) {
                     return depth < deepest_page_json;
                   }));
  } catch (const PageJson::exception& error) {
    return Error(Errc::malformed, std::string("the report is damaged: ") + error.what());
  }
}

std::string text_of(const PageJson& json, const char* key) {
  return json.at(key).get<std::string>();
}
double seconds_of(const Cause& cause) { return std::chrono::duration<double>(cause.at).count(); }

// --- Graphviz ---

struct GraphStep {
  double at = 0;
  std::string node;
  std::string text;
  Cause::Kind kind = Cause::Kind::reaction;
};

// Returns a quoted string of the dot language, with lines of about `columns` bytes.
std::string dot_string(std::string_view text, std::size_t columns = label_columns) {
  std::string quoted = "\"";
  std::size_t column = 0;
  for (const char letter : text) {
    if (letter == '\n' || (letter == ' ' && column >= columns)) {
      quoted += "\\n";
      column = 0;
      continue;
    }
    if (letter == '"' || letter == '\\') quoted += '\\';
    quoted += letter == '&' ? std::string("&amp;") : std::string(1, letter);
    ++column;
  }
  return quoted + "\"";
}

std::vector<GraphStep> graph_steps(const Summary& summary, const PageJson& run) {
  std::vector<GraphStep> steps;
  for (const Cause& cause : summary.explanation.chain)
    steps.push_back({seconds_of(cause), cause.node, cause.text, cause.kind});
  if (!steps.empty()) return steps;

  for (const PageJson& fault : run.at("faults").at("items")) {
    const PageJson& lanes = fault.at("lanes");
    steps.push_back({fault.at("begin").get<double>(),
                     lanes.size() == 1 ? lanes.front().get<std::string>() : "",
                     text_of(fault, "name") + " " + text_of(fault, "target"), Cause::Kind::fault});
  }
  for (const PageJson& mark : run.at("marks").at("items")) {
    const auto at = mark.at("at").get<double>();
    if (mark.at("kind") == "election" && at >= run.at("begin").get<double>())
      steps.push_back({at, text_of(mark, "lane"), text_of(mark, "text")});
  }
  sort_range(steps, {}, [](const GraphStep& step) { return std::pair(step.at, step.kind); });
  if (steps.size() <= graph_steps_max) return steps;

  const std::size_t more = steps.size() - graph_steps_max;
  steps.resize(graph_steps_max + 1);
  steps.back() = {steps.back().at, "", fmt::format("{} more events", more)};
  return steps;
}

// The boxes have fixed positions, because dot's own layout would put a chain into one column.
std::string graph_of(const Summary& summary, const PageJson& run) {
  constexpr std::array colours{"#fbe3c4", "#dbe7fb", "#f9d0cd"};  // By Cause::Kind.
  constexpr double column_inches = 3.6;
  constexpr double line_inches = 0.16;
  const std::vector<GraphStep> steps = graph_steps(summary, run);
  std::string text = fmt::format(
      "digraph report {{\n  graph [layout=neato, label={}, labelloc=t, fontname=Helvetica];\n"
      "  node [shape=box, style=\"filled,rounded\", fontname=Helvetica, fontsize=10];\n",
      dot_string(summary.name + ": " + summary.headline, 2 * label_columns));
  // Without a chain, the steps only follow each other.
  if (summary.explanation.chain.empty()) text += "  edge [style=dotted, arrowhead=none];\n";

  std::map<std::string, double> columns;
  for (const GraphStep& step : steps) columns[step.node] = 0;
  double x = 0;
  for (auto& [node, position] : columns) {
    position = std::exchange(x, x + column_inches);
    text += fmt::format(
        "  column{:.0f} [label={}, shape=plain, style=\"\", fontsize=14, pos=\"{:.2f},0!\"];\n", x,
        dot_string(node.empty() ? whole_run : node), position);
  }

  double y = 0;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const GraphStep& step = steps[i];
    const auto at = std::chrono::round<Duration>(std::chrono::duration<double>(step.at));
    const std::string when =
        run.at("hasClock").get<bool>() ? instant_text(at) : fmt::format("event {:.0f}", step.at);
    const std::size_t lines = 4 + step.text.size() / label_columns;
    const double height = line_inches * static_cast<double>(lines) + line_inches;
    text += fmt::format("  step{} [label={}, fillcolor=\"{}\", pos=\"{:.2f},{:.2f}!\"];\n", i + 1,
                        dot_string(fmt::format("Step {}, at {}\n{}", i + 1, when, step.text)),
                        colours.at(static_cast<std::size_t>(step.kind)), columns.at(step.node),
                        y - line_inches - height / 2);
    if (i > 0) text += fmt::format("  step{} -> step{};\n", i, i + 1);
    y -= height;
  }
  return text + "}\n";
}

// --- the Trace Event Format ---

class TraceWriter {
 public:
  explicit TraceWriter(const PageJson& run) : run_(run), begin_(run.at("begin").get<double>()) {}

  std::string write(const Summary& summary) && {
    process_of(whole_run);
    for (const PageJson& lane : run_.at("lanes")) process_of(text_of(lane, "name"));
    for (const Cause& cause : summary.explanation.chain)
      add("i", whole_run, seconds_of(cause), cause.text, "chain");
    for (const PageJson& mark : run_.at("marks").at("items"))
      add("i", text_of(mark, "lane"), mark.at("at"), text_of(mark, "text"), text_of(mark, "kind"));

    for (const PageJson& fault : run_.at("faults").at("items")) {
      const PageJson arguments{{"target", fault.at("target")}};
      add_span(whole_run, fault, text_of(fault, "name"), "fault", arguments);
      for (const PageJson& lane : fault.at("lanes"))
        add_span(lane.get<std::string>(), fault, text_of(fault, "name"), "fault", arguments);
    }
    for (const PageJson& operation : run_.at("operations").at("items")) {
      const std::string text = text_of(operation, "text");
      add_span(text_of(operation, "lane"), operation, text.substr(0, text.find(' ')), "operation",
               {{"text", text},
                {"outcome", operation.at("outcome")},
                {"offending", operation.at("offending")}});
    }
    for (const PageJson& message : run_.at("messages").at("items")) add_message(message);
    for (const PageJson& log : run_.value("logs", PageJson::array())) add_counters(log);

    return json_text({{"displayTimeUnit", "ms"},
                      {"otherData", {{"scenario", summary.name}, {"headline", summary.headline}}},
                      {"traceEvents", std::move(events_)}}) +
           "\n";
  }

 private:
  std::size_t process_of(const std::string& lane) {
    const auto [known, is_new] =
        processes_.try_emplace(lane.empty() ? whole_run : lane, processes_.size() + 1);
    if (is_new)
      events_.push_back({{"ph", "M"},
                         {"pid", known->second},
                         {"name", "process_name"},
                         {"args", {{"name", known->first}}}});
    return known->second;
  }

  // A viewer drops negative times, so what happened before the report begins is drawn at its start.
  PageJson& add(const char* phase, const std::string& lane, double at, const std::string& name,
                const std::string& category) {
    const std::size_t process = process_of(lane);
    return events_.emplace_back(PageJson{{"ph", phase},
                                         {"pid", process},
                                         {"tid", process},
                                         {"ts", std::round(std::max(at - begin_, 0.0) * 1e9) / 1e3},
                                         {"name", name},
                                         {"cat", category}});
  }

  // Spans of one node may overlap in any way, which only asynchronous events allow.
  void add_span(const std::string& lane, const PageJson& span, const std::string& name,
                const char* category, const PageJson& arguments) {
    const PageJson id{{"local", std::to_string(++last_id_)}};
    add("b", lane, span.at("begin"), name, category).update({{"id2", id}, {"args", arguments}});
    add("e", lane, span.at("end"), name, category)["id2"] = id;
  }

  void add_message(const PageJson& message) {
    if (message.at("sent").get<double>() < begin_) return;
    const std::string name = text_of(message, "kind");
    const bool has_arrived = message.contains("arrived");
    PageJson& sent = add("X", text_of(message, "from"), message.at("sent"), name, "sent");
    sent["dur"] = 0;
    sent["args"] = {
        {"to", message.at("to")}, {"text", message.at("text")}, {"arrived", has_arrived}};
    // Perfetto reports an error for an id of a flow that has no direction.
    if (!has_arrived) return;

    sent.update({{"bind_id", ++last_id_}, {"flow_out", true}});
    add("X", text_of(message, "to"), message.at("arrived"), name, "received")
        .update({{"dur", 0}, {"bind_id", last_id_}, {"flow_in", true}});
  }

  // The columns of a state are those of diagram_json.cc.
  void add_counters(const PageJson& log) {
    const char* const committed = log.at("quorum").get<bool>() ? "committed" : "high watermark";
    for (const auto& [node, states] : log.at("replicas").items()) {
      for (const PageJson& state : states)
        add("C", node, state.at(0), text_of(log, "name"), "log")["args"] = {
            {"end", state.at(4)}, {committed, state.at(6)}};
    }
  }

  const PageJson& run_;
  const double begin_;
  std::map<std::string, std::size_t> processes_;
  PageJson events_ = PageJson::array();
  std::uint64_t last_id_ = 0;
};

}  // namespace

Result<std::string> dot_of_report(std::string_view page) { return convert_page(page, graph_of); }

Result<std::string> trace_of_report(std::string_view page) {
  return convert_page(page, [](const Summary& summary, const PageJson& run) {
    return TraceWriter(run).write(summary);
  });
}

}  // namespace faultline::reports
