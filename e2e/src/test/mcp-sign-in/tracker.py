"""A FastMCP server that demands OAuth, and whose login page asks only for an account's name. Usage: tracker.py PORT"""

import sys
from urllib.parse import parse_qs, urlsplit

from fastmcp import FastMCP
from fastmcp.server.auth.auth import ClientRegistrationOptions
from fastmcp.server.auth.providers.in_memory import InMemoryOAuthProvider
from fastmcp.server.dependencies import get_access_token
from starlette.responses import HTMLResponse, RedirectResponse

PORT = int(sys.argv[1])
URL = f"http://localhost:{PORT}"
callbacks = {}  # by code
accounts = {}  # by code and by access token


class Provider(InMemoryOAuthProvider):
    async def authorize(self, client, params):
        callback = await super().authorize(client, params)
        code = parse_qs(urlsplit(callback).query)["code"][0]
        callbacks[code] = callback
        return f"{URL}/login/{code}"

    async def exchange_authorization_code(self, client, authorization_code):
        tokens = await super().exchange_authorization_code(client, authorization_code)
        accounts[tokens.access_token] = accounts.pop(authorization_code.code)
        return tokens


server = FastMCP("tracker", auth=Provider(base_url=URL, client_registration_options=ClientRegistrationOptions(enabled=True)))


@server.custom_route("/login/{code}", methods=["GET"])
async def login(request):
    if "account" not in request.query_params:
        return HTMLResponse('<form><label>Account <input name="account"></label><button>Log in</button></form>')
    code = request.path_params["code"]
    accounts[code] = request.query_params["account"]
    return RedirectResponse(callbacks.pop(code))


@server.tool
def whoami() -> str:
    """Returns the caller's account."""
    return f"The account is {accounts[get_access_token().token]}."


server.run(transport="http", host="127.0.0.1", port=PORT, show_banner=False)
