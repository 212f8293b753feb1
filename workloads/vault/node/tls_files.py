"""Fetches, checks and installs the node's TLS files. In tests, PORTCULLIS_TLS names their folder."""
from __future__ import annotations

import json
import os
import shutil
import ssl
import tempfile
from pathlib import Path

from aws import Aws, Failure, Strings
from loops import log

TLS_FOLDER = os.environ.get("PORTCULLIS_TLS", "/etc/portcullis/tls")
# The file names, by their keys in the secret.
FILE_NAMES = {"certificate": "certificate.pem", "privateKey": "private-key.pem", "authorities": "authorities.pem"}


def fetch_files(aws: Aws, secret_arn: str) -> dict[str, str]:
    """Fetches the files from Secrets Manager, and returns their contents by file name."""
    response = aws.call_json("secretsmanager", "secretsmanager.GetSecretValue", {"SecretId": secret_arn})
    try:
        secret = json.loads(response["SecretString"])
        # `"" +` raises a TypeError if a value is not a string.
        return {file: "" + secret[key] for key, file in FILE_NAMES.items()}
    except (KeyError, TypeError, ValueError):
        raise Failure("the secret is no JSON of the PEM texts " + ", ".join(FILE_NAMES)) from None


def create_context(protocol: int, folder: str) -> ssl.SSLContext:
    """Creates a server or client TLS context from the TLS files in the folder."""
    context = ssl.SSLContext(protocol)
    # The empty password keeps OpenSSL from prompting on a terminal if the key is encrypted.
    context.load_cert_chain(folder + "/certificate.pem", folder + "/private-key.pem", "")
    context.load_verify_locations(folder + "/authorities.pem")
    return context


def check_handshake(folder: str, name: str) -> None:
    """Runs a mutual TLS handshake in memory. Raises ssl.SSLError unless nodes with these files accept each other."""
    to_server, to_client = ssl.MemoryBIO(), ssl.MemoryBIO()
    server_context = create_context(ssl.PROTOCOL_TLS_SERVER, folder)
    server_context.verify_mode = ssl.CERT_REQUIRED
    server = server_context.wrap_bio(to_server, to_client, True)
    client = create_context(ssl.PROTOCOL_TLS_CLIENT, folder).wrap_bio(to_client, to_server, False, name)
    for end in (client, server, client, server):
        try:
            end.do_handshake()
        except ssl.SSLWantReadError:
            pass
    client.do_handshake()
    server.do_handshake()


def install_files(texts: Strings, name: str) -> None:
    """Replaces the three TLS files atomically: each is a symlink through `..current`, which links to their folder."""
    try:
        if all(Path(TLS_FOLDER, file).read_text() == text for file, text in texts.items()):
            return
    except OSError:
        pass
    # The server reads the files through the TLS folder's group.
    group = os.stat(TLS_FOLDER).st_gid
    draft = tempfile.mkdtemp("", "..", TLS_FOLDER)
    try:
        for file, text in texts.items():
            with open(f"{draft}/{file}", "w") as out:
                out.write(text)
            os.chmod(out.name, 0o640)
            os.chown(out.name, -1, group)
        os.chmod(draft, 0o750)
        os.chown(draft, -1, group)
        check_handshake(draft, name)
        replace_symlink(os.path.basename(draft), "..current")
    except BaseException:
        shutil.rmtree(draft)
        raise
    for file in texts:
        replace_symlink("..current/" + file, file)
    for entry in os.scandir(TLS_FOLDER):
        if entry.name.startswith("..") and entry.is_dir(follow_symlinks=False) and entry.path != draft:
            shutil.rmtree(entry.path)
    log("tls", "new files are in place")


def replace_symlink(target: str, name: str) -> None:
    """Atomically creates or replaces the symlink `name` in the TLS folder."""
    draft = tempfile.mktemp("", "..", TLS_FOLDER)
    os.symlink(target, draft)
    os.replace(draft, f"{TLS_FOLDER}/{name}")
