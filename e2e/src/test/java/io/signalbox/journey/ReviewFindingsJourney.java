package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.OptionalPrograms;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows that officers decide single findings, and that only a person closes a secret. */
@Tag("long")
class ReviewFindingsJourney extends ComplianceReviewFixture {
  private static final String RELEASE = "9a3c54c17";
  private static final String SECRET = "key = AKIA" + "IOSFODNN7EXAMPLE";
  private static final String RISKY = "requests.get(url, verify=False)";
  private static final String README = "diff --git a/README.md b/README.md\n@@ -1 +1 @@\n-a\n+b\n";

  @BeforeEach
  void useJiraAndSlack() throws Exception {
    deploySettings("");
  }

  @Test
  void anAcceptanceLastsWhileItsFileStaysTheSame() throws Exception {
    settle(deliver(commit(1, RISKY)), "approve");
    String rebased = diff(9, RISKY).replace(" @@\n", " @@ def other():\n") + README;
    assertThat(passedBy(push(rebased))).isEqualTo("user:officer");

    JsonNode details =
        Client.yaml(
            settle(deliver(push(rebased + diff(1, RISKY).replace("f.py", "g.py"))), "approve"));
    for (String field : List.of("items", "findings")) {
      assertThat(details.path(field).toString()).contains("g.py").doesNotContain("f.py");
    }
    assertThat(details.path("reportedLines").toString()).contains("g.py:1", "f.py:9");
    assertThat(details.path("skippedFiles").isArray()).isTrue();
    assertThat(details.path("accepted").toString()).contains("Accepted by officer", "f.py");
    assertThat(settle(deliver(commit(1, RISKY + " # other")), "reject")).contains("f.py:1");
  }

  @Test
  void anOfficerAcceptsOneFindingAndRejectsAnotherAndIsNotAskedAboutTheFirstAgain()
      throws Exception {
    String accepted = diff(1, RISKY).replace("f.py", "my dir/g.py");
    JsonNode push = push(diff(1, RISKY) + accepted);
    String run = deliver(push);
    String approval = approvalOf(run);
    JsonNode request = admin.get("/v1/approvals/" + approval).json();
    assertThat(request.path("title").asText())
        .startsWith("Merge " + push.at("/pull_request/title"));
    assertThat(request.at("/details/items/1/link").asText())
        .endsWith("/blob/" + push.at("/pull_request/head/sha").asText() + "/my%20dir/g.py#L1");
    assertThat(cli().run("approvals", approval).expect(0))
        .contains("item 2", "| " + RISKY)
        .doesNotContain("reportedLines");
    assertThat(cli().run("approvals", "reject", approval, "--only", "3").expect(1))
        .contains("no item 3");

    cli().run("approvals", "reject", approval, "--only", "1", "--reason", "Verify it").expect(0);
    assertThat(decisionOf(run)).isEqualTo("reject");
    assertThat(effects("github.comment").getLast().toString())
        .containsPattern("To change: [^`]*f.py:1`.*Accepted: [^`]*g.py:1`.*What to do");

    JsonNode next =
        Client.yaml(settle(deliver(push(diff(1, RISKY + " # still") + accepted)), "reject"));
    assertThat(next.path("items")).singleElement().asString().contains("f.py:1");
    assertThat(next.path("accepted").toString()).contains("g.py");
    assertThat(Client.yaml(settle(deliver(push(accepted)), "approve")).has("items")).isFalse();
    assertThat(settle(deliver(push(accepted.replace("url", "other"))), "reject"))
        .contains("g.py:1");
  }

  @Test
  void aRevokedSecretIsClosedAlthoughAnotherFindingIsRejected() throws Exception {
    String secret = diff(1, SECRET).replace("f.py", "g.py");
    String run = deliver(push(diff(1, RISKY) + secret));
    String path = "/v1/approvals/" + approvalOf(run) + "/decisions";
    assertThat(effects("github.status").getLast().toString()).contains("Revoke the secret");
    String items = "items: [{decision: approve}, {decision: reject, reason: Verify it}]";
    admin.post(path, "{decision: approve, %s}".formatted(items)).expect(422);
    admin.post(path, "{decision: reject, %s}".formatted(items)).expect(200);

    assertThat(decisionOf(run)).isEqualTo("reject");
    assertThat(effects("github.comment").getLast().toString())
        .contains("Verify it")
        .doesNotContain("Revoke");
    assertThat(effects("jira.transition")).singleElement().asString().contains("Done");
    assertThat(settle(deliver(push(diff(1, "fine"))), "reject"))
        .contains("f.py:1: Verify it")
        .doesNotContain("revoke");
    assertThat(decisionOf(deliver(sandbox.change("closed", Map.of())))).isEqualTo("closed");
  }

  @Test
  void findingsBeyondTheLastItemShareItsAnswer() throws Exception {
    var files =
        IntStream.range(0, 103)
            .mapToObj(it -> diff(1, RISKY).replace("f.py", "f%03d.py".formatted(it)))
            .toList();
    String run = deliver(push(String.join("", files)));
    cli().run("approvals", "reject", approvalOf(run), "--only", "100").expect(0);
    admin.completed(run);

    JsonNode next = Client.yaml(settle(deliver(push(String.join("", files) + README)), "reject"));
    assertThat(next.path("items").findValuesAsText("title").toString())
        .contains("f099.py", "f102.py")
        .doesNotContain("f098.py");
  }

  @Test
  void aSecretOutlastsClosingAndItsDeadlineUntilAPersonClosesIt() throws Exception {
    deploySettings("officers: {expires: PT1S}");
    JsonNode push = commit(1, SECRET);
    String run = deliver(push);
    String first = approvalOf(run);
    assertThat(admin.get("/v1/approvals/" + first).json().hasNonNull("expires")).isFalse();
    JsonNode closed = sandbox.change("closed", Map.of());
    send(closed);
    decide(approvalAfter(run, first), "reject");
    assertThat(decisionOf(run)).isEqualTo("closed");
    assertThat(effects("jira.transition")).isEmpty();
    assertThat(effects("slack.update").getLast().toString()).containsIgnoringCase("revoke");

    String again = deliver(closed);
    decide(approvalOf(again), "approve");
    assertThat(decisionOf(again)).isEqualTo("closed");
    assertThat(effects("jira.transition")).singleElement().asString().contains("Done");
    assertThat(decisionOf(deliver(closed))).isEqualTo("closed");
    assertThat(sandbox.states(push)).containsExactly("pending", "error");
    assertThat(effects("github.comment")).isEmpty();
  }

  @Test
  void aSecretInADraftOutlastsASquash() throws Exception {
    assertThat(decisionOf(deliver(sandbox.change("converted_to_draft", Map.of()))))
        .isEqualTo("draft");
    String run = deliver(commit(1, SECRET));
    String first = approvalOf(run);
    JsonNode squashed = sandbox.push(1, "fine");
    send(sandbox.change("ready_for_review", Map.of()));
    Eventually.get(
        "the new commit is reviewed", () -> sandbox.states(squashed), it -> !it.isEmpty());
    approvalAfter(run, first);
    assertThat(settle(run, "approve")).contains("was pushed earlier");
    assertThat(sandbox.states(squashed)).containsExactly("pending", "success");
  }

  @Test
  void neitherTheAuthorNorTheAuthorOfACommitDecides() throws Exception {
    deploySettings("people: {Dana-Diaz: 'user:dana@example.com'}");
    String run =
        deliver(sandbox.change("synchronize", Map.of("diff", diff(1, RISKY), "sender", "Erin")));
    String path = "/v1/approvals/" + approvalOf(run) + "/decisions";
    for (String author : List.of("user:dana@example.com", "user:erin")) {
      admin.keyFor(author, "compliance-officer").post(path, "{decision: approve}").expect(403);
    }
    settle(run, "approve");
  }

  @Test
  void anAuthorWhoIsMappedLaterDecidesNothingAndARejectedSecretStaysOpen() throws Exception {
    String run = deliver(commit(1, SECRET));
    String first = approvalOf(run);
    deploySettings("people: {Dana-Diaz: 'user:dana@example.com'}");
    Client author = admin.keyFor("user:dana@example.com", "compliance-officer");
    author.post("/v1/approvals/" + first + "/decisions", "{decision: approve}").expect(200);
    String second = approvalAfter(run, first);
    author.post("/v1/approvals/" + second + "/decisions", "{decision: approve}").expect(403);
    decide(second, "reject");
    assertThat(decisionOf(run)).isEqualTo("reject");
    assertThat(effects("jira.transition")).isEmpty();

    String closing = deliver(sandbox.change("closed", Map.of()));
    decide(approvalOf(closing), "approve");
    assertThat(decisionOf(closing)).isEqualTo("closed");
    assertThat(effects("jira.transition")).singleElement().asString().contains("Done");
  }

  @Test
  void anAuthorDecidesNothingThroughADelegate() throws Exception {
    String run = deliver(commit(1, RISKY));
    String first = approvalOf(run);
    Client author = admin.keyFor("user:dana@example.com", "compliance-officer");
    Client friend = admin.keyFor("user:friend", "");
    author.post("/v1/approvals/" + first + "/delegations", "{to: 'user:friend'}").expect(200);
    deploySettings("people: {Dana-Diaz: 'user:dana@example.com'}");
    friend.post("/v1/approvals/" + first + "/decisions", "{decision: approve}").expect(200);

    String second = "/v1/approvals/" + approvalAfter(run, first);
    author.post(second + "/delegations", "{to: 'user:friend'}").expect(403);
    Client officer = admin.keyFor("user:officer", "compliance-officer");
    officer.post(second + "/delegations", "{to: 'user:dana@example.com'}").expect(403);
    officer.post(second + "/delegations", "{to: 'user:friend'}").expect(200);
    friend.post(second + "/decisions", "{decision: approve}").expect(200);
    assertThat(admin.completed(run).at("/output/by").asText()).isEqualTo("user:friend");
  }

  @Test
  void aMisspeltRoleGetsAWarningAndAReviewByHandTakesUpItsCorrection() throws Exception {
    admin.keyFor("user:officer", "compliance-officer");
    assertThat(deploySettings("officers: {approvers: ['role:complience-officer']}").toString())
        .contains("no key holds", "did you mean 'compliance-officer'?");
    String run = deliver(commit(1, RISKY));
    String first = approvalOf(run);
    assertThat(deploySettings("officers: {approvers: ['role:compliance-officer']}")).isEmpty();
    String correcting = queued(startByHand());
    String second = approvalAfter(run, first);

    String needless = queued(startByHand());
    awaitPrompt(run, needless);
    decide(second, "approve");
    assertThat(decisionOf(run)).isEqualTo("approve");
    assertThat(decisionOf(correcting)).isEqualTo("delegated");
    assertThat(decisionOf(needless)).isEqualTo("delegated");
    assertThat(effects("jira.issue")).hasSize(1);
  }

  @Test
  void aStackedPullRequestGetsTheStatusOfItsStackForItsOwnChangesOnly() throws Exception {
    JsonNode opened = sandbox.open(Map.of("diff", README, "base", "lower"));
    String sha = opened.at("/pull_request/head/sha").asText();
    passedBy(opened);
    assertThat(sandbox.state(sha, "main")).isEqualTo("absent");
    admin.completed(deliver(sandbox.change("stacked", Map.of("base", "main"))));
    assertThat(sandbox.state(sha, "main")).isEqualTo("success");

    String whole = deliver(sandbox.open(Map.of("diff", diff(1, RISKY) + README, "sha", sha)));
    settle(whole, "reject");
    assertThat(sandbox.state(sha, "main")).isEqualTo("failure");
  }

  @Test
  void jiraAndSlackAreUsedFromTheMomentThatTheSettingsNameThem() throws Exception {
    deploySettings("repositories: {acme/payments: {jira_project: null, slack_channel: null}}");
    String run = deliver(commit(1, RISKY));
    settle(run, "reject");
    assertThat(admin.completed(run).at("/output/problems")).isEmpty();
    assertThat(sandbox.requests().stream().skip(since))
        .allMatch(it -> it.path("service").asText().equals("github"));

    deploySettings("");
    settle(deliver(commit(1, "fine")), "approve");
    assertThat(effects("jira.issue")).hasSize(1);
    assertThat(effects("slack.message")).hasSize(1);
  }

  @Test
  void theReleasedReviewKeepsRunningAndItsDecisionsCarryOver() throws Exception {
    var team =
        admin.send(
            "POST", "/v1/workflows", released("team.yaml"), "Content-Type", "application/yaml");
    assertThat(team.status()).isLessThan(300);
    commit(1, SECRET);
    assertThat(settle(startCopyOf(released("review.yaml"), "approving"), "approve"))
        .contains("AWS");
    assertThat(enqueue()).isEqualTo("success");
    assertThat(passedBy(commit(9, SECRET))).isEqualTo("user:officer");
    assertThat(passedBy(push(diff(9, SECRET) + README))).isEqualTo("user:officer");

    sandbox.open(Map.of("diff", diff(1, SECRET)));
    settle(startCopyOf(released("review.yaml"), "rejecting"), "reject");
    assertThat(settle(deliver(sandbox.push(1, "fine")), "approve"))
        .contains("rejected by officer: As agreed", "was pushed earlier");
    assertThat(effects("jira.issue")).hasSize(2);
  }

  @Test
  void anOpenRunOfTheVersionWithALockIsPromptedAndNotDoubled() throws Exception {
    commit(1, RISKY);
    String old = startCopyOf(released("7ab08cebf", "review.yaml"), "locking");
    String first = approvalOf(old);

    assertThat(admin.completed(deliver(commit(2, RISKY + " # again"))).at("/output/run").asText())
        .isEqualTo(old);
    decide(approvalAfter(old, first), "reject");
    assertThat(decisionOf(old)).isEqualTo("reject");
    settle(deliver(commit(1, "fine")), "approve");
    assertThat(effects("jira.issue")).hasSize(1);
  }

  private JsonNode push(String diff) throws Exception {
    return sandbox.change("synchronize", Map.of("diff", diff));
  }

  /** Returns the warnings. Another test may have mapped the author, which only null undoes. */
  private JsonNode deploySettings(String settings) throws Exception {
    String people = settings.contains("people") ? "" : "people: {Dana-Diaz: null}, ";
    String file =
        """
        document: {dsl: '1.0.3', namespace: compliance, name: team, version: '0.0.0-auto', title: '%s'}
        do: [settings: {set: {partSize: 100000, %s}}]
        """
            .formatted(UUID.randomUUID(), people + settings);
    return admin
        .send("POST", "/v1/workflows", file, "Content-Type", "application/yaml")
        .expect(201)
        .json()
        .path("warnings");
  }

  private static String released(String file) throws Exception {
    return released(RELEASE, file);
  }

  private static String released(String commit, String file) throws Exception {
    OptionalPrograms.require("git");
    Process git =
        new ProcessBuilder("git", "show", commit + ":examples/compliance/" + file)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String text = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assumeTrue(git.waitFor() == 0, "The checkout lacks the release's commit.");
    return text;
  }
}
