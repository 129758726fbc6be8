#include "harness/systems/broker/assess/input/containers.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/text.h"
#include "harness/systems/broker/assess/input/names.h"

namespace faultline::harness::assess {
namespace {

// Only a broker or a controller has one of these settings. Confluent's examples set some of them to
// "ignored" in other containers.
constexpr std::string_view signs_of_server =
    "node.id broker.id process.roles listeners advertised.listeners advertised.host.name log.dirs "
    "offsets.topic.replication.factor default.replication.factor min.insync.replicas";
constexpr std::string_view server_images =
    "kafka kafka-native cp-kafka cp-server cp-enterprise-kafka confluent-local";

// Returns the bare image name, such as "cp-kafka" for "confluentinc/cp-kafka:7.6.0".
std::string_view image_name(std::string_view image) {
  image.remove_prefix(image.rfind('/') + 1);
  return image.substr(0, image.find_first_of(":@"));
}

/// Returns whether the image ignores the variable because of its prefix. Apache's and Confluent's
/// images read KAFKA_. Bitnami's reads KAFKA_CFG_, and KAFKA_ only for a fixed list of keys.
bool is_ignored_by(std::string_view image, std::string_view variable) {
  constexpr std::string_view aliases_of_bitnami =
      "advertised.listeners broker.id node.id controller.quorum.voters process.roles listeners "
      "default.replication.factor delete.topic.enable inter.broker.listener.name log.dirs "
      "listener.security.protocol.map log.flush.interval.messages log.flush.interval.ms "
      "log.retention.bytes log.retention.hours log.segment.bytes message.max.bytes num.partitions "
      "offsets.topic.replication.factor transaction.state.log.min.isr zookeeper.connect "
      "transaction.state.log.replication.factor";
  const bool has_prefix_of_bitnami = variable.starts_with("KAFKA_CFG_");
  if (image.find("bitnami") != std::string_view::npos)
    return variable.starts_with("KAFKA_") && !has_prefix_of_bitnami &&
           !is_among(name_in_variable(variable).value_or(""), aliases_of_bitnami);
  return has_prefix_of_bitnami &&
         (image.starts_with("apache/") || image.starts_with("confluentinc/"));
}

/// A Compose service, or a container of a Kubernetes workload.
struct Container {
  std::string image;
  std::vector<Statement> settings;  // The settings from the container's variables and command.
  std::int64_t copies = 1;
  bool has_command = false;
  // The settings of the topics that the container's command creates.
  std::vector<Statement> of_topics{};

  const Statement* find(std::string_view name) const {
    const auto found = std::ranges::find_if(settings, [&](const Statement& one) {
      return name_in_variable(one.name).value_or(one.name) == name;
    });
    return found == settings.end() || found->value == "ignored" ? nullptr : &*found;
  }

  bool is_server() const {
    const bool is_other_product = image_name(image).find("kafka-rest") != std::string_view::npos;
    const auto has = [&](std::string_view name) { return find(name) != nullptr; };
    if (!is_other_product && std::ranges::any_of(list_items(signs_of_server, " "), has))
      return true;
    return is_among(image_name(image), server_images) && !has_command;
  }
};

// Returns the settings in the calls of `kafka-topics --create`. The command may be a string or a
// list of words.
std::vector<Statement> topics_created_by(const YamlNode& command) {
  static const RE2 call(R"(kafka-topics((?:\\\n|[^\n;&])*))");
  static const RE2 name(R"(--topic[ ="']+([^\s"']+))");
  static const RE2 setting(
      R"(--(?:config[ ="']+([\w.]+)=|(partitions|replication-factor)[ ="']+)([^\s"']+))");
  std::string text = command.text;
  for (const YamlNode& word : command.children) text += " " + word.text;

  std::vector<Statement> statements;
  re2::StringPiece calls(text);
  for (std::string words; RE2::FindAndConsume(&calls, call, &words);) {
    std::string topic;
    if (words.find("--create") == std::string::npos || !RE2::PartialMatch(words, name, &topic))
      continue;
    re2::StringPiece rest(words);
    for (std::string key, option, value;
         RE2::FindAndConsume(&rest, setting, &key, &option, &value);) {
      std::ranges::replace(option, '-', '.');
      statements.push_back({Scope::topic, key + option, value, command.line, topic});
    }
  }
  return statements;
}

Container container_of(const YamlNode& node, const YamlNode& variables) {
  Container container{node["image"].text, all_statements(variables)};
  // If a variable has no value, Compose takes the value from its own environment.
  for (const YamlNode& variable : variables.children) {
    const bool is_bare =
        variable.key.empty() ? variable.text.find('=') == std::string::npos : variable.text.empty();
    if (is_bare && variable.children.empty())
      container.settings.push_back({{}, variable.key + variable.text, "$", variable.line});
  }

  for (Statement& statement : container.settings) {
    if (!is_ignored_by(container.image, statement.name)) continue;
    statement.precedence = -2;
    statement.doubt =
        "has a prefix that this image does not read: Bitnami's takes KAFKA_CFG_, and the others "
        "KAFKA_";
  }
  remove_overridden_variables(container.settings);

  for (const char* key : {"command", "entrypoint", "args"}) {
    container.has_command = container.has_command || node[key].exists();
    std::ranges::move(topics_created_by(node[key]), std::back_inserter(container.of_topics));
    for (Statement& statement : all_statements(node[key])) {
      statement.precedence = 1;  // A command overrides the variables.
      const bool is_of_topic =
          std::ranges::count(container.of_topics, statement.name, &Statement::name) > 0;
      if (!statement.name.empty() && !is_of_topic)
        container.settings.push_back(std::move(statement));
    }
  }
  return container;
}

class ContainerReader {
 public:
  ContainerReader(std::string_view name, SettingsFile& file) : name_(name), file_(file) {}

  /// Errors: invalid_argument if the container belongs to a different cluster than the earlier
  /// containers.
  Result<> add(const Container& container) {
    std::ranges::copy(container.of_topics, std::back_inserter(file_.statements));
    if (!container.is_server()) {
      add_application(container);
      return {};
    }
    TRY(check_same_cluster(container));

    const Statement* roles = container.find("process.roles");
    const bool is_controller =
        roles != nullptr && roles->value.find("controller") != std::string::npos;
    const bool is_broker = !is_controller || roles->value.find("broker") != std::string::npos;
    if (is_controller) file_.controllers += container.copies;
    if (is_broker) file_.brokers += container.copies;
    file_.is_before_kafka_4 = file_.is_before_kafka_4 || is_image_before_kafka_4(container.image);

    for (Statement statement : container.settings) {
      statement.scope = Scope::broker;
      statement.name = name_in_variable(statement.name).value_or(statement.name);
      add_server_setting(std::move(statement), is_broker);
    }
    return {};
  }

 private:
  Result<> check_same_cluster(const Container& container) {
    const Statement* quorum = container.find("controller.quorum.voters");
    if (quorum == nullptr) quorum = container.find("zookeeper.connect");
    if (quorum == nullptr) return {};

    const std::vector<std::string_view> members = list_items(quorum->value);
    const auto is_known = [&](std::string_view member) {
      return quorum_.contains(std::string(member));
    };
    if (!quorum_.empty() && std::ranges::none_of(members, is_known))
      return problem_at(
          name_, quorum->line,
          "this server belongs to a second cluster. Give a file with the servers of one cluster");
    for (const std::string_view member : members) quorum_.emplace(member);
    return {};
  }

  // Tools such as Connect and web consoles have clients too. Only Spring's variables are certain to
  // belong to an application.
  void add_application(const Container& container) {
    for (const Statement& statement : container.settings) {
      if (statement.name.starts_with("SPRING_")) file_.statements.push_back(statement);
    }
  }

  void add_server_setting(Statement statement, bool is_broker) {
    if (statement.name == "broker.rack") {
      if (is_broker) racks_.insert(statement.value);
      file_.racks = std::ssize(racks_);
      return;
    }

    // If some brokers are also controllers, all brokers are treated as controllers. A controller's
    // setting is used only if no broker has that setting.
    if (statement.name == "process.roles" && !is_broker) return;
    if (statement.name == "process.roles" &&
        statement.value.find("controller") != std::string::npos)
      statement.precedence = 2;
    if (!is_broker) statement.precedence -= 1;
    file_.statements.push_back(std::move(statement));
  }

  const std::string_view name_;
  SettingsFile& file_;
  std::set<std::string> racks_;
  std::set<std::string> quorum_;  // The addresses of the controllers or of ZooKeeper.
};

bool is_ephemeral(const YamlNode& storage) {
  const auto has_ephemeral_type = [](const YamlNode& volume) {
    return volume["type"].text == "ephemeral";
  };
  return has_ephemeral_type(storage) ||
         std::ranges::any_of(storage["volumes"].children, has_ephemeral_type);
}

class KubernetesReader {
 public:
  explicit KubernetesReader(std::string_view name) : name_(name) {}

  Result<> add(const YamlNode& object) {
    const std::string& kind = object["kind"].text;
    if (kind == "Kafka") return add_cluster(object["spec"]);
    if (kind == "KafkaNodePool") return add_pool(object["spec"]);
    if (kind == "StatefulSet" || kind == "Deployment") return add_workload(object["spec"]);
    if (kind == "KafkaTopic") add_topic(object);
    if (kind == "ConfigMap") add_config_map(object["data"]);
    for (const YamlNode& item : object["items"].children) TRY(add(item));
    return {};
  }

  Result<SettingsFile> finish() && {
    if (external_settings_line_ > 0 && !has_config_map_)
      return problem_at(name_, external_settings_line_,
                        "the broker takes variables from a ConfigMap. Put that into the file too");

    // Strimzi ignores spec.kafka.replicas if there are pools.
    if (file_.brokers == 0) file_.brokers = replicas_without_pools_;
    // The racks are the zones of the Kubernetes nodes. No resource lists them, so up to three are
    // assumed.
    if (has_racks_) file_.racks = file_.brokers == 0 ? 3 : std::min<std::int64_t>(file_.brokers, 3);
    return std::move(file_);
  }

 private:
  Result<> add_cluster(const YamlNode& spec) {
    if (std::exchange(has_cluster_, true))
      return problem_at(name_, spec.line,
                        "this is a second Kafka cluster. Give a file with only one");
    const YamlNode& kafka = spec["kafka"];
    if (!kafka.exists())
      return problem_at(name_, spec.line,
                        "this Kafka is not Strimzi's. Give the running cluster with -b");

    file_.format = "Strimzi";
    file_.is_before_kafka_4 =
        spec["zookeeper"].exists() || is_image_before_kafka_4("kafka:" + kafka["version"].text);
    file_.has_ephemeral_storage = file_.has_ephemeral_storage || is_ephemeral(kafka["storage"]);
    replicas_without_pools_ = TRY(count_in(name_, kafka["replicas"], 0));
    has_racks_ = kafka["rack"].exists();

    if (kafka["listeners"].exists())
      file_.statements.push_back({Scope::broker, "listeners", "", kafka["listeners"].line});
    add_settings(file_, kafka["config"], Scope::broker);
    return {};
  }

  Result<> add_pool(const YamlNode& spec) {
    const auto has_role = [&](std::string_view role) {
      return std::ranges::count(spec["roles"].children, role, &YamlNode::text) > 0;
    };
    const std::int64_t replicas = TRY(count_in(name_, spec["replicas"], 0));
    file_.format = "Strimzi";
    if (has_role("controller")) file_.controllers += replicas;
    if (!has_role("broker")) return {};

    file_.brokers += replicas;
    file_.has_ephemeral_storage = file_.has_ephemeral_storage || is_ephemeral(spec["storage"]);
    if (has_role("controller"))
      file_.statements.push_back(
          {Scope::broker, "process.roles", "broker,controller", spec["roles"].line});
    return {};
  }

  void add_topic(const YamlNode& object) {
    const YamlNode& spec = object["spec"];
    const std::string& topic =
        spec["topicName"].exists() ? spec["topicName"].text : object["metadata"]["name"].text;
    file_.format = "Strimzi";
    add_topic_setting(file_, topic, "partitions", spec["partitions"]);
    add_topic_setting(file_, topic, "replication.factor", spec["replicas"]);
    add_settings(file_, spec["config"], Scope::topic, topic);

    // Confluent's operator has a resource of the same kind, with different field names.
    add_topic_setting(file_, topic, "partitions", spec["partitionCount"]);
    add_settings(file_, spec["configs"], Scope::topic, topic);
  }

  Result<> add_workload(const YamlNode& spec) {
    for (const YamlNode& node : spec["template"]["spec"]["containers"].children) {
      Container container = container_of(node, node["env"]);
      if (container.is_server()) container.copies = TRY(count_in(name_, spec["replicas"], 1));
      if (container.is_server() && node["envFrom"].exists())
        external_settings_line_ = node["envFrom"].line;
      TRY(containers_.add(container));
    }
    return {};
  }

  // The entries of a ConfigMap are variables or whole files. The reader does not track which
  // container gets an entry, so the entry's name decides its scope.
  void add_config_map(const YamlNode& data) {
    has_config_map_ = true;
    for (Statement& statement : all_statements(data)) {
      statement.precedence = -1;
      file_.statements.push_back(std::move(statement));
    }
  }

  const std::string_view name_;
  SettingsFile file_{"Kubernetes"};
  ContainerReader containers_{name_, file_};
  std::int64_t replicas_without_pools_ = 0;
  std::size_t external_settings_line_ = 0;
  bool has_cluster_ = false;
  bool has_config_map_ = false;
  bool has_racks_ = false;
};

}  // namespace

bool is_compose_file(const YamlNode& document) {
  return std::ranges::any_of(document["services"].children, [](const YamlNode& service) {
    return service["image"].exists() || service["build"].exists() ||
           service["environment"].exists() || service["extends"].exists();
  });
}

Result<SettingsFile> read_compose_file(std::string_view name, const YamlNode& document) {
  SettingsFile file{"Compose"};
  ContainerReader reader(name, file);
  for (const YamlNode& service : document["services"].children) {
    Container container = container_of(service, service["environment"]);
    const bool may_be_server =
        container.is_server() || (container.image.empty() && service["extends"].exists());
    for (const char* key : {"env_file", "extends"}) {
      if (may_be_server && service[key].exists())
        return problem_at(name, service[key].line,
                          "this service takes settings from elsewhere. Let Compose collect them: "
                          "`docker compose config | faultline assess --broker -`");
    }

    const auto has_properties = [](const YamlNode& volume) {
      return (volume.text + volume["target"].text).find("server.properties") != std::string::npos;
    };
    const auto mounted = std::ranges::find_if(service["volumes"].children, has_properties);
    if (may_be_server && mounted != service["volumes"].children.end())
      return problem_at(name, mounted->line,
                        "this broker reads a server.properties. Give that file, with --brokers");

    if (may_be_server) container.copies = TRY(count_in(name, service["deploy"]["replicas"], 1));
    TRY(reader.add(container));
  }
  return file;
}

bool is_kubernetes_object(const YamlNode& document) {
  return document["apiVersion"].exists() && document["kind"].exists();
}

Result<SettingsFile> read_kubernetes_objects(std::string_view name,
                                             std::span<const YamlNode> documents) {
  KubernetesReader reader(name);
  for (const YamlNode& document : documents) TRY(reader.add(document));
  return std::move(reader).finish();
}

void add_settings(SettingsFile& file, const YamlNode& node, Scope scope, const std::string& topic) {
  for (Statement& statement : all_statements(node)) {
    statement.scope = scope;
    statement.topic = topic;
    if (!statement.name.empty()) file.statements.push_back(std::move(statement));
  }
}

void add_topic_setting(SettingsFile& file, const std::string& topic, const char* name,
                       const YamlNode& node) {
  if (node.exists())
    file.statements.push_back(
        {Scope::topic, name, node.children.empty() ? node.text : "{{}}", node.line, topic});
}

bool is_image_before_kafka_4(std::string_view image) {
  // Confluent Platform 8 is Kafka 4. wurstmeister's tags begin with the Scala version, and all
  // those images are older than Kafka 4.
  const bool is_of_confluent = image.find("confluentinc/") != std::string_view::npos;
  const std::string_view tag = image.substr(image.rfind(':') + 1);
  const std::optional<int> major = integer_value<int>(tag.substr(0, tag.find('.')));
  return major && *major < (is_of_confluent ? 8 : 4) && is_among(image_name(image), server_images);
}

}  // namespace faultline::harness::assess
