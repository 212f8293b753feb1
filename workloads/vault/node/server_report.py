"""Says in one line whether this node serves, and if not, why. The agent writes it to the console (docs/adr/0070)."""
from __future__ import annotations

import ssl
from typing import Any, Mapping

from aws import CALL_ERRORS, Aws, connect
from cluster import API_PORT, Cluster
from server_errors import read_errors
from tls_files import TLS_FOLDER, create_context

NOT_SERVING = "this node does not serve: "
OUT_OF_RAFT = NOT_SERVING + "it is out of Raft"
PROBLEMS = {
    "silent": "its server does not answer",
    "sealed": "its server is sealed",
    "uninitialised": "its server is not initialised",
}


def describe_server(cluster: Cluster, aws: Aws, settings: Mapping[str, Any]) -> str:
    state = cluster.read_server_state()
    if state == "removed":
        return OUT_OF_RAFT
    if state == "open":
        if cluster.reaches_active():
            return "this node is ready to serve"
        return NOT_SERVING + "its server is unsealed, but reaches no active node. The cluster may have no quorum"
    cause = find_key_problem(aws, settings["kmsKeyArn"]) or find_cause(cluster, state, settings)
    return f"{NOT_SERVING}{PROBLEMS[state]}: {cause}"


def find_key_problem(aws: Aws, key_arn: str) -> str:
    """Asks KMS directly: while packets to it are dropped, the server only waits, and logs nothing."""
    try:
        state = aws.call_json("kms", "TrentService.DescribeKey", {"KeyId": key_arn})["KeyMetadata"]["KeyState"]
    except CALL_ERRORS as error:
        return f"it cannot use the seal key in KMS: {error}"
    return "" if state in ("Enabled", "Updating") else f"the seal key in KMS is in the state {state}"


def find_cause(cluster: Cluster, state: str, settings: Mapping[str, Any]) -> str:
    causes = []
    if state == "uninitialised":
        if settings["nodes"] == 1:
            return "it waits for VaultInitialization"
        try:
            if cluster.is_new():
                return "no initialised peer answers. A new cluster waits for VaultInitialization"
        except CALL_ERRORS as error:
            return f"it cannot find its peers through EC2: {error}"
        causes.append("it has not joined its initialised peers")
    causes += read_errors(settings["product"] + ".service", state)
    if state == "silent":
        causes += list_connection_errors(cluster)
    return "; ".join(causes) or "it has logged no error"


def list_connection_errors(cluster: Cluster) -> list[str]:
    """Distinguishes a server that does not listen from one whose certificate is refused."""
    try:
        tls = create_context(ssl.PROTOCOL_TLS_CLIENT, TLS_FOLDER)
        connect(f"https://{cluster.address}:{API_PORT}", tls, cluster.server_name).close()
    except ConnectionRefusedError:
        return ["it has not started"]
    except OSError as error:
        return [str(error)]
    return []
