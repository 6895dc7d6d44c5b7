package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.agent;
import static io.signalbox.agents.session.SessionFixtures.call;
import static io.signalbox.agents.session.SessionFixtures.converse;
import static io.signalbox.agents.session.SessionFixtures.done;
import static io.signalbox.agents.session.SessionFixtures.text;
import static io.signalbox.agents.session.SessionFixtures.wants;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.run.Outcome;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A trial accepts the history that a session wrote, and refuses one that lacks a part. */
class PortableCheckpointsTest {
  private final ObjectNode history = historyWithCalls();

  private static ObjectNode historyWithCalls() {
    SessionSimulator session = new SessionSimulator();
    session.converse(converse("k", agent(100, Optional.empty(), Optional.empty())));
    int asked = 0;
    for (Outcome outcome :
        List.of(
            done("{'paid':true}"),
            SessionStepPlanner.failed("runtime", 403, "It was rejected."),
            new Outcome.Unknown("It timed out."))) {
      session.model("k", ++asked, wants(call("read", "{'page':" + asked + "}")));
      session.tool("k", session.state().active().orElseThrow().pending().getFirst().id(), outcome);
    }
    session.model("k", ++asked, text("Done."));
    ObjectNode history = Json.object();
    history.set("memory", Json.tree(session.state().memory()));
    return history.set("earlier", Json.tree(session.state().history()));
  }

  @Test
  void aHistoryWithToolCallsIsReadUnchanged() {
    SessionCheckpoint read = PortableCheckpoints.parse(history);

    assertThat(read.memory().getFirst().rounds()).hasSize(3);
    assertThat(Json.tree(read.memory())).isEqualTo(history.get("memory"));
    assertThat(Json.tree(read.earlier())).isEqualTo(history.get("earlier"));
  }

  @ParameterizedTest
  @CsvSource({
    "/earlier, summary",
    "/memory/0, reply",
    "/memory/0/work, key",
    "/memory/0/work/rounds/0, model",
    "/memory/0/work/rounds/0/calls/0, id"
  })
  void aHistoryWithoutARequiredFieldIsRefused(String parent, String field) {
    ((ObjectNode) history.at(parent)).remove(field);

    assertThatThrownBy(() -> PortableCheckpoints.parse(history))
        .isInstanceOf(RefusalException.class)
        .hasMessageContaining("history is not valid");
  }
}
