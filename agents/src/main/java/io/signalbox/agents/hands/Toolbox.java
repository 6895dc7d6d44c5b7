package io.signalbox.agents.hands;

import io.signalbox.agents.hands.a2a.A2aHand;
import io.signalbox.agents.hands.auth.Authorizations;
import io.signalbox.agents.hands.auth.Tokens;
import io.signalbox.agents.hands.call.HttpCallHand;
import io.signalbox.agents.hands.call.OpenApiHand;
import io.signalbox.agents.hands.kit.Hand;
import io.signalbox.agents.hands.kit.Schemas;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.mcp.McpHand;
import io.signalbox.agents.hands.mcp.McpServers;
import io.signalbox.agents.hands.openapi.Documents;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.agents.hands.process.ProcessHand;
import io.signalbox.agents.hands.secrets.Vault;
import io.signalbox.agents.hands.secrets.Veil;
import io.signalbox.agents.hands.sql.Datasources;
import io.signalbox.agents.hands.sql.SqlHand;
import io.signalbox.agents.hands.web.HttpToolHand;
import io.signalbox.agents.hands.web.Wire;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.Risk;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the executor for a call and validates its arguments and result. Every failure becomes an
 * outcome, which is unknown if the call may have taken effect.
 */
public final class Toolbox implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Toolbox.class);

  private final InstantSource clock;
  private final Wire wire;
  private final Datasources datasources;
  private final Builtins builtins;
  private final Vault vault;
  private final Hand http;
  private final Hand openapi;
  private final Hand a2a;
  private final Hand httpTool;
  private final Hand sqlTool;
  private final Hand process;
  private final Hand mcp;
  private final Hand cluster;

  private Toolbox(HandsSettings settings, McpServers servers, Hand cluster, InstantSource clock) {
    this.clock = clock;
    this.wire = new Wire(settings.web(), settings.egress(), clock);
    this.datasources = new Datasources(settings.datasources(), settings.gateway());
    this.builtins = new Builtins(settings, wire);
    this.vault = new Vault(settings.secrets(), clock);
    var authorizations = new Authorizations(new Tokens(settings.tokens()));
    this.http = new HttpCallHand(wire, vault, authorizations);
    this.openapi = new OpenApiHand(wire, vault, authorizations, new Documents(settings.openapi()));
    this.httpTool = new HttpToolHand(wire, settings.credentials());
    this.process = new ProcessHand(settings.processes(), clock);
    this.mcp = new McpHand(servers);
    this.cluster = cluster;
    this.a2a = new A2aHand(http, settings.credentials(), clock);
    this.sqlTool = new SqlHand(datasources, clock, settings.web().maxResponseBytes());
  }

  /** Opens a registry without MCP servers and connectors. */
  public static Toolbox open(HandsSettings settings, InstantSource clock) {
    return open(settings, McpServers.none(), Toolbox::unconnected, clock);
  }

  /**
   * Opens a registry that can reach MCP servers and private networks. Closing it does not close the
   * MCP servers.
   *
   * @param cluster the executor for tools that need the cluster: the gateway's own tools and
   *     connector tools
   */
  static Toolbox open(
      HandsSettings settings, McpServers servers, Hand cluster, InstantSource clock) {
    return new Toolbox(settings, servers, cluster, clock);
  }

  private static Outcome unconnected(Perform order) throws Setback {
    throw Setback.invalid("Connectors are not available on this node.")
        .withCode(ErrorCode.CONNECTOR_UNAVAILABLE);
  }

  /** Initializes resources in the background so that the first calls do not wait for them. */
  public void prepare() {
    datasources.prepare();
  }

  List<ToolDefinition> builtins() {
    return builtins.definitions();
  }

  public Outcome carryOut(Perform order) {
    var began = clock.instant();
    var outcome = Spans.around(order, this::veiled);
    Meter.note(order, Duration.between(began, clock.instant()), outcome);
    return outcome;
  }

  /** Masks secret values in the outcome of every executor, so that they never reach a journal. */
  private Outcome veiled(Perform order) {
    Veil veil;
    try {
      veil = Veil.blind(vault);
    } catch (Setback e) {
      return e.outcome(); // The call is not sent if its response could not be masked.
    }
    return veil.hide(
        switch (order.mode()) {
          case SEND -> send(order);
          case PROBE -> probe(order);
        });
  }

  /** Returns whether the call never blocks, so that the caller may execute it on its own thread. */
  static boolean atOnce(Perform order) {
    return order
        .tool()
        .filter(tool -> tool.kind().equals("builtin") && Builtins.atOnce(tool.name()))
        .isPresent();
  }

  private Outcome send(Perform order) {
    try {
      var hand = find(order);
      checkArguments(order);
      if (!clock.instant().isBefore(order.leaseUntil())) {
        throw Setback.late();
      }
      var outcome = hand.send(order);
      checkResult(order, outcome);
      return outcome;
    } catch (Setback e) {
      return e.outcome();
    } catch (RuntimeException e) {
      LOG.error("Call {} in run {} failed unexpectedly.", order.key(), order.run(), e);
      return Stake.of(hasEffect(order), order)
          .outcome(
              new Ending.Silent(
                  Setback.error("runtime", 500, "The tool executor failed unexpectedly: " + e)
                      .withCode(ErrorCode.INTERNAL_ERROR)));
    }
  }

  /**
   * Checks whether an earlier call took effect. If the probe fails, the outcome remains unknown.
   */
  private Outcome probe(Perform order) {
    try {
      return find(order).probe(order);
    } catch (Setback e) {
      return new Outcome.Unknown("The outcome could not be verified: " + e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("The probe of call {} in run {} failed unexpectedly.", order.key(), order.run(), e);
      return new Outcome.Unknown(
          "The outcome could not be verified because the tool executor failed unexpectedly: " + e);
    }
  }

  private Hand find(Perform order) throws Setback {
    if (order.kind() == CallKind.HTTP) {
      return http;
    }
    if (order.kind() == CallKind.OPENAPI) {
      return openapi;
    }
    if (order.kind() == CallKind.A2A) {
      return a2a;
    }
    if (order.kind() == CallKind.PROCESS) {
      return process;
    }
    if (order.kind() != CallKind.TOOL || order.tool().isEmpty()) {
      throw Setback.invalid("No tool executor handles calls of kind " + order.kind().text() + ".");
    }
    var tool = order.tool().get();
    if (tool.connector().isPresent() || OwnTools.is(tool)) {
      return cluster;
    }
    return switch (tool.kind()) {
      case "http" -> httpTool;
      case "sql" -> sqlTool;
      case "mcp" -> mcp;
      case "a2a" -> a2a;
      case "builtin" ->
          builtins
              .hand(tool.name())
              .orElseThrow(
                  () ->
                      Setback.invalid("There is no built-in tool named " + tool.name() + ".")
                          .withCode(ErrorCode.TOOL_NOT_FOUND));
      default -> throw Setback.invalid("Tools of kind " + tool.kind() + " are not supported.");
    };
  }

  private static void checkArguments(Perform order) throws Setback {
    if (order.tool().isPresent()) {
      var faults = Schemas.faults(order.tool().get().parameters(), order.arguments());
      if (!faults.isEmpty()) {
        throw Setback.invalid("The arguments do not fit the tool's schema: " + Schemas.tell(faults))
            .withCode(ErrorCode.ARGUMENTS_INVALID);
      }
    }
  }

  private static void checkResult(Perform order, Outcome outcome) throws Setback {
    var declared = order.tool().flatMap(ToolDefinition::result);
    if (declared.isPresent() && outcome instanceof Outcome.Succeeded(var result, var _, var _)) {
      var faults = Schemas.faults(declared.get(), result);
      if (!faults.isEmpty()) {
        var error =
            Setback.error(
                    "runtime",
                    502,
                    "The tool responded, but the result does not fit its declared schema: "
                        + Schemas.tell(faults))
                .withCode(ErrorCode.RESULT_INVALID);
        throw new Setback(Stake.of(hasEffect(order), order).outcome(new Ending.Unfit(error)));
      }
    }
  }

  private static boolean hasEffect(Perform order) {
    return order.tool().map(tool -> tool.risk() != Risk.READ).orElse(true);
  }

  @Override
  public void close() {
    wire.close();
    datasources.close();
  }
}
