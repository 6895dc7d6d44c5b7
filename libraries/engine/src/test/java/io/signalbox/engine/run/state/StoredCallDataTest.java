package io.signalbox.engine.run.state;

import static io.signalbox.engine.run.interpreter.RunSimulator.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.JsonBlob;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.CallWait;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.TaskCall;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Pins the stored form of the engine's data in calls, which released versions also read. */
final class StoredCallDataTest {
  private final ObjectNode written = Json.object();

  @Test
  void aHopKeepsItsStoredNames() {
    var hop = new MessageHop("ask", "a", 2, Optional.of(Instant.EPOCH), true);
    JsonNode stored =
        json(
"""
{"hop":{"kind":"ask","from":"a","depth":2,"until":"1970-01-01T00:00:00Z","back":true}}""");
    hop.addTo(written);
    assertThat(written.toString()).isEqualTo(stored.toString());
    assertThat(MessageHop.read(stored)).isEqualTo(hop);
  }

  @Test
  void aHopThatDoesNotGoBackHasNoSuchField() {
    new MessageHop("tell", "a", 1, Optional.empty(), false).addTo(written);
    assertThat(written.path("hop").fieldNames())
        .toIterable()
        .containsExactly("kind", "from", "depth");
  }

  @Test
  void aGuardrailHoldKeepsItsStoredNames() {
    var result = new Outcome.Succeeded(json("null"), new Usage(1, 2, 3, 4));
    var call =
        new TaskState.Calling(
            "r-3",
            2,
            TaskState.Stage.SENT,
            CallKind.TOOL,
            "pay",
            Json.object(),
            Optional.empty(),
            OnUnknownOutcome.ASK,
            Instant.EPOCH,
            Optional.empty(),
            1,
            Optional.empty(),
            Optional.empty());
    JsonNode stored =
        json(
"""
{"heldByGuardrail":{"kind":"TOOL","target":"pay","onUnknownOutcome":"ASK",
 "key":"r-3","attempt":2,"doubts":1,"result":null,
 "usage":{"calls":1,"inputTokens":2,"outputTokens":3,"costMicros":4}}}""");
    CallWait.store(
        written,
        new TaskCall(call.kind(), call.target(), call.onUnknownOutcome()),
        Optional.of(new CallWait.Doubted(call.key(), call.attempt(), call.doubts())),
        result);
    assertThat(written.toString()).isEqualTo(stored.toString());
    assertThat(waitWith(stored).result()).contains(result);
    assertThat(waitWith(stored).unreadable()).isFalse();
    assertThat(waitWith(Json.object()).mayHaveBeenSent()).isFalse();
    assertThat(waitWith(stored).doubted()).contains(new CallWait.Doubted("r-3", 2, 1));
  }

  @Test
  void placeholdersAndBlobReferencesReadAsAbsentData() {
    for (JsonNode value :
        List.of(TextNode.valueOf("erased"), JsonBlob.of(written).claim().node())) {
      assertThat(MessageHop.read(value)).isEqualTo(MessageHop.NONE);
      assertThat(waitWith(value).result()).isEmpty();
      assertThat(waitWith(value).mayHaveBeenSent()).isTrue();
      assertThat(ChildRunCall.read(value).run()).isEmpty();
    }
  }

  private static CallWait waitWith(JsonNode details) {
    var request =
        new RunEvent.ApprovalRequested(
            3,
            "/do/0/pay",
            "r-3",
            "Review",
            details,
            Optional.of("pay"),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            "user:ada",
            List.of(),
            1,
            Optional.empty(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty());
    return CallWait.of(ApprovalEventApplier.requested(request, "r", Instant.EPOCH)).orElseThrow();
  }
}
