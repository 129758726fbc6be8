// The rows of kafka_differences(). A result lists them in this order, so among the named ones those
// that hide or cause a loss come first.
#include <algorithm>
#include <vector>

#include "harness/system.h"
#include "harness/systems/kafka/spec/differences.h"
#include "harness/systems/kafka/spec/exposure.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"

namespace faultline::harness {
namespace difference_table {
namespace {

using enum Treatment;
using Fault = PossibleFault;

constexpr std::string_view nightly = "tests/nightly/test_kafka_differences.py";
constexpr std::string_view differential = "./dev ecosystem --apache differential";
constexpr std::string_view fidelity = "./dev bench fidelity";
constexpr std::string_view conformance = "faultline conformance";

bool has_shares(const Exposure& run) { return !run.spec().share_groups.empty(); }
bool has_share_failover(const Exposure& run) { return has_shares(run) && run.has_failover(); }
bool has_replicas(const Exposure& run) { return run.spec().cluster.brokers.high > 1; }

bool uses_kip_848(const Members& group) {
  return std::ranges::count(group.protocols, GroupProtocol::consumer) > 0;
}
bool uses_classic(const Members& group) {
  return std::ranges::count(group.protocols, GroupProtocol::consumer) < std::ssize(group.protocols);
}

Duration server_time(const Exposure& run, std::string_view key) {
  const auto knob = run.spec().knobs.find(key);
  if (knob != run.spec().knobs.end()) return 0s;  // The seed chooses it.
  return 1ms * std::min(server_range(run.scenario(), key).low, run.longest_run() / 1ms);
}

// LogConfig::checkpoint_bytes is the amount after which our log syncs by itself.
bool may_write_checkpoint_bytes(const Exposure& run) {
  constexpr std::int64_t checkpoint_bytes = 64 << 20;
  const std::vector<Producer>& all = run.spec().producers;
  return std::ranges::any_of(all, [&](const Producer& one) {
    const Duration pause = one.rate > 0 ? Duration(1s) / one.rate : one.every.low;
    const std::int64_t sends =
        one.sends > 0 ? one.sends : run.scenario().duration / std::max<Duration>(pause, 1us);
    std::int64_t enough = checkpoint_bytes;
    for (const std::int64_t factor :
         {one.count, one.batch.high, one.value_bytes.high, std::int64_t{std::ssize(all)}})
      enough /= std::max<std::int64_t>(factor, 1);
    return sends > enough;
  });
}

// An unsampled scenario may leave the number of voters to the seed.
bool may_have_one_voter(const Exposure& run) {
  const Cluster& cluster = run.spec().cluster;
  return cluster.voters.low == 1 || (cluster.voters.low == 0 && cluster.brokers.low < 3);
}

constexpr KafkaDifference rows[] = {
    // --- imitated ---
    {.id = "timeouts",
     .subject = "default timeouts",
     .text = "our broker fails over within 2 s by default, and allows transactions of an hour. "
             "Kafka's defaults are 9 s and 15 minutes",
     .in_kafka_3 = imitated,
     .in_kafka_4 = imitated,
     .source = "KRaftConfigs, TransactionStateManagerConfig",
     .shown_by = fidelity},
    {.id = "syncs",
     .subject = "syncs",
     .text = "our broker syncs a record before it acknowledges it, also in the internal topics. "
             "Kafka acknowledges from the page cache",
     .in_kafka_3 = imitated,
     .in_kafka_4 = imitated,
     .source = "UnifiedLog, ServerLogConfigs",
     .shown_by = fidelity},
    {.id = "failover",
     .subject = "failover of a killed broker",
     .text = "our controller replaces a leader when its connections are refused, and accepts its "
             "next process at once. Kafka waits for the end of the session in both cases",
     .in_kafka_3 = imitated,
     .in_kafka_4 = imitated,
     .source = "ClusterControlManager, BrokerHeartbeatTracker",
     .shown_by = fidelity},
    {.id = "empty-isr",
     .subject = "elections with an empty ISR",
     .text = "without an eligible replica, our controller elects the longest log. Kafka 4 elects "
             "the last leader, and Kafka 3 has no eligible replicas (KIP-966)",
     .in_kafka_3 = imitated,
     .in_kafka_4 = imitated,
     .source = "PartitionChangeBuilder"},
    {.id = "stale-offsets",
     .subject = "offsets from a deposed coordinator",
     .text = "our coordinator proves that it still leads before it returns stable offsets. Kafka's "
             "responds from memory",
     .in_kafka_3 = imitated,
     .in_kafka_4 = imitated,
     .source = "GroupCoordinatorService"},
    {.id = "refused-batch",
     .subject = "batches after a refused one",
     .text = "our leader defers the batches that follow a refused one. In Kafka they are out of "
             "order, or overtake a first batch (KAFKA-15591)",
     .in_kafka_3 = imitated,
     .in_kafka_4 = imitated,
     .source = "ProducerAppendInfo",
     .shown_by = differential},
    {.id = "future-timestamps",
     .subject = "timestamps in the future",
     .text = "Kafka 4 and our broker refuse a record that is an hour ahead. Kafka 3 accepts it",
     .in_kafka_3 = imitated,
     .in_kafka_4 = absent,
     .source = "ServerLogConfigs"},
    {.id = "retention-grace",
     .subject = "records with old timestamps",
     .text = "our broker keeps a segment for five minutes after its last append, whatever its "
             "timestamps are. Kafka deletes it at the next check",
     .in_kafka_3 = imitated,
     .in_kafka_4 = imitated,
     .source = "UnifiedLog",
     .shown_by = nightly},
    {.id = "share-start",
     .subject = "the start of a share group",
     .text =
         "our leader stores the start that `latest` chooses before it delivers. Kafka stores it "
         "with the first acknowledgement or ended lock. If the leader changes before that, or "
         "the group's last session on it ends, the group starts at the end again",
     .in_kafka_3 = absent,
     .in_kafka_4 = imitated,
     .source = "SharePartition, SharePartitionManager",
     .shown_by = nightly},
    {.id = "clients",
     .subject = "retries of clients",
     .text = "our producer keeps the order of retries without idempotence, and takes a new epoch "
             "after an EndTxn without a response. Java's producer does neither",
     .in_kafka_3 = imitated,
     .in_kafka_4 = imitated,
     .source = "Sender, TransactionManager"},

    // --- named: programs ---
    {.id = "programs",
     .subject = "what a program uses",
     .text = "in details of share groups, transactions and old records, if a program uses them",
     .when = "it tests an application. A program can meet each difference of this table, and "
             "retention-grace and share-start are not imitated for it",
     .can_meet = [](const Exposure& run) { return has_applications(run.scenario()); },
     .source = "those of the other rows"},

    // --- named: logs and disks ---
    {.id = "clock-ahead",
     .subject = "expiry after a broker's clock jumps ahead",
     .text = "a clock that jumps ahead expires no records or offsets in a running broker. To see "
             "them expire, shorten their retention",
     .when = "a clock_step can set a server's clock ahead",
     .can_meet =
         [](const Exposure& run) {
           return run.has_fault([](const Fault& fault) {
             return fault.kind == FaultKind::clock_step && fault.hits_server && fault.by.high > 0s;
           });
         },
     .source = "UnifiedLog, OffsetMetadataManager"},
    {.id = "first-retention-check",
     .subject = "the first deletion of old records",
     .text =
         "our broker first deletes old records log.retention.check.interval.ms after its start, "
         "by default five minutes. Kafka does so 30 s after its start",
     .when = "retention can delete records during the run",
     .can_meet = [](const Exposure& run) { return run.deletes_by_retention(); },
     .source = "LogManager",
     .shown_by = nightly},
    {.id = "segment-time",
     .subject = "closing of segments under wrong clocks",
     .text = "our broker measures segment.ms on its own clock. Kafka compares the timestamps of "
             "records, so it can close a segment of old records sooner, and delete it",
     .when = "it has a clock_step or clock_freeze, and retention or compaction can remove records",
     .can_meet =
         [](const Exposure& run) {
           const auto is_of_clock = [](const Fault& fault) {
             return fault.kind == FaultKind::clock_step || fault.kind == FaultKind::clock_freeze;
           };
           return run.has_fault(is_of_clock) && (run.deletes_by_retention() || run.compacts());
         },
     .source = "LogSegment",
     .shown_by = nightly},
    {.id = "background-syncs",
     .subject = "syncs of closed segments and large logs",
     .text =
         "without flush.messages, our log syncs after each 64 MiB, and its closed segments at "
         "the next check of retention. Kafka syncs only a segment that it has just closed. So a "
         "power loss takes other records",
     .when = "a server can lose power, and it sets the size or the time of segments, or can write "
             "64 MiB",
     .can_meet =
         [](const Exposure& run) {
           return run.hits_server_with({FaultKind::power_loss}) &&
                  (may_write_checkpoint_bytes(run) ||
                   run.states({"segment.bytes", "log.segment.bytes", "segment.ms", "log.roll.ms"}));
         },
     .source = "UnifiedLog"},
    {.id = "full-disk",
     .subject = "a full disk",
     .text = "a broker with a full disk goes on, where Kafka's stops. To see that, use the fault "
             "kill",
     .when = "it has a disk_full, or limits disk.capacity_bytes",
     .can_meet =
         [](const Exposure& run) {
           return run.hits_server_with({FaultKind::disk_full}) ||
                  run.scenario().disk.capacity_bytes > 0;
         },
     .source = "LogManager, LocalLog"},
    {.id = "disk-errors",
     .subject = "errors of a disk",
     .text = "Kafka gives a data directory up at its first I/O error, and stops if that was the "
             "last. Our broker survives some errors, and a failed directory moves all its leaders",
     .when = "a fault makes a server's disk or directory return errors",
     .can_meet =
         [](const Exposure& run) {
           using enum FaultKind;
           return run.hits_server_with({sync_error, write_error, read_error, metadata_error,
                                        read_only, directory_failure, directory_loss,
                                        latent_sector_error});
         },
     .source = "LogManager, LocalLog"},
    {.id = "damage",
     .subject = "damaged records",
     .text = "our broker repairs a damaged batch from another replica, or refuses the log. Kafka "
             "serves the damage to consumers, or cuts the log there when it recovers",
     .when = "a fault damages or drops what a server has written",
     .can_meet =
         [](const Exposure& run) {
           using enum FaultKind;
           return run.hits_server_with(
               {bit_rot, latent_sector_error, misdirected_write, lost_write, lying_flush});
         },
     .source = "LogSegment, LogLoader",
     .shown_by = nightly},
    {.id = "stalled-disk",
     .subject = "a stalled disk",
     .text = "our broker hands its partitions over and ends after disk.timeout.ms. Kafka waits for "
             "the disk without a limit",
     .when = "a disk_stall or a slow_disk can reach disk.timeout.ms",
     .can_meet =
         [](const Exposure& run) {
           const Duration timeout = server_time(run, "disk.timeout.ms");
           return run.has_fault([&](const Fault& fault) {
             return (fault.kind == FaultKind::disk_stall && fault.lasts >= timeout) ||
                    (fault.kind == FaultKind::slow_disk && fault.latency >= timeout);
           });
         },
     .source = "LocalLog"},
    {.id = "missed-tombstones",
     .subject = "tombstones that a compacted replica missed",
     .text = "our follower copies a compacted log anew if it has missed a tombstone or a marker. "
             "Kafka's keeps the deleted value, or takes the next marker for the missed one",
     .when = "a compacted topic with replicas can purge tombstones while a replica is away",
     .can_meet =
         [](const Exposure& run) {
           return run.compacts() && has_replicas(run) && run.has_failover() &&
                  (run.longest_run() >= 24h ||
                   run.states_at_most({"delete.retention.ms", "log.cleaner.delete.retention.ms"},
                                      run.longest_run() / 1ms));
         },
     .source = "Cleaner"},
    {.id = "idle-compaction",
     .subject = "compaction of an idle topic",
     .text = "our broker closes the active segment after max.compaction.lag.ms, and so compacts an "
             "idle topic. Kafka closes it only at an append",
     .when = "a compacted topic has a max.compaction.lag.ms within the run",
     .can_meet =
         [](const Exposure& run) {
           return run.compacts() &&
                  run.states_at_most({"max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"},
                                     run.longest_run() / 1ms);
         },
     .source = "LogSegment, LogCleanerManager",
     .shown_by = nightly},

    // --- named: share groups ---
    {.id = "share-truncation",
     .subject = "share groups after a log lost records",
     .text =
         "if a log loses records, our share groups go back with it. Kafka's skip the new records "
         "at the offsets that they have finished",
     .in_kafka_3 = absent,
     .when = "it has a share group, and a power loss, a disk fault or an unclean election",
     .can_meet = [](const Exposure& run) { return has_shares(run) && run.loses_records(); },
     .source = "SharePartition, ShareFetchUtils",
     .shown_by = nightly},
    {.id = "share-dead-letters",
     .subject = "failed dead letters of share groups",
     .text = "our leader retries a dead letter until it is written. Kafka gives up after five "
             "attempts, and drops the record of the share group",
     .in_kafka_3 = absent,
     .when = "a share group has dead letters, and a server's fault or a size limit can refuse one",
     .can_meet =
         [](const Exposure& run) {
           return run.has_share_group(&ShareGroup::dead_letters) &&
                  (run.has_failover() || run.states({"message.max.bytes", "max.message.bytes"}));
         },
     .source = "SharePartition, ShareGroupDLQStateManager",
     .shown_by = nightly},
    {.id = "share-new-topic",
     .subject = "share groups on a recreated topic",
     .text =
         "our share groups read a topic from offset 0 if it is made while they subscribe to it. "
         "With `latest`, Kafka's skip what was written before their first fetch",
     .in_kafka_3 = absent,
     .when = "a share group has reset = \"latest\", and a topic is recreated",
     .can_meet =
         [](const Exposure& run) {
           const auto is_latest = [](const ShareGroup& one) {
             return one.reset == StartAt::latest;
           };
           return run.has_share_group(is_latest) &&
                  any_admin_does(run.scenario(), AdminAction::recreate_topic);
         },
     .source = "GroupMetadataManager",
     .shown_by = nightly},
    {.id = "share-failover",
     .subject = "failover of share groups",
     .text = "our group coordinator has the state of share groups, a leader retries a failed write "
             "of it, and a deposed leader stops delivering. Kafka has a share coordinator with a "
             "topic of its own, rolls the acknowledgement back, and may deliver a record again",
     .in_kafka_3 = absent,
     .when = "it has a share group, and a server's fault or a move of replicas",
     .can_meet = has_share_failover,
     .source = "SharePartition, ShareCoordinatorShard"},
    {.id = "share-resets",
     .subject = "resets of share groups",
     .text = "each reset of our share groups fences the acknowledgements of earlier deliveries. "
             "After two resets, Kafka can accept one that undoes the second",
     .in_kafka_3 = absent,
     .when = "a share group has rewind_every",
     .can_meet =
         [](const Exposure& run) {
           return run.has_share_group(
               [](const ShareGroup& group) { return group.rewind_every.has_value(); });
         },
     .source = "ShareCoordinatorShard",
     .shown_by = differential},
    {.id = "share-deletion",
     .subject = "share groups after a deletion of records",
     .text =
         "after a deletion, our share groups go on at the log's start. Kafka counts the deleted "
         "records as lag until the next fetch, and may deliver some of them",
     .in_kafka_3 = absent,
     .when = "it has a share group, and retention or delete_records",
     .can_meet =
         [](const Exposure& run) {
           return has_shares(run) && (run.deletes_by_retention() ||
                                      any_admin_does(run.scenario(), AdminAction::delete_records));
         },
     .source = "SharePartition, ShareFetchUtils",
     .shown_by = differential},
    {.id = "share-redelivery",
     .subject = "the order of share redeliveries",
     .text = "our leader delivers a released record of a share group again at once. Kafka skips it "
             "until the release is stored, and delivers later records first",
     .in_kafka_3 = absent,
     .when = "the members of a share group release records",
     .can_meet =
         [](const Exposure& run) {
           return run.has_share_group([](const ShareGroup& group) {
             return group.release.numerator > 0 || group.poison.numerator > 0;
           });
         },
     .source = "SharePartition",
     .shown_by = nightly},
    {.id = "share-close",
     .subject = "locks of a share consumer that leaves",
     .text =
         "when a share session ends, our leader releases all its records. Kafka leaves those of "
         "partitions that the member has given up locked until their time is over",
     .in_kafka_3 = absent,
     .when = "a share group has several members, which leave or meet faults",
     .can_meet =
         [](const Exposure& run) {
           return run.has_share_group([&](const ShareGroup& group) {
             return group.count > 1 && (group.stay || group.rewind_every || run.is_disturbed());
           });
         },
     .source = "SharePartitionManager",
     .shown_by = differential},
    {.id = "share-first-assignment",
     .subject = "the first assignment of a share group",
     .text = "our share groups get a new partition with the first heartbeat. Kafka's get it with a "
             "later one, by default after 5 s, so `latest` starts later there",
     .in_kafka_3 = absent,
     .when = "it has a share group",
     .can_meet = has_shares,
     .source = "GroupMetadataManager",
     .shown_by = nightly},

    // --- named: the controller ---
    {.id = "wiped-voter",
     .subject = "a voter that lost its disk",
     .text = "our voter that has lost its disk votes again only when an operator adds it. In a "
             "static quorum of Kafka it votes at once, and committed metadata can be lost",
     .when = "a wipe can hit a voter of a cluster",
     .can_meet =
         [](const Exposure& run) {
           return is_cluster(run.scenario()) && run.has_fault([](const Fault& fault) {
             return fault.kind == FaultKind::wipe && fault.hits_voter;
           });
         },
     .source = "VoterSet"},
    {.id = "operator-mistakes",
     .subject = "an operator's mistakes with directories",
     .text = "our servers refuse a directory that is restored, copied or from another history of "
             "the metadata. Kafka checks only the ids of the cluster, the node and the topic",
     .when = "it has a fault of an operator, such as restore_backup",
     .can_meet =
         [](const Exposure& run) {
           return run.has_fault([](const Fault& fault) { return is_of_operator(fault.kind); });
         },
     .source = "MetaPropertiesEnsemble, LogManager"},
    {.id = "synced-restart",
     .subject = "elections after a crash with synced logs",
     .text = "our replica stays eligible after a crash if it syncs each record. Kafka takes it out "
             "of the eligible replicas after each crash, and may wait for another replica",
     .in_kafka_3 = absent,
     .when = "a cluster has flush.messages=1, and a server is killed or loses power",
     .can_meet =
         [](const Exposure& run) {
           return has_replicas(run) &&
                  run.states_at_most({"flush.messages", "log.flush.interval.messages"}, 1) &&
                  run.hits_server_with({FaultKind::kill, FaultKind::power_loss});
         },
     .source = "ReplicationControlManager"},
    {.id = "paused-controller",
     .subject = "a pause of the only controller",
     .text = "after a pause, our controller gives each broker a new session. Kafka's may fence all "
             "brokers whose heartbeats it has missed",
     .when = "the only voter can be paused for a whole session of the brokers",
     .can_meet =
         [](const Exposure& run) {
           const Duration silence = server_time(run, "broker.session.timeout.ms") -
                                    server_time(run, "broker.heartbeat.interval.ms");
           return may_have_one_voter(run) && run.has_fault([&](const Fault& fault) {
             return fault.kind == FaultKind::pause && fault.hits_voter && fault.lasts >= silence;
           });
         },
     .source = "BrokerHeartbeatTracker"},
    {.id = "unclean-switch",
     .subject = "turning unclean elections on",
     .text = "our controller elects at once when unclean elections are turned on. Kafka's looks "
             "for such partitions every five minutes",
     .when = "an action sets unclean.leader.election.enable, and a server has a fault",
     .can_meet =
         [](const Exposure& run) {
           const auto sets_it = [](const TimedAction& action) {
             return action.config.contains("unclean.leader.election.enable");
           };
           return run.has_disturbed_servers() && std::ranges::any_of(run.spec().actions, sets_it);
         },
     .source = "QuorumController"},
    {.id = "end-of-move",
     .subject = "the end of a move of replicas",
     .text = "our move ends when the added replicas are in sync, and enough that stay. Kafka 4 can "
             "end it below min.insync.replicas, and Kafka 3 waits for all that stay",
     .when = "replicas are moved, and a server has a fault",
     .can_meet =
         [](const Exposure& run) { return run.moves_replicas() && run.has_disturbed_servers(); },
     .source = "PartitionReassignmentReplicas"},
    {.id = "throttles",
     .subject = "throttled replication",
     .text = "here replicas that are in sync use none of a throttled rate, and a broker's rate "
             "holds for all other replicas. Kafka counts all listed replicas, and only those",
     .when = "it sets a throttled rate",
     .can_meet =
         [](const Exposure& run) {
           return run.states(
               {"leader.replication.throttled.rate", "follower.replication.throttled.rate"});
         },
     .source = "ReplicaManager, ReplicaFetcherThread"},

    // --- named: transactions and groups ---
    {.id = "transaction-failover",
     .subject = "failover of transactions",
     .text = "our transaction coordinator confirms that it leads, knows a repeated request after a "
             "failover, and its late marker ends no later transaction. With Kafka's, a producer "
             "can be fenced, and under version 1 a late marker can end the next transaction",
     .when = "it has transactions, and a server's fault or a move of replicas",
     .can_meet = [](const Exposure& run) { return run.has_transactions() && run.has_failover(); },
     .source = "TransactionLog, ProducerAppendInfo"},
    {.id = "transaction-timing",
     .subject = "the timing of transactions",
     .text = "our broker aborts a transaction at its timeout, and begins the next one as soon as "
             "the markers are written. Kafka aborts up to 10 s later, and pauses 20 ms or more "
             "while markers are written",
     .when = "it has transactions",
     .can_meet = [](const Exposure& run) { return run.has_transactions(); },
     .source = "TransactionCoordinator, ReplicaManager",
     .shown_by = nightly},
    {.id = "id-expiry",
     .subject = "the expiry of producers",
     .text =
         "our broker forgets a transactional id on time, and a producer id at its next check of "
         "retention. Kafka looks for the first once an hour, and for the second every ten "
         "minutes",
     .when = "producer ids or transactional ids can expire during the run",
     .can_meet =
         [](const Exposure& run) {
           return run.longest_run() >= 24h || run.states_at_most({"producer.id.expiration.ms",
                                                                  "transactional.id.expiration.ms"},
                                                                 run.longest_run() / 1ms);
         },
     .source = "TransactionStateManagerConfig, TransactionLogConfig",
     .shown_by = nightly},
    {.id = "static-members",
     .subject = "static members that return",
     .text =
         "our classic group rebalances if a static member returns with other topics, and always "
         "stores its new id. Kafka's keeps the old assignment, and its next coordinator may "
         "fence the member",
     .when = "a classic group has static members that leave or meet faults",
     .can_meet =
         [](const Exposure& run) {
           return run.has_group([&](const Members& group) {
             return group.is_static && uses_classic(group) && (group.stay || run.is_disturbed());
           });
         },
     .source = "GroupMetadataManager",
     .shown_by = nightly},
    {.id = "broker-assignment",
     .subject = "assignments under KIP-848",
     .text =
         "under KIP-848 our coordinator assigns at once, with its own assignors, and repeats an "
         "assignment until the member reports it. Kafka's assigns at most once a second, and "
         "sends an assignment once",
     .in_kafka_3 = absent,
     .when = "a group or a pipeline uses the protocol \"consumer\"",
     .can_meet = [](const Exposure& run) { return run.has_group(uses_kip_848); },
     .source = "GroupMetadataManager, GroupCoordinatorConfig"},
    {.id = "protocol-change",
     .subject = "groups that change their protocol",
     .text =
         "our group refuses a classic member with an unknown id after a change to KIP-848, and "
         "its epochs go on from its generations. Kafka's admits that member, and an empty group "
         "counts from the start again",
     .in_kafka_3 = absent,
     .when = "a group or a pipeline uses both protocols",
     .can_meet =
         [](const Exposure& run) {
           return run.has_group(
               [](const Members& group) { return uses_kip_848(group) && uses_classic(group); });
         },
     .source = "GroupMetadataManager"},

    // --- named: settings and times ---
    {.id = "small-segments",
     .subject = "segments below 1 MiB",
     .text = "our broker accepts segments of 256 bytes. Kafka 4 refuses less than 1 MiB",
     .in_kafka_3 = absent,
     .when = "it sets smaller segments",
     .can_meet =
         [](const Exposure& run) {
           return run.states_at_most({"segment.bytes", "log.segment.bytes"},
                                     kafka_segment_bytes_min - 1);
         },
     .source = "LogConfig",
     .shown_by = nightly},
    {.id = "ignored-settings",
     .subject = "settings without effect",
     .text = "the scenario has a setting that Kafka applies, and that has no effect on our broker. "
             "The reference of the settings lists them",
     .when = "it states such a setting",
     .can_meet = [](const Exposure& run) { return run.states_ignored_key(); },
     .source = "KafkaConfig, LogConfig"},
    {.id = "own-limits",
     .subject = "limits that Kafka lacks",
     .text = "our broker limits its partitions, producers and memory, and refuses what exceeds a "
             "limit. Kafka has none of these settings",
     .when = "it states one of these limits",
     .can_meet =
         [](const Exposure& run) {
           return run.states({"max.partitions", "max.partitions.per.broker",
                              "max.segments.per.broker", "max.producers.per.partition",
                              "max.producers.per.broker", "max.request.elements",
                              "max.config.value.bytes", "max.acls", "group.coordinator.max.bytes",
                              "transaction.coordinator.max.bytes", "share.leader.max.bytes"});
         },
     .source = "KafkaConfig",
     .shown_by = conformance},
    {.id = "certificates",
     .subject = "changed certificates",
     .text =
         "our broker takes a changed key store by itself. Kafka takes it only at a request that "
         "sets it",
     .when = "an admin has the action change_access",
     .can_meet =
         [](const Exposure& run) {
           return any_admin_does(run.scenario(), AdminAction::change_access);
         },
     .source = "DynamicBrokerConfig"},
    {.id = "times",
     .subject = "exact times",
     .text =
         "simulated code takes no time, and the quorum has its own protocol. Kafka needs time to "
         "compute, and looks for ended sessions only every 1.1 s, so it is slightly slower",
     .when = "it sets a bound on a latency or an outage",
     .can_meet =
         [](const Exposure& run) {
           return run.spec().liveness.ownership.has_value() ||
                  run.scenario().system->hunting().promises_timing(run.scenario());
         },
     .source = "QuorumController",
     .shown_by = fidelity},

    // --- harmless ---
    {.id = "odd-requests",
     .subject = "malformed and unusual requests",
     .text = "the two brokers accept different malformed batches and requests, refuse some with "
             "other error codes, and differ in what one principal may do with another's session",
     .in_kafka_3 = harmless,
     .in_kafka_4 = harmless,
     .when = "only conformance tests send these requests, and those do not run under a profile",
     .source = "LogValidator, KafkaApis",
     .shown_by = differential},
    {.id = "descriptions",
     .subject = "descriptions for tools",
     .text = "features, settings, first epochs, and the start offset and lag of a share group are "
             "described with other values",
     .in_kafka_3 = harmless,
     .in_kafka_4 = harmless,
     .when = "the checkers accept the values of both",
     .source = "KafkaApis, GroupCoordinatorService",
     .shown_by = differential},
    {.id = "default-replicas",
     .subject = "default numbers of replicas and partitions",
     .text = "here a topic has up to three replicas by default, and a simulated internal topic has "
             "two partitions. Kafka's defaults are one replica, and 50 partitions of three",
     .in_kafka_3 = harmless,
     .in_kafka_4 = harmless,
     .when = "they are a part of the scenario, which can state Kafka's values",
     .source = "ReplicationConfigs, GroupCoordinatorConfig"},
    {.id = "timeout-bounds",
     .subject = "bounds on the timeouts of groups",
     .text = "our broker accepts shorter sessions and heartbeats than Kafka's default bounds do",
     .in_kafka_3 = absent,
     .in_kafka_4 = harmless,
     .when = "Kafka's bounds can be lowered, and the row \"shortened\" names the timeouts",
     .source = "GroupCoordinatorConfig",
     .shown_by = differential},
    {.id = "missing-features",
     .subject = "missing features",
     .text = "our broker has no streams groups, tiered storage, Kerberos, delegation tokens, "
             "two-phase commit, JMX, client metrics, Java plug-ins or moves between directories",
     .in_kafka_3 = harmless,
     .in_kafka_4 = harmless,
     .when = "no workload uses them, and a scenario that turns one on is refused",
     .source = "ApiKeys, KafkaConfig"},
};

}  // namespace
}  // namespace difference_table

std::span<const KafkaDifference> kafka_differences() { return difference_table::rows; }

}  // namespace faultline::harness
