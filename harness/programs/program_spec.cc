#include "harness/programs/program_spec.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "base/shell_quote.h"
#include "harness/programs/template.h"
#include "sim/process/command.h"

namespace faultline::harness {
namespace {

void check_probe(const ProbeSpec& probe, const std::string& path, Problems& problems) {
  const std::array patterns{&probe.line, &probe.request, &probe.creates, &probe.renames,
                            &probe.writes};
  if (std::ranges::count(patterns, false, &std::string::empty) != 1)
    return problems.add(path, "expected one of line, request, creates, renames and writes");
  for (const std::string* text : patterns) {
    if (const RE2 pattern(*text, RE2::Quiet); !pattern.ok())
      problems.add(path, "not a regular expression: " + pattern.error());
  }
}

}  // namespace

EnumNames<FileSystem> names_of(FileSystem) {
  static constexpr auto names = std::to_array<std::pair<FileSystem, std::string_view>>(
      {{FileSystem::ext4, "ext4"},
       {FileSystem::posix, "posix"},
       {FileSystem::ext4_sync, "ext4-sync"}});
  return names;
}

void describe(Fields& fields, Readiness& ready) {
  fields.add("line", ready.line, fixed);
  fields.add("port", ready.port, {.max = 65535, .fixed = true});
  fields.add("within", ready.within, fixed);
}

void describe(Fields& fields, Package& package) {
  fields.add("name", package.name, fixed);
  fields.add("executable", package.executable, fixed);
  fields.add("directories", package.directories, fixed);
  fields.add("is_in_debian", package.is_in_debian, fixed);
  fields.add("version", package.version, fixed);
}

void describe(Fields& fields, ProbeSpec& probe) {
  fields.add("line", probe.line, fixed);
  fields.add("request", probe.request, fixed);
  fields.add("creates", probe.creates, fixed);
  fields.add("renames", probe.renames, fixed);
  fields.add("writes", probe.writes, fixed);
}

void read_value(const Source& source, Named<ProbeSpec>& probes) {
  probes.clear();
  if (source.node.kind != Node::Kind::table) return source.expected("a table");
  for (const Node::Entry& entry : source.node.entries) {
    const Source stated = source.below(entry.key, entry.value);
    if (entry.value.kind == Node::Kind::table) {
      fields_of(probes[entry.key]).read(stated);
    } else {
      read_value(stated, probes[entry.key].line);
    }
  }
}

Result<std::string> path_with(const Package& package) {
  const char* inherited = sim::process::inherited_value("PATH");
  const std::string path = inherited != nullptr ? inherited : "/usr/bin:/bin";
  if (package.executable.empty()) return "PATH=" + path;

  const std::optional<std::string> directory =
      sim::process::directory_with(package.executable, package.directories);
  if (directory) return "PATH=" + *directory + ":" + path;
  return Error(Errc::not_found,
               "'" + package.executable + "' is not installed. " +
                   (package.is_in_debian ? "On Debian: sudo apt install "
                                         : "With conda: conda install -c conda-forge ") +
                   package.name +
                   ". A server from conda-forge is found while its environment is active");
}

void describe(Fields& fields, ProgramSpec& program) {
  fields.add("command", program.command, fixed);
  fields.add("init", program.init, fixed);
  fields.add("package", program.package, fixed);
  fields.add("parameters", program.parameters, fixed);
  fields.add("directory", program.directory, fixed);
  fields.add("user", program.user, fixed);
  fields.add("file_system", program.file_system, fixed);
  fields.add("ready", program.ready, fixed);
  fields.add("environment", program.environment, fixed);
  fields.add("inherit_environment", program.inherit_environment, fixed);
  fields.add("files", program.files, fixed);
  fields.add("mounts", program.mounts, fixed);
  fields.add("probes", program.probes, fixed);
  fields.add("actions", program.actions, fixed);
  fields.add("save_data", program.save_data, fixed);
}

ExternalProgram external_program(const ProgramSpec& program) {
  std::string text;
  if (!program.directory.empty()) text += "cd " + shell_quote(program.directory) + " &&";
  for (const auto& [variable, value] : program.environment)
    text += " " + shell_quote(variable) + "=" + shell_quote(value.text);
  std::string words;
  for (const std::string& word : program.command) words += " " + shell_quote(word);
  text += words;
  for (const auto& [name, content] : program.files)
    text += "\nwith the file " + shell_quote(name) + ":\n" + content.text;
  for (const auto& [name, real] : program.mounts)
    text += "\nwith the directory " + shell_quote(real.text) + " as " + shell_quote(name);
  if (!program.init.empty()) text += "\nafter the script:\n" + program.init;
  for (const auto& [name, script] : program.actions)
    text += "\nwith the action " + shell_quote(name) + ":\n" + script.text;
  for (const std::string& variable : program.inherit_environment)
    text += "\nwith your variable " + shell_quote(variable);
  for (const auto& [name, value] : program.parameters)
    text += "\nwith {{" + name + "}} = " + shell_quote(value.text);
  for (const std::string& directory : program.package.directories)
    text += "\nwith programs from " + shell_quote(directory);

  std::vector<std::string> needs;
  if (!program.package.name.empty()) needs.push_back("the package " + program.package.name);
  if (!words.empty()) needs.push_back("the program" + words);
  for (const auto& [name, real] : program.mounts) needs.push_back("the directory " + real.text);
  return {.description = text.substr(text.starts_with(' ') ? 1 : 0),
          .inherited_variables = program.inherit_environment,
          .needs = needs};
}

void check_program(const ProgramSpec& program, bool is_server, const TemplateNames& names,
                   const std::string& path, Problems& problems) {
  const auto check_template = [&](const std::string& key, const std::string& text) {
    if (const Result<std::string> filled = fill_template(text, program, "node-0", names); !filled)
      problems.add(path + "." + key, filled.error().detail);
  };

  if (program.command.empty() || program.command.front().empty())
    problems.add(path + ".command", "expected a program and its arguments");
  if (program.directory.find("{{") != std::string::npos)
    problems.add(
        path + ".directory",
        R"(templates are not expanded here; use command = ["sh", "-c", "cd {{data}} && exec ..."])");

  check_template("init", program.init);
  for (const std::string& word : program.command) check_template("command", word);
  for (const auto& [variable, value] : program.environment)
    check_template("environment." + quote_key(variable), value.text);
  for (const auto& [name, content] : program.files) {
    check_template("files." + quote_key(name), content.text);
    if (name.empty() || name.find('/') != std::string::npos)
      problems.add(path + ".files." + quote_key(name),
                   "expected the name of a file, without a directory");
  }

  for (const auto& [name, real] : program.mounts) {
    const bool is_plain = name.find('/') == std::string::npos && !name.starts_with('.');
    if (name.empty() || !is_plain || program.files.contains(name))
      problems.add(path + ".mounts." + quote_key(name),
                   "expected a name that is free in {{files}}, without a directory");
  }

  for (const auto& [name, script] : program.actions)
    check_template("actions." + quote_key(name), script.text);
  for (const auto& [name, probe] : program.probes)
    check_probe(probe, path + ".probes." + quote_key(name), problems);
  if (!is_server) refuse_keys_of_servers(program, path, problems);

  if (is_server && program.ready.line.empty() && program.ready.port == 0)
    problems.add(
        path + ".ready",
        "specify when the server is ready: ready.port = 4222, or ready.line = \"started\"");
  if (!is_server && program.ready != Readiness())
    problems.add(path + ".ready", "only a server has this key");
  if (const RE2 pattern(program.ready.line, RE2::Quiet); !pattern.ok())
    problems.add(path + ".ready.line", "not a regular expression: " + pattern.error());
}

void refuse_keys_of_servers(const ProgramSpec& program, const std::string& path,
                            Problems& problems) {
  const auto refuse = [&](bool is_stated, const char* key) {
    if (is_stated) problems.add(path + "." + key, "only a server under test has this key");
  };
  refuse(!program.probes.empty(), "probes");
  refuse(!program.actions.empty(), "actions");
  refuse(!program.mounts.empty(), "mounts");
  refuse(program.save_data, "save_data");
}

}  // namespace faultline::harness
