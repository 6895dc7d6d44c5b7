package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DecisionCommandTest {
  @Test
  void anApproverSeesTheCommandAndSendsAnEditWithTheHash() throws IOException {
    String approval =
        """
        {"id": "r-4", "status": "open", "local": true, "requestedBy": "user:dev",
         "arguments": {"command": "touch a"}, "argumentsHash": "sha256:1",
         "relatedActions": [{"id": "q-2", "at": "2026-03-02T10:15:09Z", "arguments": {"order": 7}}],
         "hiddenRelatedActions": {"succeeded": 1}}
        """;
    try (CliHarness cli =
        new CliHarness()
            .at("/v1/approvals", 200, "{\"items\": [" + approval + "]}")
            .at("/v1/approvals/r-4", 200, approval)) {
      assertThat(cli.run("approvals").out()).contains("user:dev", "touch a");
      assertThat(cli.run("approvals", "r-4").out())
          .contains(
              "sha256:1", "Hidden related actions: 1 succeeded", "Arguments of q-2: {\"order\":7}");
      assertThat(cli.run("approve", "r-4", "--arguments", "null").err()).contains("JSON object");
      assertThat(cli.bodies).noneMatch(it -> it.contains("decision"));

      cli.run(
          "approve", "r-4", "--arguments", "{\"command\": \"ls\"}", "--arguments-hash", "sha256:1");

      assertThat(cli.bodies)
          .contains(
              """
              {"decision":"approve","argumentsHash":"sha256:1","arguments":{"command":"ls"}}""");
    }
  }

  @Test
  void anApproverIsWarnedOnlyOfAMaskThatMayHideMoreThanACredential() throws IOException {
    String approval =
        "{\"id\": \"r-1\", \"status\": \"open\", \"arguments\": {\"command\": \"%s\"}}";
    for (String masked : List.of("__masked__", "__masked__;__masked__")) {
      try (CliHarness cli =
          new CliHarness()
              .at("/v1/approvals", 200, "{\"items\": [" + approval.formatted(masked) + "]}")
              .at("/v1/approvals/r-1", 200, approval.formatted(masked))) {
        String shown = cli.run("approvals", "r-1").out();
        assertThat(shown).contains(masked);
        assertThat(shown.contains("may hide more")).isEqualTo(masked.contains(";"));
      }
    }
  }

  @Test
  void theListWarnsOnlyAboutACallThatMayRepeatAnEarlierOne() throws IOException {
    String page =
        """
        {"items": [
          {"id": "r-9", "title": "Call pay", "terms": {"rules": ["call-approvers", "job-changed-effect"]}},
          {"id": "r-6", "title": "Call pay", "terms": {"rules": ["call-approvers"]}},
          {"id": "r-3", "title": "Approval of pay"}]}
        """;
    try (CliHarness cli = new CliHarness().at("/v1/approvals", 200, page)) {
      assertThat(cli.run("approvals").out().lines().filter(it -> it.contains("warning")))
          .singleElement()
          .asString()
          .contains("r-9", "Call pay (warning: may repeat an earlier call)");
    }
  }

  @Test
  void onlyAnOpenRepeatExplainsItsChoices() throws IOException {
    String approval = "{\"id\": \"r-9\", \"tool\": \"pay\", \"status\": \"%s\", \"details\": %s}";
    String repeat = "{\"earlierCalls\": [{\"call\": 3}]}";
    assertThat(show(approval.formatted("open", repeat))).contains("--earlier-call", "attempt");
    assertThat(show(approval.formatted("rejected", repeat))).doesNotContain("--earlier-call");
    assertThat(show(approval.formatted("open", "{}"))).doesNotContain("--earlier-call");
  }

  private static String show(String approval) throws IOException {
    try (CliHarness cli = serving(approval)) {
      return cli.run("approvals", "r-9").out();
    }
  }

  private static CliHarness serving(String approval) throws IOException {
    return new CliHarness()
        .at("/v1/approvals", 200, "{\"items\": [" + approval + "]}")
        .at("/v1/approvals/r-9", 200, approval);
  }

  @Test
  void aDecisionSaysIfItFellBackToTheAdministratorsKey(@TempDir Path data) throws IOException {
    try (CliHarness cli = serving("{\"id\": \"r-9\", \"status\": \"approved\"}")) {
      assertThat(cli.run("approve", "r-9", "--data", data.toString()).err()).isEmpty();
      Files.writeString(data.resolve("admin.key"), "secret");
      assertThat(cli.run("approve", "r-9", "--data", data.toString()).err()).contains("admin.key");
    }
  }

  @Test
  void aMisspeltVerbGetsASuggestion() {
    assertThat(CliHarness.plain("approvals", "aprove", "r-9").err())
        .containsPattern("Did you mean.*approvals approve");
    assertThat(CliHarness.plain("approvals", "r-9", "aprove").err())
        .containsPattern("Did you mean.*approvals approve");
    assertThat(CliHarness.plain("approvals", "r-9", "--jsn").err()).contains("solutions: --json");
  }

  @Test
  void theRequesterOfACallIsNamedWithTheEndUserWhoConfirmed() {
    var approval = JsonNodeFactory.instance.objectNode().put("requestedBy", "service:shop");
    approval.putObject("details").put("endUser", "ann").put("confirmed", true);
    assertThat(ApprovalsCommand.requester(approval)).isEqualTo("service:shop");
    assertThat(ApprovalsCommand.requester(approval.put("tool", "refund")))
        .isEqualTo("service:shop for \"ann\" (confirmed)");
  }

  @Test
  void onlyAKnownArgumentCanBeSetAndAnEditIsPrinted() throws Exception {
    String approval =
        """
        {"id": "r-4", "tool": "pay", "arguments": {"amount": 900},
         "details": {"lastEdit": {"by": "user:cat", "before": {"amount": 100}}}}
        """;
    String tool =
        """
        {"parameters": {"properties": {"fee": {"type": "number"}}}}
        """;
    try (CliHarness cli =
        new CliHarness()
            .at("/v1/approvals", 200, "{\"items\": [" + approval + "]}")
            .at("/v1/approvals/r-4", 200, approval)
            .at("/v1/tools/pay", 200, tool)) {
      assertThat(cli.run("approve", "r-4", "--set", "amout=5").err()).contains("no argument amout");
      assertThat(cli.run("approve", "r-4", "--set", "fee=two").err()).contains("The field fee");
      assertThat(cli.bodies).noneMatch(it -> it.contains("decision"));
      assertThat(cli.run("approve", "r-4", "--set", "fee=5").out())
          .contains("user:cat changed", "100", "900");
      assertThat(cli.bodies).anyMatch(it -> it.contains("\"fee\":5"));
    }
  }

  @Test
  void aPersonAtATerminalSeesAnEditBeforeApprovingIt() throws Exception {
    String approval =
        """
        {"id": "r-4", "tool": "pay", "status": "open", "arguments": {"amount": 900}, "argumentsHash": "h9",
         "details": {"lastEdit": {"by": "user:cat", "before": {"amount": 100}}}}
        """;
    System.setProperty("signalbox.asks", "true");
    try (CliHarness cli =
        new CliHarness()
            .at("/v1/approvals", 200, "{\"items\": [" + approval + "]}")
            .at("/v1/approvals/r-4", 200, approval)) {
      assertThat(cli.run("approve", "r-4").err()).contains("900", "--arguments-hash h9");
      assertThat(cli.bodies).noneMatch(it -> it.contains("decision"));
      cli.run("approve", "r-4", "--arguments-hash", "h9");
      assertThat(cli.bodies).anyMatch(it -> it.contains("decision") && it.contains("h9"));
    } finally {
      System.clearProperty("signalbox.asks");
    }
  }

  @Test
  void aPersonAtATerminalMustNameALaterRequest() throws Exception {
    String approval = "{\"id\": \"r-%d\", \"status\": \"open\", \"request\": %1$d}";
    System.setProperty("signalbox.asks", "true");
    try (CliHarness cli =
        new CliHarness()
            .at("/v1/approvals/r-1", 200, approval.formatted(1))
            .at("/v1/approvals/r-2", 200, approval.formatted(2))) {
      assertThat(cli.run("approve", "r-2").err()).contains("--request 2");
      assertThat(cli.bodies).noneMatch(it -> it.contains("decision"));
      cli.run("approve", "r-2", "--request", "2");
      cli.run("approve", "r-1");
      assertThat(cli.bodies)
          .contains(
              "{\"decision\":\"approve\",\"request\":2}",
              "{\"decision\":\"approve\",\"request\":1}");
    } finally {
      System.clearProperty("signalbox.asks");
    }
  }
}
