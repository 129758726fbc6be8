// Tests that the journal names exactly the replicas to which there was mutable access.
#include "broker/replica/change_journal.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "catch2.h"

using namespace faultline;

namespace {

std::vector<std::int32_t> marked_since(const ChangeJournal& journal, std::uint64_t position) {
  std::vector<std::int32_t> partitions;
  journal.for_each_since(position,
                         [&](const TopicIdPartition& id) { partitions.push_back(id.partition); });
  return partitions;
}

}  // namespace

TEST_CASE("change journal: each reader finds the replicas marked since its own position, once") {
  const auto journal = std::make_shared<ChangeJournal>();
  ChangeJournal::Mark first(journal, {{}, 1});
  std::optional<ChangeJournal::Mark> second(std::in_place, journal, TopicIdPartition{{}, 2});
  const ChangeJournal::Mark idle(journal, {{}, 3});
  const std::uint64_t early = journal->position();
  CHECK(marked_since(*journal, early).empty());

  first.set();
  second->set();
  const std::uint64_t late = journal->position();
  first.set();
  first.set();
  CHECK(marked_since(*journal, 0) == std::vector{1, 2, 3});
  CHECK(marked_since(*journal, early) == std::vector{1, 2});
  CHECK(marked_since(*journal, late) == std::vector{1});
  second.reset();
  CHECK(marked_since(*journal, 0) == std::vector{1, 3});
}

TEST_CASE("change journal: mutable access marks a replica, and constant access does not") {
  const auto journal = std::make_shared<ChangeJournal>();
  ChangeJournal::Mark mark(journal, {{}, 1});
  Marked<int> role(mark);
  MarkedPointer<std::string> log(std::make_unique<std::string>(), mark);
  const auto is_marked_by = [&](const auto& access) {
    const std::uint64_t before = journal->position();
    access();
    return !marked_since(*journal, before).empty();
  };
  CHECK(is_marked_by([&] { role.edit() = 1; }));
  CHECK(is_marked_by([&] { log->append("a"); }));
  CHECK_FALSE(is_marked_by([&] { CHECK(*role == 1); }));
  CHECK_FALSE(is_marked_by([&] { CHECK(std::as_const(log)->size() == 1); }));

  CHECK_FALSE(mark.is_being_edited());
  const Edit<std::string> edit = log.edit();
  CHECK(mark.is_being_edited());
}
