package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the compliance example, as it is shipped, against the sandbox. */
@Tag("long")
class ComplianceReviewJourney extends ComplianceReviewFixture {
  private static final String RISKY = "key = AKIAIOSFODNN7EXAMPLE";
  private static final String REPOSITORY = "{\"owner\": \"acme\", \"repo\": \"payments\"}";

  @Test
  void eachEffectHappensOnceDespite3000FilesThreePushesRateLimitsAndTwoKills() throws Exception {
    sandbox.control("limit", "{service: github, operation: list-files}");
    sandbox.control("limit", "{service: jira, operation: search}");
    sandbox.control("limit", "{service: slack, operation: update-message}");
    JsonNode first = sandbox.push(3_000, RISKY);
    sandbox.control("delay", "{service: jira, operation: create-issue, untilReleased: true}");
    String run = deliver(first);
    killWhileAResponseIsHeld();
    sandbox.control("delay", "{service: slack, operation: post-message, untilReleased: true}");
    restartServer();
    killWhileAResponseIsHeld();
    restartServer();
    String firstApproval = approvalOf(run);

    List<JsonNode> pushes =
        List.of(sandbox.push(3_000, "a"), sandbox.push(3_000, "b"), sandbox.push(3_000, RISKY));
    // GitHub does not deliver webhooks in order.
    List<String> queued = new ArrayList<>();
    for (int i : List.of(1, 2, 0)) {
      queued.add(queued(deliver(pushes.get(i))));
    }
    String approval = approvalAfter(run, firstApproval);
    assertThat(
            admin
                .post("/v1/approvals/" + firstApproval + "/decisions", "{decision: approve}")
                .status())
        .isEqualTo(409);
    assertThat(admin.get("/v1/approvals/" + approval).json().path("details").toString())
        .contains("f3000.txt")
        .doesNotContain("Not read");
    sandbox.revokeInstallationTokens();
    decide(approval, "approve");

    assertThat(decisionOf(run)).isEqualTo("approve");
    for (String later : queued) {
      assertThat(decisionOf(later)).isEqualTo("delegated");
    }
    assertThat(sandbox.states(first)).containsExactly("pending", "error");
    assertThat(sandbox.states(pushes.get(2))).containsExactly("pending", "success");
    for (String kind :
        List.of("jira.issue", "jira.transition", "slack.message", "github.comment")) {
      assertThat(effects(kind)).as(kind).hasSize(1);
    }
    for (String kind : List.of("jira.comment", "slack.update")) {
      assertThat(effects(kind)).as(kind).hasSize(2);
      assertThat(effects(kind).getFirst().toString())
          .contains("AWS access key id, f3000.txt:1", "/approvals?run=" + run);
      assertThat(effects(kind).getLast().toString())
          .contains("Approved by officer", "Reason: As agreed");
    }
    assertThat(effects("jira.issue").getFirst().findValuesAsText("href"))
        .anyMatch(it -> it.matches("http://127.0.0.1:\\d+/approvals\\?run=" + run));
    assertThat(effects("slack.message").getLast().toString()).contains("/jira/browse/COMP-");
    List<JsonNode> requests = sandbox.requests().stream().skip(since).toList();
    assertThat(requests)
        .filteredOn(it -> it.path("status").asInt() == 403 || it.path("status").asInt() == 429)
        .map(it -> it.path("service").asText())
        .containsExactly("github", "jira", "slack");
    assertThat(requests)
        .filteredOn(it -> it.path("answer").asText().equals("lost"))
        .map(it -> it.path("operation").asText())
        .containsExactly("create-issue", "post-message");
    assertThat(requests)
        .filteredOn(it -> it.path("operation").asText().equals("history"))
        .hasSize(1);
  }

  @Test
  void aPushDuringTheReadingOfADiffGetsNoVerdictForTheOlderCommit() throws Exception {
    sandbox.control("delay", "{service: github, operation: set-status, untilReleased: true}");
    JsonNode risky = sandbox.push(1, RISKY);
    String run = deliver(risky);
    sandbox.awaitHeldResponse();
    JsonNode harmless = sandbox.push(3_000, "fine");
    sandbox.control("release", "{}");

    assertThat(decisionOf(run)).isEqualTo("approve");
    assertThat(decisionOf(deliver(harmless))).isEqualTo("unchanged");
    assertThat(sandbox.states(risky)).containsExactly("pending", "error");
    assertThat(sandbox.states(harmless)).containsExactly("pending", "success");
    assertThat(effects("jira.issue")).isEmpty();
    assertThat(admin.history(run))
        .filteredOn(
            it ->
                it.path("type").asText().equals("task.completed")
                    && it.path("task").asText().endsWith("/readPart"))
        .hasSize(3);
  }

  @Test
  void anotherBaseAndClosingWithdrawTheApprovalButALateWebhookDoesNot() throws Exception {
    JsonNode older = sandbox.push(1, "older");
    JsonNode push = sandbox.push(3_001, "unlisted");
    String run = deliver(push);
    String approval = approvalOf(run);
    awaitPrompt(run, queued(deliver(older)));
    JsonNode request = admin.get("/v1/approvals/" + approval).json();
    assertThat(request.path("status").asText()).isEqualTo("open");
    assertThat(request.toString()).contains("the diff is incomplete");

    send(sandbox.change("edited", Map.of("base", "release")));
    approvalAfter(run, approval);
    send(sandbox.change("closed", Map.of()));

    assertThat(decisionOf(run)).isEqualTo("closed");
    assertThat(sandbox.states(push)).containsExactly("pending", "error");
    assertThat(effects("jira.transition")).hasSize(1);
    assertThat(effects("github.comment")).isEmpty();
    Eventually.get(
        "no approval is open",
        () -> admin.get("/v1/approvals?status=open").json().path("items"),
        JsonNode::isEmpty);
  }

  @Test
  void aFailedReviewSetsTheStatusTellsSlackAndCanBeStartedAgain() throws Exception {
    sandbox.control("github/token", "{deny: [contents]}");
    JsonNode push = sandbox.push(1, RISKY);

    assertThat(admin.ended(deliver(push)).path("status").asText()).isEqualTo("faulted");
    assertThat(sandbox.states(push)).containsExactly("pending", "error");
    assertThat(effects("slack.message"))
        .singleElement()
        .asString()
        .contains("failed", "GitHub answered 403");

    sandbox.control("github/token", "{}");
    String again = startByHand();
    decide(approvalOf(again), "reject");
    assertThat(decisionOf(again)).isEqualTo("reject");
    assertThat(sandbox.states(push)).containsExactly("pending", "error", "pending", "failure");
  }

  @Test
  void aRepairFinishesAReviewThatFailedMidwayOnceItsCauseIsGone() throws Exception {
    sandbox.control("github/token", "{deny: [contents]}");
    JsonNode push = sandbox.push(1, RISKY);
    String run = deliver(push);
    admin.ended(run);
    admin.post("/v1/runs/" + run + "/retry", "{}").expect(202);
    assertThat(admin.ended(run).at("/error/detail").asText()).contains("GitHub answered 403");

    sandbox.control("github/token", "{}");
    String problem =
        Eventually.get(
            "the run has a problem",
            () -> admin.get("/v1/runs/" + run + "/diagnosis").json().at("/problems/0").asText(),
            it -> !it.isEmpty());
    String repair = "/v1/problems/" + problem + "/repair";
    // The other tests' failed runs may belong to this problem too.
    var others =
        admin
            .post(repair, "{dryRun: true}")
            .expect(200)
            .json()
            .path("runs")
            .valueStream()
            .map(it -> it.path("run"))
            .filter(it -> !it.asText().equals(run))
            .toList();
    admin.post(repair, "{exclude: %s}".formatted(others)).expect(202);
    Eventually.get(
        "the repair ends before the officer decides",
        () -> admin.get(repair).json(),
        it -> it.has("endedAt"));
    settle(run, "reject");
    assertThat(admin.completed(run).at("/output/problems")).isEmpty();
    assertThat(sandbox.states(push))
        .containsExactly("pending", "error", "pending", "error", "pending", "failure");
    assertThat(effects("jira.issue")).hasSize(1);
  }

  @Test
  void aRetryAsksNobodyAboutAVersionThatWasDecidedSince() throws Exception {
    sandbox.control("github/token", "{deny: [contents]}");
    String run = deliver(commit(1, RISKY));
    admin.ended(run);
    sandbox.control("github/token", "{}");
    settle(startByHand(), "approve");

    admin.post("/v1/runs/" + run + "/retry", "{}").expect(202);
    assertThat(decisionOf(run)).isEqualTo("unchanged");
  }

  @Test
  void aTicketWhoseOutcomeStaysUnknownDoesNotHoldUpTheOfficerAndIsNotCreatedAgain()
      throws Exception {
    sandbox.control("jira/search", "{lagMillis: 600000}");
    sandbox.control("delay", "{service: jira, operation: create-issue, untilReleased: true}");
    JsonNode push = sandbox.push(1, RISKY);
    String run = startCopy("impatient", "PT2M", "PT20S");
    sandbox.awaitHeldResponse();
    sandbox.control("release", "{drop: true}");

    decide(approvalOf(run), "approve");
    assertThat(decisionOf(run)).isEqualTo("approve");
    assertThat(sandbox.states(push)).containsExactly("pending", "success");
    assertThat(effects("jira.issue")).hasSize(1);
    assertThat(effects("slack.message").getLast().toString()).contains("The ticket may be missing");
  }

  @Test
  void aDecisionSurvivesAnArchivedChannelAndALostPermission() throws Exception {
    sandbox.control("slack/channel", "{name: compliance, archived: true}");
    JsonNode push = sandbox.push(1, RISKY);
    String run = deliver(push);
    String approval = approvalOf(run);
    assertThat(effects("github.comment"))
        .singleElement()
        .asString()
        .contains("waits for a compliance officer");

    sandbox.control("slack/channel", "{name: compliance}");
    sandbox.control("github/token", "{deny: [statuses]}");
    decide(approval, "approve");
    assertThat(admin.ended(run).path("status").asText()).isEqualTo("faulted");
    assertThat(effects("slack.message"))
        .singleElement()
        .asString()
        .contains("The commit status is not set");

    sandbox.control("github/token", "{}");
    admin.post("/v1/runs/" + run + "/retry", "{}").expect(202);
    assertThat(decisionOf(run)).isEqualTo("approve");
    assertThat(sandbox.states(push)).containsExactly("pending", "success");
  }

  @Test
  void oneCommandNamesEveryMissingPermissionAndChangesNothing() throws Exception {
    Object[] command = {"run", "compliance/check-access", REPOSITORY, "--wait"};
    assertThat(cli().run(command).expect(0))
        .contains("GitHub: Set commit statuses", "The reviewer answers. It is scripted");

    sandbox.control("github/token", "{deny: [statuses]}");
    sandbox.control("jira/token", "{deny: [TRANSITION_ISSUES, 'write:jira-work']}");
    sandbox.control("slack/channel", "{name: compliance, member: false}");
    assertThat(cli().run(command).expect(1))
        .contains(
            "Commit statuses: write", "TRANSITION_ISSUES", "write:jira-work", "Invite the bot")
        .doesNotContain("Read diffs", "\\n");
    assertThat(sandbox.requests().stream().skip(since))
        .allMatch(it -> it.path("effects").isEmpty());
  }

  @Test
  void aRetriedReviewNeverOverwritesANewerOne() throws Exception {
    JsonNode push = sandbox.push(1, RISKY);
    String old = approvedWithoutAStatus(push);
    String newer = startByHand();
    decide(approvalOf(newer), "reject");
    assertThat(decisionOf(newer)).isEqualTo("reject");

    admin.post("/v1/runs/" + old + "/retry", "{}").expect(202);
    assertThat(admin.completed(old).at("/output/overruled").asBoolean()).isTrue();
    assertThat(sandbox.states(push)).containsExactly("pending", "pending", "failure");
    assertThat(effects("jira.issue")).hasSize(1);
    assertThat(effects("github.status").getLast().toString()).contains("Rejected by officer");
    assertThat(effects("slack.message").getFirst().toString()).contains("/approvals?run=" + old);
  }

  @Test
  void aRetriedReviewNeverPassesAnotherBase() throws Exception {
    JsonNode push = sandbox.push(1, RISKY);
    String old = approvedWithoutAStatus(push);
    sandbox.change("edited", Map.of("base", "base-" + since));

    admin.post("/v1/runs/" + old + "/retry", "{}").expect(202);
    String approval = approvalOf(old);
    assertThat(sandbox.states(push)).containsOnly("pending");
    decide(approval, "reject");
    assertThat(decisionOf(old)).isEqualTo("reject");
  }

  @Test
  void aDraftWaitsAndARejectionEndsOnlyWithAnAppeal() throws Exception {
    sandbox.change("converted_to_draft", Map.of());
    JsonNode push = sandbox.push(1, RISKY);
    String run = deliver(push);
    String aboutTheKey = approvalOf(run);
    assertThat(sandbox.states(push)).isEmpty();

    send(sandbox.change("ready_for_review", Map.of()));
    decide(approvalAfter(run, aboutTheKey), "reject");
    assertThat(decisionOf(run)).isEqualTo("reject");
    assertThat(effects("slack.message").getFirst().toString()).contains("AWS access key id");
    assertThat(decisionOf(deliver(push))).isEqualTo("unchanged");

    // This copy has no rule for the change, and must still ask.
    String appeal =
        startCopy("lenient", "policies: []", "policies: [{id: secrets, severity: 'off'}]");
    String approval = approvalOf(appeal);
    Client officer = admin.keyFor("user:officer", "compliance-officer");
    Eventually.get(
        "the link leads the officer to the approval",
        () ->
            officer
                .get("/v1/approvals?run=" + appeal)
                .json()
                .path("items")
                .valueStream()
                .map(it -> it.path("id").asText())
                .toList(),
        List.of(approval)::equals);
    decide(approval, "approve");
    assertThat(decisionOf(appeal)).isEqualTo("approve");
    assertThat(sandbox.states(push)).containsExactly("pending", "failure", "success");
    assertThat(effects("jira.issue")).hasSize(1);
    assertThat(effects("jira.transition"))
        .map(it -> it.path("to").asText())
        .containsExactly("Done");
  }

  @Test
  void theOfficerIsToldOfTheRejectionOfAnEarlierCommit() throws Exception {
    JsonNode rejected = sandbox.push(1, RISKY);
    String first = deliver(rejected);
    decide(approvalOf(first), "reject");
    assertThat(decisionOf(first)).isEqualTo("reject");
    assertThat(effects("github.status").getFirst().toString()).contains("/approvals?run=" + first);

    String second = deliver(sandbox.push(2, RISKY));
    String approval = approvalOf(second);
    JsonNode details = admin.get("/v1/approvals/" + approval).json().path("details");
    String sha = rejected.at("/pull_request/head/sha").asText();
    assertThat(List.of(details, effects("slack.message").getLast()))
        .allSatisfy(
            it ->
                assertThat(it.toString())
                    .contains(sha.substring(0, 7) + " was rejected by officer", "As agreed"));
    assertThat(details.at("/items/1/title").asText()).endsWith("f2.txt:1");
    assertThat(details.at("/items/1/code").asText()).startsWith("key = ").doesNotContain("EXAMPLE");

    send(sandbox.change("synchronize", Map.of("sha", sha)));
    // The key of the abandoned commit is still open.
    decide(approvalAfter(second, approval), "approve");
    assertThat(decisionOf(second)).isEqualTo("unchanged");
    assertThat(effects("github.status").toString())
        .contains("Withdrawn: The pull request has changed")
        .doesNotContain("Withdrawn: Rejected");
  }

  @Test
  void anApprovalAfterARejectionOfTheSameChangesSaysThatTheyStayBlocked() throws Exception {
    JsonNode push = sandbox.push(1, RISKY);
    String first = deliver(push);
    String approval = approvalOf(first);
    sandbox.open(
        Map.of(
            "sha",
            push.at("/pull_request/head/sha").asText(),
            "diff",
            "diff --git a/f b/f\n--- a/f\n+++ b/f\n@@ -1 +1 @@\n-old\n+" + RISKY + "\n"));
    String second = startByHand();
    String secondApproval = approvalOf(second);
    decide(approval, "reject");
    assertThat(decisionOf(first)).isEqualTo("reject");
    decide(secondApproval, "approve");

    assertThat(admin.completed(second).at("/output/overruled").asBoolean()).isTrue();
    assertThat(effects("github.comment").getLast().toString())
        .contains("review: still blocked", "blocks the merge: Rejected by officer");
  }

  @Test
  void anUndecidedRequestIsEscalatedAndExpires() throws Exception {
    JsonNode push = commit(1, "requests.get(url, verify=False)");
    String run = startCopy("brief", "PT1H", "PT1S", "officers: { ", "officers: { expires: PT10S, ");

    assertThat(decisionOf(run)).isEqualTo("expire");
    assertThat(effects("slack.message").getLast().toString())
        .contains("C0SECURITY", "still waits", "/approvals?run=" + run);
    assertThat(sandbox.states(push)).containsExactly("pending", "failure");
    for (String kind : List.of("github.status", "github.comment", "jira.comment", "slack.update")) {
      assertThat(effects(kind).getLast().toString()).contains("Expired without a decision");
    }
  }

  @Test
  void aCancelledReviewDoesNotBlockTheNext() throws Exception {
    sandbox.push(1, RISKY);
    String cancelled = startByHand();
    approvalOf(cancelled);
    admin.post("/v1/runs/" + cancelled + "/cancel", "{}");
    Eventually.get(
        "the list shows the cancellation",
        () -> admin.get("/v1/runs?status=cancelled").json().toString(),
        it -> it.contains(cancelled));

    String next = startByHand();
    decide(approvalOf(next), "approve");
    assertThat(decisionOf(next)).isEqualTo("approve");
    assertThat(effects("jira.issue")).hasSize(1);
  }

  @Test
  void aMergeQueueIsAnsweredWhileAnOfficerIsAsked() throws Exception {
    String run = deliver(commit(1, RISKY));
    approvalOf(run);
    assertThat(enqueue()).isEqualTo("failure");
    settle(run, "approve");
  }

  @Test
  void theLastPushOfABurstThatFillsTheQueueIsReviewed() throws Exception {
    JsonNode first = commit(1, RISKY);
    String run = deliver(first);
    String approval = approvalOf(run);
    String last = "";
    for (int i = 0; i < 100; i++) {
      last = queued(deliver(first));
    }
    JsonNode push = commit(2, RISKY + " # again");
    assertThat(admin.ended(deliver(push)).at("/error/code").asText()).isEqualTo("queue_full");

    decide(approvalAfter(run, approval), "reject");
    assertThat(decisionOf(last)).isEqualTo("delegated");
    assertThat(sandbox.states(push)).containsExactly("pending", "failure");
    assertThat(effects("jira.issue")).hasSize(1);
    assertThat(effects("slack.message")).hasSize(1);
  }

  @Test
  void aDirectCallIsToldHowLongGitHubAsksToWait() throws Exception {
    sandbox.control("limit", "{service: github, operation: get-pull-request, retryAfter: 60}");
    Client.Reply reply =
        admin.post(
            "/v1/tools/github.get-pull-request/call",
            "{arguments: {owner: acme, repo: payments, number: 42}}");
    assertThat(reply.expect(429).header("Retry-After")).isEqualTo("60");
  }

  /** Returns a run that has faulted because GitHub refused its final status. */
  private String approvedWithoutAStatus(JsonNode push) throws Exception {
    String run = deliver(push);
    String approval = approvalOf(run);
    sandbox.control("github/token", "{deny: [statuses]}");
    decide(approval, "approve");
    assertThat(admin.ended(run).path("status").asText()).isEqualTo("faulted");
    sandbox.control("github/token", "{}");
    return run;
  }
}
