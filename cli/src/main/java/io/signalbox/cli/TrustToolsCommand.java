package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code trust} command, which declares whether outsiders can write to tools' results. */
@CommandLine.Command(
    name = "trust",
    description = {
      "Declare that outsiders cannot write to tools' results.",
      "See docs/administration/prompt-injection.md#declare-a-tools-trust."
    })
final class TrustToolsCommand extends ServerCommand {
  @Parameters(
      paramLabel = "TOOL",
      description = "The gateway's tools. With --ask, * stands for any text.")
  private List<String> tools = new ArrayList<>();

  @Option(
      names = "--local",
      arity = "1..*",
      paramLabel = "TOOL",
      description =
          "Tools that clients execute themselves. This applies to every client with a tool of that name.")
  private List<String> localTools = new ArrayList<>();

  @Option(names = "--revoke", description = "Declare the results untrusted instead.")
  private boolean revoke;

  @Option(names = "--ask", description = "Ask about each tool that has no declaration.")
  private boolean ask;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (ask && (revoke || !localTools.isEmpty())) {
      throw usage("--ask cannot be combined with --revoke or --local.");
    }
    if (!ask && tools.isEmpty() && localTools.isEmpty()) {
      throw usage("Name at least one tool, or add --ask.");
    }
    Map<String, Boolean> answers = new LinkedHashMap<>();
    if (ask) {
      answers.putAll(
          askAbout(
              client.getAll("/v1/tools").stream()
                  .filter(this::needsAnswer)
                  .sorted(Comparator.comparing(it -> it.path("name").asText()))
                  .toList()));
    } else {
      tools.forEach(it -> answers.put(it, !revoke));
    }
    var declarations = new TrustDeclarations(client);
    List<JsonNode> rows = new ArrayList<>();
    for (var it : answers.entrySet()) {
      declarations.add(it.getKey(), it.getValue());
      rows.add(row(it.getKey(), "gateway", it.getValue()));
    }
    declarations.addLocal(localTools, !revoke);
    localTools.forEach(it -> rows.add(row(it, "client", !revoke)));
    declarations.save();
    return printItems(rows, "No tool was declared.", "tool", "executedBy", "results");
  }

  private static JsonNode row(String tool, String executor, boolean isTrusted) {
    return CliJson.object()
        .put("tool", tool)
        .put("executedBy", executor)
        .put("results", isTrusted ? "trusted" : "untrusted");
  }

  private boolean needsAnswer(JsonNode tool) {
    String name = tool.path("name").asText();
    return !tool.has("taint")
        && TrustDeclarations.isDeclarable(tool)
        && (tools.isEmpty() || tools.stream().anyMatch(it -> CliNamePattern.matches(it, name)));
  }

  /** Only a plain no trusts a tool. The end of the input leaves the remaining tools undeclared. */
  private static Map<String, Boolean> askAbout(List<JsonNode> undeclared) {
    TerminalWriter questions = TerminalWriter.standardError();
    Iterator<String> lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
            .lines()
            .iterator();
    Map<String, Boolean> answers = new LinkedHashMap<>();
    for (JsonNode tool : undeclared) {
      String name = tool.path("name").asText();
      questions.println(
          AnsiStyle.BOLD.apply(name),
          ": ",
          DisplayFormat.truncate(tool.path("description").asText(), 100));
      questions.prompt(
          "Can outsiders write to its results, as with emails or reviews? [yes/no/SKIP] ");
      if (!lines.hasNext()) {
        questions.println();
        break;
      }
      switch (lines.next().strip().toLowerCase(Locale.ROOT)) {
        case "n", "no" -> answers.put(name, true);
        case "y", "yes" -> answers.put(name, false);
        default -> questions.println("Skipped. Its results stay untrusted.");
      }
    }
    return answers;
  }
}
