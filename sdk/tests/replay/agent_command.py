"""Has agent_server.py run an agent in this process's environment, and exits as that agent did.

usage: agent_command.py SOCKET VERSION
"""

import json
import os
import socket
import sys

with socket.socket(socket.AF_UNIX) as connection:
    connection.connect(sys.argv[1])
    connection.sendall(json.dumps([sys.argv[2], dict(os.environ)]).encode() + b"\n")
    output = connection.makefile(errors="replace").read()
print(output)
sys.exit("The agent has finished." not in output)
