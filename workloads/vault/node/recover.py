"""Runs the steps of a Vault cluster's recovery on a node, as root. See docs/emergency/.

    portcullis-recover root-token   generates a root token from recovery key shares
    portcullis-recover save         copies this node's data, and prints how far its Raft log goes
    portcullis-recover lead         makes this node the only member, after the quorum is lost
"""
import base64
import contextlib
import getpass
import http.client
import json
import mmap
import os
import pathlib
import shutil
import signal
import socket
import ssl
import struct
import subprocess
import sys
import time

from aws import Aws, Failure, send_request
from group import Group

# The node's file paths, and the names of the server's unit and user.
PLACES = json.loads(pathlib.Path(__file__).with_name("places.json").read_text())
DATA, CONFIGURATION = PLACES["data"], pathlib.Path(PLACES["configuration"])
ATTEMPT = "generate-root/attempt"
# Vault 2.0 requires a token for generate-root unless its configuration has this line, which affects every listener.
ALLOW = b'\nenable_unauthenticated_access = ["generate-root"]\n'


def log(text):
    print(text, file=sys.stderr, flush=True)


def systemctl(verb):
    subprocess.run(["systemctl", verb, PLACES["unit"]], check=True)


def request(method, path, body=None):
    """Calls a sys/ path over the Unix socket, which needs no valid certificate. Returns the status and response."""
    connection = http.client.HTTPConnection("localhost")
    with socket.socket(socket.AF_UNIX) as connection.sock:
        connection.sock.settimeout(60)
        try:
            connection.sock.connect(PLACES["socket"])
        except OSError:
            return 0, {"errors": ["it is not running. See why: journalctl -u " + PLACES["unit"]]}
        connection.request(method, "/v1/sys/" + path, body and json.dumps(body))
        answer = connection.getresponse()
        return answer.status, json.loads(answer.read() or "{}")


def call(method, path, body=None):
    status, answer = request(method, path, body)
    if status not in (200, 204):
        sys.exit("The server failed: " + " ".join(answer.get("errors", [str(status)])))
    return answer


def wait_until(condition, failure):
    for _ in range(600):
        if condition():
            return
        time.sleep(0.2)
    sys.exit(failure + ". See why: journalctl -u " + PLACES["unit"])


@contextlib.contextmanager
def generate_root_allowed():
    """Temporarily allows generate-root without a token, if the server does not allow it already."""
    def is_refused():
        return request("GET", ATTEMPT)[0] == 403

    # Append the ALLOW line, unless a run that was killed left it behind.
    if not CONFIGURATION.read_bytes().endswith(ALLOW):
        if not is_refused():
            yield
            return
        with CONFIGURATION.open("ab") as file:
            file.write(ALLOW)
    try:
        systemctl("reload")
        wait_until(lambda: not is_refused(), "The server still wants a token")
        yield
    finally:
        os.truncate(CONFIGURATION, CONFIGURATION.stat().st_size - len(ALLOW))
        systemctl("reload")
        wait_until(is_refused, "The server still allows generate-root without a token")


def read_share():
    """Reads the next recovery share, without quotes or byte-order mark. Returns "" at the end of the input."""
    if sys.stdin.isatty():
        return getpass.getpass("Recovery share (hidden; Enter alone stops): ").strip(' ",')
    lines = (line.strip(b'\xef\xbb\xbf\r\n\t ",[]') for line in sys.stdin.buffer)
    return next(filter(None, lines), b"").decode("latin-1")


def generate_root_token():
    """Submits shares until there are enough, and prints the root token. A later run resumes an unfinished attempt."""
    leader = call("GET", "leader")
    if not leader.get("leader_address"):
        sys.exit("No node is active. Recover the quorum first.")
    # The user "vault" means HashiCorp Vault, as opposed to OpenBao.
    if not leader.get("is_self") and PLACES["user"] == "vault":
        sys.exit("Run this on the active node, " + leader["leader_address"])
    # This file stores the attempt's nonce, and the one-time password that decodes the token.
    file = CONFIGURATION.with_name("root-token.json")
    for share in iter(read_share, ""):
        attempt = json.loads(file.read_text() or "{}") if file.exists() else {}
        with generate_root_allowed():
            if call("GET", ATTEMPT)["nonce"] != attempt.get("nonce"):
                call("DELETE", ATTEMPT)
                attempt = call("PUT", ATTEMPT)
                file.write_text(json.dumps(attempt))
            answer = call("PUT", "generate-root/update", {"key": share, "nonce": attempt["nonce"]})
        if answer["complete"]:
            file.unlink()
            encoded = base64.b64decode(answer["encoded_token"] + "==")
            print(bytes(a ^ b for a, b in zip(encoded, attempt["otp"].encode())).decode())
            return
        log("{progress} of {required} shares.".format(**answer))
    sys.exit("More shares are needed. The next holder runs the same command on this node.")


def read_last_entry():
    """Returns the term and index of the last entry in Raft's log. No API provides them without a quorum.

    The log is a bbolt file. Its last bucket, "logs", maps big-endian indexes to entries in MessagePack.
    """
    with open(DATA + "/raft/raft.db", "rb") as file:
        data = mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ)

    def read(form, offset):
        return struct.unpack_from(form, data, offset)[0]

    def find_last_pair(page):
        """Returns the offsets (key, value, end of value) of the last pair in the B+tree whose root is at `page`."""
        # The page header (flags at byte 8, element count at 10) and each element are 16 bytes long.
        element = page + 16 * read("<H", page + 10)
        if element == page:
            sys.exit("This node has no data: it is not a survivor.")
        is_branch = read("<H", page + 8) & 1
        if is_branch:
            return find_last_pair(size * read("<Q", element + 8))
        key = element + read("<I", element + 4)
        value = key + read("<I", element + 8)
        return key, value, value + read("<I", element + 12)

    # The page size, from the first meta page.
    size = read("<I", 24)
    # Of the two meta pages, the one with the higher transaction id is current.
    meta = max(0, size, key=lambda page: read("<Q", page + 64))
    key, bucket, _ = find_last_pair(size * read("<Q", meta + 32))
    if data[key:bucket] != b"logs":
        sys.exit("Raft's log has an unknown format. Nothing was changed.")
    # A small bucket has no separate page: bbolt stores it inline, after the bucket's header.
    key, entry, end = find_last_pair(size * read("<Q", bucket) or bucket + 16)
    # "Term" follows the entry's data. MessagePack stores a number below 128 as one byte, and others after a type byte.
    term = data.rfind(b"\xa4Term", entry, end) + 5
    # The type bytes 0xcc to 0xcf announce 1, 2, 4 or 8 bytes.
    width = 0 if data[term] < 128 else 1 << data[term] % 4
    return int.from_bytes(data[term + 1 : term + 1 + width], "big") or data[term], read(">Q", key)


def refuse_if_active(hosts):
    """Exits if any node is active. Certificates are not verified, so that an expired one cannot hide a quorum."""
    unverified = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    unverified.check_hostname, unverified.verify_mode = False, ssl.CERT_NONE
    for host in hosts:
        try:
            answer = json.loads(send_request("GET", f"https://{host}:8200/v1/sys/leader", {}, b"", unverified)[1])
        except (OSError, ValueError, http.client.HTTPException):
            log(f"The node at {host} does not answer. If it is only cut off, it may still have a quorum with others.")
            continue
        if answer.get("is_self"):
            sys.exit(f"The node at {host} is active: the cluster has a quorum. Nothing was changed.")


@contextlib.contextmanager
def stopped_and_saved():
    """Stops the server, copies its data, yields its Raft peer entry, and restarts it. Exits if a node is active."""
    settings = json.loads(pathlib.Path(PLACES["settings"]).read_text())
    group = Group(Aws(settings["region"]), settings["clusterName"])
    address = group.aws.read_metadata("local-ipv4")
    refuse_if_active(group.list_hosts())
    systemctl("stop")
    try:
        position = read_last_entry()
        copy = DATA + "-saved-%d-%d" % position
        if not os.path.exists(copy):
            draft = DATA + "-saving"
            try:
                subprocess.run(["cp", "-aT", DATA, draft], check=True)
                os.sync()
                os.rename(draft, copy)
            finally:
                shutil.rmtree(draft, True)
        print("Term %d, index %d. Saved in " % position + copy, flush=True)
        yield {"id": group.instance_id, "address": address + ":8201"}
    finally:
        systemctl("start")


def save():
    with stopped_and_saved():
        pass


def lead():
    """Makes this node the cluster's only member, and thus its leader, keeping the node's data."""
    with stopped_and_saved() as peer:
        # Delete the file and create it exclusively: the server's user could have put a symlink there.
        peers = DATA + "/raft/peers.json"
        with contextlib.suppress(FileNotFoundError):
            os.unlink(peers)
        with open(peers, "x") as file:
            json.dump([peer], file)
            os.fchmod(file.fileno(), 0o644)
    wait_until(lambda: request("GET", "health")[0] == 200, "The server did not become active")
    print("This node is active. New nodes join it by themselves.")


def main():
    command = {"root-token": generate_root_token, "save": save, "lead": lead}.get(" ".join(sys.argv[1:]))
    if not command or not os.access(DATA, os.W_OK):
        sys.exit("Usage, as root: portcullis-recover root-token | save | lead. Shares are read from standard input.")
    os.umask(0o077)
    # Treat these signals like Ctrl-C, so that the server is restarted and its configuration restored if a session ends.
    for each in (signal.SIGHUP, signal.SIGTERM):
        signal.signal(each, signal.default_int_handler)
    try:
        command()
    except (OSError, EOFError, KeyboardInterrupt, subprocess.SubprocessError, Failure) as error:
        sys.exit(f"Stopped by {type(error).__name__}: {error}. It is safe to run this again.")


if __name__ == "__main__":
    main()
