package io.signalbox.agents.tool.mcp;

import static io.signalbox.agents.tool.support.CallException.error;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.google.common.base.Throwables;
import io.signalbox.agents.tool.mcp.wire.McpConnectionLostException;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.HttpStatusClassifier;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ErrorExcerpt;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.run.Outcome.Failed;
import io.signalbox.protocol.support.net.RequestNotSentException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Maps the exceptions of a connection to call outcomes. */
final class McpErrorMapper {
  private static final int INVALID_PARAMS = -32602;
  private static final int URL_ELICITATION_REQUIRED = -32042;
  private static final int RESOURCE_NOT_FOUND = -32002;

  /**
   * Maps a failure to connect. No request that could have an effect has been sent.
   *
   * @param processOutput output of the server process that was not a protocol message
   */
  static CallException connectFailure(
      McpConnectionKey connectionKey, RuntimeException e, String processOutput) {
    Optional<UncheckedCallException> wrapped = findCause(e, UncheckedCallException.class);
    if (wrapped.isPresent()) {
      return wrapped.get().unwrap();
    }
    Optional<McpHttpException> rejection = findCause(e, McpHttpException.class);
    if (rejection.isPresent()) {
      return new CallException(connectionKey.mask(toFailure(connectionKey, rejection.get())));
    }
    String reason = jsonRpcError(e).map(McpErrorText::ofError).orElseGet(() -> describe(e));
    String output = processOutput.isEmpty() ? "" : "; its output was: " + processOutput;
    Failed failure =
        error("communication", 503, describeUnreachable(connectionKey, reason) + output);
    return new CallException(connectionKey.mask(failure.withCode(ErrorCode.SERVICE_UNREACHABLE)));
  }

  /** Maps the failure of a call to the outcome that is reported to the run. */
  static CallException callFailure(
      McpConnectionKey connectionKey, RuntimeException e, OutcomeClassifier classifier) {
    Optional<UncheckedCallException> wrapped = findCause(e, UncheckedCallException.class);
    return wrapped.isPresent()
        ? wrapped.get().unwrap()
        : new CallException(connectionKey.mask(classifier.classify(classify(connectionKey, e))));
  }

  private static CallEnding classify(McpConnectionKey connectionKey, RuntimeException e) {
    Optional<McpHttpException> refusal = findCause(e, McpHttpException.class);
    Optional<JsonNode> error = jsonRpcError(e);
    if (error.isPresent()) {
      String detail = McpErrorText.ofError(error.get());
      switch (error.get().path("code").asInt()) {
        case INVALID_PARAMS -> {
          return new CallEnding.Declined(error("validation", 422, detail));
        }
        case McpRpcException.METHOD_NOT_FOUND, RESOURCE_NOT_FOUND -> {
          return new CallEnding.Declined(error("validation", 404, detail));
        }
        case URL_ELICITATION_REQUIRED -> {
          JsonNode response = Json.object().set("error", error.get());
          return new CallEnding.TemporarilyDeclined(
              error("authorization", 403, detail).withErrorResponse(Optional.of(response)));
        }
        default -> {
          if (refusal.isEmpty()) {
            return new CallEnding.ServerError(error("runtime", 502, detail));
          }
        }
      }
    }
    if (refusal.isPresent()) {
      McpHttpException rejection = refusal.get();
      var failure = toFailure(connectionKey, rejection);
      return HttpStatusClassifier.classify(
          "POST", rejection.status(), rejection.serverMessage(), failure, NullNode.getInstance());
    }
    if (isUnsent(e)) {
      return new CallEnding.NotSent(
          error("communication", 503, describeUnreachable(connectionKey, describe(e)))
              .withCode(ErrorCode.SERVICE_UNREACHABLE));
    }
    if (findCause(e, TimeoutException.class).isPresent()) {
      String detail = "MCP server '%s' did not answer in time.".formatted(connectionKey.server());
      return new CallEnding.NoResponse(error("timeout", 408, detail));
    }
    String lost =
        "The connection to '%s' was lost: %s".formatted(connectionKey.server(), describe(e));
    return new CallEnding.NoResponse(error("communication", 502, lost));
  }

  private static String describeUnreachable(McpConnectionKey connectionKey, String reason) {
    String place =
        connectionKey.reach() instanceof McpTransportConfig.Http http
            ? describePlace(http.url())
            : "";
    return "MCP server '%s' cannot be reached%s: %s"
        .formatted(connectionKey.server(), place, reason);
  }

  /** Names only the host and the port, because the rest of an address may hold a secret. */
  private static String describePlace(String url) {
    try {
      URI uri = new URI(url);
      return uri.getHost() == null
          ? ""
          : " at " + uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
    } catch (URISyntaxException _) {
      return "";
    }
  }

  private static Failed toFailure(McpConnectionKey connectionKey, McpHttpException rejection) {
    String detail =
        "MCP server '%s' answered %s".formatted(connectionKey.server(), rejection.getMessage());
    return switch (rejection.status()) {
      case 401 -> error("authentication", 401, describeUnauthorized(connectionKey, rejection));
      case 403 -> error("authorization", 403, detail);
      case 408, 425, 429, 503 ->
          new Failed("communication", rejection.status(), detail, rejection.retryAfter());
      default ->
          rejection.status() / 100 == 4
              ? error("validation", rejection.status(), detail)
              : new Failed("communication", 502, detail, rejection.retryAfter());
    };
  }

  private static String describeUnauthorized(
      McpConnectionKey connectionKey, McpHttpException rejection) {
    if (connectionKey.credential().isEmpty()
        && ConnectionTarget.of(connectionKey.server(), connectionKey.reach()).isPresent()) {
      return "MCP server '%s' lists its tools only for an account. An administrator must connect one at /connect/%<s."
          .formatted(connectionKey.server());
    }
    boolean sentCredential =
        rejection.sent().authorized()
            || (connectionKey.reach() instanceof McpTransportConfig.Http http
                && !http.secrets().isEmpty());
    String cause =
        sentCredential
            ? "rejected the gateway's credential:"
            : "requires a credential, but its definition names no secret. Add one under"
                + " `authentication`. The server answered";
    return "MCP server '%s' %s %s".formatted(connectionKey.server(), cause, rejection.getMessage());
  }

  /**
   * Returns whether the server no longer knows the session and therefore did not execute the
   * request.
   */
  static boolean isSessionExpired(RuntimeException e) {
    return findCause(e, McpHttpException.class)
        .filter(McpHttpException::isSessionExpired)
        .isPresent();
  }

  /** Returns whether the request never reached the server. */
  static boolean isUnsent(RuntimeException e) {
    return findCause(e, McpConnectionLostException.class).filter(it -> !it.sent()).isPresent()
        || findCause(e, RequestNotSentException.class).isPresent();
  }

  /** Returns whether the connection broke before the response was complete. */
  static boolean isConnectionLost(RuntimeException e) {
    return findCause(e, McpConnectionLostException.class).isPresent()
        || findCause(e, IOException.class)
            .filter(it -> !(it instanceof ProtocolException))
            .isPresent();
  }

  /**
   * Returns whether the server itself returned the error, which means that the connection is
   * healthy.
   */
  static boolean isServerResponse(RuntimeException e) {
    return (jsonRpcError(e).isPresent() || findCause(e, McpHttpException.class).isPresent())
        && !isSessionExpired(e);
  }

  /** Returns the server's error code, or the code of an internal error. */
  static int code(RuntimeException e) {
    return jsonRpcError(e)
        .map(it -> it.path("code").asInt())
        .orElse(McpRpcException.INTERNAL_ERROR);
  }

  private static Optional<JsonNode> jsonRpcError(RuntimeException e) {
    return findCause(e, McpRpcException.class)
        .map(McpRpcException::error)
        .or(() -> findCause(e, McpHttpException.class).flatMap(McpHttpException::error));
  }

  static <T extends Throwable> Optional<T> findCause(Throwable e, Class<T> type) {
    return Throwables.getCausalChain(e).stream()
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst();
  }

  /** Describes the root cause of a failure. */
  static String describe(Throwable e) {
    if (findCause(e, TimeoutException.class).isPresent()) {
      return "it did not answer in time";
    }
    Optional<RequestNotSentException> unsent = findCause(e, RequestNotSentException.class);
    Throwable root = unsent.isPresent() ? unsent.get() : Throwables.getRootCause(e);
    return ErrorExcerpt.of(
        Objects.requireNonNullElseGet(root.getMessage(), () -> describeType(root)));
  }

  /**
   * Describes an exception without a message by its class name: {@code ClosedChannelException}
   * becomes "closed channel".
   */
  private static String describeType(Throwable e) {
    String name = e.getClass().getSimpleName().replaceAll("(Exception|Error)$", "");
    return name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
  }
}
