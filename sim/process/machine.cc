#include "sim/process/machine.h"

#include <utility>

#include "sim/process/container/copy_out.h"
#include "sim/process/inspector.h"
#include "sim/process/supervisor.h"

namespace faultline::sim::process {
namespace {

class SupervisedMachine final : public Machine, private Inspector {
 public:
  explicit SupervisedMachine(std::shared_ptr<Container> container)
      : container_(std::move(container)) {}

  Result<Exit> run(Env& env, const OnLine& on_line) override {
    // A world may unwind this fiber after the machine is gone. The container has to outlive its
    // processes.
    const std::shared_ptr<Container> container = container_;
    const auto supervisor = std::make_shared<Supervisor>(env, *container, on_line, ++starts_);
    running_ = supervisor;
    return supervisor->run(nullptr, std::exchange(file_watcher_, nullptr));
  }

  void watch_files(FileWatcher& watcher) override { file_watcher_ = &watcher; }

  Result<Exit> exec(Env& env, const Command& command, const OnLine& on_line) override {
    const std::shared_ptr<Container> container = container_;
    const auto supervisor = std::make_shared<Supervisor>(env, *container, on_line, ++starts_);
    last_command_ = supervisor;
    return supervisor->run(&command);
  }

  std::string take_file(const std::string& name, std::size_t bytes_max) override {
    return container_->take_file(name, bytes_max);
  }

  Result<> put_file(const std::string& name, std::string_view content) override {
    return container_->put_file(name, content);
  }

  Result<std::size_t> copy_out(const std::string& path, const std::string& target,
                               std::uint64_t bytes_max) override {
    return copy_from_container(*container_, path, target, bytes_max);
  }

  bool signal_handlers(int signal) override {
    const std::shared_ptr<Supervisor> supervisor = running_.lock();
    return supervisor && supervisor->signal_handlers(signal);
  }

  void terminate() override {
    if (const std::shared_ptr<Supervisor> supervisor = running_.lock()) supervisor->terminate();
  }

  void skip_time(Duration step) override {
    container_->skipped_time += step;
    if (const std::shared_ptr<Supervisor> supervisor = running_.lock()) supervisor->wake();
  }

  void hold_timers(bool is_on) override {
    if (const std::shared_ptr<Supervisor> supervisor = running_.lock())
      supervisor->hold_timers(is_on);
  }

  std::vector<ThreadName> threads_at_work(Duration within) override {
    const std::shared_ptr<Supervisor> supervisor = running_.lock();
    return supervisor ? supervisor->scheduler().threads_at_work(within) : std::vector<ThreadName>();
  }

  void set_lateness(const std::string& id, const std::optional<Lateness>& lateness) override {
    if (const auto supervisor = running_.lock()) supervisor->set_lateness(id, lateness);
  }

  Result<> erase_files() override {
    auto fresh = std::make_shared<Container>(container_->options());
    TRY(fresh->open());
    fresh->notes.was_preempted = container_->notes.was_preempted;
    container_ = std::move(fresh);
    return {};
  }

  Result<> set_resolvable(bool resolvable, std::function<void()> on_miss) override {
    return container_->set_resolvable(resolvable, std::move(on_miss));
  }

  MachineNotes notes() const override { return container_->notes; }

  Inspector* inspector() override { return this; }

 private:
  bool listens(std::uint16_t port) const override {
    const std::shared_ptr<Supervisor> supervisor = running_.lock();
    return supervisor && supervisor->listens(port);
  }

  Result<Descriptor> connect(std::uint16_t port, std::function<void()> on_data) override {
    const std::shared_ptr<Supervisor> supervisor = running_.lock();
    if (!supervisor) return Error(Errc::connection_refused);
    return supervisor->connect_from_outside(port, std::move(on_data));
  }

  void set_alone(bool is_alone) override {
    if (const auto supervisor = running_.lock()) supervisor->set_alone(is_alone);
  }

  void wake() override {
    if (const auto supervisor = running_.lock()) supervisor->notice_outside();
  }

  bool is_busy() const override {
    const std::shared_ptr<Supervisor> supervisor = running_.lock();
    return supervisor && supervisor->has_used_slice();
  }

  void wake_command() override {
    if (const auto supervisor = last_command_.lock()) supervisor->notice_outside();
  }

  bool is_command_reading(dev_t terminal) const override {
    const std::shared_ptr<Supervisor> supervisor = last_command_.lock();
    return supervisor && supervisor->is_reading(terminal);
  }

  std::shared_ptr<Container> container_;
  std::weak_ptr<Supervisor> running_;
  std::weak_ptr<Supervisor> last_command_;
  FileWatcher* file_watcher_ = nullptr;
  std::uint64_t starts_ = 0;
};

}  // namespace

Result<std::unique_ptr<Machine>> Machine::supervised(MachineOptions options) {
  auto container = std::make_shared<Container>(std::move(options));
  TRY(container->open());
  return std::unique_ptr<Machine>(std::make_unique<SupervisedMachine>(std::move(container)));
}

}  // namespace faultline::sim::process
