// Implements the ticket system's `Io` in the simulator. Each operation is a fiber that waits for
// its result and then calls back. A node's fibers take turns, so callbacks never overlap, just as
// on an event loop. No callback runs after the node dies.
#pragma once

#include <cstring>
#include <memory>

#include "runtime/env.h"
#include "runtime/sync.h"
#include "tickets.h"

namespace tickets {

using namespace faultline;

class SimulatedIo final : public Io {
 public:
  explicit SimulatedIo(Env& env) : env_(env), operations_(env.tasks) {}

  /// Stands in for the event loop, and runs as long as the node's process.
  void run() { (void)sleep_until(no_deadline); }

  void wait(std::chrono::milliseconds time, Done done) override {
    start(std::move(done), [this, time]() -> Result<std::uint64_t> {
      TRY(sleep_until(env_.clock.now() + time));
      return 0u;
    });
  }

  void load(Done done) override {
    start(std::move(done), [this]() -> Result<std::uint64_t> {
      const Result<Slice> bytes = read_whole(env_.disk, "last", sizeof(std::uint64_t), no_deadline);
      if (!bytes && bytes.error() != Errc::not_found) return bytes.error();
      std::uint64_t number = 0;
      if (bytes) std::memcpy(&number, bytes->data(), bytes->size());
      return number;
    });
  }

  void store(std::uint64_t number, Done done) override {
    start(std::move(done), [this, number]() mutable -> Result<std::uint64_t> {
      const auto turn = TRY(disk_.lock());
      TRY(replace_file(env_.disk, "last", Slice::copy_of(memory_of(number)), no_deadline));
      return number;
    });
  }

  void serve(std::function<void(Done reply)> on_request) override {
    operations_.spawn("accept", [this, on_request] {
      const auto listener = env_.network.listen({"0.0.0.0", port}).value();
      while (auto accepted = listener->accept(no_deadline)) {
        // The stream is held by shared_ptr, because callbacks must be copyable.
        on_request([this, stream = std::shared_ptr<Stream>(std::move(*accepted))](Number number) {
          if (number)
            operations_.spawn("reply", [stream, number]() mutable {
              (void)write_all(*stream, memory_of(*number), no_deadline);
            });
        });
      }
    });
  }

  void ask(Done done) override {
    start(std::move(done), [this]() -> Result<std::uint64_t> {
      const Time deadline = env_.clock.now() + 1s;
      const auto stream = TRY(env_.network.connect({"office", port}, deadline));
      std::uint64_t number = 0;
      TRY(read_exactly(*stream, memory_of(number), deadline));
      return number;
    });
  }

 private:
  static constexpr std::uint16_t port = 7000;

  static MutableBytes memory_of(std::uint64_t& number) {
    return {reinterpret_cast<std::uint8_t*>(&number), sizeof(number)};
  }

  void start(Done done, std::function<Result<std::uint64_t>()> operation) {
    operations_.spawn("operation", [done = std::move(done), operation = std::move(operation)] {
      const Result<std::uint64_t> result = operation();
      if (result || result.error() != Errc::cancelled)
        done(result ? Number(*result) : std::nullopt);
    });
  }

  Env& env_;
  Mutex disk_;
  TaskGroup operations_;
};

}  // namespace tickets
