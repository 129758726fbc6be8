"""The APIs of the broker, from its table: names, and the versions it decodes."""
import re
from pathlib import Path

TABLE = (Path(__file__).resolve().parents[3] / "broker/protocol/api.h").read_text()
KEYS = {name: int(key) for name, key in re.findall(r"^  (\w+) = (\d+),", TABLE, re.MULTILINE)}
ROWS = re.findall(r'\{ApiKey::(\w+), "(\w+)", (\d+), (\d+),', TABLE)
RANGES = {KEYS[key]: (int(low), int(high)) for key, _, low, high in ROWS}
NAMES = {KEYS[key]: name for key, name, _, _ in ROWS}
