#include "cli/zookeeper/znode.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <iostream>
#include <iterator>
#include <nlohmann/json.hpp>
#include <span>

#include "base/sort.h"
#include "base/text.h"
#include "cli/common/json_with_names.h"
#include "cli/common/print_line.h"
#include "cli/common/table.h"
#include "runtime/asio/real_world.h"
#include "zookeeper/client/client.h"
#include "zookeeper/client/connect_string.h"
#include "zookeeper/client/pipeline.h"
#include "zookeeper/protocol/path.h"

namespace faultline::cli {
namespace {

using namespace zookeeper;
using Json = nlohmann::ordered_json;

std::string time_text(std::int64_t unix_ms) {
  return fmt::format("{:%Y-%m-%dT%H:%M:%S}Z", fmt::gmtime(unix_ms / 1000));
}

Json json_of(const std::string& path, const Stat& stat) {
  return {{"path", path},
          {"czxid", hex(stat.czxid)},
          {"mzxid", hex(stat.mzxid)},
          {"pzxid", hex(stat.pzxid)},
          {"ctime", stat.ctime},
          {"mtime", stat.mtime},
          {"version", stat.version},
          {"cversion", stat.cversion},
          {"aversion", stat.aversion},
          {"ephemeral_owner", stat.ephemeral_owner != 0 ? Json(hex(stat.ephemeral_owner)) : Json()},
          {"data_length", stat.data_length},
          {"num_children", stat.num_children}};
}

std::string entry_text(const AclEntry& entry) {
  std::string text = entry.id.scheme + ":" + entry.id.id + ":";
  for (const auto& [bit, letter] : {std::pair(permission::create, 'c'),
                                    {permission::remove, 'd'},
                                    {permission::read, 'r'},
                                    {permission::write, 'w'},
                                    {permission::admin, 'a'}}) {
    if ((entry.permissions & bit) != 0) text += letter;
  }
  return text;
}

std::string cell_of(const Json& value) {
  if (value.is_array())
    return fmt::format("{}", fmt::join(value.get<std::vector<std::string>>(), ", "));
  if (value.is_string()) return value.get<std::string>();
  return value.is_null() ? "-" : json_with_names(value);
}

/// Orders paths as a walk of the tree does: a znode's descendants come before its next sibling.
bool precedes_in_tree(const std::string& one, const std::string& other) {
  const auto rank = [](char letter) {
    return letter == '/' ? 0 : static_cast<unsigned char>(letter);
  };
  const auto [left, right] = std::ranges::mismatch(one, other);
  return right != other.end() && (left == one.end() || rank(*left) < rank(*right));
}

class ZnodeCommand {
 public:
  ZnodeCommand(const ZnodeOptions& options, RealWorld& world, ClientConfig config,
               std::string chroot)
      : options_(options),
        world_(world),
        env_(world.env()),
        chroot_(std::move(chroot)),
        path_(options.path == root_path && !chroot_.empty() ? chroot_ : chroot_ + options.path),
        client_(env_, with_listeners(std::move(config)), env_.random.stream("servers")) {}

  Result<> run() {
    using Action = ZnodeOptions::Action;
    if (!client_.wait_until([this] { return client_.is_connected(); }, deadline())) {
      return Error(Errc::unreachable,
                   fmt::format("no session with {} ({}); give the servers' addresses with --server",
                               options_.servers, to_string(client_.last_error())));
    }

    const std::map<Action, Result<> (ZnodeCommand::*)()> actions{
        {Action::list, &ZnodeCommand::list},     {Action::get, &ZnodeCommand::get},
        {Action::set, &ZnodeCommand::set},       {Action::create, &ZnodeCommand::create},
        {Action::remove, &ZnodeCommand::remove}, {Action::watch, &ZnodeCommand::watch}};
    Result<> done = (this->*actions.at(options_.action))();
    if (client_.is_connected()) client_.call({.code = OpCode::close}, deadline());
    return done;
  }

 private:
  Time deadline() const {
    return after(env_.clock.now(), std::chrono::milliseconds(options_.timeout_ms));
  }

  // Removes the chroot prefix from `path`, for printing.
  std::string shown(const std::string& path) const {
    return path == chroot_ ? "/" : path.substr(chroot_.size());
  }

  void print(const Json& json, const std::string& text) const {
    fmt::print("{}\n", options_.json ? json_with_names(json) : printable(text));
    std::fflush(stdout);
  }

  Result<Response> call(const Operation& operation,
                        zookeeper::ErrorCode tolerated = zookeeper::ErrorCode::ok) {
    Response response = client_.call(operation, deadline());
    TRY(check(operation, response, tolerated));
    return response;
  }

  Result<> call_each(OpCode code, std::span<const std::string> paths,
                     const ResponseHandler& handle) {
    return call_for_each(client_, env_.clock, std::chrono::milliseconds(options_.timeout_ms), code,
                         paths, handle);
  }

  /// Turns an error response into an `Error` with a hint. The code `tolerated` counts as success.
  Result<> check(const Operation& operation, const Response& response,
                 zookeeper::ErrorCode tolerated) const {
    if (response.error == zookeeper::ErrorCode::ok || response.error == tolerated) return {};

    static const std::map<zookeeper::ErrorCode, std::string_view> hints{
        {zookeeper::ErrorCode::connection_loss,
         "no response came, so it is not known whether it took effect"},
        {zookeeper::ErrorCode::no_auth, "its ACL does not allow that; --auth gives credentials"},
        {zookeeper::ErrorCode::not_empty, "it has children; --recursive deletes them too"},
        {zookeeper::ErrorCode::quota_exceeded,
         "the server's tree or disk is full; its log says which"}};
    std::string hint =
        hints.contains(response.error) ? ": " + std::string(hints.at(response.error)) : "";
    if (response.error == zookeeper::ErrorCode::no_node && is_create(operation.code))
      hint = ": its parent is missing; --parents creates it";
    return Error(Errc::closed, fmt::format("{} {}: {}{}", name_of(operation.code),
                                           shown(operation.path), to_string(response.error), hint));
  }

  Data data() const {
    if (options_.data != "-") return Slice::copy_of(options_.data);
    return Slice::copy_of(std::string(std::istreambuf_iterator<char>(std::cin), {}));
  }

  /// Returns the children of `path_`, or all its descendants if `recursive` is set. Parents come
  /// before their children. A znode that is deleted during the walk counts as having no children.
  Result<std::vector<std::string>> paths_below(bool recursive) {
    std::vector<std::string> found;
    for (std::vector<std::string> level{path_}; !level.empty();) {
      const zookeeper::ErrorCode tolerated =
          found.empty() ? zookeeper::ErrorCode::ok : zookeeper::ErrorCode::no_node;
      std::vector<std::string> children;
      TRY(call_each(OpCode::get_children, level,
                    [&](const Operation& parent, const Response& response) {
                      for (const std::string& name : response.names)
                        children.push_back(child_path(parent.path, name));
                      return check(parent, response, tolerated);
                    }));
      found.append_range(children);
      if (!recursive) break;
      level = std::move(children);
    }
    return found;
  }

  Result<> list() {
    TRY(call({.code = OpCode::sync, .path = path_}));

    Table table({"PATH", "BYTES", "VERSION", "CHILDREN", "MODIFIED", "SESSION"});
    Json json = Json::array();
    std::vector<std::string> paths = TRY(paths_below(options_.recursive));
    sort_range(paths, precedes_in_tree);
    const auto add_row = [&](const Operation& asked, const Response& found) -> Result<> {
      const std::string path = shown(asked.path);
      const Stat& stat = found.stat;
      if (found.error == zookeeper::ErrorCode::no_auth) {
        json.push_back({{"path", path}, {"error", to_string(found.error)}});
        table.add({path, "-", "-", "-", to_string(found.error), "-"});
      } else if (found.error != zookeeper::ErrorCode::ok) {
        return check(asked, found, zookeeper::ErrorCode::no_node);
      } else if (options_.json) {
        json.push_back(json_of(path, stat));
      } else {
        table.add({path, std::to_string(stat.data_length), std::to_string(stat.version),
                   std::to_string(stat.num_children), stat.mtime != 0 ? time_text(stat.mtime) : "-",
                   stat.ephemeral_owner != 0 ? hex(stat.ephemeral_owner) : "-"});
      }
      return {};
    };
    TRY(call_each(OpCode::exists, paths, add_row));

    options_.json ? print(json, "") : table.print();
    return {};
  }

  Result<> get() {
    TRY(call({.code = OpCode::sync, .path = path_}));
    const Response read = TRY(call({.code = OpCode::get_data, .path = path_}));
    const std::string_view bytes = read.data ? as_text(*read.data) : "";
    if (!options_.stat && !options_.json) {
      fmt::print("{}{}", bytes, ::isatty(STDOUT_FILENO) != 0 && !bytes.ends_with('\n') ? "\n" : "");
      return {};
    }

    Json json = json_of(shown(path_), read.stat);
    const Acl acl = TRY(call({.code = OpCode::get_acl, .path = path_})).acl;
    for (const AclEntry& entry : acl) json["acl"].push_back(entry_text(entry));

    Table table({"FIELD", "VALUE"});
    for (const auto& [key, value] : json.items())
      table.add(
          {key, key.ends_with("time") ? time_text(value.get<std::int64_t>()) : cell_of(value)});

    json["data"] = read.data ? Json(bytes) : Json();
    // JSON strings can hold only UTF-8, so other data is also printed in hexadecimal.
    if (Json::parse(json_with_names(json["data"])) != json["data"])
      json["data_hex"] = fmt::format("{:02x}", fmt::join(as_bytes(bytes), ""));

    options_.json ? print(json, "") : table.print();
    return {};
  }

  Result<> set() {
    const Stat stat = TRY(call({.code = OpCode::set_data,
                                .path = path_,
                                .data = data(),
                                .version = options_.version}))
                          .stat;
    print(json_of(shown(path_), stat),
          fmt::format("{} has version {}", shown(path_), stat.version));
    return {};
  }

  Result<> create() {
    Operation creation{
        .code = OpCode::create2,
        .acl = options_.is_private ? Acl{{permission::all, {"auth", ""}}} : open_acl()};
    if (options_.recursive) {
      for (std::size_t slash = path_.find('/', 1); slash != std::string::npos;
           slash = path_.find('/', slash + 1)) {
        creation.path = path_.substr(0, slash);
        if (creation.path.size() >= chroot_.size())
          TRY(call(creation, zookeeper::ErrorCode::node_exists));
      }
    }

    creation.path = path_;
    creation.data = data();
    const auto mode = [&](CreateMode plain, CreateMode sequential) {
      creation.mode = options_.sequential ? sequential : plain;
    };
    mode(CreateMode::persistent, CreateMode::persistent_sequential);
    if (options_.ephemeral) mode(CreateMode::ephemeral, CreateMode::ephemeral_sequential);

    const Response created = TRY(call(creation));
    print(json_of(shown(created.path), created.stat), shown(created.path));
    return options_.ephemeral ? wait_for_end() : Result<>();
  }

  Result<> remove() {
    if (options_.recursive && (path_ == root_path || path_ == system_path))
      return Error(Errc::closed, path_ + " cannot be deleted");
    std::vector<std::string> below =
        options_.recursive ? TRY(paths_below(true)) : std::vector<std::string>();
    std::ranges::reverse(below);
    TRY(call_each(OpCode::remove, below, [&](const Operation& removal, const Response& response) {
      return check(removal, response, zookeeper::ErrorCode::no_node);
    }));
    TRY(call({.code = OpCode::remove, .path = path_, .version = options_.version}));

    print({{"deleted", below.size() + 1}},
          fmt::format("deleted {}{}", shown(path_),
                      below.empty() ? "" : fmt::format(" and {} below it", below.size())));
    return {};
  }

  Result<> watch() {
    TRY(call({.code = OpCode::add_watch, .path = path_, .recursive = options_.recursive}));
    print_line(stderr, "watching {}", shown(path_));
    is_watching_ = true;
    return wait_for_end();
  }

  /// Waits for a signal, or until enough events have arrived.
  Result<> wait_for_end() {
    Result<> ended;
    TaskGroup waiting(env_.tasks);
    waiting.spawn("signals", [&] {
      if (world_.wait_signal()) waiting.cancel();
    });
    waiting.spawn("events", [&] {
      ended = client_.wait_until([this] { return events_ >= options_.count; });
      waiting.cancel();
    });
    waiting.join();
    return ended.error() == Errc::closed ? Error(Errc::closed, "the session has expired")
                                         : Result<>();
  }

  ClientConfig with_listeners(ClientConfig config) {
    config.on_event = [this](const WatchEvent& event, Zxid zxid) {
      if (events_++ >= options_.count) return;
      print({{"type", name_of(event.type)}, {"path", shown(event.path)}, {"zxid", hex(zxid)}},
            fmt::format("{:<20} {}", name_of(event.type), shown(event.path)));
    };
    config.on_connected = [this](const Endpoint& server) {
      if (is_watching_)
        fmt::print(stderr, "reconnected to {}; events during the disconnection are missing\n",
                   to_string(server));
    };
    return config;
  }

  const ZnodeOptions& options_;
  RealWorld& world_;
  Env& env_;
  const std::string chroot_;
  const std::string path_;  // The path includes the chroot.
  std::int64_t events_ = 0;
  bool is_watching_ = false;
  Client client_;
};

Result<> run_znode_command(const ZnodeOptions& options) {
  const Result<zookeeper::ConnectString> named = zookeeper::parse_connect_string(options.servers);
  if (!named) return Error(Errc::invalid_argument, "--server: " + named.error().detail);
  const std::string& chroot = named->chroot;
  for (const std::string& path :
       {options.path + (options.sequential ? "0" : ""), chroot.empty() ? "/" : chroot}) {
    if (!is_valid_path(path))
      return Error(Errc::invalid_argument,
                   "expected a path such as /app/config, got '" + path + "'");
  }

  ClientConfig config{.servers = named->servers,
                      .session_timeout = std::chrono::milliseconds(options.timeout_ms)};
  // ZooKeeper takes a text without a colon for the user's name, which every ACL would show.
  if (!options.auth.empty() && !options.auth.reveal().contains(':'))
    return Error(Errc::invalid_argument, "--auth: expected USER:PASSWORD");
  if (!options.auth.empty()) config.credentials = {{"digest", options.auth.reveal()}};

  const std::unique_ptr<RealWorld> world = TRY(
      RealWorld::open({.data_directory = {}, .trace_level = TraceLevel::error, .trace_file = {}}));
  Result<> done;
  world->run([&](Env&) { done = ZnodeCommand(options, *world, config, chroot).run(); });
  return done;
}

}  // namespace

ExitCode znode(const ZnodeOptions& options) {
  const Result<> done = run_znode_command(options);
  if (done) return ExitCode::ok;
  std::fflush(stdout);
  print_line(stderr, "faultline znode: {}", done.error().detail);
  if (done.error() == Errc::unreachable) return ExitCode::no_verdict;
  return done.error() == Errc::invalid_argument ? ExitCode::usage : ExitCode::failed;
}

}  // namespace faultline::cli
