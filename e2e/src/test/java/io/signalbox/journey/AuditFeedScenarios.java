package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the audit feed on the gateway of {@link LoggedCallJourney}. */
interface AuditFeedScenarios {
  String CALL_WITHOUT_RUN =
      """
      insert into model_call (started_at, input_tokens, cached_tokens, cache_write_tokens,
        long_write_tokens, output_tokens, reasoning_tokens, latency_ms, status, passthrough, id,
        tenant, caller, namespace, api, requested_model, model, tags)
      values (now() - interval '1 day', 1, 0, 0, 0, 0, 0, 1, 200, false, ?, ?, 'user:late',
        'default', 'openai-chat', 'openai/m', 'openai/m', '{}')
      """;

  /** A collector that keeps its cursor and everything that it has received. */
  final class FeedReader {
    private final Client client;
    private final String path;
    private final List<JsonNode> items = new ArrayList<>();
    private String cursor;

    FeedReader(Client client, String query) throws Exception {
      this.client = client;
      this.path = "/v1/audit/feed?" + query + "&cursor=";
      this.cursor =
          client.get("/v1/audit/feed?start=now").expect(200).json().path("cursor").asText();
    }

    List<JsonNode> read() throws Exception {
      JsonNode page;
      do {
        page = client.get(path + cursor).expect(200).json();
        page.path("items").forEach(items::add);
        cursor = page.path("cursor").asText();
      } while (page.path("more").asBoolean());
      return items;
    }

    List<JsonNode> await(String kind, String run, int count) throws Exception {
      return Eventually.get(
          "the feed has " + count + " items of the kind " + kind,
          () ->
              read().stream()
                  .filter(it -> it.path("kind").asText().equals(kind))
                  .filter(it -> it.path("run").asText().equals(run))
                  .toList(),
          it -> it.size() >= count);
    }
  }

  @Test
  default void theFeedHasEachEntryOfTheSearchAndEachCallOnce() throws Exception {
    Client client = gateway().client();
    FeedReader reader = new FeedReader(client, "limit=1");
    FeedReader filtered = new FeedReader(client, "actor=user:absent");
    String before = filtered.cursor;
    List<String> runs =
        List.of(chat("greet"), chat("fail"), chat("wipe"), chat("greet", "Idempotency-Key", "fed"));

    for (String run : runs) {
      List<JsonNode> searched =
          Eventually.get(
              "the search has the call",
              () -> client.get("/v1/audit?run=" + run).json().path("items").valueStream().toList(),
              it -> it.size() >= 2);
      // Only the search has the present state of a call, because an item of the feed never changes.
      assertThat(searched).anyMatch(it -> it.has("callState"));
      searched.forEach(it -> ((ObjectNode) it).remove("callState"));
      assertThat(reader.await("entry", run, searched.size()))
          .<JsonNode>map(it -> it.<ObjectNode>deepCopy().without("kind"))
          .containsExactlyInAnyOrderElementsOf(searched);
      JsonNode call = reader.await("call", run, 1).getFirst();
      assertThat(call.path("target").asText()).isEqualTo("openai/m");
      assertThat(call.toString()).doesNotContain("greet", "hello");
      if (!run.equals(runs.get(1))) {
        assertThat(call.at("/call/costMicros").asLong()).isPositive();
      }
    }
    assertThat(reader.read()).map(it -> it.path("id")).doesNotHaveDuplicates();
    assertThat(filtered.read()).isEmpty();
    assertThat(filtered.cursor.split("\\.", -1)[3]).isNotEqualTo(before.split("\\.", -1)[3]);
    client.get("/v1/audit/feed?cursor=1.2").problem(422);

    // This cursor stands in for one from a server whose transaction ids were far ahead.
    String[] parts = reader.cursor.split("\\.", -1);
    parts[0] = "1";
    parts[2] = "999999999";
    parts[5] = "999999999";
    reader.cursor = String.join(".", parts);
    assertThat(reader.await("call", runs.getFirst(), 2)).hasSize(2);
    assertThat(reader.await("call", runs.getLast(), 2)).hasSize(2);

    // This collector has never been up to date, so it is told what it can no longer get.
    client.ended(runs.getLast());
    client.send("DELETE", "/v1/runs/" + runs.getLast(), "");
    Eventually.get(
        "the gap",
        () -> {
          filtered.cursor = "0.0.0.0.0.0.0.0..";
          return filtered.read().toString();
        },
        it -> it.contains(runs.getLast()) && it.contains("#gap"));
  }

  @Test
  default void theFeedDoesNotPassACallThatCommitsLate() throws Exception {
    FeedReader reader = new FeedReader(gateway().client(), "actor=user:late");
    try (Connection slow = JournalChainReader.open(gateway().database());
        Connection fast = JournalChainReader.open(gateway().database())) {
      slow.setAutoCommit(false);
      Sql.update(slow, CALL_WITHOUT_RUN, "slow", "default");
      Sql.update(fast, CALL_WITHOUT_RUN, "foreign", "another");
      Sql.update(fast, CALL_WITHOUT_RUN, "fast", "default");
      assertThat(reader.read()).isEmpty();
      slow.commit();
      assertThat(reader.await("call", "", 2))
          .map(it -> it.at("/call/id").asText())
          .containsExactly("slow", "fast");
      Sql.update(fast, "delete from model_call where caller = 'user:late'");
    }
  }

  private static LiveGateway gateway() {
    return LoggedCallJourney.GATEWAY;
  }

  private String chat(String prompt, String... headers) throws Exception {
    String body = "{model: openai/m, messages: [{role: user, content: %s}]}".formatted(prompt);
    return gateway().client().post("/v1/chat/completions", body, headers).header("Signalbox-Run");
  }
}
