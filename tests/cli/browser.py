"""Headless Chromium, driven over the pipe of its DevTools protocol: real keys, a real pointer, and
no package but the browser.

Source: https://chromedevtools.github.io/devtools-protocol/
"""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

CHROMIUM = shutil.which("chromium") or "chromium-browser"


class Browser:
    def __enter__(self):
        self.profile = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
        # Chromium reads commands from descriptor 3 and responds on 4. Its sandbox does not start
        # for root, as in a container.
        command = (
            f"exec {CHROMIUM} --headless --no-sandbox --disable-gpu --disable-dev-shm-usage "
            "--disable-extensions "
            '--hide-scrollbars --remote-debugging-pipe --user-data-dir="$0" about:blank 3<&0 4>&1 '
            ">/dev/null 2>&1"
        )
        self.process = subprocess.Popen(
            ["sh", "-c", command, self.profile.name],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            start_new_session=True,
        )
        self.unread, self.events, self.session, self.calls = b"", [], {}, 0
        target = self.call("Target.createTarget", url="about:blank")
        self.session = self.call("Target.attachToTarget", flatten=True, **target)
        for domain in ("Page", "Runtime", "Log", "Network"):
            self.call(f"{domain}.enable")
        self.call(
            "Emulation.setDeviceMetricsOverride",
            width=1320,
            height=1400,
            deviceScaleFactor=1,
            mobile=False,
        )
        return self

    def __exit__(self, *_):
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        self.profile.cleanup()

    def receive(self):
        while b"\0" not in self.unread:
            more = self.process.stdout.read1(1 << 20)
            assert more, "chromium has ended, or is not installed"
            self.unread += more
        text, self.unread = self.unread.split(b"\0", 1)
        message = json.loads(text)
        if "method" in message:
            self.events.append(message)
        return message

    def call(self, method, **params):
        self.calls += 1
        command = {"id": self.calls, "method": method, "params": params, **self.session}
        self.process.stdin.write(json.dumps(command).encode() + b"\0")
        self.process.stdin.flush()
        while (response := self.receive()).get("id") != self.calls:
            pass
        assert "result" in response, f"{method}: {response}"
        return response["result"]

    def seen(self, *methods):
        return [event["params"] for event in self.events if event["method"] in methods]

    def open(self, path, scripts=True, scheme="light", media=""):
        self.call("Emulation.setScriptExecutionDisabled", value=not scripts)
        self.call(
            "Emulation.setEmulatedMedia",
            media=media,
            features=[{"name": "prefers-color-scheme", "value": scheme}],
        )
        self.events.clear()
        self.call("Page.navigate", url=pathlib.Path(path).resolve().as_uri())
        while not self.seen("Page.loadEventFired"):
            self.receive()

    def problems(self):
        """Since the page was opened: exceptions, lines in the console, and requests for anything
        but the page."""
        said = self.seen("Runtime.exceptionThrown", "Runtime.consoleAPICalled", "Log.entryAdded")
        # Debian 13's dygraphs has debugging code, which warns of the points that a zoom hides.
        said = [event for event in said if "points out of X bounds" not in str(event)]
        return said + self.seen("Network.requestWillBeSent")[1:]

    def evaluate(self, expression):
        response = self.call("Runtime.evaluate", expression=expression, returnByValue=True)
        assert "exceptionDetails" not in response, response
        return response["result"].get("value")

    def visible(self, selector, what="element.textContent"):
        """`what` of each element that is displayed, has a size, and lies within the width of the
        window."""
        return self.evaluate(f"""[...document.querySelectorAll({json.dumps(selector)})].flatMap(element => {{
            const box = element.getBoundingClientRect();
            const shown = element.checkVisibility({{opacityProperty: true, visibilityProperty: true}});
            return shown && box.width > 0 && box.height > 0 && box.right > 0 && box.left < innerWidth ? [{what}] : [];
        }})""")

    def middle(self, selector):
        self.evaluate(
            f"document.querySelector({json.dumps(selector)}).scrollIntoView({{block: 'nearest'}})"
        )
        return self.visible(selector, "{x: box.x + box.width / 2, y: box.y + box.height / 2}")[0]

    def mouse(self, kind, **params):
        self.call("Input.dispatchMouseEvent", type=kind, **params)

    def click(self, selector, drag=0):
        at = self.middle(selector)
        self.mouse("mousePressed", button="left", clickCount=1, **at)
        if drag:
            at["x"] += drag
            self.mouse("mouseMoved", button="left", buttons=1, **at)
        self.mouse("mouseReleased", button="left", clickCount=1, **at)

    def press(self, key, shift=False):
        for kind in ("keyDown", "keyUp"):
            self.call(
                "Input.dispatchKeyEvent",
                type=kind,
                key=key,
                modifiers=8 if shift else 0,
                windowsVirtualKeyCode={"Tab": 9, "Enter": 13}.get(key, 0),
            )
