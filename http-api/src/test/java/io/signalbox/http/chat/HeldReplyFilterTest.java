package io.signalbox.http.chat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that a session shows a held reply only after exactly that reply was approved. */
class HeldReplyFilterTest {
  private static ObjectNode metadata(long micros) {
    ObjectNode metadata = Json.object().put("thoughts", "secret");
    metadata.putObject("guarded").put("verdict", "held").put("micros", micros);
    return metadata;
  }

  private static List<SessionEvent> events() {
    JsonNode result = Json.object().put("message", "secret").set("metadata", metadata(7));
    ObjectNode past = Json.object().put("earlier", "secret");
    past.putArray("transcript").addObject().set("metadata", metadata(7));
    return List.of(
        new SessionEvent.ModelReplied(
            "k", 1, new ModelAnswer.Text("secret", metadata(7), Usage.NONE)),
        new SessionEvent.Concluded("k", result),
        new SessionEvent.Replied("k", new Outcome.Succeeded(result, Usage.NONE)),
        new SessionEvent.Continued(
            new SessionId("t", "a", "s"), "k", "user:ada", past, false, false));
  }

  @Test
  void noEventShowsAReplyThatWasNotApproved() {
    for (JsonNode approved :
        List.<JsonNode>of(MissingNode.getInstance(), Json.object().set("metadata", metadata(8)))) {
      assertThat(events().stream().map(new HeldReplyFilter(_ -> approved)::apply))
          .noneMatch(it -> it.toString().contains("secret"));
    }
  }

  @Test
  void anApprovedReplyIsShown() {
    HeldReplyFilter filter = new HeldReplyFilter(_ -> Json.object().set("metadata", metadata(7)));
    assertThat(events().subList(0, 3)).allMatch(it -> filter.apply(it).equals(it));
  }
}
