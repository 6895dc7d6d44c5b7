"""Serves an application on loopback, at the port in the first argument, and prints that port."""

import socket
import sys

import uvicorn


def serve(build):
    listening = socket.create_server(("127.0.0.1", int(sys.argv[1])))
    port = listening.getsockname()[1]
    app = build(f"http://127.0.0.1:{port}")
    print(port, flush=True)
    uvicorn.Server(uvicorn.Config(app, log_level="critical")).run([listening])
