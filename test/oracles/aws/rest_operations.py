"""Names the operations of calls to AWS's REST APIs, by botocore's models. Reads a JSON list of [service, method, path]
from standard input, and prints a list of names."""
import functools
import json
import re
import sys
from urllib.parse import parse_qs, urlsplit

import botocore.session

load_model = functools.cache(botocore.session.get_session().get_service_model)


def find_operation(service, method, path):
    model = load_model("s3control" if path.startswith("/v20180820/") else service)
    url = urlsplit(path)
    query = parse_qs(url.query, keep_blank_values=True)
    if "x-id" in query:
        return query["x-id"][0]
    matches = []
    for operation in map(model.operation_model, model.operation_names):
        template = urlsplit(operation.http["requestUri"])
        pattern = re.sub(r"\{\w+(\+?)\}", lambda part: ".+" if part[1] else "[^/]+", template.path.rstrip("/"))
        keys = set(parse_qs(template.query, keep_blank_values=True))
        is_same_route = operation.http["method"] == method and re.fullmatch(pattern, url.path.rstrip("/"))
        if is_same_route and keys <= set(query) and not operation.deprecated:
            matches.append((len(keys), operation.name))
    return max(matches)[1] if matches else f"{method} {path}"


json.dump([find_operation(*call) for call in json.load(sys.stdin)], sys.stdout)
