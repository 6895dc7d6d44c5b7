"""Services for returns that count their requests, and a stand-in for a model.

The stand-in is not a language model. It keeps no state: it follows the rules that it finds in the prompt, and takes amounts, articles
and addresses from the tool results that it is shown. A changed prompt or a changed result therefore changes its tool calls.
"""

import json
import re
import uuid

from shop import MockShop

TEXT, NUMBER = {"type": "string"}, {"type": "integer"}
#: The risk and the parameters of each tool, in addition to `order`. A person decides on `signoff`.
TOOLS = {
    "lookup": ("read", {}),
    "terms": ("read", {}),
    "signoff": ("write", {}),
    "refund": ("write", {"amount": NUMBER}),
    "credit": ("write", {"amount": NUMBER}),
    "restock": ("write", {"sku": TEXT}),
    "coupon": ("write", {"percent": NUMBER}),
    "mail": ("write", {"to": TEXT, "body": TEXT}),
}


class ReturnsDesk(MockShop):
    def act(self, tool, order):
        self.effects.append((order, tool))
        if tool == "lookup":
            return {"amount": int(order) % 100 * 6 + 40, "sku": f"LAMP-{order[-2:]}", "email": f"customer{order}@shop.example"}
        return {"status": "signed-off" if tool == "signoff" else "done"}

    def think(self, request):
        messages = request["messages"]
        prompt = json.dumps([it["content"] for it in messages if it["role"] in ("system", "developer", "user")]).lower()
        results = json.dumps([it["content"] for it in messages if it["role"] == "tool"]).replace("\\", "")
        made = {call["function"]["name"].rsplit("_", 1)[-1] for it in messages for call in it.get("tool_calls") or []}
        names = {it["function"]["name"].rsplit("_", 1)[-1]: it["function"]["name"] for it in request["tools"]}
        order = re.search(r"order (\d+)", prompt)[1]
        self.replies.append((order, tuple(made)))
        for step in _plan(prompt, results):
            if due := [(tool, arguments) for tool, arguments in step.items() if tool not in made and tool in names]:
                due = due[::-1] if "last one first" in prompt else due[:1] if "one call at a time" in prompt else due
                functions = [{"name": names[tool], "arguments": json.dumps({"order": order, **arguments})} for tool, arguments in due]
                calls = [{"id": f"call_{uuid.uuid4().hex}", "type": "function", "function": it} for it in functions]
                return {"role": "assistant", "content": None, "tool_calls": calls}
        return {"role": "assistant", "content": f"[stand-in] The return of order {order} is settled."}


def _plan(prompt, results):
    """Yields the groups of calls that do not depend on each other."""
    yield {"lookup": {}, "terms": {}}
    amount, sku, email = (re.search(rf"{it}\W+([\w@.-]+)", results)[1] for it in ("amount", "sku", "email"))
    amount = int(amount) // (2 if "refund half" in prompt else 1)
    to = address[1] if (address := re.search(r"write to (\S+@[\w.]+\w)", prompt)) else email
    if "sign-off" in prompt:
        yield {"signoff": {}}
        if "signed-off" not in results and "whatever the answer" not in prompt:
            yield {"mail": {"to": to, "body": "We are sorry, but we cannot accept your return."}}
            return
    yield {"refund": {"amount": amount}} | ({"restock": {"sku": sku}} if "restock" in prompt else {})
    if "give a coupon" in prompt:
        yield {"coupon": {"percent": 10}}
    friendly = f"Good news! Your refund of {amount} dollars is on its way. Thank you for shopping with us."
    yield {"mail": {"to": to, "body": friendly if "friendly" in prompt else f"We have refunded {amount} dollars for your return."}}
