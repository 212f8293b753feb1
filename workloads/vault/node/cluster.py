"""Calls the API of the cluster's servers, and reads Raft's state from the active one."""
from __future__ import annotations

import concurrent.futures
import http.client
import json
import math
import socket
import ssl
import time
from typing import Any
from urllib.parse import urlsplit

from aws import Failure, Strings, send_request
from decisions import View
from group import Group
from tls_files import TLS_FOLDER, create_context

API_PORT = 8200
# The connect timeout in seconds when probing a peer.
PROBE_TIMEOUT = 0.5


class Cluster:
    """A client for the cluster's API, which signs in with the node's certificate."""

    # `renew_at` is the monotonic time at which the token reaches half its lifetime.
    token, renew_at = "", 0.0

    def __init__(self, group: Group, address: str, server_name: str) -> None:
        self.group, self.address, self.server_name = group, address, server_name

    def call(
        self,
        host: str,
        method: str,
        path: str,
        body: Any = None,
        deadline: float = math.inf,
        headers: Strings | None = None,
    ) -> tuple[int, Any]:
        """Returns the status and JSON response of an API call. The status is 0 if there is no valid response."""
        text = json.dumps(body).encode() if body else b""
        try:
            tls = create_context(ssl.PROTOCOL_TLS_CLIENT, TLS_FOLDER)
            url = f"https://{host}:{API_PORT}/v1/{path}"
            headers = headers or {"x-vault-token": self.token}
            status, response = send_request(method, url, headers, text, tls, self.server_name, deadline)
            return status, json.loads(response or "{}")
        except (OSError, http.client.HTTPException, ValueError):
            return 0, {}

    def call_signed_in(self, host: str, method: str, path: str, body: Any = None, deadline: float = math.inf) -> Any:
        """Makes an authenticated call. Signs in if the token is missing, past half its lifetime, or rejected."""
        for must_sign_in in (time.monotonic() > self.renew_at, True):
            if must_sign_in:
                self.token = ""
                status, response = self.call(host, "POST", "auth/cert/login", {"name": "node"})
                if status != 200:
                    raise Failure(f"signing in to the cluster: HTTP {status}")
                self.token = response["auth"]["client_token"]
                self.renew_at = time.monotonic() + response["auth"]["lease_duration"] / 2
            status, response = self.call(host, method, path, body, deadline)
            if status != 403:
                break
        if status not in (200, 204):
            raise Failure(f"{method} {path}: HTTP {status}")
        return response.get("data") or {}

    def read_server_state(self) -> str:
        """Returns the local server's state: open (unsealed), sealed, uninitialised, silent (no response) or removed.

        "removed" means that Raft has removed the server: Vault 1.19 and later then seal it, and never let it rejoin.
        """
        status, response = self.call(self.address, "GET", "sys/health")
        if status == 0:
            return "silent"
        if response.get("removed_from_cluster"):
            return "removed"
        if not response.get("initialized"):
            return "uninitialised"
        return "sealed" if response.get("sealed") else "open"

    def find_active(self, first: str) -> tuple[str, str]:
        """Returns the active node's host and the time when it became active, or two empty strings.

        Starts at the host `first` and follows leader addresses. Only if that fails does it query all instances.
        """
        hosts, asked = [first], [""]
        # `list()` adds no hosts, so the first pass avoids a call to EC2.
        for find in (list, self.group.list_hosts):
            hosts += find()
            while hosts:
                host = hosts.pop()
                if host not in asked:
                    asked.append(host)
                    response = self.call(host, "GET", "sys/leader")[1]
                    if response.get("is_self"):
                        return host, response.get("active_time") or ""
                    hosts.append(urlsplit(response.get("leader_address") or "").hostname or "")
        return "", ""

    def reaches_active(self) -> bool:
        """Returns whether the local server is active, or the one to which it forwards requests is."""
        leader = self.call(self.address, "GET", "sys/leader")[1]
        host = urlsplit(leader.get("leader_address") or "").hostname
        return bool(leader.get("is_self") or host and self.call(host, "GET", "sys/leader")[1].get("is_self"))

    def is_serving(self) -> bool:
        """Returns whether a request to the local server is forwarded if need be, audited, and written to Raft.

        The path needs no token. Wrapping its response makes the active node store it, for one second.
        """
        return self.call(self.address, "GET", "sys/internal/ui/mounts", headers={"x-vault-wrap-ttl": "1s"})[0] == 200

    def is_new(self) -> bool:
        """Returns whether no running node is initialised yet."""
        return not any(self.call(host, "GET", "sys/health")[1].get("initialized") for host in self.group.list_hosts())

    def read_view(self, first: str = "") -> View | None:
        """Reads Raft's state from the active node, if there is one. A standby's state may be stale."""
        host, since = self.find_active(first or self.address)
        if not host:
            return None
        states = self.call_signed_in(host, "GET", "sys/storage/raft/autopilot/state").get("servers") or {}
        healthy = {state["id"]: state["address"] for state in states.values() if state["healthy"]}
        # Probe concurrently: sequential timeouts on dead nodes would use up this node's slot for leaving.
        with concurrent.futures.ThreadPoolExecutor(len(healthy) or 1) as pool:
            alive = {each for each, is_up in zip(healthy, pool.map(is_reachable, healthy.values())) if is_up}
        # Read the membership last, so that it is as fresh as possible when the caller acts on it.
        servers = self.call_signed_in(host, "GET", "sys/storage/raft/configuration")["config"]["servers"]
        return View(
            host,
            since,
            "".join(each["node_id"] for each in servers if each["leader"]),
            frozenset(each["node_id"] for each in servers),
            frozenset(each["node_id"] for each in servers if each["voter"]),
            frozenset(alive),
        )


def is_reachable(address: str) -> bool:
    host, port = address.rsplit(":", 1)
    try:
        socket.create_connection((host, int(port)), PROBE_TIMEOUT).close()
        return True
    except OSError:
        return False
