// Fields maps the keys of a table in the file to the members of a struct. The mapping is declared
// once, for the reader, the writer and the shrinker:
//
//   void describe(Fields& fields, Topic& topic) {
//     fields.add("name", topic.name, required);
//     fields.add("partitions", topic.partitions, {.min = 1, .max = 1000});
//   }
//
// The reader rejects any key that is not described. The writer omits values that equal their
// defaults.
#pragma once

#include <any>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/scenario/key_description.h"
#include "harness/scenario/key_values.h"
#include "harness/scenario/values.h"

namespace faultline::harness {

class Fields {
 public:
  /// Binds `key` to `value`, which must outlive this object. `T` must be supported by values.h or
  /// have a describe() overload.
  template <class T>
  void add(std::string_view key, T& value, const Limits& limits = {}) {
    if constexpr (Described<T>) {
      describe(table(key, limits), value);
    } else {
      fields_.push_back(
          {key, limits, &value,
           [](const Source& source, void* to) { read_value(source, *static_cast<T*>(to)); },
           [](const void* from) { return node_of(*static_cast<const T*>(from)); }, nullptr});
      fields_.back().list = &list_values_of<T>;
      fields_.back().describe = &describe_keys_of<T>;
    }
  }
  /// Returns the fields of the table under `key`. A system may add its own keys to a table of the
  /// harness.
  Fields& table(std::string_view key, const Limits& limits = {});
  /// Accepts all undeclared keys. Each must hold a table, which is stored in `tables` under that
  /// key.
  template <Described T>
  void add_rest(Named<T>& tables) {
    read_rest_ = [](const Source& source, const std::string& key, void* to) {
      read_value(source, (*static_cast<Named<T>*>(to))[key]);
    };
    write_rest_ = [](const void* from) { return node_of(*static_cast<const Named<T>*>(from)); };
    rest_ = &tables;
    describe_rest_ = &describe_table<T>;
  }
  bool has(std::string_view key) const { return find(key) != nullptr; }
  /// Accepts `other_key` in place of `key`, which must have been added already.
  void alias(std::string_view other_key, std::string_view key);
  /// Moves a field to the end, where it is written last.
  void put_last(std::string_view key);

  void read(const Source& source) const;
  /// Writes the values that differ from their defaults. `defaults` holds the fields of another
  /// struct of the same type.
  Node write(const Fields& defaults) const;

  /// Adds the keys of this table, which is at `path`, to `keys`.
  void list_values(const std::string& path, std::vector<KeyValues>& keys) const;
  /// Like list_values(), but also for tables that the scenario lacks. The present values count as
  /// the defaults.
  void describe_keys(const std::string& path, std::vector<KeyDescription>& keys) const;

 private:
  struct Field {
    std::string_view key;
    Limits limits;
    void* value;
    void (*read)(const Source& source, void* to);
    Node (*write)(const void* from);
    std::unique_ptr<Fields> table;  // Used instead of the three members above.
    std::string_view other_key{};
    void (*list)(const Field& field, const std::string& path,
                 std::vector<KeyValues>& keys) = nullptr;
    void (*describe)(const Field& field, const std::string& path,
                     std::vector<KeyDescription>& keys) = nullptr;
  };

  template <class T>
  static void list_values_of(const Field& field, const std::string& path,
                             std::vector<KeyValues>& keys) {
    if constexpr (requires(T list, Fields fields) { describe(fields, list.emplace_back()); }) {
      T& items = *static_cast<T*>(field.value);
      for (std::size_t i = 0; i < items.size(); ++i) {
        Fields of_item;
        describe(of_item, items[i]);
        of_item.list_values(item_path(path, i), keys);
      }
    } else {
      keys.push_back({path, notable_values<T>(field.limits)});
    }
  }

  template <class T>
  static void describe_table(const std::string& path, std::vector<KeyDescription>& keys) {
    T table{};
    Fields fields;
    describe(fields, table);
    fields.describe_keys(path, keys);
  }

  template <class T>
  static void describe_keys_of(const Field& field, const std::string& path,
                               std::vector<KeyDescription>& keys) {
    if constexpr (requires { requires Described<typename T::mapped_type>; }) {
      describe_table<typename T::mapped_type>(path + ".NAME", keys);
    } else if constexpr (requires { requires Described<typename T::value_type>; }) {
      constexpr bool is_list = requires(T list) { list.emplace_back(); };
      describe_table<typename T::value_type>(is_list ? path + "[]" : path, keys);
    } else {
      keys.push_back({path, key_type_of<T>(), field.limits, field.write(field.value)});
    }
  }

  const Field* find(std::string_view key) const;
  void refuse(const Source& source, const Node::Entry& entry) const;

  std::vector<Field> fields_;
  void* rest_ = nullptr;
  void (*read_rest_)(const Source& source, const std::string& key, void* to) = nullptr;
  Node (*write_rest_)(const void* from) = nullptr;
  void (*describe_rest_)(const std::string& path, std::vector<KeyDescription>& keys) = nullptr;
};

template <Described T>
Fields fields_of(T& value) {
  Fields fields;
  describe(fields, value);
  return fields;
}

template <Described T>
void read_value(const Source& source, T& value) {
  fields_of(value).read(source);
}

template <Described T>
Node node_of(const T& value) {
  T defaults{};
  /// The cast is safe, because write() does not modify the value.
  return fields_of(const_cast<T&>(value)).write(fields_of(defaults));
}

/// The system-specific part of a scenario. It holds, by value, any struct that has a describe()
/// overload.
class Spec {
 public:
  Spec() = default;
  template <Described T>
  explicit Spec(T value)
      : value_(std::move(value)),
        describe_([](Fields& fields, Spec& spec) { describe(fields, spec.as<T>()); }) {}

  /// Requires: this Spec holds a T.
  template <class T>
  T& as() {
    return std::any_cast<T&>(value_);
  }
  template <class T>
  const T& as() const {
    return std::any_cast<const T&>(value_);
  }

  void add_to(Fields& fields) {
    if (describe_ != nullptr) describe_(fields, *this);
  }
  /// Returns whether both specs would be written identically.
  bool operator==(const Spec& other) const;

 private:
  std::any value_;
  void (*describe_)(Fields& fields, Spec& spec) = nullptr;
};

}  // namespace faultline::harness
