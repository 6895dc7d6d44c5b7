package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the user of an MCP client to the page at which they connect an account. The call's run
 * keeps waiting, and the repeated request gets its result, so the call is sent once.
 *
 * @param watches the consents whose completion this node is going to announce
 */
record McpConsentElicitor(
    RunEntityClient runs,
    McpServerSessions sessions,
    Function<HttpRequest, String> publicUrl,
    Set<Watch> watches) {
  private static final int URL_ELICITATION_REQUIRED = -32042;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The time for a run to notice a consent that has been given already. */
  private static final Duration WAKE_TIMEOUT = Duration.ofSeconds(3);

  /**
   * A client repeats its request as soon as it has opened the link, and gives up after a minute.
   */
  private static final Duration CONSENT_TIMEOUT = Duration.ofSeconds(45);

  private static final Logger LOG = LoggerFactory.getLogger(McpConsentElicitor.class);
  private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);
  private static final Duration WATCH_TIMEOUT = Duration.ofMinutes(15);
  private static final int MAX_WATCHES = 1000;

  /**
   * Returns the response for a run that waits for consent, in the best form that the client knows.
   */
  Optional<JsonNode> respond(McpCall request, RunView run) {
    return ConsentWait.of(run)
        .map(it -> canElicit(request, it) ? elicitation(request, run, it) : text(request, run, it));
  }

  /**
   * Gives the run of a repeated request time to continue, or cancels it if the user declined. It
   * blocks.
   */
  void onRepeated(McpCall request, RunView run) {
    Optional<ConsentWait> wait = ConsentWait.of(run);
    if (wait.isEmpty()) {
      return;
    }
    RunId id = request.runId(run.id());
    if (action(request).equals("decline")) {
      Blocking.join(
          runs.cancel(
              id, request.call().caller().id(), "The user declined to connect an account."));
      return;
    }
    runs.wake(id);
    Duration timeout = action(request).equals("accept") ? CONSENT_TIMEOUT : WAKE_TIMEOUT;
    long remaining = Math.min(request.deadline() - System.nanoTime(), timeout.toNanos());
    Blocking.pollUntil(
        Duration.ofNanos(remaining),
        POLL_INTERVAL,
        () -> !ConsentWait.of(Blocking.join(runs.get(id))).equals(wait));
  }

  /** Puts the link into the status of a task whose run waits for consent. */
  ObjectNode withLink(ObjectNode task, ApiCall call, RunView run) {
    ConsentWait.of(run).ifPresent(it -> task.put("statusMessage", remedy(call, it)));
    return task;
  }

  /** Returns whether a single call ended unsent, so that repeating it must start a new one. */
  static boolean hasGivenUp(RunView run) {
    return ConsentWait.isDirectCall(run.workflow())
        && run.error().filter(it -> it.errorCode() == ErrorCode.CONNECTION_REQUIRED).isPresent();
  }

  private static String action(McpCall request) {
    String key = inputKey(request.params().path("requestState").asText());
    return request.params().path("inputResponses").path(key).path("action").asText();
  }

  /** A response whose key begins with the run's id is routed to that run, as an approval's is. */
  private static String inputKey(String run) {
    return run + "-" + ConsentWait.KIND;
  }

  /** A borrowed connection needs its lender's consent, which the client's user cannot give. */
  private static boolean canElicit(McpCall request, ConsentWait wait) {
    Owner caller = request.call().caller().owner();
    return request.begun().capabilities().path("elicitation").has("url")
        && caller.isPerson()
        && caller.principal().equals(wait.principal())
        && !action(request).equals("cancel");
  }

  private JsonNode elicitation(McpCall request, RunView run, ConsentWait wait) {
    ApiCall call = request.call();
    String message =
        "Connect your account of %s. The waiting call is then sent, unless you cancel run %s."
            .formatted(wait.server(), run.id());
    String url = wait.link(call.tenant(), publicUrl.apply(call.request()));
    ObjectNode params = Json.object().put("mode", "url").put("message", message).put("url", url);
    if (request.isStateless()) {
      return McpJsonRpc.result(
          request.id(),
          McpStatelessProtocol.inputRequired(
              run.id(), inputKey(run.id()), "elicitation/create", params));
    }
    watch(request.session(), request.runId(run.id()), wait);
    ObjectNode error =
        McpJsonRpc.error(request.id(), URL_ELICITATION_REQUIRED, explain(call, run, wait));
    ObjectNode data = error.withObjectProperty("error").withObjectProperty("data");
    data.putArray("elicitations").add(params.put("elicitationId", run.id()));
    return error;
  }

  private JsonNode text(McpCall request, RunView run, ConsentWait wait) {
    String text = explain(request.call(), run, wait);
    if (!request.expectsToolResult()) {
      return McpRequestException.connectionRequired(text).toRpcError(request.id());
    }
    JsonNode result = McpResults.failureWithCode(text, ErrorCode.CONNECTION_REQUIRED.id());
    return McpRunProgress.withRelatedTask(McpJsonRpc.result(request.id(), result), run);
  }

  private String explain(ApiCall call, RunView run, ConsentWait wait) {
    return "Not done yet: "
        + remedy(call, wait)
        + "\nThe call is run "
        + run.id()
        + " and is then sent once. To get its result, make the same call again."
        + " Do not change its arguments, unless you want a second effect.";
  }

  private String remedy(ApiCall call, ConsentWait wait) {
    return wait.remedy(call.tenant(), publicUrl.apply(call.request()));
  }

  record Watch(String session, RunId run, ConsentWait consent) {}

  /**
   * Tells the client once its user has connected the account, so that it can repeat its call. The
   * specification makes this optional, and no call depends on it. The elicitation has the run's ID.
   */
  private void watch(String session, RunId run, ConsentWait consent) {
    Watch watch = new Watch(session, run, consent);
    if (watches.size() >= MAX_WATCHES) {
      LOG.info(
          "The consent for run {} will not be announced, because too many are open.", run.id());
    } else if (watches.add(watch)) {
      Thread.startVirtualThread(() -> announce(watch));
    }
  }

  private void announce(Watch watch) {
    RunId run = watch.run();
    try {
      if (awaitConsent(watch)) {
        String method = "notifications/elicitation/complete";
        ObjectNode params = Json.object().put("elicitationId", run.id());
        var notification = new McpSessionCommand.Tell(Optional.empty(), method, params);
        sessions.entity(run.tenant(), watch.session()).tell(notification);
      }
    } catch (RuntimeException e) {
      LOG.info("The consent for run {} will not be announced: {}", run.id(), e.toString());
    } finally {
      watches.remove(watch);
    }
  }

  private boolean awaitConsent(Watch watch) {
    Predicate<RunView> hasMovedOn = it -> !ConsentWait.of(it).equals(Optional.of(watch.consent()));
    RunView run =
        Blocking.poll(
            WATCH_TIMEOUT, WATCH_INTERVAL, () -> Blocking.join(runs.get(watch.run())), hasMovedOn);
    return hasMovedOn.test(run) && run.status() != RunStatus.CANCELLED && !hasGivenUp(run);
  }
}
