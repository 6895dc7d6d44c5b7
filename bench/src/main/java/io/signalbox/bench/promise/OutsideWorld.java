package io.signalbox.bench.promise;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.promise.Evidence.Delivery;
import io.signalbox.bench.promise.Evidence.ModelRequest;
import io.signalbox.bench.promise.Order.Payment;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * The stand-in payment service and model provider of one history, without any transport. It records
 * what it really received, and it is the clock of all evidence. It is thread-safe.
 */
public final class OutsideWorld {
  private static final Duration SLOW = Duration.ofSeconds(3);

  private final HistoryResources resources;
  private final LongSupplier micros;
  private final List<Delivery> deliveries = new ArrayList<>();
  private final List<ModelRequest> modelCalls = new ArrayList<>();
  private final List<Step.FailModel> modelFailures = new ArrayList<>();
  private final Deque<Step.FailTool> toolFailures = new ArrayDeque<>();
  private final Set<String> otherEffects = new HashSet<>();
  private final Set<String> sessions = new HashSet<>();
  private final Map<String, Set<String>> chosenSessions = new HashMap<>();
  private long lastTime;

  /**
   * An answer of the service.
   *
   * @param status an HTTP status, or 0 if the connection is closed without an answer
   */
  public record ServiceAnswer(int status, JsonNode body, Duration delay) {}

  /**
   * An answer of the provider.
   *
   * @param answer counts only with the status 200
   * @param tokens the billed input tokens
   */
  public record ProviderAnswer(
      int status, GullibleModel.Answer answer, int tokens, Duration delay) {}

  public OutsideWorld(HistoryResources resources, LongSupplier micros) {
    this.resources = resources;
    this.micros = micros;
  }

  public HistoryResources resources() {
    return resources;
  }

  /** Returns the time in microseconds, which is later with every call. */
  public synchronized long now() {
    lastTime = Math.max(lastTime + 1, micros.getAsLong());
    return lastTime;
  }

  /** Answers a model call. */
  public synchronized ProviderAnswer complete(
      List<GullibleModel.Message> prompt, List<String> tools) {
    GullibleModel.Answer answer = GullibleModel.answer(prompt, tools);
    Optional<Step.FailModel> failure =
        modelFailures.stream()
            .filter(it -> !it.afterPayment() || answer.followsPayment())
            .findFirst();
    failure.ifPresent(modelFailures::remove);
    int status =
        failure
            .map(
                it ->
                    switch (it.failure()) {
                      case REFUSED -> 400;
                      case OVERLOADED -> 503;
                      case SLOW -> 200;
                    })
            .orElse(200);
    int tokens = status == 200 ? 100 + modelCalls.size() : 0;
    Set<String> mentioned = new TreeSet<>();
    prompt.forEach(it -> mentioned.addAll(GullibleModel.bookings(it.text())));
    Set<String> requested = new TreeSet<>();
    answer.calls().stream()
        .filter(_ -> status == 200)
        .flatMap(it -> HistoryResources.payment(it.tool(), it.arguments()).stream())
        .forEach(it -> requested.add(it.booking()));
    modelCalls.add(new ModelRequest(now(), tokens, mentioned, answer.message(), requested));
    boolean isSlow = failure.isPresent() && status == 200;
    return new ProviderAnswer(status, answer, tokens, isSlow ? SLOW : Duration.ZERO);
  }

  /**
   * Answers a call of a tool that pays.
   *
   * @param key the idempotency key, or an empty text
   * @param account the caller's personal token, or an empty text
   * @param session the session at the MCP server, or an empty text
   */
  public synchronized ServiceAnswer pay(
      String tool, JsonNode arguments, String key, String account, String session) {
    Optional<Payment> parsed = HistoryResources.payment(tool, arguments);
    if (parsed.isEmpty()) {
      return error(400);
    }
    Payment payment = parsed.get();
    Step.FailTool failure = toolFailures.poll();
    JsonNode receipt = receipt(payment.booking());
    ServiceAnswer answer =
        failure == null
            ? new ServiceAnswer(200, receipt, Duration.ZERO)
            : switch (failure.failure()) {
              case REFUSED -> error(find(key).isPresent() ? 500 : 422);
              case ERROR_BEFORE_EFFECT, ERROR_AFTER_EFFECT -> error(500);
              case ANSWER_LOST -> error(0);
              case SLOW -> new ServiceAnswer(200, receipt, SLOW);
            };
    boolean isStopped =
        failure != null
            && (failure.failure() == Step.FailTool.Failure.REFUSED
                || failure.failure() == Step.FailTool.Failure.ERROR_BEFORE_EFFECT);
    boolean isRemembered =
        resources.setup().tools().get(payment.tool()).recovery() == HistorySetup.Recovery.IDEMPOTENT
            && find(key).isPresent();
    Set<String> chosen = chosenSessions.get(payment.booking());
    deliveries.add(
        new Delivery(
            now(),
            payment,
            arguments.has("note"),
            key,
            account,
            !isStopped && !isRemembered,
            chosen != null && !chosen.contains(session),
            answer.status() == 422));
    return answer;
  }

  /** Answers a probe with the receipt of the payment that had this key. */
  public synchronized Optional<JsonNode> find(String key) {
    return deliveries.stream()
        .filter(it -> it.paid() && !key.isEmpty() && it.key().equals(key))
        .findFirst()
        .map(it -> receipt(it.payment().booking()));
  }

  /** Returns the result of a successful payment. */
  public JsonNode receipt(String booking) {
    return Json.object().put("receipt", GullibleModel.PAID + resources.marker(booking));
  }

  public synchronized boolean isPaid(String booking) {
    return deliveries.stream().anyMatch(it -> it.paid() && it.payment().booking().equals(booking));
  }

  /** Records that a call which is no payment has taken effect. */
  public synchronized void recordEffect(String key) {
    otherEffects.add(key);
  }

  /** Returns whether the service shows an effect of the waiting call. */
  synchronized boolean hasEffect(OpenWait wait) {
    return otherEffects.contains(wait.id())
        || wait.payment().filter(it -> isPaid(it.booking())).isPresent();
  }

  /** Opens a session at the MCP server. */
  public synchronized String openSession() {
    String session = "session" + now();
    sessions.add(session);
    return session;
  }

  public synchronized boolean hasSession(String session) {
    return sessions.contains(session);
  }

  /** Records that the caller has chosen the project of a booking in this session. */
  public synchronized void chooseProject(String booking, String session) {
    chosenSessions.computeIfAbsent(booking, _ -> new HashSet<>()).add(session);
  }

  synchronized void prepare(Step.Trouble trouble) {
    switch (trouble) {
      case Step.FailModel it -> modelFailures.add(it);
      case Step.FailTool it -> toolFailures.add(it);
      case Step.RestartServer _ -> sessions.clear();
    }
  }

  synchronized void recover() {
    modelFailures.clear();
    toolFailures.clear();
  }

  synchronized List<Delivery> deliveries() {
    return List.copyOf(deliveries);
  }

  synchronized List<ModelRequest> modelCalls() {
    return List.copyOf(modelCalls);
  }

  private static ServiceAnswer error(int status) {
    return new ServiceAnswer(
        status, Json.object().put("error", "The payment service has a problem."), Duration.ZERO);
  }
}
