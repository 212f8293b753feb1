"""Runs the project's program through the Automation API, which needs no language host.

Usage: inline.py preview|up
"""

import runpy
import sys

from pulumi import automation


def run_program():
    runpy.run_path("__main__.py")


stack = automation.Stack.select("test", automation.LocalWorkspace(work_dir=".", program=run_program))
getattr(stack, sys.argv[1])(on_output=print)
