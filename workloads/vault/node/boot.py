"""Prepares an EC2 instance to be a Vault node. portcullis-boot.service runs it at every boot, and again if it fails.

Every step is idempotent. The output also goes to the instance's console, which can be read without a shell.
"""
from __future__ import annotations

import ipaddress
import json
import os
import platform
import pwd
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time
import zipfile
from fnmatch import fnmatch
from pathlib import Path
from typing import Any, Callable, Mapping, NoReturn, Sequence, TypeVar

from aws import CALL_ERRORS, Aws, Failure
from download import check_digest, download, hash_file

LIBRARY = "/usr/local/lib/portcullis"
# For how many seconds a step is retried. After that, systemd starts this program again.
RETRY_SECONDS = 300
# The longest pause between two attempts. Downloads are large, and a NAT gateway charges for each.
MAX_PAUSE, MAX_DOWNLOAD_PAUSE = 10, 60
Settings = Mapping[str, Any]
Result = TypeVar("Result")


def log(text: str) -> None:
    print("portcullis-boot: " + text, flush=True)


def fail(text: str) -> NoReturn:
    sys.exit("portcullis-boot: " + text)


def retry(step: str, work: Callable[[], Result], max_pause: int = MAX_PAUSE) -> Result:
    """Retries `work` with backoff and returns its result, or exits after RETRY_SECONDS."""
    deadline, pause, last_error = time.monotonic() + RETRY_SECONDS, 1, ""
    retried_errors = (*CALL_ERRORS, subprocess.SubprocessError)
    while True:
        try:
            return work()
        except retried_errors as error:
            if time.monotonic() + pause > deadline:
                fail(f"{step} failed for {RETRY_SECONDS} seconds: {error}")
            if str(error) != last_error:
                log(f"{step} failed, and is tried again: {error}")
            last_error = str(error)
        time.sleep(pause)
        pause = min(pause * 2, max_pause)


def read_identity(aws: Aws) -> dict[str, str]:
    """Returns the instance's id and private address, keyed by their placeholders in server.hcl."""
    instance_id = aws.read_metadata("instance-id")
    if not re.fullmatch("i-[0-9a-f]{8,17}", instance_id):
        raise Failure("the metadata service gives no instance id")
    # Raises ValueError unless the text is an IPv4 address, so that nothing else gets into the configuration.
    address = str(ipaddress.IPv4Address(aws.read_metadata("local-ipv4")))
    return {"@NODE_ID@": instance_id, "@ADDRESS@": address}


def ensure_user(name: str) -> pwd.struct_passwd:
    """Returns the system user with this name, and creates it if necessary."""
    try:
        return pwd.getpwnam(name)
    except KeyError:
        home = "/var/lib/" + name
        subprocess.run(
            ["useradd", "--system", "--user-group", "--no-create-home"]
            + ["--home-dir", home, "--shell", "/usr/sbin/nologin", name],
            check=True,
        )
        return pwd.getpwnam(name)


def ensure_folder(path: str, mode: int, uid: int, gid: int) -> None:
    """Creates the folder if necessary, and sets its owner and mode."""
    os.makedirs(path, mode=0o755, exist_ok=True)
    os.chown(path, uid, gid)
    os.chmod(path, mode)


def write_for_group(path: str, text: str, gid: int) -> None:
    """Atomically writes a file that only root and the group can read."""
    fd, draft = tempfile.mkstemp(dir=os.path.dirname(path))
    try:
        with os.fdopen(fd, "w") as file:
            os.fchown(fd, -1, gid)
            os.fchmod(fd, 0o640)
            file.write(text)
        os.replace(draft, path)
    except BaseException:
        os.unlink(draft)
        raise


def extract_program(archive: str, url: str, pattern: str) -> str:
    """Returns the path of the file to install: the download itself, or the archive's file whose name matches.

    Only that file's content is copied, so no path, link or mode in the archive has any effect.
    """
    if not url.endswith((".zip", ".tar.gz", ".tgz")):
        return archive
    target = archive + ".program"
    try:
        with open(target, "wb") as out:
            if url.endswith(".zip"):
                with zipfile.ZipFile(archive) as zipped:
                    for path in zipped.namelist():
                        if fnmatch(os.path.basename(path), pattern):
                            shutil.copyfileobj(zipped.open(path), out)
                            return target
            else:
                with tarfile.open(archive) as packed:
                    for member in packed:
                        is_program = member.isfile() and fnmatch(os.path.basename(member.name), pattern)
                        source = packed.extractfile(member) if is_program else None
                        if source:
                            shutil.copyfileobj(source, out)
                            return target
    except (zipfile.BadZipFile, tarfile.TarError) as error:
        raise Failure(f"{url} is not the kind of archive that its name says: {error}") from None
    raise Failure(f"{url} contains no file named {pattern}. Check `product` and the URL")


def install_program(binary: Settings, region: str, path: str) -> None:
    """Downloads and installs the server program, unless the installed file came from the same download."""
    # The record holds two digests: that of the last download, and that of the program installed from it.
    record = Path(LIBRARY, "program.sha256")
    if record.exists() and os.path.exists(path) and record.read_text().split() == [binary["sha256"], hash_file(path)]:
        return
    # Download next to the destination, so that the last step is an atomic rename within one file system.
    with tempfile.TemporaryDirectory(dir=os.path.dirname(path)) as drafts:
        archive = drafts + "/download"
        download(binary["url"], region, archive)
        check_digest(archive, binary["sha256"], binary["url"], "server program")
        program = extract_program(archive, binary["url"], os.path.basename(path))
        os.chmod(program, 0o755)
        os.replace(program, path)
    record.write_text(f"{binary['sha256']} {hash_file(path)}\n")
    log("the server program is installed")


def install_plugin(plugin: Settings, region: str, path: str) -> None:
    """Installs the seal plugin from the machine image or a URL. A file with the wrong digest is never installed."""
    if os.path.exists(path) and hash_file(path) == plugin["sha256"]:
        return
    os.makedirs(os.path.dirname(path), mode=0o755, exist_ok=True)
    url = plugin.get("url") or "file://" + plugin["path"]
    with tempfile.TemporaryDirectory(dir=LIBRARY) as drafts:
        archive = drafts + "/download"
        download(url, region, archive)
        draft = extract_program(archive, url, "openbao-plugin-kms-aws*")
        # The server's configuration needs the digest of the program, so that is the one that is declared.
        if draft != archive and hash_file(archive) == plugin["sha256"]:
            raise Failure(f"sealPlugin.sha256 is the archive's digest. Give that of the plugin, {hash_file(draft)}")
        check_digest(draft, plugin["sha256"], url, "seal plugin")
        os.chmod(draft, 0o755)
        os.replace(draft, path)


def check_program(program: str, settings: Settings) -> None:
    """Exits if the installed server is not the declared product and version, or lacks the seal plugin it needs."""
    try:
        output = subprocess.run([program, "version"], check=True, timeout=60, stdout=subprocess.PIPE).stdout.decode()
    except OSError as error:
        fail(f"{program} cannot be run: {error.strerror}. Declare a `binary` for Linux on {platform.machine()}")
    match = re.search("v([0-9]+)[.]([0-9]+)[.][0-9]+", output)
    version = match[0][1:] if match else "unknown"
    if not output.lower().startswith(settings["product"]):
        fail(f"{program} is not the program of {settings['product']}")
    declared = settings["binary"].get("version", version)
    if version != declared:
        fail(f"{program} is of version {version}, and {declared} was declared")
    # OpenBao versions after 2.6 have no built-in AWS KMS seal.
    needs_plugin = settings["product"] == "openbao" and match and tuple(map(int, match.groups())) > (2, 6)
    if needs_plugin and "sealPlugin" not in settings["binary"]:
        fail(f"OpenBao {version} has no built-in AWS KMS seal: set binary.sealPlugin")


def fetch_tls_files(paths: Sequence[str]) -> None:
    """Has agent.py fetch the TLS files. If they exist already, tries only once, and keeps them on failure."""
    command = [sys.executable, "-B", LIBRARY + "/agent.py", "fetch-tls"]

    def fetch() -> None:
        result = subprocess.run(command, stderr=subprocess.PIPE, text=True)
        if result.returncode != 0:
            raise Failure(result.stderr.strip().rpartition("\n")[2] or f"exit status {result.returncode}")

    if not all(os.path.exists(path) for path in paths):
        return retry("fetching the TLS files", fetch)
    try:
        fetch()
    except Failure as error:
        log(f"the TLS files could not be fetched, so the node keeps those that it has: {error}")


def main() -> None:
    os.umask(0o022)
    settings = json.loads(Path("/etc/portcullis/node.json").read_text())
    # `places` has the node's file paths, and the names of the server's unit and user.
    places = json.loads(Path(LIBRARY, "places.json").read_text())
    binary, region = settings["binary"], settings["region"]
    identity = retry("reading the instance metadata", lambda: read_identity(Aws(region)))
    user = ensure_user(places["user"])
    ensure_folder(places["data"], 0o700, user.pw_uid, user.pw_gid)
    ensure_folder(os.path.dirname(places["audit"]), 0o750, user.pw_uid, user.pw_gid)
    ensure_folder(os.path.dirname(places["configuration"]), 0o750, 0, user.pw_gid)
    ensure_folder(os.path.dirname(places["tls"][0]), 0o750, 0, user.pw_gid)
    program, plugin = places["program"], binary.get("sealPlugin")
    if "url" in binary:
        retry("fetching the server program", lambda: install_program(binary, region, program), MAX_DOWNLOAD_PAUSE)
    check_program(program, settings)
    if plugin:
        max_pause = MAX_DOWNLOAD_PAUSE if "url" in plugin else MAX_PAUSE
        retry("installing the seal plugin", lambda: install_plugin(plugin, region, places["sealPlugin"]), max_pause)
    configuration = Path(LIBRARY, "server.hcl").read_text()
    for placeholder, value in identity.items():
        configuration = configuration.replace(placeholder, value)
    write_for_group(places["configuration"], configuration, user.pw_gid)
    fetch_tls_files(places["tls"])
    units = [places["unit"], "portcullis-agent.service"]
    if "audit" in settings:
        units.append("portcullis-audit.service")
    subprocess.run(["systemctl", "enable", "--quiet"] + units, check=True)
    log("this node is prepared, and starts its server. portcullis-agent reports the result")
    subprocess.run(["systemctl", "start", "--no-block"] + units, check=True)


if __name__ == "__main__":
    try:
        main()
    except Exception as unexpected:
        fail(f"preparing this node failed: {type(unexpected).__name__}: {unexpected}")
