#include "harness/faults/words.h"

#include <fmt/format.h>

#include <algorithm>

namespace faultline::harness {
namespace {

// Kafka's codes and HTTP's statuses need no explanation. The errors of databases are in lower case.
std::string spoken_error(const std::string& error) {
  const bool is_own_name = error.front() >= 'a' && error.find('.') == std::string::npos;
  return is_own_name ? "the database error '" + spoken(error) + "'" : error;
}

std::string verb_of(const FaultSpec& fault) {
  const std::string peer = peer_text(fault.peer);
  const std::string request =
      fault.request.empty() ? "a request" : "its " + fault.request + " request";

  switch (fault.kind) {
    case FaultKind::power_loss: return "lost power";
    case FaultKind::kill: return "was killed";
    case FaultKind::stop: return "was stopped gracefully";
    case FaultKind::wipe: return "lost its disk";
    case FaultKind::rename_host: return "was moved to another address";
    case FaultKind::pause:
      return fault.release_when.empty() ? "was paused"
                                        : "was paused until a " + fault.release_when + ", at most";
    case FaultKind::slow_node: return fmt::format("ran {} times slower", fault.factor->low);
    case FaultKind::disk_full: return "had a full disk";
    case FaultKind::read_only: return "had a read-only disk";
    case FaultKind::slow_disk: return "had a disk slower by " + in_seconds(fault.latency->low);
    case FaultKind::disk_stall: return "had a stalled disk";
    case FaultKind::directory_failure: return "had a failed data directory";
    case FaultKind::directory_loss: return "lost a data directory";
    case FaultKind::bit_rot: return "had bits flipped on its disk";
    case FaultKind::lying_flush: return "had a disk that only pretended to sync";
    case FaultKind::partition:
      if (!fault.groups.empty()) return "the network was split into " + groups_text(fault.groups);
      return "was cut off from " + peer;
    case FaultKind::one_way_partition: return "got no packet through to " + peer;
    case FaultKind::split: return "the network was split in two";
    case FaultKind::bridge: return "was the only bridge between two halves of the network";
    case FaultKind::clog: return "had its traffic with " + peer + " held back";
    case FaultKind::swizzle: return "the links of one node after the other were clogged";
    case FaultKind::hold_request: return "had " + request + " held back";
    case FaultKind::hold_response: return "had the response to " + request + " held back";
    case FaultKind::packet_loss: return "lost packets to and from " + peer;
    case FaultKind::short_reads: return "exchanged bytes in small pieces with " + peer;
    case FaultKind::slow_reader: return "had tiny TCP windows with " + peer;
    case FaultKind::reset: return "had its connections with " + peer + " reset";
    case FaultKind::half_open: return "had its connections with " + peer + " silently dropped";
    case FaultKind::refuse: return "had connections with " + peer + " refused";
    case FaultKind::slow_network:
      return "had its traffic with " + peer + " delayed by " + in_seconds(fault.latency->low);
    case FaultKind::clock_step: return "had its wall clock moved by " + in_seconds(fault.by->low);
    case FaultKind::clock_drift:
      return fmt::format("had a clock that was off by {} ppm", fault.ppm->low);
    case FaultKind::clock_freeze: return "had a frozen clock";
    case FaultKind::late_thread:
      return fmt::format(
          "had {} late by up to {}",
          fault.thread.empty() ? "some threads" : "its threads '" + fault.thread + "'",
          in_seconds(fault.latency->low));
    case FaultKind::truncate:
      return "was killed, and lost up to " + counted(fault.count->low, "byte") +
             " at the end of a file";
    case FaultKind::command: return "had the action '" + fault.action + "' run beside it";
    case FaultKind::offline_command: return "was stopped for the action '" + fault.action + "'";
    case FaultKind::start_empty: return "was started on an empty directory";
    case FaultKind::reformat: return "was emptied and formatted again";
    case FaultKind::restore_backup: return "was backed up, and later restored from that backup";
    case FaultKind::copy_directory: return "got a copy of another server's directory";
    case FaultKind::found_anew:
      return "was cut off from a cluster that the others had created again";
    case FaultKind::force_recovery: return "was made the only voter by force";
    case FaultKind::lost_response: return "lost its connection before a response";
    case FaultKind::late_response:
      return "had a response delayed by " + in_seconds(fault.latency->low);
    case FaultKind::error_response:
      return "was given " +
             (fault.error.empty() ? "a retriable error" : spoken_error(fault.error)) +
             (fault.latency ? " with a delay of " + in_seconds(fault.latency->low) : "");
    case FaultKind::late_request:
      return "had a request delayed by " + in_seconds(fault.latency->low);
    case FaultKind::half_sent_request:
      return "had half of a request delayed by " + in_seconds(fault.latency->low);
    case FaultKind::throttle:
      return "was given throttle times of " + in_seconds(fault.latency->low);
    case FaultKind::no_leader:
      return "found a partition" + (fault.topic.empty() ? "" : " of " + fault.topic) +
             " without a leader";
    case FaultKind::missing_topic: return "found a topic missing from the metadata";
    case FaultKind::missing_partition: return "found a partition missing from the metadata";
    case FaultKind::unresolved_names: return "could not resolve the names of the servers";
    case FaultKind::lasting_error:
      return "was given " +
             (fault.error.empty() ? "a retriable error" : spoken_error(fault.error)) +
             " again and again" + (fault.form.empty() ? "" : " for one record");
    case FaultKind::refuse_record: return "had one record refused from now on";
    case FaultKind::bad_record:
      return "got a bad record" + (fault.form.empty() ? "" : " (" + fault.form + ")") +
             " in its next burst of input";
    case FaultKind::repeat_record: return "got a record twice in its next burst of input";
    case FaultKind::add_partition: return "had a partition added to its input";
    case FaultKind::add_instance: return "was joined by another instance";
    default: return "had a disk with " + spoken(info_of(fault.kind).name) + "s";
  }
}

}  // namespace

std::string spoken(std::string_view word) {
  std::string text(word);
  std::ranges::replace(text, '_', ' ');
  return text;
}

std::string in_seconds(Duration time) {
  if (time < Duration{}) return "-" + in_seconds(-time);
  const std::int64_t ms = std::chrono::round<std::chrono::milliseconds>(time).count();
  std::string text = fmt::format("{}.{:03}", ms / 1000, ms % 1000);
  text.resize(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text + " s";
}

std::string listed(const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (i > 0) text += i + 1 == names.size() ? " and " : ", ";
    text += names[i];
  }
  return text;
}

std::string peer_text(const std::string& peer) {
  if (peer.empty()) return "all other nodes";
  return peer == "servers" || peer == "brokers" ? "all other " + peer : peer;
}

std::string groups_text(const NodeGroups& groups) {
  std::vector<std::string> texts;
  for (const auto& [name, members] : groups.groups)
    texts.push_back(name + (name.empty() ? "[" : " [") + members + "]");
  return texts.empty() ? "all nodes" : listed(texts);
}

std::string suffered(const FaultSpec& fault, Duration left, std::string_view period) {
  std::string text = verb_of(fault);
  if (fault.lasts && fault.lasts->low != until_healed)
    text += fault.lasts->low > left
                ? fmt::format(" for the last {} of {}", in_seconds(left), period)
                : " for " + in_seconds(fault.lasts->low);
  if (fault.request.empty() || holds_message(fault.kind)) return text;
  return fmt::format("{} ({} '{}')", text, fault.when.substr(0, fault.when.find(' ')),
                     fault.request);
}

}  // namespace faultline::harness
