#include "harness/systems/zookeeper/recorded_client.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/sort.h"
#include "checkers/coordination/timeline.h"

namespace faultline::harness::zk {
namespace {

using coordination::Step;
using coordination::Watch;

Watch watch_set_by(const zookeeper::Operation& operation, zookeeper::ErrorCode error) {
  using zookeeper::ErrorCode;
  using zookeeper::OpCode;
  if (operation.code == OpCode::exists && operation.watch && error == ErrorCode::no_node)
    return Watch::exists;
  if (error != ErrorCode::ok) return Watch::none;
  if (operation.code == OpCode::add_watch)
    return operation.recursive ? Watch::recursive : Watch::persistent;
  if (!operation.watch) return Watch::none;
  return operation.code == OpCode::get_children2 ? Watch::children : Watch::data;
}

void add_change(const zookeeper::Operation& operation, coordination::SessionId session,
                Step& step) {
  using coordination::EventType;
  using zookeeper::OpCode;
  const std::string data(operation.data ? as_text(*operation.data) : "");
  if (operation.code == OpCode::remove)
    step.changes.push_back({EventType::deleted, operation.path});
  if (operation.code == OpCode::set_data)
    step.changes.push_back({.type = EventType::data_changed, .path = operation.path, .data = data});
  if (!is_create(operation.code)) return;
  step.changes.push_back({.type = EventType::created,
                          .path = operation.path,
                          .owner = is_ephemeral(operation.mode) ? session : 0,
                          .is_public = operation.acl.front().id.scheme == "world",
                          .data = data,
                          .is_prefix = is_sequential(operation.mode),
                          .expires = operation.mode >= zookeeper::CreateMode::container});
}

Step answered(Step step, const zookeeper::Operation& operation,
              const zookeeper::Response& response) {
  using zookeeper::ErrorCode;
  using zookeeper::OpCode;
  step.zxid = response.zxid;
  step.watch = watch_set_by(operation, response.error);
  if (response.first_error() != ErrorCode::ok) {
    step.error = to_string(response.first_error());
    step.changes.clear();
  }

  const bool is_ok = response.error == ErrorCode::ok;
  const bool reads = operation.code == OpCode::exists || operation.code == OpCode::get_data ||
                     operation.code == OpCode::get_children2;
  if (is_ok && reads) step.mzxid = response.stat.mzxid;
  if (is_ok && operation.code == OpCode::get_data)
    step.data = response.data ? as_text(*response.data) : "";
  if (!is_ok && response.error != ErrorCode::no_node) return step;

  if (operation.code == OpCode::exists || operation.code == OpCode::get_data)
    step.kind = Step::Kind::read;
  if (operation.code == OpCode::set_watches || operation.code == OpCode::set_watches2)
    step.kind = Step::Kind::restored;
  if (operation.code == OpCode::get_children2) {
    step.kind = Step::Kind::listed;
    step.children = response.names;
    sort_range(step.children);
  }
  if (is_ok && is_sequential(operation.mode)) {
    step.kind = Step::Kind::numbered;
    step.path = step.changes.front().path = response.path;
    step.changes.front().is_prefix = false;
  }
  return step;
}

}  // namespace

RecordedClient::RecordedClient(Env& env, RunState& state, const ClientSpec& spec,
                               std::vector<zookeeper::Id> credentials, RandomStream random)
    : state_(state),
      spec_(spec),
      history_(state.sessions.emplace_back(coordination::SessionHistory{.client = spec.name})),
      client_(env, config(std::move(credentials)), random) {}

RecordedClient::~RecordedClient() {
  if (client_.has_ended() && !has_sent_close_) history_.expired_at = state_.now();
}

zookeeper::ClientConfig RecordedClient::config(std::vector<zookeeper::Id> credentials) {
  zookeeper::ClientConfig config{
      .servers = {}, .session_timeout = spec_.session_timeout, .backoff = 50ms};
  for (const std::string& server : state_.run.topology.servers)
    config.servers.push_back({server, client_port});
  config.credentials = std::move(credentials);

  config.on_connecting = [this] { connecting_since_ = state_.now(); };
  config.on_connected = [this](const Endpoint& server) { connected(server); };
  config.on_sent = [this](const zookeeper::Request& request) { sent(request); };
  config.on_response = [this](const zookeeper::Request& request,
                              const zookeeper::Response& response) {
    on_response(request, response);
  };
  config.on_event = [this](const zookeeper::WatchEvent& event, zookeeper::Zxid zxid) {
    ++event_count_;
    const auto type = static_cast<coordination::EventType>(event.type);
    const std::uint32_t operation = add_operation("the event " + event_text(type, event.path),
                                                  event.path, checkers::Outcome::ok);
    history_.steps.push_back({.kind = Step::Kind::event,
                              .operation = operation,
                              .at = state_.now(),
                              .zxid = zxid,
                              .path = event.path,
                              .event = type});
  };
  return config;
}

std::uint32_t RecordedClient::add_operation(std::string text, const std::string& path,
                                            checkers::Outcome outcome) {
  std::vector<reports::Operation>& operations = state_.run.result.operations;
  operations.push_back({.lane = spec_.name,
                        .begin = state_.now(),
                        .end = state_.now(),
                        .text = std::move(text),
                        .outcome = outcome});
  if (!path.empty()) operations.back().subjects = {path};
  return static_cast<std::uint32_t>(operations.size() - 1);
}

void RecordedClient::connected(const Endpoint& server) {
  const bool is_new = history_.id == 0;
  if (is_new) history_.id = client_.session();
  history_.timeout = client_.timeout();
  const std::string session = "session " + zookeeper::hex(client_.session());
  const std::string what = fmt::format("{} on {}", session, server.host);
  state_.run.events.add(
      std::string(event::session_connected), (is_new ? "got " : "reconnected, with ") + what,
      {coordination::session_subject(history_.id)}, is_new ? Weight::routine : Weight::notable);

  history_.steps.push_back(
      {.kind = Step::Kind::connected,
       .operation = add_operation("connect: " + what, "", checkers::Outcome::ok),
       .sent = std::max(connecting_since_, state_.bound_at[client_.session()]),
       .at = state_.now(),
       .session = client_.session(),
       .request = "connect"});
}

void RecordedClient::sent(const zookeeper::Request& request) {
  const std::string text = to_string(request);
  Step& step =
      history_.unanswered.emplace_back(Step{.sent = state_.now(),
                                            .at = state_.now(),
                                            .path = request.operation.path,
                                            .request = std::string(name_of(request.code()))});
  add_change(request.operation, client_.session(), step);
  for (const zookeeper::Operation& part : request.multi) add_change(part, client_.session(), step);
  if (request.code() == zookeeper::OpCode::close) {
    step.kind = Step::Kind::closed;
    has_sent_close_ = true;
  }

  bool& is_listed = under_way_.emplace_back(false);
  if (request.code() == zookeeper::OpCode::ping || request.code() == zookeeper::OpCode::auth)
    return;
  is_listed = !whole_ || request.xid < 0;
  if (!is_listed) {
    step.operation = *whole_;
    return;
  }

  step.operation = add_operation(text, request.operation.path, checkers::Outcome::indefinite);
  state_.run.result.operations.back().writes = is_logged(request.code());
}

// Our servers respond in order, and a closed connection fails its pending requests in order.
void RecordedClient::on_response(const zookeeper::Request& request,
                                 const zookeeper::Response& response) {
  const auto step = history_.unanswered.end() - std::ssize(under_way_);
  step->at = state_.now();
  const bool is_listed = under_way_.front();
  under_way_.pop_front();
  const bool is_lost = response.error == zookeeper::ErrorCode::connection_loss;

  if (is_listed) {
    reports::Operation& operation = state_.run.result.operations[*step->operation];
    operation.end = state_.now();
    operation.gist = operation.text;
    last_operation_ = *step->operation;
    if (!is_lost) {
      operation.text += ": " + to_string(response);
      operation.outcome = checkers::Outcome::ok;
    }
  }

  const bool is_forbidden_refusal =
      response.error == zookeeper::ErrorCode::quota_exceeded && state_.spec.forbid_refused_writes;
  if (is_forbidden_refusal && !std::exchange(state_.has_refused_write, true)) {
    state_.run.report(
        {.anomaly = std::string(checkers::anomaly::no_progress),
         .sentence =
             fmt::format("{} got QuotaExceeded for {}, and was not sent to a server that has space",
                         spec_.name, to_string(request))});
  }

  if (is_lost) return;
  if (request.code() != zookeeper::OpCode::auth)
    history_.steps.push_back(answered(std::move(*step), request.operation, response));
  history_.unanswered.erase(step);
}

}  // namespace faultline::harness::zk
