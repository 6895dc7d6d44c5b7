"""The A2A project's SDK as a client of the gateway, and as a server that the gateway calls."""

import asyncio
import socket
import threading

import httpx
import pytest
import uvicorn
from a2a import types
from a2a.client import A2ACardResolver, ClientConfig, create_client
from a2a.helpers import new_task_from_user_message, new_text_message, new_text_part
from a2a.server.agent_execution import AgentExecutor
from a2a.server.request_handlers import DefaultRequestHandler
from a2a.server.routes import create_agent_card_routes, create_jsonrpc_routes
from a2a.server.tasks import InMemoryTaskStore, TaskUpdater
from a2a.utils.errors import TaskNotCancelableError, TaskNotFoundError
from commands import TIME_FACTOR
from starlette.applications import Starlette

State = types.TaskState


@pytest.fixture(params=["1.0", "0.3"])
def version(request):
    return request.param


@pytest.fixture
def connect(gateway, version):
    async def to(skill, streaming):
        http = httpx.AsyncClient(headers={"Authorization": "Bearer " + gateway.admin}, timeout=60 * TIME_FACTOR)
        card = await A2ACardResolver(http, f"{gateway.url}/a2a/{skill}" + "/0.3" * (version == "0.3")).get_agent_card()
        card.supported_interfaces.remove(next(it for it in card.supported_interfaces if it.protocol_version != version))
        return await create_client(card, ClientConfig(streaming=streaming, httpx_client=http))

    return to


async def send(client, text, **where):
    return [
        it async for it in client.send_message(types.SendMessageRequest(message=new_text_message(text, role=types.Role.ROLE_USER, **where)))
    ]


def test_an_agents_answer_is_streamed(connect):
    async def scenario():
        task, artifact, end = await send(await connect("porter", True), "Hello")
        assert artifact.artifact_update.task_id == task.task.id
        assert artifact.artifact_update.artifact.parts[0].text == "Line is clear."
        assert end.status_update.status.state == State.TASK_STATE_COMPLETED

    asyncio.run(scenario())


def test_a_question_is_answered_followed_or_cancelled(connect, shop, version):
    async def scenario():
        client = await connect("workflow.shop.asks", False)
        task, other = (await send(client, "Go"))[0].task, (await send(client, "Go"))[0].task
        assert (task.status.state, task.status.message.parts[0].text) == (State.TASK_STATE_INPUT_REQUIRED, "Which track?")
        await client.create_task_push_notification_config(types.TaskPushNotificationConfig(task_id=task.id, id="r", url=shop.url))
        assert (
            await client.get_task_push_notification_config(types.GetTaskPushNotificationConfigRequest(task_id=task.id, id="r"))
        ).url == shop.url
        await client.delete_task_push_notification_config(types.DeleteTaskPushNotificationConfigRequest(task_id=task.id, id="r"))
        news = (await connect("workflow.shop.asks", True)).subscribe(types.SubscribeToTaskRequest(id=task.id))
        assert (await anext(news)).task.id == task.id
        assert (await send(client, "9", task_id=task.id))[0].task.artifacts[0].parts[0].text == "Track 9"
        assert [it async for it in news][-1].status_update.status.state == State.TASK_STATE_COMPLETED
        assert [it.parts[0].text for it in (await client.get_task(types.GetTaskRequest(id=task.id))).history] == ["Go", "Which track?", "9"]
        assert (await client.cancel_task(types.CancelTaskRequest(id=other.id))).status.state == State.TASK_STATE_CANCELED
        with pytest.raises(TaskNotCancelableError):
            await client.cancel_task(types.CancelTaskRequest(id=task.id))
        with pytest.raises(TaskNotFoundError):
            await client.get_task(types.GetTaskRequest(id="none"))
        async with asyncio.timeout(60 * TIME_FACTOR):  # lists are a moment behind, and 0.3 has none
            while version == "1.0" and not (await client.list_tasks(types.ListTasksRequest(context_id=task.context_id))).tasks:
                pass

    asyncio.run(scenario())


class Shouting(AgentExecutor):
    async def execute(self, context, event_queue):
        task = new_task_from_user_message(context.message)
        await event_queue.enqueue_event(task)
        updates = TaskUpdater(event_queue, task.id, task.context_id)
        await updates.start_work()
        await updates.add_artifact([new_text_part(context.get_user_input().upper())])
        await updates.complete()

    async def cancel(self, context, event_queue):
        raise TaskNotCancelableError


@pytest.fixture
def remote(version):
    listening = socket.create_server(("127.0.0.1", 0))
    url = f"http://127.0.0.1:{listening.getsockname()[1]}"
    way = types.AgentInterface(url=url + "/rpc", protocol_binding="JSONRPC", protocol_version=version)
    card = types.AgentCard(name="shouting", description="Shouts", version="1", supported_interfaces=[way], capabilities={"streaming": True})
    calls = create_jsonrpc_routes(DefaultRequestHandler(Shouting(), InMemoryTaskStore(), card), "/rpc", enable_v0_3_compat=version == "0.3")
    server = uvicorn.Server(uvicorn.Config(Starlette(routes=[*create_agent_card_routes(card), *calls]), log_level="error"))
    threading.Thread(target=server.run, args=([listening],), daemon=True).start()
    return url


def output(admin, namespace, name, given):
    run = admin.start_run({"workflow": {"namespace": namespace, "name": name}, "input": given}, wait="PT50S")
    assert run["status"] == "completed", run
    return run["output"]


def test_a_remote_agent_is_a_tool_and_a_member_of_a_crew(admin, remote):
    admin.put_tool("shout", {"kind": "a2a", "description": "Shouts", "risk": "read", "config": {"url": remote}})
    assert admin.call_tool("shout", {"arguments": {"message": "mind the gap"}})["result"]["message"] == "MIND THE GAP"
    admin.put_agent("crier", {"model": "a2a/shout", "tools": ["shout"]})
    admin.put_crew(
        "platform",
        {
            "process": "sequential",
            "members": ["porter", "crier"],
            "tasks": [
                {"name": "look", "member": "porter", "description": "Look"},
                {"name": "cry", "member": "crier", "description": "Announce it"},
            ],
        },
    )
    assert "LINE IS CLEAR." in output(admin, "crews", "platform", {"topic": "Train"})["message"]


def test_a_workflow_calls_it_by_card_or_by_address(admin, remote):
    admin.deploy_workflow("""
document: {dsl: '1.0.3', namespace: shop, name: calls, version: '1.0.0'}
do:
  - send:
      call: a2a
      with:
        method: message/send
        agentCard: {endpoint: '${ .url + "/.well-known/agent-card.json" }'}
        parameters: {message: {parts: [{kind: text, text: all}]}}
  - stream:
      call: a2a
      with:
        method: message/stream
        server: '${ $workflow.input.url + "/rpc" }'
        parameters: {message: {parts: [{kind: text, text: '${ .artifacts[0].parts[0].text + " aboard" }'}]}}
""")
    events = output(admin, "shop", "calls", {"url": remote})
    assert (events[-2]["artifact"]["parts"][0]["text"], events[-1]["status"]["state"]) == ("ALL ABOARD", "completed")
