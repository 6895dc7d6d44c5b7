package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MainTest {
  @TempDir private Path folder;

  @Test
  void wrongUsageExitsWithTwoAndListsTheChoices() {
    var nothing = CliHarness.plain();
    assertThat(nothing.exit()).isEqualTo(2);
    assertThat(nothing.err()).contains("Missing required subcommand").contains("approvals");
    assertThat(CliHarness.plain("frobnicate").exit()).isEqualTo(2);
    assertThat(CliHarness.plain("watch").exit()).isEqualTo(2);
    assertThat(CliHarness.plain("runs", "--help").exit()).isZero();
  }

  @Test
  void aCommandForBudgetsLeadsToTheRealOnes() {
    for (String words : new String[] {"budgets list", "budgets", "budget set a", "help budgets"}) {
      var result = CliHarness.plain(words.split(" ", -1));
      assertThat(result.exit()).isEqualTo(2);
      assertThat(result.err()).as(words).contains("`signalbox teams`", "resources list budgets");
    }
    assertThat(CliHarness.plain("frobnicate").err()).doesNotContain("resources list budgets");
  }

  @Test
  void helpForAnUnknownCommandIsAUsageError() {
    var result = CliHarness.plain("frobnicate", "--help");
    assertThat(result.exit()).isEqualTo(2);
    assertThat(result.err())
        .contains("'frobnicate'")
        .isEqualTo(CliHarness.plain("frobnicate").err());
    assertThat(CliHarness.plain("help", "frobnicate").exit()).isEqualTo(2);
  }

  @Test
  void helpForACommandOfTheLauncherSucceeds() {
    String commands =
        "build test package bench version help start stop logs data-dir connector sandbox verify serve try";
    for (String command : commands.split(" ", -1)) {
      assertThat(CliHarness.plain("help", command, "--help").exit()).as(command).isZero();
    }
  }

  @Test
  void anUnreachableServerExitsWithOneAndGivesARemedy() {
    var result = CliHarness.plain("runs", "--url", "http://127.0.0.1:1");
    assertThat(result.exit()).isEqualTo(1);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains("No server is reachable").contains("signalbox server start");
  }

  @Test
  void aProblemIsReportedWithEveryPointer() throws Exception {
    Path file = Files.writeString(folder.resolve("flow.yaml"), "document: {}\n");
    String problem =
        """
        {"type": "urn:x", "title": "Invalid", "status": 422, "detail": "the definition has faults",
         "errors": [{"pointer": "/do/0/a", "message": "unknown call"},
                    {"pointer": "/do/1/b", "message": "jq does not compile"}]}
        """;
    try (CliHarness server = new CliHarness().at("/v1/workflows", 422, problem)) {
      var result = server.run("deploy", file.toString());
      assertThat(result.exit()).isEqualTo(1);
      assertThat(result.err())
          .contains("the definition has faults")
          .contains("at /do/0/a  unknown call")
          .contains("at /do/1/b  jq does not compile")
          .contains("hint: Fix");
      assertThat(result.out()).isEmpty();
    }
  }

  @Test
  void anErrorShowsItsCodeAndTheHintForThatCode() throws Exception {
    String problem =
        """
        {"title": "Not Found", "status": 404, "code": "workflow_not_found"}
        """;
    try (CliHarness server = new CliHarness().at("/v1/runs", 404, problem)) {
      assertThat(server.run("runs").err())
          .contains("(404 workflow_not_found, GET /v1/runs")
          .contains("hint: Deploy it with `signalbox resources deploy FILE`.");
    }
  }

  @Test
  void runsAreATableForPeopleAndJsonForMachines() throws Exception {
    String page =
        """
        {"items": [{"id": "r1", "workflow": {"namespace": "demo", "name": "review",
          "version": "1.0.0"}, "status": "waiting", "startedAt": "2026-01-15T09:30:12Z",
          "waitingFor": ["approval"]}]}
        """;
    try (CliHarness server = new CliHarness().at("/v1/runs", 200, page)) {
      var people = server.run("runs");
      assertThat(people.exit()).isZero();
      assertThat(people.out()).contains("RUN").contains("demo/review:1.0.0").contains("approval");
      assertThat(people.out()).doesNotContain("\u001b");
      var machines = server.run("runs", "--json");
      assertThat(CliJson.parseLenient(machines.out()).at("/items/0/id").asText()).isEqualTo("r1");
    }
  }

  @Test
  void aRunIsStartedByNamespaceNameAndVersion() throws Exception {
    try (CliHarness server =
        new CliHarness().at("/v1/runs", 201, "{\"id\": \"r1\", \"status\": \"running\"}")) {
      var result = server.run("run", "demo/review:1.2.0", "{\"a\": 1}", "--label", "team=red");
      assertThat(result.exit()).isZero();
      var order = CliJson.parseLenient(server.bodies.getFirst());
      assertThat(order.at("/workflow/namespace").asText()).isEqualTo("demo");
      assertThat(order.at("/workflow/name").asText()).isEqualTo("review");
      assertThat(order.at("/workflow/version").asText()).isEqualTo("1.2.0");
      assertThat(order.at("/input/a").asInt()).isEqualTo(1);
      assertThat(order.at("/labels/team").asText()).isEqualTo("red");
    }
  }

  @Test
  void inputThatIsNotJsonIsRefusedBeforeAnythingIsSent() throws Exception {
    try (CliHarness server = new CliHarness()) {
      var result = server.run("run", "review", "{\"a\":");
      assertThat(result.exit()).isEqualTo(1);
      assertThat(result.err()).contains("is not JSON at line 1");
    }
  }

  @Test
  void aDecisionCarriesItsReason() throws Exception {
    String approval = "{\"id\": \"r1-9\", \"status\": \"rejected\", \"title\": \"Merge?\"}";
    try (CliHarness server = new CliHarness().at("/v1/approvals/r1-9/decisions", 200, approval)) {
      var result = server.run("reject", "r1-9", "--reason", "card data");
      assertThat(result.out()).contains("r1-9 is rejected");
      assertThat(server.bodies.getFirst())
          .isEqualTo("{\"decision\":\"reject\",\"reason\":\"card data\"}");
    }
  }

  @Test
  void aToolAnAgentAndAnUnknownThingAreDistinguishedByTheirFields() throws Exception {
    Path agent =
        Files.writeString(folder.resolve("a.json"), "{\"name\": \"a\", \"model\": \"x/y\"}");
    Path tool = Files.writeString(folder.resolve("t.json"), "{\"name\": \"t\", \"kind\": \"sql\"}");
    Path odd = Files.writeString(folder.resolve("o.json"), "{\"name\": \"o\"}");
    try (CliHarness server =
        new CliHarness()
            .at("/v1/agents/a", 201, "{\"name\": \"a\", \"version\": \"1\"}")
            .at("/v1/tools/t", 201, "{\"name\": \"t\", \"version\": \"1\"}")) {
      assertThat(server.run("deploy", agent.toString(), tool.toString()).exit()).isZero();
      assertThat(server.run("deploy", odd.toString()).err()).contains("neither a workflow");
    }
  }

  @Test
  void theInputOfARunIsReadFromAFileAsItIs() throws Exception {
    Path file = Files.writeString(folder.resolve("in.json"), "{\"say\": \"it's \\\"so\\\"\"}\n");
    try (CliHarness server =
        new CliHarness().at("/v1/runs", 201, "{\"id\": \"r1\", \"status\": \"running\"}")) {
      assertThat(server.run("run", "greet", "@" + file).exit()).isZero();
      assertThat(CliJson.parseLenient(server.bodies.getFirst()).at("/input/say").asText())
          .isEqualTo("it's \"so\"");
    }
  }

  @Test
  void approvalsSayThatThereAreMoreAndOneIsShownWithItsArguments() throws Exception {
    String one =
        """
        {"id": "a1", "status": "open", "title": "Pay?", "approvers": ["role:boss"],
         "arguments": {"amount": 40}}\
        """;
    try (CliHarness server =
        new CliHarness()
            .at("/v1/approvals", 200, "{\"items\": [%s], \"nextCursor\": \"c2\"}".formatted(one))
            .at("/v1/approvals/a1", 200, one)) {
      assertThat(server.run("approvals", "--limit", "1").out()).contains("Next page: --cursor c2");
      assertThat(server.run("approvals", "a1").out()).contains("Pay?", "\"amount\" : 40");
    }
  }

  @Test
  void ofSeveralFilesEachFaultyOneIsNamedAndTheOthersAreDeployed() throws Exception {
    Path bad = Files.writeString(folder.resolve("bad.yaml"), "document: {}\n");
    Path agent = Files.writeString(folder.resolve("a.json"), "{\"name\": \"a\", \"model\": \"m\"}");
    try (CliHarness server =
        new CliHarness()
            .at("/v1/workflows", 422, "{\"title\": \"Invalid\", \"status\": 422}")
            .at("/v1/agents/a", 200, "{\"name\": \"a\", \"version\": 1}")) {
      var result = server.run("deploy", bad.toString(), agent.toString());
      assertThat(result.exit()).isEqualTo(1);
      assertThat(result.err()).contains("bad.yaml: Invalid");
      assertThat(result.out()).contains("deployed a 1");
    }
  }

  @Test
  void aCallOfUnknownOutcomeIsSettledByNamingItsRun() throws Exception {
    String run =
        """
        {"id": "r1", "status": "waiting",
         "waitingFor": [{"kind": "outcome", "task": "/do/0/pay", "id": "r1-4"}]}\
        """;
    try (CliHarness server =
        new CliHarness().at("/v1/runs/r1", 200, run).at("/v1/runs/r1/resolve", 202, run)) {
      assertThat(server.run("resolve", "r1", "succeeded", "--reason", "seen").exit()).isZero();
      assertThat(CliJson.parseLenient(server.bodies.getLast()))
          .isEqualTo(
              CliJson.parseLenient(
                  """
                  {"task": "/do/0/pay", "call": "r1-4", "outcome": "succeeded", "reason": "seen"}\
                  """));
      assertThat(server.run("resolve", "r1", "succeeded", "--reason=x", "--result={\"a\":1}").out())
          .contains("recorded that call r1-4 succeeded with the result {\"a\":1}.");
      assertThat(server.run("resolve", "r1", "failed", "--reason=x").out())
          .contains("recorded that call r1-4 failed.");
      assertThat(server.run("resolve", "r1", "retry", "--reason=x").out())
          .contains("recorded that call r1-4 had no effect");
    }
  }

  @Test
  void aWaitForAJobsAgentNamesItsKindOnce() throws Exception {
    String run =
        """
        {"id": "r1", "status": "waiting",
         "waitingFor": [{"kind": "caller", "id": "caller", "what": "pay"},
                        {"kind": "approval", "id": "r1-4", "what": "ship"}]}\
        """;
    try (CliHarness server = new CliHarness().at("/v1/runs/r1", 200, run)) {
      assertThat(server.run("runs", "r1").out())
          .contains("for caller pay", "for approval r1-4 ship");
    }
  }
}
