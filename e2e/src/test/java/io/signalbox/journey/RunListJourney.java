package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that the order and the count of runs cover the whole list, and nothing beyond it. */
class RunListJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private final Client admin = GATEWAY.client();

  @Test
  void theOrderAndTheCountHoldAcrossPagesAndWithinTheCallersNamespaces() throws Exception {
    for (String namespace : List.of("seen", "unseen")) {
      admin
          .post(
              "/v1/workflows",
              "document: {dsl: '1.0.3', namespace: %s, name: sorted, version: 1.0.0}\ndo: [{a: {set: {b: 1}}}]"
                  .formatted(namespace))
          .expect(201);
    }
    for (String id : List.of("a3", "b1", "c2", "d4")) {
      admin
          .post(
              "/v1/runs?wait=PT30S",
              "{id: %s, workflow: {namespace: %s, name: sorted}}"
                  .formatted(id, id.equals("d4") ? "unseen" : "seen"))
          .expect(201);
    }
    Eventually.get(
        "all have ended",
        () -> admin.get("/v1/runs?workflow=sorted&status=completed").json().path("items"),
        it -> it.size() == 4);
    try (var connection = GATEWAY.database().database().pool().getConnection();
        var statement = connection.createStatement()) {
      statement.execute(
          "update run_view set ended_at = started_at + cast(right(id, 1) || ' s' as interval) where workflow = 'sorted'");
    }
    assertThat(ids(admin, "orderBy=startedAt")).containsExactly("a3", "b1", "c2", "d4");
    assertThat(ids(admin, "orderBy=-duration&hidden=true")).containsExactly("d4", "a3", "c2", "b1");
    assertThat(ids(admin, "orderBy=costMicros")).containsExactly("a3", "b1", "c2", "d4");

    admin
        .put("/v1/roles/narrow", "{bindings: [{namespace: 'see*', permissions: ['run:read']}]}")
        .expect(201);
    Client narrow = admin.keyFor("service:narrow", "narrow");
    assertThat(ids(narrow, "orderBy=-startedAt")).containsExactly("c2", "b1", "a3");
    assertThat(ids(narrow, "orderBy=duration")).containsExactly("b1", "c2", "a3");

    assertThat(admin.get("/v1/runs").expect(200).json().has("total")).isFalse();
    admin.get("/v1/runs?orderBy=labels").problem(422);
    admin.get("/v1/runs?orderBy=duration&cursor=x").problem(422);
  }

  /** Reads pages of one run, each of which must count exactly the runs from its start. */
  private static List<String> ids(Client client, String query) throws Exception {
    List<String> ids = new ArrayList<>();
    List<Integer> totals = new ArrayList<>();
    String cursor = "";
    do {
      JsonNode page =
          client
              .get("/v1/runs?workflow=sorted&limit=1&count=true&" + query + cursor)
              .expect(200)
              .json();
      assertThat(page.path("totalIsExact").asBoolean()).isTrue();
      totals.add(ids.size() + page.path("total").asInt());
      page.path("items").forEach(it -> ids.add(it.path("id").asText()));
      cursor = page.has("nextCursor") ? "&cursor=" + page.path("nextCursor").asText() : "";
    } while (!cursor.isEmpty());
    assertThat(totals).containsOnly(ids.size());
    return ids;
  }
}
