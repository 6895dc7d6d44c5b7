package io.signalbox.http.llm.exchange;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.codec.ClientCodecs;
import io.signalbox.formats.passthrough.MediaDocument;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.StreamingResponses;
import io.signalbox.http.llm.error.ModelErrors;
import io.signalbox.http.llm.error.ModelProblems;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.exchange.ExchangeChannel;
import io.signalbox.protocol.llm.exchange.ExchangeResult;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.ModelCallReference.Delivery;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * One client's wait for a model's response. The executor writes to it as an {@link
 * ExchangeChannel}, and the thread that follows the run ends it once the outcome is journalled.
 * Thread-safe.
 */
final class ModelExchange implements ExchangeChannel {
  /**
   * A failure can be reported in the HTTP status until this time. After it the response must start,
   * because proxies such as nginx give up after a minute of silence.
   */
  private static final Duration MAX_WAIT_FOR_STATUS = Duration.ofSeconds(48);

  static final String SEND_AGAIN = " Send the request again.";

  static final String REPEATED =
      "The model's response was interrupted and made again." + SEND_AGAIN;

  /** After this much silence, no failed write can be expected to reveal a disconnect. */
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
  static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(10);

  private final AdmittedRequest admitted;
  private final ResponseIdentity identity;
  private final CompletableFuture<ApiResponse> response;
  private final Delivery delivery;
  private final BooleanSupplier isRevoked;
  private final ResponseBuffer buffer = new ResponseBuffer();
  private final CompletableFuture<Done> cancelled = new CompletableFuture<>();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private final Map<String, String> headers = new HashMap<>();
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<ClientRequest> stored = new CompletableFuture<>();
  private volatile long lastWriteNanos = startNanos;
  private volatile boolean sentEvents;
  private volatile boolean isAttached;
  private volatile boolean begun;
  private volatile boolean begunByKeepAlive;
  private volatile Optional<ExchangeResult> result = Optional.empty();
  private volatile Optional<RunId> agentRun = Optional.empty();
  private volatile Optional<AgentReplyStream> agentStream = Optional.empty();

  /**
   * Creates an exchange.
   *
   * @param response is completed when the HTTP response begins
   */
  ModelExchange(
      AdmittedRequest admitted,
      ResponseIdentity identity,
      CompletableFuture<ApiResponse> response,
      Delivery delivery,
      BooleanSupplier isRevoked) {
    this.isRevoked = isRevoked;
    this.admitted = admitted;
    this.identity = identity;
    this.response = response;
    this.delivery = delivery;
    if (delivery == Delivery.ONCE) {
      var _ = buffer.closed().thenRun(this::cancel);
    }
  }

  // The executor's side

  @Override
  public Optional<ClientRequest> attach() {
    ClientRequest request = Blocking.await(stored);
    isAttached = true;
    if (sentEvents) {
      // The client need not wait for a second response, which could not continue the first.
      fail(ModelProblems.streamBroken(REPEATED));
    }
    return sentEvents || ended.isDone() || cancelled.isDone()
        ? Optional.empty()
        : Optional.of(request);
  }

  @Override
  public void send(Map<String, String> providerHeaders, byte[] events) {
    sentEvents = true;
    if (!begun) {
      begin(providerHeaders);
    }
    buffer.write(continuing(ByteString.fromArrayUnsafe(events)));
    lastWriteNanos = System.nanoTime();
  }

  @Override
  public void finish(ExchangeResult it) {
    result = Optional.of(it);
  }

  @Override
  public CompletionStage<Done> cancelled() {
    return cancelled;
  }

  @Override
  public boolean endIfRevoked() {
    if (!isRevoked.getAsBoolean()) {
      return false;
    }
    fail(
        ProblemException.notAllowed(
            "The caller lost access while its model call waited, so the call was not sent."));
    cancel();
    return true;
  }

  // The side that follows the run

  /** Sets the request that the executor gets, once {@code committed} has completed. */
  void offer(ClientRequest request, CompletionStage<?> committed) {
    var _ =
        committed.whenComplete(
            (_, failure) -> {
              if (failure == null) {
                stored.complete(request);
              } else {
                stored.completeExceptionally(failure);
              }
            });
  }

  /** Completes when the exchange has ended and its response has left, or its client has. */
  CompletionStage<Done> closed() {
    return ended.thenCompose(_ -> begun ? buffer.closed() : ended);
  }

  synchronized void addHeader(String name, String value) {
    headers.put(name, value);
  }

  /** Sets the run whose tool calls a second request could repeat, if there is one. */
  void setAgentRun(Optional<RunId> run) {
    agentRun = run;
  }

  /** Streams the words of the agent that this run asks, until {@link #stopAgentStream}. */
  void streamFrom(AgentReplyStream stream, RunId run) {
    agentStream = Optional.of(stream);
    Thread.startVirtualThread(() -> stream.follow(run));
  }

  /** Stops the words of an agent, and returns their stream if the client has received any. */
  Optional<AgentReplyStream> stopAgentStream() {
    agentStream.ifPresent(AgentReplyStream::stop);
    return agentStream.filter(_ -> sentEvents);
  }

  String id() {
    return identity.id();
  }

  Optional<RunId> agentRun() {
    return agentRun;
  }

  /** Notes that the client's connection has closed. */
  void onClientGone() {
    buffer.close();
  }

  /** Returns whether the response has not begun, or has paused. */
  boolean isSilent() {
    return !begun || System.nanoTime() - lastWriteNanos > SILENCE.toNanos();
  }

  /** Fails if the client has left or has had its error, so that nothing can reach it. */
  void requireClient() {
    if (ended.isDone() || buffer.closed().toCompletableFuture().isDone()) {
      throw ProblemException.of(503, "client-disconnected", "The client closed its connection.")
          .withCode(ErrorCode.CLIENT_DISCONNECTED);
    }
  }

  /** Ends the exchange with an error because this node stops. */
  void abort() {
    String detail =
        "The gateway node stopped before the model finished (signalbox.stop-timeout)." + SEND_AGAIN;
    fail(ProblemException.notReady(detail, RETRY_AFTER));
  }

  /** Stops the executor's request to the provider, if one is still in progress. */
  void cancel() {
    cancelled.complete(Done.getInstance());
  }

  Optional<ExchangeResult> result() {
    return result;
  }

  /** Returns whether no executor has taken the request, and the response can have any status. */
  boolean isUntouched() {
    return !isAttached && !begun;
  }

  /** Returns whether a failure would reach the client as a status or as an event. */
  boolean canReportFailure() {
    return !begun || admitted.request().stream();
  }

  boolean hasSentEvents() {
    return sentEvents;
  }

  /**
   * Keeps a silent connection open. Call it every few seconds.
   *
   * @param beginNow whether to begin the response even though its status could still wait
   */
  synchronized void keepAlive(boolean beginNow) {
    long now = System.nanoTime();
    boolean isDue =
        begun
            ? now - lastWriteNanos > KEEP_ALIVE_INTERVAL.toNanos()
            : beginNow || now - startNanos > MAX_WAIT_FOR_STATUS.toNanos();
    if (!isDue || ended.isDone() || admitted.mayGetMedia()) {
      return;
    }
    ClientRequest request = admitted.request();
    String bytes =
        !request.stream()
            ? "\n"
            : !request.api().isConversation()
                ? ServerSentEvents.COMMENT
                : begun
                    ? ClientCodecs.of(request.api()).keepAlive(false)
                    : ClientCodecs.of(request.api()).openStream(identity);
    begunByKeepAlive |= !begun;
    buffer.writeIfEmpty(ByteString.fromString(bytes));
    begin(Map.of());
    lastWriteNanos = now;
  }

  /** Names the approval in a comment of a stream that has begun. */
  void announceApproval(String id) {
    // Google's clients fail on a comment.
    if (admitted.request().api() != ModelApi.GEMINI && !ended.isDone()) {
      buffer.write(ByteString.fromString(": waiting for approval " + id + "\n\n"));
    }
  }

  /** Adapts events to a stream that the gateway had to begin before the provider did. */
  private ByteString continuing(ByteString events) {
    ClientRequest request = admitted.request();
    return begunByKeepAlive && request.stream() && request.api().isConversation()
        ? ByteString.fromString(
            ClientCodecs.of(request.api()).continueStream(identity, events.utf8String()))
        : events;
  }

  /**
   * Ends the exchange with the rest of a successful response.
   *
   * @param isExclusive whether it has calls that only one client may get
   */
  synchronized void complete(
      Map<String, String> providerHeaders, ByteString remainder, boolean isExclusive) {
    if (ended.isDone()) {
      return;
    }
    ByteString rest = admitted.frame(remainder);
    if (begun) {
      buffer.complete(continuing(rest));
    } else {
      response.complete(wholeResponse(withOwnHeaders(providerHeaders), rest, isExclusive));
    }
    ended.complete(Done.getInstance());
  }

  private ApiResponse wholeResponse(Map<String, String> all, ByteString body, boolean isExclusive) {
    if (admitted.request().stream()) {
      return StreamingResponses.sse(body).withHeaders(all);
    }
    Optional<MediaDocument> media =
        admitted.mayGetMedia()
            ? MediaDocument.find(RawJson.scan(body.toArrayUnsafe()))
            : Optional.empty();
    if (media.isPresent()) {
      return new ApiResponse.RawResponse(
              HttpResponse.create()
                  .withEntity(ContentTypes.parse(media.get().mediaType()), media.get().bytes()))
          .withHeaders(all);
    }
    // Only a JSON response is kept for the replay of an idempotent request.
    return delivery == Delivery.IDEMPOTENT
            && !isExclusive
            && admitted.keepContent()
            && admitted.request().api().isConversation()
            && admitted.form() == AdmittedRequest.Form.RESPONSE
        ? new ApiResponse.JsonResponse(200, RawJson.scan(body.toArrayUnsafe()).tree())
            .withHeaders(all)
        : new ApiResponse.RawResponse(
                HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, body))
            .withHeaders(all);
  }

  /**
   * Ends the exchange with a failure, and cancels a call to which its client cannot return. A whole
   * response that has begun under status 200 is aborted after the error, because a client would
   * otherwise take the error for a reply. SDKs resend an aborted request, so the response of an
   * agent instead ends with a body that is not JSON.
   */
  synchronized void fail(ProblemException cause) {
    if (ended.isDone()) {
      return;
    }
    if (delivery == Delivery.ONCE) {
      cancel();
    }
    ClientRequest request = admitted.request();
    Optional<RunId> run = agentRun;
    ProblemException problem =
        run.map(it -> AgentFailures.withoutRetry(cause, request.api(), it)).orElse(cause);
    if (begun) {
      ObjectNode error = ModelErrors.convert(request.api(), problem.toResponse("")).body();
      if (request.stream()) {
        String events =
            request.api().isConversation()
                ? ClientCodecs.of(request.api()).errorEvents(error)
                : ServerSentEvents.data(error);
        buffer.complete(continuing(ByteString.fromString(events)));
      } else if (run.isPresent()) {
        buffer.complete(ByteString.fromString("Error: " + error));
      } else {
        buffer.abort(ByteString.fromString(error.toString()));
      }
    } else {
      ProblemException withHeaders = problem;
      for (var it :
          withOwnHeaders(result.map(ExchangeResult::headers).orElse(Map.of())).entrySet()) {
        withHeaders = withHeaders.withHeader(it.getKey(), it.getValue());
      }
      response.completeExceptionally(withHeaders);
    }
    ended.complete(Done.getInstance());
  }

  private synchronized void begin(Map<String, String> providerHeaders) {
    if (begun) {
      return;
    }
    if (ended.isDone()) {
      buffer.close();
      return;
    }
    begun = true;
    response.complete(
        (admitted.request().stream()
                ? StreamingResponses.sse(buffer.source())
                : StreamingResponses.chunked(ContentTypes.APPLICATION_JSON, buffer.source()))
            .withHeaders(withOwnHeaders(providerHeaders)));
  }

  private Map<String, String> withOwnHeaders(Map<String, String> providerHeaders) {
    Map<String, String> all = new HashMap<>(providerHeaders);
    all.putAll(headers);
    admitted.dropped().forEach(it -> all.merge("Signalbox-Dropped", it, (a, b) -> a + ", " + b));
    return all;
  }
}
