package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.TrustDeclarations;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The {@code apply} command, which has all files validated and then writes what differs. */
@CommandLine.Command(
    name = "apply",
    description = {
      "Validate resource files, and then make the gateway match them.",
      "If a file has an error, nothing changes.",
      "See docs/guides/configuration-in-git.md."
    })
public final class ApplyCommand extends ResourceFilesCommand {
  private static final String UNCHANGED = " Nothing was changed.";

  @Option(names = "--prune", description = "Delete the resources that the folder does not define.")
  private boolean prune;

  @Option(
      names = "--also-prune",
      paramLabel = "KIND",
      split = ",",
      description = "Prune a kind that holds data which no file restores: secret or knowledge.")
  private List<String> alsoPrune = new ArrayList<>();

  @Option(
      names = "--force",
      description = "Also undo the changes of leads, and prune what teams own.")
  private boolean force;

  @Option(names = "--dry-run", description = "Validate and list the changes without making them.")
  private boolean dryRun;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if ((prune && folders().isEmpty()) || (!prune && !alsoPrune.isEmpty())) {
      throw CliException.local(
          prune ? "--prune needs a folder, not only files." : "--also-prune needs --prune.",
          "Run `signalbox resources apply DIR --prune` with the folder that holds the whole configuration.");
    }
    GatewayKinds kinds = GatewayKinds.load(client);
    Set<String> keptKinds = keptKinds(kinds);
    ChangePlan checked =
        ChangePlan.check(
            client, readFiles(kinds), prune ? kinds.configuration() : List.of(), force);
    Predicate<PlannedChange> isKept =
        it -> it.keptFor().isPresent() || (it.is("delete") && keptKinds.contains(it.id().kind()));
    List<PlannedChange> kept = checked.changes().stream().filter(isKept).toList();
    List<PlannedChange> changes = checked.changes().stream().filter(isKept.negate()).toList();
    ChangePlan plan = new ChangePlan(checked.files(), changes);
    checkPrune(plan, kinds, folders());
    PlanExecutor executor = new PlanExecutor(client, plan, System.getenv());
    if (!executor.errors().isEmpty()) {
      throw refuse(executor.errors());
    }
    PlanExecutor.Outcome outcome;
    if (dryRun) {
      plan.differences().forEach(this::printChange);
      outcome = new PlanExecutor.Outcome(plan.differences(), List.of(), Optional.empty());
    } else {
      outcome = executor.execute(this::printChange);
    }
    var written = outcome.done().stream().filter(it -> !it.is("delete")).map(PlannedChange::id);
    List<McpConnectionStatus> connections =
        dryRun ? List.of() : McpConnectionStatus.await(client, written.toList());
    if (isJsonOutput()) {
      ObjectNode json = toJson(plan, outcome, kept);
      connections.forEach(it -> json.withArrayProperty("mcpServers").add(it.toJson()));
      printJson(json);
    } else {
      connections.forEach(it -> it.print(out));
      outcome.done().stream()
          .filter(it -> !dryRun && it.importsUndeclaredTools())
          .forEach(it -> TrustDeclarations.printQuestion(it.id().toString()));
      printSummary(plan, outcome, kept);
    }
    if (outcome.failure().isPresent()) {
      throw outcome.failure().get().inFile(outcome.notDone().getFirst().id().toString());
    }
    McpConnectionStatus.requireMatchingOverrides(client, connections);
    return 0;
  }

  private Set<String> keptKinds(GatewayKinds kinds) throws CliException {
    Set<String> kept = new HashSet<>();
    kinds.all().stream().filter(GatewayKinds.Kind::isProtected).forEach(it -> kept.add(it.name()));
    for (String word : alsoPrune) {
      kept.remove(kinds.require(word).name());
    }
    return kept;
  }

  private void printChange(PlannedChange change) {
    if (!isJsonOutput()) {
      AnsiStyle style = change.is("delete") ? AnsiStyle.RED : AnsiStyle.GREEN;
      String verb = dryRun ? "would " + change.action() : change.action() + "d";
      out.println(style.apply(verb), " ", change.id());
      if (change.is("update") && change.concernsTeam()) {
        change.diff().stream()
            .filter(it -> it.startsWith("+") || it.startsWith("-"))
            .forEach(it -> out.println("  ", it));
      }
    }
  }

  private void printSummary(
      ChangePlan plan, PlanExecutor.Outcome outcome, List<PlannedChange> kept) {
    List<PlannedChange> notDone = outcome.notDone();
    for (int i = 0; i < notDone.size(); i++) {
      String state = i > 0 ? "not attempted" : isInDoubt(outcome) ? "outcome unknown" : "failed";
      PlannedChange change = notDone.get(i);
      out.println(AnsiStyle.RED.apply(state), ": ", change.action(), " ", change.id());
    }
    for (PlannedChange change : kept) {
      var ofTeam = change.keptFor().map(team -> "belongs to the team " + team + "; --force");
      String reason = ofTeam.orElse("has no file; --also-prune " + change.id().kind());
      out.println(
          AnsiStyle.YELLOW.apply("kept"), " ", change.id(), ", which ", reason, " deletes it");
    }
    plan.warnings().forEach(it -> out.println(AnsiStyle.YELLOW.apply("warning"), " ", it));
    String counts =
        Stream.of("create", "update", "delete")
            .map(
                action ->
                    outcome.done().stream().filter(it -> it.is(action)).count()
                        + (dryRun ? " to " + action : " " + action + "d"))
            .collect(Collectors.joining(", "));
    String summary =
        counts + ", " + (plan.changes().size() - plan.differences().size()) + " unchanged.";
    String remainder =
        notDone.isEmpty() ? "" : " " + notDone.size() + " remain; run the command again to finish.";
    out.println(summary, dryRun ? " This was a dry run, so nothing was changed." : "", remainder);
  }

  /** Without a response, or after a server error, the write may have been stored. */
  private static boolean isInDoubt(PlanExecutor.Outcome outcome) {
    return outcome.failure().filter(it -> it.status() == 0 || it.status() >= 500).isPresent();
  }

  private ObjectNode toJson(
      ChangePlan plan, PlanExecutor.Outcome outcome, List<PlannedChange> kept) {
    ObjectNode json = CliJson.object().put("dryRun", dryRun);
    Function<PlannedChange, JsonNode> summary =
        it -> toJson(plan, it).retain("kind", "name", "action", "file");
    json.putArray("changes").addAll(outcome.done().stream().map(summary).toList());
    json.putArray("notDone").addAll(outcome.notDone().stream().map(summary).toList());
    json.putArray("kept").addAll(kept.stream().map(summary).toList());
    plan.warnings().forEach(json.putArray("warnings")::add);
    outcome
        .failure()
        .ifPresent(it -> json.put("error", it.summary()).put("inDoubt", isInDoubt(outcome)));
    return json.put("unchanged", plan.changes().size() - plan.differences().size());
  }

  /**
   * Refuses to prune by folders that look empty, foreign or partial, and so are probably not the
   * whole configuration of this gateway.
   */
  private static void checkPrune(ChangePlan plan, GatewayKinds kinds, List<Path> folders)
      throws CliException {
    List<PlannedChange> deletions = plan.changes().stream().filter(it -> it.is("delete")).toList();
    if (deletions.isEmpty()) {
      return;
    }
    boolean sharesResource =
        plan.changes().stream()
            .filter(it -> kinds.find(it.id().kind()).filter(GatewayKinds.Kind::isSingle).isEmpty())
            .anyMatch(it -> it.is("update") || it.is("unchanged"));
    if (!sharesResource) {
      throw CliException.local(
          "The folder defines none of the gateway's resources, so --prune would delete all %d of them."
                  .formatted(deletions.size())
              + UNCHANGED,
          "Check the folder and the gateway's URL. If both are right, apply without --prune first.");
    }
    Set<String> absentKinds = new LinkedHashSet<>();
    deletions.forEach(it -> absentKinds.add(it.id().kind()));
    plan.files().resources().keySet().forEach(it -> absentKinds.remove(it.kind()));
    if (!absentKinds.isEmpty() && folders.stream().noneMatch(ExportFolder::hasManifest)) {
      throw CliException.local(
          "The folder has no %s, so it may be only a part of the configuration."
                  .formatted(String.join(" and no ", absentKinds))
              + UNCHANGED,
          "Name the top folder. If this is the top folder, create the empty file %s in it."
              .formatted(ExportFolder.MANIFEST));
    }
  }
}
