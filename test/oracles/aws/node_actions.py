"""Prints the AWS actions that the modules in a folder name in their calls, as a sorted JSON list.

Fails at a call whose action it cannot tell. Skips downloads, metrics and the audit log, which have their own policies.
"""
import ast
import json
import pathlib
import sys


def list_actions(path):
    for node in ast.walk(ast.parse(path.read_text())):
        if not isinstance(node, ast.Call) or not isinstance(node.func, ast.Attribute):
            continue
        name = node.func.attr
        texts = [getattr(argument, "value", None) for argument in node.args]
        if name in ("sign", "post"):
            sys.exit(f"{path.name} signs a request by itself")
        elif name == "call_json":
            yield texts[0] + ":" + texts[1].split(".")[1]
        elif name in ("call", "call_hook") and path.name == "group.py":
            # Group.call_hook and Group.call pass on the actions of their callers.
            if getattr(node.args[0], "id", "") != "action":
                yield "autoscaling:" + texts[0]
        elif name == "call_query" and (path.name, texts[:2]) != ("group.py", ["autoscaling", None]):
            yield texts[0] + ":" + texts[1]


paths = pathlib.Path(sys.argv[1]).glob("*.py")
modules = [path for path in paths if path.stem not in ("aws", "download", "metrics") and "audit" not in path.stem]
json.dump(sorted({action for path in modules for action in list_actions(path)}), sys.stdout)
