"""Tests the Debian package that FAULTLINE_PACKAGE names, in clean Debian 12 roots.
`./dev package --test` runs this, as root."""

import contextlib
import os
import pathlib
import re
import shlex
import signal
import unittest

import containerfile
import pytest
from debian_root import copy_of, minimal_root, root_with, run, wait_for

pytestmark = [
    pytest.mark.nightly(every=7, day=1),
    pytest.mark.serial,
    pytest.mark.usefixtures("debian_package"),
]


PACKAGING = pathlib.Path(__file__).resolve().parents[2] / "packaging"
UNITS = ("faultline", "faultline-zookeeper")
# `systemd-analyze security` rates a unit from 0 to 10. A unit without hardening gets 9.6.
EXPOSURE_MAX = 1.6

PRODUCE = "echo hello | faultline produce orders"
CONSUME = "faultline consume orders --from earliest --count 1"

# Types a line and a tab into an interactive zsh, and ends when the terminal shows the expected
# word.
ZSH_COMPLETES = r"""
zmodload zsh/zpty
zpty shell zsh -f
zpty -w shell 'autoload compinit; compinit -D; echo loaded$((1 + 1))'
zpty -r shell shown '*loaded2*'
zpty -w -n shell "$1"$'\t'
zpty -r shell shown "*$2*"
"""


def package():
    return pathlib.Path(os.environ["FAULTLINE_PACKAGE"])


class Lintian(unittest.TestCase):
    def test_it_finds_no_error_and_no_warning(self):
        print(
            run(
                "lintian",
                "--allow-root",
                "--fail-on",
                "error,warning",
                "--tag-display-limit",
                "0",
                package(),
            ),
            end="",
        )


class UnderSystemd(unittest.TestCase):
    """One booted root for all tests. Each test begins with a fresh installation."""

    @classmethod
    def setUpClass(cls):
        root = cls.enterClassContext(
            copy_of(root_with("systemd", "dbus", "man-db", "bash-completion", "zsh", "fish"))
        )
        run("cp", package(), root.path / "srv/faultline.deb")
        # The booted root has no network, so the dependencies are downloaded before.
        root.shell(
            "apt-get update; apt-get install --yes --download-only --no-install-recommends "
            "/srv/faultline.deb"
        )
        cls.container = cls.enterClassContext(root.started("--boot"))
        cls.container.first_process("systemd")
        wait_for(
            "the boot",
            lambda: (
                cls.container.shell("systemctl is-system-running", None) in ("running", "degraded")
            ),
        )

    def setUp(self):
        self.shell = self.container.shell
        self.addCleanup(
            self.shell,
            "dpkg --purge faultline; rm -rf /var/lib/faultline /etc/systemd/system/faultline*",
        )
        self.install()

    def install(self, options=""):
        self.shell(f"apt-get install --yes --no-install-recommends {options} /srv/faultline.deb")

    def start(self, unit="faultline"):
        self.shell(
            f"timeout 120 systemctl enable --now {unit} || {{ journalctl --unit {unit} --lines "
            f"20; false; }}"
        )

    def show(self, name, unit="faultline"):
        return self.shell(f"systemctl show --value --property {name} {unit}")

    def write_a_record(self):
        self.start()
        self.shell(f"faultline topic create orders; {PRODUCE}")

    def test_the_installation_starts_nothing_and_hides_settings_and_data_from_other_users(self):
        for unit in UNITS:
            self.assertEqual(
                (self.show("ActiveState", unit), self.show("UnitFileState", unit)),
                ("inactive", "disabled"),
            )
        self.assertEqual(
            self.shell("stat --format '%U:%G %a' /etc/faultline /var/lib/faultline").splitlines(),
            ["root:faultline 750", "faultline:faultline 700"],
        )

    def test_systemd_finds_no_mistake_in_the_units_and_little_exposure(self):
        for unit in UNITS:
            self.assertEqual(self.shell(f"systemd-analyze verify {unit}.service"), "")
            exposure = re.search(
                r"exposure level for \S+ ([\d.]+)", self.shell(f"systemd-analyze security {unit}")
            )
            print(exposure[0])
            self.assertLessEqual(float(exposure[1]), EXPOSURE_MAX)

    def test_a_killed_broker_is_restarted_and_has_its_record(self):
        self.write_a_record()
        self.shell("systemctl kill --signal KILL faultline")
        wait_for(
            "the restart",
            lambda: self.show("NRestarts") == "1" and self.show("ActiveState") == "active",
        )
        self.assertEqual(self.shell(CONSUME), "hello")
        self.shell("systemctl stop faultline")
        self.assertEqual((self.show("Result"), self.show("ExecMainStatus")), ("success", "0"))

    def test_the_zookeeper_service_keeps_a_znode_across_a_restart(self):
        self.start("faultline-zookeeper")
        self.shell("faultline znode create /greeting hello; systemctl restart faultline-zookeeper")
        self.assertEqual(self.shell("faultline znode get /greeting"), "hello")

    def test_the_hardening_is_in_force(self):
        for unit in UNITS:
            self.start(unit)
            pid = self.show("MainPID", unit)
            status = self.shell(f"cat /proc/{pid}/status")
            user = self.shell("id -u faultline")
            for line in (
                f"Uid:\t{user}\t",
                "CapBnd:\t0000000000000000",
                "NoNewPrivs:\t1",
                "Seccomp:\t2",
            ):
                self.assertIn(line, status)
            self.assertIn(
                "Read-only file system",
                self.shell(f"touch /proc/{pid}/root/var/lib/faultline/outside", status=1),
            )

    def test_the_hardening_costs_the_broker_neither_io_uring_nor_its_limits(self):
        def backend_and_limits(text):
            return re.search(r"ready on .*, (\w+)\)", text)[1], re.search(r"limits: .*", text)[0]

        unconfined = self.shell("""
            faultline broker --data "$(mktemp -d)" >/tmp/unconfined &
            timeout 120 sh -c 'until grep -q limits: /tmp/unconfined; do sleep 0.1; done'
            kill $!; wait; cat /tmp/unconfined""")
        self.start()
        journal = self.shell(
            "journalctl --sync; journalctl --output cat "
            f"_SYSTEMD_INVOCATION_ID={self.show('InvocationID')}"
        )
        print(*backend_and_limits(journal), sep="; ")
        self.assertEqual(backend_and_limits(journal), backend_and_limits(unconfined))

    def test_a_mistake_in_the_settings_fails_the_start_and_is_not_retried(self):
        self.shell("echo node.idd=2 >>/etc/faultline/server.properties")
        self.shell("systemctl start faultline", status=1)
        self.assertEqual(self.show("ActiveState"), "failed")
        self.assertIn(
            "did you mean 'node.id'",
            self.shell("journalctl --sync; journalctl --identifier faultline --lines 5"),
        )
        self.shell("systemctl reset-failed faultline")

    def test_a_data_directory_in_another_location_works_with_a_drop_in(self):
        self.shell(r"""
            install -d -o faultline -g faultline -m 0750 /srv/faultline
            sed -i 's|^log.dirs=.*|log.dirs=/srv/faultline|' /etc/faultline/server.properties
            mkdir -p /etc/systemd/system/faultline.service.d
            printf '[Unit]\nRequiresMountsFor=/srv/faultline\n[Service]\nReadWritePaths=/srv/faultline\n' \
              >/etc/systemd/system/faultline.service.d/data.conf
            systemctl daemon-reload""")
        self.write_a_record()
        self.shell("grep -rq hello /srv/faultline")

    def test_the_first_node_of_a_cluster_becomes_active_when_a_majority_runs(self):
        self.addCleanup(self.shell, "systemctl stop second-node", None)
        self.shell(r"""
            new_id() { head -c 16 /dev/urandom | basenc --base64url | tr -d =; }
            format="runuser -u faultline -- faultline format --cluster-id demo --initial-voters"
            voters=1@127.0.0.1:9093:$(new_id),2@127.0.0.2:9093:$(new_id)
            $format $voters --node-id 1 --data /var/lib/faultline/broker
            $format $voters --node-id 2 --data /var/lib/faultline/second --key /var/lib/faultline/broker/cluster.key
            printf '%s\n' cluster.id=demo controller.listeners=127.0.0.1:9093 \
              controller.quorum.bootstrap.servers=1@127.0.0.1:9093,2@127.0.0.2:9093 >>/etc/faultline/server.properties
            systemctl enable --now --no-block faultline""")
        wait_for(
            "the quorum's port",
            lambda: self.shell("echo open 3<>/dev/tcp/127.0.0.1/9093", None) == "open",
        )
        self.assertEqual(self.show("ActiveState"), "activating")
        self.shell("""
            timeout 120 systemd-run --unit second-node --service-type notify --uid faultline faultline broker \
              --config /etc/faultline/server.properties --data /var/lib/faultline/second --listen 127.0.0.2:9092 \
              --set node.id=2 --set controller.listeners=127.0.0.2:9093""")
        self.start()
        self.shell(f"faultline topic create orders --replication-factor 2; {PRODUCE}")
        self.assertEqual(self.shell(CONSUME), "hello")

    def test_an_upgrade_leaves_the_broker_running_and_keeps_the_settings(self):
        self.shell("echo num.partitions=1 >>/etc/faultline/server.properties")
        self.write_a_record()
        pid = self.show("MainPID")
        self.install("--reinstall")
        self.assertEqual((self.show("MainPID"), self.show("UnitFileState")), (pid, "enabled"))
        self.assertEqual(self.show("UnitFileState", "faultline-zookeeper"), "disabled")
        self.shell(
            "grep -qx num.partitions=1 /etc/faultline/server.properties; systemctl restart "
            "faultline"
        )
        self.assertEqual(self.shell(CONSUME), "hello")

    def test_removal_stops_the_services_and_a_purge_keeps_only_the_data(self):
        self.write_a_record()
        self.start("faultline-zookeeper")
        self.shell("apt-get remove --yes faultline; test -f /etc/faultline/server.properties")
        self.assertEqual(
            [self.show("ActiveState", unit) for unit in UNITS], ["inactive", "inactive"]
        )
        self.assertIn("/var/lib/faultline is kept", self.shell("apt-get purge --yes faultline"))
        self.assertEqual(
            self.shell(
                "find /etc /usr -name '*faultline*'; dpkg-statoverride --list | grep faultline || "
                "true"
            ),
            "",
        )
        self.install()
        self.start()
        self.assertEqual(self.shell(CONSUME), "hello")

    def test_man_finds_the_pages(self):
        self.assertIn("--replication-factor", self.shell("man faultline topic"))
        self.assertIn("min.insync.replicas", self.shell("man 5 faultline-settings"))

    def test_three_shells_complete_an_option(self):
        bash = """source /usr/share/bash-completion/bash_completion; __load_completion faultline
                  COMP_WORDS=(faultline topic create --repl); COMP_CWORD=3; _faultline faultline --repl
                  echo "${COMPREPLY[@]}" """
        self.assertEqual(self.shell(bash), "--replication-factor")
        self.assertRegex(
            self.shell("fish -c \"complete -C 'faultline topic create --repl'\""),
            r"^--replication-factor\t",
        )
        self.assertEqual(
            self.shell("fish -c \"complete -C 'faultline broker --config /etc/faultline/s'\""),
            "/etc/faultline/server.properties",
        )
        for line, rest in (
            ("faultline topic create --repl", "ication-factor"),
            ("faultline broker --config /etc/faul", "tline"),
        ):
            self.shell(
                f"TERM=dumb timeout 60 zsh -c {shlex.quote(ZSH_COMPLETES)} zsh '{line}' "
                f"{line[-4:]}{rest}"
            )

    def test_any_user_runs_a_scenario_by_its_name_and_from_its_file(self):
        for scenario in ("leader-crash", "/usr/share/faultline/scenarios/zookeeper/lock.toml"):
            self.shell(f"cd /tmp; runuser -u nobody -- faultline run {scenario} --seed 1")

    def test_the_pytest_plugin_has_its_types_and_finds_the_program(self):
        plugin = "/usr/share/faultline/python/pytest_faultline"
        self.shell(f"cd {plugin} && ls driver.py py.typed && bin/faultline drive --help")


class Containerfile(unittest.TestCase):
    """The root has no package but the required ones, so this also shows that Depends is
    complete."""

    def test_the_image_serves_and_keeps_a_record_in_its_volume(self):
        root = self.enterContext(copy_of(minimal_root()))
        image = containerfile.build(
            (PACKAGING / "Containerfile").read_text(), package().parent, root
        )
        volume = root.path.with_name("volume")
        # an engine fills a new volume from the image
        run("cp", "--archive", f"{root.path}{image.volumes[0]}", volume)
        with self.running(root, image, volume) as container:
            container.shell(f"faultline topic create orders -b localhost:{image.port}; {PRODUCE}")
        with self.running(root, image, volume) as container:
            self.assertEqual(container.shell(CONSUME), "hello")

    @contextlib.contextmanager
    def running(self, root, image, volume):
        """Only the volume is writable. SIGTERM to process 1 ends the broker, as in a container
        engine."""
        user, group = image.user.split(":")
        with root.started(
            "--read-only",
            f"--bind={volume}:{image.volumes[0]}",
            f"--chdir={image.workdir}",
            *(f"--setenv={variable}" for variable in image.variables),
            "setpriv",
            f"--reuid={user}",
            f"--regid={group}",
            "--clear-groups",
            *image.cmd,
        ) as container:
            pid = container.first_process("tini")
            wait_for(
                "the broker",
                lambda: (
                    container.process.poll() is not None
                    or "broker 1 ready on " in container.log.read_text()
                ),
            )
            self.assertIsNone(container.process.poll(), container.log.read_text())
            yield container
            os.kill(pid, signal.SIGTERM)
            self.assertEqual(container.process.wait(timeout=120), 0, container.log.read_text())
