// Builds the causal chain and the report of a run with applications. Both show the
// applications' requests in all protocols.
#include "harness/why/explainer.h"
#include <algorithm>
#include "app/explain/rules.h"
#include "app/protocols/wire_protocol.h"
#include "app/stack_trace.h"
#include "app/system.h"
#include "harness/programs/service_manager.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

/// Decodes broker connections with the given decoder. On all other connections, each write is
/// decoded as one message.
class ServerDecoder {
 public:
  ServerDecoder(const Scenario& scenario, reports::Decoder broker_decoder)
      : broker_decoder_(std::move(broker_decoder)),
        brokers_(cluster().system().topology(scenario).servers.size()) {
    for (const Program& program : programs_of(scenario)) {
      kinds_[program.ready.port] = &kind_of(program);
      for (const IoChannel& item : program.reads) {
        if (const std::optional<Url> url = parse_url(item.text))
          kinds_[url->address.port] = kind_speaking("http");
      }
    }
  }

  // The brokers are the first nodes of the world.
  std::optional<reports::Decoded> operator()(const sim::Flow& flow, Bytes pending) {
    if ((flow.to_server ? flow.to : flow.from).value() < brokers_)
      return broker_decoder_(flow, pending);
    if (protocol_ == nullptr)
      protocol_ =
          kinds_.try_emplace(flow.port, kind_speaking("tcp")).first->second->make_wire(false);

    reports::Content content{
        .kind = std::to_string(pending.size()) + " bytes", .routine = true, .one_way = true};
    if (flow.from == flow.to) return reports::Decoded{pending.size(), content};

    if (flow.to_server) {
      for (const WireRequest& request : protocol_->read_requests(as_text(pending))) {
        is_routine_ = request.kind == nullptr;
        if (!request.text.empty()) content = content_of(request.text, false);
      }
    } else {
      for (const WireResponse& response : protocol_->read_responses(as_text(pending)))
        content = content_of(response.text.empty() ? "OK" : response.text, response.is_error);
    }
    return reports::Decoded{pending.size(), content};
  }

 private:
  reports::Content content_of(const std::string& message, bool is_error) const {
    const std::string text = one_line(message, 400);
    const std::size_t first_word = std::min(text.find(' '), text.size());
    return {text.substr(0, first_word),
            one_line(text.substr(first_word), 24),
            text,
            {},
            is_routine_ && !is_error,
            is_error};
  }

  reports::Decoder broker_decoder_;
  std::size_t brokers_;
  std::map<std::int64_t, const ServerKind*> kinds_;  // The key is the port.
  // The parser is created on first use, so that each connection's copy of this decoder gets its own
  // parser.
  std::shared_ptr<WireProtocol> protocol_;
  bool is_routine_ = true;  // Whether the last request was routine.
};

// The report shows the whole text of a request, and the chain only its beginning and its end.
std::string brief(const std::string& text) {
  constexpr std::size_t head_bytes = 130;
  constexpr std::size_t tail_bytes = 70;
  if (text.size() <= head_bytes + tail_bytes) return text;
  return one_line(text, head_bytes) + " " + text.substr(text.size() - tail_bytes);
}

FindingEvidence evidence_of(const checkers::Finding& finding, const RunResult& result) {
  const auto found = result.program.of_rule.find(finding.anomaly);
  return found == result.program.of_rule.end() ? FindingEvidence() : found->second;
}

const Explainer& of_cluster(const Scenario& scenario) {
  static const Explainer general;
  return has_brokers(scenario) ? *cluster().system().reporting().explainer() : general;
}

class ApplicationExplainer final : public Explainer {
 public:
  reports::Decoder add_event_sources(RunOptions& options, const Scenario& sampled) const override {
    reports::Decoder decoder = of_cluster(sampled).add_event_sources(options, sampled);
    return has_programs(sampled) ? ServerDecoder(sampled, decoder) : decoder;
  }

  Violation violation_of(const checkers::Finding& finding, const RunResult& result) const override {
    if (!has_programs(result.sampled))
      return of_cluster(result.sampled).violation_of(finding, result);

    Violation violation = Explainer().violation_of(finding, result);
    if (checkers::blames_library(finding.anomaly)) return violation;
    // The output is checked at the end.
    violation.at = Time(result.simulated - result.set_up_time);

    const FindingEvidence evidence = evidence_of(finding, result);
    if (!evidence.groups.empty()) violation.fix = evidence.groups.front().fix;
    violation.groups = evidence.groups;
    violation.sequences = evidence.sequences;
    violation.leads = evidence.leads;
    return violation;
  }

  // The chain shows the program's requests, starts and exits. It shows cluster events only if they
  // put records at risk.
  void focus_chain(Violation& violation, const checkers::Finding& finding, const RunResult& result,
                   std::span<const RunEvent> events) const override {
    if (!has_programs(result.sampled))
      return of_cluster(result.sampled).focus_chain(violation, finding, result, events);

    std::set<std::string_view> told;
    for (const std::uint32_t index : finding.witness) {
      const reports::Operation& request = result.operations[index];
      const std::string text =
          (told.insert(request.text).second ? "" : "again ") + brief(request.text);
      const bool is_first_error = evidence_of(finding, result).first_error == index;
      // A fault with the same timestamp was triggered by the next request, so this request must
      // sort before the fault.
      violation.witness.push_back(
          {.kind = std::string(is_first_error ? reports::first_error_id : "program.request"),
           .node = request.lane,
           .text = text,
           .at = request.end - 1ns});
    }
    violation.interests = {{about_program()}};
    cluster().add_interests(finding.variant, violation);
  }

  void add_code(std::span<const CodeLeads> leads, const Scenario& sampled, std::uint64_t seed,
                unsigned jobs, const std::function<bool()>& is_interrupted,
                reports::Explanation& explanation) const override {
    ENSURE(leads.size() == explanation.groups.size());
    for (std::size_t index = 0; index < leads.size(); ++index)
      find_code(leads[index], sampled, seed, jobs, is_interrupted, explanation.groups[index]);
    explanation.stack = explanation.groups.front().stack;
    explanation.setting = explanation.groups.front().setting;
    if (explanation.rule != program_rules::stalled) return;

    const StallDump dump = dump_stall(sampled, seed, jobs, is_interrupted);
    explanation.threads = explanation.groups.front().threads = dump.threads;
    explanation.groups.front().stall_signature = dump.stall_signature;
  }

  DiagramSources add_diagram_sources(RunOptions& options, const Scenario& scenario,
                                     const RunRecord& record,
                                     const reports::Explanation& explanation) const override {
    DiagramSources sources =
        of_cluster(scenario).add_diagram_sources(options, scenario, record, explanation);
    if (!has_programs(scenario)) return sources;

    const auto fill = [&record, fill_cluster = sources.fill](reports::Diagram& diagram,
                                                             const RunResult& run,
                                                             const checkers::Finding& finding) {
      if (has_brokers(run.sampled)) fill_cluster(diagram, run, finding);

      std::vector<reports::Mark> lines;
      for (const RunEvent& event : record.events) {
        if (event.is_about(about_program()))
          diagram.marks.push_back({.at = event.at, .lane = event.node, .text = event.text});
      }

      std::multimap<Time, reports::Mark> by_time;
      for (const Program* program : applications_of(run.sampled)) {
        for (const std::string& node : program->nodes()) {
          const auto log = run.program.logs.find(node);
          if (log == run.program.logs.end()) continue;
          for (const PrintedLine& line : log->second)
            by_time.emplace(
                line.at,
                reports::Mark{.at = line.at - run.set_up_time, .lane = node, .text = line.text});
        }
      }
      for (auto& [at, line] : by_time) lines.push_back(std::move(line));
      diagram.program = {lines, run.program.changes};
    };
    return {ServerDecoder(scenario, sources.decoder), fill};
  }
};

}  // namespace

const Explainer* ApplicationSystem::explainer() const {
  static const ApplicationExplainer explainer;
  return &explainer;
}

}  // namespace faultline::harness
