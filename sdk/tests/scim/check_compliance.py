"""Runs every check of scim2-tester against SIGNALBOX_URL with the key SCIM_KEY. It fails unless all of them succeed."""

import os
import sys

from httpx2 import Client
from scim2_client.engines.httpx2 import SyncSCIMClient
from scim2_tester import Status, check_server

MIN_CHECKS = 100


def main() -> int:
    headers = {"Authorization": f"Bearer {os.environ['SCIM_KEY']}"}
    with Client(base_url=f"{os.environ['SIGNALBOX_URL']}/scim/v2", headers=headers, timeout=60, trust_env=False) as http:
        results = check_server(SyncSCIMClient(http))
    failed = [it for it in results if it.status != Status.SUCCESS]
    for result in failed:
        print(result.status.name, result.resource_type, result.title, result.reason)
    print(f"{len(results) - len(failed)} of {len(results)} checks succeeded.")
    return 1 if failed or len(results) < MIN_CHECKS else 0


if __name__ == "__main__":
    sys.exit(main())
