faultline_component(observe campaign/observe DEPS trial capture page PRIVATE_LIBS fmt::fmt)
# It includes the codec's definitions, with which its neighbours would compile the codec of every Kafka message once more.
set_source_files_properties(quorum_content.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
