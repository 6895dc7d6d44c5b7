package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.testing.TestTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Checks that an erasure selects all that it should, and reports only what is gone. */
record ErasureReportScenarios(LiveGateway gateway) {
  private static final String ADDRESS = "only.in.errors@example.org";
  private static final String CHAT = "{model: %s, messages: [{role: user, content: '%s'}]%s}";

  /** A provider's error that quotes a value which the request did not have. */
  static RecordingService.Said providerError() {
    return RecordingService.Said.json(
        400, "{\"error\": {\"message\": \"The account of " + ADDRESS + " is locked.\"}}");
  }

  void anErasureListsOnlyWhatIsGone() throws Exception {
    String run = chat(admin(), "a text that cannot be deleted", "");
    assertThat(read(admin(), "/v1/threads")).contains("cannot be deleted");
    execute(
        """
        create function refuse() returns trigger language plpgsql as $$ begin raise 'Refused.'; end $$;
        create trigger refuse before delete on model_request for each row execute function refuse()
        """);
    try {
      JsonNode refused = erase("runs: ['" + run + "']").problem(409).path("refused");
      assertThat(refused.findValuesAsText("run")).containsExactly(run);
      assertThat(refused.at("/0/pending").asBoolean()).isTrue();
      // A selection that no longer finds the run must not look finished either.
      erase("labels: {customer: nobody}").problem(409);
    } finally {
      execute("drop function refuse cascade");
    }
    JsonNode result = erase("runs: ['" + run + "']").expect(200).json();
    assertThat(result.path("erased").findValuesAsText("run")).containsExactly(run);
    assertThat(read(admin(), "/v1/threads")).doesNotContain("cannot be deleted");
  }

  void anErasureWorksWhileAllTablesArePublished() throws Exception {
    assertThat(
            new ErasureScenarios(gateway)
                .count(
                    """
                    pg_class c where relkind = 'r' and relnamespace = current_schema()::regnamespace
                      and relreplident = 'd'
                      and not exists (select from pg_index where indrelid = c.oid and indisprimary)
                    """))
        .as("tables without a replica identity")
        .isZero();
    String run = chat(admin(), "a published text", "");
    execute("create publication everything for all tables");
    try {
      erase("runs: ['" + run + "']").expect(200);
      assertThat(read(admin(), "/v1/threads")).doesNotContain("a published text");
    } finally {
      execute("drop publication everything");
    }
  }

  void aValueIsErasedFromTheErrorsOfProviders() throws Exception {
    admin().put("/v1/agents/faulty", "{model: openai/faulty}").expect(201);
    String chat = CHAT.formatted("openai/faulty", "hi", "");
    List<String> places = new ArrayList<>();
    // The first call is only logged, and the second is a run.
    for (Client.Reply reply :
        List.of(
            admin().post("/v1/chat/completions", chat),
            admin().post("/v1/chat/completions", chat, "Idempotency-Key", "faulty"))) {
      places.add("/v1/runs/" + reply.header("Signalbox-Run") + "/history");
    }
    admin().post("/v1/agents/faulty/sessions/one/messages", "{content: hi}");
    places.add("/v1/agents/faulty/sessions/one/export");
    for (String place : places) {
      assertThat(read(admin(), place)).as(place).contains(ADDRESS);
    }

    JsonNode result = erase("value: '" + ADDRESS + "'").expect(200).json();
    assertThat(result.path("refused")).isEmpty();
    for (String place : places) {
      assertThat(admin().get(place).response().body()).as(place).doesNotContain(ADDRESS);
    }
  }

  void aCallInProgressIsListedAsNotSearched(BlockingQueue<String> arrivals, Semaphore answers)
      throws Exception {
    String chat = CHAT.formatted("openai/slow", "slowly@example.org", "");
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var logged = threads.submit(() -> admin().post("/v1/chat/completions", chat));
      var run =
          threads.submit(
              () -> admin().post("/v1/chat/completions", chat, "Idempotency-Key", "slow"));
      JsonNode result;
      try {
        assertThat(arrivals.poll(TestTime.scale(1), TimeUnit.MINUTES)).isNotNull();
        assertThat(arrivals.poll(TestTime.scale(1), TimeUnit.MINUTES)).isNotNull();
        result = erase("value: 'slowly@example.org'").expect(200).json();
      } finally {
        answers.release(2);
      }
      assertThat(
              result
                  .path("notSearched")
                  .valueStream()
                  .filter(it -> it.path("reason").asText().equals("inProgress"))
                  .map(it -> it.path("id").asText()))
          .contains(logged.get().header("Signalbox-Run"), run.get().header("Signalbox-Run"));
    }
    JsonNode repeated = erase("value: 'slowly@example.org'").expect(200).json();
    assertThat(repeated.path("erased").findValuesAsText("run")).hasSize(2);
    assertThat(read(admin(), "/v1/threads")).doesNotContain("slowly");
  }

  void anEndUserOfOneTeamIsErased() throws Exception {
    admin().put("/v1/agents/desk", "{model: openai/parrot}").expect(201);
    Client shop = service("shop");
    Client bank = service("bank");
    List<String> erased = serve(shop, "kim", "said first");
    List<String> ofNamesake = serve(bank, "kim", "said second");
    List<String> ofOther = serve(shop, "kim@example.org", "said third");

    assertThat(erase("endUser: kim").problem(422).toString()).contains("bank", "shop");
    erase("endUser: kim, team: shopp").problem(422);
    assertThat(erase("endUser: nobody").problem(409).toString()).contains("field user");
    JsonNode result = erase("endUser: kim, team: shop").expect(200).json();
    assertThat(result.path("refused")).isEmpty();
    assertThat(result.path("more").asBoolean(true)).isFalse();
    for (String place : erased) {
      assertThat(shop.get(place).response().body()).as(place).doesNotContain("said first");
    }
    for (String place : ofNamesake) {
      assertThat(read(bank, place)).as(place).contains("said second");
    }
    for (String place : ofOther) {
      assertThat(read(shop, place)).as(place).contains("said third");
    }
    assertThat(erase("endUser: kim, team: shop").expect(200).json().path("erased")).isEmpty();
    serve(shop, "kim", "said after returning");
    assertThat(erase("endUser: 'kim@example.org'").expect(200).json().path("erased")).isNotEmpty();
  }

  /** Stores an end user's text in each kind of place, and returns the paths that show it. */
  private static List<String> serve(Client service, String endUser, String text) throws Exception {
    String field = ", onBehalfOf: '" + endUser + "'";
    String query = "?onBehalfOf=" + endUser;
    chat(service, text, field);
    String session = "/v1/agents/desk/sessions/chat";
    JsonNode turn =
        service
            .post(session + "/messages", "{content: '" + text + "'" + field + "}")
            .expect(200)
            .json();
    service.post("/v1/memory/person" + query, "{text: '" + text + "'}").expect(201);
    List<String> places =
        List.of(
            "/v1/threads?endUser=" + endUser,
            "/v1/runs/" + turn.path("run").asText() + "/history" + query,
            session + "/export" + query,
            "/v1/memory/person" + query,
            "/v1/memory/person" + query + "&q=said");
    for (String place : places) {
      Eventually.get(place, () -> service.get(place).response().body(), it -> it.contains(text));
    }
    return places;
  }

  private Client service(String team) throws Exception {
    return admin().keyFor("service:" + team + "/chat", "");
  }

  private static String chat(Client client, String text, String fields) throws Exception {
    return client
        .post("/v1/chat/completions", CHAT.formatted("openai/parrot", text, fields))
        .expect(200)
        .header("Signalbox-Run");
  }

  private static String read(Client client, String path) throws Exception {
    return client.get(path).expect(200).response().body();
  }

  private Client.Reply erase(String selection) throws Exception {
    return admin().post("/v1/audit/erasures", "{" + selection + ", reason: requested}");
  }

  private void execute(String sql) throws Exception {
    new UnreadableDataScenarios(gateway).execute(sql);
  }

  private Client admin() {
    return gateway.client();
  }
}
