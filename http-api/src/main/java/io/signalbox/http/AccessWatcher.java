package io.signalbox.http;

import io.signalbox.http.admission.OutageGate;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.CallerAuthenticator;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.outage.DatabaseOutage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Ends the waits and streams of callers that have lost access. Every authenticated request passes
 * through here, so no route needs a check of its own.
 *
 * <p>Once a second, each credential with a request that has been open since the previous check is
 * authenticated again. Shorter requests cause no additional lookup. A request ends if its
 * credential is no longer valid or has lost any role or permission, because a handler decides what
 * to send by the permissions that the caller had at the start.
 */
final class AccessWatcher {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /**
   * The number of checks after which a request ends if its credential cannot be verified. A model
   * call is exempt, because its reply is being paid for, so it ends only on a definite answer.
   */
  private static final int MAX_UNVERIFIED_CHECKS = 30;

  private final ActorSystem<?> system;
  private final CallerAuthenticator access;
  private final Set<OpenRequest> open = ConcurrentHashMap.newKeySet();
  private final Set<String> checking = ConcurrentHashMap.newKeySet();

  private static final class OpenRequest {
    final String credential;
    final Principal principal;
    final Consumer<ProblemException> end;
    final boolean isModelCall;
    final AtomicInteger unverifiedChecks = new AtomicInteger();

    OpenRequest(
        HttpRequest request,
        String credential,
        Principal principal,
        Consumer<ProblemException> end) {
      this.isModelCall = request.getAttribute(OutageGate.KEY).isPresent();
      this.credential = credential;
      this.principal = principal;
      this.end = end;
    }
  }

  private AccessWatcher(ActorSystem<?> system, CallerAuthenticator access) {
    this.system = system;
    this.access = access;
  }

  /** Starts a watcher that runs as long as the actor system. */
  static AccessWatcher start(ActorSystem<?> system, CallerAuthenticator access) {
    AccessWatcher watcher = new AccessWatcher(system, access);
    var executor = system.executionContext();
    var _ =
        system.scheduler().scheduleWithFixedDelay(INTERVAL, INTERVAL, watcher::checkAll, executor);
    return watcher;
  }

  /** Returns the same response, which fails or stops streaming once the caller loses access. */
  CompletionStage<HttpResponse> watch(
      HttpRequest request,
      String credential,
      Principal principal,
      CompletionStage<HttpResponse> response) {
    CompletableFuture<HttpResponse> result = new CompletableFuture<>();
    var waiting = new OpenRequest(request, credential, principal, result::completeExceptionally);
    open.add(waiting);
    var _ =
        response.whenComplete(
            (answer, failure) -> {
              open.remove(waiting);
              if (failure != null) {
                result.completeExceptionally(failure);
              } else if (!answer.entity().isChunked()) {
                result.complete(answer);
              } else if (!result.complete(watchStream(request, credential, principal, answer))) {
                answer.entity().getDataBytes().runWith(Sink.cancelled(), system);
              }
            });
    return result;
  }

  /**
   * A subscription ends normally, and its client learns the reason when it reconnects. Any other
   * stream is aborted, so that a part of it cannot be taken for the whole.
   */
  private HttpResponse watchStream(
      HttpRequest request, String credential, Principal principal, HttpResponse response) {
    boolean isSubscription =
        request.method().equals(HttpMethods.GET)
            && response.entity().getContentType().mediaType().equals(MediaTypes.TEXT_EVENT_STREAM);
    // After transformEntityDataBytes, the response would still wait for the end of its source.
    var stoppable = response.entity().getDataBytes().viaMat(KillSwitches.single(), Keep.right());
    Source<ByteString, ?> bytes =
        stoppable.watchTermination(
            (killSwitch, done) -> {
              Consumer<ProblemException> stop =
                  isSubscription ? _ -> killSwitch.shutdown() : killSwitch::abort;
              OpenRequest stream = new OpenRequest(request, credential, principal, stop);
              open.add(stream);
              return done.whenComplete((_, _) -> open.remove(stream));
            });
    return response.withEntity(
        HttpEntities.createChunked(response.entity().getContentType(), bytes));
  }

  private void checkAll() {
    Map<String, List<OpenRequest>> due = new HashMap<>();
    boolean isDatabaseAway = DatabaseOutage.of(system).isAway();
    for (OpenRequest request : open) {
      if (isDatabaseAway && request.isModelCall) {
        continue;
      }
      int checks = request.unverifiedChecks.getAndIncrement();
      if (checks > MAX_UNVERIFIED_CHECKS && !request.isModelCall) {
        String detail = "The credential could not be verified again. Retry later.";
        end(request, ProblemException.notReady(detail, INTERVAL));
      } else if (checks > 0) {
        due.computeIfAbsent(request.credential, _ -> new ArrayList<>()).add(request);
      }
    }
    due.forEach(this::check);
  }

  private void check(String credential, List<OpenRequest> requests) {
    if (!checking.add(credential)) {
      return;
    }
    var rechecked = access.recheck(credential).whenComplete((_, _) -> checking.remove(credential));
    var _ = rechecked.thenAccept(reply -> requests.forEach(request -> apply(request, reply)));
  }

  private void apply(OpenRequest request, AuthenticationResult reply) {
    if (!(reply instanceof Authenticated(Principal current))) {
      end(request, RequestAuthenticator.rejection(reply));
    } else if (hasLostAccess(request.principal, current)) {
      end(request, lostAccess());
    } else {
      request.unverifiedChecks.set(1);
    }
  }

  static ProblemException lostAccess() {
    return ProblemException.notAllowed(
        "The caller lost a role or permission while this request was open. Send it again.");
  }

  static boolean hasLostAccess(Principal before, Principal now) {
    return !now.rights().includes(before.rights())
        || (now.membership().separated() && !before.membership().separated() && !now.administers())
        || !now.membership().led().containsAll(before.membership().led())
        || before.roles().stream()
            .anyMatch(it -> !it.equals(Role.RESTRICTED) && !now.roles().contains(it));
  }

  private void end(OpenRequest request, ProblemException reason) {
    open.remove(request);
    request.end.accept(reason);
  }
}
