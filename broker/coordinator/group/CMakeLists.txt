faultline_component(group
  WARM migration.cc joining.cc group_machine_admin.cc group_machine_members.cc
  DEPS coordinator_common config metadata protocol codec base
  LIBS fmt::fmt)
