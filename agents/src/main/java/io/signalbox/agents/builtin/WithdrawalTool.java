package io.signalbox.agents.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Executes {@code turn.withdraw} for a member of a crew, whose chat session has the wait. The run
 * has added that session to the arguments. The method blocks.
 */
record WithdrawalTool(ClusterSharding sharding) {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  JsonNode withdraw(JsonNode arguments) {
    String waitId = arguments.path("waitId").asText();
    String by = arguments.path("by").asText();
    Optional<Refusal> refusal =
        Blocking.await(
            sharding
                .entityRefFor(SessionCommand.KEY, arguments.path("session").asText())
                .<SessionCommand.Heeded>ask(
                    to -> new SessionCommand.Withdraw(waitId, by, to), TIMEOUT)
                .thenApply(SessionCommand.Heeded::refused)
                .exceptionally(
                    _ -> Optional.of(new Refusal.TooBusy("The chat did not answer.", TIMEOUT))));
    if (refusal.isPresent()) {
      throw new RefusalException(refusal.get());
    }
    return Json.object().put("withdrawn", true);
  }
}
