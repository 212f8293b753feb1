"""Lists the cluster's instances, and tells their Auto Scaling group what to do with this one."""
from __future__ import annotations

import re
import xml.etree.ElementTree

from aws import Aws, Failure, Strings

AUTO_SCALING_VERSION = "2011-01-01"
EC2_VERSION = "2016-11-15"


class Group:
    """The Auto Scaling group with this name, as seen from one of its instances."""

    def __init__(self, aws: Aws, name: str) -> None:
        self.aws, self.name = aws, name
        self.instance_id = aws.read_metadata("instance-id")

    def list_instances(self) -> dict[str, tuple[str, str, int, str]]:
        """Returns the cluster's running instances by id, as (address, template id, template version, release)."""
        filters = {
            "Filter.1.Name": "tag:portcullis:vault-cluster",
            "Filter.1.Value.1": self.name,
            "Filter.2.Name": "instance-state-name",
            "Filter.2.Value.1": "running",
        }
        found = {}
        response = self.aws.call_query("ec2", "DescribeInstances", EC2_VERSION, filters)
        for item in parse_xml(response).iterfind(".//instancesSet/item"):
            tags = {tag.findtext("key"): tag.findtext("value") for tag in item.iterfind("tagSet/item")}
            template = tags.get("aws:ec2launchtemplate:id") or "", int(tags.get("aws:ec2launchtemplate:version") or 0)
            release = tags.get("portcullis:release") or ""
            found[item.findtext("instanceId", "")] = (item.findtext("privateIpAddress", ""), *template, release)
        return found

    def list_hosts(self) -> list[str]:
        """Returns the addresses of the cluster's running instances."""
        return [address for address, *_ in self.list_instances().values() if address]

    def list_staying(self, instances: frozenset[str]) -> frozenset[str]:
        """Returns those of the instances that the group has, and is not terminating."""
        ids = {f"InstanceIds.member.{number}": each for number, each in enumerate(sorted(instances), 1)}
        response = parse_xml(self.call("DescribeAutoScalingInstances", ids))
        return instances & {
            member.findtext("InstanceId")
            for member in response.iterfind(".//AutoScalingInstances/member")
            if not member.findtext("LifecycleState", "").startswith("Terminat")
        }

    def complete_hook(self, hook: str) -> bool:
        return self.call_hook("CompleteLifecycleAction", hook, LifecycleActionResult="CONTINUE")

    def extend_hook(self, hook: str) -> bool:
        return self.call_hook("RecordLifecycleActionHeartbeat", hook)

    def set_protection(self, is_protected: bool) -> None:
        """Turns scale-in protection on or off. An instance refresh skips protected instances."""
        names = {"AutoScalingGroupName": self.name, "InstanceIds.member.1": self.instance_id}
        self.call("SetInstanceProtection", {**names, "ProtectedFromScaleIn": str(is_protected).lower()})

    def request_replacement(self) -> None:
        """Reports this instance as unhealthy, so that the group launches a replacement and then terminates it."""
        health = {"InstanceId": self.instance_id, "HealthStatus": "Unhealthy", "ShouldRespectGracePeriod": "false"}
        self.call("SetInstanceHealth", health)

    def request_termination(self) -> None:
        """Has the group deregister this instance from every target group at once, and replace it."""
        parameters = {"InstanceId": self.instance_id, "ShouldDecrementDesiredCapacity": "false"}
        self.call("TerminateInstanceInAutoScalingGroup", parameters)

    def call_hook(self, action: str, hook: str, **parameters: str) -> bool:
        """Returns False if the hook does not hold the instance: not yet, or no longer."""
        names = {"AutoScalingGroupName": self.name, "LifecycleHookName": hook, "InstanceId": self.instance_id}
        try:
            self.call(action, {**names, **parameters})
        except Failure as error:
            if error.code != "ValidationError":
                raise
            return False
        return True

    def call(self, action: str, parameters: Strings) -> str:
        return self.aws.call_query("autoscaling", action, AUTO_SCALING_VERSION, parameters)


def parse_xml(response: str) -> xml.etree.ElementTree.Element:
    return xml.etree.ElementTree.fromstring(re.sub(r' xmlns="[^"]*"', "", response))
