"""Small scenarios for the tables of this folder."""

VALID = """duration = "1s"
topic = [{ name = "t" }]
producer = [{ name = "writer", every = "20ms" }]
"""
KILLED = VALID + 'fault = [{ at = "500ms", kind = "kill", restart_after = "50ms" }]\n'
LOSING = (
    VALID.replace('"t" }', '"t", config = { "flush.messages" = 1000000 } }')
    + 'fault = [{ at = "900ms", kind = "power_loss", restart_after = "50ms" }]\n'
)
STUCK = VALID + 'cluster.config = { "max.connections" = 1 }\nliveness.bound = "1s"\n'
MISSED = VALID + 'fault = [{ at = "0s", kind = "kill", node = "actor", when = "log_truncated" }]\n'
IDLE_FAULT = VALID + 'fault = [{ at = "500ms", kind = "read_error", for = "1ns" }]\n'
RESTORED = (
    VALID
    + 'cluster.brokers = 3\nfault = [{ at = "200ms", kind = "restore_backup", for = "500ms" }]\n'
)
UNCHECKED = KILLED + "checks.log = false\n"
UNCHECKED_PROPERTY = KILLED + 'property = [{ command = "exit 7" }]\n'
# It takes far longer than any test waits.
LONG = LOSING.replace('"1s"', '"50m"')
