#include "broker/config/topic_config.h"

#include <algorithm>
#include <array>

#include "broker/config/throttled_replicas.h"
#include "broker/config/value_text.h"

namespace faultline {
namespace {

// The length is limited because each partition has a copy of the text.
constexpr std::size_t policies_bytes_max = 64;
constexpr ValueForm cleanup_policies{
    ConfigType::list, "'delete' or 'compact'", [](std::string_view text) {
      const auto is_policy = [](std::string_view item) {
        return item == "delete" || item == "compact";
      };
      return text.size() <= policies_bytes_max && std::ranges::all_of(list_items(text), is_policy);
    }};
constexpr ValueForm replica_list{
    ConfigType::list, "PARTITION:BROKER,... or *",
    [](std::string_view text) { return ThrottledReplicas::parse(text).has_value(); }};
constexpr ValueForm gzip_level{ConfigType::int32, "a value from 1 to 9, or -1",
                               [](std::string_view text) { return text != "0"; }};
constexpr ValueForm tiers_off{ConfigType::boolean, "false, as there is no tiered storage",
                              [](std::string_view text) { return text == "false"; }};
constexpr ValueForm ratio_form{ConfigType::decimal, "a number from 0 to 1",
                               [](std::string_view text) {
                                 const double value = decimal_value(text).value_or(-1);
                                 return value >= 0 && value <= 1;
                               }};

constexpr std::string_view no_levels =
    "The broker compresses at the default level of each codec, which bounds the cost.";
constexpr std::string_view no_tiers = "There is no tiered storage.";

constexpr std::array<std::string_view, 6> compression_types{"producer", "uncompressed", "gzip",
                                                            "snappy",   "lz4",          "zstd"};
constexpr std::array<std::string_view, 2> timestamp_types{"CreateTime", "LogAppendTime"};
// Kafka's lower limit is 1 MiB; ours lets the simulator roll segments often.
constexpr std::int64_t segment_bytes_min = 256;

using TopicKey = ConfigKey<TopicConfig>;
constexpr std::array topic_keys{
    TopicKey{"cleanup.policy", &TopicConfig::cleanup_policy,
             "What becomes of old records: retention deletes them, compaction keeps the last of "
             "each key, or both."}
        .in_form(cleanup_policies),
    TopicKey{"compression.type", &TopicConfig::compression_type,
             "The codec of stored batches; 'producer': keep the producer's codec.", 0, 0,
             compression_types},
    TopicKey{"file.delete.delay.ms", &TopicConfig::file_delete_delay_ms,
             "How long a deleted segment stays on the disk, for readers that have it open.", 0},
    TopicKey{"flush.messages", &TopicConfig::flush_messages,
             "Sync the log after this many records. 1: nothing is acknowledged before it is on the "
             "disk. More: records are acknowledged from the "
             "page cache, and a power cut loses what was not synced.",
             1},
    TopicKey{"index.interval.bytes", &TopicConfig::index_interval_bytes,
             "One index entry for about this many bytes of log.", 0},
    TopicKey{"max.message.bytes", &TopicConfig::max_message_bytes, "The largest batch, as stored.",
             0},
    TopicKey{"message.timestamp.type", &TopicConfig::message_timestamp_type,
             "Who sets a record's timestamp: the producer or the broker.", 0, 0, timestamp_types},
    TopicKey{"min.insync.replicas", &TopicConfig::min_insync_replicas,
             "A write with acks=all is refused if fewer replicas are in sync.", 1},
    TopicKey{"retention.bytes", &TopicConfig::retention_bytes,
             "The oldest segments are deleted while the partition is larger than this; negative: "
             "no limit."},
    TopicKey{"retention.ms", &TopicConfig::retention_ms,
             "Segments whose newest record is older than this are deleted; -1: no limit.", -1},
    TopicKey{"segment.bytes", &TopicConfig::segment_bytes,
             "A segment is closed before it grows beyond this. A larger batch is refused.",
             segment_bytes_min},
    TopicKey{"segment.ms", &TopicConfig::segment_ms,
             "A segment is closed when its first record is older than this.", 1},
    TopicKey{"unclean.leader.election.enable", &TopicConfig::unclean_leader_election_enable,
             "Whether a replica that is not known to have everything may lead when no other can: "
             "acknowledged records may be lost."},
    TopicKey{"flush.ms", &TopicConfig::flush_ms,
             "With flush.messages above 1: a sync begins at most this long after a write.", 0},
    TopicKey{"follower.replication.throttled.replicas",
             &TopicConfig::follower_replication_throttled_replicas,
             "The replicas that follower.replication.throttled.rate applies to."}
        .in_form(replica_list),
    TopicKey{"leader.replication.throttled.replicas",
             &TopicConfig::leader_replication_throttled_replicas,
             "The replicas that leader.replication.throttled.rate applies to."}
        .in_form(replica_list),
    TopicKey{"max.decompressed.message.bytes", &TopicConfig::max_decompressed_message_bytes,
             "The largest record of a compressed batch, decompressed.", 1, 2'147'483'639},
    TopicKey{"message.timestamp.after.max.ms", &TopicConfig::message_timestamp_after_max_ms,
             "With CreateTime: how far a record's time may be ahead of the broker's clock.", 0},
    TopicKey{"message.timestamp.before.max.ms", &TopicConfig::message_timestamp_before_max_ms,
             "With CreateTime: how far a record's time may be behind the broker's clock.", 0},
    TopicKey{
        "delete.retention.ms", &TopicConfig::delete_retention_ms,
        "How long a tombstone stays after compaction has removed the older records of its key.", 0},
    TopicKey{"max.compaction.lag.ms", &TopicConfig::max_compaction_lag_ms,
             "A record of this age makes compaction due, however little of the log is dirty.", 1},
    TopicKey{"min.cleanable.dirty.ratio", &TopicConfig::min_cleanable_dirty_ratio,
             "Compaction is due when this share of the closed segments is not compacted yet."}
        .in_form(ratio_form),
    TopicKey{"min.compaction.lag.ms", &TopicConfig::min_compaction_lag_ms,
             "Younger records are not compacted.", 0},
    TopicKey{"compression.gzip.level", &TopicConfig::compression_gzip_level, no_levels, -1, 9}
        .in_form(gzip_level)
        .without_effect(),
    TopicKey{"compression.lz4.level", &TopicConfig::compression_lz4_level, no_levels, 1, 17}
        .without_effect(),
    TopicKey{"compression.zstd.level", &TopicConfig::compression_zstd_level, no_levels, -131'072,
             22}
        .without_effect(),
    TopicKey{"errors.deadletterqueue.group.enable",
             &TopicConfig::errors_deadletterqueue_group_enable,
             "Whether share groups may write their dead letters to this topic."},
    TopicKey{"local.retention.bytes", &TopicConfig::local_retention_bytes, no_tiers, -2}
        .without_effect(),
    TopicKey{"local.retention.ms", &TopicConfig::local_retention_ms, no_tiers, -2}.without_effect(),
    TopicKey{"preallocate", &TopicConfig::preallocate, "A segment grows as it is written."}
        .without_effect(),
    TopicKey{"remote.copy.lag.bytes", &TopicConfig::remote_copy_lag_bytes, no_tiers, -1}
        .without_effect(),
    TopicKey{"remote.copy.lag.ms", &TopicConfig::remote_copy_lag_ms, no_tiers, -1}.without_effect(),
    TopicKey{"remote.log.copy.disable", &TopicConfig::remote_log_copy_disable, no_tiers}
        .without_effect(),
    TopicKey{"remote.log.delete.on.disable", &TopicConfig::remote_log_delete_on_disable, no_tiers}
        .without_effect(),
    TopicKey{"remote.storage.enable", &TopicConfig::remote_storage_enable, no_tiers}
        .in_form(tiers_off)
        .without_effect(),
    TopicKey{"segment.index.bytes", &TopicConfig::segment_index_bytes,
             "An index grows with its segment.", 4}
        .without_effect(),
    TopicKey{"segment.jitter.ms", &TopicConfig::segment_jitter_ms,
             "A segment is closed after exactly segment.ms.", 0}
        .without_effect(),
};
constexpr ConfigTable<TopicConfig> topic_table{topic_keys};

}  // namespace

const ConfigTable<TopicConfig>& topic_config_table() { return topic_table; }

}  // namespace faultline
