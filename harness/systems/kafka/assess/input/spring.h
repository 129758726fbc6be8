// The settings of Spring Boot's Kafka clients and of Spring Cloud Stream's binder, in any format.
//
// Sources: Spring Boot, "Integration Properties" and "Relaxed Binding"; Spring for Apache Kafka, "Committing Offsets"; Spring
// Cloud Stream, "Kafka Binder Properties".
#pragma once

#include <vector>

#include "harness/systems/kafka/assess/input/settings_file.h"

namespace faultline::harness::assess {

/// Gives the statements of one YAML document a doubt if that document holds only for a profile.
void mark_spring_profile(std::vector<Statement>& statements);

/// Replaces Spring's statements by those that its clients get, and adds the defaults in which Spring differs from Kafka.
/// It changes nothing in a file without such statements.
void translate_spring_names(SettingsFile& file);

}  // namespace faultline::harness::assess
