#include "broker/founding/container_file.h"

#include "broker/node/data_directory.h"
#include "quorum/store/directory_owner.h"
#include "runtime/small_files.h"

namespace faultline::founding {
namespace {

constexpr std::string_view container_file_name = "container";
constexpr std::size_t container_file_bytes_max = 100;

}  // namespace

Result<ContainerFile> read_container_file(Env& env, Duration timeout) {
  const Result<Slice> content = read_with_retries(env.disk, env.clock, container_file_name,
                                                  container_file_bytes_max, timeout);
  if (!content && content.error() == Errc::not_found) return ContainerFile();
  if (!content) return content.error();

  const std::string_view text = as_text(*content).substr(0, as_text(*content).find('\n'));
  if (text == "sole") return ContainerFile{ContainerFile::State::sole};
  if (text == "member") return ContainerFile{ContainerFile::State::member};
  if (const Result<Uuid> id = parse_uuid(text); id && !id->is_zero())
    return ContainerFile{ContainerFile::State::waiting, *id};
  return Error(Errc::corrupt,
               "the file `container` of the data directory is damaged: write `member` into it, or "
               "`sole` for a cluster of one");
}

Result<> write_container_file(Env& env, const ContainerFile& file, Duration timeout) {
  ENSURE(file.state != ContainerFile::State::none);
  std::string text = file.state == ContainerFile::State::sole ? "sole" : "member";
  if (file.state == ContainerFile::State::waiting) text = to_string(file.directory_id);
  return replace_file(env.disk, container_file_name, Slice::copy_of(text + "\n"),
                      after(env.clock.now(), timeout));
}

Result<std::optional<Identity>> read_identity(Env& env, Duration timeout) {
  TRY(quorum::check_directory_owner(env.disk, env.clock, quorum::ServerKind::broker, timeout));
  const Result<std::unique_ptr<DataDirectory>> directory =
      DataDirectory::open(env, std::nullopt, timeout);
  if (directory)
    return std::optional(Identity{(*directory)->node_id(), (*directory)->cluster_id()});
  if (directory.error() == Errc::not_found) return std::optional<Identity>();
  return directory.error();
}

}  // namespace faultline::founding
