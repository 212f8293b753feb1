"""Runs a program with stand-ins for Pulumi's modules, and prints what it declares as JSON."""

import json
import re
import runpy
import sys
import types

declared = []


def camel(value):
    """Names as the schema has them: Python's SDK writes them in snake case."""
    if isinstance(value, list):
        return [camel(item) for item in value]
    if not isinstance(value, dict):
        return value
    return {re.sub(r"_(.)", lambda part: part[1].upper(), key): camel(item) for key, item in value.items()}


class Outputs:
    def __getattr__(self, name):
        return None


def component(kind):
    def declare(name, **properties):
        declared.append({"type": f"portcullis:{kind}", "name": name, "properties": camel(properties)})
        return Outputs()

    return declare


portcullis = types.ModuleType("pulumi_portcullis")
portcullis.__getattr__ = component
pulumi = types.ModuleType("pulumi")
pulumi.export = lambda name, value: None
sys.modules.update({"pulumi": pulumi, "pulumi_portcullis": portcullis})
runpy.run_path(sys.argv[1], run_name="__main__")
print(json.dumps(declared))
