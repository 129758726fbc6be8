#include "harness/app/project/compose_draft.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "base/text.h"
#include "harness/app/model/cluster.h"
#include "harness/app/project/compose_jobs.h"
#include "harness/app/project/dockerfile.h"
#include "harness/app/project/images.h"
#include "harness/app/project/repository.h"
#include "harness/app/records/text.h"
#include "harness/programs/presets.h"
#include "harness/programs/url.h"
#include "harness/scenario/problems.h"
#include "sim/process/command.h"

namespace faultline::harness {
namespace {

std::vector<std::string> all_matches(const std::string& text, const RE2& pattern) {
  std::vector<std::string> matches;
  re2::StringPiece rest(text);
  for (std::string match; RE2::FindAndConsume(&rest, pattern, &match);) matches.push_back(match);
  return matches;
}

class ComposeDrafter {
 public:
  ComposeDrafter(const ComposeProject& project, const ComposeChoices& choices, Draft& draft)
      : project_(project), choices_(choices), draft_(draft) {}

  Result<> add_all() {
    const ComposeService* own = TRY(application());
    enable(own);
    for (const ComposeVariable& variable :
         own != nullptr ? own->environment : std::vector<ComposeVariable>())
      own_texts_ += variable.text.value_or("") + " ";
    for (const ComposeService& service : project_.services) {
      if (&service != own) add_service(service);
    }
    if (own != nullptr) {
      for (const std::string& file : own->env_files) draft_.add("env_file", {file});
      draft_.environment = variables_of(*own, ".");
    }
    for (const ComposeService* job : jobs_) add_job(*job);

    std::vector<std::string> dotenv = project_.dotenv;
    dotenv.insert(dotenv.end(), more_dotenv_.begin(), more_dotenv_.end());
    if (uses_variables_ && dotenv != std::vector<std::string>{".env"}) {
      for (const std::string& file : dotenv) draft_.add("dotenv", {file});
    }
    add_notes(own);
    return {};
  }

 private:
  static Image image_of(const ComposeService& service) {
    Image own = image_named(service.image);
    if (service.dockerfile.empty())
      return own.role == Image::Role::unknown ? image_by_its_use(service) : own;
    // The user chooses the name of an image that is built, so only its base says what it is.
    const std::string base = base_image_in(read_if_there(service.dockerfile).value_or(""));
    return base.find('$') != std::string::npos ? own : image_named(base);
  }

  bool has_profile(const ComposeService& service) const {
    return service.profiles.empty() || service.profiles.contains("") ||
           choices_.profiles.contains("*") ||
           std::ranges::find_first_of(service.profiles, choices_.profiles) !=
               service.profiles.end();
  }

  /// Returns nullptr if the file does not show which service the command starts.
  Result<const ComposeService*> application() const {
    if (draft_.command.empty()) return nullptr;
    std::vector<std::string_view> names;
    std::vector<const ComposeService*> named;
    std::vector<const ComposeService*> built;
    std::vector<const ComposeService*> built_here;
    const std::string command = fmt::format("{} {}", fmt::join(draft_.command, " "), draft_.name);
    for (const ComposeService& service : project_.services) {
      if (service.name == choices_.service) return &service;
      names.push_back(service.name);
      if (image_of(service).role != Image::Role::unknown || is_migration_job(service, project_))
        continue;

      const std::string_view own_command = without_blanks(service.command);
      if (RE2::PartialMatch(
              command, R"((?:^|[^\w-]))" + RE2::QuoteMeta(service.name) + R"((?:$|[^\w-]|-\d))") ||
          (!own_command.empty() && command.find(own_command) != std::string::npos))
        named.push_back(&service);
      if (service.dockerfile.empty() || !has_profile(service)) continue;
      built.push_back(&service);
      if (std::error_code ignored; std::filesystem::equivalent(service.context, ".", ignored) ||
                                   service.dockerfile == "Dockerfile")
        built_here.push_back(&service);
    }

    if (!choices_.service.empty())
      return Error(Errc::invalid_argument,
                   "--service: " + unknown_word("service", choices_.service, names));
    if (named.size() == 1) return named.front();
    return with_nearest_command(built_here.empty() ? built : built_here, !built_here.empty());
  }

  /// Returns the service whose arguments have most in common with the program's. Services with the
  /// same command from this folder are replicas.
  const ComposeService* with_nearest_command(const std::vector<const ComposeService*>& built,
                                             bool is_here) const {
    std::multimap<std::ptrdiff_t, const ComposeService*, std::greater<>> by_shared;
    std::set<std::vector<std::string>> commands;
    for (const ComposeService* service : built) {
      const BuiltCommand own =
          built_command(*service, read_if_there(service->dockerfile).value_or(""));
      const auto is_shared = [&](const std::string& word) {
        return std::ranges::count(own.words, word) > 0 && word != draft_.command.front() &&
               !word.starts_with('-');
      };
      if (commands.insert(own.words).second || !is_here)
        by_shared.emplace(std::ranges::count_if(draft_.command, is_shared), service);
    }
    return !by_shared.empty() && by_shared.count(by_shared.begin()->first) == 1
               ? by_shared.begin()->second
               : nullptr;
  }

  void enable(const ComposeService* service) {
    if (service == nullptr || !enabled_.insert(service->name).second) return;
    for (const ComposeService& other : project_.services) {
      if (service->dependencies.contains(other.name)) enable(&other);
    }
  }

  void add_service(const ComposeService& service) {
    if (!has_profile(service) && !enabled_.contains(service.name))
      return inactive_.push_back(
          fmt::format("{} ({})", service.name, fmt::join(service.profiles, ", ")));

    Image image = image_of(service);
    const std::string script = service.entrypoint + service.command;
    // The image of a server also has its tools, and that of Kafka has ZooKeeper and Connect.
    static const RE2 client_tools(
        R"(kafka-topics|rpk .*topic|\b(psql|mysql|mongosh|redis-cli|mc) )");
    static const RE2 starts_server(
        R"(-server-start|connect-distributed|docker/run|redpanda +start|\bserver +/)");
    const auto is_listener = [](const auto& one) { return one.first.ends_with("LISTENERS"); };
    const bool lacks_listeners = image.role == Image::Role::cluster && !script.empty() &&
                                 std::ranges::none_of(service.values, is_listener);
    const bool is_job = (lacks_listeners || RE2::PartialMatch(script, client_tools)) &&
                        !RE2::PartialMatch(script, starts_server);
    const bool has_steps = add_steps_in(service, script);
    if (image.role == Image::Role::cluster && script.find("zookeeper-server-start") != script.npos)
      image = {Image::Role::server, "zookeeper", "zookeeper"};
    if (script.find("connect-distributed") != script.npos) image.role = Image::Role::unknown;

    if (!has_steps && is_migration_job(service, project_)) return jobs_.push_back(&service);
    if (service.dockerfile.empty() && !image.scheme.empty() &&
        image_named(service.image).role == Image::Role::unknown)
      draft_.notes.push_back(fmt::format(
          "{}: the image {} is not known. By its ports and variables, '{}' is taken to be {}.",
          service.place, service.image, service.name, image.scheme));

    if (is_job && image.role != Image::Role::monitoring) {
      draft_.notes.push_back(fmt::format(
          "{}: '{}' prepares a server, and is not run. {}", service.place, service.name,
          has_steps ? "The topics and buckets that it names are created, with our own settings."
                    : "Put its work into `setup`."));
    } else if (image.role == Image::Role::cluster) {
      add_broker(service, image);
    } else if (image.role == Image::Role::server) {
      add_server(service, image);
    } else if (image.role == Image::Role::monitoring) {
      monitoring_.push_back(service.name);
    } else if (!service.dockerfile.empty()) {
      add_built(service);
    } else {
      unknown_.push_back(fmt::format("{} ({})", service.name, service.image));
    }
  }

  /// A command on the command line asks for a test of that one program.
  void add_built(const ComposeService& service) {
    BuiltCommand built = built_command(service, read_if_there(service.dockerfile).value_or(""));
    DraftService& added = draft_.services.emplace_back(
        DraftService{{in_lower_case(service.name), "From " + service.dockerfile.string() + ".",
                      draft_.command.empty()},
                     built.words});
    RE2::GlobalReplace(&added.name.value, "[^a-z0-9]", "-");
    if (built.directory != ".") added.directory = built.directory;
    std::ranges::remove_copy(service.hosts, std::back_inserter(added.hosts), added.name.value);
    added.env_files = service.env_files;
    added.environment = variables_of(service, built.directory);
    add_references(built, added.environment);
    for (auto& [name, value] : built.environment) {
      RE2::GlobalReplace(&value, R"(\$)", "$$");
      if (!service.values.contains(name) && !built.variables.contains(name))
        added.environment.push_back({name, {value}});
    }

    if (!added.command.empty())
      added.command.front() = tool_of_project(added.command.front(), built.directory, draft_);
    std::string obstacle = "Its Dockerfile has no command, so fill one in.";
    if (!added.command.empty()) {
      if (sim::process::find_executable({added.command, {}, built.directory})) return;
      obstacle = fmt::format("There is no {}, so build or install it. Its Dockerfile runs: {}",
                             added.command.front(),
                             one_line(fmt::format("{}", fmt::join(built.build_steps, "; ")), 400));
    }
    added.name.comment += " " + obstacle;
    if (std::exchange(added.name.is_active, false))
      draft_.notes.push_back(
          fmt::format("{}: '{}' cannot be started. {}", service.place, service.name, obstacle));
  }

  void add_references(const BuiltCommand& built, DraftVariables& variables) {
    for (const std::string& name : built.variables) {
      if (std::ranges::count(variables, name, &DraftVariables::value_type::first) == 0)
        variables.push_back({name, {text_for_draft("${" + name + "}")}});
    }
  }

  void add_job(const ComposeService& job) {
    const std::vector<DraftLine> steps = steps_of_job(job, draft_);
    for (const DraftLine& step : steps) draft_.add("setup", step);
    draft_.notes.push_back(fmt::format("{}: '{}' prepares a server{}", job.place, job.name,
                                       steps.empty()
                                           ? ", and is not run. Put its work into `setup`."
                                           : ", so its work is in `setup`."));
    if (steps.empty() || job.dockerfile.empty()) return;

    for (const std::string& file : job.env_files) draft_.add("env_file", {file});
    add_references(built_command(job, ""), draft_.environment);

    for (const auto& [name, line] : variables_of(job, ".")) {
      if (has_variable(line.value) &&
          std::ranges::count(draft_.environment, name, &DraftVariables::value_type::first) == 0)
        draft_.environment.emplace_back(name, line);
    }
  }

  /// Returns whether the service creates any topics or buckets.
  bool add_steps_in(const ComposeService& service, const std::string& script) {
    static const RE2 topic(R"(--topic[ =]+["']?(\w[\w.-]*)(?:[\s"';]|$))");
    static const RE2 topic_list(R"(rpk topic create((?: +\w[\w.-]*)+))");
    static const RE2 bucket_list(R"(\bmc +mb +([^;&|\n]*))");
    static const RE2 word(R"((\S+))");
    static const RE2 bucket(R"([\w-]+/([\w.-]+))");
    std::vector<std::string> topics = all_matches(script, topic);
    std::vector<std::string> buckets;
    for (const std::string& names : all_matches(script, topic_list))
      std::ranges::move(all_matches(names, word), std::back_inserter(topics));
    for (const std::string& names : all_matches(script, bucket_list))
      std::ranges::move(all_matches(names, bucket), std::back_inserter(buckets));
    for (const auto& [name, list] :
         {std::pair("KAFKA_CREATE_TOPICS", &topics), {"MINIO_DEFAULT_BUCKETS", &buckets}}) {
      if (!service.values.contains(name)) continue;
      for (const std::string_view item : list_items(service.values.at(name)))
        list->emplace_back(item.substr(0, item.find(':')));
    }

    std::erase(topics, "");
    for (const std::string& name : topics) draft_.add("topics", {name});
    buckets_.insert(buckets.begin(), buckets.end());
    return !topics.empty() || !buckets.empty();
  }

  void add_broker(const ComposeService& service, const Image& image) {
    static const RE2 listener(R"((?:://|addr[ =]+)([\w.-]+:\d+))");
    std::string listeners = service.command;
    for (const auto& [name, value] : service.values) {
      if (name.ends_with("ADVERTISED_LISTENERS")) listeners += " " + value;
      if ((name.ends_with("PROTOCOL_MAP") || name.ends_with("LISTENERS")) &&
          value.find("SASL_") != value.npos)
        draft_.texts["login"] = {
            "USER:${PASSWORD}",
            fmt::format("'{}' has a listener with SASL. If the program logs in, state how:",
                        service.name),
            false};
    }

    // Redpanda has a registry and an HTTP proxy at ports of their own.
    const auto is_of_other_service = [](int port) {
      return port % 1000 == 81 || port % 1000 == 82 || port == 9644;
    };
    std::set<Endpoint> addresses;
    for (const std::string& address : all_matches(listeners, listener)) {
      if (const Result<Endpoint> parsed = parse_endpoint(address);
          parsed && parsed->host != "0.0.0.0")
        addresses.insert({parsed->host == "127.0.0.1" ? "localhost" : parsed->host, parsed->port});
    }
    for (const std::string& host : service.hosts) addresses.insert({host, 9092});
    const std::vector<Endpoint> usual = cluster().usual_addresses();
    for (const Endpoint& address : addresses) {
      if (std::ranges::count(usual, address) == 0 && !is_of_other_service(address.port))
        draft_.add("broker_addresses", {to_string(address)});
    }

    if (image.major && *image.major < 4)
      draft_.texts["like"] = {"kafka-3",
                              fmt::format("'{}' has a Kafka before version 4.", service.name)};
    if (image.name == "redpanda")
      add_server(service, {Image::Role::server, image.name, "schema-registry"});
    brokers_.push_back(service.name);
  }

  /// Returns the first of these variables that the service has, as the draft may state it.
  std::string reference_to(const ComposeService& service, std::string_view names) {
    for (const std::string_view word : list_items(names)) {
      const std::string name(word);
      if (!service.values.contains(name) || service.values.at(name).empty()) continue;
      const auto own = std::ranges::find(service.environment, name, &ComposeVariable::name);
      if (own != service.environment.end() && own->text) return text_for_draft(*own->text);

      if (service.origins.contains(name) && !add_dotenv(service, service.origins.at(name)))
        return {};
      uses_variables_ = true;
      return "${" + name + "}";
    }
    return {};
  }

  /// Makes the variables of a server's env file known to the draft, unless that changes another
  /// one.
  bool add_dotenv(const ComposeService& service, const std::string& file) {
    Variables own;
    for (const auto& [name, origin] : service.origins) {
      if (origin == file) own[name] = service.values.at(name);
    }
    const auto clashes = [&](const auto& one) {
      return known_.contains(one.first)
                 ? known_.at(one.first) != one.second
                 : RE2::PartialMatch(own_texts_, R"(\$\{?)" + RE2::QuoteMeta(one.first) + R"(\b)");
    };
    if (std::ranges::none_of(own, clashes)) {
      known_.merge(own);
      more_dotenv_.insert(file);
      return true;
    }

    const std::string note = fmt::format(
        "{}: the variables of {} clash with others of the same names. Put the user and the "
        "database of '{}' into its URL.",
        service.place, file, service.name);
    if (std::ranges::count(draft_.notes, note) == 0) draft_.notes.push_back(note);
    return false;
  }

  /// Compose takes a variable that is not set for an empty one, and our file has to say so.
  std::string text_for_draft(std::string text) {
    uses_variables_ = uses_variables_ || has_variable(text);
    std::set<std::string> unset;
    static_cast<void>(interpolate(text, project_.variables, &unset));
    for (const std::string& name : unset)
      RE2::GlobalReplace(&text, fmt::format(R"(\$(\{{{0}\}}|{0}\b))", name), "${" + name + ":-}");
    return text;
  }

  /// Escapes a value for its place in a URL, but leaves its variables as they are.
  static std::string part_of_url(const std::string& text) {
    if (has_variable(text)) return text;
    std::string plain = text;
    RE2::GlobalReplace(&plain, R"(\$\$)", "$");
    return percent_encoded(plain);
  }

  std::string url_of(const ComposeService& service, const std::string& scheme,
                     const std::string& address) {
    const ComposeFacts* login = &kind_named(scheme)->compose;
    const std::string user = reference_to(service, login->user);
    std::string password = reference_to(service, login->password);
    // A shell in the container may take the password from one of the service's variables.
    if (password.empty() && !login->password.empty() &&
        RE2::PartialMatch(service.raw_command, R"(--requirepass +["']?([^\s"']+))", &password)) {
      std::string name;
      const bool is_of_container = RE2::FullMatch(password, R"(\$\$\{?(\w+)\}?)", &name);
      password = is_of_container ? reference_to(service, name) : text_for_draft(password);
    }
    const std::string database = reference_to(service, login->database);
    std::string replica_set;
    RE2::PartialMatch(service.command, R"(--replSet[ =]+([\w-]+))", &replica_set);
    return fmt::format("{}://{}{}{}{}{}{}", scheme, part_of_url(user),
                       password.empty() ? "" : ":" + part_of_url(password),
                       user.empty() && password.empty() ? "" : "@", address,
                       database.empty() ? "" : "/" + part_of_url(database),
                       replica_set.empty() ? "" : "?replicaSet=" + replica_set);
  }

  void add_server(const ComposeService& service, const Image& image) {
    const Program preset = *preset_for(image.scheme == "http" ? "http://mock" : image.scheme);
    const int port = port_of(service, image, static_cast<int>(preset.ready.port));
    // A second database is a server of its own. The members of a cluster share one.
    const bool is_first = schemes_.insert(image.scheme).second;
    const bool is_separate = !is_first && !preset.script.empty();
    std::string name =
        is_separate || image.scheme == "http" ? in_lower_case(service.name) : preset.name;
    RE2::GlobalReplace(&name, "[^a-z0-9]", "-");
    const std::string prefix = name == preset.name ? "" : name + "=";

    const Result<std::string> installed = path_with(preset.package);
    DraftLine line{
        prefix + (is_first || is_separate
                      ? url_of(service, image.scheme, fmt::format("{}:{}", service.name, port))
                      : fmt::format("{}://{}:{}", image.scheme, service.name, port)),
        "", installed.has_value()};
    const std::optional<int> major = installed && image.major && !preset.package.version.empty()
                                         ? choices_.installed_major(preset)
                                         : std::nullopt;
    if (!installed) line.comment = installed.error().detail + ". Then enable its line in `with`.";
    if (installed && !image.substitute.empty())
      line.comment = fmt::format("'{}' has the image {}, and gets {}.", service.name, image.name,
                                 image.substitute);
    if (major && major != image.major)
      line.comment = fmt::format("'{}' has version {} of {}, and this machine has version {}.",
                                 service.name, *image.major, image.name, *major);
    if (!line.comment.empty()) draft_.notes.push_back(service.place + ": " + line.comment);
    draft_.add("with", {line.value, installed ? "" : line.comment, line.is_active});

    std::set<std::string> addresses;
    for (const std::string& host : service.hosts) {
      if (host != service.name) addresses.insert(fmt::format("{}:{}", host, port));
    }
    for (const ComposePort& one : service.ports) {
      const bool is_its_port =
          one.target == port || (image.name == "redpanda" && one.target == 18081);
      if (is_its_port && one.published != 0)
        addresses.insert(fmt::format("localhost:{}", one.published));
    }
    for (const std::string& address : addresses) {
      if (is_separate || std::ranges::count(preset.addresses, address) == 0)
        draft_.add("with",
                   {fmt::format("{}{}://{}", prefix, image.scheme, address), "", line.is_active});
    }
    add_initial_files(service, name, line.is_active && !preset.script.empty());
  }

  /// Returns the port in the container, which may not be the usual one.
  static int port_of(const ComposeService& service, const Image& image, int usual) {
    if (image.port != 0) return image.port;
    int stated = 0;
    if (image.name != "redpanda" &&
        RE2::PartialMatch(service.command,
                          R"((?:^| )(?:--port|-p|--address)[ =]+["']?[\w.]*?:?(\d+)\b)", &stated))
      return stated;
    if (image.scheme == "http") usual = 8080;
    const bool is_exposed = std::ranges::count(service.ports, usual, &ComposePort::target) > 0;
    const bool is_clear = service.ports.size() == 1 && image.name != "redpanda" &&
                          !kind_named(image.scheme)->compose.has_other_ports;
    return !is_exposed && is_clear ? service.ports.front().target : usual;
  }

  void add_initial_files(const ComposeService& service, const std::string& server, bool can_run) {
    for (const auto& [target, source] : service.mounts) {
      const bool is_initial = target.starts_with("/docker-entrypoint-initdb.d");
      if (!is_initial && source.has_extension() && read_if_there(source))
        draft_.notes.push_back(fmt::format("{}: '{}' mounts {}, which our server does not read.",
                                           service.place, service.name, source.string()));
      if (!is_initial) continue;
      const std::vector<std::filesystem::path> files = sql_files_at(source);
      for (const std::filesystem::path& file : files)
        draft_.add("setup", {server + ":" + file.string(), "", can_run});

      std::error_code ignored;
      std::vector<std::string> others;
      if (files.empty() && !std::filesystem::is_directory(source, ignored))
        others.push_back(source);
      for (const auto& entry : std::filesystem::directory_iterator(source, ignored)) {
        if (RE2::PartialMatch(entry.path().string(), R"(\.(sh|js|gz|xz|zst)$|\s.*\.sql$)"))
          others.push_back(entry.path());
      }
      std::ranges::sort(others);
      if (!others.empty())
        draft_.notes.push_back(fmt::format(
            "{}: '{}' starts with {}, which is missing or no SQL. Put its work into `setup`.",
            service.place, service.name, fmt::join(others, ", ")));
    }
  }

  DraftVariables variables_of(const ComposeService& service,
                              const std::filesystem::path& directory) {
    DraftVariables variables;
    uses_variables_ = uses_variables_ || !service.env_files.empty();
    for (const ComposeVariable& variable : service.environment) {
      DraftLine line{variable.text.value_or("${" + variable.name + "}")};
      line.is_active = variable.text || project_.variables.contains(variable.name);
      if (line.is_active) line.value = text_for_draft(line.value);
      // The program runs outside of its container, so a mounted file has its path in the project.
      for (const auto& [target, source] : service.mounts) {
        if (line.value == target || line.value.starts_with(target + "/"))
          line.value =
              source.lexically_proximate(directory).string() + line.value.substr(target.size());
      }
      variables.emplace_back(variable.name, line);
    }
    return variables;
  }

  void add_notes(const ComposeService* own) {
    const std::vector<std::string> servers = draft_.active("with");
    const bool has_s3 =
        std::ranges::any_of(servers, [](const std::string& one) { return one.starts_with("s3:"); });
    for (const std::string& bucket : buckets_) draft_.add("setup", {"s3:mb " + bucket, "", has_s3});

    std::vector<std::string>& notes = draft_.notes;
    std::string origin = fmt::format("From {}.", fmt::join(project_.files, ", "));
    if (own != nullptr) {
      origin += fmt::format(
          " The program is taken to be the service '{}', and has its variables (--service names "
          "another).",
          own->name);
    } else if (!draft_.command.empty()) {
      origin +=
          " No service is taken to be the program, so it has no variables from there (--service "
          "names one).";
    }
    if (!brokers_.empty())
      origin += fmt::format(" Faultline's brokers replace {}.", fmt::join(brokers_, ", "));
    notes.insert(notes.begin(), origin);

    if (!brokers_.empty() && draft_.command.empty()) draft_.add("with", {"kafka"});
    if (!draft_.services.empty() && !draft_.command.empty())
      notes.emplace_back(
          "The other built services are in the file, commented out. To test all of them together, "
          "run `init` without a command.");
    if (!unknown_.empty())
      notes.push_back(
          fmt::format("Not started, because Faultline does not know how: {}. If the program "
                      "needs one, add a mock server (http://HOST:PORT) or a FILE.toml that starts "
                      "it to `with` (docs/applications/dependencies.md).",
                      fmt::join(unknown_, ", ")));
    if (!monitoring_.empty())
      notes.push_back(
          fmt::format("Left out as dashboards and monitoring: {}.", fmt::join(monitoring_, ", ")));
    if (!inactive_.empty())
      notes.push_back(
          fmt::format("Left out without their --profile: {}.", fmt::join(inactive_, ", ")));
    notes.insert(notes.end(), project_.warnings.begin(), project_.warnings.end());
  }

  const ComposeProject& project_;
  const ComposeChoices& choices_;
  Draft& draft_;

  std::set<std::string> enabled_;  // The application and all that it depends on.
  std::set<std::string> schemes_;
  std::set<std::string> buckets_;
  std::set<std::string> more_dotenv_;
  Variables known_ = project_.variables;  // With those of `more_dotenv_`.
  std::string own_texts_;                 // The application's variables, before interpolation.
  bool uses_variables_ = false;
  std::vector<const ComposeService*> jobs_;
  // The services, for the notes.
  std::vector<std::string> brokers_;
  std::vector<std::string> unknown_;
  std::vector<std::string> monitoring_;
  std::vector<std::string> inactive_;
};

}  // namespace

Result<> add_compose_project(const ComposeProject& project, const ComposeChoices& choices,
                             Draft& draft) {
  return ComposeDrafter(project, choices, draft).add_all();
}

}  // namespace faultline::harness
