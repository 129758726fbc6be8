#include "sim/process/machine.h"

#include <utility>

#include "sim/process/container/copy_out.h"
#include "sim/process/supervisor.h"

namespace faultline::sim::process {
namespace {

class SupervisedMachine final : public Machine {
 public:
  explicit SupervisedMachine(std::shared_ptr<Container> container)
      : container_(std::move(container)) {}

  Result<Exit> run(Env& env, const OnLine& on_line) override {
    // A world may unwind this fiber after the machine is gone. The container has to outlive its
    // processes.
    const std::shared_ptr<Container> container = container_;
    const auto supervisor = std::make_shared<Supervisor>(env, *container, on_line, ++starts_);
    running_ = supervisor;
    return supervisor->run();
  }

  Result<Exit> exec(Env& env, const Command& command, const OnLine& on_line) override {
    const std::shared_ptr<Container> container = container_;
    return std::make_shared<Supervisor>(env, *container, on_line, ++starts_)->run(&command);
  }

  std::string take_file(const std::string& name, std::size_t bytes_max) override {
    return container_->take_file(name, bytes_max);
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

  Result<> erase_files() override {
    auto fresh = std::make_shared<Container>(container_->options());
    TRY(fresh->open());
    container_ = std::move(fresh);
    return {};
  }

  Result<> set_resolvable(bool resolvable) override {
    return container_->set_resolvable(resolvable);
  }

  MachineNotes notes() const override {
    MachineNotes notes = container_->notes;
    notes.mapped_files = container_->mapped_files.size();
    return notes;
  }

 private:
  std::shared_ptr<Container> container_;
  std::weak_ptr<Supervisor> running_;
  std::uint64_t starts_ = 0;
};

}  // namespace

Result<std::unique_ptr<Machine>> Machine::supervised(MachineOptions options) {
  auto container = std::make_shared<Container>(std::move(options));
  TRY(container->open());
  return std::unique_ptr<Machine>(std::make_unique<SupervisedMachine>(std::move(container)));
}

}  // namespace faultline::sim::process
