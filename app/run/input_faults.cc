#include "app/run/input_faults.h"

#include <fmt/format.h>

#include "app/model/applications.h"
#include "app/records/bad_records.h"

namespace faultline::harness {

void InputFaults::inject(const FaultSpec& fault) {
  waiting_.push_back(&fault);
  trace_.idle_faults.insert(fault.id);
}

Result<> InputFaults::apply(std::vector<InputRecord>& records, bool is_burst, InputWriter& writer) {
  for (auto fault = waiting_.begin(); is_burst && fault != waiting_.end();) {
    bool has_applied = false;
    for (std::size_t index = 0; index < records.size() && !has_applied; ++index)
      has_applied = TRY(apply_at(index, **fault, records, writer));
    if (has_applied) trace_.idle_faults.erase((*fault)->id);
    fault = has_applied ? waiting_.erase(fault) : std::next(fault);
  }

  for (InputRecord& input : records) {
    client::ProducerRecord& record = input.record;
    if (move_ && record.topic == move_->model.topic && record.partition == move_->model.partition &&
        client::text_of(record.key) == client::text_of(move_->model.key))
      record.partition = move_->partition;
  }
  return {};
}

Result<bool> InputFaults::apply_at(std::size_t index, const FaultSpec& fault,
                                   std::vector<InputRecord>& records, InputWriter& writer) {
  InputRecord copy = records[index];
  const std::string topic = copy.record.topic;
  const bool is_message = copy.channel.is_topic() || (fault.kind != FaultKind::add_partition &&
                                                      is_queue(scenario_, copy.channel));
  if (!is_message || !copy.recorded.empty() || copy.is_damaged ||
      (!fault.topic.empty() && fault.topic != topic))
    return false;

  if (fault.kind == FaultKind::add_partition) {
    if (move_) return false;
    move_ = {copy.record, TRY(writer.add_partition(topic))};
    disturbance_.new_partition = fmt::format("{}-{}", topic, move_->partition);
    return true;
  }

  if (fault.kind == FaultKind::bad_record) {
    const std::string form = fault.form.empty() ? "malformed" : fault.form;
    std::optional<client::ProducerRecord> bad = damaged(copy.record, form);
    if (!bad || disturbance_.bad_input) return false;
    copy = {copy.number, copy.channel, *std::move(bad), "", /*is_damaged=*/true};
    bad_form_ = form;
    disturbance_.bad_input = copy.number;
    disturbance_.affects_key = may_change_state(client::text_of(records[index].record.value), form);
  }
  records.insert(records.begin() + static_cast<std::ptrdiff_t>(index) + 1, std::move(copy));
  return true;
}

void InputFaults::on_fed(const InputRecord& input, const Receipt& receipt) {
  if (input.is_damaged)
    disturbance_.bad_text =
        fmt::format("the bad record {} of {} ({})", receipt.position, receipt.queue, bad_form_);
}

}  // namespace faultline::harness
