# What the systems that run brokers have in common about their disks.
faultline_component(broker_disks
  DEPS harness quorum_monitors node group log
  PRIVATE_LIBS fmt::fmt)
