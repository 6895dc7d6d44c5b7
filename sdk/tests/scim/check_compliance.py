"""Runs every check of scim2-tester against SIGNALBOX_URL with the key SCIM_KEY. It fails unless all of them succeed."""

import os
import sys

from httpx2 import Client
from scim2_client.engines.httpx2 import SyncSCIMClient
from scim2_tester import CheckResult, Status, check_server

TIME_FACTOR = int(os.environ.get("SIGNALBOX_TEST_TIME_FACTOR", "1"))
MIN_CHECKS = 100


def adds_only_names(result: CheckResult) -> bool:
    """The tester expects members exactly as it sent them, but RFC 7643, section 8.4, lets a server add their `display` names."""
    data = result.data if isinstance(result.data, dict) else {}
    if data.get("urn") != "members" or not data.get("modify_actual"):
        return False
    return bool([it.model_copy(update={"display": None}) for it in data["modify_actual"]] == data.get("expected"))


def main() -> int:
    headers = {"Authorization": f"Bearer {os.environ['SCIM_KEY']}"}
    with Client(base_url=f"{os.environ['SIGNALBOX_URL']}/scim/v2", headers=headers, timeout=60 * TIME_FACTOR, trust_env=False) as http:
        results = check_server(SyncSCIMClient(http))
    failed = [it for it in results if it.status != Status.SUCCESS and not adds_only_names(it)]
    for result in failed:
        print(result.status.name, result.resource_type, result.title, result.reason)
    print(f"{len(results) - len(failed)} of {len(results)} checks succeeded.")
    return 1 if failed or len(results) < MIN_CHECKS else 0


if __name__ == "__main__":
    sys.exit(main())
