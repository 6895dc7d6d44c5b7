package io.signalbox.boot.thread;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.PostgresCallLog;
import io.signalbox.runtime.modelcall.store.PostgresThreadStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;

/** One tenant's threads in a database with encryption at rest. */
final class ThreadFixture {
  static final String CALLER = "key:app";
  static final Owner OWNER = Owner.of(CALLER);
  private static final AtomicInteger COUNT = new AtomicInteger();

  final String tenant = "tenant-" + COUNT.incrementAndGet();
  final Database database;
  final ContentKeyStore keys;
  final PostgresThreadStore store;
  final CallLog log;

  /** A stored request and its run. */
  record StoredCall(RunId run, StoredRequest reference) {}

  ThreadFixture(Database database, Path folder) throws IOException {
    Path file = folder.resolve("content.key");
    ContentKeyStore.createKeyFile(file);
    this.database = database;
    this.keys =
        ContentKeyStore.of(
            ConfigFactory.parseMap(Map.of(EntityKeyExchange.KEY_FILE, file.toString())));
    this.store = anotherNode();
    this.log =
        new PostgresCallLog(
            database,
            keys,
            (_, it) ->
                Optional.of(10 * it.uncachedInput() + it.cachedInput() + 12 * it.cacheWrite()));
  }

  CallLog.Visibility all() {
    return new CallLog.Visibility(tenant, Optional.empty());
  }

  PostgresThreadStore anotherNode() {
    return new PostgresThreadStore(database, keys, Runnable::run);
  }

  static ClientRequest request(ModelApi api, String body) {
    return new ClientRequest(
        api, "m", false, RawJson.scan(body.getBytes(StandardCharsets.UTF_8)), Map.of());
  }

  /** Returns a chat request in which the user and the assistant take turns. */
  static ClientRequest chat(List<String> texts) {
    ObjectNode body = Json.object().put("model", "m");
    ArrayNode messages = body.putArray("messages");
    for (String text : texts) {
      String role = messages.size() % 2 == 0 ? "user" : "assistant";
      messages.addObject().put("role", role).put("content", text);
    }
    return request(ModelApi.CHAT, body.toString());
  }

  static ClientRequest chat(String... texts) {
    return chat(List.of(texts));
  }

  StoredCall store(ClientRequest request) {
    return store(store, Optional.empty(), request, true);
  }

  StoredCall store(ThreadStore node, Optional<String> name, ClientRequest request, boolean keep) {
    RunId run = new RunId(tenant, UUID.randomUUID().toString());
    ThreadStore.Receipt receipt =
        node.store(new ThreadStore.Submission(run, OWNER, name, request, keep));
    receipt.durable().toCompletableFuture().join();
    return new StoredCall(run, receipt.reference());
  }

  Optional<String> load(StoredCall call) {
    return store.loadRequest(tenant, OWNER, call.reference()).map(ThreadFixture::text);
  }

  static String text(ClientRequest request) {
    return new String(request.body().bytes(), StandardCharsets.UTF_8);
  }

  ModelCallRecord attempt(StoredCall call, String model, TokenUsage usage, Instant at) {
    return new ModelCallRecord(
        call.run().id(),
        new ModelCallRecord.Origin(
            tenant,
            Optional.of(call.run().id()),
            OWNER,
            MessageOrigin.SYSTEM_NAMESPACE,
            Optional.empty(),
            "m",
            Map.of("team", "search")),
        Optional.of(call.reference()),
        ModelApi.CHAT,
        model,
        new ModelCallRecord.Result(
            200, Optional.empty(), at, Duration.ofMillis(20), Optional.empty(), true),
        usage,
        Optional.of(usage.input()));
  }

  /** Records a call whose response has the id of the call and the client id {@code resp_ID}. */
  void answer(ModelCallRecord attempt) {
    byte[] body = "{\"text\":\"done\"}".getBytes(StandardCharsets.UTF_8);
    ThreadStore.Response response =
        new ThreadStore.Response(
            attempt.id(), Optional.of(body), List.of("resp_" + attempt.id()), false);
    store.record(List.of(attempt), Optional.of(response)).toCompletableFuture().join();
  }

  ModelCallRecord answer(StoredCall call) {
    Instant now = Instant.now().truncatedTo(ChronoUnit.MICROS);
    ModelCallRecord attempt = attempt(call, "openai/m", TokenUsage.of(100, 10), now);
    answer(attempt);
    return attempt;
  }

  long number(String query, Object... parameters) {
    return database
        .callOrRefuse(it -> Sql.query(it, query, row -> row.getLong(1), parameters))
        .getFirst();
  }

  /** Returns the number of blocks of all threads in the database. */
  long blocks() {
    return number("select sum(1 + length(digests) / 16) from model_segment");
  }
}
