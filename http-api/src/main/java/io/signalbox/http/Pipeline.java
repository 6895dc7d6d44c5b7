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

/** The way of every request: route, caller, body, idempotency, handler, answer, metrics. */
final class Pipeline {
  private static final Duration SOON = Duration.ofSeconds(2);

  private static final Duration TO_DRAIN = Duration.ofSeconds(5);

  /** No tenant's name is empty. */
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

  /** Answers while the other rooms are still closed, from open endpoints that need no body. */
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
      // what is not served yet may well be served in a moment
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

  /** Strangers share one line; what tells of health and shows documents never waits. */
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

  /** What the body may take: what it says, or the most it can be where it does not say. */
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
              throw Problem.unsupported("send the body without Content-Encoding " + encoding);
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
   * Reads on for a while: an answer closes the connection under who is still sending, and they
   * would see that instead of the answer. Who asked first whether to send gets to see it anyway.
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
        .exceptionally(_ -> Done.getInstance()) // it had been read, or is not worth more patience
        .toCompletableFuture()
        .completeOnTimeout(Done.getInstance(), TO_DRAIN.toMillis(), TimeUnit.MILLISECONDS);
  }
}
