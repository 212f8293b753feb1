"""Installs the node's service from Secrets Manager, if it has the SHA-256 that the user data gives (docs/adr/0044).

    bootstrap.py <region> <secret> <sha256>

The service is a JSON object of file names and contents. The secret holds it gzipped, in base64. portcullis-boot.service
runs this at every boot, and again if it fails. Only this file and aws.py travel in the user data.
"""
from __future__ import annotations

import base64
import gzip
import hashlib
import io
import json
import os
import sys
import zlib
from pathlib import Path
from typing import Iterator

from aws import CALL_ERRORS, Aws, Failure

LIBRARY = Path(__file__).parent
# A copy of the verified service, so that a reboot needs no secret.
SAVED_SERVICE = LIBRARY / "service.json"
MAX_UNPACKED_BYTES = 1 << 22


def list_versions(aws: Aws, secret: str) -> Iterator[dict[str, str]]:
    """Yields a selector for each version of the secret: the current one, then all from the newest to the oldest.

    A node needs an older one if it starts from the previous launch template, during an upgrade or after a failed one.
    """
    yield {}
    query = {"SecretId": secret, "IncludeDeprecated": True, "MaxResults": 100}
    versions = []
    for _ in range(10):
        page = aws.call_json("secretsmanager", "secretsmanager.ListSecretVersionIds", query)
        versions += page["Versions"]
        if not page.get("NextToken"):
            break
        query["NextToken"] = page["NextToken"]
    for version in sorted(versions, key=lambda version: -version["CreatedDate"]):
        yield {"VersionId": version["VersionId"]}


def unpack(value: str) -> bytes:
    """Returns the content of a secret's value, or b"" if it has another format."""
    try:
        return gzip.GzipFile(fileobj=io.BytesIO(base64.b64decode(value))).read(MAX_UNPACKED_BYTES)
    except (OSError, EOFError, ValueError, zlib.error):
        return b""


def fetch_service(aws: Aws, secret: str, sha256: str) -> bytes:
    for selector in list_versions(aws, secret):
        version = aws.call_json("secretsmanager", "secretsmanager.GetSecretValue", {"SecretId": secret, **selector})
        service = unpack(version.get("SecretString", ""))
        if hashlib.sha256(service).hexdigest() == sha256:
            return service
    raise Failure(f"no version has the SHA-256 {sha256}. Run `pulumi up --refresh` to store it again")


def write_if_changed(path: Path, content: bytes) -> None:
    if path.exists() and path.read_bytes() == content:
        return
    draft = path.with_suffix(".draft")
    draft.write_bytes(content)
    draft.replace(path)


def main() -> None:
    region, secret, sha256 = sys.argv[1:]
    os.umask(0o022)
    service = SAVED_SERVICE.read_bytes() if SAVED_SERVICE.exists() else b""
    if hashlib.sha256(service).hexdigest() != sha256:
        try:
            service = fetch_service(Aws(region), secret, sha256)
        except CALL_ERRORS as error:
            sys.exit(f"portcullis-boot: fetching the node's service from the secret {secret} failed: {error}")
        write_if_changed(SAVED_SERVICE, service)
    for name, text in json.loads(service).items():
        write_if_changed(LIBRARY / name, text.encode())


if __name__ == "__main__":
    try:
        main()
    except Exception as unexpected:
        sys.exit(f"portcullis-boot: installing the node's service failed: {type(unexpected).__name__}: {unexpected}")
