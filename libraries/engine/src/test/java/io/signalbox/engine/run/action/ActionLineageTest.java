package io.signalbox.engine.run.action;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.action.ActionCorrection;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which calls have the same identity although their declarations differ. */
class ActionLineageTest {
  private static final JsonNode CALL = Json.object().put("customer", "c").put("order", 1);

  private static ToolDefinition tool(String name, String url, String shared, String... identity) {
    return new ToolDefinition(
            name,
            "http",
            "",
            Json.object(),
            Optional.empty(),
            ToolRisk.WRITE,
            OnUnknownOutcome.ASK,
            Duration.ofSeconds(1),
            List.of(),
            Json.object().put("url", url))
        .withAction(
            Optional.of(
                new ActionDeclaration(
                    List.of(identity),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(shared).filter(it -> !it.isEmpty()))));
  }

  /** Returns the digests under which a call of the last version is compared. */
  private static List<String> aliases(JsonNode arguments, ToolDefinition... versions) {
    var lineage =
        new ActionLineage(
            Stream.of(versions)
                .flatMap(it -> ActionLineage.Version.of(it, false).stream())
                .toList());
    return ActionLedger.Facts.NONE
        .with(lineage)
        .content(versions[versions.length - 1], arguments)
        .aliases();
  }

  private static String stored(ToolDefinition tool) {
    return ActionLedger.Facts.NONE.content(tool, CALL).identity().orElseThrow();
  }

  @Test
  void aDigestOfRelease05MatchesAfterAnEdit() {
    ToolDefinition old = tool("refund", "a", "", "/customer", "/order");
    String released = ActionLedger.Facts.NONE.digest("refund", Json.tree(List.of("c", "1")));
    assertThat(aliases(CALL, old, tool("refund", "b", "", "/order", "/customer")))
        .contains(released);
    ToolDefinition renamed = tool("refund", "a", "", "/id", "/customer");
    assertThat(aliases(Json.object().put("customer", "c").put("id", 1), old, renamed))
        .contains(released);
    assertThat(aliases(Json.object().put("customer", "c").put("id", 2), old, renamed))
        .doesNotContain(released);
  }

  @Test
  void toolsShareAnIdentityByTheirTargetOrTheirName() {
    ToolDefinition refund = tool("refund", "a", "payout", "/order");
    String digest = stored(refund);
    assertThat(aliases(CALL, refund, tool("copy", "a", "", "/order"))).contains(digest);
    assertThat(aliases(CALL, refund, tool("other", "b", "payout", "/order"))).contains(digest);
    assertThat(aliases(CALL, refund, tool("charge", "a", "charge", "/order")))
        .doesNotContain(digest);
    assertThat(
            aliases(
                CALL, refund, tool("charge", "a", "", "/order"), tool("charge", "b", "", "/order")))
        .doesNotContain(digest);
  }

  @Test
  void aLateAnswerReplacesACorrection() {
    var call =
        new ActionRow.Call(
            "r",
            2,
            "refund",
            "",
            Owner.of("user:ann"),
            "r",
            Optional.empty(),
            List.of(),
            ActionRow.Content.NONE);
    ActionRow unsent = ActionRow.requested(call, Instant.EPOCH);
    var correction =
        new ActionCorrection(
            ActionCorrection.Verdict.FAILED, "user:bob", Optional.empty(), Instant.EPOCH);
    assertThat(unsent.corrected(correction)).isEmpty();
    ActionRow corrected =
        new ActionRow(
                call,
                new ActionRow.Progress(Optional.of(CallState.UNKNOWN), Instant.EPOCH, true, false),
                unsent.delivery())
            .corrected(correction)
            .orElseThrow();
    assertThat(
            corrected
                .after(List.of(new RunEvent.RunCompleted(CALL)), Instant.EPOCH)
                .mayTakeEffect())
        .isFalse();
    var answer =
        new RunEvent.CallSettled(
            2, "/do/0", "r-2", new Outcome.Succeeded(CALL, Usage.NONE), "answer");
    assertThat(corrected.after(List.of(answer), Instant.EPOCH).mayTakeEffect()).isTrue();
  }
}
