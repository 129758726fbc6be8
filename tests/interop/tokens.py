"""An issuer of tokens for OAUTHBEARER."""

import base64
import json
import subprocess
import time


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def openssl(*arguments, stdin=None):
    return subprocess.run(
        ["openssl", *arguments], input=stdin, capture_output=True, check=True
    ).stdout


class Issuer:
    """Signs tokens with the openssl command, so that the broker's code is on one side only."""

    def __init__(self, folder, key_id):
        self.file, self.key_id = f"{folder}/{key_id}.pem", key_id
        openssl("genrsa", "-out", self.file, "2048")
        modulus = bytes.fromhex(
            openssl("rsa", "-in", self.file, "-noout", "-modulus").decode().split("=")[1]
        )
        self.key = {"kty": "RSA", "kid": key_id, "e": "AQAB", "n": base64url(modulus)}

    def token(self, header=None, options=(), **claims):
        claims = {
            "sub": "carol",
            "iss": "us",
            "aud": ["kafka"],
            "iat": time.time(),
            "exp": time.time() + 600,
            **claims,
        }
        header = {"alg": "RS256", "kid": self.key_id, **(header or {})}
        signed = ".".join(base64url(json.dumps(part).encode()) for part in (header, claims))
        return (
            signed
            + "."
            + base64url(
                openssl("dgst", "-sha256", *options, "-sign", self.file, stdin=signed.encode())
            )
        )
