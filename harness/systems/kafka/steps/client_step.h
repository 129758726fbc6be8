// The operations of Kafka's clients as steps of a scenario: their kinds and their arguments.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/steps/performer.h"
#include "harness/systems/kafka/spec/groups.h"

namespace faultline::harness {

enum class ClientOperation : std::uint8_t {
  send,
  begin,
  commit,
  abort,
  send_offsets,
  poll,
  read,
  seek,
  join,
  leave,
  assignment,
  commit_offsets,
  fetch_offsets,
  acknowledge,
  subscribe,
};

enum class Acknowledging : std::uint8_t { accept, release, reject };

/// A record's key, which a step states as a text or as a number (record_key.h).
struct StatedKey {
  std::string bytes;
};

/// Each operation has only some of these arguments.
struct ClientStep {
  ClientOperation operation = ClientOperation::send;
  std::string client{};
  std::string member{};
  std::string group{};
  std::string topic{};
  std::optional<std::int64_t> partition{};
  std::int64_t count = 1;
  std::optional<StatedKey> key{};
  std::int64_t offset = 0;
  std::optional<Isolation> isolation{};
  Acknowledging type = Acknowledging::accept;
  std::vector<std::int64_t> values{};
  Duration wait = 1s;
  /// It exceeds the clients' own timeouts under like = "faultline", so that they decide first.
  Duration timeout = 10s;
  std::vector<std::string> topics{};
  bool regex = false;
  std::optional<Assignor> assignor{};
};

void describe(Fields& fields, ClientStep& step);

/// The arguments of each kind are a ClientStep.
std::span<const StepKind> client_step_kinds();

/// See StepKind::check.
void check_client_step(const Scenario& scenario, const Spec& arguments, const std::string& path,
                       Problems& problems);

}  // namespace faultline::harness
