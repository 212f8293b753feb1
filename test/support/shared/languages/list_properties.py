"""Imports every module of the generated package, and prints each property's name in the schema and in Python."""

import importlib
import inspect
import json
import pkgutil
import typing

import pulumi
import pulumi_portcullis

names = {}
for found in pkgutil.walk_packages(pulumi_portcullis.__path__, "pulumi_portcullis."):
    # The package loads modules lazily: listing the members is what runs one.
    for _, cls in inspect.getmembers(importlib.import_module(found.name), inspect.isclass):
        for name, member in vars(cls).items():
            if isinstance(member, property) and hasattr(member.fget, "_pulumi_name"):
                # Fails for a type that the module does not import. `pulumi.Input` refers to these two names.
                typing.get_type_hints(member.fget, localns={"Output": pulumi.Output, "T": typing.Any})
                names[member.fget._pulumi_name] = name
print(json.dumps(names))
