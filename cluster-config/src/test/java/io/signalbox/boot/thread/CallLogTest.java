package io.signalbox.boot.thread;

import static io.signalbox.boot.thread.ThreadFixture.CALLER;
import static io.signalbox.boot.thread.ThreadFixture.chat;
import static io.signalbox.boot.thread.ThreadFixture.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.thread.ThreadFixture.StoredCall;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.protocol.thread.UsageQuery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallLogTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  @TempDir static Path folder;

  private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");
  private static final Optional<String> ANY = Optional.empty();

  private final ThreadFixture threads;
  private int seconds;

  CallLogTest() throws IOException {
    threads = new ThreadFixture(DATABASE.database(), folder);
  }

  private StoredCall call(ClientRequest request, boolean keep, String model, TokenUsage usage) {
    StoredCall call = threads.store(threads.store, Optional.of("work"), request, keep);
    threads.answer(threads.attempt(call, model, usage, NOON.plusSeconds(seconds++)));
    return call;
  }

  private StoredCall call(ClientRequest request) {
    return call(request, true, "openai/m", TokenUsage.of(100, 10));
  }

  /** Returns an Anthropic request whose last message has a cache marker. */
  private static ClientRequest marked(String tool, String system, String... texts) {
    ObjectNode body = chat(texts).body().tree().put("system", system);
    body.putArray("tools").addObject().put("name", tool);
    ((ObjectNode) body.get("messages").get(texts.length - 1))
        .putArray("content")
        .addObject()
        .put("type", "text")
        .put("text", texts[texts.length - 1])
        .putObject("cache_control")
        .put("type", "ephemeral");
    return request(ModelApi.ANTHROPIC, body.toString());
  }

  private static TokenUsage cached(long input, long read) {
    return new TokenUsage(input, read, input - read, 0, 10, 0);
  }

  private List<ObjectNode> transcript(int pageSize) {
    return readAll(
        pageSize,
        page -> threads.log.readThread(threads.all(), "work", CALLER, page).orElseThrow().calls());
  }

  private static List<ObjectNode> readAll(
      int pageSize, Function<CallLog.PageRequest, CallLog.Page> read) {
    List<ObjectNode> items = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    do {
      CallLog.Page page = read.apply(new CallLog.PageRequest(pageSize, cursor));
      items.addAll(page.items());
      cursor = page.nextCursor();
    } while (cursor.isPresent());
    return items;
  }

  @Test
  void aTranscriptShowsOnlyWhatEachCallAddedOnAnyPage() {
    call(marked("t", "s", "a"));
    call(chat("a side call"));
    call(marked("t", "s", "a", "b", "c"));
    call(marked("t", "other", "a", "b", "d"));
    List<ObjectNode> calls = transcript(50);
    assertThat(calls)
        .extracting(it -> it.get("sharedMessages") + "+" + it.get("messages").size())
        .containsExactly("0+1", "0+1", "1+2", "2+1");
    assertThat(calls)
        .extracting(it -> it.at("/system/0").asText())
        .containsExactly("s", "", "", "other");
    assertThat(calls).extracting(it -> it.has("tools")).containsExactly(true, false, false, false);
    assertThat(calls.get(2).at("/messages/0/content").asText()).isEqualTo("b");
    assertThat(calls.get(2).get("continues")).isEqualTo(calls.getFirst().get("id"));
    assertThat(calls.getLast().at("/response/text").asText()).isEqualTo("done");
    assertThat(transcript(1)).isEqualTo(calls);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCacheMissNamesTheFirstChangeAndItsCost(boolean keep) {
    call(marked("t", "s", "a"), keep, "p/m", cached(2000, 0));
    call(marked("t", "s", "a", "b", "c"), keep, "p/m", cached(3000, 2000));
    call(marked("x", "y", "a sub-agent"), keep, "p/m", cached(5000, 0));
    call(marked("t", "s2", "a", "b", "c"), keep, "p/m", cached(3000, 0));
    call(marked("t2", "s3", "a", "b", "c"), keep, "p/m", cached(3000, 0));
    call(marked("t2", "s3", "a", "b", "edited"), keep, "p/m", cached(3000, 2000));
    call(marked("t2", "s3", "a", "b", "edited", "d", "e"), keep, "p/m", cached(4000, 0));
    call(marked("t2", "s3", "a", "b", "edited", "d", "e"), keep, "p/n", TokenUsage.of(4000, 1));
    call(marked("t2", "s3", "a", "b", "edited", "d", "e"), keep, "p/n", TokenUsage.of(4000, 1));
    List<ObjectNode> calls = transcript(50);
    assertThat(calls)
        .extracting(it -> it.path("cacheMiss"))
        .extracting(
            it -> it.path("cause").asText() + it.path("message") + " " + it.path("costMicros"))
        .containsExactly(
            " ",
            " ",
            " ",
            "system 33000",
            "tools 33000",
            "message3 11000",
            "expired 33000",
            "model 36000",
            "uncached 36000");
    assertThat(calls).allMatch(it -> it.has("messages") == keep);
  }

  private List<String> usage(CallLog.Visibility visibility, int lastDay, String... by) {
    UsageQuery query =
        new UsageQuery(
            List.of(by), Map.of(), LocalDate.of(2026, 3, 1), LocalDate.of(2026, 3, lastDay));
    return readAll(1, page -> threads.log.usage(visibility, query, page)).stream()
        .map(it -> it.valueStream().map(JsonNode::asText).collect(Collectors.joining(" ")))
        .toList();
  }

  @Test
  void usageIsGroupedByAnyDimensionWithinThePeriod() {
    StoredCall first = call(chat("a"), true, "p/m", new TokenUsage(100, 40, 20, 0, 10, 5));
    seconds += 12 * 3600;
    call(chat("b"), true, "q/n", TokenUsage.of(7, 1));
    assertThat(usage(threads.all(), 2, "key", "model", "day"))
        .containsExactly(
            "key:app p/m 2026-03-01 1 100 40 10 100 20 5 0 0 0",
            "key:app q/n 2026-03-02 1 7 0 1 7 0 0 0 0 0");
    assertThat(usage(threads.all(), 1, "provider", "agent", "thread"))
        .containsExactly("p null " + first.reference().thread() + " 1 100 40 10 100 20 5 0 0 0");
    assertThat(usage(threads.all(), 2, "tag:team", "tag:o'ther", "namespace"))
        .containsExactly("search null signalbox 2 107 40 11 107 20 5 0 0 0");
    assertThatThrownBy(() -> usage(threads.all(), 2, "colour")).hasMessageContaining("colour");
  }

  @Test
  void failedAndUnpricedCallsAreReportedSeparately() {
    ModelCallRecord it =
        threads.attempt(threads.store(chat("a")), "p/m", TokenUsage.of(5, 1), NOON);
    ModelCallRecord.Result failure =
        new ModelCallRecord.Result(
            503, Optional.of("x"), NOON, Duration.ZERO, Optional.empty(), true);
    List<ModelCallRecord> attempts =
        List.of(
            new ModelCallRecord(
                "1",
                it.origin(),
                it.request(),
                it.api(),
                "p/m",
                failure,
                TokenUsage.NONE,
                Optional.empty()),
            new ModelCallRecord(
                "2",
                it.origin(),
                it.request(),
                it.api(),
                "p/m",
                it.result(),
                it.usage(),
                Optional.empty()));
    threads.store.record(attempts, Optional.empty()).toCompletableFuture().join();
    assertThat(usage(threads.all(), 1, "model")).containsExactly("p/m 1 5 0 1 0 0 0 1 1 0");
    assertThat(calls(threads.all(), ANY, ANY, Optional.of(503))).containsExactly("1");
    assertThat(callIds(ANY, true)).containsExactly("1");
    assertThat(callIds(Optional.of("2"), false)).containsExactly("2");
    assertThat(callIds(it.origin().run(), false)).containsExactlyInAnyOrder("1", "2");
    assertThat(callIds(it.request().map(sent -> sent.thread()), false)).hasSize(2);
    assertThat(callIds(Optional.of("3"), false)).isEmpty();
  }

  private List<String> calls(
      CallLog.Visibility visibility,
      Optional<String> model,
      Optional<String> thread,
      Optional<Integer> status) {
    Map<String, String> values = new HashMap<>(Map.of("key", CALLER));
    model.ifPresent(it -> values.put("model", it));
    thread.ifPresent(it -> values.put("thread", it));
    CallLog.CallFilter filter =
        new CallLog.CallFilter(
            values, ANY, status, Optional.of(NOON), Optional.empty(), ANY, false);
    return readAll(1, page -> threads.log.listCalls(visibility, filter, page)).stream()
        .map(it -> it.get("id").asText())
        .toList();
  }

  @Test
  void listsAreFilteredAndPagedNewestFirst() {
    StoredCall first = call(chat("a"));
    StoredCall second = call(chat("b"), true, "q/n", TokenUsage.NONE);
    StoredCall unnamed = threads.store(chat("c"));
    threads.answer(threads.attempt(unnamed, "q/n", TokenUsage.NONE, NOON.plusSeconds(9)));
    assertThat(calls(threads.all(), ANY, Optional.of("work"), Optional.empty()))
        .containsExactly(second.run().id(), first.run().id());
    assertThat(
            calls(
                threads.all(),
                Optional.of("q/n"),
                Optional.of(first.reference().thread()),
                Optional.empty()))
        .containsExactly(second.run().id());
    assertThat(
            readAll(
                1,
                page ->
                    threads.log.listThreads(threads.all(), CallLog.CallFilter.of(Map.of()), page)))
        .extracting(it -> it.path("name").asText() + it.get("calls"))
        .containsExactly("1", "work2");
    CallLog.PageRequest forged = new CallLog.PageRequest(1, Optional.of("x"));
    assertThatThrownBy(
            () -> threads.log.listThreads(threads.all(), CallLog.CallFilter.of(Map.of()), forged))
        .hasMessageContaining("cursor");
  }

  @Test
  void callsAreSortedAndCountedBeyondTheirPage() {
    List<Long> tokens = List.of(20L, 50L, 10L, 40L, 30L);
    for (int i = 0; i < tokens.size(); i++) {
      TokenUsage usage = TokenUsage.of(tokens.get(i), 1);
      threads.answer(
          threads.attempt(
              threads.store(chat("c" + i)),
              i == 3 ? "q/other" : "q/n",
              usage,
              NOON.plusSeconds(i)));
    }
    assertThat(inputTokens(Map.of(), "inputTokens", true)).containsExactly(50L, 40L, 30L, 20L, 10L);
    assertThat(inputTokens(Map.of(), "startedAt", false)).isEqualTo(tokens);
    assertThat(inputTokens(Map.of("model", "q/n"), "inputTokens", false))
        .containsExactly(10L, 20L, 30L, 50L);
    assertThat(inputTokens(Map.of("model", "q/n"), "startedAt", false))
        .containsExactly(20L, 50L, 10L, 30L);
  }

  /**
   * Reads pages of two calls, and checks that each has counted exactly the calls from its start.
   */
  private List<Long> inputTokens(Map<String, String> values, String field, boolean isDescending) {
    var order = Optional.of(new ListRequest.Order(field, isDescending));
    List<Long> tokens = new ArrayList<>();
    List<Integer> totals = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    do {
      var request = new ListRequest(2, cursor, order, true);
      CallLog.Page page =
          threads.log.listCalls(threads.all(), CallLog.CallFilter.of(values), request);
      totals.add(tokens.size() + page.total().orElseThrow().count());
      page.items().forEach(it -> tokens.add(it.path("inputTokens").asLong()));
      cursor = page.nextCursor();
    } while (cursor.isPresent());
    assertThat(totals).containsOnly(tokens.size());
    return tokens;
  }

  private List<String> callIds(Optional<String> id, boolean failedOnly) {
    CallLog.CallFilter filter =
        new CallLog.CallFilter(
            Map.of(), ANY, Optional.empty(), Optional.empty(), Optional.empty(), id, failedOnly);
    return readAll(1, page -> threads.log.listCalls(threads.all(), filter, page)).stream()
        .map(it -> it.get("id").asText())
        .toList();
  }

  @Test
  void aReaderOfAnotherNamespaceOrTenantSeesNothing() {
    String id = call(chat("a")).reference().thread();
    CallLog.PageRequest page = new CallLog.PageRequest(10, ANY);
    for (CallLog.Visibility other :
        List.of(
            new CallLog.Visibility(threads.tenant, Optional.of("shop"::equals)),
            new CallLog.Visibility("other", Optional.empty()))) {
      assertThat(usage(other, 1, "thread")).isEmpty();
      assertThat(calls(other, ANY, Optional.of(id), Optional.empty())).isEmpty();
      assertThat(threads.log.seekThread(other, id, CALLER, new CallLog.ThreadStart.Offset(1)))
          .isEmpty();
      assertThat(threads.log.listThreads(other, CallLog.CallFilter.of(Map.of()), page).items())
          .isEmpty();
      assertThat(threads.log.readThread(other, id, CALLER, page)).isEmpty();
    }
    assertThat(
            usage(
                new CallLog.Visibility(threads.tenant, Optional.of("signalbox"::equals)), 1, "key"))
        .hasSize(1);
  }

  @Test
  void aNameOrAnIdJoinsOnlyTheCallersOwnThread() {
    String id = call(chat("a")).reference().thread();
    assertThat(threads.store(threads.store, Optional.of(id), chat("b"), true).reference().thread())
        .isEqualTo(id);
    for (String name : List.of("work", id)) {
      ThreadStore.Receipt other =
          threads.store.store(
              new ThreadStore.Submission(
                  new RunId(threads.tenant, name),
                  Owner.of("key:other"),
                  Optional.of(name),
                  chat("a"),
                  true));
      other.durable().toCompletableFuture().join();
      assertThat(other.reference().thread()).isNotEqualTo(id);
    }
    CallLog.PageRequest page = new CallLog.PageRequest(10, ANY);
    assertThat(transcript(10)).hasSize(1);
    assertThatThrownBy(() -> threads.log.readThread(threads.all(), "work", "user:admin", page))
        .hasMessageContaining("Several callers");
  }

  @Test
  void aReferenceIsResolvedOnlyForItsOwnRun() {
    StoredCall call = call(chat("a"));
    RunId forger = call(chat("b")).run();
    ModelCallReference.StoredResponse response =
        new ModelCallReference.StoredResponse(
            ModelApi.CHAT, call.reference().thread(), call.run().id());
    assertThat(threads.log.loadRequestOf(call.run(), call.reference())).isPresent();
    assertThat(threads.log.loadResponseOf(call.run(), response)).isPresent();
    assertThat(threads.log.loadRequestOf(forger, call.reference())).isEmpty();
    assertThat(threads.log.loadResponseOf(forger, response)).isEmpty();
  }
}
