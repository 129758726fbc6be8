#include "harness/scenario/fields.h"

#include <algorithm>

#include "base/suggest.h"

namespace faultline::harness {

const Fields::Field* Fields::find(std::string_view key) const {
  const auto found = std::ranges::find(fields_, key, &Field::key);
  return found == fields_.end() ? nullptr : &*found;
}

Fields& Fields::table(std::string_view key, const Limits& limits) {
  // A table replaces a plain value with the same key. Property tests need this: their system has no
  // name, so they reuse the key `system` for a table about their nodes.
  std::erase_if(fields_,
                [&](const Field& field) { return field.key == key && field.table == nullptr; });
  if (const Field* field = find(key)) return *field->table;
  fields_.push_back({key, limits, nullptr, nullptr, nullptr, std::make_unique<Fields>()});
  return *fields_.back().table;
}

void Fields::alias(std::string_view other_key, std::string_view key) {
  std::ranges::find(fields_, key, &Field::key)->other_key = other_key;
}

void Fields::put_last(std::string_view key) {
  const auto field = std::ranges::find(fields_, key, &Field::key);
  std::rotate(field, field + 1, fields_.end());
}

void Fields::read(const Source& source) const {
  if (source.node.kind != Node::Kind::table) return source.expected("a table");
  for (const Field& field : fields_) {
    const Node* node = source.node.find(field.key);
    const Node* other = field.other_key.empty() ? nullptr : source.node.find(field.other_key);
    if (node != nullptr && other != nullptr)
      source.below(field.other_key, *other)
          .complain("'" + std::string(field.key) + "' is the same key, and is stated too");
    if (node == nullptr) node = other;
    if (node == nullptr && field.limits.required && source.problems.all_was_parsed())
      source.problems.unreadable(path_below(source.path, field.key), source.node.at, "missing");
    if (node == nullptr) continue;
    const Source value = source.below(field.key, *node, field.limits);
    field.table != nullptr ? field.table->read(value) : field.read(value, field.value);
  }

  for (const Node::Entry& entry : source.node.entries) {
    const bool is_alias =
        !entry.key.empty() && std::ranges::count(fields_, entry.key, &Field::other_key) > 0;
    if (is_alias || find(entry.key) != nullptr) continue;
    rest_ != nullptr ? read_rest_(source.below(entry.key, entry.value), entry.key, rest_)
                     : refuse(source, entry);
  }
}

void Fields::refuse(const Source& source, const Node::Entry& entry) const {
  std::vector<std::string_view> known;
  for (const Field& field : fields_) known.push_back(field.key);
  source.problems.unknown_key(source.path, entry, closest_word(entry.key, known),
                              unknown_word("key", entry.key, known));
}

Node Fields::write(const Fields& defaults) const {
  static const Fields none;
  Node written;
  for (const Field& field : fields_) {
    const Field* standard = defaults.find(field.key);
    const Fields& table_defaults =
        field.table != nullptr && standard != nullptr ? *standard->table : none;
    Node value =
        field.table != nullptr ? field.table->write(table_defaults) : field.write(field.value);

    const bool is_default = field.table != nullptr
                                ? value.entries.empty()
                                : standard != nullptr && value == standard->write(standard->value);
    if (is_default && !field.limits.required) continue;

    value.is_fixed = field.limits.fixed || field.limits.required;
    written.entries.push_back({std::string(field.key), std::move(value)});
  }

  if (rest_ != nullptr)
    std::ranges::move(write_rest_(rest_).entries, std::back_inserter(written.entries));
  return written;
}

void Fields::list_values(const std::string& path, std::vector<KeyValues>& keys) const {
  for (const Field& field : fields_) {
    const std::string own = path_below(path, field.key);
    field.table != nullptr ? field.table->list_values(own, keys) : field.list(field, own, keys);
  }
}

void Fields::describe_keys(const std::string& path, std::vector<KeyDescription>& keys) const {
  for (const Field& field : fields_) {
    const std::string own = path_below(path, field.key);
    field.table != nullptr ? field.table->describe_keys(own, keys)
                           : field.describe(field, own, keys);
  }
  if (describe_rest_ != nullptr) describe_rest_(path_below(path, "NAME"), keys);
}

bool Spec::operator==(const Spec& other) const {
  const auto written = [](Spec spec) {
    Fields fields;
    spec.add_to(fields);
    return fields.write({});
  };
  return written(*this) == written(other);
}

}  // namespace faultline::harness
