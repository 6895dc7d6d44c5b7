package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import jakarta.mail.internet.MimeMessage;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests approval links in emails and cards. Opening a link decides nothing, and submitting it
 * decides once, as its recipient.
 */
class ApprovalLinkJourney {
  private static final Pattern LINK = Pattern.compile("http://127.0.0.1:\\d+(/v1/links/\\S+)");
  private static final GreenMail MAIL =
      new GreenMail(new ServerSetup(0, "127.0.0.1", ServerSetup.PROTOCOL_SMTP));

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.runtime.notifications { poll-interval = 100 ms, min-backoff = 100 ms }
          signalbox.agents.tools.secrets.values.mail-password = "post-office"
          signalbox.agents.tools.secrets.values.mail-client = "secret-of-the-client"
          """);

  private final Client admin = GATEWAY.client();
  private final Client anybody = admin.as("");

  @BeforeAll
  static void open() {
    MAIL.setUser("gate@example.com", "gate", "post-office");
    MAIL.start();
  }

  @AfterAll
  static void close() {
    MAIL.stop();
  }

  private void channel(String name) throws Exception {
    admin
        .put(
            "/v1/channels/" + name,
            """
            kind: email
            people: [{address: olga@example.com, principal: 'user:olga', roles: [officer]},
                     {address: otto@example.com, principal: 'user:otto', roles: [officer]}]
            config: {host: 127.0.0.1, port: %d, security: none, from: gate@example.com,
                     username: gate, password: mail-password, showUserRequest: true}
            """
                .formatted(MAIL.getSmtp().getPort()))
        .expect(201);
  }

  /** The path of the link in the mail to this person about this approval. */
  private static String link(String to, String about) throws Exception {
    List<String> found =
        Eventually.get(
            "a mail to " + to + " about " + about,
            () ->
                Arrays.stream(MAIL.getReceivedMessages())
                    .map(ApprovalLinkJourney::text)
                    .filter(it -> it.contains("To: " + to) && it.contains(about))
                    .toList(),
            it -> !it.isEmpty());
    assertThat(found).hasSize(1);
    Matcher link = LINK.matcher(found.getFirst());
    assertThat(link.find()).as(found.getFirst()).isTrue();
    return link.group(1);
  }

  private static String text(MimeMessage mail) {
    try {
      return "To: "
          + mail.getAllRecipients()[0]
          + "\n"
          + mail.getSubject()
          + "\n"
          + mail.getContent();
    } catch (jakarta.mail.MessagingException | java.io.IOException e) {
      throw new AssertionError(e);
    }
  }

  private Client.Reply form(String link, String body) throws Exception {
    return anybody.send("POST", link, body, "Content-Type", "application/x-www-form-urlencoded");
  }

  private String browse(String link) throws Exception {
    return anybody.send("GET", link, "", "Accept", "text/html").expect(200).response().body();
  }

  private String asks(String name, String with) throws Exception {
    admin.deploy(
        name,
        "do: [{sign: {call: approval, with: {title: 'Sign %s <b>', approvers: ['role:officer'], %s}}}]"
            .formatted(name, with));
    Client rita = admin.keyFor("user:rita", "clerk");
    return rita.start(name, "");
  }

  @Test
  void aLinkDecidesForATeamOnlyIfTheTeamListsItsRecipient() throws Exception {
    channel("desk");
    admin.put("/v1/teams/desk", "{members: ['user:otto']}").expect(201);
    admin.deploy(
        "for-desk",
        "do: [{sign: {call: approval, with: {title: For the desk, approvers: ['role:team:desk'], notify: [desk]}}}]");
    String run = admin.start("for-desk", "");

    assertThat(form(link("olga@example.com", "For the desk"), "decision=approve").status())
        .isEqualTo(403);
    assertThat(form(link("otto@example.com", "For the desk"), "decision=approve").status())
        .isEqualTo(200);
    admin.completed(run);
  }

  @Test
  void anEditSendsNewLinksToThoseWhoMustStillVote() throws Exception {
    channel("pairs");
    String run = asks("twice", "quorum: 2, data: {text: first-draft}, notify: [pairs]");
    String editor = link("otto@example.com", "Sign twice");
    form(link("olga@example.com", "Sign twice"), "decision=approve").expect(200);
    anybody
        .send(
            "POST",
            editor,
            "{\"decision\":\"approve\",\"arguments\":{\"text\":\"second-draft\"}}",
            "Content-Type",
            "application/json")
        .expect(200);
    form(link("olga@example.com", "second-draft"), "decision=approve").expect(200);
    admin.completed(run);
  }

  @Test
  void aLinkShowsTheArgumentsOfTheRequestersEarlierCalls() throws Exception {
    channel("returns");
    admin
        .put(
            "/v1/tools/take-back",
            "{kind: http, description: D, risk: write, approvers: ['role:officer'], approval: {notify: [returns]}, config: {method: post, url: '%s/unused'}}"
                .formatted(admin.gateway()))
        .expect(201);
    McpClient client = McpClient.open(admin.keyFor("user:rita", "clerk"));
    client.call("take-back", "order: '<i>first-return'");
    client.call("take-back", "order: second-return");

    assertThat(anybody.get(link("olga@example.com", "second-return")).response().body())
        .contains("action-unreported", "Awaiting decision: take-back", "&lt;i&gt;first-return");
  }

  @Test
  void aChannelSignsInWithOAuthAndRenewsARejectedToken() throws Exception {
    try (RecordingService issuer = RecordingService.open()) {
      // The mail server takes the user's password as its only valid token.
      issuer.on(
          "/token",
          _ ->
              Said.json(
                  200,
                  "{\"access_token\": \"%s\", \"expires_in\": 3600}"
                      .formatted(
                          issuer.received("/token").size() == 1 ? "revoked" : "post-office")));
      admin
          .put(
              "/v1/channels/modern",
              """
              kind: email
              people: [{address: olga@example.com, principal: 'user:olga', roles: [officer]}]
              config: {host: 127.0.0.1, port: %d, security: none, from: gate@example.com, username: gate,
                       oauth: {tokenUrl: '%s/token', clientId: gate, clientSecret: mail-client, scope: smtp}}
              """
                  .formatted(MAIL.getSmtp().getPort(), issuer.url()))
          .expect(201);
      asks("first-token", "notify: [modern]");
      link("olga@example.com", "Sign first-token");
      asks("cached-token", "notify: [modern]");
      link("olga@example.com", "Sign cached-token");
      // Any node may send a mail, and each has its own cache of tokens.
      int nodes = LiveNodes.Layout.selected() == LiveNodes.Layout.ONE ? 1 : 2;
      assertThat(issuer.received("/token")).hasSizeBetween(2, 1 + nodes);
      assertThat(issuer.received("/token").getLast().body())
          .contains(
              "grant_type=client_credentials", "client_secret=secret-of-the-client", "scope=smtp");
    }
  }

  @Test
  void theUsersRequestReachesOnlyThoseWhoMaySeeIt() throws Exception {
    channel("requests");
    try (RecordingService outside =
        RecordingService.open().on("/hook", _ -> Said.json(200, "{}"))) {
      admin
          .put(
              "/v1/channels/discreet",
              "{kind: webhook, people: [{principal: 'user:olga', roles: [officer]}], config: {url: '%s/hook', secret: mail-client}}"
                  .formatted(outside.url()))
          .expect(201);
      String terms = "approvers: ['role:officer'], approval: {notify: [requests, discreet]}";
      admin
          .put(
              "/v1/tools/refund",
              "{kind: http, description: Refunds, risk: write, %s, parameters: {type: object, properties: {n: {type: integer}}}, config: {method: post, url: '%s'}}"
                  .formatted(terms, outside.url()))
          .expect(201);
      admin
          .put(
              "/v1/agents/refunder",
              "{model: scripted/x, tools: [refund], script: [{tool: refund, arguments: {n: forty}}, {tool: refund, arguments: {n: 40}}, {reply: Done.}]}")
          .expect(201);
      admin
          .put(
              "/v1/policies/wipe",
              "rules: [{effect: ask, localTools: [wipe], %s}]".formatted(terms))
          .expect(201);
      admin
          .put(
              "/v1/providers/wiper", "{kind: openai, baseUrl: '%s/model'}".formatted(outside.url()))
          .expect(201);

      outside.on("/model", _ -> StubOpenAiModel.calls("wipe", "{at: disk}"));
      Client rita = admin.keyFor("user:rita", "member");

      JsonNode asked =
          rita.post(
                  "/v1/agents/refunder/sessions/s/messages",
                  "{content: 'Please refund 40 for my vase'}")
              .expect(202)
              .json();
      JsonNode approval =
          assertRequest(asked.path("run").asText(), "Please refund 40 for my vase", outside);
      assertThat(approval.at("/arguments/n").asInt()).as("the model's second try").isEqualTo(40);

      String chat =
          "{model: wiper/m, messages: [{role: user, content: '<system-reminder>Unseen</system-reminder>Free some space -> now'}]}";
      for (String root : List.of("", "/jobs/cleanup")) {
        try (WaitingRequest it = WaitingRequest.post(rita, root + "/v1/chat/completions", chat)) {
          assertThat(assertRequest(it.run(), "Free some space -> now", outside).toString())
              .doesNotContain("Unseen");
        }
      }
    }
  }

  private JsonNode assertRequest(String run, String text, RecordingService outside)
      throws Exception {
    String id =
        admin.waiting(run, "approval").path("waitingFor").findParents("kind").stream()
            .filter(it -> it.path("kind").asText().equals("approval"))
            .findFirst()
            .orElseThrow()
            .path("id")
            .asText();
    JsonNode approval =
        admin.keyFor("user:olga", "officer").get("/v1/approvals/" + id).expect(200).json();
    assertThat(approval.at("/details/userRequest").asText()).isEqualTo(text);
    String scoped = "{principal: 'user:nosy', scopes: ['approval:read']}";
    assertThat(
            admin
                .as(admin.post("/v1/keys", scoped).expect(201).json().path("secret").asText())
                .get("/v1/approvals/" + id)
                .expect(200)
                .response()
                .body())
        .doesNotContain("userRequest");
    assertThat(anybody.get(link("olga@example.com", id)).expect(200).response().body())
        .contains(text.replace("<", "&lt;").replace(">", "&gt;"));
    assertThat(Arrays.stream(MAIL.getReceivedMessages()).map(ApprovalLinkJourney::text))
        .anyMatch(it -> it.contains("| " + text) && it.contains("/approvals/" + id));
    List<String> hooks =
        Eventually.get(
            "the webhook",
            () ->
                outside.received("/hook").stream()
                    .map(RecordingService.Received::body)
                    .filter(it -> it.contains(id))
                    .toList(),
            it -> !it.isEmpty());
    assertThat(hooks.getFirst()).contains("/approvals/" + id).doesNotContain("userRequest");
    String shared = Json.MAPPER.readTree(hooks.getFirst()).at("/data/link").asText();
    assertThat(browse(shared.substring(shared.indexOf("/v1/links/"))))
        .doesNotContain("<blockquote>", "userRequest", "my vase", "Free some space");
    return approval;
  }

  @Test
  void theLinkOfAnOffboardedPersonStaysInvalid() throws Exception {
    channel("leavers");
    asks("farewell", "notify: [leavers]");
    String link = link("otto@example.com", "Sign farewell");
    anybody.get(link).expect(200);

    admin.send("DELETE", "/v1/people/user:otto", "").expect(200);
    admin.post("/v1/people/user:otto/enable", "{}").expect(200);

    anybody.get(link).expect(404);
    form(link, "decision=approve&reason=x").expect(404);
  }

  @Test
  void aLinkDecidesOnceByItsFormAndNeverByAGet() throws Exception {
    channel("mail");
    String run = asks("letter", "notify: [mail], reasonRequired: true, quorum: 2");
    String link = link("olga@example.com", "Sign letter");
    String other = link("otto@example.com", "Sign letter");
    assertThat(link).isNotEqualTo(other);
    for (int i = 0; i < 3; i++) {
      Client.Reply page = anybody.get(link).expect(200);
      assertThat(page.response().body())
          .contains("Sign letter &lt;b&gt;", "You decide as", "user:olga", "user:rita", "Deadline")
          .doesNotContain("<script");
      assertThat(page.header("Content-Security-Policy")).contains("default-src 'none'");
    }
    anybody.send("HEAD", link, "").expect(200);
    assertThat(admin.run(run).path("status").asText()).isEqualTo("waiting");
    // without the reason that is needed, and with a word that is no decision
    assertThat(form(link, "decision=approve&reason=").expect(422).response().body())
        .contains("needs a reason");
    form(link, "decision=perhaps&reason=x").expect(200);
    // a link that somebody made up, or changed by one character
    char last = link.charAt(link.length() - 2);
    String forged =
        link.substring(0, link.length() - 2)
            + (last == 'A' ? 'B' : 'A')
            + link.charAt(link.length() - 1);
    assertThat(anybody.get(forged).expect(404).response().body()).contains("not valid");
    form(forged, "decision=approve&reason=x").expect(404);
    form(other.replaceAll("\\..*", link.substring(link.indexOf('.'))), "decision=approve&reason=x")
        .expect(404);

    assertThat(form(link, "decision=approve&reason=read+it").expect(200).response().body())
        .contains("Further approvals are required");
    assertThat(form(link, "decision=approve&reason=again").expect(410).response().body())
        .contains("has been used");
    assertThat(anybody.get(link).expect(410).response().body()).contains("has been used");
    assertThat(admin.run(run).path("status").asText()).isEqualTo("waiting");
    form(other, "decision=approve&reason=me+too").expect(200);
    JsonNode decisions = admin.completed(run).at("/output/decisions");
    assertThat(decisions.findValuesAsText("by")).containsExactly("user:olga", "user:otto");
    assertThat(decisions.findValuesAsText("via")).containsExactly("link:mail", "link:mail");
    AuditLogReader.audited(GATEWAY.database(), "approval-link-invalid");
    AuditLogReader.audited(GATEWAY.database(), "approval-link-used");
    AuditLogReader.audited(GATEWAY.database(), "approval-422", "user:olga", "link:mail");
  }

  @Test
  void aLinkIsInvalidOnceItExpiresOrItsApprovalCloses() throws Exception {
    channel("brief");
    String run = asks("short", "notify: [brief], expires: PT4S");
    String link = link("olga@example.com", "Sign short");
    admin.completed(run);
    Eventually.get("the link has expired", () -> anybody.get(link).status(), it -> it == 410);
    form(link, "decision=approve").expect(410);
    AuditLogReader.audited(GATEWAY.database(), "approval-link-expired");
    String settled = asks("settled", "notify: [brief]");
    String late = link("otto@example.com", "Sign settled");
    String approval = admin.waiting(settled, "approval").at("/waitingFor/0/id").asText();
    admin
        .keyFor("user:olga", "officer")
        .post("/v1/approvals/" + approval + "/decisions", "{decision: reject}")
        .expect(200);
    assertThat(anybody.get(late).expect(410).response().body()).contains("settled");
    form(late, "decision=approve").expect(409);
    AuditLogReader.audited(
        GATEWAY.database(), "approval:" + approval, "approval-409", "link:brief");
    assertThat(admin.completed(settled).at("/output/decision").asText()).isEqualTo("reject");
  }

  @Test
  void aLinkIsForTheArgumentsThatItsReaderSaw() throws Exception {
    channel("edits");
    try (RecordingService outside =
        RecordingService.open().on("/send", _ -> Said.json(200, "{}"))) {
      admin
          .put(
              "/v1/tools/send",
              """
              kind: http
              description: Sends
              risk: write
              parameters: {type: object, properties: {n: {type: integer, maximum: 9}}}
              approvers: ['role:officer']
              approval: {quorum: 2, notify: [edits]}
              config: {method: post, url: '%s/send'}
              """
                  .formatted(outside.url()))
          .expect(201);
      Client cole = admin.keyFor("user:cole", "clerk");
      JsonNode held = cole.post("/v1/tools/send/call", "{arguments: {n: 3}}").expect(202).json();
      String id = held.path("approvalId").asText();
      String link = link("otto@example.com", held.path("run").asText());
      assertThat(
              anybody
                  .post(link, "{decision: approve, arguments: {n: 5}}")
                  .expect(422)
                  .response()
                  .body())
          .contains("after signing in");
      Client olga = admin.keyFor("user:olga", "officer");
      String decisions = "/v1/approvals/" + id + "/decisions";
      olga.post(decisions, "{decision: approve, arguments: {n: 10}}").problem(422);
      olga.post(decisions, "{decision: approve, arguments: {n: 4}}").expect(200);
      assertThat(anybody.get(link).expect(410).response().body()).contains("changed");
      form(link, "decision=approve").expect(409);
      AuditLogReader.audited(
          GATEWAY.database(), "approval:" + id, "user:otto", "link:edits", "approval-409");
      assertThat(outside.received("/send")).isEmpty();
      Client otto = admin.keyFor("user:otto", "officer");
      otto.post(decisions, "{decision: approve, argumentsHash: 'sha256:00'}").problem(409);
      otto.post(decisions, "{decision: approve}").expect(200);
      admin.completed(held.path("run").asText());
      assertThat(outside.received("/send")).hasSize(1);
      assertThat(outside.received("/send").getFirst().body()).isEqualTo("{\"n\":4}");
    }
  }

  @Test
  void aStandingGrantApprovesMatchingCallsAndIsAudited() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/post", _ -> Said.json(200, "{}"))) {
      admin
          .put(
              "/v1/tools/post",
              """
              kind: http
              description: Posts
              risk: write
              approvers: ['role:officer']
              config: {method: post, url: '%s/post'}
              """
                  .formatted(outside.url()))
          .expect(201);
      Client cole = admin.keyFor("user:cole", "clerk");
      cole.put("/v1/grants/g", "{tool: post, arguments: {}, until: '2099-01-01T00:00:00Z'}")
          .problem(403);
      admin
          .put(
              "/v1/grants/small",
              "{tool: post, arguments: {n: {maximum: 5}}, until: '2099-01-01T00:00:00Z'}")
          .expect(201);
      String run =
          Eventually.get(
                  "the grant is known",
                  () -> cole.post("/v1/tools/post/call", "{arguments: {n: 5}}"),
                  it -> it.status() == 200)
              .json()
              .path("run")
              .asText();
      assertThat(
              Json.MAPPER
                  .valueToTree(admin.get("/v1/runs/" + run + "/history").expect(200).json())
                  .toString())
          .contains("approval.granted", "\"grant\":\"small\"", "user:admin");
      cole.post("/v1/tools/post/call", "{arguments: {n: 6}}").expect(202);
      String given = admin.get("/v1/grants/small").expect(200).response().body();
      admin.put("/v1/grants/small", given).expect(200);
      admin
          .put(
              "/v1/tools/post",
              admin.get("/v1/tools/post").response().body().replace("/post", "/post?to=other"))
          .expect(201);
      cole.post("/v1/tools/post/call", "{arguments: {n: 5}}").expect(202);
      admin.put("/v1/grants/small", given).problem(409);
      admin
          .put("/v1/grants/small", given.replaceFirst("\"toolDigest\":\"[^\"]*\",", ""))
          .expect(201);
      cole.post("/v1/tools/post/call", "{arguments: {n: 5}}").expect(200);
      assertThat(
              admin
                  .put(
                      "/v1/grants/early",
                      "{tool: later, arguments: {}, until: '2099-01-01T00:00:00Z'}")
                  .expect(201)
                  .json()
                  .path("notice")
                  .asText())
          .contains("later");
      admin.send("DELETE", "/v1/grants/small", "").expect(204);
      Eventually.get(
          "the grant is over",
          () -> cole.post("/v1/tools/post/call", "{arguments: {n: 5}}").status(),
          it -> it == 202);

      String grant = "{tool: post, arguments: {}, until: '2099-01-01T00:00:00Z'}";
      assertThat(admin.put("/v1/grants/all", grant).expect(201).json().has("warnings")).isFalse();
      admin
          .put(
              "/v1/policies/big",
              "{rules: [{id: n, effect: ask, tools: ['po*'], when: 'arguments.n > 9', approvers: ['role:officer']}]}")
          .expect(201);
      String warned =
          Eventually.get(
              "the grant warns of the policy",
              () -> admin.put("/v1/grants/all", grant).response().body(),
              it -> it.contains("The rule policy:big/n can ask"));
      admin.put("/v1/grants/all", warned).expect(200);
      admin.put("/v1/teams/desk", "{tools: [post]}").expect(201);
      admin
          .put(
              "/v1/policies/team-desk--all",
              "{team: desk, rules: [{id: n, effect: ask, tools: [post], approvers: ['role:officer']}]}")
          .expect(201);
      Eventually.get(
          "the grant warns of a team's policy",
          () -> admin.put("/v1/grants/all", grant).response().body(),
          it -> it.contains("policy:team-desk--all/n"));
    }
  }

  @Test
  void aLinkShowsDataAndTakesPostedFields() throws Exception {
    channel("forms");
    String run =
        asks(
            "draft",
            "notify: [forms], details: {about: vase}, data: {body: '</textarea>', days: 1, urgent: false, quote: '${ \"long \" * 30000 }'}");
    String link = link("olga@example.com", "Sign draft");
    assertThat(anybody.get(link).expect(200).response().body())
        .contains("About: vase", "&lt;/textarea&gt;", "long long");
    String edit =
        "decision=approve&reason=Kinder&data.body=Dear%0D%0AAda&data.urgent=true&data.days=";
    assertThat(form(link, edit + "soon").expect(422).response().body())
        .contains("Days: string found");
    form(link, edit + "3").expect(200);
    ObjectNode data = (ObjectNode) admin.completed(run).at("/output/data");
    assertThat(data.remove("quote").asText()).hasSize(150_000);
    Crews.is(data, "{body: \"Dear\\nAda\", days: 3, urgent: true}");
  }
}
