#include "harness/systems/kafka/odd/oddities.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>

#include "base/text.h"
#include "broker/protocol/any_message.h"

namespace faultline::harness::odd {
namespace {

using codec::WireKind;
using codec::WireType;
using script::Value;

class OddityList {
 public:
  OddityList(protocol::Version version, const script::Variables& variables)
      : version_(version), variables_(variables) {}

  void add_of_record(const WireType& type, const std::string& prefix, const Value& record) {
    for (const codec::Field& field : type.fields) {
      if (!is_sent(field, version_)) continue;
      const std::string path = prefix + field.name;
      const Value* const value = record.find(field.name);
      const bool is_optional = field.kind == WireKind::optional;
      const bool is_null = value != nullptr && value->kind == Value::Kind::null;
      const bool may_be_null =
          field.kind == WireKind::records || (is_optional && version_ >= field.nullable_since);
      if (may_be_null && !is_null) all.push_back({path, "null", {Value::Kind::null}});
      add_of(is_optional ? *field.type->element : *field.type, path, is_null ? nullptr : value);
    }
  }

  std::vector<Oddity> all;

 private:
  /// `usual` is nullptr if the field is null or has its default.
  void add_of(const WireType& type, const std::string& path, const Value* usual) {
    const auto add = [&](std::string how, std::string text) {
      if (usual == nullptr || usual->text != text)
        all.push_back({path, std::move(how), Value::of(std::move(text))});
    };
    const std::string text = usual == nullptr ? "" : usual->text;
    switch (type.kind) {
      case WireKind::boolean:
        for (const char* const truth : {"false", "true"}) add(truth, truth);
        break;
      case WireKind::int8:
      case WireKind::int16:
      case WireKind::int32:
      case WireKind::int64:
      case WireKind::float64: {
        const std::int64_t most = INT64_MAX >> (64 - 8 * type.size - (type.is_unsigned ? 1 : 0));
        const std::int64_t least = type.is_unsigned ? 0 : -most - 1;
        for (const std::int64_t number : std::set<std::int64_t>{least, -2, -1, 0, 1, most}) {
          if (number >= least) add(std::to_string(number), std::to_string(number));
        }
        const std::int64_t number = integer_value<std::int64_t>(text).value_or(0);
        if (number > 0 && number < most) add("one too high", std::to_string(number + 1));
        break;
      }
      case WireKind::uuid:
        add("zero", variables_.at("no_id"));
        add("unknown", variables_.at("unknown_id"));
        break;
      case WireKind::string:
        add("empty", "");
        add("blank", " ");
        add("unknown", variables_.at("unknown"));
        add("ill-formed", "(");  // As a name, a number, an address and a regular expression.
        if (integer_value<std::int64_t>(text)) add("negative", "-1");
        break;
      case WireKind::blob:
        add("empty", "");
        add("one byte", text.substr(0, 1));
        add("half", text.substr(0, text.size() / 2));
        add("without the last byte", text.substr(0, text.size() - 1));
        add("all ones", std::string(text.size(), '\xff'));
        break;
      case WireKind::records: add_of_batch(path, *usual); break;
      case WireKind::array: add_of_list(*type.element, path, usual); break;
      case WireKind::structure:
        if (usual != nullptr) add_of_record(type, path + ".", *usual);
        break;
      case WireKind::optional: break;  // Only a field can be null.
    }
  }

  void add_of_list(const WireType& element, const std::string& path, const Value* usual) {
    if (usual == nullptr || !usual->items.empty())
      all.push_back({path, "empty", {Value::Kind::list}});
    const Value* const first =
        usual == nullptr || usual->items.empty() ? nullptr : &usual->items.front();
    if (first != nullptr)
      all.push_back({path, "repeated", {Value::Kind::list, "", {*first, *first}}});

    const std::size_t begin = all.size();
    add_of(element, path, first);
    if (element.kind == WireKind::structure) return;
    for (Oddity& oddity : std::span(all).subspan(begin))
      oddity = {path, "[" + oddity.how + "]", {Value::Kind::list, "", {oddity.value}}};
  }

  // The fields of a batch are those of scripts/messages.h.
  void add_of_batch(const std::string& path, const Value& usual) {
    all.push_back({path, "empty", Value::of("")});
    static const Value changes =
        script::parse_fields(
            "cut=1 cut=50 cut=90 keys=_ bytes=0 times=-1 times=-2 times=9223372036854775807 "
            "producer_id=-2 producer_id=9223372036854775807 epoch=-1 epoch=32767 sequence=-1 "
            "sequence=2147483647 transactional=true transactional=false")
            .value();
    for (const Value& change : changes.items) {
      if (usual.text_of(change.name) != change.text)
        all.push_back({path + "." + change.name, change.text, change});
    }
  }

  const protocol::Version version_;
  const script::Variables& variables_;
};

void replace_at(Value& holder, std::string_view path, const Value& odd) {
  if (holder.kind == Value::Kind::list && !holder.items.empty())
    return replace_at(holder.items.front(), path, odd);
  if (holder.kind != Value::Kind::record) return;

  const std::string name(path.substr(0, path.find('.')));
  const auto field = std::ranges::find(holder.items, name, &Value::name);
  if (name.size() < path.size()) {
    if (field != holder.items.end()) replace_at(*field, path.substr(name.size() + 1), odd);
  } else if (field == holder.items.end()) {
    holder.add(name, odd);
  } else {
    *field = odd;
    field->name = name;
  }
}

// Returns whether `holds` is true of each record at any depth that has the field.
template <class Predicate>
bool all_with(const Value& value, std::string_view field, const Predicate& holds) {
  if (value.kind == Value::Kind::record && value.find(field) != nullptr && !holds(value))
    return false;
  return std::ranges::all_of(value.items,
                             [&](const Value& item) { return all_with(item, field, holds); });
}

}  // namespace

std::vector<Oddity> oddities_of(const Request& plausible, const script::Variables& variables) {
  OddityList list(plausible.version, variables);
  list.add_of_record(protocol::request_of(plausible.api).type, "", plausible.fields);
  return std::move(list.all);
}

std::vector<Oddity> sample_oddities(const std::vector<Oddity>& all, RandomStream& random) {
  // A number has more oddities than a name, but is not more likely to be mishandled.
  std::vector<std::span<const Oddity>> fields;
  for (auto first = all.begin(); first != all.end();) {
    const auto end =
        std::find_if(first, all.end(), [&](const Oddity& one) { return one.path != first->path; });
    fields.emplace_back(std::exchange(first, end), end);
  }
  if (fields.empty()) return {};

  // Most requests are refused at the first odd field, so most get only one.
  const std::int64_t count = std::max<std::int64_t>(1, random.between(-2, 3));
  std::set<std::uint64_t> chosen;
  for (std::int64_t i = 0; i < count; ++i) chosen.insert(random.below(fields.size()));
  std::vector<Oddity> oddities;
  oddities.reserve(chosen.size());
  for (const std::uint64_t field : chosen) oddities.push_back(random.pick(fields[field]));
  return oddities;
}

Request with_oddities(Request request, std::span<const Oddity> oddities) {
  for (const Oddity& oddity : oddities) replace_at(request.fields, oddity.path, oddity.value);
  return request;
}

bool is_harmless(const Request& request, std::string_view name, bool is_sole_broker) {
  const Value& fields = request.fields;
  const auto is_own = [&](const Value& record, std::string_view field) {
    return record.text_of(field).contains(name);
  };
  const auto is_long = [&](std::string_view field) {
    return fields.number_of(field, 0) == INT32_MAX;
  };
  if (is_long("max_wait_ms") || is_long("rebalance_timeout_ms")) return false;
  for (const std::string_view field : {"replica_id", "broker_id", "voter_id"}) {
    const auto is_no_server = [&](const Value& record) {
      const std::int64_t id = record.number_of(field, 0);
      return id < 0 || id == INT32_MAX;
    };
    if (!all_with(fields, field, is_no_server)) return false;
  }
  if (fields.text_of("validate_only") == "true") return true;

  using enum protocol::ApiKey;
  switch (request.api) {
    case add_raft_voter: return !is_long("timeout_ms");
    case elect_leaders:
      return fields.find("topic_partitions")->kind != Value::Kind::null || is_sole_broker;
    case alter_configs:
    case incremental_alter_configs:
      return all_with(fields, "resource_type", [](const Value& resource) {
        constexpr std::int64_t broker = 4;
        constexpr std::int64_t logger = 8;
        const std::int64_t type = resource.number_of("resource_type", 0);
        return type != broker && type != logger;
      });
    case alter_client_quotas:
      return all_with(fields, "entity_name",
                      [&](const Value& entity) { return is_own(entity, "entity_name"); });
    case delete_acls:
      return all_with(fields, "principal_filter", [&](const Value& filter) {
        const bool is_literal = filter.text_of("pattern_type_filter") == "3";
        return is_own(filter, "principal_filter") ||
               (is_literal && is_own(filter, "resource_name_filter"));
      });
    case update_features:
      return all_with(fields, "feature", [](const Value& update) {
        return !update.text_of("feature").ends_with(".version");
      });
    default: return true;
  }
}

}  // namespace faultline::harness::odd
