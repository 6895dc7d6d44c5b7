"""An agent on the official A2A SDK for Python, version 1 or 0.3. test_peers.py describes what it does."""

import asyncio
import base64
from collections import Counter
from importlib.metadata import version

from a2a import types
from a2a.server.agent_execution import AgentExecutor
from a2a.server.request_handlers import DefaultRequestHandler
from a2a.server.tasks import InMemoryTaskStore, TaskUpdater
from serving import serve
from starlette.applications import Starlette

CURRENT = version("a2a-sdk").startswith("1")
if CURRENT:
    from a2a.helpers import new_data_part as data
    from a2a.helpers import new_task_from_user_message as new_task
    from a2a.helpers import new_text_part as text
    from a2a.server.routes import create_agent_card_routes, create_jsonrpc_routes
else:
    from a2a.server.apps import A2AStarletteApplication
    from a2a.utils import new_task

    def text(value):
        return types.Part(types.TextPart(text=value))

    def data(value):
        return types.Part(types.DataPart(data=value))


def csv(content):
    if CURRENT:
        return types.Part(raw=content, filename="offers.csv", media_type="text/csv")
    return types.Part(
        types.FilePart(file=types.FileWithBytes(bytes=base64.b64encode(content).decode(), name="offers.csv", mime_type="text/csv"))
    )


class Agent(AgentExecutor):
    def __init__(self):
        self.turns = Counter()

    async def execute(self, context, event_queue):
        said, task = context.get_user_input(), context.current_task
        answers = task is not None
        if not answers:
            task = new_task(context.message)
            await event_queue.enqueue_event(task)
        updates = TaskUpdater(event_queue, task.id, task.context_id)
        self.turns[task.context_id] += 1

        async def stream(name, *parts):
            for index, part in enumerate(parts):
                await updates.add_artifact([part], artifact_id=name, append=index > 0, last_chunk=index == len(parts) - 1)
                await asyncio.sleep(0.1)

        if said == "convert" or said == "unsure":
            return await updates.requires_input(
                updates.new_agent_message([text("Into which currency?")]), **({} if CURRENT else {"final": True})
            )
        if said == "secure":
            return await updates.requires_auth(updates.new_agent_message([text("Sign in first.")]), **({} if CURRENT else {"final": True}))
        if said == "done":
            await stream("answer", text("Signed in."))
        elif answers:
            await stream("answer", text("1"), text("3 "), text(said))
        elif said == "offers":
            await stream("total", text("The to"), text("tal is 1"), text("250 euros."))
            await stream("north", data({"offer": "north"}))
            await stream("south", data({"offer": "south"}))
            await stream("file", csv(b"offer\nnor"), csv(b"th\nsouth\n"))
        elif said == "mirror":
            await stream("same", *context.message.parts)
        elif said == "hang":
            await updates.start_work()
            await asyncio.sleep(1)
            print("working", flush=True)
            await asyncio.Event().wait()
        else:
            await stream("turn", text(f"turn {self.turns[task.context_id]}"))
        await updates.complete()

    async def cancel(self, context, event_queue):
        raise NotImplementedError


def build(origin):
    # Starlette redirects this address to the route, which has no trailing slash.
    url = origin + "/rpc/"
    common = {"name": "peer", "description": "A peer", "version": "1", "capabilities": {"streaming": True}}
    if CURRENT:
        card = types.AgentCard(
            supported_interfaces=[types.AgentInterface(url=url, protocol_binding="JSONRPC", protocol_version="1.0")], **common
        )
        handler = DefaultRequestHandler(Agent(), InMemoryTaskStore(), card)
        return Starlette(routes=[*create_agent_card_routes(card), *create_jsonrpc_routes(handler, "/rpc")])
    card = types.AgentCard(url=url, default_input_modes=["*/*"], default_output_modes=["*/*"], skills=[], **common)
    return A2AStarletteApplication(card, DefaultRequestHandler(Agent(), InMemoryTaskStore())).build(rpc_url="/rpc")


serve(build)
