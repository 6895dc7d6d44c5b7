package io.signalbox.http;

import io.signalbox.http.admission.Admission;
import io.signalbox.http.homes.Passage;
import io.signalbox.http.mcp.McpDoors;
import io.signalbox.http.openai.OpenAiErrors;
import io.signalbox.http.runs.Reach;
import io.signalbox.http.runs.Shown;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Bodies;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Endpoint.Access;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Problems;
import io.signalbox.http.wire.Responses;
import io.signalbox.protocol.access.Principal;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * Processes every request in these steps: routing, authentication, reading the body, idempotency,
 * the handler, the response and metrics.
 */
final class Pipeline {
  private static final Duration SOON = Duration.ofSeconds(2);

  private static final Duration TO_DRAIN = Duration.ofSeconds(5);

  /**
   * The admission key of unauthenticated callers. It cannot clash with a tenant, because no tenant
   * name is empty.
   */
  private static final String STRANGERS = "";

  private final ActorSystem<?> system;
  private final HttpSettings settings;
  private final Router router;
  private final Authentication authentication;
  private final Passage passage;
  private final Idempotency idempotency;
  private final Shown shown;
  private final Reach reach;
  private final Noting noting;
  private final BodyBudget budget;
  private final McpDoors challenge;
  private final Admission admission;

  Pipeline(
      ActorSystem<?> system,
      HttpSettings settings,
      Router router,
      Authentication authentication,
      Passage passage,
      Idempotency idempotency,
      Reach reach,
      Shown shown,
      Noting noting,
      Admission admission) {
    this.system = system;
    this.settings = settings;
    this.router = router;
    this.authentication = authentication;
    this.passage = passage;
    this.idempotency = idempotency;
    this.shown = shown;
    this.reach = reach;
    this.noting = noting;
    this.budget = new BodyBudget(settings.bodyBudget());
    this.challenge = new McpDoors(settings.host(), settings.mcp());
    this.admission = admission;
  }

  CompletionStage<HttpResponse> answer(HttpRequest request) {
    Traffic traffic = Traffic.begin(request);
    Router.Match match;
    try {
      match = router.find(request);
    } catch (RuntimeException e) {
      return failed(request, e).thenApply(traffic::end);
    }
    return enter(traffic.traced(request), match)
        .exceptionallyCompose(failure -> failed(request, failure))
        .thenApply(response -> traffic.end(match.endpoint().pattern(), response));
  }

  /**
   * Handles a request while the other modules are unavailable. Only public endpoints that need no
   * body are served.
   */
  static CompletionStage<HttpResponse> early(
      Router router, HttpRequest request, long most, String why, ActorSystem<?> system) {
    CompletionStage<Done> drained = drain(request, most, system);
    try {
      Router.Match match = router.find(request);
      if (match.endpoint().access() == Access.OPEN) {
        Call call =
            new Call(
                request,
                match.endpoint(),
                match.path(),
                Optional.empty(),
                ByteString.emptyByteString(),
                Optional.empty());
        return drained
            .thenCompose(_ -> match.endpoint().handler().handle(call))
            .thenApply(Responses::render);
      }
    } catch (Problem elsewhere) {
      // The route may exist once startup completes, so the response is 503 instead of 404.
    }
    return drained.thenApply(
        _ ->
            Responses.render(
                OpenAiErrors.at(
                    request, Problem.notReady(why, SOON).answer(Call.instance(request)))));
  }

  private CompletionStage<HttpResponse> enter(HttpRequest request, Router.Match match) {
    try {
      return authentication
          .enter(request, match)
          .whenComplete((visitor, failure) -> noting.entered(request, match, visitor, failure))
          .thenCompose(
              visitor ->
                  switch (visitor) {
                    case Visitor.AtHome(Optional<Principal> who) -> serve(request, match, who);
                    case Visitor.FromElsewhere(String tenant) -> passage.pass(request, tenant);
                  });
    } catch (RuntimeException e) {
      noting.entered(request, match, null, e);
      return CompletableFuture.failedStage(e);
    }
  }

  private CompletionStage<HttpResponse> serve(
      HttpRequest request, Router.Match match, Optional<Principal> who) {
    return turn(match.endpoint(), who)
        .thenCompose(_ -> budget.within(size(request), () -> act(request, match, who)))
        .thenApply(answer -> Responses.render(OpenAiErrors.at(request, answer)));
  }

  /**
   * Waits for admission. Unauthenticated callers share one queue, and health checks and static
   * documents never wait.
   */
  private CompletionStage<Done> turn(Endpoint endpoint, Optional<Principal> principal) {
    return principal.isPresent() || endpoint.isOfTheApi()
        ? admission.enter(principal.map(Principal::tenant).orElse(STRANGERS), endpoint.isUrgent())
        : CompletableFuture.completedStage(Done.getInstance());
  }

  private CompletionStage<Answer> act(
      HttpRequest request, Router.Match match, Optional<Principal> principal) {
    return CompletableFuture.completedStage(principal)
        .thenAccept(who -> Authentication.permit(who, match))
        .thenCompose(_ -> read(request, match, principal))
        .thenCompose(call -> reach.within(call).thenApply(_ -> call))
        .thenCompose(call -> idempotency.around(call, shown.around(match.endpoint().handler())))
        .whenComplete((answer, no) -> noting.acted(request, match, principal, answer, no));
  }

  /** Returns the declared content length, or the body limit if no length is declared. */
  private long size(HttpRequest request) {
    long most = settings.bodyLimit();
    return Math.min(most, request.entity().getContentLengthOption().orElse(most));
  }

  private CompletionStage<Call> read(
      HttpRequest request, Router.Match match, Optional<Principal> principal) {
    request
        .getHeader("Content-Encoding")
        .map(HttpHeader::value)
        .filter(encoding -> !encoding.equalsIgnoreCase("identity"))
        .ifPresent(
            encoding -> {
              throw Problem.unsupported(
                  "Content-Encoding " + encoding + " is not supported. Send the body without it.");
            });
    return Bodies.read(request, settings.bodyLimit(), settings.bodyPatience(), system)
        .thenApply(
            body ->
                new Call(
                    request, match.endpoint(), match.path(), principal, body, Optional.empty()));
  }

  private CompletionStage<HttpResponse> failed(HttpRequest request, Throwable failure) {
    Answer.Document answer =
        challenge.around(request, Problems.of(failure).answer(Call.instance(request)));
    return drain(request, settings.bodyLimit(), system)
        .thenApply(_ -> Responses.render(OpenAiErrors.at(request, answer)));
  }

  /**
   * Discards the rest of the body for a limited time. Responding early closes the connection, and a
   * client that is still sending would see a connection error instead of the response. A client
   * that sent an Expect header receives the response anyway.
   */
  private static CompletionStage<Done> drain(
      HttpRequest request, long most, ActorSystem<?> system) {
    if (request.getHeader("Expect").isPresent()) {
      return CompletableFuture.completedStage(Done.getInstance());
    }
    return request
        .entity()
        .withSizeLimit(Bodies.READ_ON * most)
        .discardBytes(system)
        .completionStage()
        .exceptionally(
            _ -> Done.getInstance()) // The body was already consumed or is not worth waiting for.
        .toCompletableFuture()
        .completeOnTimeout(Done.getInstance(), TO_DRAIN.toMillis(), TimeUnit.MILLISECONDS);
  }
}
