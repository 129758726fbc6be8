// Gives the errors of a Redis that a failover has made a replica, that loads its data, or whose
// memory is full. The texts, and the flags of the commands in COMMAND INFO, are those of Redis 7.0.
//
// A refused command is replaced by an unknown one. Redis rejects that at the same step, so it also
// aborts the transaction around it, and its reply marks the position of the error.
#include <fmt/format.h>
#include <re2/re2.h>

#include "app/servers/redis/redis.h"
#include "base/text.h"

namespace faultline::harness {
namespace {

constexpr std::string_view read_only = "READONLY";
constexpr std::string_view loading = "LOADING";
constexpr std::string_view out_of_memory = "OOM";
constexpr std::string_view unblocked = "UNBLOCKED";
constexpr std::string_view unknown_command = "FAULTLINE-ERROR";

std::string_view redis_text_of(std::string_view error) {
  if (error == read_only) return "READONLY You can't write against a read only replica.";
  if (error == loading) return "LOADING Redis is loading the dataset in memory";
  if (error == out_of_memory) return "OOM command not allowed when used memory > 'maxmemory'.";
  return "UNBLOCKED force unblock from blocking operation, instance state changed (master -> "
         "replica?)";
}

struct CommandFlags {
  bool needs_data = false;  // It lacks the flag `loading`.
  bool writes = false;
  bool grows = false;  // It has the flag `denyoom`.
  bool is_script = false;
};

CommandFlags redis_flags_of(const std::string& name) {
  static const RE2 without_data(
      "ACL|AUTH|CLIENT|COMMAND|CONFIG|DEBUG|DISCARD|ECHO|EXEC|HELLO|INFO|LASTSAVE|LATENCY|MONITOR|"
      "MULTI|.*SUBSCRIBE|S?PUBLISH|PUBSUB|QUIT|READ(ONLY|WRITE)|REPLCONF|RESET|ROLE|SELECT|"
      "SHUTDOWN|SLOWLOG|TIME|(UN)?WATCH");
  static const RE2 growing(
      "APPEND|BITFIELD|BITOP|B?LMOVE|B?RPOPLPUSH|COPY|(DE|[HZ]?IN)CR(BY(FLOAT)?)?|.+ADD|.+STORE|"
      "GEORADIUS(BYMEMBER)?|(GET|HM?|[LMP])?SET(NX|EX|BIT|RANGE)?|LINSERT|[LR]PUSHX?|PFMERGE|SORT|"
      "XSETID");
  static const RE2 other_writes(
      ".+POP(MIN|MAX)?|(GET|H|X)?DEL|P?EXPIRE(AT)?|FLUSH(ALL|DB)|GETEX|[LSZ]REM(RANGEBY.+)?|"
      "[LX]TRIM|MIGRATE|S?MOVE|PERSIST|RENAME(NX)?|SWAPDB|UNLINK|XACK|X(AUTO)?CLAIM|X(READ)?GROUP");
  const bool grows = RE2::FullMatch(name, growing);
  return {!RE2::FullMatch(name, without_data), grows || RE2::FullMatch(name, other_writes), grows,
          name == "EVAL" || name == "EVALSHA" || name == "FCALL"};
}

bool is_blocking(const std::string& name, std::span<const RedisWord> words) {
  static const RE2 pops("B[LRZ]M?POP.*|BLMOVE");
  if (!name.starts_with("XREAD")) return RE2::FullMatch(name, pops);
  return std::ranges::any_of(words, [](auto& word) { return in_capitals(word.text) == "BLOCK"; });
}

class RedisErrors final : public ErrorInjector {
 public:
  using ErrorInjector::ErrorInjector;

 private:
  /// Describes the replies that become one error. The first is that to the unknown command.
  struct Refusal {
    std::string_view error;
    std::size_t replies = 1;
    std::string_view prefix{};
    bool runs_script = false;
    bool has_begun = false;
  };

  struct Transaction {
    CommandFlags flags{};  // Of all its commands together.
    bool has_failed = false;
  };

  void pass_requests(std::string_view& bytes, std::span<WireRequest> requests) override {
    state_ = {};
    for (WireRequest& request : requests) {
      if (!bytes.starts_with('*')) break;
      const std::optional<RedisValue> value = redis_value_in(bytes);
      if (!value || value->words.empty()) break;
      pass_command(take_front(bytes, value->bytes), value->words, request);
    }
    // The WireProtocol does not read inline commands, and may have given up on a large one.
    if (!bytes.empty() && (!bytes.starts_with('*') || redis_value_in(bytes))) give_up();
  }

  void pass_command(std::string_view command, std::span<const RedisWord> words,
                    WireRequest& request) {
    const std::string name = in_capitals(words.front().text);
    const CommandFlags flags = redis_flags_of(name);
    if (name == "EXEC" && transaction_) {
      pass_exec(command, request);
    } else if (const std::string_view error = error_for(flags, request); !error.empty()) {
      refuse_command(command, flags, error, request);
    } else if (!transaction_ && is_blocking(name, words) && due().take_for(unblocked, request)) {
      refuse({unblocked, 2}, "QUIT\r\n");  // Redis closes the connection after this error.
    } else {
      to_server += command;
    }

    if (transaction_) {
      transaction_->flags.needs_data |= flags.needs_data;
      transaction_->flags.writes |= flags.writes;
      transaction_->flags.grows |= flags.grows;
    }
    if (name == "MULTI" && !transaction_) transaction_ = Transaction();
    if (name == "WATCH" || name == "UNWATCH") is_watching_ = name == "WATCH";
    if (name == "EXEC" || name == "DISCARD" || name == "RESET") {
      transaction_.reset();
      is_watching_ = false;
    }
  }

  /// Redis carries out the commands that arrive together in one go. So the rest of a pipeline meets
  /// the same state. Returns an empty string if the command passes.
  std::string_view error_for(const CommandFlags& flags, const WireRequest& request) {
    for (const auto& [error, applies] : {std::pair(out_of_memory, flags.grows),
                                         {read_only, flags.writes || flags.is_script},
                                         {loading, flags.needs_data}}) {
      if (!applies || (state_ != error && !due().take_for(error, request))) continue;
      state_ = error;
      return error;
    }
    return {};
  }

  void refuse_command(std::string_view command, const CommandFlags& flags, std::string_view error,
                      WireRequest& request) {
    drop_events(request, /*drops_acks=*/false);
    if (transaction_) transaction_->has_failed = true;
    if (!flags.is_script || error != read_only || transaction_ || is_watching_)
      return refuse({error});

    // A script fails only at its first write, and may catch the error. This setting has the same
    // effect, and the transaction hides it from other clients.
    refuse({.error = error, .replies = 6, .runs_script = true},
           fmt::format("MULTI\r\n{0} 1\r\n{1}{0} 0\r\nEXEC\r\n", "CONFIG SET min-replicas-to-write",
                       command));
  }

  void pass_exec(std::string_view command, WireRequest& request) {
    const auto [flags, has_failed] = *transaction_;
    const std::string_view error = has_failed ? "" : error_for(flags, request);
    if (has_failed || !error.empty()) drop_events(request, /*drops_acks=*/flags.grows);
    if (!error.empty()) refuse({error, 2, "EXECABORT Transaction discarded because of: "});
    to_server += command;
  }

  /// A refused ack counts like a lost one, because the program is done with its message. That is
  /// not so if the ack has failed together with a write.
  static void drop_events(WireRequest& request, bool drops_acks) {
    std::erase_if(request.events, [&](const QueueEvent& event) {
      using Of = QueueEvent::Kind;
      return event.kind == Of::published || event.kind == Of::parked ||
             (drops_acks && event.kind == Of::acknowledged);
    });
  }

  void refuse(const Refusal& refusal, std::string_view further_commands = {}) {
    refusals_.push_back(refusal);
    to_server += fmt::format("{}\r\n{}", unknown_command, further_commands);
  }

  void pass_responses(std::string_view& bytes) override {
    while (const std::optional<RedisValue> value = redis_value_in(bytes)) {
      const std::string_view reply = take_front(bytes, value->bytes);
      const bool is_mark = reply.starts_with('-') && reply.find(unknown_command) != reply.npos;
      if (refusals_.empty() || reply.starts_with('>') ||
          (!is_mark && !refusals_.front().has_begun)) {
        to_program += reply;
        continue;
      }

      Refusal& refusal = refusals_.front();
      refusal.has_begun = true;
      if (--refusal.replies > 0) continue;
      to_program += reply_for(refusal, reply);
      refusals_.pop_front();
    }
  }

  std::string reply_for(const Refusal& refusal, std::string_view last) {
    constexpr std::string_view before = "*3\r\n+OK\r\n";
    constexpr std::string_view behind = "+OK\r\n";
    constexpr std::string_view stand_in = "-NOREPLICAS Not enough good replicas to write.";
    std::string_view rest = "\r\n";
    if (refusal.runs_script && last.starts_with(before)) {
      last = last.substr(before.size(), last.size() - before.size() - behind.size());
      if (!last.starts_with(stand_in)) return std::string(last);
      rest = last.substr(stand_in.size());
    }

    due().note_given(refusal.error);
    return fmt::format("-{}{}{}", refusal.prefix, redis_text_of(refusal.error), rest);
  }

  std::string_view state_;  // The error that has hit the current pipeline.
  std::optional<Transaction> transaction_;
  bool is_watching_ = false;
  std::deque<Refusal> refusals_;
};

}  // namespace

std::vector<RequestErrors> redis_errors() {
  const std::vector states{read_only, loading, out_of_memory};
  const std::vector with_wait{unblocked, read_only, loading, out_of_memory};
  return {
      {&redis_write, with_wait, {}, states},
      {&request_kinds::publish, {out_of_memory, read_only, loading}, {}, states},
      {&request_kinds::ack, {read_only, loading}, {}, {loading, read_only}},
      {&request_kinds::delivery, with_wait, {}, states},
      {&redis_read, {loading}, {}, {loading}},
      {&request_kinds::other_request, {unblocked, read_only, loading}, {}, {read_only, loading}}};
}

std::unique_ptr<ErrorInjector> make_redis_injector(DueErrors& due) {
  return std::make_unique<RedisErrors>(due);
}

}  // namespace faultline::harness
