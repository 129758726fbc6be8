faultline_component(group
  WARM migration.cc joining.cc group_machine_admin.cc group_machine_members.cc
    share_assignor.cc share_group.cc share_target.cc
  DEPS coordinator_common config metadata protocol codec base
  LIBS fmt::fmt)
