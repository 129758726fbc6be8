#include "app/project/compose_draft.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "app/project/compose_jobs.h"
#include "app/project/compose_roles.h"
#include "app/project/compose_servers.h"
#include "app/project/dockerfile.h"
#include "app/project/file_watchers.h"
#include "app/project/images.h"
#include "app/project/repository.h"
#include "app/records/text.h"
#include "base/text.h"
#include "sim/process/command.h"

namespace faultline::harness {
namespace {

class ComposeDrafter {
 public:
  ComposeDrafter(const ComposeProject& project, const ComposeChoices& choices,
                 const ComposeService* own, Draft& draft)
      : project_(project), choices_(choices), own_(own), draft_(draft) {}

  void add_all() {
    enable(own_);
    for (const ComposeService& service : project_.services) {
      if (&service != own_) add_service(service);
    }
    if (own_ != nullptr) {
      for (const std::string& file : own_->env_files) draft_.add("env_file", {file});
      draft_.environment = variables_.variables_of(*own_, ".");
      draft_.count = instances_of(*own_);
      note_ignored_keys(*own_);
    }
    servers_.finish();
    for (std::size_t index = 0; index < built_.size(); ++index)
      publish_ports(*built_[index], draft_.services[index]);
    for (const ComposeService* job : jobs_) add_job(*job);

    variables_.add_dotenv_files();
    add_notes();
  }

 private:
  void enable(const ComposeService* service) {
    if (service == nullptr || !enabled_.insert(service->name).second) return;
    for (const ComposeService& other : project_.services) {
      if (service->dependencies.contains(other.name)) enable(&other);
    }
  }

  void add_service(const ComposeService& service) {
    if (!has_profile(service, choices_) && !enabled_.contains(service.name))
      return inactive_.push_back(
          fmt::format("{} ({})", service.name, fmt::join(service.profiles, ", ")));

    if (service.replicas == 0)
      return draft_.notes.push_back(
          fmt::format("{}: '{}' has 0 replicas, and is left out.", service.place, service.name));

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
    const bool has_steps = servers_.add_steps_in(service, script);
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
      servers_.add_broker(service, image);
    } else if (image.role == Image::Role::server) {
      servers_.add_server(service, image);
      note_ignored_keys(service);
    } else if (image.role == Image::Role::monitoring) {
      monitoring_.push_back(service.name);
    } else if (!service.dockerfile.empty()) {
      add_built(service);
    } else {
      unknown_.push_back(fmt::format("{} ({})", service.name, service.image));
    }
  }

  void note_ignored_keys(const ComposeService& service) {
    for (const std::string& key : service.ignored_keys) ignored_[key].push_back(service.name);
  }

  int instances_of(const ComposeService& service) {
    constexpr int instances_max = 16;  // The limit of the key `count`.
    const int count = std::clamp(service.replicas, 1, instances_max);
    if (service.replicas > 1)
      draft_.notes.push_back(fmt::format("{}: '{}' has {} replicas, and gets {} instances.",
                                         service.place, service.name, service.replicas, count));
    return count;
  }

  /// Lets the others reach a service through Docker's host. An address cannot change the port of a
  /// service, so a variable with such an address gets the service's own.
  void publish_ports(const ComposeService& service, DraftService& added) {
    for (const std::string& host : docker_hosts_in(project_)) {
      for (const auto& [published, target] : service.ports) {
        const std::string address = fmt::format("{}:{}", host, published);
        if (published == target) added.addresses.push_back(address);
        if (published == target || published == 0 || !added.name.is_active) continue;

        const std::string own = fmt::format("{}:{}", added.name.value, target);
        for (DraftService& caller : draft_.services) {
          for (auto& [name, line] : caller.environment)
            RE2::GlobalReplace(&line.value, RE2::QuoteMeta(address) + R"(\b)", own);
        }
        draft_.notes.push_back(fmt::format(
            "{}: {} replaces {} in each `environment`. Change any other setting that has it.",
            service.place, own, address));
      }
    }
  }

  /// Returns whether the command had a watcher. It is empty then if no other one is known.
  bool drop_file_watcher(ComposeService service, BuiltCommand& built) {
    const auto unwatched = [](const BuiltCommand& one) {
      return without_file_watcher(one.words,
                                  read_if_there(one.directory / "package.json").value_or(""));
    };
    const std::optional<std::vector<std::string>> words = unwatched(built);
    if (!words) return false;
    built.words = *words;

    // The last stage of the usual Dockerfile is normally the one for production.
    service.stage = service.command = service.entrypoint = "";
    for (const std::filesystem::path& file :
         {service.dockerfile, service.dockerfile.parent_path() / "Dockerfile"}) {
      BuiltCommand other = built_command(service, read_if_there(file).value_or(""));
      if (built.words.empty() && !other.words.empty() && !unwatched(other))
        built = std::move(other);
    }
    if (!built.words.empty() && draft_.command.empty())
      draft_.notes.push_back(fmt::format(
          "{}: '{}' starts with a file watcher, which would hide its crashes. The test runs `{}`.",
          service.place, service.name, fmt::join(built.words, " ")));
    return true;
  }

  /// A command on the command line asks for a test of that one program.
  void add_built(const ComposeService& service) {
    BuiltCommand built = built_command(service, read_if_there(service.dockerfile).value_or(""));
    const bool had_watcher = drop_file_watcher(service, built);
    built_.push_back(&service);
    DraftService& added = draft_.services.emplace_back(
        DraftService{{in_lower_case(service.name), "From " + service.dockerfile.string() + ".",
                      draft_.command.empty()},
                     built.words});
    RE2::GlobalReplace(&added.name.value, "[^a-z0-9]", "-");
    if (built.directory != ".") added.directory = built.directory;
    std::ranges::remove_copy(service.hosts, std::back_inserter(added.hosts), added.name.value);
    added.count = instances_of(service);
    if (added.name.is_active) note_ignored_keys(service);
    added.env_files = service.env_files;
    added.environment = variables_.variables_of(service, built.directory);
    variables_.add_references(built, added.environment);
    for (auto& [name, value] : built.environment) {
      RE2::GlobalReplace(&value, R"(\$)", "$$");
      if (!service.values.contains(name) && !built.variables.contains(name))
        added.environment.push_back({name, {value}});
    }

    if (!added.command.empty())
      added.command.front() = tool_of_project(added.command.front(), built.directory, draft_);
    std::string obstacle = "Its Dockerfile has no command, so fill one in.";
    if (had_watcher)
      obstacle =
          "Its command is a file watcher, which would hide its crashes. Give it the program "
          "itself, in this test or in a further --compose file.";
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

  void add_job(const ComposeService& job) {
    const std::vector<DraftLine> steps = steps_of_job(job, servers_.database_of(job), draft_);
    for (const DraftLine& step : steps) draft_.add("setup", step);
    draft_.notes.push_back(fmt::format("{}: '{}' prepares a server{}", job.place, job.name,
                                       steps.empty()
                                           ? ", and is not run. Put its work into `setup`."
                                           : ", so its work is in `setup`."));
    if (steps.empty() || job.dockerfile.empty()) return;

    for (const std::string& file : job.env_files) draft_.add("env_file", {file});
    variables_.add_references(built_command(job, ""), draft_.environment);

    for (const auto& [name, line] : variables_.variables_of(job, ".")) {
      if (has_variable(line.value) &&
          std::ranges::count(draft_.environment, name, &DraftVariables::value_type::first) == 0)
        draft_.environment.emplace_back(name, line);
    }
  }

  void add_notes() {
    std::vector<std::string>& notes = draft_.notes;
    std::string origin = fmt::format("From {}.", fmt::join(project_.files, ", "));
    if (own_ != nullptr) {
      origin += fmt::format(
          " The program is taken to be the service '{}', and has its variables (--service names "
          "another).",
          own_->name);
    } else if (!draft_.command.empty()) {
      origin +=
          " No service is taken to be the program, so it has no variables from there (--service "
          "names one).";
    }
    notes.insert(notes.begin(), origin);

    std::vector<std::string> keys;
    for (const auto& [key, names] : ignored_)
      keys.push_back(fmt::format("`{}` ({})", key, fmt::join(names, ", ")));
    if (!keys.empty())
      notes.push_back(fmt::format("Keys that the test ignores: {}.", fmt::join(keys, ", ")));

    if (draft_.clusters.size() == 1 && draft_.command.empty()) draft_.add("with", {"kafka"});
    if (!draft_.services.empty() && !draft_.command.empty())
      notes.emplace_back(
          "The other built services are in the file, commented out. To test all of them together, "
          "run `init` without a command.");
    if (!unknown_.empty())
      notes.push_back(
          fmt::format("Not started, because Faultline does not know how: {}. If the program "
                      "needs one, add a mock server (http://HOST:PORT) or a FILE.toml that starts "
                      "it to `with` (docs/guides/applications/servers.md).",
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
  const ComposeService* const own_;  // The tested service, if there is one.
  Draft& draft_;
  VariableDrafter variables_{project_, own_, draft_};
  ServerDrafter servers_{project_, choices_, variables_, draft_};

  std::set<std::string> enabled_;  // The application and all that it depends on.
  std::vector<const ComposeService*> jobs_;
  std::vector<const ComposeService*> built_;  // One for each service of the draft.
  // The services, for the notes.
  std::map<std::string, std::vector<std::string>> ignored_;  // By the key that they have.
  std::vector<std::string> unknown_;
  std::vector<std::string> monitoring_;
  std::vector<std::string> inactive_;
};

}  // namespace

Result<> add_compose_project(const ComposeProject& project, const ComposeChoices& choices,
                             Draft& draft) {
  ComposeDrafter(project, choices, TRY(tested_service(project, choices, draft)), draft).add_all();
  return {};
}

}  // namespace faultline::harness
