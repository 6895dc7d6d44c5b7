package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.runtime.storage.SqlConditions;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The statement that adds calls to the log and to the usage totals. Only rows that are new to the
 * log are counted. It rejects a call whose response was encoded for an outdated thread, and drops
 * the body of a response whose request has been removed.
 */
final class CallInsert {
  private static final int SHARD = ThreadLocalRandom.current().nextInt(64);
  private static final String COPIED =
      """
      started_at, cost_micros, input_tokens, cached_tokens, cache_write_tokens, long_write_tokens,
      output_tokens, reasoning_tokens, latency_ms, first_token_ms, status, passthrough, thread,
      request, response_key, id, tenant, run, caller, namespace, agent, api, requested_model, model,
      error_code, tags, client_keys, response_held, team, end_user, log_chain, log_row, log_secret,
      run_started_at, run_ended_at, run_status, run_target, run_audited, estimated, price_options,
      quantities
      """;
  private static final ColumnArrays.Layout CALLS =
      ColumnArrays.Layout.of(
          """
          n integer, started_at timestamptz, cost_micros bigint, input_tokens integer,
          cached_tokens integer, cache_write_tokens integer, long_write_tokens integer,
          output_tokens integer, reasoning_tokens integer, latency_ms integer,
          first_token_ms integer, status smallint, passthrough boolean, thread uuid, request uuid,
          response_key uuid, id text, tenant text, run text, caller text, namespace text,
          agent text, api text, requested_model text, model text, error_code text, tags jsonb,
          client_keys uuid[],
          response_held boolean, team text, end_user text, generation bigint, response bytea,
          log_chain bigint, log_row integer, log_secret uuid, run_started_at timestamptz,
          run_ended_at timestamptz, run_status text, run_target text, run_audited boolean,
          estimated boolean, price_options text, quantities jsonb
          """);

  static final String SQL = sql(SHARD);

  private final ColumnArrays calls = new ColumnArrays(CALLS);

  /** Returns the statement that counts the calls in this shard of the totals. */
  static String sql(int shard) {
    String totals = UsageTotals.addToShard("logged", shard);
    return """
      with accepted as materialized (
          select * from (%1$s) c
          where c.generation is null or (select true from model_thread t
            where t.id = c.thread and t.generation = c.generation for share skip locked)),
        logged as (insert into model_call (%2$s, response)
          select %2$s, case when response is not null and (select true from model_request r
            where r.thread = c.thread and r.digest = c.request limit 1) then response end
          from accepted c on conflict do nothing
          returning %3$s, run, requested_model, latency_ms, run_audited),
        sampled as (insert into call_sample
            (tenant, run, namespace, owner, team, subject, target, model, at, millis, cost_micros, failed, audited)
          select tenant, run, namespace, caller, coalesce(%5$s, ''), call_subject(agent, namespace, null, caller, %5$s),
            left('model:' || requested_model, 200), model, started_at + latency_ms * interval '1 millisecond',
            latency_ms, cost_micros, status <> 200, run_audited is true
          from logged where status <> 499),
        counted as (%4$s)
      select n from accepted
      """
        .formatted(CALLS.query(), COPIED, UsageTotals.CALL_COLUMNS, totals, CallOwnerColumns.TEAM);
  }

  static UUID responseKey(String tenant, String thread, String responseId) {
    return ThreadDigests.of(tenant, thread, responseId);
  }

  /**
   * Selects the call with this response. Most logged calls save the key, because their response has
   * their own id.
   */
  static SqlConditions withResponse(String tenant, String thread, String responseId) {
    String condition =
        "(response_key = ? or (id = ? and replace(cast(thread as text), '-', '') = ?))";
    return new SqlConditions(tenant)
        .and(condition, responseKey(tenant, thread, responseId), responseId, thread);
  }

  static UUID clientKey(String tenant, Owner owner, String clientId) {
    return ThreadDigests.of(tenant, ThreadIdentity.scopeOf(owner), clientId);
  }

  void add(int number, ThreadWrite.CallRows rows, Optional<LoggedCallRows.Position> position) {
    for (int i = 0; i < rows.attempts().size(); i++) {
      boolean isLast = i == rows.attempts().size() - 1;
      add(
          number,
          rows.attempts().get(i),
          rows.response().filter(_ -> isLast),
          rows.body().map(it -> it.thread().generation()),
          rows.body().filter(_ -> isLast).map(ThreadWrite.EncodedBody::content),
          position.map(LoggedCallRows.Position::chain),
          position.filter(_ -> isLast));
    }
  }

  private void add(
      int number,
      ModelCallRecord call,
      Optional<ThreadStore.Response> response,
      Optional<Long> generation,
      Optional<byte[]> body,
      Optional<Long> chain,
      Optional<LoggedCallRows.Position> position) {
    ModelCallRecord.Origin origin = call.origin();
    TokenUsage usage = call.usage();
    Optional<UUID> thread = call.request().flatMap(it -> ThreadDigests.parse(it.thread()));
    ObjectNode tags = Json.object();
    origin
        .tags()
        .forEach(
            (name, value) -> tags.put(ColumnArrays.storable(name), ColumnArrays.storable(value)));
    Optional<LoggedCallRows.Listing> listing = position.map(LoggedCallRows.Position::listing);
    calls.add(
        number,
        call.result().startedAt(),
        call.costMicros(),
        usage.input(),
        usage.cachedInput(),
        usage.cacheWrite(),
        usage.cacheWriteLong(),
        usage.output(),
        usage.reasoning(),
        millis(call.result().latency()),
        call.result().firstToken().map(CallInsert::millis),
        Math.clamp(call.result().status(), 0, 999),
        call.result().passthrough(),
        thread,
        call.request().flatMap(it -> ThreadDigests.parse(it.digest())),
        response
            .filter(it -> chain.isEmpty() || it.isHeld() || !it.id().equals(call.id()))
            .flatMap(
                it -> call.request().map(to -> responseKey(origin.tenant(), to.thread(), it.id()))),
        call.id(),
        origin.tenant(),
        origin.run(),
        origin.owner().principal(),
        origin.namespace(),
        origin.agent(),
        call.api().id(),
        origin.requestedModel(),
        call.model(),
        call.result().errorCode(),
        tags.isEmpty() ? "{}" : tags,
        response
            .map(ThreadStore.Response::clientIds)
            .filter(ids -> !ids.isEmpty())
            .map(ids -> ids.stream().map(id -> clientKey(origin.tenant(), origin.owner(), id)))
            .map(ColumnArrays::literal),
        response.map(ThreadStore.Response::isHeld).filter(it -> it),
        CallOwnerColumns.storedTeam(origin.owner()),
        origin.owner().endUser(),
        generation.filter(_ -> thread.isPresent()),
        body,
        chain,
        position.map(LoggedCallRows.Position::row),
        position.map(LoggedCallRows.Position::secret),
        listing.map(LoggedCallRows.Listing::startedAt),
        listing.map(LoggedCallRows.Listing::endedAt),
        listing.map(it -> it.status().text()),
        listing
            .map(LoggedCallRows.Listing::target)
            .filter(it -> !it.equals(origin.requestedModel())),
        listing.map(LoggedCallRows.Listing::isAudited).filter(it -> it),
        Optional.of(true).filter(_ -> call.estimated()),
        Optional.of(usage.options())
            .filter(it -> !it.isEmpty())
            .map(it -> it.stream().map(PriceOption::id).collect(Collectors.joining(","))),
        Optional.of(usage.details()).filter(it -> !it.isEmpty()).map(Json::tree));
  }

  private static int millis(Duration duration) {
    return Math.clamp(duration.toMillis(), 0, Integer.MAX_VALUE);
  }

  boolean isEmpty() {
    return calls.isEmpty();
  }

  Stream<Object> parameters() {
    return calls.parameters();
  }
}
