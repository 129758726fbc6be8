// Lists the objects that the Kafka system's monitors and workloads examine, and the rules that
// apply to them (checkers/examined.h). Each object is counted where it is checked, so a topic or
// run that a monitor skips is not counted.
#pragma once

#include <array>

#include "checkers/examined.h"
#include "checkers/rules.h"

namespace faultline::harness::rule_sets {

using namespace checkers::anomaly;

inline constexpr checkers::RuleSet views{"states of partitions in the metadata",
                                         {isr_outside_replicas, fenced_in_isr, leader_outside_isr}};
inline constexpr checkers::RuleSet view_steps{"successive states of partitions in the metadata",
                                              {leader_epoch_went_back, leader_without_epoch}};
inline constexpr checkers::RuleSet brokers{"snapshots of registered brokers",
                                           {broker_epoch_reused}};
inline constexpr checkers::RuleSet unfenced_brokers{"snapshots of unfenced brokers",
                                                    {unfenced_too_early}};
inline constexpr checkers::RuleSet leaders{"snapshots of partition leaders",
                                           {two_leaders_in_epoch}};
inline constexpr checkers::RuleSet roles{"replicas compared with the metadata",
                                         {metadata_not_carried_out}};
inline constexpr checkers::RuleSet quorum_nodes{"snapshots of quorum nodes", {two_leaders_in_term}};
inline constexpr checkers::RuleSet quorum_steps{
    "successive snapshots of quorum nodes",
    {term_went_back, commit_index_went_back, committed_changed}};
inline constexpr checkers::RuleSet quorum_logs{
    "comparisons of the quorum's logs",
    {logs_do_not_match, committed_differs, leader_lacks_committed}};
inline constexpr checkers::RuleSet images{"metadata images checked and restored",
                                          {metadata_at_odds, metadata_not_restored}};
inline constexpr checkers::RuleSet image_copies{"metadata images compared between servers",
                                                {metadata_differ}};
inline constexpr checkers::RuleSet partition_decisions{
    "the controller's changes of partitions",
    {partition_epoch_reused, led_twice, elected_unheard, admitted_unheard}};
inline constexpr checkers::RuleSet registrations{"registrations of brokers",
                                                 {broker_epoch_went_back, incarnation_kept}};
inline constexpr checkers::RuleSet damaged_logs{"damaged logs of brokers that registered",
                                                {damage_kept_standing}};
inline constexpr checkers::RuleSet beliefs{
    "leaders' partition states compared with the controller's", {leader_misinformed}};
inline constexpr checkers::RuleSet producer_ids{"blocks of producer ids", {producer_ids_reused}};
inline constexpr checkers::RuleSet replica_sets{
    "snapshots of all replicas of a partition",
    {committed_beyond_durable, leader_without_its_epoch, member_lacks_committed,
     member_keeps_deleted, epochs_differ, joined_too_early}};
inline constexpr checkers::RuleSet replica_producers{"comparisons of the replicas' producer states",
                                                     {producers_differ}};
inline constexpr checkers::RuleSet watermarks{"high watermarks compared with the size of the ISR",
                                              {committed_below_minimum}};
inline constexpr checkers::RuleSet recovered_partitions{
    "partitions compared after a power loss of all servers",
    {committed_not_replicated, committed_not_durable, replicas_differ}};
inline constexpr checkers::RuleSet replicated_records{
    "acknowledged records looked up in recovered replicas", {acknowledged_not_committed}};
inline constexpr checkers::RuleSet recovered_records{
    "acknowledged records looked up in a single broker's recovered logs",
    {acknowledged_not_durable}};
inline constexpr checkers::RuleSet logs{"snapshots of logs", {bounds_out_of_order, log_at_odds}};
inline constexpr checkers::RuleSet log_steps{"successive snapshots of logs",
                                             {watermark_went_back, log_start_went_back}};
inline constexpr checkers::RuleSet batches{"batches read from recovered logs",
                                           {offsets_not_contiguous, epoch_went_back}};
inline constexpr checkers::RuleSet reread_logs{"logs that were read again after another restart",
                                               {batch_changed}};
inline constexpr checkers::RuleSet restarted_logs{"logs compared before and after a restart",
                                                  {durable_forgotten}};
inline constexpr checkers::RuleSet numbered_batches{"batches compared with the producer state",
                                                    {producers_at_odds}};
inline constexpr checkers::RuleSet refusals{"batches refused as out of order",
                                            {known_batch_refused}};
inline constexpr checkers::RuleSet retriable_refusals{
    "batches refused with an error that clients retry", {gap_after_refusal}};
inline constexpr checkers::RuleSet answers{"answers compared with what was committed",
                                           {answer_not_committed}};
inline constexpr checkers::RuleSet deletions{"decisions of retention", {retention_beyond_policy}};
inline constexpr checkers::RuleSet open_transactions{"snapshots of open transactions in partitions",
                                                     {hanging_transaction}};
inline constexpr checkers::RuleSet stable_transactions{
    "snapshots of transactions in a cluster without faults", {transaction_overdue}};
inline constexpr checkers::RuleSet coordinators{"coordinators compared with a replay of their logs",
                                                {coordinator_differs}};
inline constexpr checkers::RuleSet accepted_batches{"batches that leaders have appended",
                                                    {fenced_batch_appended}};
inline constexpr checkers::RuleSet rebuilt_logs{"logs compared with a model of their files",
                                                {derived_state_differs}};
inline constexpr checkers::RuleSet eligible_sets{"sets of eligible leaders", {stale_elr}};
inline constexpr checkers::RuleSet broker_sessions{
    "heartbeats and expiries at the controller",
    {stale_request_accepted, expired_early, expiry_overdue}};
inline constexpr checkers::RuleSet group_steps{
    "steps of group coordinators",
    {stale_request_accepted, expired_early, expiry_overdue, illegal_transition,
     partition_granted_twice}};
inline constexpr checkers::RuleSet transaction_steps{
    "steps of transaction coordinators",
    {stale_request_accepted, expired_early, expiry_overdue, illegal_transition}};
inline constexpr checkers::RuleSet share_locks{
    "decisions of the leaders of share-partitions",
    {share_illegal_step, share_lock_time, share_stale_epoch}};
inline constexpr checkers::RuleSet share_stores{"stored states of share groups",
                                                {share_stale_epoch, share_store_differs}};
inline constexpr checkers::RuleSet share_handovers{
    "share-partitions compared between leader and coordinator",
    {share_not_stored, share_store_differs, share_stale_epoch}};
inline constexpr checkers::RuleSet share_assignments{"assignments of share groups",
                                                     {share_illegal_step}};
inline constexpr checkers::RuleSet accesses{"users' attempts",
                                            {unauthorized_access, access_denied}};
inline constexpr checkers::RuleSet deleted_starts{"final reads of partitions with deleted records",
                                                  {deleted_record_returned}};
inline constexpr checkers::RuleSet log_starts{"log starts of final reads", {deleted_unasked}};
inline constexpr checkers::RuleSet time_lookups{"lookups of offsets by time", {wrong_time_lookup}};
inline constexpr checkers::RuleSet epoch_ends{"lookups of the ends of leader epochs",
                                              {wrong_epoch_end}};
inline constexpr checkers::RuleSet follower_reads{"records read from followers",
                                                  {wrong_follower_read}};
inline constexpr checkers::RuleSet settings{"settings that were read back", {wrong_setting}};
inline constexpr checkers::RuleSet settled_groups{"assignments of groups whose members change",
                                                  {wrong_assignment}};
inline constexpr checkers::RuleSet responses{"responses in conformance tests", {wrong_response}};
inline constexpr checkers::RuleSet waits{"waits in conformance tests", {never_happened}};
inline constexpr checkers::RuleSet disks{"disks searched for files that were to be removed",
                                         {never_happened}};
inline constexpr checkers::RuleSet properties{"samples of properties", {bound_exceeded}};
inline constexpr checkers::RuleSet healed_clusters{"healed clusters", {no_progress}};

inline constexpr std::array all{&views,
                                &view_steps,
                                &brokers,
                                &unfenced_brokers,
                                &leaders,
                                &roles,
                                &quorum_nodes,
                                &quorum_steps,
                                &quorum_logs,
                                &images,
                                &image_copies,
                                &partition_decisions,
                                &registrations,
                                &damaged_logs,
                                &beliefs,
                                &producer_ids,
                                &replica_sets,
                                &replica_producers,
                                &watermarks,
                                &recovered_partitions,
                                &replicated_records,
                                &recovered_records,
                                &logs,
                                &log_steps,
                                &batches,
                                &reread_logs,
                                &restarted_logs,
                                &numbered_batches,
                                &refusals,
                                &retriable_refusals,
                                &answers,
                                &deletions,
                                &open_transactions,
                                &stable_transactions,
                                &coordinators,
                                &accepted_batches,
                                &rebuilt_logs,
                                &eligible_sets,
                                &broker_sessions,
                                &group_steps,
                                &transaction_steps,
                                &share_locks,
                                &share_stores,
                                &share_handovers,
                                &share_assignments,
                                &accesses,
                                &deleted_starts,
                                &log_starts,
                                &time_lookups,
                                &epoch_ends,
                                &follower_reads,
                                &settings,
                                &settled_groups,
                                &properties,
                                &healed_clusters};

}  // namespace faultline::harness::rule_sets
