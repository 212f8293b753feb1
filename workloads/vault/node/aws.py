"""Calls AWS with the instance role's credentials, and reads the instance metadata (IMDSv2).

bootstrap.py needs this module, so it travels in the user data, where space is short. Calls to particular services
belong in other modules.

AWS_EC2_METADATA_SERVICE_ENDPOINT and AWS_ENDPOINT_URL_<SERVICE> override the endpoints, as in AWS's SDKs.
"""
from __future__ import annotations

import hashlib
import hmac
import http.client
import json
import math
import os
import re
import ssl
import time
from typing import Any, Mapping
from urllib.parse import urlencode, urlsplit

SOCKET_TIMEOUT = 5
# The services whose name in AWS_ENDPOINT_URL_<SERVICE> is not just their signing name in upper case.
ENDPOINT_NAMES = {
    "secretsmanager": "SECRETS_MANAGER",
    "autoscaling": "AUTO_SCALING",
    "logs": "CLOUDWATCH_LOGS",
    "monitoring": "CLOUDWATCH",
}
Strings = Mapping[str, str]


class Failure(Exception):
    """An expected error, whose message may be logged. `code` is AWS's error code, if there is one."""

    def __init__(self, message: str, code: str = "") -> None:
        super().__init__(message)
        self.code = code


# What a remote call may raise.
CALL_ERRORS = (Failure, OSError, ValueError, http.client.HTTPException)


def create_public_context() -> ssl.SSLContext:
    """Returns a TLS context that trusts the image's CAs, and accepts the same certificates on every Python."""
    context = ssl.create_default_context()
    # From 3.13 on, Python rejects CAs that lack certain extensions, as those of private mirrors and proxies often do.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


def connect(
    url: str, tls: ssl.SSLContext | None = None, server_name: str = "", timeout: float = SOCKET_TIMEOUT
) -> http.client.HTTPConnection:
    """Connects without a proxy. An HTTPS certificate must match `server_name`, or else the URL's host."""
    parts = urlsplit(url)
    is_secure = parts.scheme == "https"
    host, port = parts.hostname or "", parts.port or (443 if is_secure else 80)
    connection = http.client.HTTPConnection(host, port, timeout=timeout)
    try:
        connection.connect()
        if is_secure:
            tls = tls or create_public_context()
            connection.sock = tls.wrap_socket(connection.sock, server_hostname=server_name or host)
    except BaseException:
        connection.close()
        raise
    return connection


def send_request(
    method: str,
    url: str,
    headers: Strings,
    body: bytes = b"",
    tls: ssl.SSLContext | None = None,
    server_name: str = "",
    deadline: float = math.inf,
) -> tuple[int, bytes]:
    """Sends one request, unless `deadline` has passed. Follows no redirect, which could leak a token."""
    connection = connect(url, tls, server_name)
    try:
        # Check just before sending: signing in and connecting take time, and the process may have been paused.
        if time.time() > deadline:
            raise Failure("the turn to leave is over")
        connection.request(method, urlsplit(url).path or "/", body or None, dict(headers))
        response = connection.getresponse()
        return response.status, response.read()
    finally:
        connection.close()


def sign_request(
    method: str, url: str, headers: Strings, body: bytes, service: str, region: str, keys: Strings, now: str
) -> dict[str, str]:
    """Returns the (lower-case) headers with a SigV4 signature. The URL has no query; `now` is like 20260101T000000Z."""
    parts = urlsplit(url)
    signed = {**headers, "host": parts.netloc, "x-amz-date": now, "x-amz-security-token": keys["Token"]}
    names = ";".join(sorted(signed))
    lines = [f"{name}:{signed[name]}" for name in sorted(signed)]
    request = "\n".join([method, parts.path or "/", "", *lines, "", names, hashlib.sha256(body).hexdigest()])
    scope = [now[:8], region, service, "aws4_request"]
    text = "\n".join(["AWS4-HMAC-SHA256", now, "/".join(scope), hashlib.sha256(request.encode()).hexdigest()])
    key = ("AWS4" + keys["SecretAccessKey"]).encode()
    for part in [*scope, text]:
        key = hmac.new(key, part.encode(), "sha256").digest()
    credential = "/".join([keys["AccessKeyId"], *scope])
    signed["authorization"] = f"AWS4-HMAC-SHA256 Credential={credential}, SignedHeaders={names}, Signature={key.hex()}"
    return signed


def get_endpoint(service: str, region: str) -> str:
    domain = {"cn-": "com.cn", "eus": "eu"}.get(region[:3], "com")
    variable = "AWS_ENDPOINT_URL_" + ENDPOINT_NAMES.get(service, service.upper())
    return os.environ.get(variable, f"https://{service}.{region}.amazonaws.{domain}")


def parse_failure(service: str, status: int, body: bytes) -> Failure:
    """Keeps only the error code of a response, because the error message may quote the request."""
    match = re.search(rb'(?:<Code>|"__type": ?"(?:[\w.]*#)?)([\w.]+)', body)
    code = match[1].decode() if match else ""
    return Failure(f"{service} answered HTTP {status} {code}", code)


class Aws:
    """A client for one region."""

    def __init__(self, region: str) -> None:
        self.region = region
        self.metadata_token = ""

    def read_metadata(self, path: str) -> str:
        """Returns the text at a path under meta-data/, or "" if the path does not exist."""
        url = os.environ.get("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://169.254.169.254") + "/latest/"
        for _ in range(2):
            headers = {"x-aws-ec2-metadata-token": self.metadata_token}
            status, body = send_request("GET", f"{url}meta-data/{path}", headers)
            if status != 401:
                break
            status, body = send_request("PUT", url + "api/token", {"x-aws-ec2-metadata-token-ttl-seconds": "21600"})
            self.metadata_token = body.decode() if status == 200 else ""
        if status not in (200, 404):
            raise Failure(f"the instance metadata answered HTTP {status} to {path}")
        return body.decode() if status == 200 else ""

    def sign(self, service: str, method: str, url: str, headers: Strings, body: bytes = b"") -> dict[str, str]:
        role = self.read_metadata("iam/security-credentials/")
        keys = json.loads(self.read_metadata("iam/security-credentials/" + role) or "{}")
        if "Token" not in keys:
            raise Failure("the instance has no role")
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        return sign_request(method, url, headers, body, service, self.region, keys, now)

    def post(self, service: str, headers: Strings, body: bytes) -> bytes:
        url = get_endpoint(service, self.region)
        signed = self.sign(service, "POST", url, headers, body)
        try:
            status, response = send_request("POST", url, signed, body)
        except OSError as error:
            raise ConnectionError(f"{url} cannot be reached: {error}") from None
        if status != 200:
            raise parse_failure(service, status, response)
        return response

    def call_json(self, service: str, target: str, parameters: Mapping[str, Any]) -> Any:
        """Calls an action of the JSON protocol. `target` is like "secretsmanager.GetSecretValue"."""
        headers = {"content-type": "application/x-amz-json-1.1", "x-amz-target": target}
        body = json.dumps(parameters, ensure_ascii=False).encode()
        return json.loads(self.post(service, headers, body) or "{}")

    def call_query(self, service: str, action: str, version: str, parameters: Strings) -> str:
        """Calls an action of the Query protocol, and returns the XML response."""
        body = urlencode({"Action": action, "Version": version, **parameters}).encode()
        return self.post(service, {"content-type": "application/x-www-form-urlencoded"}, body).decode()
