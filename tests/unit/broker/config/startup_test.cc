// Tests how a file, variables and mounted files become a configuration.
#include "broker/config/listeners.h"
#include "broker/config/startup/read_settings.h"
#include "catch2.h"

using namespace faultline;
using Catch::Matchers::ContainsSubstring;

namespace {

struct Start {
  using Texts = std::map<std::string, std::string, std::less<>>;

  Result<BrokerConfig> read(const Texts& variables, const std::string& file = "") const {
    startup::Sources sources;
    sources.file = TRY(startup::settings_in_file("file", file));
    sources.in_container = in_container;
    sources.host_name = "box";
    sources.machine.variables = variables;
    sources.machine.read_file = [this](const std::string& path) -> Result<std::string> {
      if (!files.contains(path)) return Error(Errc::not_found, "cannot read " + path);
      return files.at(path);
    };
    BrokerConfig config = TRY(startup::read_settings(sources));
    TRY(config.validate());
    return config;
  }

  std::string addresses(const Texts& variables) const {
    const ListenerConfig last = client_listeners(*read(variables))->back();
    return to_string(last.bound) + " as " + to_string(last.advertised);
  }

  bool in_container = true;
  Texts files;
  const std::string providers =
      "config.providers=e,f,d\n"
      "config.providers.e.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n"
      "config.providers.f.class=org.apache.kafka.common.config.provider.FileConfigProvider\n"
      "config.providers.d.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider\n";
};

}  // namespace

TEST_CASE_METHOD(Start, "startup: variables override the file, but only in a container") {
  const Texts variables{{"KAFKA_NUM_PARTITIONS", " 4\n"},
                        {"KAFKA_CFG_BROKER_ID", "9"},
                        {"KAFKA_BROKER_RACK", ""},
                        {"KAFKA_LOG_RETENTION_HOURS", "1"}};
  const std::string file = "num.partitions=2\nnode.id=3\nbroker.rack=east\nlog.retention.ms=5";
  const BrokerConfig config = *read(variables, file);
  CHECK(config.num_partitions == 4);
  CHECK(config.node_id == 9);
  CHECK(config.rack == "east");
  CHECK(config.topic_defaults.retention_ms == 5);
  for (const char* name : {"CLUSTER_ID", "KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID"})
    CHECK(read({{name, "one"}})->cluster_id == "one");
  in_container = false;
  CHECK(read(variables, file)->num_partitions == 2);
}

TEST_CASE_METHOD(Start, "startup: a variable overrides log.dir, and log.dirs wins over both") {
  CHECK_THAT(read({}, "log.dirs=/a\nlog.dir=/b").error().detail, ContainsSubstring("file:2"));
  CHECK(read({}, "log.dir=/b\nlog.dirs=/a")->log_dirs == "/a");
  CHECK(read({{"KAFKA_LOG_DIR", "/b"}}, "log.dir=/a")->log_dirs == "/b");
  CHECK(read({{"KAFKA_CFG_LOG_DIR", "/b"}, {"KAFKA_LOG_DIR", "/c"}})->log_dirs == "/c");
  CHECK(read({{"KAFKA_LOG_DIR", "/b"}}, "log.dirs=/a")->log_dirs == "/a");
  CHECK(read({{"KAFKA_LOG_DIR", "/b"}, {"KAFKA_CFG_LOG_DIRS", "/c"}})->log_dirs == "/c");
}

TEST_CASE_METHOD(Start, "startup: an unknown variable is a warning that omits its value") {
  const BrokerConfig config = *read(
      {{"KAFKA_MY__OWN___TOKEN", "hush"}, {"KAFKA_JMX_PORT", "1"}, {"KAFKA_SERVICE_HOST", "a"}});
  CHECK(config.warnings ==
        std::vector<std::string>{
            "KAFKA_MY__OWN___TOKEN is ignored: unknown configuration key 'my_own-token'"});
}

TEST_CASE_METHOD(Start, "startup: a protection that the broker lacks stops the start") {
  for (const char* name :
       {"KAFKA_AUTHORIZER_CLASS_NAME", "KAFKA_CFG_CREATE_TOPIC_POLICY_CLASS_NAME",
        "KAFKA_OTHER_POLICY_CLASS_NAME", "KAFKA_PRINCIPAL_BUILDER_CLASS", "KAFKA_ZOOKEEPER_SET_ACL",
        "KAFKA_LISTENER_NAME_A_B_PLAIN_SASL_SERVER_CALLBACK_HANDLER_CLASS"})
    CHECK_THAT(read({{name, "true"}}).error().detail, ContainsSubstring(name));
  CHECK_FALSE(read({{"KAFKA_LISTENERS", "SAFE://:1"}, {"KAFKA_SSL_KEYSTORE_FILENAME", "a"}}));
  CHECK(read({}, "authorizer.class.name=kafka.security.authorizer.AclAuthorizer")
            ->authorizer_class_name == standard_authorizer);
}

TEST_CASE_METHOD(Start, "startup: all wrong keys are named, and old keys are explained") {
  in_container = false;
  CHECK_THAT(read({}, "a=1\nport=1\nnum.partitions=x").error().detail,
             ContainsSubstring("file:1: unknown") && ContainsSubstring("\nfile:3: num.partitions"));
  CHECK(read({}, "port=1")->warnings.at(0) == "port has no effect here: use listeners");
}

TEST_CASE_METHOD(Start, "startup: listeners are derived as in the images") {
  CHECK(addresses({}) == "0.0.0.0:9092 as localhost:9092");
  CHECK(addresses({{"KAFKA_PORT", "tcp://10.0.0.1:5"}}) == addresses({}));
  CHECK(addresses({{"KAFKA_ZOOKEEPER_CONNECT", "z:1"}}) == "0.0.0.0:9092 as box:9092");
  CHECK(addresses({{"KAFKA_ADVERTISED_LISTENERS", "A://a:1,\nB://b:2"}}) == "0.0.0.0:2 as b:2");
  CHECK(addresses({{"KAFKA_CFG_ADVERTISED_LISTENERS", "PLAINTEXT://a:1"}}) ==
        "0.0.0.0:9092 as a:1");
  CHECK(addresses({{"KAFKA_ADVERTISED_HOST_NAME", "a"}, {"KAFKA_ADVERTISED_PORT", "1"}}) ==
        "0.0.0.0:9092 as a:1");
  CHECK(addresses({{"KAFKA_LISTENERS", "A://0.0.0.0:1,CONTROLLER://:2"}}) == "0.0.0.0:1 as box:1");
}

TEST_CASE_METHOD(Start, "startup: the quorum comes from the voters or from ZooKeeper") {
  CHECK(read({}, "zookeeper.connect=z:1")->generates_node_id);
  CHECK(read({}, "broker.id=-1")->generates_node_id);
  CHECK_FALSE(read({}, "zookeeper.connect=z:1\nbroker.id=0")->generates_node_id);
  CHECK(read({}, "zookeeper.connect=z:1")->offsets_topic_replication_factor == -1);

  const std::string node = "process.roles=broker, controller\nlisteners=A://a:1,CONTROLLER://:2\n";
  CHECK(read({{"KAFKA_INITIAL_CONTROLLERS", "1@a:2:x,2@b:2:y"}}, node)
            ->controller_quorum_bootstrap_servers == "1@a:2,2@b:2");
  const BrokerConfig sole =
      *read({}, node + "controller.quorum.bootstrap.servers=a:2\nzookeeper.connect=z:1");
  CHECK(sole.controller_quorum_bootstrap_servers == "1@a:2");
  CHECK(sole.zookeeper_connect.empty());
  CHECK_FALSE(read({}, node + "controller.quorum.bootstrap.servers=b:2"));
}

TEST_CASE_METHOD(Start, "startup: a container accepts the values that Kafka accepts") {
  for (const char* line : {"message.max.bytes=200000000", "socket.request.max.bytes=2000000000",
                           "queued.max.request.bytes=-1", "connections.max.idle.ms=-1",
                           "broker.heartbeat.interval.ms=2000",
                           "log.retention.check.interval.ms=9223372036854775807"}) {
    INFO(line);
    for (const bool accepts : {true, false}) {
      in_container = accepts;
      CHECK(read({}, line).has_value() == accepts);
    }
  }
}

TEST_CASE_METHOD(Start, "startup: stores and passwords come from the images' folders") {
  files = {{"/etc/kafka/secrets/store", ""}, {"/etc/kafka/secrets/word", "hush\n"}};
  const BrokerConfig apache = *read({{"KAFKA_SSL_KEYSTORE_FILENAME", "store"},
                                     {"KAFKA_SSL_KEY_CREDENTIALS", "word"},
                                     {"KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "hush"}},
                                    "listeners=SSL://:1");
  CHECK(apache.security.reveal() ==
        Texts{{"ssl.keystore.location", "/etc/kafka/secrets/store"}, {"ssl.key.password", "hush"}});
  CHECK_THAT(apache.warnings.at(0), !ContainsSubstring("hush"));

  files = {{"/opt/bitnami/kafka/config/certs/kafka.keystore.jks", ""}, {"/word", "hush"}};
  const BrokerConfig bitnami =
      *read({{"KAFKA_CERTIFICATE_PASSWORD_FILE", "/word"}}, "listeners=SSL://:1");
  CHECK(bitnami.security.reveal().at("ssl.keystore.password") == "hush");
  CHECK(bitnami.security.reveal().at("ssl.client.auth") == "required");
}

TEST_CASE_METHOD(Start, "startup: a listener's users come from its variable, or its JAAS section") {
  const std::string plain = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
  files["/jaas"] = "// it's {\nClient {" + plain +
                   "user_c=c;};\nKafkaServer { Other required; /* ; */" + plain +
                   "user_a=\"};//\";};\nb.KafkaServer {" + plain + "user_b=b;};";
  const BrokerConfig config =
      *read({{"KAFKA_OPTS", "-Da=b -Djava.security.auth.login.config=/jaas"},
             {"KAFKA_LISTENER_NAME_C_D_PLAIN_SASL_JAAS_CONFIG", "M required \\\n  user_d=d;\n"}},
            "listeners=A://:1,B://:2,C_D://:3\n"
            "listener.security.protocol.map=A:SASL_SSL,B:SASL_SSL,C_D:SASL_SSL");
  CHECK(security_settings_of(config.security, "A", "PLAIN").sasl_jaas_config.reveal() ==
        plain + "user_a=\"};//\";");
  CHECK(security_settings_of(config.security, "B", "PLAIN").sasl_jaas_config.reveal() ==
        plain + "user_b=b;");
  CHECK(security_settings_of(config.security, "C_D", "PLAIN").sasl_jaas_config.reveal() ==
        "M required user_d=d;");
  CHECK(config.first_passwords.empty());
}

TEST_CASE_METHOD(Start, "startup: a wrong entry of KAFKA_CREATE_TOPICS leaves the others") {
  const BrokerConfig config = *read({{"KAFKA_CREATE_TOPICS", "\"a:2:3, b,c:x,a:1:1\""}});
  CHECK(config.first_topics == std::vector<FirstTopic>{{"a", 2, 3}, {"b"}});
  CHECK(config.warnings.size() == 1);
  CHECK(read({{"KAFKA_CREATE_TOPICS", "n:1:1:compact,delete\nb"},
              {"KAFKA_CREATE_TOPICS_SEPARATOR", "$'\\n'"}})
            ->first_topics == std::vector<FirstTopic>{{"n", 1, 1, "compact,delete"}, {"b"}});
}

TEST_CASE_METHOD(Start, "startup: providers read the variables and files that they are allowed") {
  in_container = false;
  files = {{"/s/list", "k=two"}, {"/s/one", "three\n"}, {"/s/../x", ""}, {"/s2/x", ""}};
  const auto rack = [&](const std::string& value) {
    return read({{"A", "${e:B}"}, {"B", "b"}},
                providers +
                    "config.providers.e.param.allowlist.pattern=A.*\n"
                    "config.providers.d.param.allowed.paths=/s\nbroker.rack=" +
                    value);
  };
  CHECK(rack("${e:A}-${f:/s/list:k}${d:/s:one}")->rack == "${e:B}-twothree");
  CHECK(rack("${other:A}")->warnings.size() == 1);
  for (const char* wrong :
       {"${e:B}", "${e:ABSENT}", "${f:/s/list:x}", "${d:/s:../x}", "${d:/s/..:x}", "${d:/s2:x}"})
    CHECK_THAT(rack(wrong).error().detail, ContainsSubstring("file:7: broker.rack: "));
}

TEST_CASE_METHOD(Start, "startup: no error quotes a provided value") {
  for (const auto& key : broker_config_table().keys()) {
    const Result<BrokerConfig> config =
        read({{"A", "4711x"}}, providers + std::string(key.name) + "=${e:A}");
    CHECK_THAT(config.error().detail, !ContainsSubstring("4711"));
  }
}
