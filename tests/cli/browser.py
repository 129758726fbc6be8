"""Headless Chromium or Firefox, driven over WebDriver BiDi: real keys and a real pointer.

Firefox speaks the protocol itself, and chromedriver speaks it for Chromium.
Source: https://www.w3.org/TR/webdriver-bidi/
"""

import base64
import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile
import threading

from websockets.sync.client import connect

from support.program import TIMEOUT

# WebDriver's codes of the keys that are no letters.
KEYS = {
    "Tab": "\ue004",
    "Enter": "\ue006",
    "Shift": "\ue008",
    "Control": "\ue009",
    "Escape": "\ue00c",
    "End": "\ue010",
    "Home": "\ue011",
    "ArrowLeft": "\ue012",
    "ArrowRight": "\ue014",
}
# A report needs no network, so neither browser may look up a host.
CHROMIUM_OPTIONS = (
    "--headless",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--disable-extensions",
    "--disable-component-update",
    "--disable-background-networking",
    "--disable-smooth-scrolling",
    "--host-resolver-rules=MAP * ~NOTFOUND",
    "--hide-scrollbars",
    "--remote-debugging-pipe",
)
FIREFOX_PREFERENCES = {
    "network.dns.disabled": True,
    "network.proxy.type": 0,
    "general.smoothScroll": False,
    "dom.ipc.processPrelaunch.enabled": False,
}


def program(*names):
    found = next(filter(None, map(shutil.which, names)), None)
    assert found, f"{names[0]} is not installed"
    return found


class Browser:
    def __init__(self, name="chromium"):
        self.name = name
        self.events, self.calls = [], 0

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            profile = stack.enter_context(tempfile.TemporaryDirectory(ignore_cleanup_errors=True))
            command, capabilities = self.start_of(pathlib.Path(profile))
            process = stack.enter_context(
                subprocess.Popen(
                    command,
                    stdin=subprocess.DEVNULL,
                    stdout=subprocess.PIPE,
                    stderr=subprocess.STDOUT,
                    text=True,
                    errors="replace",
                    start_new_session=True,
                )
            )
            stack.callback(os.killpg, process.pid, signal.SIGKILL)
            said = ""
            while not (port := re.search(r"(?:successfully on port |on ws://[\d.]+:)(\d+)", said)):
                line = process.stdout.readline()
                assert line, f"{command[0]} has ended:\n{said}"
                said += line
            threading.Thread(target=process.stdout.read, daemon=True).start()

            address = f"ws://127.0.0.1:{port[1]}/session"
            options = {"proxy": None, "max_size": None, "compression": None, "ping_interval": None}
            self.socket = stack.enter_context(connect(address, open_timeout=TIMEOUT, **options))
            self.call("session.new", capabilities={"alwaysMatch": capabilities})
            self.context = self.call("browsingContext.create", type="tab")["context"]
            self.call(
                "session.subscribe",
                events=["log.entryAdded", "network.beforeRequestSent"],
                contexts=[self.context],
            )
            self.stack = stack.pop_all()
        return self

    def __exit__(self, *_):
        self.stack.close()

    def start_of(self, profile):
        """Returns the command that listens for a session, and that session's capabilities."""
        if self.name == "chromium":
            # Chromium's sandbox does not start for root, as in a container.
            as_root = ["--no-sandbox"] if os.geteuid() == 0 else []
            options = {
                "binary": program("chromium", "chromium-browser"),
                "args": [*CHROMIUM_OPTIONS, *as_root, f"--user-data-dir={profile}"],
            }
            return [program("chromedriver"), "--port=0"], {"goog:chromeOptions": options}
        (profile / "user.js").write_text(
            "".join(
                f'user_pref("{key}", {json.dumps(value)});\n'
                for key, value in FIREFOX_PREFERENCES.items()
            )
        )
        options = "--headless", "--remote-debugging-port=0", "--remote-allow-system-access"
        return [program("firefox-esr", "firefox"), *options, "--profile", profile], {}

    def call(self, method, /, **params):
        self.calls += 1
        self.socket.send(json.dumps({"id": self.calls, "method": method, "params": params}))
        while (message := json.loads(self.socket.recv(TIMEOUT))).get("id") != self.calls:
            self.events.append(message)
        assert message["type"] == "success", f"{method}: {message}"
        return message["result"]

    def run(self, script, context=None):
        target = {"context": context or self.context}
        ran = self.call("script.evaluate", expression=script, target=target, awaitPromise=True)
        assert ran["type"] == "success", ran["exceptionDetails"]["text"]
        return ran["result"].get("value")

    def evaluate(self, expression):
        text = self.run(f"(async () => JSON.stringify(await ({expression})))()")
        return text and json.loads(text)

    def emulate(self, scripts, scheme, media):
        """The protocol has no common command for these yet."""
        if self.name == "firefox":
            tree = self.call("browsingContext.getTree", maxDepth=0, **{"moz:scope": "chrome"})
            wanted = {
                "allowJavascript": scripts,
                "prefersColorSchemeOverride": scheme,
                "mediumOverride": media,
            }
            tab = "gBrowser.selectedBrowser.browsingContext"
            self.run(
                f"void Object.assign({tab}, {json.dumps(wanted)})", tree["contexts"][0]["context"]
            )
            return
        session = self.call("goog:cdp.getSession", context=self.context)["session"]
        features = [{"name": "prefers-color-scheme", "value": scheme}]
        for method, params in (
            ("Emulation.setScriptExecutionDisabled", {"value": not scripts}),
            ("Emulation.setEmulatedMedia", {"media": media, "features": features}),
        ):
            self.call("goog:cdp.sendCommand", method=method, params=params, session=session)

    def resize(self, width, height=1400):
        viewport = {"width": width, "height": height}
        self.call("browsingContext.setViewport", context=self.context, viewport=viewport)

    def navigate(self, url):
        self.call("browsingContext.navigate", context=self.context, url=url, wait="complete")

    def open(self, path, fragment="", width=1320, scripts=True, scheme="light", media=""):
        # Otherwise, another fragment of the same page would not load it again.
        self.navigate("about:blank")
        self.resize(width)
        self.emulate(scripts, scheme, media)
        self.events.clear()
        self.navigate(pathlib.Path(path).resolve().as_uri() + fragment)
        # Firefox forgets the media when it loads a file. And evaluate() needs scripts, while the
        # turn of the page's own has passed.
        if not scripts or self.name == "firefox":
            self.emulate(True, scheme, media)

    def reload(self):
        self.call("browsingContext.reload", context=self.context, wait="complete")

    def problems(self):
        """Since the page was opened: exceptions, lines in the console, and requests for anything
        but the page."""
        page = self.evaluate("location.href").partition("#")[0]
        said = [event["params"] for event in self.events]
        requested = [it["request"]["url"] for it in said if "request" in it]
        # Firefox's own controls have a font in a data URL.
        requested = [url for url in requested if not url.startswith("data:")]
        # Debian 13's dygraphs has debugging code, which warns of the points that a zoom hides.
        return [
            it["text"] for it in said if "level" in it and "out of X bounds" not in str(it["text"])
        ] + [url for url in requested if url.partition("#")[0] != page]

    def visible(self, selector, what="element.textContent"):
        """`what` of each element that is displayed, has a size, and lies within the width of the
        window."""
        elements = f"[...document.querySelectorAll({json.dumps(selector)})]"
        return self.evaluate(f"""{elements}.flatMap(element => {{
            const box = element.getBoundingClientRect();
            const shown = element.checkVisibility({{opacityProperty: true, visibilityProperty: true}});
            return shown && box.width > 0 && box.height > 0 && box.right > 0 && box.left < innerWidth ? [{what}] : [];
        }})""")

    def middle(self, selector):
        """Scrolls to the first of the elements that is not covered, and returns a point of it: its
        middle, or else another point of a diagonal."""
        found = self.evaluate(f"""document.querySelectorAll({json.dumps(selector)}).values()
            .flatMap(element => {{
                // Firefox does not scroll to a group of shapes.
                (element.matches('g') ? element.firstChild : element).scrollIntoView({{block: 'nearest', inline: 'nearest'}});
                const box = element.getBoundingClientRect();
                return [[.5, .5], [.2, .2], [.2, .8], [.8, .2], [.8, .8]]
                    .map(([x, y]) => ({{x: box.x + x * box.width | 0, y: box.y + y * box.height | 0}}))
                    .filter(({{x, y}}) => element.contains(document.elementFromPoint(x, y)));
            }}).next().value""")
        assert found, f"the pointer cannot reach {selector}"
        return found

    def act(self, device, *actions):
        source = {"type": device, "id": device, "actions": actions}
        self.call("input.performActions", context=self.context, actions=[source])

    def point(self, selector):
        self.act("pointer", {"type": "pointerMove", **self.middle(selector)})

    def click(self, selector, drag=0):
        at = {"type": "pointerMove", **self.middle(selector)}
        moves = [at | {"x": at["x"] + drag}] if drag else []
        down, up = ({"type": kind, "button": 0} for kind in ("pointerDown", "pointerUp"))
        self.act("pointer", at, down, *moves, up)

    def press(self, *keys, holding=None):
        strokes = [(kind, key) for key in keys for kind in ("keyDown", "keyUp")]
        if holding:
            strokes = [("keyDown", holding), *strokes, ("keyUp", holding)]
        self.act("key", *({"type": kind, "value": KEYS.get(key, key)} for kind, key in strokes))

    def enter(self, selector, text):
        """Replaces the text of a field, and presses Enter."""
        self.click(selector)
        self.press("a", holding="Control")
        self.press(*text, "Enter")

    def screenshot(self, file, first="html", last=None):
        """Saves the page from the top of one element to the bottom of another."""
        box = self.evaluate(f"""(([first, last]) => ({{
            x: 0, width: document.documentElement.clientWidth,
            y: Math.max(first.top + scrollY - 12, 0), height: last.bottom - first.top + 24,
        }}))({json.dumps([first, last or first])}
            .map(selector => document.querySelector(selector).getBoundingClientRect()))""")
        taken = self.call(
            "browsingContext.captureScreenshot",
            context=self.context,
            origin="document",
            clip={"type": "box", **box},
        )
        pathlib.Path(file).write_bytes(base64.b64decode(taken["data"]))
