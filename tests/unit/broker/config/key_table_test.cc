// Tests that each way to a broker's settings reads the one table of keys, and that no error quotes
// a secret. tests/interop/keys compares the table with Apache Kafka's own list.
#include <fmt/format.h>

#include <set>

#include "broker/config/internal_topics.h"
#include "broker/config/kafka_keys.h"
#include "broker/config/share_state.h"
#include "broker/config/startup/jaas_file.h"
#include "broker/config/startup/read_settings.h"
#include "broker/config/stored_keys.h"
#include "broker/config/unapplied_keys.h"
#include "broker/metadata/topic_name.h"
#include "catch2.h"

using namespace faultline;
using Catch::Matchers::ContainsSubstring;

namespace {

using VariableTexts = std::map<std::string, std::string, std::less<>>;

Result<BrokerConfig> started_with(const std::string& file, const VariableTexts& variables = {},
                                  bool in_container = false) {
  startup::Sources sources;
  sources.file = TRY(startup::settings_in_file("file", file));
  sources.in_container = in_container;
  sources.machine.variables = variables;
  sources.machine.read_file = [](const std::string&) -> Result<std::string> {
    return Error(Errc::not_found);
  };
  BrokerConfig config = TRY(startup::read_settings(sources));
  TRY(config.validate());
  return config;
}

Result<BrokerConfig> started_with_variable(std::string_view key, const std::string& value) {
  const std::string name = "KAFKA_" + in_capitals(startup::replaced(std::string(key), ".", "_"));
  return started_with("", {{name, value}}, true);
}

}  // namespace

TEST_CASE("keys: no key is in two rows") {
  std::set<std::string_view> seen;
  for (const std::string_view key : all_broker_keys()) {
    INFO(key);
    CHECK(seen.insert(key).second);
    CHECK(is_known_key(key));
  }
}

TEST_CASE("keys: a file, a variable and a request refuse the same keys, without their values") {
  for (const ForeignKeys& row : unapplied_broker_keys()) {
    for (const std::string_view name : list_items(row.keys)) {
      if (name == "zookeeper.connect") continue;  // A container applies it.
      for (const std::string_view prefix : {"", "listener.name.a.", "listener.name.a.plain."}) {
        const std::string key = std::string(prefix) + std::string(name);
        INFO(key);
        if (row.effect == KeyEffect::harmless) {
          CHECK(started_with(key + "=4711").has_value());
          CHECK(check_stored_key("1", key, "4711").has_value() == row.is_dynamic);
          continue;
        }
        for (const Error& error :
             {started_with(key + "=4711").error(), started_with_variable(key, "4711").error(),
              check_stored_key("1", key, "4711").error()})
          CHECK_THAT(error.detail, ContainsSubstring(key) && !ContainsSubstring("4711"));
        CHECK(started_with(key + "=").has_value());
      }
    }
  }
}

TEST_CASE("keys: a request sets a key of TLS or SASL only if it is a store of one listener") {
  for (const auto& key : security_settings_table().keys()) {
    const std::string name(key.name);
    INFO(name);
    const bool is_store = name.starts_with("ssl.key") || name.starts_with("ssl.truststore");
    CHECK(check_stored_key("1", "listener.name.a." + name, "1").has_value() == is_store);
    CHECK(check_stored_key("", "listener.name.a." + name, "1").has_error());
    CHECK(check_stored_key("1", name, "1").has_error());
  }
}

TEST_CASE("keys: a store can be changed only for a listener of this broker that has TLS") {
  const BrokerConfig config = *started_with("listeners=SSL://a:1,PLAINTEXT://a:2");
  CHECK(check_listener_of_store(config, "listener.name.ssl.ssl.truststore.location"));
  for (const std::string listener : {"SSL", "plaintext", "other"}) {
    const std::string key = "listener.name." + listener + ".ssl.truststore.location";
    CHECK_FALSE(check_listener_of_store(config, key));
    CHECK(is_stored_in_vain(config, "1", key, "a"));
  }
}

TEST_CASE("keys: a protection that no listener would get is refused") {
  for (const std::string line : {"listener.name.sasl-ssl.ssl.client.auth=required",
                                 "listener.name.sasl_ssl.plain.ssl.client.auth=required",
                                 "listener.name.sasl_ssl.max.connections=5",
                                 "sasl.jaas.config=com.example.Ldap required user_a=b;"}) {
    INFO(line);
    CHECK_THAT(started_with("listeners=SASL_SSL://a:1\n" + line).error().detail,
               ContainsSubstring(line.substr(0, line.find('='))));
  }
  CHECK(started_with("listeners=SASL_SSL://a:1\nlistener.name.controller.ssl.client.auth=none"));
}

TEST_CASE("keys: certificates cannot be required of a listener without TLS") {
  for (const std::string prefix :
       {"", "listener.name.typo.", "listener.name.plaintext.", "listener.name.controller."}) {
    const std::string key = prefix + "ssl.client.auth";
    INFO(key);
    CHECK_THAT(started_with("listeners=PLAINTEXT://a:1\n" + key + "=required").error().detail,
               ContainsSubstring(key + ": ") && ContainsSubstring("TLS"));
  }
  CHECK(started_with("listeners=PLAINTEXT://a:1,SSL://a:2\nssl.client.auth=required"));
  CHECK(started_with("listeners=SSL://a:1\nlistener.name.ssl.ssl.client.auth=required"));
}

TEST_CASE("keys: a container ignores an unknown variable, but not a misspelt protection") {
  for (const char* key : {"ssl.client.auht", "authoriser.class.name", "min.insync.replica",
                          "listener.name.a.b.ssl.client.auth", "principal.builder.clas"}) {
    INFO(key);
    CHECK(started_with_variable(key, "required").has_error());
  }
  for (const char* key : {"security.protocol", "sasl.mechanism", "confluent.license"})
    CHECK(started_with_variable(key, "a")->warnings.size() == 1);
}

TEST_CASE("keys: what is asked for the state of share groups holds for __consumer_offsets") {
  const std::string cluster =
      "controller.quorum.voters=1@a:1,2@b:1\ncontroller.listeners=a:1\n"
      "share.coordinator.state.topic.replication.factor=3\n";
  CHECK(started_with(cluster));
  CHECK_THAT(started_with(cluster + "offsets.topic.replication.factor=2").error().detail,
             ContainsSubstring("higher than offsets.topic.replication.factor"));

  const auto minimum = [](const std::string& file) {
    for (const auto& [name, value] :
         internal_topic(*started_with(file), metadata::offsets_topic).configs) {
      if (name == "min.insync.replicas") return value.value_or("");
    }
    return std::string("inherited");
  };
  CHECK(minimum("share.coordinator.state.topic.min.isr=2") == "2");
  CHECK(minimum("share.coordinator.state.topic.min.isr=1\nmin.insync.replicas=2") == "inherited");
}

TEST_CASE("keys: share groups are not served while an older __consumer_offsets is less durable") {
  const auto error = [](const std::string& setting, const char* minimum) {
    const std::string name(metadata::offsets_topic);
    metadata::ClusterImage image;
    metadata::PartitionRecord partition;
    partition.topic_id = Uuid::of(1, 2);
    partition.replicas = {1, 2};
    REQUIRE(image.apply(metadata::TopicRecord{partition.topic_id, name}));
    REQUIRE(image.apply(partition));
    REQUIRE(image.apply(metadata::ConfigRecord{metadata::ConfigScope::topic, name,
                                               "min.insync.replicas", minimum}));
    const BrokerConfig config = *started_with(
        "controller.quorum.voters=1@a:1,2@b:1\ncontroller.listeners=a:1\nshare.coordinator.state."
        "topic." +
        setting);
    const Outcome<> checked = check_share_state_topic(config, image);
    return checked ? protocol::ErrorCode::none : checked.error().code;
  };
  CHECK(error("replication.factor=2", "1") == protocol::ErrorCode::none);
  CHECK(error("replication.factor=3", "1") == protocol::ErrorCode::coordinator_not_available);
  CHECK(error("min.isr=2", "1") == protocol::ErrorCode::invalid_request);
  CHECK(error("min.isr=2", "2") == protocol::ErrorCode::none);
}

TEST_CASE("keys: a JAAS file is refused if a broker's section has a foreign login module") {
  const std::string own = " { com.example.Own required; };";
  CHECK(startup::plain_entries_in("Client" + own));
  CHECK_FALSE(startup::plain_entries_in("KafkaServer" + own));
  CHECK_FALSE(startup::plain_entries_in("outside.KafkaServer" + own));
}

TEST_CASE("keys: a variable may be for a listener that only other nodes have") {
  const VariableTexts variables{{"KAFKA_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH", "required"}};
  CHECK(started_with("listener.security.protocol.map=SASL_SSL:SASL_SSL", variables, true));
}

TEST_CASE("keys: the interval of Kafka's flush scheduler is the default of flush.ms") {
  const std::string scheduler = "log.flush.scheduler.interval.ms=5\n";
  CHECK(started_with(scheduler)->topic_defaults.flush_ms == 5);
  CHECK(started_with("log.flush.interval.ms=9\n" + scheduler)->topic_defaults.flush_ms == 9);
}

TEST_CASE("keys: a file's values may be spelt as those of a request or a variable") {
  for (const bool in_container : {false, true}) {
    const BrokerConfig config = *started_with(
        "delete.topic.enable=False\\t\nnum.partitions=\\ +3\nssl.client.auth=REQUESTED\n"
        "process.roles=broker, controller\ngroup.consumer.migration.policy=Upgrade\n"
        "broker.rack=TRUE\nssl.key.password=+1\nunclean.leader.election.enable=TRUE",
        {}, in_container);
    CHECK_FALSE(config.delete_topic_enable);
    CHECK(config.topic_defaults.unclean_leader_election_enable);
    CHECK(config.num_partitions == 3);
    CHECK(config.group_consumer_migration_policy == "upgrade");
    CHECK(config.rack == "TRUE");
    const SecuritySettings security = security_settings_of(config.security, "any");
    CHECK(security.ssl_client_auth == "requested");
    CHECK(security.ssl_key_password.reveal() == "+1");
  }
  CHECK(normal_value(metadata::ConfigScope::broker, "listener.name.a.ssl.key.password", "TRUE") ==
        "TRUE");
}

TEST_CASE("keys: no error quotes a secret, a provided value or the rest of a PEM text") {
  const std::string provider =
      "config.providers=e\n"
      "config.providers.e.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n";
  for (const std::string_view key : all_broker_keys()) {
    for (const char* value : {"4711x", "4711X://a:1", "1@4711x", "-47114711"}) {
      INFO(key << " " << value);
      const std::string file = fmt::format("{}{}=${{e:A}}", provider, key);
      CHECK_THAT(started_with(file, {{"A", value}}).error().detail, !ContainsSubstring("4711"));
    }
  }
  for (const char* line : {"ssl.key.pasword=4711", "sasl.jaas.config=4711.x", "MIGHAgEA4711Aa=="})
    CHECK_THAT(started_with(line).error().detail,
               ContainsSubstring("file:1") && !ContainsSubstring("4711"));

  CHECK_THAT(started_with(provider + "broker.rack=${e:A}\nmetrics.listener=wrong", {{"A", "a"}})
                 .error()
                 .detail,
             ContainsSubstring("metrics.listener: "));
}
