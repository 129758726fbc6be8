"""Writes requests and reads responses of any API and version, by the definitions in the jar of
Kafka's Java client.

A message is a dictionary with the names of the fields in snake case. A field that a request leaves
out gets its default, and a response leaves out the fields that have their default. Nothing here
comes from Faultline's own tables, so the test can detect a mistake in those tables.
"""

import io
import json
import re
import struct
import zipfile
from dataclasses import dataclass

NUMBERS = {
    "bool": ">?",
    "int8": ">b",
    "int16": ">h",
    "uint16": ">H",
    "int32": ">i",
    "int64": ">q",
    "float64": ">d",
}
EMPTY = {"uuid": bytes(16), "string": "", "bytes": b"", "records": b""}


class Raw(bytes):
    """Bytes that are written as they are, in place of a field or of the `tags` of a structure."""


def unsigned(number):
    return (
        bytes([number]) if number < 128 else bytes([number % 128 + 128]) + unsigned(number // 128)
    )


def read_unsigned(stream):
    byte = stream.read(1)[0]
    return byte if byte < 128 else byte - 128 + 128 * read_unsigned(stream)


def tags(*numbers_and_values):
    fields = (
        unsigned(number) + unsigned(len(value)) + value for number, value in numbers_and_values
    )
    return Raw(unsigned(len(numbers_and_values)) + b"".join(fields))


def versions_of(text):
    if text == "none":
        return range(0)
    low, _, high = text.replace("+", "-32767").partition("-")
    return range(int(low), int(high or low) + 1)


@dataclass
class Field:
    name: str
    kind: str
    is_array: bool
    nullable: bool
    default: object
    tag: int | None
    members: list | None  # of a structure

    @staticmethod
    def of(definition, version, shared):
        kind, text = (
            definition["type"].removeprefix("[]"),
            str(definition.get("default", "")).lower(),
        )
        is_array, members = kind != definition["type"], definition.get("fields", shared.get(kind))
        nullable = version in versions_of(definition.get("nullableVersions", "none"))
        if text == "null" and nullable:
            default = None
        elif is_array or members:
            default = [] if is_array else {}
        else:
            default = (
                text == "true"
                if kind == "bool"
                else int(text or "0", 0)
                if kind in NUMBERS
                else EMPTY[kind]
            )
        name = re.sub(r"(?<=.)(?=[A-Z])", "_", definition["name"]).lower()
        members = members and fields_of(members, version, shared)
        return Field(name, kind, is_array, nullable, default, definition.get("tag"), members)


def fields_of(definitions, version, shared):
    return [
        Field.of(each, version, shared)
        for each in definitions
        if version in versions_of(each["versions"])
    ]


class Layout:
    """One version of a request or of a response."""

    def __init__(self, definition, version):
        shared = {each["name"]: each["fields"] for each in definition.get("commonStructs", ())}
        self.key, self.fields = (
            definition["apiKey"],
            fields_of(definition["fields"], version, shared),
        )
        self.flexible = version in versions_of(definition["flexibleVersions"])

    def write(self, values, fields=None):
        """Leaves out the values that this version has no field for."""
        plain = (field for field in fields or self.fields if field.tag is None)
        body = b"".join(
            self._write_field(field, values.get(field.name, field.default), field.is_array)
            for field in plain
        )
        return body + (values.get("tags", tags()) if self.flexible else b"")

    def read(self, stream, fields=None):
        fields = fields or self.fields
        values = [
            (field, self._read_field(field, stream, field.is_array))
            for field in fields
            if field.tag is None
        ]
        for _ in range(read_unsigned(stream) if self.flexible else 0):
            tag, content = read_unsigned(stream), io.BytesIO(stream.read(read_unsigned(stream)))
            unknown = Field(f"tag_{tag}", "int8", False, False, None, tag, None)
            field = next((field for field in fields if field.tag == tag), unknown)
            values.append((field, self._read_field(field, content, field.is_array)))
        return {field.name: value for field, value in values if value != field.default}

    def _write_field(self, field, value, is_array):
        if isinstance(value, Raw):
            return value
        if not is_array and field.members:
            presence = b"\1" if field.nullable and not field.is_array else b""
            return b"\xff" if value is None else presence + self.write(value, field.members)
        if not is_array and field.kind in (*NUMBERS, "uuid"):
            return value if field.kind == "uuid" else struct.pack(NUMBERS[field.kind], value)
        value = value.encode(errors="surrogateescape") if isinstance(value, str) else value
        count = -1 if value is None else len(value)
        length = (
            unsigned(count + 1)
            if self.flexible
            else struct.pack(self._length_form(field, is_array), count)
        )
        return length + (
            b"".join(self._write_field(field, each, False) for each in value or ())
            if is_array
            else value or b""
        )

    def _read_field(self, field, stream, is_array):
        def number(form):
            return struct.unpack(form, stream.read(struct.calcsize(form)))[0]

        if not is_array and field.members:
            return (
                None
                if field.nullable and not field.is_array and number(">b") < 0
                else self.read(stream, field.members)
            )
        if not is_array and field.kind in (*NUMBERS, "uuid"):
            return stream.read(16) if field.kind == "uuid" else number(NUMBERS[field.kind])
        count = (
            read_unsigned(stream) - 1
            if self.flexible
            else number(self._length_form(field, is_array))
        )
        if count < 0:
            return None
        if is_array:
            return [self._read_field(field, stream, False) for _ in range(count)]
        return (
            stream.read(count).decode(errors="surrogateescape")
            if field.kind == "string"
            else stream.read(count)
        )

    @staticmethod
    def _length_form(field, is_array):
        return ">h" if field.kind == "string" and not is_array else ">i"


class Messages:
    def __init__(self, jar):
        with zipfile.ZipFile(jar) as files:
            texts = [
                files.read(name).decode()
                for name in files.namelist()
                if re.fullmatch(r"common/message/\w+\.json", name)
            ]
        definitions = (json.loads(re.sub(r"(?m)^\s*//.*", "", text)) for text in texts)
        self._definitions = {each["name"]: each for each in definitions}

    def name_of(self, key):
        requests = (each for each in self._definitions.values() if each["type"] == "request")
        return next(each["name"] for each in requests if each["apiKey"] == key).removesuffix(
            "Request"
        )

    def request(self, api, version):
        return Layout(self._definitions[f"{api}Request"], version)

    def response(self, api, version):
        return Layout(self._definitions[f"{api}Response"], version)
