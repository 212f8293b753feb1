"""Turns the server's HTTP keep-alive off. In tests, PORTCULLIS_CONFIGURATION replaces the configuration's path."""
from __future__ import annotations

import os

from boot import write_for_group

# The first TCP listener is the API's.
LISTENER = 'listener "tcp" {\n'
CLOSING_LISTENER = LISTENER + '  custom_response_headers { "default" = { "Connection" = ["close"] } }\n'


def disable_keep_alive(product: str) -> None:
    """After a reload, the server closes each connection after a response, with GOAWAY in HTTP/2. A boot undoes this."""
    path = os.environ.get("PORTCULLIS_CONFIGURATION", f"/etc/{product}/server.hcl")
    with open(path) as file:
        text = file.read()
    if CLOSING_LISTENER not in text:
        write_for_group(path, text.replace(LISTENER, CLOSING_LISTENER, 1), os.stat(path).st_gid)
