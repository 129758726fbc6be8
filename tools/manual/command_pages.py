"""The pages about commands, and about the keys of `faultline.toml`."""

from collections.abc import Iterator
from typing import Any

from .markdown import code, codes, page, plain, table

type Json = dict[str, Any]


def option_row(option: Json) -> list[str]:
    value = " or ".join(option["choices"]) or option["value"]
    usage = code(" ".join(filter(None, [", ".join(option["names"]), value])))
    remarks = [
        option["required"] and "Required",
        option["many"] and option["names"] and "It can be repeated",
        option["default"] and f"Default: {code(option['default'])}",
        option["variable"] and f"Environment: {code(option['variable'])}",
    ]
    return [usage, "\n".join(filter(None, [plain(option["help"]), *remarks]))]


def command_blocks(command: Json, words: str) -> Iterator[str]:
    yield f"{'##' if words.count(' ') == 1 else '###'} {words}"
    yield plain(command["summary"])
    if options := [each for each in command["options"] if "--help" not in each["names"]]:
        yield table(["option", "meaning"], map(option_row, options))
    if command["notes"]:
        yield f"```text\n{command['notes'].strip()}\n```"
    for sub in command["subcommands"]:
        yield from command_blocks(sub, f"{words} {sub['name']}")


def commands_page(program: Json) -> str:
    commands = program["subcommands"]
    index = [
        [f"[`{each['name']}`](#faultline-{each['name']})", plain(each["summary"].splitlines()[0])]
        for each in commands
    ]
    return page(
        "Commands",
        "the commands' own help",
        "`faultline COMMAND --help` prints the same, and `faultline reference manual DIR` writes "
        "it as man pages.",
        table(["command", "what it does"], index),
        *(
            block
            for each in commands
            for block in command_blocks(each, f"faultline {each['name']}")
        ),
    )


def tables_in(schema: Json, path: str) -> Iterator[tuple[str, Json]]:
    """Yields each table that the schema describes, with the header that it has in a file."""
    if "properties" in schema:
        yield path, schema["properties"]
        for key, value in schema["properties"].items():
            yield from tables_in(value, f"{path}.{key}" if path else key)
    if isinstance(schema.get("additionalProperties"), dict):
        yield from tables_in(schema["additionalProperties"], f"{path}.NAME")
    if "items" in schema:
        yield from tables_in(schema["items"], f"{path}[]")


def table_header(path: str) -> str:
    if not path:
        return "At the top"
    name = path.replace("[]", "")
    return code(f"[[{name}]]" if path.endswith("[]") else f"[{name}]")


def project_key_row(key: str, schema: Json) -> list[str]:
    types = schema.get("type", [])
    words = schema.get("enum") or schema.get("items", {}).get("enum", [])
    values = codes(words) or (types if isinstance(types, str) else " or ".join(types))
    return [code(key), values, plain(schema.get("description", ""))]


def project_keys_page(schema: Json) -> str:
    blocks = []
    for path, keys in tables_in(schema, ""):
        rows = [project_key_row(key, value) for key, value in keys.items()]
        repeats_top = path and keys.keys() <= schema["properties"].keys()
        text = "It has the same keys." if repeats_top else table(["key", "values", "meaning"], rows)
        blocks += [f"## {table_header(path)}", text]
    return page(
        "Keys of faultline.toml",
        "`faultline reference schema`",
        "[The project file](../project-file.md) explains the file, and "
        "[`faultline app`](commands.md#faultline-app) has the options that the keys stand for.",
        *blocks,
    )
