package io.signalbox.agents.hands.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.modelcontextprotocol.spec.McpError;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.kit.Shortened;
import io.signalbox.agents.hands.mcp.stdio.ProcessEnd;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.agents.hands.outcome.Statuses;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome.Failed;
import java.net.ConnectException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Maps the MCP SDK's exceptions to call outcomes. */
final class McpFaults {
  static final int INTERNAL = -32603;
  private static final int INVALID_PARAMS = -32602;
  private static final int METHOD_NOT_FOUND = -32601;
  private static final int RESOURCE_NOT_FOUND = -32002;

  private McpFaults() {}

  /**
   * Maps a failure to connect. No request that could have an effect has been sent.
   *
   * @param words output of the server process that was not a protocol message
   */
  static Setback connecting(Link link, RuntimeException e, String words) {
    Optional<UncheckedSetback> ours = find(e, UncheckedSetback.class);
    if (ours.isPresent()) {
      return ours.get().setback();
    }
    Optional<HttpRefusal> no = find(e, HttpRefusal.class);
    if (no.isPresent()) {
      return new Setback(refused(link, no.get()));
    }
    String why = error(e).map(ServerWords::ofError).orElseGet(() -> why(e));
    return Setback.failed(
            "communication",
            503,
            ("MCP server '%s' cannot be reached: %s%s"
                    .formatted(
                        link.server(), why, words.isEmpty() ? "" : "; its output was: " + words))
                .formatted(link.server(), why, words.isEmpty() ? "" : "; it said: " + words))
        .withCode(ErrorCode.SERVICE_UNREACHABLE);
  }

  /** Maps the failure of a call to the outcome that is reported to the run. */
  static Setback calling(Link link, RuntimeException e, Stake stake) {
    Optional<UncheckedSetback> ours = find(e, UncheckedSetback.class);
    return ours.isPresent() ? ours.get().setback() : new Setback(stake.outcome(ending(link, e)));
  }

  private static Ending ending(Link link, RuntimeException e) {
    Optional<HttpRefusal> refusal = find(e, HttpRefusal.class);
    Optional<JsonNode> error = error(e);
    if (error.isPresent()) {
      String detail = ServerWords.ofError(error.get());
      switch (error.get().path("code").asInt()) {
        case INVALID_PARAMS -> {
          return new Ending.Declined(failed("validation", 422, detail));
        }
        case METHOD_NOT_FOUND, RESOURCE_NOT_FOUND -> {
          return new Ending.Declined(failed("validation", 404, detail));
        }
        default -> {
          if (refusal.isEmpty()) {
            return new Ending.Broken(failed("runtime", 502, detail));
          }
        }
      }
    }
    if (refusal.isPresent()) {
      HttpRefusal no = refusal.get();
      return Statuses.ending(
          "POST", no.status(), no.words(), refused(link, no), NullNode.getInstance());
    }
    if (isUnsent(e)) {
      return new Ending.Unsent(
          failed(
              "communication",
              503,
              "MCP server '%s' cannot be reached: %s"
                  .formatted(link.server(), why(e))
                  .formatted(link.server(), why(e))));
    }
    if (find(e, TimeoutException.class).isPresent()) {
      return new Ending.Silent(
          failed(
              "timeout",
              408,
              "MCP server '%s' did not answer in time."
                  .formatted(link.server())
                  .formatted(link.server())));
    }
    return new Ending.Silent(
        failed(
            "communication",
            502,
            "The connection to '%s' was lost: %s"
                .formatted(link.server(), why(e))
                .formatted(link.server(), why(e))));
  }

  private static Failed refused(Link link, HttpRefusal no) {
    String detail =
        "MCP server '%s' answered %s"
            .formatted(link.server(), no.getMessage())
            .formatted(link.server(), no.getMessage());
    return switch (no.status()) {
      case 401 ->
          failed(
              "authentication",
              401,
              "MCP server '%s' rejected the gateway's credential: %s"
                  .formatted(link.server(), no.getMessage())
                  .formatted(link.server(), no.getMessage()));
      case 403 -> failed("authorization", 403, detail);
      case 408, 425, 429, 503 -> new Failed("communication", no.status(), detail, no.retryAfter());
      default ->
          no.status() / 100 == 4
              ? failed("validation", no.status(), detail)
              : new Failed("communication", 502, detail, no.retryAfter());
    };
  }

  private static Failed failed(String kind, int status, String detail) {
    return new Failed(kind, status, detail, Optional.empty());
  }

  /**
   * Returns whether the server no longer knows the session and therefore did not execute the
   * request.
   */
  static boolean isForgotten(RuntimeException e) {
    return find(e, HttpRefusal.class).filter(HttpRefusal::isForgotten).isPresent();
  }

  /** Returns whether the request never reached the server. */
  static boolean isUnsent(RuntimeException e) {
    return find(e, ProcessEnd.class).filter(it -> !it.sent()).isPresent()
        || find(e, ConnectException.class).isPresent();
  }

  /**
   * Returns whether the server itself returned the error, which means that the connection is
   * healthy.
   */
  static boolean isAnswer(RuntimeException e) {
    return (error(e).isPresent() || find(e, HttpRefusal.class).isPresent()) && !isForgotten(e);
  }

  /** Returns the server's error code, or the code of an internal error. */
  static int code(RuntimeException e) {
    return error(e).map(it -> it.path("code").asInt()).orElse(INTERNAL);
  }

  private static Optional<JsonNode> error(RuntimeException e) {
    return find(e, McpError.class)
        .flatMap(it -> Optional.ofNullable(it.getJsonRpcError()))
        .map(Json::tree)
        .or(() -> find(e, HttpRefusal.class).flatMap(HttpRefusal::error));
  }

  static <T extends Throwable> Optional<T> find(Throwable e, Class<T> type) {
    Throwable at = e;
    for (int depth = 0; depth < 10; depth++) {
      if (type.isInstance(at)) {
        return Optional.of(type.cast(at));
      }
      if (at.getCause() == null) {
        return Optional.empty();
      }
      at = at.getCause();
    }
    return Optional.empty();
  }

  /** Describes the root cause of a failure. */
  static String why(Throwable e) {
    if (find(e, TimeoutException.class).isPresent()) {
      return "it did not answer in time";
    }
    Throwable root = e;
    for (int depth = 0; depth < 10 && root.getCause() != null; depth++) {
      root = root.getCause();
    }
    Throwable cause = root;
    return Shortened.of(Objects.requireNonNullElseGet(root.getMessage(), () -> named(cause)));
  }

  /**
   * Describes an exception without a message by its class name: {@code ClosedChannelException}
   * becomes "closed channel".
   */
  private static String named(Throwable e) {
    return e.getClass()
        .getSimpleName()
        .replaceAll("(Exception|Error)$", "")
        .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
        .toLowerCase(Locale.ROOT);
  }
}
