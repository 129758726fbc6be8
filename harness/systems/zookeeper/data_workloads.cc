// The workloads that read and write znodes: register, multi, queue, read, watch, secrets and
// reconfig.
#include <algorithm>

#include "base/text.h"
#include "harness/systems/zookeeper/worker.h"
#include "zookeeper/protocol/path.h"
#include "zookeeper/tree/members.h"
#include "zookeeper/tree/transaction.h"

namespace faultline::harness::zk {
namespace {

using linearizability::ZnodeInput;
using linearizability::ZnodeOutput;

constexpr linearizability::Key account_count = 3;
constexpr std::size_t queue_length = 5;  // Clients remove items when the queue is longer than this.

linearizability::Value value_in(const zookeeper::Data& data) {
  return data ? integer_value<linearizability::Value>(as_text(*data)).value_or(-1)
              : linearizability::nil;
}

std::optional<ZnodeOutput> output_of(const Response& response) {
  using Error = ZnodeOutput::Error;
  switch (response.error) {
    case ErrorCode::no_node: return ZnodeOutput{.error = Error::no_node};
    case ErrorCode::node_exists: return ZnodeOutput{.error = Error::node_exists};
    case ErrorCode::bad_version: return ZnodeOutput{.error = Error::bad_version};
    case ErrorCode::ok: break;
    default: return std::nullopt;
  }
  const bool has_version = response.code == OpCode::get_data || response.code == OpCode::set_data;
  return ZnodeOutput{.data = value_in(response.data),
                     .version = has_version ? writes_of(response.stat.version) : -1};
}

std::string account_path(linearizability::Key key) { return "/account-" + std::to_string(key); }

ZnodeInput::Kind register_operation_kind(std::uint64_t choice, bool exists) {
  using Kind = ZnodeInput::Kind;
  if (choice < 9) return Kind::get;
  if (!exists) return Kind::create;
  return choice == 9 ? Kind::remove : Kind::set;
}

}  // namespace

/// Runs one of these operations: create, delete, setData with or without a version, or sync
/// followed by getData.
Result<> Worker::use_register() {
  using Kind = ZnodeInput::Kind;
  Operation operation = next_value_for(any_of("/register-"));
  const auto known = versions_.find(operation.path);
  const std::uint64_t choice = random_.below(20);
  const Kind kind = register_operation_kind(choice, known != versions_.end());
  if (kind == Kind::create) operation.acl = zookeeper::open_acl();
  if (kind == Kind::get || kind == Kind::remove) operation.data.reset();
  if (kind == Kind::remove || (kind == Kind::set && choice % 2 == 0))
    operation.version = known->second;
  switch (kind) {
    case Kind::get: operation.code = OpCode::get_data; break;
    case Kind::create: operation.code = OpCode::create; break;
    case Kind::set: operation.code = OpCode::set_data; break;
    default: operation.code = OpCode::remove;
  }

  const std::size_t index = state_.registers.invoke(
      {kind, operation.path, value_in(operation.data), writes_of(operation.version)});
  session_.count_as(index);
  // If the connection ends between the sync and the read, the read may be sent alone on the next
  // connection. This is safe, because the reconnection also goes through the log.
  if (kind == Kind::get)
    session_.client().submit({.operation = {.code = OpCode::sync, .path = operation.path}},
                             [](const Response&) {});
  const Result<Response> response = call(operation);
  session_.count_as(std::nullopt);

  const std::optional<ZnodeOutput> output = response ? output_of(*response) : std::nullopt;
  const bool is_unknown = response ? response->error == ErrorCode::connection_loss
                                   : response.error() == Errc::cancelled;
  // A write with an unknown outcome stays open in the history, because it may have taken effect.
  if (!output && (kind == Kind::get || !is_unknown)) state_.registers.fail(index);
  TRY(response);
  if (!output) return {};

  state_.registers.ok(index, *output);
  const bool is_missing = response->error == ErrorCode::no_node ||
                          (kind == Kind::remove && response->error == ErrorCode::ok);
  if (is_missing) versions_.erase(operation.path);
  if (!is_missing && response->error != ErrorCode::bad_version)
    versions_[operation.path] =
        kind == Kind::create ? zookeeper::first_version() : response->stat.version;
  done();
  return {};
}

/// Sets two accounts in one multi request. Some requests include a check that is meant to fail.
Result<> Worker::write_multi() {
  zookeeper::Request request{.operation = {.code = OpCode::multi}};
  linearizability::MultiRegisterInput input;
  const auto first = static_cast<linearizability::Key>(random_.below(account_count));
  for (const linearizability::Key key : {first, (first + 1) % account_count}) {
    request.multi.push_back(next_value_for(account_path(key)));
    input.accesses.push_back({.write = true, .key = key, .value = state_.last_value});
  }
  const bool must_fail = random_.chance({1, 5});
  if (must_fail) request.multi.push_back({.code = OpCode::check, .path = "/missing"});

  const std::size_t index = state_.multis.invoke(input);
  if (must_fail) state_.multis.fail(index);
  session_.count_as(index);
  const ErrorCode error = TRY(call(request)).first_error();
  session_.count_as(std::nullopt);

  if (error == ErrorCode::connection_loss) return {};
  error == ErrorCode::ok ? state_.multis.ok(index, {{linearizability::nil, linearizability::nil}})
                         : state_.multis.fail(index);
  if (error == ErrorCode::ok) done();
  return {};
}

Result<> Worker::read_multi() {
  zookeeper::Request request{.operation = {.code = OpCode::multi_read}};
  linearizability::MultiRegisterInput input;
  for (linearizability::Key key = 0; key < account_count; ++key) {
    request.multi.push_back({.code = OpCode::get_data, .path = account_path(key)});
    input.accesses.push_back({.key = key});
  }

  const std::size_t index = state_.multis.invoke(input);
  session_.count_as(index);
  session_.client().submit({.operation = {.code = OpCode::sync, .path = "/"}},
                           [](const Response&) {});
  const Result<Response> response = call(request);
  session_.count_as(std::nullopt);
  if (!response || response->error != ErrorCode::ok) {
    state_.multis.fail(index);
    return response ? Result<>() : response.error();
  }

  linearizability::MultiRegisterOutput output;
  for (const zookeeper::Reply& reply : response->multi)
    output.values.push_back(value_in(reply.data));
  state_.multis.ok(index, output);
  done();
  return {};
}

/// Creates sequential znodes, mixed with plain znodes, containers, TTL znodes, and multis that
/// fail.
Result<> Worker::use_queue() {
  const Response listed = TRY(retry({.code = OpCode::get_children2, .path = "/queue"}));
  if (listed.names.size() > queue_length) {
    const std::string& name = random_.pick(std::span<const std::string>(listed.names));
    TRY(call({.code = OpCode::remove, .path = "/queue/" + name}));
  }

  Operation item = creation("/queue/item-", CreateMode::persistent_sequential);
  const std::uint64_t choice = random_.below(8);
  if (choice == 0) TRY(call(creation("/queue/named-" + std::to_string(++state_.last_value))));
  if (choice == 1)
    TRY(call({.operation = {.code = OpCode::multi},
              .multi = {item, {.code = OpCode::check, .path = "/missing"}}}));
  if (choice == 2) {
    Operation container = creation("/container", CreateMode::container);
    container.code = OpCode::create_container;
    TRY(call(container));
    const Response child =
        TRY(call(creation("/container/item-", CreateMode::ephemeral_sequential)));
    if (child.error == ErrorCode::ok) TRY(call({.code = OpCode::remove, .path = child.path}));
  }
  if (choice == 3)
    item = {.code = OpCode::create_ttl,
            .path = item.path,
            .acl = item.acl,
            .mode = CreateMode::ttl_sequential,
            .ttl_ms = 300};

  if (TRY(call(item)).error == ErrorCode::ok) done();
  return {};
}

/// Reads a znode of another workload, without a sync.
Result<> Worker::read_and_watch() {
  static constexpr std::array parents{"/queue", "/lock", "/services", "/settings"};
  const std::uint64_t choice = random_.below(4);
  Operation read{.code = OpCode::get_children2};
  if (choice == 0) {
    read.path = parents.at(random_.below(parents.size()));
  } else {
    read.code = choice == 1 ? OpCode::exists : OpCode::get_data;
    read.path = any_of(choice == 3 ? "/settings/key-" : "/register-");
  }
  read.watch = random_.chance({2, 3});
  if (TRY(call(read)).error != ErrorCode::connection_loss) done();
  return {};
}

/// Sends several requests without waiting for the responses. Each write is followed by a read that
/// sets a watch.
Result<> Worker::write_and_watch() {
  for (std::uint64_t left = 1 + random_.below(3); left > 0; --left) {
    session_.client().submit({.operation = next_value_for(any_of("/settings/key-"))},
                             [](const Response&) {});
    const Operation read{.code = OpCode::get_data, .path = any_of("/settings/key-"), .watch = true};
    session_.client().submit({.operation = read}, [](const Response&) {});
  }
  return read_and_watch();
}

/// Uses a znode that only this client may read, below a parent that other clients watch.
Result<> Worker::use_secret() {
  Operation secret = creation("/secrets/" + spec_.name);
  secret.acl = {{zookeeper::permission::all, {"auth", ""}}};
  TRY(retry(secret));
  TRY(call(next_value_for(secret.path)));
  if (TRY(call({.code = OpCode::remove, .path = secret.path})).error == ErrorCode::ok) done();
  return {};
}

/// Switches a random member from voter to observer, or the reverse.
Result<> Worker::reconfigure() {
  const Response config =
      TRY(retry({.code = OpCode::get_data, .path = std::string(zookeeper::config_path)}));
  const zookeeper::Configuration present =
      zookeeper::parse_configuration(as_text(config.data.value())).value();
  done();
  if (present.members.empty() || state_.run.is_over()) return {};

  auto [id, member] =
      *std::next(present.members.begin(), random_.between(0, std::ssize(present.members) - 1));
  member.is_observer = !member.is_observer;
  const std::string line = to_string(zookeeper::Configuration{{{id, member}}});
  TRY(call(
      {.operation = {.code = OpCode::reconfig},
       .reconfig = {.joining = line.substr(0, line.find('\n')), .from_version = present.version}}));
  return {};
}

}  // namespace faultline::harness::zk
