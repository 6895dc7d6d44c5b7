package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that users see only their own saved searches and conversations. */
class OwnListsJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private final Client admin = GATEWAY.client();

  private static List<String> listed(Client who, String path, String field) throws Exception {
    return who.get(path).expect(200).json().findValuesAsText(field);
  }

  @Test
  void aSavedSearchIsItsOwnersAlone() throws Exception {
    Client ada = admin.keyFor("user:ada", "member");
    Client bob = admin.keyFor("user:bob", "member");
    ada.put("/v1/searches/s", "{title: Über fällig, query: {status: faulted}}").expect(200);
    bob.send("DELETE", "/v1/searches/s", "").expect(204);
    assertThat(listed(ada, "/v1/searches", "title")).containsExactly("Über fällig");
    assertThat(listed(bob, "/v1/searches", "title")).isEmpty();
    ada.send("DELETE", "/v1/searches/s", "").expect(204);
    assertThat(listed(ada, "/v1/searches", "title")).isEmpty();
  }

  @Test
  void searchesAreBoundedAndKnowTheirParameters() throws Exception {
    admin.put("/v1/searches/s", "{query: {colour: red}}").problem(422);
    for (int i = 0; i < 50; i++) {
      admin.put("/v1/searches/s" + i, "{query: {}}").expect(200);
    }
    admin.put("/v1/searches/more", "{query: {}}").problem(409);
    admin.put("/v1/searches/s0", "{query: {q: other}}").expect(200);
  }

  @Test
  void aCallerLimitedToANamespaceListsOnlyItsOwnConversations() throws Exception {
    String sessions = "/v1/agents/clerk/sessions";
    admin.put("/v1/agents/clerk", "{model: scripted/x, script: [{reply: Hello}]}").expect(201);
    admin.put("/v1/roles/narrow", "bindings: [{namespace: own, permissions: ['*']}]").expect(201);
    Client nat = admin.keyFor("user:nat", "narrow");
    nat.post(sessions + "/mine/messages", "{content: Hi}").expect(200);
    admin.post(sessions + "/first/messages", "{content: Hi}").expect(200);
    admin.post(sessions + "/second/messages", "{content: Hi}").expect(200);
    assertThat(
            Eventually.get(
                "the list follows",
                () -> listed(admin, sessions, "session"),
                it -> it.contains("second")))
        .containsExactly("second", "first");
    assertThat(listed(nat, sessions, "session")).containsExactly("mine");

    migrateAnew();
    assertThat(listed(admin, sessions, "session")).containsExactly("second", "first");
    assertThat(
            Eventually.get(
                "owners are assigned", () -> listed(nat, sessions, "session"), it -> !it.isEmpty()))
        .containsExactly("mine");
  }

  /** As a database does whose conversations are older than their list. */
  private static void migrateAnew() throws Exception {
    String migration =
        Files.readString(
                Path.of(
                    "../runtime/src/main/resources/db/migration/V37__searches_and_sessions.sql"))
            + "alter table session_view add owner text, add owner_team text, add end_user text;";
    GATEWAY
        .database()
        .database()
        .callBlocking(
            connection -> {
              try (var statement = connection.createStatement()) {
                return statement.execute(
                    "drop table saved_search, session_view;\n"
                        + migration
                        + ";\nalter table session_view add column replay text");
              }
            });
  }
}
