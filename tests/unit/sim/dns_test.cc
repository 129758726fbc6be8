// Tests how connections by name behave while DNS is slow, silent or stale (runtime/name_cache.h).
#include <functional>
#include <string>
#include <vector>

#include "catch2.h"
#include "places.h"
#include "runtime/sync.h"
#include "sim/world.h"

using namespace faultline;

namespace {

/// Two servers, and a client that connects to the name "service".
struct NamedService {
  NamedService() {
    for (const char* address : {"10.0.0.1", "10.0.0.2"}) {
      world.add_node(address, {address}, [](Env& env) {
        const auto listener = env.network.listen({"0.0.0.0", port}).value();
        while (listener->accept(no_deadline)) {
        }
      });
    }
    world.set_dns_record("service", "10.0.0.1");
    world.on_event([this](const sim::TraceEvent& event) {
      if (event.point != nullptr) logged.emplace_back(event.point->name);
    });
  }

  void run_client(const std::function<void(Env&)>& body) {
    client = world.add_node("client", {"client"}, body);
    world.run_for(10min);
    REQUIRE(!world.is_running(client));
  }

  /// Returns the address that was reached within a second, or the error.
  static std::string connect(Env& env) {
    const auto stream = env.network.connect({"service", port}, after(env.clock.now(), 1s));
    return stream ? (*stream)->peer().host : std::string(to_string(stream.error().code));
  }

  std::vector<std::string> logged;
  sim::World world{{}};
  sim::NodeId client = sim::no_node;
};

}  // namespace

TEST_CASE("dns: an answer that comes after the deadline serves the next attempts") {
  NamedService service;
  service.run_client([&](Env& env) {
    service.world.set_dns(service.client, {.latency = 4500ms});
    for (int attempt = 0; attempt < 4; ++attempt)
      CHECK(NamedService::connect(env) == to_string(Errc::timed_out));
    CHECK(NamedService::connect(env) == "10.0.0.1");

    const Time began = env.clock.now();
    CHECK(NamedService::connect(env) == "10.0.0.1");
    CHECK(env.clock.now() - began < 200ms);
  });
  CHECK(service.logged == std::vector<std::string>{"dns.slow"});
}

TEST_CASE("dns: the last good address outlasts a failure, which is logged once") {
  NamedService service;
  service.run_client([&](Env& env) {
    CHECK(NamedService::connect(env) == "10.0.0.1");
    service.world.set_dns(service.client, {.is_silent = true});
    service.world.set_dns_record("service", "10.0.0.2");
    for (int attempt = 0; attempt < 3; ++attempt) CHECK(NamedService::connect(env) == "10.0.0.1");

    service.world.set_dns(service.client, {});
    CHECK(NamedService::connect(env) == "10.0.0.2");
  });
  CHECK(service.logged == std::vector<std::string>{"dns.failed", "dns.recovered"});
}

TEST_CASE("dns: a node with stale DNS sees a changed record only afterwards") {
  NamedService service;
  service.run_client([&](Env& env) {
    service.world.set_dns(service.client, {.is_stale = true});
    service.world.set_dns_record("service", "10.0.0.2");
    CHECK(NamedService::connect(env) == "10.0.0.1");
    service.world.set_dns(service.client, {});
    CHECK(NamedService::connect(env) == "10.0.0.2");
  });
}
