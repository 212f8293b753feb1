"""Publishes whether the cluster serves requests, and how full this node's disk is (docs/adr/0069).

Only alarms read these metrics. In tests, PORTCULLIS_DISK replaces the folders that are measured.
"""
from __future__ import annotations

import os
from typing import Any, Mapping

from aws import CALL_ERRORS, Aws
from cluster import Cluster
from loops import log

CLOUDWATCH_VERSION = "2010-08-01"


def measure_disk(folder: str) -> float:
    """Returns the percentage of blocks or inodes, whichever is higher, that the server can no longer use."""
    disk = os.statvfs(folder)
    pairs = (disk.f_bavail, disk.f_blocks), (disk.f_favail, disk.f_files)
    return max(100 - 100 * free / total for free, total in pairs if total)


class Metrics:
    # Only `alarms` lets the node's role publish. Without it, the server gets no test requests.
    may_publish = False

    def __init__(self, aws: Aws, cluster: Cluster, settings: Mapping[str, Any]) -> None:
        self.aws, self.cluster, self.namespace = aws, cluster, "Portcullis/Vault/" + settings["clusterName"]
        folders = "/var/lib/" + settings["product"], "/var/log/" + settings["product"]
        self.folders = [os.environ.get("PORTCULLIS_DISK", folder) for folder in folders]

    def publish(self) -> None:
        values = {"DiskUsed": max(map(measure_disk, self.folders))}
        log("disk", f"at least {values['DiskUsed'] // 5 * 5:.0f}% is used")
        if self.may_publish:
            values["Serving"] = int(self.cluster.is_serving())
        parameters = {"Namespace": self.namespace}
        for number, (name, value) in enumerate(values.items(), 1):
            parameters[f"MetricData.member.{number}.MetricName"] = name
            parameters[f"MetricData.member.{number}.Value"] = f"{value:.1f}"
        try:
            self.aws.call_query("monitoring", "PutMetricData", CLOUDWATCH_VERSION, parameters)
        except CALL_ERRORS as error:
            self.may_publish = self.may_publish and getattr(error, "code", "") != "AccessDenied"
            return log("metrics", f"none are published, which only matters with `alarms`: {error}")
        self.may_publish = True
        log("metrics", "they are being published")
