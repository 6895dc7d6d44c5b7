package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code defaults} command, which shows, takes or undoes the step to the safe defaults. */
@CommandLine.Command(
    name = "defaults",
    description = {
      "Show the defaults, turn on the safe ones (0.7), or undo that (0.6).",
      "See docs/administration/safe-defaults.md."
    })
final class DefaultsCommand extends ServerCommand {
  private static final String PATH = "/v1/access-settings";
  private static final String SAFE = "0.7";

  @Parameters(
      arity = "0..1",
      paramLabel = "0.7|0.6",
      description = "The release whose defaults are to apply.")
  private Optional<String> release = Optional.empty();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(names = "--dry-run", description = "Change nothing, and show what would stop working.")
  private boolean dryRun;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (release.filter(it -> !it.matches("0\\.[67]")).isPresent()
        || (release.isEmpty() && (yes || dryRun))) {
      throw usage("Name the release 0.7 for the safe defaults, or 0.6 to undo them.");
    }
    JsonNode current = client.get(PATH);
    if (release.isEmpty() || release.get().equals(SAFE) == current.has("defaults")) {
      return showLine(current, describe(current));
    }
    ObjectNode change = CliJson.object().put("defaults", release.get());
    JsonNode preview = client.put(PATH + "?dryRun=true", change);
    // With --json, standard output has only the result.
    printPreview(preview, isJsonOutput() ? TerminalWriter.standardError() : out);
    if (dryRun) {
      return showLine(preview, preview.path("notice").asText());
    }
    if (!yes
        && !InputReader.confirm(
            preview.has("defaults")
                ? "Turn the safe defaults on?"
                : "Turn the safe defaults off?")) {
      throw CliException.local("The defaults were not changed.", "Answer yes, or pass --yes.");
    }
    JsonNode changed = client.put(PATH, change);
    return showLine(changed, describe(changed));
  }

  private static String describe(JsonNode settings) {
    return settings.has("defaults")
        ? "The safe defaults of 0.7 are on."
        : "The safe defaults are off, so the gateway keeps its earlier behaviour. Turn them on with `signalbox server defaults 0.7`.";
  }

  private static void printPreview(JsonNode preview, TerminalWriter to) {
    if (!preview.has("defaults")) {
      to.println("Workflow versions that were deployed with the safe defaults keep their meaning.");
      if (preview.path("separation").asText().equals("off")) {
        to.println(
            "Separation is off again afterwards, so teams can read each other's content, also from the time since the step.");
      }
      if (preview.path("memberDefault").asBoolean()) {
        to.println("Keys without a team or a role can do everything except administration again.");
      }
      return;
    }
    if (preview.path("keys").isEmpty() && preview.path("definitions").isEmpty()) {
      to.println("No key or definition is known to stop working.");
      return;
    }
    to.println("These would stop working:");
    preview.path("keys").forEach(it -> to.printFields(it, "  key {id} of {principal}: {reason}"));
    preview.path("definitions").forEach(it -> to.printFields(it, "  {kind} {name}: {reason}"));
  }
}
