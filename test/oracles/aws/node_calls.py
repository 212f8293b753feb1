"""Makes the calls to AWS of a node's service, by its own code, and prints what became of each: JSON."""
import json
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, sys.argv[1])
from aws import Aws, Failure
from bootstrap import fetch_service, list_versions
from group import Group
from server_report import find_key_problem
from tls_files import fetch_files


def describe_key():
    problem = find_key_problem(aws, settings["kmsKeyArn"])
    if problem:
        raise Failure(problem)


settings = json.loads(sys.argv[2])
aws = Aws(settings["region"])
group = Group(aws, settings["clusterName"])
calls = {
    "ec2:DescribeInstances": group.list_instances,
    "kms:DescribeKey": describe_key,
    "secretsmanager:GetSecretValue": lambda: fetch_files(aws, settings["tlsSecretArn"]),
    "secretsmanager:ListSecretVersionIds": lambda: list(list_versions(aws, settings["serviceSecret"])),
    "autoscaling:RecordLifecycleActionHeartbeat": lambda: group.extend_hook(settings["lifecycleHook"]),
    "autoscaling:CompleteLifecycleAction": lambda: group.complete_hook(settings["lifecycleHook"]),
    "autoscaling:SetInstanceHealth": group.request_replacement,
    "autoscaling:SetInstanceProtection": lambda: group.set_protection(True),
    "autoscaling:DescribeAutoScalingInstances": lambda: group.list_staying(frozenset([group.instance_id])),
}
if "terminates" in settings:
    calls = {"autoscaling:TerminateInstanceInAutoScalingGroup": group.request_termination}
if "serviceSha256" in settings:
    calls = {"service": lambda: fetch_service(aws, settings["serviceSecret"], settings["serviceSha256"])}
results = {}
for action, call in calls.items():
    try:
        call()
        results[action] = "ok"
    except Failure as failure:
        results[action] = str(failure)
json.dump(results, sys.stdout)
