package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.TerminalEscaper;
import io.signalbox.cli.TerminalWriter;
import io.signalbox.cli.litellm.SettingOutcome.Status;
import io.signalbox.cli.resource.YamlPrinter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code import-litellm} command, which writes resource files and needs no gateway. */
@CommandLine.Command(
    name = "import-litellm",
    mixinStandardHelpOptions = true,
    description = {
      "Convert a LiteLLM configuration to resource files, and list what is left out.",
      "See docs/guides/move-from-litellm.md."
    })
public final class ImportLiteLlmCommand implements Callable<Integer> {
  private static final String REPORT = "NOT-IMPORTED.md";

  /** {@code apply} does not read hidden files. */
  private static final String KEYS = ".keys.json";

  private static final int MAX_SHOWN_PER_REASON = 10;

  @Parameters(index = "0", paramLabel = "CONFIG", description = "LiteLLM's config.yaml.")
  private Path config = Path.of("");

  @Parameters(index = "1", paramLabel = "DIR", description = "A new or empty folder for the files.")
  private Path folder = Path.of("");

  @Option(
      names = "--keys",
      paramLabel = "FILE",
      description = "An export of LiteLLM's keys, teams and budgets.")
  private Optional<Path> database = Optional.empty();

  @Option(names = "--json", description = "Print JSON, which also lists the imported settings.")
  private boolean json;

  private final TerminalWriter out = TerminalWriter.standardOutput();
  private final TerminalWriter err = TerminalWriter.standardError();

  @Override
  public Integer call() throws CliException {
    LiteLlmImport result = LiteLlmImport.read(config, database, System.getenv(), Instant.now());
    Map<String, String> files = render(result);
    write(files);
    if (json) {
      out.printJson("", toJson(result, files));
    } else {
      describe(result, MAX_SHOWN_PER_REASON).forEach(out::println);
      printSummary(result);
    }
    var skipped = result.settings().stream().filter(it -> it.status() == Status.SKIPPED);
    long leftOut = skipped.filter(it -> it.path().matches("/(model_list|keys)(/\\d+)?")).count();
    if (leftOut > 0) {
      TerminalWriter.warn(
          "Deployments and keys that were left out: %d. %s gives the reasons."
              .formatted(leftOut, REPORT));
    }
    List<SettingOutcome> lost = result.lostLimits();
    if (!lost.isEmpty()) {
      TerminalWriter.warn(
          "Imported keys can use more than in LiteLLM. Limits that were not kept: %d. Read %s and correct the budgets before you import the keys."
              .formatted(lost.size(), REPORT));
      lost.stream().limit(MAX_SHOWN_PER_REASON).forEach(it -> err.println("  " + it.position()));
    }
    for (List<String> lines :
        List.of(describeUnpriced(result, MAX_SHOWN_PER_REASON), describeEstimated(result))) {
      if (!lines.isEmpty()) {
        TerminalWriter.warn(lines.getFirst());
        lines.stream().skip(1).forEach(err::println);
      }
    }
    return 0;
  }

  private static List<String> describeEstimated(LiteLlmImport result) {
    List<String> models = result.estimatedModels();
    String warning =
        "Models without a known price: %d. Their calls count an estimate of up to $15 and $75 per million tokens. Run `signalbox prices import` with LiteLLM's price list after apply, or add prices to providers.yaml."
            .formatted(models.size());
    return models.isEmpty()
        ? List.of()
        : Stream.concat(Stream.of(warning), models.stream().map(it -> "  " + it)).toList();
  }

  private static List<String> describeUnpriced(LiteLlmImport result, int max) {
    List<String> models = result.unpricedModels();
    if (models.isEmpty()) {
      return List.of();
    }
    String warning =
        "Budgets may count calls as free. Models with a private address and no price: %d. Such a model costs nothing, and a used-up budget does not stop it. Add prices to providers.yaml, or add `unpriced: estimate` to the budgets to refuse such calls."
            .formatted(models.size());
    return Stream.concat(Stream.of(warning), models.stream().limit(max).map(it -> "  " + it))
        .toList();
  }

  private static Map<String, String> render(LiteLlmImport result) {
    Map<String, String> files = new TreeMap<>();
    for (var it : result.resources().entrySet()) {
      String yaml = YamlPrinter.print(it.getKey().toDocument(it.getValue()));
      files.merge(it.getKey().kind() + "s.yaml", yaml, (earlier, next) -> earlier + "---\n" + next);
    }
    List<String> lines = new ArrayList<>(describe(result, Integer.MAX_VALUE));
    lines.addAll(describeUnpriced(result, Integer.MAX_VALUE));
    lines.addAll(describeEstimated(result));
    var report = new StringBuilder("# LiteLLM settings that were changed or not imported\n\n");
    for (String line : lines) {
      report.append(line.isEmpty() ? "\n" : "    " + TerminalEscaper.escape(line) + "\n");
    }
    files.put(REPORT, report.toString());
    if (result.keyFile().has("keys")) {
      files.put(KEYS, result.keyFile().toPrettyString() + "\n");
      files.put(".gitignore", KEYS + "\n");
    }
    return files;
  }

  /** A file of an earlier import would otherwise bring back a resource that this one leaves out. */
  private void write(Map<String, String> files) throws CliException {
    try {
      try (Stream<Path> entries = Files.list(Files.createDirectories(folder))) {
        if (entries.findAny().isPresent()) {
          String message = folder + " is not empty, so nothing was written.";
          throw CliException.local(message, "Name a new folder, or delete this one.");
        }
      }
      for (Map.Entry<String, String> file : files.entrySet()) {
        Files.writeString(
            folder.resolve(file.getKey()), file.getValue(), StandardOpenOption.CREATE_NEW);
      }
    } catch (IOException e) {
      String message = "Cannot write to " + folder + ": " + e;
      throw CliException.local(message, "Check that it is a folder that you may write to.");
    }
  }

  /** Returns the lines that list the settings which were not carried over, grouped by reason. */
  private static List<String> describe(LiteLlmImport result, int maxPerReason) {
    List<String> lines = new ArrayList<>();
    for (Status status : List.of(Status.SKIPPED, Status.CHANGED)) {
      Map<String, List<SettingOutcome>> byReason = new LinkedHashMap<>();
      result.settings().stream()
          .filter(it -> it.status() == status)
          .forEach(it -> byReason.computeIfAbsent(it.note(), _ -> new ArrayList<>()).add(it));
      for (var reason : byReason.entrySet()) {
        List<SettingOutcome> settings = reason.getValue();
        lines.add((status == Status.SKIPPED ? "Not imported: " : "Changed: ") + reason.getKey());
        settings.stream().limit(maxPerReason).forEach(it -> lines.add("  " + it.position()));
        int omitted = settings.size() - maxPerReason;
        if (omitted > 0) {
          lines.add("  and %d more, which %s lists".formatted(omitted, REPORT));
        }
        lines.add("");
      }
    }
    return lines;
  }

  private void printSummary(LiteLlmImport result) {
    Map<Status, Long> counts =
        result.settings().stream()
            .collect(Collectors.groupingBy(SettingOutcome::status, Collectors.counting()));
    long carried = counts.getOrDefault(Status.CARRIED, 0L);
    long changed = counts.getOrDefault(Status.CHANGED, 0L);
    long skipped = counts.getOrDefault(Status.SKIPPED, 0L);
    out.println(
        "Settings: %d carried over, %d changed, %d not imported. Resources in %s: %d."
            .formatted(carried, changed, skipped, folder, result.resources().size()));
    if (result.resources().keySet().stream()
        .noneMatch(it -> it.kind().equals(RouteImporter.KIND))) {
      out.println(AnsiStyle.YELLOW.apply("warning"), " No model was imported.");
      return;
    }
    if (!result.variables().isEmpty()) {
      out.println("Set these environment variables: ", String.join(", ", result.variables()));
    }
    out.println("Next: signalbox apply ", folder);
    if (result.keyFile().has("keys")) {
      out.println("Then: signalbox keys import ", folder.resolve(KEYS));
    }
  }

  private static ObjectNode toJson(LiteLlmImport result, Map<String, String> files) {
    ObjectNode json = CliJson.object();
    files.keySet().forEach(json.putArray("files")::add);
    result.variables().forEach(json.putArray("variables")::add);
    result.unpricedModels().forEach(json.putArray("unpricedModels")::add);
    result.estimatedModels().forEach(json.putArray("estimatedModels")::add);
    json.putArray("settings");
    for (SettingOutcome it : result.settings()) {
      var entry = json.withArrayProperty("settings").addObject().put("file", it.file());
      entry
          .put("line", it.line())
          .put("path", it.path())
          .put("status", it.status().name().toLowerCase(Locale.ROOT))
          .put("note", it.note());
    }
    return json;
  }
}
