package io.signalbox.agents.tool;

import io.signalbox.agents.tool.auth.AuthorizationResolver;
import io.signalbox.agents.tool.auth.OAuthTokenCache;
import io.signalbox.agents.tool.auth.UserCredentials;
import io.signalbox.agents.tool.call.HttpCallExecutor;
import io.signalbox.agents.tool.http.HttpToolExecutor;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.http.PreparedHttpCall.Redirects;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.mcp.McpConnectionPool;
import io.signalbox.agents.tool.mcp.McpToolExecutor;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.process.ProcessExecutor;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.sql.SqlDatasourceRegistry;
import io.signalbox.agents.tool.sql.SqlToolExecutor;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolSchemaValidator;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.text.credential.PlainCredentials;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kamon.Kamon;
import kamon.metric.Metric;
import kamon.tag.TagSet;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the executor for a call and validates its arguments and result. Every failure becomes an
 * outcome, which is unknown if the call may have taken effect.
 */
public final class ToolExecutorRegistry implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ToolExecutorRegistry.class);

  private static final Metric.Counter CALLS =
      Kamon.counter(
          "signalbox.tool.calls",
          "Number of outbound calls, including probes for the outcome of earlier calls.");

  private static final Metric.Timer DURATION =
      Kamon.timer(
          "signalbox.tool.call.duration",
          "Time from the start of an outbound call to its outcome.");

  /** The kinds that the shipped extension of the same name executes. */
  private static final Set<String> SHIPPED_KINDS = Set.of("openapi", "a2a");

  private final InstantSource clock;
  private final OutboundHttpTransport transport;
  private final SqlDatasourceRegistry datasources;
  private final BuiltinToolRegistry builtins;
  private final SecretStore secretStore;
  private final ConfiguredCredentials credentials;
  private final Map<CallKind, ToolExecutor> callExecutors;
  private final Map<String, ToolExecutor> toolExecutors;
  private final Map<String, ToolExecutor> extensionExecutors;
  private final ToolExecutor clusterExecutor;

  /**
   * Opens a registry that can reach MCP servers and private networks. Closing it does not close the
   * MCP servers.
   *
   * @param clusterExecutor the executor for tools that need the cluster: the gateway's own tools
   *     and connector tools
   */
  ToolExecutorRegistry(
      ToolSettings settings,
      McpConnectionPool servers,
      ToolExecutor clusterExecutor,
      InstantSource clock) {
    this.clock = clock;
    this.transport = new OutboundHttpTransport(settings.http(), settings.egress(), clock);
    this.datasources = new SqlDatasourceRegistry(settings.datasources(), settings.gateway());
    this.secretStore = new SecretStore(settings.secrets(), clock);
    this.builtins = new BuiltinToolRegistry(settings, transport, secretStore);
    this.credentials = new ConfiguredCredentials(settings);
    var authorizations = new AuthorizationResolver(new OAuthTokenCache(settings.tokens()));
    var users = new UserCredentials(secretStore, transport, settings.tokens());
    RequestAuthorization.Source ofTools =
        call ->
            authorizations.resolve(
                UpstreamAccess.of(call.tool().map(ToolDefinition::config).orElseGet(Json::object)),
                call.run().tenant(),
                secretStore.forCall(call),
                users.find(call));
    this.callExecutors =
        Map.of(
            CallKind.HTTP,
                new HttpCallExecutor(transport, secretStore, authorizations, Redirects.NONE),
            CallKind.PROCESS, new ProcessExecutor(settings.processes(), clock));
    this.toolExecutors =
        Map.of(
            "http",
                new HttpToolExecutor(
                    transport, settings.credentials(), secretStore, ofTools, this::maskCredentials),
            "sql", new SqlToolExecutor(datasources, clock, settings.http().maxResponseBytes()),
            "mcp", new McpToolExecutor(servers));
    var shared =
        new ToolSet.Context(settings, transport, secretStore, authorizations, ofTools, clock);
    this.extensionExecutors =
        settings.toolSets().stream()
            .flatMap(it -> it.kindExecutors(shared).entrySet().stream())
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    this.clusterExecutor = clusterExecutor;
  }

  /** Opens a registry without MCP servers and connectors. */
  public static ToolExecutorRegistry open(ToolSettings settings, InstantSource clock) {
    return new ToolExecutorRegistry(
        settings, McpConnectionPool.none(), ToolExecutorRegistry::rejectWithoutCluster, clock);
  }

  private static Outcome rejectWithoutCluster(Perform call) throws CallException {
    throw CallException.invalid("Connectors are not available on this node.")
        .withCode(ErrorCode.CONNECTOR_UNAVAILABLE);
  }

  /** Initializes resources in the background so that the first calls do not wait for them. */
  public void warmUp() {
    datasources.initialize();
  }

  List<ToolDefinition> builtins() {
    return builtins.definitions();
  }

  public Outcome execute(Perform call) {
    var startedAt = clock.instant();
    var outcome = executeMasked(call);
    recordCall(call, Duration.between(startedAt, clock.instant()), outcome);
    return outcome;
  }

  /** Masks secret values in the outcome of every executor, so that they never reach a journal. */
  private Outcome executeMasked(Perform call) {
    SecretMasker masker;
    try {
      masker = SecretMasker.maskingOnly(secretStore.forCall(call));
    } catch (CallException e) {
      return e.outcome(); // The call is not sent if its response could not be masked.
    }
    credentials.addTo(masker, call);
    return masker.mask(
        switch (call.mode()) {
          case SEND -> send(call, masker);
          case PROBE -> probe(call, masker);
        });
  }

  private ByteString maskCredentials(Perform call, ByteString body) {
    var masker = SecretMasker.empty(secretStore);
    credentials.addTo(masker, call);
    return masker.mask(body);
  }

  /** Returns whether the call never blocks, so that the caller may execute it on its own thread. */
  static boolean runsInline(Perform call) {
    return call.tool()
        .filter(
            tool -> tool.kind().equals("builtin") && BuiltinToolRegistry.runsInline(tool.name()))
        .isPresent();
  }

  private Outcome send(Perform call, SecretMasker masker) {
    try {
      var executor = findExecutor(call);
      validateArguments(call);
      if (!call.mayStartAt(clock.instant())) {
        throw CallException.leaseExpired();
      }
      return validateResult(call, executor.send(call), masker);
    } catch (CallException e) {
      return e.outcome();
    } catch (RuntimeException | LinkageError e) { // An extension may lack one of its libraries.
      LOG.error("Call {} in run {} failed unexpectedly.", call.key(), call.run(), e);
      return OutcomeClassifier.of(hasEffect(call), call)
          .classify(
              new CallEnding.NoResponse(
                  CallException.error("runtime", 500, "The tool executor failed unexpectedly: " + e)
                      .withCode(ErrorCode.INTERNAL_ERROR)));
    }
  }

  /**
   * Checks whether an earlier call took effect. If the probe fails, the outcome remains unknown.
   */
  private Outcome probe(Perform call, SecretMasker masker) {
    try {
      return validateResult(call, findExecutor(call).probe(call), masker);
    } catch (CallException e) {
      return e.outcome() instanceof Outcome.Failed it
              && it.errorCode() == ErrorCode.CONNECTION_REQUIRED
          ? it
          : new Outcome.Unknown("The outcome could not be verified: " + e.getMessage());
    } catch (RuntimeException | LinkageError e) {
      LOG.error("The probe of call {} in run {} failed unexpectedly.", call.key(), call.run(), e);
      return new Outcome.Unknown(
          "The outcome could not be verified because the tool executor failed unexpectedly: " + e);
    }
  }

  private ToolExecutor findExecutor(Perform call) throws CallException {
    if (call.kind() != CallKind.TOOL || call.tool().isEmpty()) {
      var executor = callExecutors.get(call.kind());
      return executor != null
          ? executor
          : findInExtensions(call.kind().text(), "No tool executor handles calls of kind %s.");
    }
    var tool = call.tool().get();
    if (tool.connector().isPresent() || InternalTools.isInternal(tool)) {
      return clusterExecutor;
    }
    if (tool.kind().equals("builtin")) {
      return builtins
          .findExecutor(tool.name())
          .orElseThrow(
              () ->
                  CallException.invalid("There is no built-in tool named " + tool.name() + ".")
                      .withCode(ErrorCode.TOOL_NOT_FOUND));
    }
    var executor = toolExecutors.get(tool.kind());
    return executor != null
        ? executor
        : findInExtensions(tool.kind(), "Tools of kind %s are not supported.");
  }

  private ToolExecutor findInExtensions(String kind, String error) throws CallException {
    var executor = extensionExecutors.get(kind);
    if (executor == null) {
      throw CallException.invalid(
          error.formatted(kind)
              + (SHIPPED_KINDS.contains(kind) ? " Install the extension " + kind + "." : ""));
    }
    return executor;
  }

  private static void validateArguments(Perform call) throws CallException {
    if (call.tool().isPresent()) {
      var errors = ToolSchemaValidator.validate(call.tool().get().parameters(), call.arguments());
      if (!errors.isEmpty()) {
        throw CallException.invalid(
                "The arguments do not fit the tool's schema: "
                    + ToolSchemaValidator.describe(errors))
            .withCode(ErrorCode.ARGUMENTS_INVALID);
      }
    }
  }

  private static Outcome validateResult(Perform call, Outcome outcome, SecretMasker masker) {
    if (call.tool().isEmpty() || !(outcome instanceof Outcome.Succeeded ok)) {
      return outcome;
    }
    ToolDefinition tool = call.tool().get();
    // The failure of a probe says nothing about the call for which it looks.
    boolean isProbe = call.mode() == Perform.Mode.PROBE;
    var classifier =
        isProbe ? OutcomeClassifier.WRITE_AGAIN : OutcomeClassifier.of(hasEffect(call), call);
    var validator = new ToolResultValidator(tool, classifier);
    return tool.failsWhen()
        .flatMap(it -> validator.findFailure(it, masker.mask(ok.result())))
        .or(() -> isProbe ? Optional.empty() : validator.findMismatch(ok.result()))
        .orElse(outcome);
  }

  private static boolean hasEffect(Perform call) {
    return call.tool().map(tool -> tool.risk() != ToolRisk.READ).orElse(true);
  }

  @Override
  public void close() {
    transport.close();
    datasources.close();
  }

  /** Counts and times outbound calls by tool, mode and result. */
  private static void recordCall(Perform call, Duration duration, Outcome outcome) {
    var tool = call.tool().map(it -> it.name()).orElse(call.kind().text());
    var tags = TagSet.of("tool", tool).withTag("mode", call.mode().name().toLowerCase(Locale.ROOT));
    DURATION.withTags(tags).record(duration);
    CALLS.withTags(tags.withTag("result", resultTag(outcome))).increment();
  }

  private static String resultTag(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Succeeded _ -> "succeeded";
      case Outcome.Failed failed -> Integer.toString(failed.status());
      case Outcome.Unknown _ -> "unknown";
      case Outcome.Absent _ -> "absent";
    };
  }

  /** The credentials of HTTP tools and built-in tools, in the forms in which they are masked. */
  private static final class ConfiguredCredentials {
    private record Credential(String label, String value) {}

    private final List<Credential> credentials = new ArrayList<>();

    ConfiguredCredentials(ToolSettings settings) {
      settings.credentials().forEach((name, it) -> add(label(name), it.value().value()));
      for (ToolSet tools : settings.toolSets()) {
        tools.credentials().forEach(it -> add(it.label(), it.secret().value()));
      }
    }

    private void add(String label, String value) {
      credentials.add(new Credential(label, value));
      // A service may echo a token without its scheme, such as "Bearer".
      int space = value.indexOf(' ');
      if (space > 0) {
        credentials.add(new Credential(label, value.substring(space).strip()));
      }
    }

    /**
     * Adds the credential of the call's tool, and all others that are long enough, to the masker.
     */
    void addTo(SecretMasker masker, Perform call) {
      var own = label(call.tool().map(it -> it.config().path("credential").asText("")).orElse(""));
      // A tool that an earlier version stored may have credentials in its config.
      for (var plain :
          call.tool().map(it -> PlainCredentials.findIn(it.config())).orElse(List.of())) {
        masker.addSensitiveValue(plain, "config");
        masker.addUnreferencedValue(plain.substring(plain.indexOf(' ') + 1), "config");
      }
      for (var credential : credentials) {
        if (credential.label().equals(own)) {
          masker.addSensitiveValue(credential.value(), credential.label());
        } else {
          masker.addUnreferencedValue(credential.value(), credential.label());
        }
      }
    }

    private static String label(String name) {
      return "credentials." + name;
    }
  }
}
