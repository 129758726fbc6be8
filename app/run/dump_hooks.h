// The code with which Python and Node print a thread dump at SIGPWR (thread_dumper.h).
//
// No thread waits for a write that a library sends in the background. So if $FAULTLINE_RECORD has
// an id, both also print where the user's code has last passed that id to a library.
//
// A loader may run other code under the name of a file. So both compare the two, and the frames of
// such code point into no file unless a source map says where they come from.
#pragma once

#include <string_view>

namespace faultline::harness {

// faulthandler also sees a thread that is blocked in an extension module. The coroutines of asyncio
// are not on any thread's stack.
inline constexpr std::string_view python_dumper = R"py(import faulthandler, os, signal, sys
sys.path.remove(os.path.dirname(__file__))
record, handler = os.environ.get("FAULTLINE_RECORD"), []

class NeverRaised(Warning):
    pass

def line_of(frame):
    return f'  File "{frame.f_code.co_filename}", line {frame.f_lineno} in {frame.f_code.co_name}\n'

def has_record(value, depth=4):
    if type(value) in (str, bytes):
        return (record if type(value) is str else record.encode()) in value
    if type(value) is int:
        return record.isdigit() and value == int(record)
    items = list(value.values()) if type(value) is dict else value
    return depth and type(items) in (list, tuple) and any(has_record(one, depth - 1) for one in items)

def note_call(frame, event, _):
    caller = frame.f_back
    if event != "call" or not caller or "-packages/" not in frame.f_code.co_filename:
        return
    if "/lib/python" in caller.f_code.co_filename or caller.f_code.co_filename.startswith("<"):
        return
    is_log = frame.f_globals.get("__name__", "").startswith(("loguru", "structlog"))
    if not is_log and has_record(dict(frame.f_locals)):
        handler.clear()
        while frame:
            handler.append(line_of(frame))
            frame = frame.f_back

def dump_tasks(*_):
    asyncio = sys.modules.get("asyncio")
    for task in asyncio.all_tasks() if asyncio and asyncio._get_running_loop() else ():
        lines, awaited = [], task.get_coro()
        while frame := getattr(awaited, "cr_frame", None):
            lines.append(line_of(frame))
            awaited = awaited.cr_await
        os.write(2, "".join(["Thread of a task:\n", *reversed(lines)]).encode())
    if handler:
        os.write(2, "".join(["Handler of the record:\n", *handler]).encode())

def compare_with_file(event, arguments):
    name = getattr(arguments[0], "co_filename", "<") if event == "exec" else "<"
    if name.startswith("<") or "/lib/python" in name or "-packages/" in name:
        return
    try:
        with open(name, "rb") as file:
            own = compile(file.read(), name, "exec", dont_inherit=True)
    except Exception:
        own = None
    if own != arguments[0]:
        os.write(2, os.fsencode(f"Other code runs as {name}\n"))

getattr(sys, "addaudithook", id)(compare_with_file)
signal.signal(signal.SIGPWR, dump_tasks)
faulthandler.register(signal.SIGPWR, file=2, chain=True)
if record:
    import threading
    threading.setprofile(note_call)
    sys.setprofile(note_call)
)py";

// Node has no thread that waits. So each pending promise that was made below a frame outside of
// node_modules counts as one, and is printed in Python's format. A client encodes a record before
// it sends it, and the stack then also has the functions that await the client. A stall may
// be inside a library, so with $FAULTLINE_ALL_PROMISES the promises of libraries count too.
inline constexpr std::string_view node_dumper = R"js(Error.stackTraceLimit = 40;
const fs = require("fs"), path = require("path"), net = require("net");
const pathOf = (name) => name.startsWith("file:") ? require("url").fileURLToPath(name) : name;
const isOwn = (file) => !file.includes("/node_modules/");
const takesAll = Boolean(process.env.FAULTLINE_ALL_PROMISES);
// The text of a stack may or may not have passed through a source map, so this takes the raw sites.
function ownStack() {
  const usual = Error.prepareStackTrace;
  Error.prepareStackTrace = (_, sites) => sites;
  const sites = new Error().stack;
  Error.prepareStackTrace = usual;
  const frames = (Array.isArray(sites) ? sites : [])
    .map((one) => [one.getFileName(), one.getLineNumber(), one.getColumnNumber(), one.getFunctionName()])
    .filter(([file]) => /^(\/|file:)/.test(file) && file != __filename);
  return frames.some(([file]) => takesAll || isOwn(file)) ? frames : null;
}

const record = process.env.FAULTLINE_RECORD;
const hasRecord = (data) => typeof data == "string" ? data.includes(record)
  : data instanceof Uint8Array && Buffer.prototype.indexOf.call(data, record) >= 0;
const pending = new Map();
let encoded = [], sent = [];
function watch(object, name) {
  const original = object[name];
  object[name] = function (...values) {
    const result = original.apply(this, values);
    if (this?.fd == 1 || this?.fd == 2 || !(hasRecord(values[0]) || hasRecord(result))) return result;
    encoded = ownStack() ?? encoded;
    if (this instanceof net.Socket && !this.server) sent = encoded;
    return result;
  };
}
if (record) {
  watch(JSON, "parse");
  watch(JSON, "stringify");
  watch(Buffer, "from");
  watch(TextEncoder.prototype, "encode");
  watch(require("stream").Duplex.prototype, "write");
}
require("v8").promiseHooks.createHook({
  init(promise) {
    const frames = ownStack();
    if (frames) pending.set(promise, frames);
  },
  settled(promise) { pending.delete(promise); },
});

const linesOf = (text) => text.replace(/^\uFEFF/, "").split(/\r?\n/);
const lineIn = (file, line) => linesOf(fs.readFileSync(file, "utf8"))[line - 1];
const attempt = (action) => { try { return action(); } catch {} };
const scripts = new Map();
function readScripts() {
  const session = new (require("inspector").Session)(), parsed = [];
  session.connect();
  session.on("Debugger.scriptParsed", ({ params }) => parsed.push(params));
  session.post("Debugger.enable");
  for (const { url, scriptId, sourceMapURL } of parsed.filter(({ url }) => /^(\/|file:)/.test(url) && isOwn(url)))
    session.post("Debugger.getScriptSource", { scriptId }, (error, result) =>
      error || scripts.set(pathOf(url), { lines: linesOf(result.scriptSource), url: sourceMapURL }));
  session.disconnect();
}
function behindSourceMap(file, line, column) {
  const script = scripts.get(file), { lines, url } = script;
  const isInline = url.startsWith("data:");
  const home = isInline ? file : path.resolve(path.dirname(file), pathOf(url));
  const map = script.map ??= JSON.parse(isInline ? Buffer.from(url.split(",")[1], "base64") : fs.readFileSync(home));
  const entry = (script.index ??= new (require("module").SourceMap)(map)).findEntry(line - 1, column - 1);
  const bundled = /^webpack:\/\/[^/]*\/(?:\.\/)?(.*)/.exec(entry.originalSource);
  const source = bundled ? path.resolve(bundled[1])
    : path.resolve(path.dirname(home), map.sourceRoot ?? "", pathOf(entry.originalSource));

  // The source may have changed since. If the map has no copy, a name at the call must be there.
  const now = lineIn(source, entry.originalLine + 1), ran = lines[line - 1];
  const copy = map.sourcesContent?.[map.sources.indexOf(entry.originalSource)];
  const names = (code) => code.match(/\b(?!(?:await|yield|new|const|return|this)\b)[A-Za-z_]\w*/g) ?? [];
  const near = [names(ran.slice(0, column - 1)).pop(), ...names(ran.slice(column - 1)).slice(0, 2)];
  const isCurrent = copy ? linesOf(copy)[entry.originalLine] == now : names(now).some((name) => near.includes(name));
  if (isCurrent && entry.generatedLine == line - 1) return [source, entry.originalLine + 1];
}
// A loader that strips types leaves blanks in their place.
function inFile(file, line) {
  const now = lineIn(file, line);
  if (scripts.get(file).lines[line - 1].split("").every((one, at) => one == " " || one == now[at])) return [file, line];
}
const text = (frames) => frames.map(([url, row, column, name]) => {
  const ran = pathOf(url);
  const [file, line] = !isOwn(ran) ? [ran, row] : attempt(() => behindSourceMap(ran, row, column))
    ?? attempt(() => inFile(ran, row)) ?? [`<compiled from ${ran}>`, row];
  return `  File "${file}", line ${line} in ${name ?? "<anonymous>"}\n`;
}).join("");
process.on("SIGPWR", () => {
  attempt(readScripts);
  const stacks = [...pending.values(), []].reverse();
  for (const frames of takesAll ? new Map(stacks.map((one) => [String(one), one])).values() : stacks.slice(0, 500))
    fs.writeSync(2, "Thread of a promise:\n" + text(frames));
  if (sent.length) fs.writeSync(2, "Handler of the record:\n" + text(sent));
});
)js";

}  // namespace faultline::harness
