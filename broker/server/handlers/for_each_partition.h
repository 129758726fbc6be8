// for_each_partition: the shared loop of the handlers that make one query for each requested
// partition.
#pragma once

#include "broker/server/handlers/long_work.h"
#include "runtime/sync.h"

namespace faultline {
namespace for_each_partition_detail {

// The topic name and the partition index have different field names in different APIs. These
// accessors accept either spelling.
template <class Named>
auto& name_of(Named& topic) {
  if constexpr (requires { topic.name; }) {
    return topic.name;
  } else {
    return topic.topic;
  }
}

template <class Numbered>
auto& index_of(Numbered& partition) {
  if constexpr (requires { partition.partition_index; }) {
    return partition.partition_index;
  } else {
    return partition.partition;
  }
}

}  // namespace for_each_partition_detail

/// Builds a response with an entry for every partition, in request order. Each entry starts as
/// `blank`. `ask(topic_name, wanted)` returns an Outcome. On success, `fill(result, value)` puts
/// the value into the entry. An error only sets the entry's error code.
template <class Response, class Request, class Ask, class Fill>
Response for_each_partition(LongWork work, const Request& request, Ask ask, Fill fill,
                            const typename Response::Topic::Partition& blank = {}) {
  using for_each_partition_detail::index_of;
  using for_each_partition_detail::name_of;
  Response response;
  for (const typename Request::Topic& topic : request.topics) {
    typename Response::Topic& responses = response.topics.emplace_back();
    name_of(responses) = name_of(topic);
    for (const typename Request::Topic::Partition& wanted : topic.partitions) {
      typename Response::Topic::Partition& result = responses.partitions.emplace_back(blank);
      maybe_yield();
      index_of(result) = index_of(wanted);
      if (const Outcome<> still = work.check_wanted(); !still) {
        result.error_code = still.error().code;
      } else if (const auto found = ask(name_of(topic), wanted)) {
        fill(result, *found);
      } else {
        result.error_code = found.error().code;
      }
    }
  }
  return response;
}

}  // namespace faultline
