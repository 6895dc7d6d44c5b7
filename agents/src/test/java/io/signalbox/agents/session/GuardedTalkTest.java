package io.signalbox.agents.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.BlobsInMemory;
import io.signalbox.agents.Watches;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.blob.Checking;
import io.signalbox.protocol.guard.Action;
import io.signalbox.protocol.guard.Check;
import io.signalbox.protocol.guard.Guardrail;
import io.signalbox.protocol.guard.Guards;
import io.signalbox.protocol.guard.Stage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Data too large to travel with a message is read by guardrails like all other. */
class GuardedTalkTest {
  private final BlobsInMemory blobs = new BlobsInMemory();
  private final GuardedTalk talk = new GuardedTalk(Watches.standard(), blobs);

  private SessionCommand.Converse large(Action action) {
    JsonNode data =
        Json.object().put("note", "x ".repeat(20_000) + "card 4111 1111 1111 1111").put("n", 1);
    var check = new Check("card", List.of(Stage.INPUT), action, Json.object());
    var rule =
        new Guardrail(
            "g",
            List.of(),
            List.of(),
            List.of(),
            List.of(check),
            Optional.empty(),
            List.of(),
            Action.BLOCK);
    var message =
        new SessionCommand.Converse(
            Samples.RUN,
            "k1",
            1,
            Samples.agent(),
            List.of(),
            "Review this",
            data,
            Optional.empty(),
            Optional.empty(),
            Optional.of(
                new Guards(new Guardrail.Where("default", "reviewer", ""), List.of(rule), false)),
            Optional.empty(),
            Optional.empty());
    var light = blobs.checkIn("default", message).toCompletableFuture().join();
    assertThat(Checking.claims(light)).isNotEmpty();
    return light;
  }

  @Test
  void largeDataIsBlockedLikeSmall() {
    assertThat(talk.hear(large(Action.BLOCK)).join().message()).isEmpty();
  }

  @Test
  void largeDataGoesOnWithItsSecretsHiddenAndStaysApart() {
    var heard = talk.hear(large(Action.REDACT)).join().message().orElseThrow();
    assertThat(Checking.claims(heard)).isNotEmpty();
    JsonNode data = blobs.checkOut("default", heard).toCompletableFuture().join().data();
    assertThat(data.path("note").asText()).endsWith("]").contains("[CARD_").doesNotContain("4111");
    assertThat(data.path("n").asInt()).isEqualTo(1);
  }
}
