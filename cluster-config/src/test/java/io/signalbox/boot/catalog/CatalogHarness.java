package io.signalbox.boot.catalog;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.catalog.NodeCatalog;
import io.signalbox.testing.TestTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.function.Executable;

/** Runs one node's catalog and sends it the requests of a test. */
record CatalogHarness(NodeCatalog catalog) {
  static final ToolDefinition BUILTIN = tool("github.comment", "builtin", "post");

  static Principal admin(String tenant) {
    return new Principal(tenant, "user:root", Set.of("admin"), true);
  }

  Catalog client() {
    return catalog.client().withPolicy(ClientPolicy.STANDARD.withTimeout(Duration.ofSeconds(20)));
  }

  <T> T ask(Function<Catalog, CompletionStage<T>> request) {
    return Blocking.join(request.apply(client()));
  }

  CatalogResource deploy(String tenant, String text) {
    return ask(it -> it.workflows().deploy(admin(tenant), text)).resource();
  }

  Catalog.Found get(String tenant, String name, Optional<String> version) {
    return ask(it -> it.workflows().get(tenant, "test", name, version));
  }

  void delete(String tenant, String name, String version) {
    Blocking.join(client().workflows().delete(tenant, "test", name, version));
  }

  Catalog.Saved put(String tenant, ToolDefinition tool) {
    return ask(it -> it.putTool(admin(tenant), tool));
  }

  static Refusal refusal(Executable request) {
    return assertThrows(RefusalException.class, request).refusal();
  }

  static <T> T now(CompletionStage<T> stage)
      throws InterruptedException, ExecutionException, TimeoutException {
    return stage.toCompletableFuture().get(TestTime.scale(20), TimeUnit.SECONDS);
  }

  static String workflow(String name, String version, String task) {
    return """
    document: {dsl: '1.0.3', namespace: test, name: %s, version: '%s'}
    do:
      - it: {%s}
    """
        .formatted(name, version, task);
  }

  static ToolDefinition tool(String name, String kind, String description) {
    return new ToolDefinition(
        name,
        kind,
        description,
        Json.object(),
        Optional.empty(),
        ToolRisk.READ,
        OnUnknownOutcome.ASK,
        Duration.ofSeconds(30),
        List.of(),
        Json.object());
  }

  static AgentDefinition agent(String name, String model) {
    return new AgentDefinition(
        name,
        "reviewer",
        "review",
        "be brief",
        model,
        List.of("owners"),
        Optional.empty(),
        AgentDefinition.Limits.STANDARD,
        Optional.empty(),
        Optional.empty(),
        AgentCapabilities.NONE);
  }
}
