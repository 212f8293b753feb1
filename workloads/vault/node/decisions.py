"""Decides when a node may leave Raft, is lost, or is due for replacement. No function here does any I/O."""
from __future__ import annotations

import datetime
import math
import re
from typing import Mapping, NamedTuple, Sequence


class View(NamedTuple):
    """Raft's state according to the active node: its host, when it became active (RFC 3339), and node ids."""

    active: str
    since: str
    leader: str
    members: frozenset[str]
    voters: frozenset[str]
    # Nodes that accept connections now, and are healthy according to autopilot (whose data is up to ten seconds old).
    alive: frozenset[str]


def find_reason_to_stay(
    voters: frozenset[str], alive: frozenset[str], node: str, nodes: int, is_interrupted: bool = False
) -> str:
    """Returns why the node must not leave a cluster whose declared size is `nodes`, or "" if it may leave.

    EC2 takes an interrupted spot instance in any case. If it stayed, it would count against the quorum as a dead voter.
    """
    others = voters - {node}
    alive_count, quorum = len(others & alive), len(others) // 2 + 1
    if alive_count < quorum:
        return f"{alive_count} of the {len(others)} other voters are alive, and {quorum} are needed"
    if len(others) < nodes // 2 + 1 and not is_interrupted:
        return f"{len(others)} voters would remain of a cluster of {nodes}"
    return ""


def has_quorum(view: View, nodes: frozenset[str]) -> bool:
    """Returns whether the live voters among these nodes are a majority of all voters."""
    return len(nodes & view.voters & view.alive) > len(view.voters) // 2


def is_safe_to_drain(view: View, staying: frozenset[str], node: str) -> bool:
    """Returns whether an interrupted node may wait for the load balancer, if the voters in `staying` have no notice.

    A follower may if those have the quorum by themselves, and the leadership. A leader may, because it leaves last.
    """
    return view.leader == node or view.leader in staying and has_quorum(view, staying)


def get_next_turn(voters: Sequence[str], node: str, now: float, length: float) -> float:
    """Returns when the node's next slot for leaving starts. Nodes that see the same voters get disjoint slots."""
    return now + (voters.index(node) * length - now) % (len(voters) * length)


def get_age(since: str, now: float) -> float:
    """Returns the seconds since an RFC 3339 timestamp, which are negative before it, or infinity for another text."""
    try:
        text = re.sub(r"\.\d+", "", since).replace("Z", "+00:00")
        return now - datetime.datetime.fromisoformat(text).timestamp()
    except ValueError:
        return math.inf


def is_lost(server: str, joined: bool, view: View | None, node: str) -> bool:
    """Returns whether the node cannot rejoin: it was a member, and a cluster with quorum no longer lists it.

    `server` is the local server's state; "open" means unsealed. A sealed or uninitialised server may still join.
    """
    if view is None or node in view.members or not has_quorum(view, view.members):
        return False
    return server in ("open", "removed") or (server == "silent" and joined)


def find_newer(instances: Mapping[str, tuple[str, str, int, str]], node: str) -> frozenset[str]:
    """Returns the instances that are newer than `node`: a later version of its launch template, and another release.

    A release is a digest of the image and settings. Each value is (address, template id, template version, release).
    """
    _, template, version, release = instances.get(node, ("", "", 0, ""))
    return frozenset(
        instance_id
        for instance_id, (_, other_template, other_version, other_release) in instances.items()
        if other_template == template and other_version > version and other_release != release
    )


def is_replacement_due(
    others: frozenset[str], newer: frozenset[str], voting: frozenset[str], has_newer_led: bool
) -> bool:
    """Returns whether the active node should now be replaced by a newer release.

    Leadership must not move from a newer version to an older one. So the active node waits until all other instances
    are newer and vote, unless a newer node has already been the leader (`has_newer_led`).
    """
    if has_newer_led:
        return bool(newer & voting)
    return bool(others) and others <= newer & voting
