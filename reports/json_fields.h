// The lists of fields (base/json/fields.h) that several kinds of report share.
#pragma once

#include "base/json/fields.h"
#include "reports/impact_json.h"

namespace faultline::reports {

using faultline::JsonFields;

struct RecordHistory;
/// Both a report and the record of a run have a history.
void list_fields(const JsonFields& field, RecordHistory& it);
struct CauseGroup;
void list_fields(const JsonFields& field, CauseGroup& it);
struct Sequence;
void list_fields(const JsonFields& field, Sequence& it);
struct Explanation;
void list_fields(const JsonFields& field, Explanation& it);
struct Statistics;
void list_fields(const JsonFields& field, Statistics& it);

}  // namespace faultline::reports
