"""Certificates from the program openssl, as an operator makes them."""

import pathlib
import subprocess

LOOPBACK = "DNS:localhost,IP:127.0.0.1"


def openssl(*arguments):
    subprocess.run(["openssl", *map(str, arguments)], check=True, capture_output=True)


class Identity:
    """Three PEM files: `key`, `certificate`, and `store`, which has both. Without an `issuer` it is
    an authority."""

    def __init__(self, directory, name, subject=None, issuer=None, hosts=None, days=30):
        self.key, self.certificate, self.store = (
            pathlib.Path(directory, f"{name}.{end}") for end in ("key", "crt", "pem")
        )
        signing = (
            [
                "-CA",
                issuer.certificate,
                "-CAkey",
                issuer.key,
                "-addext",
                "basicConstraints=CA:FALSE",
            ]
            if issuer
            else ["-addext", "keyUsage=critical,keyCertSign"]  # Python 3.13 requires it of a CA.
        )
        openssl(
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-noenc",
            "-days",
            days,
            "-keyout",
            self.key,
            "-out",
            self.certificate,
            "-subj",
            subject or f"/CN={name}",
            *signing,
            *(["-addext", f"subjectAltName={hosts}"] if hosts else []),
        )
        self.store.write_text(self.key.read_text() + self.certificate.read_text())

    def issue(self, name, subject=None, **options):
        return Identity(self.key.parent, name, subject, self, **options)

    def pkcs12(self, password):
        path = self.store.with_suffix(".p12")
        openssl(
            "pkcs12", "-export", "-in", self.store, "-out", path, "-passout", f"pass:{password}"
        )
        return path
