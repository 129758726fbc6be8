#include "harness/systems/zookeeper/script_player.h"

#include <algorithm>

#include "base/text.h"
#include "checkers/rules.h"
#include "harness/systems/zookeeper/script_files.h"
#include "zookeeper/client/client.h"

namespace faultline::harness::zk {
namespace {

using script::Value;

// How long an awaited step is retried after the faults have ended.
constexpr Duration awaited_time_max = 12s;

// If two operations have the same name, returns the newer operation, whose response includes the
// stat.
zookeeper::OpCode code_named(std::string_view name) {
  for (auto number = static_cast<int>(zookeeper::OpCode::who_am_i);
       number >= static_cast<int>(zookeeper::OpCode::close); --number) {
    if (name_of(static_cast<zookeeper::OpCode>(number)) == name)
      return static_cast<zookeeper::OpCode>(number);
  }
  return zookeeper::OpCode::error;
}

// Parses an ACL entry such as "31:digest:alice:HASH".
zookeeper::AclEntry acl_entry_of(const std::string& text) {
  const std::size_t scheme = text.find(':') + 1;
  const std::size_t id = text.find(':', scheme) + 1;
  return {integer_value<std::int32_t>(text.substr(0, scheme - 1)).value(),
          {text.substr(scheme, id - 1 - scheme), text.substr(id)}};
}

zookeeper::Operation operation_of(std::string_view verb, const Value& fields) {
  zookeeper::Operation operation{
      .code = code_named(verb),
      .path = fields.text_of("path"),
      .version = static_cast<std::int32_t>(fields.number_of("version", zookeeper::any_version)),
      .mode = static_cast<zookeeper::CreateMode>(fields.number_of("mode", 0)),
      .ttl_ms = fields.number_of("ttl", -1),
      .watch = fields.text_of("watch") == "true",
      .recursive = fields.text_of("recursive") == "true",
      .watcher_type = static_cast<zookeeper::WatcherType>(fields.number_of("type", 3))};
  if (fields.find("data") != nullptr) operation.data = Slice::copy_of(fields.text_of("data"));
  const Value* const acl = fields.find("acl");
  if (acl == nullptr) operation.acl = zookeeper::open_acl();
  for (const Value& entry : acl != nullptr ? acl->as_list() : std::vector<Value>())
    operation.acl.push_back(acl_entry_of(entry.text));
  return operation;
}

zookeeper::Request request_of(const script::Step& step) {
  const Value& fields = step.request;
  zookeeper::Request request{
      .operation = operation_of(step.verb, fields),
      .reconfig = {fields.text_of("joining"), fields.text_of("leaving"), fields.text_of("members"),
                   fields.number_of("from_version", -1)}};
  for (const Value& part : fields.items) {
    if (part.kind == Value::Kind::record) request.multi.push_back(operation_of(part.name, part));
  }
  for (zookeeper::Operation& part : request.multi) {
    if (part.code == zookeeper::OpCode::get_children2)
      part.code = zookeeper::OpCode::get_children;  // A multiRead accepts only the older operation.
  }
  return request;
}

Value reply_value(const zookeeper::Reply& reply) {
  Value value;
  const auto add_number = [&](const char* name, std::int64_t number) {
    value.add(name, Value::of(std::to_string(number)));
  };
  value.add("errors", reply.error == zookeeper::ErrorCode::ok
                          ? Value::list_of({})
                          : Value::list_of({to_string(reply.error)}));
  value.add("path", Value::of(reply.path));
  value.add("data",
            reply.data ? Value::of(std::string(as_text(*reply.data))) : Value{Value::Kind::null});
  value.add("names", Value::list_of(reply.names));

  std::vector<std::string> acl;
  for (const auto& [permissions, id] : reply.acl)
    acl.push_back(std::to_string(permissions) + ":" + id.scheme + ":" + id.id);
  for (const zookeeper::Id& id : reply.ids) acl.push_back(id.scheme + ":" + id.id);
  value.add("acl", Value::list_of(acl));

  const zookeeper::Stat& stat = reply.stat;
  for (const auto& [name, number] : std::initializer_list<std::pair<const char*, std::int64_t>>{
           {"count", reply.count},
           {"version", stat.version},
           {"cversion", stat.cversion},
           {"aversion", stat.aversion},
           {"czxid", stat.czxid},
           {"mzxid", stat.mzxid},
           {"pzxid", stat.pzxid},
           {"owner", stat.ephemeral_owner},
           {"length", stat.data_length},
           {"children", stat.num_children}}) {
    add_number(name, number);
  }

  for (std::size_t i = 0; i < reply.multi.size(); ++i)
    value.add(std::to_string(i + 1), reply_value(reply.multi[i]));
  return value;
}

class ScriptPlayer {
 public:
  ScriptPlayer(Env& env, RunState& state, const ClientSpec& spec, RandomStream& random)
      : env_(env),
        state_(state),
        spec_(spec),
        random_(random),
        script_(script::Test::sample(zookeeper_scripts(), spec.scripts, random)) {
    script_.variables["root"] = "/script-" + std::to_string(++state.last_value);
  }

  Result<> run() {
    open("guest");
    while (const std::optional<script::Step> step = TRY(script_.next())) {
      if (random_.chance({1, 12}))
        TRY(sleep_until(after(env_.clock.now(), random_.between(Duration{}, Duration(300ms)))));
      if (step->verb == "as") {
        open(step->request.items.at(0).text);
      } else {
        TRY(exchange(*step));
      }
    }
    return {};
  }

 private:
  struct Session {
    std::vector<std::string> events;  // The events received since the session's last step.
    int connections = 0;
    std::unique_ptr<zookeeper::Client> client;
  };

  // Switches to the session of `user`, and opens it on first use. Users named "guest..." have no
  // credentials.
  void open(const std::string& user) {
    session_ = &sessions_[user];
    if (session_->client != nullptr) return;

    zookeeper::ClientConfig config{
        .servers = {}, .session_timeout = spec_.session_timeout, .backoff = 50ms};
    for (const std::string& server : state_.run.topology.servers)
      config.servers.push_back({server, client_port});
    if (!user.starts_with("guest"))
      config.credentials = {
          {"digest", user == "super" ? std::string(super_credentials) : user + ":secret"}};

    config.on_connected = [session = session_](const Endpoint&) { ++session->connections; };
    config.on_event = [session = session_](const zookeeper::WatchEvent& event, zookeeper::Zxid) {
      session->events.push_back(std::string(name_of(event.type)) + ":" + event.path);
    };
    session_->client =
        std::make_unique<zookeeper::Client>(env_, std::move(config), RandomStream(random_.next()));
  }

  // Sends the step's request and checks the response. An awaited step is repeated until it matches.
  Result<> exchange(script::Step step) {
    if (step.pattern.find("events") == nullptr) step.pattern.add("events", Value::list_of({}));
    for (Time give_up = no_deadline;;) {
      const zookeeper::Request request = request_of(step);
      const zookeeper::Response response = session_->client->call(request);
      const zookeeper::ErrorCode error = response.first_error();
      // The error may also mean that the fiber was cancelled. yield() fails in that case.
      if (error == zookeeper::ErrorCode::connection_loss) TRY(yield());
      if (error == zookeeper::ErrorCode::connection_loss && !is_logged(request.code()) &&
          !request.operation.watch)
        continue;

      Value value = reply_value(response);
      value.add("events", Value::list_of(std::exchange(session_->events, {})));
      if (script_.accepts(step, value)) return {};
      if (proves_nothing(error, step, value)) return Error(Errc::closed);

      if (state_.run.is_over())
        give_up = std::min(give_up, after(env_.clock.now(), awaited_time_max));
      if (!step.is_awaited || env_.clock.now() >= give_up) {
        state_.run.report(script_.refusal(step, spec_.name, to_string(value)));
        return Error(Errc::closed);
      }
      TRY(sleep_until(after(env_.clock.now(), 100ms)));
    }
  }

  // Returns whether faults can explain an unexpected response. For example, a session may have
  // expired and lost its ephemeral znodes, or a reconnecting client may have missed events.
  bool proves_nothing(zookeeper::ErrorCode error, const script::Step& step, const Value& value) {
    using enum zookeeper::ErrorCode;
    if (error == connection_loss || error == session_expired || error == quota_exceeded ||
        error == reconfig_in_progress)
      return true;

    const bool concerns_watches =
        step.verb.ends_with("Watches") ||
        !script::matches(*step.pattern.find("events"), *value.find("events"), script_.variables);
    if (concerns_watches && session_->connections > 1) return true;
    return std::ranges::any_of(sessions_, [](auto& one) {
      return !closed_by_script(one.first) &&
             one.second.client->call({.code = zookeeper::OpCode::sync, .path = "/"}).error != ok;
    });
  }

  static bool closed_by_script(const std::string& user) { return user.ends_with("-leaving"); }

  // These members never change.
  Env& env_;
  RunState& state_;
  const ClientSpec& spec_;
  RandomStream& random_;
  // These members change, and exist only in memory.
  script::Test script_;
  std::map<std::string, Session> sessions_;
  Session* session_ = nullptr;
};

}  // namespace

Result<> play_script(Env& env, RunState& state, const ClientSpec& spec, RandomStream& random) {
  const Result<> played = ScriptPlayer(env, state, spec, random).run();
  if (!played && played.error() == Errc::malformed)
    state.run.report({.anomaly = std::string(checkers::anomaly::unexpected_error),
                      .sentence = played.error().detail,
                      .variant = "script"});
  if (played) state.step_done_at[spec.name] = state.now();
  return played || played.error() != Errc::cancelled ? Result<>() : played;
}

}  // namespace faultline::harness::zk
