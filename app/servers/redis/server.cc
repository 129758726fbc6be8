// What Faultline knows of Redis. docs/reference/mistakes.md explains its mistakes.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nettle/sha1.h>
#include "app/queues/queue_log.h"
#include "app/servers/redis/redis.h"

namespace faultline::harness {
namespace {

std::string sha1_of(std::string_view script) {
  sha1_ctx context;
  std::array<std::uint8_t, SHA1_DIGEST_SIZE> digest{};
  sha1_init(&context);
  sha1_update(&context, script.size(), as_bytes(script).data());
  sha1_digest(&context, digest.size(), digest.data());
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

/// A restart empties the script cache of Redis, so each request has to bring its script.
void inline_scripts(std::deque<WireRequest>& requests) {
  std::map<std::string, std::string> scripts;
  for (WireRequest& request : requests) {
    RecordedRequest& words = request.parts;
    const std::string name = words.empty() ? "" : words[0];
    request.begins_group = name == "MULTI";
    request.ends_group = name == "EXEC";
    if (name == "EXEC" || name == "SCRIPT") request.kind = nullptr;
    if (words.size() < 3) continue;
    if (words[0] == "EVAL") scripts[sha1_of(words[1])] = words[1];
    if (words[0] == "SCRIPT") scripts[sha1_of(words[2])] = words[2];
    if (words[0] != "EVALSHA" || !scripts.contains(words[1])) continue;
    words[0] = "EVAL";
    words[1] = scripts.at(words[1]);
  }
}

std::string query_of_redis(const ServerCall&, const std::string& command, const std::string& key,
                           const InputIds& ids) {
  if (!ids.distinct_in(key).empty()) return "keys " + fixed_prefix_of(key, ":/_-") + "*";
  if (command == "HSET" || command == "HMSET" || command == "HINCRBY") return "hgetall " + key;
  if (command == "SADD") return "smembers " + key;
  if (command == "ZADD" || command == "ZINCRBY") return "zrange " + key + " 0 -1 withscores";
  return {};
}

std::vector<Fix> redis_fixes() {
  using enum Mistake;
  using enum Fix::Side;
  return {
      {no_ack, input, "redis-no-ack",
       "A pop, or XREADGROUP with NOACK, leaves nothing in Redis to recover. Use a stream with "
       "XACK, or move the message with BLMOVE and remove it with LREM after the work.[celery: "
       "Celery pops for you, so record the open work elsewhere and enqueue it again on a timer, or "
       "use RabbitMQ.]"},
      {early_ack, input, "redis-early-ack",
       "Send XACK, delete the message or store your position only after the message's work is "
       "done[celery: (in Celery: task_acks_late=True)]."},
      {ack_of_failure, input, "redis-ack-after-failure",
       "After a failure, leave the message pending and claim it again with XAUTOCLAIM, or push it "
       "to a key that you name with --dead-letter[celery: (in Celery: autoretry_for)]."},
      {unconfirmed, output, "redis-no-confirm",
       "Treat a message as sent only after Redis has replied to its XADD or its push. A pipeline "
       "sends nothing until it is executed."},
      {starts_at_end, input, "redis-starts-at-end",
       "The id $ skips all entries that were added while the program was away. Read with "
       "XREADGROUP, in a group that is created once with the id 0."},
      {repeated_write,
       output,
       "redis-repeated-write",
       "After a lost reply or a redelivery, XADD or a push adds the record again. Write it in one "
       "script that first checks the input's id, and that also sends the XACK.",
       {Trait::publish}},
      {no_reconnect, input, "redis-no-reconnect",
       "After a connection error, or an error of a failover such as READONLY or UNBLOCKED, connect "
       "again and go on reading, or end the program so that it is started again."},
      {never_acknowledged,
       input,
       "redis-pending-not-claimed",
       "The message stays with a consumer name, or in a processing list, that the program no "
       "longer uses: its next process took another name. Claim the old entries of all consumers "
       "with XAUTOCLAIM on a timer, and move all old processing lists back. Or give each instance "
       "a name that it keeps across restarts, and take up what that name holds at each start.",
       {Trait::renamed}},
      {never_acknowledged, input, "redis-pending-not-claimed",
       "Redis does not redeliver by itself. Claim old pending entries with XAUTOCLAIM on a timer, "
       "or read your own with the id 0 after each error and each start. Move the messages of a "
       "processing list back likewise."},
      {poison, input, "redis-poison-message",
       "No retry gets past this message. Add it to a key for dead letters, or log it, and then "
       "send XACK. XPENDING shows how often it was delivered."},
      {position_past_failure, input, "redis-position-past-failure",
       "XREAD never returns to an earlier entry. Move your position only after the entry's work is "
       "done, or read with XREADGROUP and send XACK after the work."},
      {job_not_retried, input, "job-not-retried",
       "A job whose write has failed must run again. Let the error reach the queue, and allow "
       "enough attempts for an outage[bullmq: (in BullMQ: `attempts` and `backoff`, which default "
       "to one attempt)]. If failed jobs are handled elsewhere, name them with --dead-letter."}};
}

}  // namespace

const ServerKind& redis_kind() {
  static const QueueRules rules{
      .connect = connect_to_redis, .is_polled = true, .adapt_recorded = inline_scripts};
  static const ServerKind kind{
      .name = "redis",
      .protocol = "redis",
      .usual_address = ":63..$|redis",
      .make_wire = make_redis_protocol,
      .requests = {&redis_write, &redis_read},
      .errors = redis_errors(),
      .make_injector = make_redis_injector,
      .requires_each_error = true,
      .queues = &rules,
      .has_statements = true,
      .queue_parameter = {"hz", "10"},  // Redis ends a blocking read only at its next tick.
      .fixes = redis_fixes(),
      .settings = {{"redis-early-ack", "when a task is acknowledged (task_acks_late)", "acks late",
                    "false", "package:celery", true},
                   {"job-not-retried", "the attempts of a job", R"(\battempts\s*:|max retry\()",
                    R"(\b\d\d?\b)", ""}},
      .libraries = {{"celery", "_kombu."}, {"bullmq", "bull:"}},
      .compose = {.images = {{"redis"}, {"valkey|keydb|dragonfly|redis-stack(-server)?", "Redis"}},
                  .password = "REDIS_PASSWORD,VALKEY_PASSWORD"},
      .query_for = query_of_redis};
  return kind;
}

}  // namespace faultline::harness
