package io.signalbox.boot.thread;

import static io.signalbox.boot.thread.ThreadFixture.chat;
import static io.signalbox.boot.thread.ThreadFixture.request;
import static io.signalbox.boot.thread.ThreadFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.thread.ThreadFixture.StoredCall;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.PostgresThreadStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadStoreTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  @TempDir static Path folder;

  private final ThreadFixture threads;

  ThreadStoreTest() throws IOException {
    threads = new ThreadFixture(DATABASE.database(), folder);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          CHAT | { "tools" : [ {"a":1} , {"b":2} ], "messages": [ {"role":"system"},\t{"role":"user"} ] }
          CHAT | {"messages":[],"tools":null}
          CHAT | {"messages":[1,null,"é",[]],"tools":{}}
          ANTHROPIC | {"messages":[{"role":"user","content":"x"}],"system":"be brief","n":1.50}
          RESPONSES | {"input":"hello","instructions":"be brief"}
          GEMINI | {"system_instruction":{"parts":[]},"contents":[{"parts":[{"text":"x"}]}]}
          EMBEDDINGS | {"input":["a","b"],"":[1]}
          """)
  void aRequestIsLoadedByteForByte(ModelApi api, String body) {
    ClientRequest sent =
        new ClientRequest(api, "a\nb", true, request(api, body).body(), Map.of("x-beta", "1"));
    ClientRequest loaded =
        threads
            .anotherNode()
            .loadRequest(threads.tenant, ThreadFixture.OWNER, threads.store(sent).reference())
            .orElseThrow();
    assertThat(text(loaded)).isEqualTo(body);
    assertThat(loaded.withBody(sent.body())).isEqualTo(sent);
  }

  @Test
  void nodesThatStoreBranchesConcurrentlyStoreEachMessageOnce() {
    Random random = new Random(34);
    List<ThreadStore> nodes = List.of(threads.store, threads.anotherNode(), threads.anotherNode());
    List<List<String>> conversations = new ArrayList<>(List.of(List.of("start", "reply")));
    Set<List<String>> prefixes = new HashSet<>();
    Map<List<String>, CompletableFuture<StoredCall>> calls = new HashMap<>();
    long before = threads.blocks();
    for (int i = 0; i < 60; i++) {
      List<String> base = conversations.get(random.nextInt(conversations.size()));
      List<String> texts = new ArrayList<>(base.subList(0, 1 + random.nextInt(base.size())));
      random.ints(1 + random.nextInt(4), 0, 2).forEach(it -> texts.add("text " + it));
      conversations.add(texts);
      IntStream.rangeClosed(1, texts.size()).forEach(n -> prefixes.add(texts.subList(0, n)));
      ThreadStore node = nodes.get(i % nodes.size());
      calls.computeIfAbsent(
          texts,
          _ ->
              CompletableFuture.supplyAsync(
                  () -> threads.store(node, Optional.empty(), chat(texts), true),
                  threads.database.threads()));
    }
    calls.forEach(
        (texts, call) -> assertThat(threads.load(call.join())).contains(text(chat(texts))));
    int envelopes = 1;
    assertThat(threads.blocks() - before).isEqualTo(prefixes.size() + envelopes);
  }

  @Test
  void aThreadSurvivesAMovedCacheMarkerAndAnotherSystemPrompt() {
    String first =
        """
        {"system":"monday","messages":[{"role":"user","content":
          [{"type":"text","text":"hi","cache_control":{"type":"ephemeral"}}]}]}""";
    String second =
        """
        {"system":"tuesday","messages":[{"role":"user","content":"hi"},
          {"role":"assistant","content":"yes?"},{"role":"user","content":"go"}]}""";
    String thread = threads.store(request(ModelApi.ANTHROPIC, first)).reference().thread();
    assertThat(threads.store(request(ModelApi.ANTHROPIC, second)).reference().thread())
        .isEqualTo(thread);
    assertThat(threads.store(chat("other")).reference().thread()).isNotEqualTo(thread);
  }

  @Test
  void onlyItsCallerAndTenantCanLoadACall() {
    StoredCall call = threads.store(chat("private"));
    ModelCallRecord attempt = threads.answer(call);
    String thread = call.reference().thread();
    String clientId = "resp_" + attempt.id();
    ThreadStore node = threads.anotherNode();
    ThreadStore.PastCall past =
        node.findByClientId(threads.tenant, ThreadFixture.OWNER, clientId).orElseThrow();
    assertThat(past.call()).isEqualTo(attempt);
    assertThat(past.request().map(ThreadFixture::text)).contains(text(chat("private")));
    assertThat(past.response().orElseThrow().path("text").asText()).isEqualTo("done");
    assertThat(node.loadResponse(threads.tenant, thread, attempt.id())).isEqualTo(past.response());
    assertThat(node.loadResponse("other", thread, attempt.id())).isEmpty();
    assertThat(node.findByClientId(threads.tenant, Owner.of("key:other"), clientId)).isEmpty();
    assertThat(node.loadRequest(threads.tenant, Owner.of("key:other"), call.reference())).isEmpty();
    assertThat(node.loadRequest("other", ThreadFixture.OWNER, call.reference())).isEmpty();

    String next = "{\"input\":\"more\",\"previous_response_id\":\"" + clientId + "\"}";
    assertThat(threads.store(request(ModelApi.RESPONSES, next)).reference().thread())
        .isEqualTo(thread);
  }

  @Test
  void aCallIsCountedOnceHoweverOftenItIsRecorded() {
    threads.answer(threads.answer(threads.store(chat("once"))));
    threads.answer(threads.store(chat("another")));
    assertThat(
            threads.number(
                "select sum(input_tokens) from model_usage where tenant = ?", threads.tenant))
        .isEqualTo(200);
  }

  @Test
  void contentIsEncryptedOrIsNotKeptAtAll() {
    String find = "select count(*) from model_segment where position(? in content) > 0";
    byte[] secret = "Zq7secret".getBytes(StandardCharsets.UTF_8);
    ThreadStore plain =
        new PostgresThreadStore(threads.database, ContentKeyStore.disabled(), Runnable::run);
    threads.store(chat("Zq7secret"));
    assertThat(threads.load(threads.store(plain, Optional.of("a"), chat("Zq7secret"), false)))
        .isEmpty();
    assertThat(threads.number(find, secret)).isZero();

    threads.store(plain, Optional.of("a"), chat("Zq7secret"), true);
    ClientRequest longer = chat("Zq7secret", "Zq7secret");
    assertThat(threads.load(threads.store(threads.store, Optional.of("a"), longer, true)))
        .contains(text(longer));
    assertThat(threads.number(find, secret)).as("only what preceded encryption").isOne();
  }

  @Test
  void aLargeRequestIsStored() {
    byte[] image = new byte[1 << 20];
    new Random(1).nextBytes(image);
    ClientRequest request = chat(Base64.getEncoder().encodeToString(image));
    assertThat(threads.load(threads.store(request))).contains(text(request));
  }
}
