package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Sends invalid decisions through a Slack button, a signed link and the API. Each must be rejected,
 * have no effect and appear in the audit trail.
 */
class ForgedApprovalsJourney {
  private static final String SECRET = "8f742231b10e8888abcd99yyyzzz85a5";

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.http.hooks.slack { type = slack, secret = "%s" }
          signalbox.agents.tools.secrets.values {
            app = of-another-app, bot = "xoxb-for-tests", hook = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"
          }
          signalbox.runtime.notifications { poll-interval = 100 ms, min-backoff = 100 ms }
          """
              .formatted(SECRET));

  private final Client admin = GATEWAY.client();
  private final SlackButtons buttons = new SlackButtons(admin.as(""), SECRET);

  /** A call that people are asked about. */
  private record Held(String approval, String run) {
    String decisions() {
      return "/v1/approvals/" + approval + "/decisions";
    }
  }

  @Test
  void noneIsAcceptedAndEachIsAudited() throws Exception {
    try (RecordingService world =
        RecordingService.open()
            .on(
                "/api/",
                _ -> Said.json(200, "{\"ok\": true, \"channel\": \"C1\", \"ts\": \"1.1\"}"))
            .on("/hook/", _ -> Said.json(200, "{}"))
            .on("/pay", _ -> Said.json(200, "{}"))) {
      set(world);
      Client rita = admin.keyFor("user:rita", "officer");
      Client olga = admin.keyFor("user:olga", "officer");
      forgedReplayedAndSelfMade(world, rita, olga);
      assertThat(world.received("/pay")).isEmpty();
      expired(world, rita, olga);
      editedAfter(world, rita, olga);
      assertThat(world.received("/pay")).isEmpty();
      usedTwice(world, rita, olga);
      assertThat(world.received("/pay")).hasSize(3);
      throughAStoredHook(world, rita);
    }
  }

  private void throughAStoredHook(RecordingService world, Client rita) throws Exception {
    Held held = held(rita, "pay");
    String button = button(world, held, "U1OLGA");
    var stored = new SlackButtons(admin.as(""), "of-another-app", "app");
    admin
        .put("/v1/roles/hooks", "{permissions: ['admin:hook:*', 'admin:secret:app:use']}")
        .expect(201);
    Client author = admin.keyFor("user:hugo", "hooks");
    author.put("/v1/hooks/app", "{type: slack, secret: bot, teams: [red]}").problem(403);
    author.put("/v1/hooks/app", "{type: slack, secret: app, teams: [red]}").expect(201);
    assertThat(stored.refusal(button)).isEqualTo("permission_denied");
    author.put("/v1/hooks/app", "{type: slack, secret: app}").problem(403);
    admin.put("/v1/hooks/app", "{type: slack, secret: app}").expect(201);
    stored.send(button, Instant.now()).expect(200);
    admin.completed(held.run());
  }

  private void forgedReplayedAndSelfMade(RecordingService world, Client rita, Client olga)
      throws Exception {
    Held held = held(rita, "pay");
    String button = button(world, held, "U1OLGA");
    String now = Long.toString(Instant.now().getEpochSecond());
    buttons.send(button, now, "v0=" + "0".repeat(64)).problem(401);
    audited("bad-signature", "/v1/hooks/");
    String link = link(world, held, "olga");
    click(link.substring(0, link.length() - 4) + "AAAA").expect(404);
    audited("approval-link-invalid");
    olga.as("sbk_" + "A".repeat(43)).post(held.decisions(), "{decision: approve}").problem(401);
    audited("unauthorized", "/v1/approvals/{id}/decisions");

    // only Slack's requests can be sent once more by others: links and keys are known to their
    // holders
    buttons.send(button, Instant.now().minus(Duration.ofMinutes(6))).problem(401);
    audited("stale-signature", "/v1/hooks/");

    assertThat(buttons.refusal(button(world, held, "U2RITA"))).isNotEmpty();
    click(link(world, held, "rita")).expect(403);
    rita.post(held.decisions(), "{decision: approve}").problem(403);
    refused(held, "user:rita", "approval-four-eyes");
    assertThat(rita.run(held.run()).path("status").asText()).isEqualTo("waiting");
  }

  private void expired(RecordingService world, Client rita, Client olga) throws Exception {
    Held held = held(rita, "pay-soon");
    String button = button(world, held, "U1OLGA");
    String link = link(world, held, "olga");
    admin.ended(held.run());
    assertThat(buttons.refusal(button)).isEqualTo("approval_conflict");
    olga.post(held.decisions(), "{decision: approve}").problem(409);
    audited(held.approval(), "user:olga", "approval-409", "\"slack:ops\"");
    audited(held.approval(), "user:olga", "approval-409", "\"api\"");
    Eventually.get("the link is over", () -> click(link).status(), it -> it == 410);
    audited("approval-link-expired");
  }

  private void editedAfter(RecordingService world, Client rita, Client olga) throws Exception {
    Held held = held(rita, "pay-two");
    String button = button(world, held, "U3OTTO");
    String link = link(world, held, "otto");
    String seen =
        olga.get("/v1/approvals/" + held.approval()).json().path("argumentsHash").asText();
    olga.post(held.decisions(), "{decision: approve, arguments: {n: 9}}").expect(200);
    assertThat(buttons.refusal(button)).isEqualTo("approval_conflict");
    click(link).expect(409);
    admin
        .keyFor("user:otto", "officer")
        .post(held.decisions(), "{decision: approve, argumentsHash: '" + seen + "'}")
        .problem(409);
    refused(held, "user:otto", "approval-409");
  }

  private void usedTwice(RecordingService world, Client rita, Client olga) throws Exception {
    Held slack = held(rita, "pay");
    String button = button(world, slack, "U1OLGA");
    buttons.send(button, Instant.now()).expect(200);
    admin.completed(slack.run());
    assertThat(buttons.refusal(button)).isEqualTo("approval_conflict");
    audited(slack.approval(), "user:olga", "approval-409", "\"slack:ops\"");
    Held linked = held(rita, "pay");
    String link = link(world, linked, "olga");
    click(link).expect(200);
    click(link).expect(410);
    audited("approval-link-used");
    Held api = held(rita, "pay");
    olga.post(api.decisions(), "{decision: approve}").expect(200);
    olga.post(api.decisions(), "{decision: approve}").problem(409);
    audited(api.approval(), "user:olga", "approval-409", "\"api\"");
    for (Held it : java.util.List.of(slack, linked, api)) {
      admin.completed(it.run());
    }
  }

  /** By all three ways. */
  private static void refused(Held held, String by, String rule) throws Exception {
    String person = by.substring(by.indexOf(':') + 1);
    for (String via : java.util.List.of("slack:ops", "link:to-" + person, "api")) {
      audited(held.approval(), by, rule, '"' + via + '"');
    }
  }

  private static void audited(String... words) throws Exception {
    AuditLogReader.audited(GATEWAY.database(), words);
  }

  private void set(RecordingService world) throws Exception {
    admin
        .put(
            "/v1/channels/ops",
            """
            kind: slack
            people: [{address: U1OLGA, principal: 'user:olga', roles: [officer]},
                     {address: U2RITA, principal: 'user:rita', roles: [officer]},
                     {address: U3OTTO, principal: 'user:otto', roles: [officer]}]
            config: {channel: '#ops', token: bot, team: T1, baseUrl: '%s/api'}
            """
                .formatted(world.url()))
        .expect(201);
    for (String person : java.util.List.of("olga", "rita", "otto")) {
      admin
          .put(
              "/v1/channels/to-" + person,
              """
              kind: webhook
              people: [{principal: 'user:%1$s', roles: [officer]}]
              config: {url: '%2$s/hook/%1$s', secret: hook}
              """
                  .formatted(person, world.url()))
          .expect(201);
    }
    tool("pay", "quorum: 1", world);
    tool("pay-soon", "expires: PT3S", world);
    tool("pay-two", "quorum: 2", world);
  }

  private void tool(String name, String approval, RecordingService world) throws Exception {
    admin
        .put(
            "/v1/tools/" + name,
            """
            kind: http
            description: Pays
            risk: destructive
            approvers: ['role:officer']
            approval: {notify: [ops, to-olga, to-rita, to-otto], %s}
            config: {method: post, url: '%s/pay'}
            """
                .formatted(approval, world.url()))
        .expect(201);
  }

  private static Held held(Client caller, String tool) throws Exception {
    JsonNode held =
        caller.post("/v1/tools/" + tool + "/call", "{arguments: {n: 1}}").expect(202).json();
    return new Held(held.path("approvalId").asText(), held.path("run").asText());
  }

  private static String button(RecordingService world, Held held, String user) throws Exception {
    return SlackButtons.press(
        sent(world, "/api/chat.postMessage", held), "approve", user, "looks right");
  }

  /** The path of the link that this person got. */
  private static String link(RecordingService world, Held held, String person) throws Exception {
    return sent(world, "/hook/" + person, held)
        .at("/data/link")
        .asText()
        .replaceFirst("http://[^/]+", "");
  }

  private static JsonNode sent(RecordingService world, String path, Held held) throws Exception {
    return Json.MAPPER.readTree(
        Eventually.get(
                "a message to " + path,
                () ->
                    world.received(path).stream()
                        .filter(it -> it.body().contains(held.approval()))
                        .toList(),
                it -> !it.isEmpty())
            .getFirst()
            .body());
  }

  private Client.Reply click(String link) throws Exception {
    return admin
        .as("")
        .send(
            "POST",
            link,
            "decision=approve&reason=x",
            "Content-Type",
            "application/x-www-form-urlencoded");
  }
}
