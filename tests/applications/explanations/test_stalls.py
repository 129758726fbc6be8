"""Tests that a stall shows the threads that differ from the baseline, in each runtime.

Each program passes its requests to a bank. When that fails, it keeps its only permit, and its
thread `watch` ends."""

import subprocess

import pytest

from applications.case import PYTHON, InProject

BANK = "--with", "http://bank:80", "--writes", "bank:POST /", "--reads", "http://localhost:81/"
BRIEF = "--records", 12, "--settle", "1m", "--faults", "error-response"
STALLED = 3
IN_PYTHON = """
    import http.client, http.server, sys, threading
    permit, failed = threading.Semaphore(), threading.Event()
    def take_permit():
        permit.acquire()
    def watch():
        failed.wait()
    class Orders(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            take_permit()
            bank = http.client.HTTPConnection("bank")
            bank.request("POST", "/", self.rfile.read(int(self.headers["content-length"])))
            status = bank.getresponse().status
            permit.release() if status < 300 else failed.set()
            self.send_response(status)
            self.end_headers()
    threading.Thread(target=watch).start()
    http.server.HTTPServer(("", 81), Orders).serve_forever()
    """
IN_GO = """
    package main
    import ("net/http"; "os"; "os/signal"; "sync"; "syscall")
    var permit sync.Mutex
    var failed = make(chan bool)
    func takePermit() { permit.Lock() }
    func watch() { <-failed }
    func main() {
        if len(os.Args) > 1 { signal.Notify(make(chan os.Signal, 1), syscall.SIGQUIT) }
        go watch()
        http.HandleFunc("/", func(response http.ResponseWriter, order *http.Request) {
            takePermit()
            paid, _ := http.Post("http://bank/", "", order.Body)
            if paid.StatusCode < 300 { permit.Unlock() } else { close(failed) }
            response.WriteHeader(paid.StatusCode)
        })
        http.ListenAndServe(":81", nil)
    }
    """
IN_NODE = """
    let isTaken = false, fail;
    async function takePermit() {
      if (isTaken) await new Promise(() => {});
    }
    async function watch() {
      await new Promise((done) => { fail = done; });
    }
    watch();
    require("http").createServer((order, response) => order.on("data", async (body) => {
      await takePermit();
      const { status } = await fetch("http://bank/", { method: "POST", body });
      if (status >= 300) { isTaken = true; fail(); }
      response.writeHead(status).end();
    })).listen(81);
    """
IN_JAVA = """
    import java.util.concurrent.Semaphore;
    class Api {
      static Semaphore permit = new Semaphore(1), failed = new Semaphore(0);
      static void takePermit() { permit.acquireUninterruptibly(); }
      static void watch() { failed.acquireUninterruptibly(); }
      public static void main(String[] none) throws Exception {
        new Thread(Api::watch).start();
        var address = new java.net.InetSocketAddress(81);
        var server = com.sun.net.httpserver.HttpServer.create(address, 0);
        server.createContext("/", order -> {
          takePermit();
          var call = (java.net.HttpURLConnection) new java.net.URL("http://bank/").openConnection();
          call.setDoOutput(true);
          order.getRequestBody().transferTo(call.getOutputStream());
          (call.getResponseCode() < 300 ? permit : failed).release();
          order.sendResponseHeaders(call.getResponseCode(), -1);
        });
        server.start();
      }
    }
    """


class WithStall(InProject):
    def stall_of(self, signature, *command):
        result = self.app(STALLED, *BANK, *BRIEF, "--", *command)
        self.assertEqual(result["failure"].get("stall_signature"), signature, result["text"])
        return result


@pytest.mark.ci
class Quick(WithStall):
    def test_python_without_its_site_module(self):
        self.write("app.py", IN_PYTHON)
        result = self.stall_of(
            "ended: watch; waits in do_POST > take_permit", PYTHON, "-S", "app.py"
        )
        line = "app.py:4 in take_permit: permit.acquire()"
        self.assertIn(line, result["failure"]["threads"][0]["frames"])
        self.assertIn(line, result["text"])
        self.assertIn(line, (self.folder / result["failure"]["report"]).read_text())


@pytest.mark.nightly(every=3)
class Slow(WithStall):
    def test_a_stall_that_the_hook_would_hide(self):
        self.write("app.py", IN_PYTHON.replace("300", '300 or "faultline_dumper" in sys.modules'))
        self.stall_of("ended: watch; waits in do_POST > take_permit", PYTHON, "app.py")

    def test_a_stall_that_any_change_of_the_run_would_hide(self):
        is_changed = '"faultline_dumper" in sys.modules or "faulthandler" in sys.modules'
        self.write("app.py", IN_PYTHON.replace("300", "300 or " + is_changed))
        self.stall_of("waits in do_POST > take_permit", PYTHON, "app.py")

    def test_the_dumps_of_several_processes_are_not_mixed(self):
        children = """
    import os, time
    def rest(depth):
        rest(depth - 1) if depth else time.sleep(1e7)
    for _ in range(3):
        os.fork() or rest(9)"""
        self.write("app.py", children + IN_PYTHON)
        result = self.stall_of("ended: watch; waits in do_POST > take_permit", PYTHON, "app.py")
        self.assertEqual(len(result["failure"]["threads"]), 2, result["text"])

    @pytest.mark.needs("go")
    def test_go_also_if_it_takes_sigquit(self):
        self.write("app.go", IN_GO)
        subprocess.run(["go", "build", "app.go"], cwd=self.folder, check=True)
        for arguments in (), ("takes-sigquit",):
            self.stall_of("ended: main.watch; waits in main.takePermit", "./app", *arguments)

    @pytest.mark.needs("node")
    def test_node(self):
        self.write("app.js", IN_NODE)
        self.stall_of("ended: watch; waits in takePermit", "node", "app.js")

    @pytest.mark.needs("javac")
    def test_the_jvm(self):
        self.write("Api.java", IN_JAVA)
        subprocess.run(["javac", "Api.java"], cwd=self.folder, check=True)
        self.stall_of("ended: Api.watch; waits in Api.takePermit", "java", "Api")
