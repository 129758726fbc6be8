// Translates the settings of Spring Boot's Kafka clients and of Spring Cloud Stream's binder, from
// any file format.
//
// Sources: Spring Boot, "Integration Properties" and "Relaxed Binding"; Spring for Apache Kafka,
// "Committing Offsets"; Spring Cloud Stream, "Kafka Binder Properties".
#pragma once

#include <vector>

#include "harness/systems/broker/assess/input/settings_file.h"

namespace faultline::harness::assess {

/// Sets `doubt` in the statements of one YAML document if the document applies only to a Spring
/// profile.
void mark_spring_profile(std::vector<Statement>& statements);

/// Replaces Spring properties with the settings that its Kafka clients receive. Also adds Spring's
/// defaults where they differ from Kafka's. A file without Spring properties is left unchanged.
void translate_spring_names(SettingsFile& file);

}  // namespace faultline::harness::assess
