// Tombstones of deleted topics in snapshots could not replace the inventory: they would grow
// without a bound, need a new metadata.version, and not cover moved replicas.
#include "broker/replica/folders/log_inventory.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/text.h"
#include "broker/catalog/bugs.h"
#include "broker/replica/folders/log_folders.h"
#include "codec/text_checkpoint.h"
#include "runtime/small_files.h"

namespace faultline {
namespace {

constexpr TracePoint inventory_lost{"node.inventory_lost", TraceLevel::warning};
constexpr TracePoint metadata_went_back{"node.metadata_went_back", TraceLevel::warning};

constexpr std::size_t inventory_bytes_max = 256 << 20;
constexpr Duration inventory_retry_pause = 1s;
// A lineage forgets old terms. The position is saved again after this many, so that nearly all of a
// lineage is left for the time in which the broker is down.
constexpr std::int32_t terms_between_saves = raft::lineage_terms_max / 20;

std::vector<std::string_view> words_of(std::string_view text) {
  std::vector<std::string_view> words;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(' ', begin), text.size());
    words.push_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return words;
}

Result<> read_line(const codec::CheckpointLine& line, Inventory& inventory) {
  const auto unknown = [&] { return Error(Errc::corrupt, "inventory: bad line " + line.key); };
  if (line.key == "owner") {
    const Result<Uuid> owner = parse_uuid(line.value);
    if (!owner) return unknown();
    inventory.owner = *owner;
    return {};
  }
  if (line.key == "position") {
    const std::vector<std::int64_t>& numbers = line.numbers;
    if (numbers.size() != 4 || numbers[0] < 0 || numbers[0] > INT32_MAX) return unknown();
    inventory.position = {
        {raft::Term(static_cast<std::int32_t>(numbers[0])), raft::Index(numbers[1])},
        {static_cast<std::uint64_t>(numbers[2]), static_cast<std::uint64_t>(numbers[3])}};
    return {};
  }

  if (line.key == "generation") {
    if (line.numbers.size() != 1 || line.numbers[0] < 0 || line.numbers[0] > INT64_MAX / 2)
      return unknown();
    inventory.generation = line.numbers[0];
    return {};
  }

  const std::vector<std::string_view> words = words_of(line.value);
  if (line.key == "dropped") {
    if (words.size() != 2) return unknown();
    const Result<Uuid> topic_id = parse_uuid(words[0]);
    const std::int32_t index = integer_value<std::int32_t>(words[1]).value_or(-1);
    if (!topic_id || index < 0) return unknown();
    inventory.dropped.insert({*topic_id, index});
    return {};
  }
  if (words.size() != (line.key == "log" ? 2 : 4)) return unknown();
  const Result<Uuid> topic_id = parse_uuid(words[0]);
  std::optional<TopicPartition> name = parse_partition_directory(words[1]);
  if (!topic_id || !name) return unknown();
  const TopicIdPartition log{*topic_id, name->partition};
  if (line.key == "log") {
    inventory.logs.emplace_hint(inventory.logs.end(), log, std::move(name->topic));
    return {};
  }

  const Result<Uuid> directory = parse_uuid(words[2]);
  if (line.key != "removed" || !directory) return unknown();
  for (const EraseCause cause : {EraseCause::topic_deleted, EraseCause::replica_moved}) {
    if (words[3] != to_string(cause)) continue;
    inventory.removals[{log, *directory}] = {name->topic, cause};
    return {};
  }
  return unknown();
}

/// Errors: `changes`' own error; incomplete, if they continue a later inventory.
Result<Inventory> with_changes(Inventory whole, const Result<Inventory>& changes) {
  if (whole.generation == 0) return whole;
  if (!changes && changes.error() != Errc::not_found) return changes.error();
  if (!changes || changes->generation > whole.generation)
    return Error(Errc::incomplete, "log-inventory lacks its log-inventory-changes");
  if (changes->generation < whole.generation) return whole;  // It was saved after them.

  // The first file of changes is written before its whole inventory, and so may be the older one.
  if (changes->position.at > whole.position.at) whole.position = changes->position;
  for (const TopicIdPartition& log : changes->dropped) whole.logs.erase(log);
  for (const auto& [log, topic] : changes->logs) whole.logs.insert_or_assign(log, topic);
  return whole;
}

}  // namespace

Slice Inventory::encode() const {
  std::string text =
      fmt::format("position {} {} {} {}\n", position.at.term.value(), position.at.index.value(),
                  static_cast<std::int64_t>(position.leader.high),
                  static_cast<std::int64_t>(position.leader.low));
  text += fmt::format("owner {}\n", to_string(owner));
  text += fmt::format("generation {}\n", generation);
  for (const TopicIdPartition& log : dropped)
    text += fmt::format("dropped {} {}\n", to_string(log.topic_id), log.partition);
  for (const auto& [log, topic] : logs)
    text += fmt::format("log {} {}-{}\n", to_string(log.topic_id), topic, log.partition);
  for (const auto& [key, removal] : removals) {
    const auto& [log, directory] = key;
    text += fmt::format("removed {} {}-{} {} {}\n", to_string(log.topic_id), removal.topic,
                        log.partition, to_string(directory), to_string(removal.cause));
  }
  return codec::seal_checkpoint(text);
}

Result<Inventory> Inventory::decode(Bytes bytes) {
  Inventory inventory;
  for (const codec::CheckpointLine& line : TRY(codec::open_checkpoint(bytes)))
    TRY(read_line(line, inventory));
  return inventory;
}

Result<Inventory> LogInventory::read(std::string_view file) {
  const Slice bytes =
      TRY(read_with_retries(env_.disk, env_.clock, file, inventory_bytes_max, disk_timeout_));
  Inventory content = TRY(Inventory::decode(bytes));
  if (content.owner == content_.owner) return content;
  return Error(Errc::incomplete, std::string(file) + " was written for another data directory");
}

// The first save of a process writes the whole inventory, in a generation that no file has yet.
Result<> LogInventory::load() {
  if (bug(bugs::inventory_not_read)) return {};
  Result<Inventory> whole = read(inventory_file);
  if (!whole && !content_is_lost(whole.error())) return whole.error();
  const Result<Inventory> changes = read(inventory_changes_file);
  if (!changes && !content_is_lost(changes.error())) return changes.error();
  const std::int64_t generation =
      std::max(whole ? whole->generation : 0, changes ? changes->generation : 0);

  Result<Inventory> both = whole ? with_changes(std::move(*whole), changes) : whole.error();
  if (both) {
    content_ = std::move(*both);
    saved_term_ = content_.position.at.term;
    has_changes_file_ = content_.generation > 0;
  }
  content_.generation = generation;
  if (both) return {};
  if (both.error() != Errc::not_found) {
    env_.trace.emit(
        inventory_lost,
        {{"error", to_string(both.error())},
         {"effect", "logs that were deleted while this broker was down become strays"}});
  }
  return {};
}

const std::string* LogInventory::name_of(const Uuid& topic_id) const {
  const auto first = content_.logs.lower_bound({topic_id, 0});
  const bool is_listed = first != content_.logs.end() && first->first.topic_id == topic_id;
  return is_listed ? &first->second : nullptr;
}

bool LogInventory::lists(const TopicIdPartition& log, std::string_view topic) const {
  const auto found = content_.logs.find(log);
  return found != content_.logs.end() && found->second == topic;
}

void LogInventory::follow(const raft::Lineage& lineage, const raft::Position& applied) {
  // The metadata of one process only go forward.
  const bool is_first = !std::exchange(has_followed_, true);
  if (is_first && !content_.logs.empty() &&
      !raft::contains(lineage, applied.index, content_.position)) {
    if (content_.position.leader.is_random()) {
      env_.trace.emit(
          metadata_went_back,
          {{"why",
            "the metadata are not known to continue those with which this broker last ran; "
            "they may come from a backup"},
           {"effect", "logs that they do not assign to this broker are set aside, not erased"}});
    }
    content_.logs.clear();
    must_save_whole_ = true;
    ++changes_;
  }
  content_.position = raft::identify(lineage, applied);
  if (!content_.logs.empty() && applied.term.value() - saved_term_.value() >= terms_between_saves)
    ++changes_;
}

void LogInventory::add(const TopicIdPartition& log, const std::string& topic) {
  // A listed log needs the new position too, because it may have been moved away and back.
  content_.logs.try_emplace(log, topic);
  if (!must_save_whole_) changed_logs_.insert(log);
  ++changes_;
}

void LogInventory::remove(const TopicIdPartition& log) {
  if (content_.logs.erase(log) == 0) return;
  if (!must_save_whole_) changed_logs_.insert(log);
  ++changes_;
}

void LogInventory::add_removal(const TopicIdPartition& log, const Uuid& directory,
                               EraseCause cause) {
  content_.removals[{log, directory}] = {content_.logs.at(log), cause};
  must_save_whole_ = true;
  ++changes_;
}

void LogInventory::forget_removal(const std::pair<TopicIdPartition, Uuid>& removal) {
  if (content_.removals.erase(removal) == 0) return;
  must_save_whole_ = true;
  ++changes_;
}

Result<> LogInventory::save() {
  const std::uint64_t wanted = changes_;
  if (changes_saved_ >= wanted) return {};
  const Mutex::Guard alone = TRY(saving_.lock());
  if (changes_saved_ >= wanted) return {};

  const std::uint64_t changes = changes_;
  const raft::Term term = content_.position.at.term;
  // This bound gives the fewest lines for a save, on average: some 140 for 10,000 logs.
  if (changed_logs_.size() * changed_logs_.size() > 2 * content_.logs.size())
    must_save_whole_ = true;
  TRY(must_save_whole_ ? save_whole() : save_changes());
  changes_saved_ = changes;
  saved_term_ = term;
  return {};
}

// The writes have no deadline, because one that has timed out could overtake a later write.
Result<> LogInventory::save_whole() {
  ++content_.generation;
  changed_logs_.clear();
  if (!has_changes_file_) TRY(save_changes());
  has_changes_file_ = true;

  must_save_whole_ = false;
  const Result<> saved = replace_file(env_.disk, inventory_file, content_.encode(), no_deadline);
  if (!saved) must_save_whole_ = true;
  return saved;
}

Result<> LogInventory::save_changes() {
  Inventory changes;
  changes.owner = content_.owner;
  changes.generation = content_.generation;
  changes.position = content_.position;
  for (const TopicIdPartition& log : changed_logs_) {
    const auto listed = content_.logs.find(log);
    if (listed == content_.logs.end()) {
      changes.dropped.insert(log);
    } else {
      changes.logs.insert(*listed);
    }
  }
  return replace_file(env_.disk, inventory_changes_file, changes.encode(), no_deadline);
}

void LogInventory::save_soon() {
  if (changes_saved_ == changes_ || std::exchange(saves_in_background_, true)) return;
  tasks_.spawn("replicas.inventory", [this] {
    while (changes_saved_ != changes_) {
      if (!save() && !sleep_until(after(env_.clock.now(), inventory_retry_pause))) break;
    }
    saves_in_background_ = false;
  });
}

}  // namespace faultline
