#include "harness/shrink/parts.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/sort.h"
#include "harness/scenario/scenario_file.h"
#include "harness/steps/step_reader.h"

namespace faultline::harness {
namespace {

std::size_t count_faults(const Scenario& scenario) { return scenario.faults.size(); }

// Removes the faults that `out` marks. `out` indexes the faults sorted by kind. The faults that
// cause a failure often have the same kind, so this order finds a removable chunk sooner.
Scenario without_faults(Scenario scenario, const std::vector<bool>& out) {
  std::vector<std::size_t> order(scenario.faults.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  sort_range(order, {}, [&](std::size_t i) { return std::pair(scenario.faults[i].kind, i); });
  std::vector<bool> goes(out.size());
  for (std::size_t i = 0; i < out.size(); ++i) goes[order[i]] = out[i];
  erase_marked(scenario.faults, goes);
  return scenario;
}

std::size_t count_steps(const Scenario& scenario) { return scenario.steps.size(); }

Scenario without_steps(Scenario scenario, const std::vector<bool>& out) {
  erase_steps(scenario.steps, out);
  return scenario;
}

std::size_t count_branches(const Scenario& scenario) { return scenario.branches.size(); }

Scenario without_branches(Scenario scenario, const std::vector<bool>& out) {
  erase_marked(scenario.branches, out);
  return scenario;
}

// Visits the settings in the document of a scenario, and removes the settings that `out` marks.
class SettingWalk {
 public:
  /// If `out` is null, no setting is removed.
  explicit SettingWalk(const std::vector<bool>* out) : out_(out) {}

  void walk(const std::string& owner, Node& table) {
    std::vector<Node::Entry> stay;
    for (Node::Entry& entry : table.entries) {
      if (entry.value.is_fixed || stays(owner, entry.key, entry.value))
        stay.push_back(std::move(entry));
    }
    table.entries = std::move(stay);
  }

  std::vector<Setting> found;

 private:
  // Visits the settings in `value`, and returns whether to keep its entry.
  bool stays(const std::string& owner, const std::string& key, Node& value) {
    if (value.kind == Node::Kind::table) {
      walk(owner.empty() ? key : owner + "." + key, value);
    } else if (has_tables(value)) {
      for (Node& item : value.items) {
        // The name is copied, because walk() moves the entries.
        const std::string name = item.find("name") != nullptr ? item.find("name")->text : key;
        walk(name, item);
      }
    } else if (value.is_list) {
      std::vector<bool> gone;
      for (const Node& item : value.items) gone.push_back(goes(owner, key, item));
      erase_marked(value.items, gone);
      return gone.empty() || !value.items.empty();
    } else {
      return !goes(owner, key, value);
    }
    return true;
  }

  // Records one setting, and returns whether it is marked for removal.
  bool goes(const std::string& owner, const std::string& key, const Node& value) {
    found.push_back({owner, key, plain_text(value)});
    return out_ != nullptr && (*out_)[found.size() - 1];
  }

  const std::vector<bool>* out_;
};

std::size_t count_settings(const Scenario& scenario) { return settings_of(scenario).size(); }

// The faults are kept out of the document, because they are not settings and a long run has
// thousands of them.
Scenario without_settings(Scenario scenario, const std::vector<bool>& out) {
  std::vector<FaultSpec> faults = std::exchange(scenario.faults, {});
  Node document = document_of(scenario);
  SettingWalk(&out).walk("", document);
  Scenario smaller(*scenario.system);
  Problems problems;
  fields_of(smaller).read({problems, document, ""});
  smaller.faults = std::move(faults);
  scenario.system->shrinking().copy_unwritten(scenario, smaller);
  return smaller;
}

std::size_t count_properties(const Scenario& scenario) { return scenario.properties.size(); }

Scenario without_properties(Scenario scenario, const std::vector<bool>& out) {
  erase_marked(scenario.properties, out);
  return scenario;
}

}  // namespace

std::vector<Division> divisions_of(const System& system) {
  std::vector<Division> all{{"faults", count_faults, without_faults},
                            {"steps", count_steps, without_steps},
                            {"settings", count_settings, without_settings}};
  for (const Division& own : system.shrinking().divisions()) all.push_back(own);
  all.push_back({"properties", count_properties, without_properties});
  all.push_back({"branches", count_branches, without_branches});
  return all;
}

const Division* find_division(const std::vector<Division>& divisions, std::string_view name) {
  const auto found = std::ranges::find(divisions, name, &Division::name);
  return found == divisions.end() ? nullptr : &*found;
}

std::vector<Setting> settings_of(const Scenario& scenario) {
  Scenario without_any_fault = scenario;
  without_any_fault.faults.clear();
  Node document = document_of(without_any_fault);
  SettingWalk walk(nullptr);
  walk.walk("", document);
  return std::move(walk.found);
}

}  // namespace faultline::harness
