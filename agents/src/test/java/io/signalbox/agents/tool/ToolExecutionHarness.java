package io.signalbox.agents.tool;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.tool.sql.GatewayDatabase;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Creates the tool executors with a test's settings and builds calls for them. */
public final class ToolExecutionHarness implements AutoCloseable {
  public static final RunId RUN = new RunId("default", "r1");
  public static final String KEY = "r1-7";

  private static final Config DEFAULTS =
      ConfigFactory.defaultReference().withOnlyPath("signalbox.agents.tools");

  private final ToolExecutorRegistry toolbox;

  private ToolExecutionHarness(ToolExecutorRegistry toolbox) {
    this.toolbox = toolbox;
  }

  public static ToolExecutionHarness with(String overrides) {
    return with(overrides, Optional.empty());
  }

  public static ToolExecutionHarness with(String overrides, Optional<GatewayDatabase> gateway) {
    return new ToolExecutionHarness(
        ToolExecutorRegistry.open(settings(overrides, gateway), InstantSource.system()));
  }

  public static ToolExecutionHarness withTools(
      String overrides, Function<Config, List<ToolSet>> tools) {
    Config config = config(overrides);
    return new ToolExecutionHarness(
        ToolExecutorRegistry.open(
            ToolSettings.from(config, Optional.empty(), tools.apply(config)),
            InstantSource.system()));
  }

  public static ToolSettings settings(String overrides, Optional<GatewayDatabase> gateway) {
    return ToolSettings.from(config(overrides), gateway, List.of());
  }

  public static Config config(String overrides) {
    return ConfigFactory.parseString("signalbox.agents.tools { " + overrides + " }")
        .withFallback(DEFAULTS)
        .resolve();
  }

  public List<ToolDefinition> builtins() {
    return toolbox.builtins();
  }

  public ToolExecutorRegistry toolbox() {
    return toolbox;
  }

  public Outcome http(String arguments) {
    return toolbox.execute(httpOrder(arguments));
  }

  public Outcome call(String tool, String arguments) {
    return toolbox.execute(order(Perform.Mode.SEND, builtin(tool), arguments));
  }

  public Outcome probe(String tool, String arguments) {
    return toolbox.execute(order(Perform.Mode.PROBE, builtin(tool), arguments));
  }

  public Outcome probe(ToolDefinition tool, String arguments) {
    return toolbox.execute(order(Perform.Mode.PROBE, tool, arguments));
  }

  public Outcome call(ToolDefinition tool, String arguments) {
    return toolbox.execute(order(Perform.Mode.SEND, tool, arguments));
  }

  public ToolDefinition builtin(String name) {
    return toolbox.builtins().stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  public static Perform httpOrder(String arguments) {
    return new Perform(
        RUN, KEY, 1, Perform.Mode.SEND, CallKind.HTTP, json(arguments), Optional.empty(), soon());
  }

  public static Perform order(Perform.Mode mode, ToolDefinition tool, String arguments) {
    return new Perform(
        RUN,
        KEY,
        1,
        mode,
        CallKind.TOOL,
        json(arguments),
        Optional.of(tool),
        soon().plus(tool.timeout()));
  }

  /** A tool that an operator has defined. */
  public static ToolDefinition tool(
      String kind, ToolRisk risk, OnUnknownOutcome policy, String parameters, String config) {
    return new ToolDefinition(
        "test.tool",
        kind,
        "for tests",
        json(parameters),
        Optional.empty(),
        risk,
        policy,
        Duration.ofSeconds(5),
        List.of(),
        json(config));
  }

  public static JsonNode json(String text) {
    try {
      return Json.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static JsonNode result(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Succeeded.class);
    // as it reads once journalled
    return json(((Outcome.Succeeded) outcome).result().toString());
  }

  public static Outcome.Failed failure(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Failed.class);
    return (Outcome.Failed) outcome;
  }

  private static Instant soon() {
    return Instant.now().plusSeconds(60);
  }

  @Override
  public void close() {
    toolbox.close();
  }

  /** Returns the same call after an attempt that may have taken effect. */
  public static Perform afterUnknownOutcome(Perform it) {
    return new Perform(
        it.run(),
        it.key(),
        it.attempt(),
        it.mode(),
        it.kind(),
        it.arguments(),
        it.tool(),
        it.leaseUntil(),
        it.bill(),
        it.guards(),
        true,
        it.sentUntil(),
        it.trace(),
        it.owner(),
        it.earlier(),
        it.callId(),
        Optional.empty());
  }
}
