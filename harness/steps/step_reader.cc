#include "harness/steps/step_reader.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/sort.h"
#include "harness/faults/fault_reach.h"
#include "harness/scenario/scenario_file.h"
#include "harness/system.h"

namespace faultline::harness {
namespace planned {

static void describe(Fields& fields, Wait& wait) {
  fields.add("for", wait.length, {.max = Duration(8 * 24h).count(), .required = true});
}
static void describe(Fields& fields, Heal& heal) { fields.add("of", heal.of); }
static void describe(Fields& fields, Await& await) { fields.add("of", await.of, required); }
static void describe(Fields& fields, Reject& reject) {
  fields.add("text", reject.text, required);
  fields.add("outcome", reject.outcome);
  fields.add("digest", reject.digest, required);
}

}  // namespace planned

namespace {

template <class Arguments>
Spec default_arguments() {
  return Spec(Arguments());
}

constexpr StepKind wait_kind{"wait", "Lets time pass.", default_arguments<planned::Wait>};
constexpr StepKind heal_kind{
    "heal", "Ends all faults, or the one that `of` names, and starts the nodes that are down.",
    default_arguments<planned::Heal>};
constexpr StepKind await_kind{"await", "Waits for the step that `of` names, and has its outcome.",
                              default_arguments<planned::Await>};
constexpr StepKind reject_kind{
    "reject", "A model's failed assertion, which a driver writes. It fails if the outcomes recur.",
    default_arguments<planned::Reject>};

const StepKind* find_step_kind(const std::vector<const StepKind*>& kinds, std::string_view name) {
  const auto found = std::ranges::find(kinds, name, &StepKind::name);
  return found == kinds.end() ? nullptr : *found;
}

// A kind of the system hides a fault of the same name.
std::optional<FaultKind> fault_kind_of(const std::vector<const StepKind*>& kinds,
                                       const ScenarioStep& step) {
  if (find_step_kind(kinds, step.kind) != nullptr ||
      find_step_kind(common_step_kinds(), step.kind) != nullptr)
    return std::nullopt;
  return family_kind(step.kind, {});
}

Node without_step_name(Node arguments) {
  std::erase_if(arguments.entries, [](const Node::Entry& entry) { return entry.key == "as"; });
  return arguments;
}

template <class Arguments>
Arguments read_arguments(const Source& source) {
  Arguments arguments;
  read_value(source, arguments);
  return arguments;
}

FaultSpec read_fault_step(FaultKind kind, const Source& source) {
  FaultSpec fault;
  fault.kind = kind;
  Fields fields;
  describe_as_step(fields, fault);
  fields.read(source);
  return fault;
}

// A parsed table is sorted, and a step must equal itself when it is read back.
ScenarioStep step_with_sorted_keys(std::string_view kind, Node arguments) {
  sort_range(arguments.entries, {}, &Node::Entry::key);
  return {std::string(kind), std::move(arguments)};
}

ScenarioStep step_of_fault(FaultSpec fault, const std::string& name) {
  FaultSpec standard;
  Fields fields;
  Fields defaults;
  describe_as_step(fields, fault);
  describe_as_step(defaults, standard);
  Node arguments = fields.write(defaults);
  if (!name.empty()) arguments.entries.push_back({"as", node_of(name)});
  return step_with_sorted_keys(info_of(fault.kind).name, std::move(arguments));
}

}  // namespace

StepReader::StepReader(Scenario scenario)
    : scenario_(std::move(scenario)), kinds_(scenario_.system->step_kinds()) {}

std::optional<StepPlan> StepReader::read(const ScenarioStep& step, Problems& problems) const {
  const std::size_t before = problems.count();
  const Node arguments = without_step_name(step.arguments);
  const Source source{problems, arguments, item_path("step", count_)};
  std::optional<StepPlan> plan = read_keys(step, source);
  if (const Node* name = step.arguments.find("as"); plan && name != nullptr)
    check_name(source.below("as", *name), std::holds_alternative<planned::Operation>(*plan) ||
                                              std::holds_alternative<FaultSpec>(*plan));
  return problems.count() == before ? plan : std::nullopt;
}

std::optional<StepPlan> StepReader::read_keys(const ScenarioStep& step,
                                              const Source& source) const {
  Problems& problems = source.problems;
  if (step.kind == wait_kind.name) return read_arguments<planned::Wait>(source);
  if (step.kind == reject_kind.name) return read_arguments<planned::Reject>(source);
  if (step.kind == await_kind.name) {
    auto await = read_arguments<planned::Await>(source);
    check_reference(await.of, /*needs_fault=*/false, source);
    return await;
  }
  if (step.kind == heal_kind.name) {
    auto heal = read_arguments<planned::Heal>(source);
    if (source.node.find("of") != nullptr) check_reference(heal.of, /*needs_fault=*/true, source);
    return heal;
  }

  if (const StepKind* kind = find_step_kind(kinds_, step.kind)) {
    planned::Operation operation{kind, kind->arguments()};
    Fields fields;
    operation.arguments.add_to(fields);
    fields.read(source);
    // A check looks up the topics and clients of the scenario, so these must have been read too.
    if (kind->check != nullptr && problems.all_was_read())
      kind->check(scenario_, operation.arguments, source.path, problems);
    return operation;
  }
  if (const std::optional<FaultKind> kind = fault_kind_of(kinds_, step)) {
    FaultSpec fault = read_fault_step(*kind, source);
    if (problems.was_read(source.path)) check_fault_step(fault, source);
    return fault;
  }

  std::vector<std::string_view> known;
  for (const StepKind* kind : kinds_) known.push_back(kind->name);
  for (const StepKind* kind : common_step_kinds()) known.push_back(kind->name);
  for (const FaultInfo& info : fault_infos()) known.push_back(info.name);
  problems.add(path_below(source.path, "do"), unknown_word("step", step.kind, known));
  return std::nullopt;
}

void StepReader::check_name(const Source& name, bool takes_name) const {
  if (!takes_name) return name.complain("only an operation, an action or a fault takes a name");
  if (name.node.kind != Node::Kind::text || name.node.text.empty()) return name.expected("a name");
  if (const auto earlier = names_.find(name.node.text); earlier != names_.end())
    name.complain(item_path("step", earlier->second.index) + " has this name: choose another");
}

void StepReader::check_reference(const std::string& name, bool needs_fault,
                                 const Source& source) const {
  std::vector<std::string_view> known;
  for (const auto& [word, earlier] : names_) {
    if (earlier.is_fault || !needs_fault) known.push_back(word);
  }
  if (std::ranges::contains(known, name)) return;
  const std::string what = needs_fault ? "fault" : "step";
  source.problems.add(path_below(source.path, "of"),
                      known.empty() ? "no earlier " + what + " has as = " + quote_text(name)
                                    : unknown_word(what, name, known));
}

void StepReader::check_fault_step(const FaultSpec& fault, const Source& source) const {
  Problems& problems = source.problems;
  if (fault.delay && fault.when.empty())
    return problems.add(path_below(source.path, "delay"),
                        "this counts from a probe: name it with when = ..., or add a step 'wait'");
  if (scenario_.real && !can_hit_real_servers(fault.kind))
    return problems.add(path_below(source.path, "do"), "only the simulator has this fault");
  check_fault(scenario_, fault, source.path, problems);
}

void StepReader::pass(const ScenarioStep& step, const std::optional<StepPlan>& plan) {
  const auto* operation = plan ? std::get_if<planned::Operation>(&*plan) : nullptr;
  if (operation != nullptr && operation->kind->add_to_run != nullptr)
    operation->kind->add_to_run(scenario_, operation->arguments);
  if (const std::string name = name_of(step); !name.empty())
    names_.try_emplace(name, Earlier{count_, fault_kind_of(kinds_, step).has_value()});
  ++count_;
}

void check_steps(const Scenario& scenario, Problems& problems) {
  if (scenario.steps.empty()) return;
  if (has_episodes(scenario))
    return problems.add("step", "a scenario has either steps or [episodes]");
  StepReader reader(scenario);
  for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
    const ScenarioStep& step = scenario.steps[i];
    const bool was_read = problems.was_read(item_path("step", i));
    reader.pass(step, was_read ? reader.read(step, problems) : std::nullopt);
  }
}

Result<> check_fitted_steps(const Scenario& scenario) {
  Problems problems;
  check_steps(scenario, problems);
  if (problems.count() == 0) return {};
  const Problem first = std::move(problems).take().front();
  return Error(Errc::unsupported, first.path + ": " + first.message);
}

std::vector<const StepKind*> common_step_kinds() {
  return {&wait_kind, &heal_kind, &await_kind, &reject_kind};
}

ScenarioStep step_of(const planned::Reject& rejection) {
  return step_with_sorted_keys(reject_kind.name, node_of(rejection));
}

bool is_rejection(const ScenarioStep& step) { return step.kind == reject_kind.name; }

ScenarioStep idle_step() { return step_with_sorted_keys(wait_kind.name, node_of(planned::Wait())); }

std::string name_of(const ScenarioStep& step) {
  const Node* name = step.arguments.find("as");
  return name == nullptr ? std::string() : name->text;
}

std::optional<FaultSpec> fault_of(const System& system, const ScenarioStep& step) {
  const std::optional<FaultKind> kind = fault_kind_of(system.step_kinds(), step);
  if (!kind) return std::nullopt;
  Problems ignored;
  return read_fault_step(*kind, {ignored, without_step_name(step.arguments), "step"});
}

std::vector<FaultSpec> all_faults_of(const Scenario& scenario) {
  std::vector<FaultSpec> faults = scenario.faults;
  for (const ScenarioStep& step : scenario.steps) {
    std::optional<FaultSpec> fault = fault_of(*scenario.system, step);
    if (!fault) continue;
    last_until_healed(*fault);
    faults.push_back(*std::move(fault));
  }
  return faults;
}

// A swizzle spreads its clogs over its duration, so it needs one.
void last_until_healed(FaultSpec& fault) {
  const auto end_with_healing = [](std::optional<Range<Duration>>& time) {
    if (!time || time->high >= until_healed) time = {until_healed, until_healed};
  };
  const FaultInfo& info = info_of(fault.kind);
  if (info.lasts && fault.kind != FaultKind::swizzle) end_with_healing(fault.lasts);
  if (info.restart_after) end_with_healing(fault.restart_after);
}

void erase_steps(std::vector<ScenarioStep>& steps, std::vector<bool> out) {
  if (steps.empty()) return;
  std::set<std::string> gone;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const bool refers = steps[i].kind == heal_kind.name || steps[i].kind == await_kind.name;
    const Node* of = refers ? steps[i].arguments.find("of") : nullptr;
    if (of != nullptr && gone.contains(of->text)) out[i] = true;
    if (out[i]) gone.insert(name_of(steps[i]));
  }
  erase_marked(steps, out);
  if (steps.empty()) steps = {idle_step()};
}

void change_fault_steps(Scenario& scenario, const std::function<bool(FaultSpec& fault)>& change) {
  std::vector<bool> out;
  for (ScenarioStep& step : scenario.steps) {
    const std::optional<FaultSpec> stated = fault_of(*scenario.system, step);
    std::optional<FaultSpec> fault = stated;
    out.push_back(fault && !change(*fault));
    if (fault != stated) step = step_of_fault(*fault, name_of(step));
  }
  erase_steps(scenario.steps, std::move(out));
}

}  // namespace faultline::harness
