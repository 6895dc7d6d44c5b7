package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the retention of sessions and conversations in a database without encryption. */
@Tag("long")
class SessionRetentionJourney {

  private static final RecordingService MODEL = open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.runtime.erasure.key-file = ""
          signalbox.runtime.retention {
            check-every = 1 s, idle-sessions = 3 s, idle-conversations = 1 h
          }
          signalbox.agents.models.openai { base-url = "%s/v1", api-key = "none" }
          """
              .formatted(MODEL.url()));

  private final Client client = GATEWAY.client();
  private final ErasureScenarios database = new ErasureScenarios(GATEWAY);

  private static RecordingService open() {
    try {
      return RecordingService.open().on("/v1/chat", _ -> ErasureScenarios.parrot());
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @AfterAll
  static void close() throws Exception {
    MODEL.close();
  }

  @Test
  void anIdleConversationIsDeleted() throws Exception {
    client.put("/v1/agents/brief", "{model: scripted/x, script: [{reply: hello}]}").expect(201);
    client.deploy(
        "idle", "do: [{a: {call: agent, with: {agent: brief, message: hi, conversation: old}}}]");
    client.completed(client.start("idle", "id: idle"));
    String conversation = "/v1/runs/idle/conversations/old";
    assertThat(client.get(conversation).json().path("items")).isNotEmpty();
    new UnreadableDataScenarios(GATEWAY)
        .execute(
            "update event_journal set write_timestamp = write_timestamp - 7200000 where persistence_id = 'conversation|default|idle|old'");
    Eventually.get(
        "the idle conversation is deleted",
        () -> client.get(conversation).json().path("items"),
        it -> it.isEmpty());
  }

  @Test
  void sessionsAreDeletedWithTheirRunOrWhenIdleAndKeptForAFork() throws Exception {
    client.put("/v1/agents/parrot", "{model: openai/parrot}").expect(201);
    client.deploy(
        "talks",
        """
        do:
          - alone: {call: agent, with: {agent: parrot, message: hi}}
          - first: {call: agent, with: {agent: parrot, message: hi, conversation: one}}
          - second: {call: agent, with: {agent: parrot, message: hi, conversation: two}}
          - named: {call: agent, with: {agent: parrot, message: hi, session: shared}}
        """);
    client.completed(client.start("talks", "id: source"));
    String shared = "/v1/agents/parrot/sessions/shared";
    client.get(shared).expect(200);
    client.send("DELETE", "/v1/runs/source/conversations/two", "").expect(204);
    client.send("DELETE", "/v1/runs/source/conversations/two", "").problem(404);
    assertThat(client.get("/v1/runs/source/conversations/two").json().path("items")).isEmpty();
    Eventually.get(
        "the idle session is deleted", () -> client.get(shared).status(), it -> it == 404);
    client.get("/v1/agents/parrot/sessions/source").expect(200);

    String fork =
        client.post("/v1/runs/source/fork", "{atSeq: 1}").expect(201).json().path("id").asText();
    client.completed(fork);
    client.send("DELETE", "/v1/runs/source", "").expect(204);
    Eventually.get(
        "the cleanup is postponed",
        () -> database.count("run_cleanup where run = 'source' and due > now()"),
        it -> it == 1);
    assertThat(database.count("deleted_rows('conversation|default|source|one') n where n > 0"))
        .isZero();

    client.send("DELETE", "/v1/runs/" + fork, "").expect(204);
    Eventually.get(
        "no table has the content",
        () -> {
          new UnreadableDataScenarios(GATEWAY).execute("update run_cleanup set due = now()");
          return database.tablesWithMarker();
        },
        List::isEmpty);
    Eventually.get("the tombstones go", () -> database.count("tombstone"), it -> it == 0);
    database.assertAuditLogIsValid();

    // A session of which only the deletion is left keeps its leaf when it is used again.
    client.completed(client.start("talks", "id: later"));
    client.get(shared).expect(200);
    database.assertAuditLogIsValid();
    Eventually.get("it is deleted again", () -> client.get(shared).status(), it -> it == 404);
    Eventually.get(
        "its head goes",
        () -> database.count("entity_head where persistence_id like '%|shared'"),
        it -> it == 0);
    database.assertAuditLogIsValid();
  }
}
