package io.signalbox.agents.model.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.agents.TestGuardrails;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.TenantLimits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Checks that embeddings and downloads for memory obey freezes, budgets and guardrails. */
class MemoryCallGuardTest {
  private static final MemoryScope SCOPE = new MemoryScope("acme", "namespace:shop");

  private final List<String> sent = new ArrayList<>();

  /** Stands in for an embedding server. */
  private record RecordingEmbeddingServer(List<String> received, boolean isRemote)
      implements TextEmbeddingModel {
    @Override
    public String model() {
      return "e";
    }

    @Override
    public List<float[]> of(List<String> texts) {
      received.addAll(texts);
      return texts.stream().map(_ -> new float[] {1}).toList();
    }
  }

  private static MemoryCallGuard guard(
      List<Freeze> freezes, String namespace, GuardrailAction action) {
    Guardrail rule =
        new Guardrail(
            "g",
            List.of(namespace),
            List.of(),
            List.of(),
            List.of(GuardedModelFixture.check("email", action, "{}")),
            Optional.empty(),
            List.of(),
            GuardrailAction.BLOCK);
    return new MemoryCallGuard(
        TestGuardrails.accounting(
            new ModelCallRules(
                new TenantLimits(List.of(), freezes),
                Map.of(),
                false,
                Map.of("g", rule),
                false,
                Teams.NONE),
            (_, _, _) -> CompletableFuture.failedStage(new TimeoutException())),
        TestGuardrails.standard(),
        (_, _) -> Optional.empty());
  }

  private void embed(MemoryCallGuard guard, boolean isRemote, List<String> texts) {
    MemoryCallGuard.guarding(new RecordingEmbeddingServer(sent, isRemote), () -> guard)
        .of(SCOPE, texts, _ -> {});
  }

  private static List<Freeze> freeze(String what, String target) {
    return List.of(new Freeze("f", what, target, "drill", "user:ada", Instant.EPOCH));
  }

  @Test
  void aFreezeOfEverythingOrOfTheScopesNamespaceStopsEmbeddings() {
    for (List<Freeze> freezes :
        List.of(freeze(Freeze.EVERYTHING, ""), freeze(Freeze.NAMESPACE, "shop"))) {
      assertThatThrownBy(
              () -> embed(guard(freezes, "*", GuardrailAction.FLAG), false, List.of("a")))
          .hasMessageContaining("drill");
    }
    embed(guard(freeze(Freeze.NAMESPACE, "other"), "*", GuardrailAction.FLAG), true, List.of("b"));
    assertThat(sent).containsExactly("b");
  }

  @Test
  void aFreezeOfEverythingStopsDownloads() {
    assertThatThrownBy(
            () ->
                guard(freeze(Freeze.EVERYTHING, ""), "*", GuardrailAction.FLAG)
                    .fetch("acme", () -> new byte[0]))
        .hasMessageContaining("drill");
  }

  @Test
  void oneBlockedTextKeepsAllTextsFromTheServer() {
    List<String> texts = new ArrayList<>(Collections.nCopies(40, "fine"));
    texts.add("ada@firm.example");
    assertThatThrownBy(() -> embed(guard(List.of(), "shop", GuardrailAction.BLOCK), true, texts))
        .hasMessageContaining("guardrail g");
    assertThat(sent).isEmpty();
  }

  @Test
  void onlyTextsThatLeaveTheGatewayAreRedacted() {
    List<String> texts = List.of("ada@firm.example");
    embed(guard(List.of(), "shop", GuardrailAction.REDACT), true, texts);
    embed(guard(List.of(), "shop", GuardrailAction.REDACT), false, texts);
    embed(guard(List.of(), "other", GuardrailAction.REDACT), true, texts);
    assertThat(sent.getFirst()).startsWith("[EMAIL_");
    assertThat(sent.subList(1, 3)).containsOnly("ada@firm.example");
  }
}
