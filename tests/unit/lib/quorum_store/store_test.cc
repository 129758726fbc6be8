// Tests the store on the simulated disk. One node restarts many times, each time after a power cut
// or a kill in the middle of its writes. All data that was reported durable must be there at the
// next start. Each file may also have its content from any later step, but no other content.
#include "quorum/store/store.h"

#include <algorithm>
#include <span>

#include "base/crc32c.h"
#include "catch2.h"
#include "quorum/store/directory_owner.h"
#include "self.h"
#include "sim/world.h"

using namespace faultline;
using namespace faultline::quorum;

namespace {

StoreOptions options_of_store() {
  StoreOptions options;
  options.self = self;
  options.piece_bytes = 8;
  return options;
}

Result<> write_snapshot(Store& store, const raft::SnapshotMeta& snapshot) {
  Store::SnapshotDraft draft = TRY(store.begin_snapshot());
  for (const char* piece : {"sta", "te"}) TRY(store.append_to(draft, Slice::copy_of(piece)));
  return store.finish_snapshot(std::move(draft), snapshot);
}

/// What the disk may hold after a step, or in the middle of one.
struct State {
  std::uint64_t sequence = 0;
  raft::HardState hard_state;
  Position snapshot;
  std::vector<Position> log;
};

struct Model {
  std::vector<State> states;  // The states since the last start, the recovered one first.
  std::uint64_t durable = 0;
  Index discarded;  // Entries up to this index may have been discarded.
  int lives = 0;
  int reported = 0;
  int failed = 0;
  int truncated = 0;
  int installed = 0;
};

raft::Entry entry_at(Position at) {
  return {at, raft::Command{Slice::copy_of(raft::to_string(at))}};
}

class Life {
 public:
  Life(Env& env, Model& model)
      : env_(env),
        model_(model),
        random_(env.random.stream("life " + std::to_string(++model.lives))) {}

  void run() {
    Result<Store::Opened> opened = Store::open(env_, options_of_store());
    if (!opened && opened.error() == Errc::not_found) {
      if (!Store::format(env_, options_of_store(), {})) return;
      opened = Store::open(env_, options_of_store());
    }
    if (!opened) {
      INFO(to_string(opened.error()));
      REQUIRE(opened.error().code != Errc::corrupt);
      REQUIRE(opened.error().code != Errc::incomplete);
      return;
    }
    store_ = std::move(opened->store);
    store_->on_durable([this](std::uint64_t sequence) {
      model_.durable = sequence;
      ++model_.reported;
    });
    begin(opened->recovered);
    while (!over_ && !store_->failed() &&
           sleep_until(after(env_.clock.now(), random_.between(0ms, 2ms))))
      act();
    model_.failed += store_->failed() ? 1 : 0;
  }

 private:
  State& now() { return model_.states.back(); }

  void begin(const raft::Recovered& recovered) {
    State found{0, recovered.hard_state, recovered.snapshot.last, {}};
    for (const raft::Entry& entry : recovered.entries) {
      found.log.push_back(entry.at);
      const raft::Entry expected = entry_at(entry.at);
      REQUIRE(as_text(std::get<raft::Command>(entry.body).data) ==
              as_text(std::get<raft::Command>(expected.body).data));
    }
    if (!model_.states.empty()) compare(found);
    model_.states = {found};
    model_.durable = 0;
    // The core repairs what a crash left between two files.
    raft::Core core({}, self, recovered, RandomStream(1), env_.clock.now());
    raft::Writes writes = core.start().writes;
    if (writes.sequence == 0) return;
    take(std::move(writes));
  }

  void compare(const State& found) const {
    const auto first = std::ranges::find_if(
        model_.states, [&](const State& state) { return state.sequence >= model_.durable; });
    const auto any = [&](auto&& holds) { return std::any_of(first, model_.states.end(), holds); };
    CHECK(any([&](const State& state) { return state.hard_state == found.hard_state; }));
    CHECK(any([&](const State& state) { return state.snapshot == found.snapshot; }));
    CHECK(any([&](const State& state) { return same_log(state.log, found.log); }));
  }

  bool same_log(const std::vector<Position>& log, const std::vector<Position>& found) const {
    if (found.size() > log.size()) return false;
    const auto tail = log.end() - static_cast<std::ptrdiff_t>(found.size());
    return std::equal(tail, log.end(), found.begin()) &&
           (tail == log.begin() || (tail - 1)->index <= model_.discarded);
  }

  /// Records the effect of the writes on each file in the model, and starts them.
  void take(raft::Writes writes) {
    writes.sequence = sequence_ = sequence_ + 1;
    // The state in the middle of a step is not durable yet.
    State middle = now();
    if (writes.hard_state) middle.hard_state = *writes.hard_state;
    if (writes.install) middle.snapshot = writes.install->last;
    if (writes.reset_log) middle.log.clear();
    if (writes.truncate_to)
      std::erase_if(middle.log, [&](const Position& at) { return at.index > *writes.truncate_to; });
    model_.states.push_back(middle);
    State next = middle;
    next.sequence = writes.sequence;
    for (const raft::Entry& entry : writes.append) next.log.push_back(entry.at);
    model_.states.push_back(next);
    store_->begin(std::move(writes));
  }

  Position last() { return now().log.empty() ? now().snapshot : now().log.back(); }

  void act() {
    const std::uint64_t what = random_.below(12);
    raft::Writes writes;
    if (what < 6) {
      append(writes, random_.below(4) + 1);
    } else if (what < 8) {
      writes.hard_state = raft::HardState{now().hard_state.term + 1, self};
    } else if (what < 10) {
      truncate(writes);
    } else if (what == 10) {
      return take_snapshot();
    } else {
      install(writes);
    }
    if (writes.hard_state || writes.install || writes.truncate_to || !writes.append.empty())
      take(std::move(writes));
  }

  void append(raft::Writes& writes, std::uint64_t count) {
    Position at = writes.truncate_to ? position_at(*writes.truncate_to) : last();
    const Term term =
        std::max(writes.hard_state ? writes.hard_state->term : now().hard_state.term, at.term);
    for (std::uint64_t i = 0; i < count; ++i) {
      at = {term, next_after(at.index)};
      writes.append.push_back(entry_at(at));
    }
  }

  Position position_at(Index index) {
    const auto found = std::ranges::find(now().log, index, &Position::index);
    return found == now().log.end() ? now().snapshot : *found;
  }

  void truncate(raft::Writes& writes) {
    const Index low = std::max(now().snapshot.index, model_.discarded);
    if (last().index <= low) return;
    ++model_.truncated;
    writes.hard_state = raft::HardState{now().hard_state.term + 1, std::nullopt};
    writes.truncate_to = Index(random_.between(low.value(), last().index.value() - 1));
    append(writes, random_.below(3));
  }

  /// Takes a snapshot at the last durable entry.
  void take_snapshot() {
    const auto state = std::ranges::find_if(
        model_.states, [&](const State& any) { return any.sequence == model_.durable; });
    const Position end = state->log.empty() ? Position() : state->log.back();
    const bool still = std::ranges::find(now().log, end) != now().log.end();
    if (!still || end.index <= now().snapshot.index) return;
    // The snapshot may reach the disk even if the write never reports success.
    State landed = now();
    landed.snapshot = end;
    const raft::SnapshotMeta meta{.last = end, .voters = {}, .size_bytes = 5};
    model_.states.push_back(landed);
    over_ = !write_snapshot(*store_, meta);
    if (over_) return;  // A node restarts after any failure.
    for (State& any : model_.states) any.snapshot = std::max(any.snapshot, end);
    const std::vector<Position> keep;
    if (!store_->remove_snapshots_but(keep)) return;
    const Result<Slice> data = store_->read_snapshot(meta);
    if (data) CHECK(as_text(*data) == "state");
    raft::Writes writes;
    writes.discard_to =
        Index(random_.between(std::max(Index(1), before(end.index)).value(), end.index.value()));
    if (random_.chance({1, 2}) && !store_->prepare_discard(*writes.discard_to)) return;
    model_.discarded = std::max(model_.discarded, *writes.discard_to);
    store_->begin(std::move(writes));
  }

  void install(raft::Writes& writes) {
    ++model_.installed;
    const Position end{now().hard_state.term, last().index + random_.between(1, 5)};
    const raft::SnapshotMeta meta{.last = end, .voters = {}, .size_bytes = 6};
    raft::Writes first;
    first.chunk = raft::ChunkWrite{.snapshot = meta, .offset = 0, .data = Slice::copy_of("abc")};
    store_->begin(std::move(first));
    writes.chunk = raft::ChunkWrite{.snapshot = meta, .offset = 3, .data = Slice::copy_of("def")};
    writes.install = meta;
    writes.reset_log = end;
  }

  Env& env_;
  Model& model_;
  RandomStream random_;
  std::uint64_t sequence_ = 0;
  bool over_ = false;
  std::unique_ptr<Store> store_;
};

Model run(std::uint64_t seed, const sim::DiskOptions& disk) {
  Model model;
  sim::Options options;
  options.seed = seed;
  options.disk = disk;
  sim::World world(options);
  const sim::NodeId node =
      world.add_node("node", {"node"}, [&](Env& env) { Life(env, model).run(); });
  RandomStream ends = world.random("ends").stream("ends");
  for (int life = 0; life < 10; ++life) {
    world.run_for(ends.between(1ms, 100ms));
    if (ends.chance({1, 3})) {
      world.kill(node);
    } else {
      world.crash(node);
    }
    world.restart(node, 10ms);
  }
  world.run_for(20ms);
  return model;
}

/// Runs each function of `lives` on the same node, with a restart in between.
void run_lives(const std::vector<std::function<void(Env&)>>& lives) {
  sim::World world(sim::Options{});
  std::size_t life = 0;
  const sim::NodeId node = world.add_node("node", {"node"}, [&](Env& env) { lives[life](env); });
  for (; life < lives.size(); ++life) {
    if (life > 0) world.restart(node, 1ms);
    world.run_for(10s);
    REQUIRE_FALSE(world.is_running(node));
  }
}

raft::Recovered first_entries() {
  return raft::Recovered::bootstrap(raft::VoterSet({{self, "node:1"}}));
}

void write_durably(Store& store, raft::Writes writes) {
  writes.sequence = 1;
  Event done;
  store.on_durable([&](std::uint64_t) { done.set(); });
  store.begin(std::move(writes));
  REQUIRE(done.wait().has_value());
}

void append(Store& store, int index) {
  raft::Writes writes;
  writes.append = {entry_at({Term(0), Index(index)})};
  write_durably(store, std::move(writes));
}

/// Writes entries 1 to 5, making each durable before the next.
void write_some(Env& env) {
  REQUIRE(Store::format(env, options_of_store(), first_entries()).has_value());
  const Store::Opened opened = Store::open(env, options_of_store()).value();
  for (int i = 2; i < 6; ++i) append(*opened.store, i);
}

const raft::SnapshotMeta snapshot_of_five{
    .last = {Term(0), Index(5)}, .voters = {}, .size_bytes = 5};
constexpr std::string_view snapshot_file = "quorum/snapshot-00000000000000000005-0000000000";

/// Takes a snapshot of all five entries, and makes the log start after index `discarded`.
void take_snapshot(Env& env, int discarded) {
  const Store::Opened opened = Store::open(env, options_of_store()).value();
  REQUIRE(write_snapshot(*opened.store, snapshot_of_five).has_value());
  raft::Writes writes;
  writes.discard_to = Index(discarded);
  write_durably(*opened.store, std::move(writes));
}

/// Simulates a log write that was reported durable but never reached the disk.
void lose_record_of(Env& env, Index index) {
  const Slice log = read_whole(env.disk, "quorum/log", 100000, no_deadline).value();
  const DecodedLog decoded = decode_log(log).value();
  const auto record =
      std::ranges::find(decoded.records, index, [](const auto& known) { return known.second; });
  REQUIRE(record != decoded.records.end());
  const std::size_t end =
      std::next(record) == decoded.records.end() ? log.size() : std::next(record)->first;
  const Slice zeros = Slice::copy_of(std::string(end - record->first, '\0'));
  const auto file = env.disk.open("quorum/log", OpenMode::write, no_deadline).value();
  REQUIRE(
      file->write_at(record->first, std::span<const Slice>(&zeros, 1), no_deadline).has_value());
}

void damage(Env& env, std::string_view name, std::uint64_t offset) {
  const auto file = env.disk.open(name, OpenMode::write, no_deadline).value();
  const Slice garbage = Slice::copy_of("garbage");
  REQUIRE(file->write_at(offset, std::span<const Slice>(&garbage, 1), no_deadline).has_value());
}

Errc opening(Env& env) {
  const Result<Store::Opened> opened = Store::open(env, options_of_store());
  return opened ? Errc::none : opened.error().code;
}

}  // namespace

TEST_CASE(
    "quorum store: power cuts and kills leave each file as of the last durable step or a later "
    "one") {
  Model total;
  for (std::uint64_t seed = 1; seed <= 150; ++seed) {
    INFO("seed " << seed);
    const Model model = run(seed, {});
    total.reported += model.reported;
    total.truncated += model.truncated;
    total.installed += model.installed;
  }
  CHECK(total.reported > 10000);
  CHECK(total.truncated > 1000);
  CHECK(total.installed > 1000);
}

TEST_CASE(
    "quorum store: after a failed write or sync nothing more is reported durable, and all reported "
    "data is recovered") {
  Model total;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    INFO("seed " << seed);
    sim::DiskOptions disk;
    disk.sync_error = {1, 100};
    disk.write_error = {1, 200};
    total.failed += run(seed, disk).failed;
  }
  CHECK(total.failed > 50);
}

TEST_CASE("quorum store: damage to durable data is distinguished from a torn tail") {
  run_lives({write_some, [](Env& env) { damage(env, "quorum/log", 100); },
             [](Env& env) { CHECK(opening(env) == Errc::corrupt); }});
  run_lives({write_some,
             [](Env& env) {
               const auto file = env.disk.open("quorum/log", OpenMode::write, no_deadline).value();
               const std::uint64_t size = file->size().value();
               REQUIRE(file->truncate(size - 3, no_deadline).has_value());
               // The `promises` file records that the last entry was durable.
               CHECK(opening(env) == Errc::incomplete);
               REQUIRE(env.disk.remove("quorum/promises", no_deadline).has_value());
             },
             [](Env& env) {
               const Store::Opened opened = Store::open(env, options_of_store()).value();
               CHECK(opened.recovered.entries.back().at.index == Index(4));
             }});
}

TEST_CASE(
    "quorum store: the loss of a record that later records mark as durable is detected, also after "
    "a restart") {
  run_lives({write_some, [](Env& env) { lose_record_of(env, Index(3)); },
             [](Env& env) { CHECK(opening(env) == Errc::corrupt); }});
  run_lives({write_some,
             [](Env& env) { append(*Store::open(env, options_of_store()).value().store, 6); },
             [](Env& env) { lose_record_of(env, Index(5)); },
             [](Env& env) { CHECK(opening(env) == Errc::corrupt); }});
}

TEST_CASE("quorum store: a missing snapshot is detected, even if the log after it is empty") {
  for (const int discarded : {3, 5}) {
    CAPTURE(discarded);
    run_lives({write_some, [&](Env& env) { take_snapshot(env, discarded); },
               [](Env& env) {
                 CHECK(opening(env) == Errc::none);
                 REQUIRE(env.disk.remove(snapshot_file, no_deadline).has_value());
               },
               [](Env& env) { CHECK(opening(env) == Errc::incomplete); }});
  }
}

TEST_CASE("quorum store: a snapshot that is corrupted while the node runs is not returned") {
  run_lives({write_some, [](Env& env) {
               const Store::Opened opened = Store::open(env, options_of_store()).value();
               REQUIRE(write_snapshot(*opened.store, snapshot_of_five).has_value());
               CHECK(as_text(opened.store->read_snapshot(snapshot_of_five).value()) == "state");
               damage(env, snapshot_file, 2);
               CHECK(opened.store->read_snapshot(snapshot_of_five).error() == Errc::corrupt);
             }});
}

TEST_CASE(
    "quorum store: a missing vote or log is damage, but a directory with neither is unformatted") {
  run_lives({[](Env& env) { CHECK(opening(env) == Errc::not_found); }});
  const auto lose_promises = [](Env& env) { damage(env, "quorum/promises", 5); };
  run_lives({write_some, lose_promises,
             [](Env& env) { REQUIRE(env.disk.remove("quorum/vote", no_deadline).has_value()); },
             [](Env& env) { CHECK(opening(env) == Errc::incomplete); }});
  run_lives({write_some, lose_promises, [](Env& env) { damage(env, "quorum/vote", 5); },
             [](Env& env) { CHECK(opening(env) == Errc::corrupt); }});
  run_lives({write_some,
             [](Env& env) {
               raft::Writes writes;
               writes.hard_state = raft::HardState{Term(1), self};
               write_durably(*Store::open(env, options_of_store()).value().store,
                             std::move(writes));
               REQUIRE(env.disk.remove("quorum/log", no_deadline).has_value());
             },
             [](Env& env) { CHECK(opening(env) == Errc::incomplete); }});
}

TEST_CASE("quorum store: either copy of the vote is restored from the other") {
  static const raft::HardState voted{Term(4), self};
  const auto vote = [](Env& env) {
    raft::Writes writes;
    writes.hard_state = voted;
    write_durably(*Store::open(env, options_of_store()).value().store, std::move(writes));
  };
  const auto survives = [](std::string_view file) {
    return [file](Env& env) {
      damage(env, file, 25);
      CHECK(Store::open(env, options_of_store()).value().recovered.hard_state == voted);
    };
  };
  run_lives({write_some, vote, survives("quorum/vote"), survives("quorum/promises"),
             survives("quorum/vote")});
}

TEST_CASE(
    "quorum store: a node with peers starts despite lost entries, and remembers their end until it "
    "has them again") {
  const auto open = [](Env& env) {
    StoreOptions options = options_of_store();
    options.has_peers = true;
    return Store::open(env, options).value();
  };
  const Position end{Term(0), Index(5)};
  const Index lost = GENERATE(Index(3), Index(5));  // A middle entry, or a torn-looking tail.
  run_lives({write_some, [&](Env& env) { lose_record_of(env, lost); },
             [&](Env& env) { CHECK(open(env).recovered.lost_end == end); },
             [&](Env& env) {
               const Store::Opened opened = open(env);
               CHECK(opened.recovered.lost_end == end);
               for (auto index = static_cast<int>(opened.recovered.entries.size()) + 1; index <= 5;
                    ++index)
                 append(*opened.store, index);
             },
             [&](Env& env) { CHECK(open(env).recovered.lost_end == Position()); }});
}

TEST_CASE("quorum store: a log that is set aside does not replace one that was set aside earlier") {
  const auto damage_and_open = [](Env& env) {
    damage(env, "quorum/log", 10);
    StoreOptions options = options_of_store();
    options.has_peers = true;
    CHECK(Store::open(env, options).has_value());
  };
  run_lives({write_some, damage_and_open, damage_and_open, [](Env& env) {
               for (const char* kept : {"quorum/log.damaged", "quorum/log.damaged.2"})
                 CHECK(exists(env.disk, kept, no_deadline).value());
             }});
}

TEST_CASE("quorum store: throughout a truncation, the promises file covers the remaining entries") {
  const auto truncate = [](Env& env) {
    const Store::Opened opened = Store::open(env, options_of_store()).value();
    raft::Writes writes;
    writes.truncate_to = Index(3);
    opened.store->begin(std::move(writes));
    Position promised;
    for (const Time end = after(env.clock.now(), 100ms); env.clock.now() < end;) {
      promised = decode_promises(
                     read_whole(env.disk, "quorum/promises", 4096, no_deadline).value().bytes())
                     .value()
                     .log_end;
      REQUIRE(promised >= Position{Term(0), Index(3)});
      REQUIRE(sleep_until(after(env.clock.now(), 100us)).has_value());
    }
    CHECK(promised == Position{Term(0), Index(3)});
  };
  run_lives({write_some, truncate});
}

TEST_CASE(
    "quorum store: records, votes and snapshots survive a round trip, and any truncation or change "
    "is detected") {
  const LogRecord record{{Term(1), Index(4)},
                         {entry_at({Term(1), Index(5)}), entry_at({Term(2), Index(6)})},
                         Index(3)};
  const Slice bytes = encode_record(self, Term(3), record);
  const DecodedRecord decoded = decode_record(bytes).value();
  CHECK(decoded.size_bytes == bytes.size());
  CHECK(decoded.record.previous == record.previous);
  CHECK(decoded.record.durable == record.durable);
  REQUIRE(decoded.record.entries.size() == 2);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK(decode_record(bytes.part(0, size)).has_error());
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    const Slice changed = Slice::copy_of(bytes.bytes());
    changed.writable()[at] ^= 0x10;
    CHECK(decode_record(changed).has_error());
  }
  const raft::HardState vote{Term(7), self};
  CHECK(decode_vote(encode_vote(vote).bytes()).value() == vote);
  const raft::SnapshotMeta meta{
      .last = {Term(2), Index(9)}, .voters = raft::VoterSet({{self, "node:1"}}), .size_bytes = 4};
  const std::vector<Slice> pieces{Slice::copy_of("data"),
                                  encode_snapshot_end(self, meta, crc32c(as_bytes("data")))};
  const Slice snapshot = concatenate(pieces);
  CHECK(decode_snapshot(snapshot).value() == meta);
  for (std::size_t at = 0; at < snapshot.size(); ++at) {
    const Slice changed = Slice::copy_of(snapshot.bytes());
    changed.writable()[at] ^= 0x10;
    CHECK(decode_snapshot(changed).has_error());
  }
}

TEST_CASE("quorum store: a snapshot must also have the name of its last entry") {
  const auto misname = [](Env& env) {
    take_snapshot(env, 3);
    const Slice file = read_whole(env.disk, snapshot_file, 4096, no_deadline).value();
    const std::string prefix = "quorum/snapshot-00000000000000000006";
    for (const char* ignored : {"_0000000000", "-000000000x"})
      REQUIRE(replace_file(env.disk, prefix + ignored, file, no_deadline));
    const Store::Opened opened = Store::open(env, options_of_store()).value();
    CHECK(opened.recovered.snapshot == snapshot_of_five);

    REQUIRE(replace_file(env.disk, prefix + "-0000000000", file, no_deadline));
    CHECK(opened.store->read_snapshot({{Term(0), Index(6)}, {}, 5}).error() == Errc::corrupt);
    CHECK(opening(env) == Errc::corrupt);
  };
  run_lives({write_some, misname});
}

TEST_CASE("quorum store: a log that is damaged while the node runs is not rewritten") {
  const bool discards = GENERATE(false, true);
  const auto rewrite = [&](Env& env) {
    Errc failure = Errc::none;
    const Store::Opened opened = Store::open(env, options_of_store()).value();
    opened.store->on_failed([&](const Error& error) { failure = error.code; });
    const auto log = [&] {
      return env.disk.open("quorum/log", OpenMode::write, no_deadline).value();
    };
    const std::uint64_t size = log()->size().value() - (discards ? 1 : 0);
    REQUIRE(log()->truncate(size, no_deadline));
    damage(env, "quorum/log", size - 10);

    raft::Writes writes;
    (discards ? writes.discard_to : writes.truncate_to) = Index(4);
    opened.store->begin(std::move(writes));
    REQUIRE(sleep_until(after(env.clock.now(), 100ms)));
    CHECK(failure == (discards ? Errc::io_error : Errc::corrupt));
    CHECK(log()->size().value() == size);
  };
  run_lives({write_some, rewrite});
}

TEST_CASE("quorum store: a broker refuses the data directory of another server") {
  struct Case {
    std::string path;
    std::string content;
    std::string owner;  // This is empty if the broker may use the directory.
  };
  for (const Case& row : std::vector<Case>{{"meta.properties", "version=1", "Apache Kafka"},
                                           {"meta.properties", "# Written once\nversion=1", ""},
                                           {"bootstrap.checkpoint", "x", "Apache Kafka"},
                                           {"identity", "x", "a Faultline ZooKeeper server"},
                                           {"version-2/log.1", "x", "Apache ZooKeeper"},
                                           {"version-2/", "", ""},
                                           {"version-2", "x", ""}}) {
    CAPTURE(row.path, row.owner);
    run_lives({[&](Env& env) {
      REQUIRE(create_directories(env.disk, parent_path(row.path), no_deadline));
      if (!row.content.empty())
        REQUIRE(replace_file(env.disk, row.path, Slice::copy_of(row.content), no_deadline));
      const Result<> checked = check_directory_owner(env.disk, env.clock, ServerKind::broker, 1s);
      CHECK(checked.has_value() == row.owner.empty());
      if (!checked) CHECK(checked.error().detail.find(row.owner) != std::string::npos);
      CHECK(check_is_not_of_kafka(env.disk, env.clock, 1s).has_error() ==
            (row.owner == "Apache Kafka"));
    }});
  }
  run_lives({[](Env& env) {  // An unreadable file does not show who owns the directory.
    REQUIRE(create_directories(env.disk, "meta.properties", no_deadline));
    CHECK(!check_directory_owner(env.disk, env.clock, ServerKind::broker, 1s));
  }});
}
