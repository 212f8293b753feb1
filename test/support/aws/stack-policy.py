"""A role whose managed policy the stack declares. The test edits the statement."""

import json

import pulumi

STATEMENT = {"Effect": "Allow", "Action": "s3:GetObject", "Resource": "*"}

policy = pulumi.CustomResource(
    "aws:iam/policy:Policy",
    "own",
    {"name": "own", "policy": json.dumps({"Version": "2012-10-17", "Statement": [STATEMENT]}), "arn": None},
)
pulumi.ComponentResource(
    "portcullis:index:FederatedCredentials",
    "ci",
    {
        "oidc": {"issuer": "https://token.actions.githubusercontent.com", "clientIds": ["sts.amazonaws.com"]},
        "roles": {
            "shop": {
                "subjects": ["repo:example/shop:ref:refs/heads/master"],
                "managedPolicies": {"own": policy.arn},
            }
        },
    },
    remote=True,
)
