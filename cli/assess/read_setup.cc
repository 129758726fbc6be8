#include "cli/assess/read_setup.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "cli/assess/read_cluster.h"
#include "harness/campaign/files.h"

namespace faultline::cli {
namespace {

class SetupArguments {
 public:
  explicit SetupArguments(const AssessOptions& options) : options_(options) {}

  ExitCode read(harness::assess::ReadSetup& read) {
    if (const Result<> loaded = load_files(); !loaded) return refuse(loaded.error());

    const auto has_topic = [&](const File& file) {
      return std::ranges::count(file.settings.statements, topic_, &Statement::topic) > 0;
    };
    // If no file defines the topic and no broker settings were given, read the running cluster.
    const bool names_topic_of_cluster = !topic_.empty() && std::ranges::none_of(files_, has_topic);
    const bool implies_cluster =
        names_topic_of_cluster && options_.broker.empty() && options_.config.empty();
    if (!options_.cluster.bootstrap.empty() || implies_cluster) {
      if (const ExitCode code = load_cluster(); code != ExitCode::ok) return code;
    } else if (names_topic_of_cluster) {
      return refuse(
          {Errc::invalid_argument,
           fmt::format("--topic {}: no file has a topic of this name, and no such file exists",
                       topic_)});
    }

    Result<harness::assess::ReadSetup> taken = take_all();
    if (!taken) return refuse(taken.error());
    read = *std::move(taken);
    apply_options(read);
    if (read.setup.like == harness::Like::faultline && !read.refusals.empty())
      return refuse(Error(Errc::invalid_argument, read.refusals.front()));
    return ExitCode::ok;
  }

 private:
  using Scope = harness::assess::Scope;
  using Statement = harness::assess::Statement;

  struct File {
    std::string name;
    std::optional<Scope> role;
    harness::assess::SettingsFile settings;
  };
  struct Assignment {
    std::string option;
    std::optional<Scope> role;
    std::string text;
  };

  static ExitCode refuse(const Error& error) {
    fmt::print(stderr, "faultline assess: {}\n", error.detail);
    return ExitCode::usage;
  }

  static bool is_file(const std::string& argument) {
    std::error_code ignored;
    return argument == "-" || (std::filesystem::exists(argument, ignored) &&
                               !std::filesystem::is_directory(argument, ignored));
  }

  Result<> load_files() {
    for (const std::string& file : options_.config) TRY(load_file(file, std::nullopt));
    for (const auto& [role, arguments] : {std::pair(Scope::broker, &options_.broker),
                                          {Scope::topic, &options_.topic},
                                          {Scope::producer, &options_.producer},
                                          {Scope::consumer, &options_.consumer}}) {
      for (const std::string& argument : *arguments) TRY(add_argument(role, argument));
    }

    for (const std::string& setting : options_.settings)
      assignments_.push_back({"--set", std::nullopt, setting});
    if (options_.replication_factor > 0)
      assignments_.push_back({"--replication-factor", Scope::topic,
                              fmt::format("replication.factor={}", options_.replication_factor)});
    if (options_.partitions > 0)
      assignments_.push_back(
          {"--partitions", Scope::topic, fmt::format("partitions={}", options_.partitions)});
    if (!options_.commit.empty())
      assignments_.push_back({"--commit", Scope::consumer, "enable.auto.commit=false"});
    return {};
  }

  // Interprets `argument` as a file name or, for --topic, a topic name.
  Result<> add_argument(Scope role, const std::string& argument) {
    if (!is_file(argument) && argument.find('=') != std::string::npos)
      return Error(
          Errc::invalid_argument,
          fmt::format("--{0} {1}: there is no such file. To give one setting, use --set {0}.{1}",
                      to_string(role), argument));

    const std::string ending = std::filesystem::path(argument).extension().string();
    const bool looks_like_file =
        argument.find('/') != std::string::npos ||
        harness::assess::is_among(ending, ".yaml .yml .json .txt .properties");
    if (role != Scope::topic || is_file(argument) || looks_like_file)
      return load_file(argument, role);
    if (!topic_.empty())
      return Error(Errc::invalid_argument, "--topic: an assessment covers only one topic");
    topic_ = argument;
    return {};
  }

  // File contents are cached, because two options may refer to the same pipe, which can be read
  // only once.
  Result<> load_file(const std::string& path, std::optional<Scope> role) {
    const std::string name = path == "-" ? "stdin" : path;
    if (!texts_.contains(path)) {
      std::string text = TRY(harness::read_whole_input(path == "-" ? "/dev/stdin" : path));
      texts_[path] = std::move(text);
    }
    harness::assess::SettingsFile settings =
        TRY(harness::assess::read_settings_file(name, texts_.at(path), role));
    files_.push_back({name, role, std::move(settings)});
    return {};
  }

  ExitCode load_cluster() {
    return administer("assess", options_.cluster,
                      [&](const Administration& cluster) -> client::ClientResult<ExitCode> {
                        harness::assess::SettingsFile settings = TRY(read_cluster(cluster, topic_));
                        const std::string& address = options_.cluster.bootstrap;
                        files_.insert(
                            files_.begin(),
                            {address.empty() ? "the cluster" : address.substr(0, address.find(',')),
                             Scope::broker, std::move(settings)});
                        return ExitCode::ok;
                      });
  }

  Result<harness::assess::ReadSetup> take_all() const {
    std::set<Scope> clients_with_file;
    for (const File& file : files_) {
      if (file.role == Scope::producer || file.role == Scope::consumer)
        clients_with_file.insert(*file.role);
    }

    harness::assess::SetupReader reader(topic_, clients_with_file);
    for (const File& file : files_) TRY(reader.add_file(file.name, file.settings, file.role));
    for (const Assignment& assignment : assignments_)
      TRY(reader.add_option(assignment.option, assignment.text, assignment.role));
    return std::move(reader).finish(options_.racks);
  }

  void apply_options(harness::assess::ReadSetup& read) const {
    harness::assess::Setup& setup = read.setup;
    if (!options_.like.empty()) setup.like = *harness::named<harness::Like>(options_.like);
    if (options_.brokers > 0) setup.brokers = options_.brokers;
    read.knows_brokers = read.knows_brokers || options_.brokers > 0;
    if (options_.client == "java") setup.librdkafka.clear();
    if (options_.client == "librdkafka") setup.librdkafka = {Scope::producer, Scope::consumer};
    setup.commits_first = options_.commit == "before";
    if (options_.work_ns > 0) setup.work = {Duration(options_.work_ns), Duration(options_.work_ns)};
  }

  const AssessOptions& options_;
  std::string topic_;
  std::map<std::string, std::string> texts_;
  std::vector<File> files_;
  std::vector<Assignment> assignments_;
};

}  // namespace

ExitCode read_setup(const AssessOptions& options, harness::assess::ReadSetup& read) {
  return SetupArguments(options).read(read);
}

}  // namespace faultline::cli
