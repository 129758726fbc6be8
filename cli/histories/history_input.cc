#include "cli/histories/history_input.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "base/text.h"
#include "checkers/clients/history_file.h"
#include "checkers/formats/merged_reader.h"

namespace faultline::cli {
namespace {

std::string name_of_path(const std::string& path) { return path == "-" ? "stdin" : path; }

// A line of a log may begin with '<' too.
bool is_page(std::string_view sample) {
  constexpr std::string_view doctype = "<!doctype html";
  return in_lower_case(sample.substr(0, doctype.size())) == doctype;
}

Result<std::size_t> read_chunk(std::FILE* file, std::span<char> span) {
  const std::size_t count = std::fread(span.data(), 1, span.size(), file);
  if (count == 0 && std::ferror(file) != 0) return Error(Errc::io_error, std::strerror(errno));
  return count;
}

Error unsupported(const formats::TextInput& input, const formats::Guess& guess) {
  return input.error(
      0, fmt::format("this {} the workload {} ({}), which is not supported; "
                     "docs/guides/histories/README.md lists those that are",
                     guess.tentative ? "looks like" : "is", guess.unsupported, guess.reason));
}

std::uint64_t size_of(std::FILE* file) {
  struct stat status{};
  return ::fstat(::fileno(file), &status) == 0 && status.st_size > 0
             ? static_cast<std::uint64_t>(status.st_size)
             : 0;
}

// Returns the last complete lines of `file` after the byte offset `from`, or an empty string for a
// pipe.
std::string last_lines(std::FILE* file, std::uint64_t from) {
  const std::uint64_t size = size_of(file);
  std::string text(std::min<std::uint64_t>(size - std::min(size, from), formats::sample_bytes),
                   '\0');
  const ssize_t count =
      ::pread(::fileno(file), text.data(), text.size(), static_cast<off_t>(size - text.size()));
  const std::size_t line_end = text.find('\n');
  return count != std::ssize(text) || line_end == std::string::npos ? std::string()
                                                                    : text.substr(line_end + 1);
}

}  // namespace

Result<std::unique_ptr<HistoryInput>> HistoryInput::open(std::span<const std::string> paths,
                                                         std::optional<formats::Format> format,
                                                         HistoryPacker* packer) {
  std::unique_ptr<HistoryInput> result(new HistoryInput);
  result->packer_ = packer;
  for (const std::string& path : paths) TRY(result->add(path));

  const formats::TextInput& first = *result->parts_.front().input;
  result->name_ =
      name_of_path(paths.front()) +
      (paths.size() > 1 ? fmt::format(" and {} more", paths.size() - 1) : std::string());
  result->format_ = format ? *format : TRY(result->format_of(first));

  std::vector<formats::NamedReader> readers;
  for (const Part& part : result->parts_) {
    const formats::Format own = format ? *format : TRY(result->format_of(*part.input));
    if (own != result->format_) {
      return part.input->error(
          0, fmt::format("this looks like the format {}, and {} like {}; files to be merged must "
                         "have the same format",
                         to_string(own), first.name(), to_string(result->format_)));
    }
    if (result->parts_.size() > 1 && own == formats::Format::jsonl &&
        checkers::states_guarantees(part.input->window())) {
      return part.input->error(0,
                               "this is the whole history of a run, with its own guarantees, so it "
                               "cannot be merged; pass it alone");
    }
    readers.push_back({part.input->name(), make_reader(own, *part.input)});
  }
  result->reader_ = readers.size() == 1 ? std::move(readers.front().reader)
                                        : make_merged_reader(std::move(readers));
  return result;
}

Result<> HistoryInput::add(const std::string& path) {
  std::FILE* file = path == "-" ? stdin : std::fopen(path.c_str(), "rb");
  if (file == nullptr)
    return Error(Errc::not_found, fmt::format("{}: {}", path, std::strerror(errno)));

  Part part = TRY(open_part(file, name_of_path(path)));
  if (is_page(part.input->window())) return add_report(*part.input);
  add_part(std::move(part));
  return {};
}

// The files become temporary ones, so that they are read exactly as the originals were.
Result<> HistoryInput::add_report(formats::TextInput& page) {
  const std::string& name = page.name();
  while (!page.complete()) TRY(page.grow());
  const Result<std::vector<UnpackedFile>> unpacked = history_in_report(page.window());
  if (!unpacked) return Error(Errc::malformed, name + ": " + unpacked.error().detail);

  for (const auto& [inner_name, content] : *unpacked) {
    std::unique_ptr<std::FILE, CloseFile> copy(std::tmpfile());
    if (!copy || std::fwrite(content.data(), 1, content.size(), copy.get()) != content.size() ||
        std::fseek(copy.get(), 0, SEEK_SET) != 0)
      return Error(Errc::io_error, fmt::format("{}: its history cannot be unpacked: {}", name,
                                               std::strerror(errno)));
    add_part(TRY(open_part(copy.release(), inner_name)));
  }
  return {};
}

// The sample may turn out to be a page, so it is packed only by add_part().
Result<HistoryInput::Part> HistoryInput::open_part(std::FILE* file, const std::string& name) {
  Part part;
  part.file.reset(file);
  part.input = std::make_unique<formats::TextInput>(
      [this, file, number = parts_.size()](std::span<char> span) {
        Result<std::size_t> count = read_chunk(file, span);
        if (count && packer_ != nullptr && number < parts_.size())
          packer_->add(number, {span.data(), *count});
        return count;
      },
      name);
  TRY(formats::load_sample(*part.input));
  if (part.input->window().empty()) return Error(Errc::malformed, name + ": the file is empty");
  return part;
}

void HistoryInput::add_part(Part part) {
  if (packer_ != nullptr) packer_->add(parts_.size(), part.input->window());
  size_ += size_of(part.file.get());
  parts_.push_back(std::move(part));
}

Result<formats::Format> HistoryInput::format_of(const formats::TextInput& input) const {
  if (const auto format = formats::detect_format(input.window())) return *format;
  std::string names;
  for (const formats::Format format : formats::all_formats())
    names += fmt::format("{}{}", names.empty() ? "" : ", ", to_string(format));
  return input.error(
      0, fmt::format(
             "this looks like none of the known formats; if it is one of them, pass --format {}",
             names));
}

std::vector<std::string> HistoryInput::file_names() const {
  std::vector<std::string> names;
  for (const Part& part : parts_) names.push_back(part.input->name());
  return names;
}

std::uint64_t HistoryInput::bytes_read() const {
  std::uint64_t bytes = 0;
  for (const Part& part : parts_) bytes += part.input->consumed();
  return bytes;
}

// The sample includes the file's last lines, because drains and final reads come at the end of a
// history.
formats::Guess HistoryInput::guess_of(const Part& part) const {
  const std::string_view first = part.input->window();
  if (part.input->complete()) return formats::guess_workload(format_, first, true);
  const std::string sample =
      std::string(formats::without_last_event(first)) + last_lines(part.file.get(), first.size());
  return formats::guess_workload(format_, sample, true);
}

bool HistoryInput::states_guarantees() const {
  return parts_.size() == 1 && format_ == formats::Format::jsonl &&
         checkers::states_guarantees(parts_.front().input->window());
}

Result<> HistoryInput::check_supported() const {
  for (const Part& part : parts_) {
    const formats::Guess guess = guess_of(part);
    if (!guess.unsupported.empty() && !guess.tentative) return unsupported(*part.input, guess);
  }
  return {};
}

// One of several files may contain only reads, so the first file that reveals the workload decides.
Result<formats::Guess> HistoryInput::guess_workload(std::string_view fix) const {
  formats::Guess last;
  for (const Part& part : parts_) {
    const formats::Guess guess = guess_of(part);
    const bool tells = guess.workload || !guess.unsupported.empty();
    if (tells || !last.tentative) last = guess;
    if (tells && !guess.tentative) break;
  }

  if (last.workload) return last;
  if (!last.unsupported.empty()) return unsupported(*parts_.front().input, last);
  return parts_.front().input->error(
      0, fmt::format("the kind of history cannot be detected from the file ({}); {}", last.reason,
                     fix));
}

}  // namespace faultline::cli
