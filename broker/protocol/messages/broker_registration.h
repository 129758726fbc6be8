// At startup, a broker sends BrokerRegistration to the controller with its id, listeners and
// directories. It receives a broker epoch, which distinguishes its requests from those of earlier
// incarnations (KIP-631). Version 3 adds the epoch of the last clean shutdown (KIP-966). Version 4
// can also list features with a minimum level of 0.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct BrokerRegistrationRequest {
  static constexpr ApiKey api_key = ApiKey::broker_registration;

  struct Listener {
    std::string name;
    std::string host;
    std::uint16_t port = 0;
    std::int16_t security_protocol = 0;

    bool operator==(const Listener&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name), field("host", &Self::host),
                        field("port", &Self::port),
                        field("security_protocol", &Self::security_protocol));
    }
  };

  struct Feature {
    std::string name;
    std::int16_t min_supported_version = 0;
    std::int16_t max_supported_version = 0;

    bool operator==(const Feature&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name),
                        field("min_supported_version", &Self::min_supported_version),
                        field("max_supported_version", &Self::max_supported_version));
    }
  };

  /// A log that may have lost acknowledged records. This is a Faultline extension (see
  /// docs/internals/formats/wire.md).
  struct DamagedLog {
    Uuid topic_id;
    std::int32_t partition = 0;

    bool operator==(const DamagedLog&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partition", &Self::partition));
    }
  };

  std::int32_t broker_id = 0;
  std::string cluster_id;
  Uuid incarnation_id;  // The id of the process, which begins with the process's start time.
  std::vector<Listener> listeners;
  std::vector<Feature> features;
  std::optional<std::string> rack;
  bool is_migrating_zk_broker = false;
  std::vector<Uuid> log_dirs;
  /// Proves a clean shutdown by giving the epoch of the incarnation that shut down.
  std::int64_t previous_broker_epoch = -1;
  std::vector<DamagedLog> damaged;
  /// The logs that recovery truncated because they appeared to end in an interrupted write.
  std::vector<DamagedLog> torn;
  bool all_torn = false;  // True if the broker cannot prove that any of its logs is complete.

  bool operator==(const BrokerRegistrationRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("broker_id", &Self::broker_id), field("cluster_id", &Self::cluster_id),
                      field("incarnation_id", &Self::incarnation_id),
                      field("listeners", &Self::listeners), field("features", &Self::features),
                      field("rack", &Self::rack),
                      field("is_migrating_zk_broker", &Self::is_migrating_zk_broker, since(1)),
                      field("log_dirs", &Self::log_dirs, since(2)),
                      field("previous_broker_epoch", &Self::previous_broker_epoch, since(3)),
                      field("damaged", &Self::damaged, tagged(own_tags, 0)),
                      field("torn", &Self::torn, tagged(own_tags + 1, 0)),
                      field("all_torn", &Self::all_torn, tagged(own_tags + 2, 0)));
  }
};

struct BrokerRegistrationResponse {
  static constexpr ApiKey api_key = ApiKey::broker_registration;

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::int64_t broker_epoch = -1;

  bool operator==(const BrokerRegistrationResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("error_code", &Self::error_code),
                      field("broker_epoch", &Self::broker_epoch));
  }
};

}  // namespace faultline::protocol
