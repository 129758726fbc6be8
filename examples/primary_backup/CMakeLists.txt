# A user's own system and its trial: the system includes the seam only, the trial the library of properties.
faultline_component(primary_backup examples/primary_backup DEPS property sim runtime base)
