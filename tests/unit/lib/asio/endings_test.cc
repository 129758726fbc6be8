// Tests that connections which end together neither delay a request nor go unnoticed.
#include <array>
#include <memory>
#include <vector>

#include "catch2.h"
#include "open_world.h"
#include "runtime/sync.h"

using namespace faultline;

TEST_CASE("endings: a request overtakes most of the connections that have ended before it") {
  constexpr std::size_t leaving = 400;
  const IoBackend backend = GENERATE(from_range(available_backends()));
  const bool resets = GENERATE(false, true);
  open_world(backend)->run([&](Env& env) {
    const std::unique_ptr<Listener> listener = env.network.listen({"127.0.0.1", 0}).value();
    std::vector<std::unique_ptr<Stream>> clients;
    std::size_t ended = 0;
    std::size_t ended_before_request = leaving;
    TaskGroup readers(env.tasks);
    while (clients.size() <= leaving) {
      clients.push_back(env.network.connect(listener->local(), test_deadline(env)).value());
      readers.spawn("reader", [&, stream = listener->accept(test_deadline(env)).value()] {
        std::array<std::uint8_t, 8> buffer;
        const Result<std::size_t> count = stream->read_some(buffer, no_deadline);
        if (count ? *count == 0 : count.error() == Errc::connection_reset) ++ended;
        if (count && *count > 0) ended_before_request = ended;
      });
    }
    REQUIRE(yield().has_value());

    for (std::size_t i = 0; i < leaving; ++i) {
      if (resets) clients[i]->reset();
      clients[i] = nullptr;
    }
    write_all(*clients.back(), as_bytes("x"), test_deadline(env)).value();
    readers.join();
    CHECK(ended_before_request < leaving / 4);
    CHECK(ended == leaving);
  });
}
