package io.signalbox.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.AuditNote.Result;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;

/** Tests that the HTTP layer reports requests and refusals to the audit log. */
class HttpAuditorTest {
  private final TestProbe<Object> probe = TestHttpServer.KIT.createTestProbe();

  private AuditNote noted(Predicate<AuditNote> which) {
    return probe.awaitAssert(
        Duration.ofSeconds(5),
        () -> {
          var found = TestHttpServer.WORLD.notes.stream().filter(which).findFirst();
          assertThat(found).isPresent();
          return found.orElseThrow();
        });
  }

  @Test
  void anUnknownCredentialIsAudited() {
    assertThat(
            TestHttpServer.send(
                    TestHttpServer.to("/v1/schedules")
                        .setHeader("Authorization", "Bearer who")
                        .GET())
                .status())
        .isEqualTo(401);
    AuditNote note = noted(it -> it.target().equals("GET /v1/schedules"));
    assertThat(note.tenant()).isEqualTo(AuditNote.NO_TENANT);
    assertThat(note.actor()).isEqualTo("unknown");
    assertThat(note.action()).isEqualTo("login");
    assertThat(note.result()).isEqualTo(Result.REFUSED);
    assertThat(note.detail()).containsEntry("address", "127.0.0.1").doesNotContainValue("who");
  }

  @Test
  void aReadWithoutACredentialIsNoRefusedLogin() {
    HttpRequest.Builder anonymous =
        HttpRequest.newBuilder(TestHttpServer.to("/v1/taint-rules/x").build().uri());

    assertThat(TestHttpServer.send(anonymous.copy().GET()).status()).isEqualTo(401);
    assertThat(TestHttpServer.send(anonymous.copy().DELETE()).status()).isEqualTo(401);

    noted(it -> it.target().equals("DELETE /v1/taint-rules/{name}"));
    assertThat(TestHttpServer.WORLD.notes)
        .noneMatch(it -> it.target().equals("GET /v1/taint-rules/{name}"));
  }

  @Test
  void namesFromAnUnauthenticatedCallerAreNotStored() {
    assertThat(
            TestHttpServer.send(
                    TestHttpServer.to("/v1/roles/of-somebody")
                        .setHeader("Authorization", "Bearer x")
                        .PUT(BodyPublishers.noBody()))
                .status())
        .isEqualTo(401);
    assertThat(noted(it -> it.target().startsWith("PUT /v1/roles/")).toString())
        .doesNotContain("of-somebody");
  }

  @Test
  void administrationIsAuditedWithItsResultAndWithoutSecrets() {
    var made =
        TestHttpServer.post(
            "/v1/keys", "{\"principal\": \"service:noting\", \"roles\": [\"runner\"]}");
    assertThat(made.status()).isEqualTo(201);
    AuditNote note =
        noted(
            it ->
                it.action().equals("keys.post")
                    && it.detail()
                        .getOrDefault("made", "")
                        .equals(made.body().path("id").asText()));
    assertThat(note.result()).isEqualTo(Result.DONE);
    assertThat(note.toString()).doesNotContain(made.body().path("secret").asText());
  }

  /**
   * A new route passes its transaction to {@code AuditOutbox.withEntry} and joins the auditor's
   * {@code COMMITS_ENTRY}, or else is listed here under the way in which its steps are recorded.
   */
  @Test
  void everyChangeCommitsWithAnEntry() {
    String otherwise =
        String.join(
            "|",
            // The journal of a run or a session records the step.
            "/v1/(agents|crews)/.name./sessions/.*|/v1/links/.*",
            // These sign in or out, or test a provider. A key or a grant commits its entry.
            "/v1/(logins.*|me/logins/.*|session.*|providers/.name./test)|/oauth/.*",
            // The step commits an entry of its own.
            "/v1/(audit/(erasures|retention)|people/.id.(/enable)?|me/connections/.server.|me/clients/.id."
                + "|me/authorization|cluster/(upgrade/finalize|retention)|dead-letters/.id./resend|.*/corrections)",
            // The catalog commits the request's entry, but the request can have further steps.
            "/v1/(crews|mcp-servers|openapi-services)/.name.(/accept)?|/v1/agents/.name./rollback");
    assertThat(TestHttpServer.routes())
        .filteredOn(it -> HttpAuditor.isChange(it) && !HttpAuditor.commitsEntry(it))
        .extracting(it -> it.pattern())
        .filteredOn(it -> !it.matches(otherwise))
        .isEmpty();
  }

  @Test
  void aLoginIsAuditedOnceAnHour() {
    TestHttpServer.get("/v1/schedules");
    noted(HttpAuditorTest::cameIn);
    List<AuditNote> before =
        TestHttpServer.WORLD.notes.stream().filter(HttpAuditorTest::cameIn).toList();
    TestHttpServer.get("/v1/schedules");
    assertThat(TestHttpServer.WORLD.notes).filteredOn(HttpAuditorTest::cameIn).isEqualTo(before);
  }

  private static boolean cameIn(AuditNote note) {
    return note.action().equals("login") && note.result() == Result.DONE;
  }
}
