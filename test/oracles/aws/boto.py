"""Calls AWS by its official SDK for Python. Each line of standard input has calls; prints a line with what became of them."""
import json
import sys

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError, ParamValidationError

CONFIG = Config(retries={"total_max_attempts": 1}, parameter_validation=True)


def result(call, endpoint, credentials):
    client = boto3.client(call["service"], call.get("region"), endpoint_url=endpoint, config=CONFIG, **credentials)
    try:
        answer = getattr(client, call["operation"])(**call.get("parameters", {}))
        answer.pop("ResponseMetadata", None)
        return {"code": "ok", "answer": answer}
    except ClientError as error:
        # moto writes errors of Route 53 into one element more than the service does.
        inner = error.response.get("Errors", error.response)
        return {"code": error.response["Error"]["Code"] or inner["Error"]["Code"]}
    except ParamValidationError as error:
        return {"code": f"not sent: {error}"}


for line in sys.stdin:
    asked = json.loads(line)
    try:
        answer = [result(call, asked["endpoint"], asked["credentials"]) for call in asked["calls"]]
    except Exception as error:
        # Whoever asked is told: others wait for answers, too.
        answer = {"error": repr(error)}
    print(json.dumps(answer, default=str), flush=True)
