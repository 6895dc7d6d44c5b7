package io.signalbox.runtime.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Stored;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaEvent;
import io.signalbox.protocol.quota.QuotaEventBatch;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.thread.LostCallPricer;
import io.signalbox.protocol.thread.ModelCallIds;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.LostCallLog;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the model calls that were in flight on a node that stopped. An executor logs a call when it
 * ends, so these are reconstructed from the journal. Nothing is read or written unless a run or a
 * session has recorded that the end of a call is unknown.
 */
final class LostModelCallProjection {
  private static final Logger LOG = LoggerFactory.getLogger(LostModelCallProjection.class);
  private static final int FETCH_SIZE = 8;

  /** The text search only spares parsing the rows that cannot have the wanted event. */
  private static final String EARLIER_ROWS =
      """
      select event_payload from event_journal
      where persistence_id = ? and sequence_number < ?
        and exists (select from unnest(cast(? as text[])) word
          where position(convert_to(word, 'UTF8') in event_payload) > 0)
      order by sequence_number desc
      """;

  private final List<Loss> losses = new ArrayList<>();

  /**
   * The row that records the loss of the call, or of the session's message, with this key.
   *
   * @param call the number of a session's model call within its message
   * @param isCancelled whether the run gave the call up, so that its executor may still log it
   */
  private record Loss(
      StoredJournalRow row, String key, int call, Instant at, boolean isCancelled) {}

  /**
   * A lost attempt.
   *
   * @param billPrefix the beginning of the keys of its reservations
   * @param tokens what it has consumed according to the journal; empty for a cancelled call
   */
  private record LostCall(
      ModelCallRecord call,
      String executionKey,
      String billPrefix,
      Instant noticedAt,
      Optional<LostCallTokens> tokens) {}

  private record Start(Owner owner, String namespace) {}

  private record Dispatch(RunEventBatch batch, RunEvent.CallDispatched event) {}

  void add(StoredJournalRow row, RunEventBatch batch) {
    for (RunEvent event : batch.facts()) {
      if (event instanceof RunEvent.CallUnknown it && mayBeLostModelCall(it, batch)) {
        boolean isCancelled =
            it.errorCode() != ErrorCode.NODE_LOST && dispatch(batch, it.key()).isEmpty();
        losses.add(new Loss(row, it.key(), 0, batch.at(), isCancelled));
      }
    }
  }

  /** Without a repetition, only the earlier rows tell the kind of the call. */
  private static boolean mayBeLostModelCall(RunEvent.CallUnknown unknown, RunEventBatch batch) {
    return batch.copiedFrom().isEmpty()
        && dispatch(batch, unknown.key()).stream()
            .allMatch(it -> it.event().kind() == CallKind.MODEL);
  }

  void add(StoredJournalRow row, SessionEventBatch batch) {
    for (SessionEvent event : batch.facts()) {
      if (event instanceof SessionEvent.ModelAsked it && it.again()) {
        losses.add(new Loss(row, it.key(), it.call(), batch.at(), false));
      }
    }
  }

  void store(Connection connection, ContentKeyStore keys, LostCallPricer pricer)
      throws SQLException {
    List<LostCall> calls = new ArrayList<>();
    for (Loss loss : losses) {
      String id = loss.row().persistenceId();
      var cipher = keys.lookUp(connection, List.of(id)).ciphers().get(id);
      var history = new History(connection, loss, Optional.ofNullable(cipher));
      boolean isRun = loss.row().manifest().equals(ViewSlice.RUN);
      Optional<LostCall> lost =
          UnreadableRows.read(
                  "event_journal",
                  id,
                  () -> isRun ? runCall(history, loss) : agentCall(history, loss))
              .flatMap(Function.identity());
      lost.ifPresent(calls::add);
    }
    // Each tenant's estimates are read once, back to the start of its earliest call.
    calls.sort(Comparator.comparing(it -> it.call().result().startedAt()));
    Map<String, ReservedEstimates> estimates = new HashMap<>();
    for (LostCall lost : calls) {
      ModelCallRecord call = lost.call();
      String tenant = call.origin().tenant();
      ReservedEstimates reserved = estimates.get(tenant);
      if (reserved == null) {
        reserved = ReservedEstimates.read(connection, tenant, call.result().startedAt());
        estimates.put(tenant, reserved);
      }
      Optional<Long> cost = reserved.findCost(lost.billPrefix());
      if (cost.isEmpty()) {
        cost = estimateCost(connection, keys, pricer, lost);
      }
      ModelCallRecord priced = cost.map(call::withEstimate).orElse(call);
      LostCallLog.add(connection, priced, lost.noticedAt(), lost.executionKey());
    }
  }

  /** Prices a call that no budget covers. A failure leaves it unpriced, so that the views go on. */
  private static Optional<Long> estimateCost(
      Connection connection, ContentKeyStore keys, LostCallPricer pricer, LostCall lost)
      throws SQLException {
    ModelCallRecord call = lost.call();
    boolean countsTokens = call.api().isConversation() || call.api() == ModelApi.EMBEDDINGS;
    if (lost.tokens().isEmpty() || !countsTokens) {
      return Optional.empty();
    }
    try {
      Optional<JsonNode> stored =
          call.request().isEmpty()
              ? Optional.empty()
              : LostCallLog.loadRequest(connection, keys, call.request().get());
      LostCallTokens tokens = stored.map(LostCallTokens::of).orElse(lost.tokens().get());
      return pricer.findCostMicros(call, tokens.input(), tokens.output()).filter(it -> it > 0);
    } catch (RuntimeException e) {
      LOG.warn("The cost of the lost model call {} cannot be estimated.", call.id(), e);
      return Optional.empty();
    }
  }

  private static Optional<LostCall> runCall(History history, Loss loss) throws SQLException {
    Optional<Dispatch> sent =
        history
            .findLast(RunEventBatch.class, it -> dispatch(it, loss.key()), loss.key())
            .filter(it -> it.event().kind() == CallKind.MODEL && it.batch().copiedFrom().isEmpty());
    Optional<ModelCallReference> reference =
        sent.flatMap(it -> ModelCallReference.find(it.event().arguments().path("request")));
    if (sent.isEmpty() || reference.filter(ModelCallReference::countsTokens).isPresent()) {
      return Optional.empty();
    }
    Start start =
        history
            .findLast(
                RunEventBatch.class, LostModelCallProjection::start, "runStarted", "runForked")
            .orElseThrow();
    RunId run = RunId.parse(loss.row().entityId());
    String key = ModelCallIds.executionKey(loss.key(), sent.get().event().attempt());
    var tags = reference.map(ModelCallReference::tags).orElse(Map.of());
    var runId = Optional.of(run.id());
    String namespace = start.namespace();
    String model = sent.get().event().target();
    var origin =
        new ModelCallRecord.Origin(
            run.tenant(), runId, start.owner(), namespace, Optional.empty(), model, tags);
    JsonNode request = sent.get().event().arguments().path("request");
    var tokens = LostCallTokens.of(reference.isEmpty() ? request : MissingNode.getInstance());
    Instant sentAt = sent.get().batch().at();
    return Optional.of(toRecord(loss, key, key + "/", origin, reference, sentAt, tokens));
  }

  private static Optional<Dispatch> dispatch(RunEventBatch batch, String key) {
    var dispatches =
        events(batch.facts(), RunEvent.CallDispatched.class).filter(it -> it.key().equals(key));
    return dispatches.findFirst().map(it -> new Dispatch(batch, it));
  }

  private static Optional<Start> start(RunEventBatch batch) {
    Optional<RunEvent.RunForked> fork = events(batch.facts(), RunEvent.RunForked.class).findFirst();
    if (fork.isPresent()) {
      Owner owner =
          fork.get().caller().map(Caller::owner).orElseGet(() -> Owner.of(fork.get().by()));
      return Optional.of(new Start(owner, fork.get().workflow().namespace()));
    }
    return events(batch.facts(), RunEvent.RunStarted.class)
        .map(it -> new Start(it.owner(), it.workflow().namespace()))
        .findFirst();
  }

  private static Optional<LostCall> agentCall(History history, Loss loss) throws SQLException {
    Optional<Instant> askedAt =
        history.findLast(
            SessionEventBatch.class,
            batch -> event(batch, SessionEvent.ModelAsked.class, loss.key()).map(_ -> batch.at()),
            loss.key());
    Instant startedAt = askedAt.orElse(loss.at());
    String billPrefix = loss.key() + "/" + loss.call() + "/";
    // The prompt is not journalled, but it continues that of the session's last answered call.
    long earlierTokens =
        history
            .findLast(SessionEventBatch.class, LostModelCallProjection::usedTokens, "modelReplied")
            .orElse(0L);
    return history
        .findLast(
            SessionEventBatch.class,
            batch -> event(batch, SessionEvent.MessageReceived.class, loss.key()),
            loss.key())
        .filter(it -> !it.agent().model().startsWith("a2a/")) // A remote agent is not a model.
        .map(
            it -> {
              var prompt = Json.tree(List.of(it.agent().instructions(), it.tools(), it.message()));
              var tokens = LostCallTokens.of(prompt).withInputOfAtLeast(earlierTokens);
              return toRecord(
                  loss,
                  loss.key(),
                  billPrefix,
                  it.callOrigin(),
                  Optional.empty(),
                  startedAt,
                  tokens);
            });
  }

  private static Optional<Long> usedTokens(SessionEventBatch batch) {
    return events(batch.facts(), SessionEvent.ModelReplied.class)
        .map(it -> it.answer().usage().inputTokens() + it.answer().usage().outputTokens())
        .filter(it -> it > 0)
        .findFirst();
  }

  private static <T extends SessionEvent> Optional<T> event(
      SessionEventBatch batch, Class<T> type, String key) {
    return events(batch.facts(), type).filter(it -> it.key().equals(key)).findFirst();
  }

  private static <T> Stream<T> events(List<?> events, Class<T> type) {
    return events.stream().filter(type::isInstance).map(type::cast);
  }

  /** The id depends only on the attempt, so that no attempt is counted twice. */
  private static LostCall toRecord(
      Loss loss,
      String executionKey,
      String billPrefix,
      ModelCallRecord.Origin origin,
      Optional<ModelCallReference> reference,
      Instant startedAt,
      LostCallTokens tokens) {
    String attempt = loss.row().persistenceId() + "\n" + loss.key() + "\n" + startedAt;
    String id = UUID.nameUUIDFromBytes(attempt.getBytes(StandardCharsets.UTF_8)).toString();
    long latencyMs = Math.max(1, Duration.between(startedAt, loss.at()).toMillis());
    var code = ErrorCode.NODE_LOST.asField();
    Duration latency = loss.isCancelled() ? Duration.ofMillis(latencyMs) : Duration.ZERO;
    String callId = loss.isCancelled() ? ModelCallIds.mark(id, executionKey) : id;
    var request = reference.map(ModelCallReference::stored);
    var api = reference.map(ModelCallReference::api).orElse(ModelApi.CHAT);
    String model = origin.requestedModel();
    var result =
        new ModelCallRecord.Result(
            ModelCallRecord.LOST_STATUS, code, startedAt, latency, Optional.empty(), false);
    var call =
        new ModelCallRecord(
            callId, origin, request, api, model, result, TokenUsage.NONE, Optional.empty());
    // A cancelled call may never have been sent.
    var consumed = Optional.of(tokens).filter(_ -> !loss.isCancelled());
    return new LostCall(call, executionKey, billPrefix, loss.at(), consumed);
  }

  /** The rows of an entity that precede a loss. */
  private record History(Connection connection, Loss loss, Optional<ContentCipher> cipher) {
    /** Returns the first result among the rows that have one of the JSON strings, newest first. */
    <B extends Stored, T> Optional<T> findLast(
        Class<B> type, Function<B, Optional<T>> find, String... strings) throws SQLException {
      try (ResultSet row =
          Sql.open(
              connection,
              FETCH_SIZE,
              EARLIER_ROWS,
              loss.row().persistenceId(),
              loss.row().sequenceNumber(),
              Stream.of(strings).map(ViewRows::toJson).toList())) {
        Optional<T> found = Optional.empty();
        while (found.isEmpty() && row.next()) {
          found = find.apply(JournalRow.read(row.getBytes("event_payload"), type, cipher).batch());
        }
        return found;
      }
    }
  }

  /** The costs that a tenant's budgets count for recent model calls if they are lost. */
  private record ReservedEstimates(NavigableMap<String, Long> microsByKey) {
    /** A reservation can precede the row that starts its call. */
    private static final Duration LEAD = Duration.ofSeconds(10);

    private static final String NEWEST_ROWS =
        "select event_payload from event_journal where persistence_id = ? order by sequence_number desc limit 100000";

    static ReservedEstimates read(Connection connection, String tenant, Instant since)
        throws SQLException {
      NavigableMap<String, Long> micros = new TreeMap<>();
      String id = QuotaCommand.KEY.name() + "|" + tenant;
      try (ResultSet row = Sql.open(connection, 100, NEWEST_ROWS, id)) {
        while (row.next()) {
          byte[] payload = row.getBytes("event_payload");
          Optional<QuotaEventBatch> batch =
              UnreadableRows.read(
                      "event_journal",
                      id,
                      () ->
                          JournalRow.read(payload, QuotaEventBatch.class, Optional.empty()).batch())
                  .filter(it -> !it.at().isBefore(since.minus(LEAD)));
          if (batch.isEmpty()) {
            break;
          }
          for (var it : events(batch.get().facts(), QuotaEvent.Reserved.class).toList()) {
            it.ifLost().ifPresent(lost -> micros.put(it.key(), lost.amounts().costMicros()));
          }
        }
      }
      return new ReservedEstimates(micros);
    }

    /** Returns the cost of the last model that a call has tried, if that has a price. */
    Optional<Long> findCost(String keyPrefix) {
      return Optional.ofNullable(microsByKey.lowerEntry(keyPrefix + Character.MAX_VALUE))
          .filter(it -> it.getKey().startsWith(keyPrefix) && it.getValue() > 0)
          .map(Map.Entry::getValue);
    }
  }
}
