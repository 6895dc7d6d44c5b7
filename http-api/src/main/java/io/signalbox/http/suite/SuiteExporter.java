package io.signalbox.http.suite;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.suite.Pseudonymizer;
import io.signalbox.protocol.suite.Suite;
import io.signalbox.protocol.suite.SuiteCase;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns one page of a suite into pseudonymised files, and says what the user must check in them.
 */
record SuiteExporter(Pseudonymizer pseudonymizer, Pseudonymizer.Rules rules, Suite suite) {
  /** The detectors read a page of this length well within the time limit of a request. */
  private static final int PAGE_LENGTH = 3 << 20;

  /** In Base64, a file of this size just fits into a request with the default limit. */
  private static final int IMPORTABLE_BYTES = 11 << 20;

  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]++");

  /** A case before and after its values were replaced. */
  private record ExportedCase(String name, CaseContent original, Pseudonymizer.Result result) {}

  /**
   * Returns a page of the export. The first one has the manifest.
   *
   * @param after the name of the last case of the previous page, or an empty text
   */
  ObjectNode export(List<SuiteCase> all, String after, Function<SuiteCase, CaseContent> load) {
    ObjectNode page = Json.object();
    ArrayNode files = page.putArray("files");
    ObjectNode counts = page.putObject("pseudonyms");
    ArrayNode warnings = page.putArray("warnings");
    List<String> ready =
        all.stream()
            .filter(it -> it.status() == SuiteCase.Status.READY)
            .map(SuiteCase::name)
            .toList();

    // The suite's checks apply to every case, so a value in them needs one pseudonym in all files.
    Map<String, String> shared = new HashMap<>(apply(definition(), Set.of(), Map.of()).values());
    List<ExportedCase> cases = new ArrayList<>();
    long length = 0;
    for (SuiteCase saved : all) {
      if (saved.status() == SuiteCase.Status.READY && saved.name().compareTo(after) > 0) {
        if (length > PAGE_LENGTH) {
          page.put("nextCursor", suite.revision() + "/" + cases.getLast().name());
          break;
        }
        cases.add(pseudonymize(saved.name(), load.apply(saved), shared));
        length += cases.getLast().result().document().toString().length();
      }
    }
    Map<String, String> learned = findValuesInDefinition(cases, shared);
    if (!learned.isEmpty()) {
      shared.putAll(learned);
      cases.replaceAll(it -> pseudonymize(it.name(), it.original(), shared));
    }

    Map<String, String> names = new HashMap<>();
    cases.forEach(
        it ->
            names.put(
                it.name(), fileName(it.name(), after.isEmpty() ? it.result().values() : Map.of())));
    if (after.isEmpty()) {
      ready.forEach(it -> names.computeIfAbsent(it, _ -> fileName(it, Map.of())));
      files
          .addObject()
          .put("path", SuiteFile.MANIFEST)
          .put("content", manifest(names.values(), shared));
      all.stream()
          .filter(it -> it.status() != SuiteCase.Status.READY)
          .forEach(
              it ->
                  warnings.add(
                      "The case '%s' is %s, so it was left out."
                          .formatted(it.name(), it.status().text())));
    } else {
      // The manifest went out with the first page, so it is too late to change it.
      Stream.concat(
              learned.isEmpty()
                  ? Stream.empty()
                  : Stream.of("A check or the description of the suite"),
              cases.stream()
                  .filter(
                      it -> !fileName(it.name(), it.result().values()).equals(names.get(it.name())))
                  .map(it -> "The name of the case '" + it.name() + "'"))
          .forEach(
              it ->
                  warnings.add(
                      it
                          + " has a value that was replaced in a case. Name it in \"replace\" and export again."));
    }
    for (ExportedCase it : cases) {
      String name = Objects.requireNonNull(names.get(it.name()));
      files
          .addObject()
          .put("path", SuiteFile.casePath(name))
          .put("content", write(it, name, warnings::add));
      it.result()
          .counts()
          .forEach((kind, count) -> counts.put(kind, counts.path(kind).asInt() + count));
    }
    return page;
  }

  private JsonNode definition() {
    return Json.object().put("description", suite.description()).set("checks", suite.checks());
  }

  /**
   * Returns the values that the cases reveal as sensitive, and that the suite's definition has
   * without a cue.
   */
  private Map<String, String> findValuesInDefinition(
      List<ExportedCase> cases, Map<String, String> shared) {
    String text = definition().toString().toLowerCase(Locale.ROOT);
    Map<String, String> found = new HashMap<>();
    for (ExportedCase it : cases) {
      it.result()
          .values()
          .forEach(
              (value, kind) -> {
                if (!shared.containsKey(value) && text.contains(value.toLowerCase(Locale.ROOT))) {
                  found.putIfAbsent(value, kind);
                }
              });
    }
    return found.isEmpty()
            || apply(definition(), Set.of(), found)
                .document()
                .equals(apply(definition(), Set.of(), Map.of()).document())
        ? Map.of()
        : found;
  }

  private Pseudonymizer.Result apply(
      JsonNode document, Set<String> keep, Map<String, String> known) {
    Set<String> kept = new HashSet<>(rules.keep());
    kept.addAll(keep);
    return pseudonymizer.apply(
        document,
        new Pseudonymizer.Rules(rules.tenant(), rules.key(), kept, rules.replace(), known));
  }

  private String manifest(Collection<String> cases, Map<String, String> shared) {
    ObjectNode fields = Json.object().put("name", suite.name());
    fields.setAll((ObjectNode) apply(definition(), Set.of(), shared).document());
    return SuiteFile.write(
        SuiteFile.SUITE_FORMAT, fields.set("cases", Json.tree(cases.stream().sorted().toList())));
  }

  /** A name that holds a sensitive value is replaced as a whole. */
  private String fileName(String name, Map<String, String> known) {
    JsonNode text = TextNode.valueOf(name);
    return apply(text, Set.of(), known).document().equals(text)
        ? name
        : "case-" + HexFormat.of().formatHex(rules.key().hmac(name), 0, 6);
  }

  private ExportedCase pseudonymize(String name, CaseContent content, Map<String, String> shared) {
    Recording recording = content.parseRecording();
    Set<String> tools = new HashSet<>();
    recording.tools().forEach(it -> tools.add(it.name()));
    recording.toolSteps().forEach(it -> tools.add(it.tool()));
    ObjectNode document = content.toJson();
    // The IDs of runs and threads mean nothing on another gateway.
    ((ObjectNode) document.at("/recording/source"))
        .put("id", "")
        .<ObjectNode>set("runs", Json.MAPPER.createArrayNode())
        .putArray("threads");
    return new ExportedCase(name, content, apply(document, tools, shared));
  }

  private static String write(ExportedCase exported, String fileName, Consumer<String> warnings) {
    CaseContent content = CaseContent.fromJson(exported.result().document());
    ((ObjectNode) content.recording().path("source")).put("id", fileName);
    Recording recording;
    try {
      recording = content.parseRecording();
    } catch (RefusalException e) {
      throw ProblemException.invalid(
          "The case '%s' would not replay with these replacements. %s"
              .formatted(exported.name(), e.refusal().detail()));
    }
    if (exported.result().hasBinaryData()) {
      warnings.accept(
          "The case '%s' has encoded data, such as an image or a document, in which nothing was replaced."
              .formatted(exported.name()));
    }
    findUnknowable(exported.original().parseRecording(), recording, content.input())
        .ifPresent(
            tool ->
                warnings.accept(
                    "In the case '%s', a call of %s has a pseudonym for a value that the agent got from no input, model or tool. If the agent's code contains that value, name it in \"keep\", or the call will differ."
                        .formatted(exported.name(), tool)));
    String text = SuiteFiles.writeCase(content);
    if (text.getBytes(StandardCharsets.UTF_8).length > IMPORTABLE_BYTES) {
      warnings.accept(
          "The file of the case '%s' is so large that importing it needs a higher signalbox.http.body-limit."
              .formatted(exported.name()));
    }
    return text;
  }

  /** Returns a tool whose arguments have a pseudonym that an agent in a replay is never told. */
  private static Optional<String> findUnknowable(
      Recording original, Recording replaced, JsonNode input) {
    Set<String> told = wordsOf(input);
    for (int i = 0; i < replaced.steps().size(); i++) {
      RecordedStep step = replaced.steps().get(i);
      if (step instanceof RecordedStep.ToolStep call
          && !call.local()
          && original.steps().get(i) instanceof RecordedStep.ToolStep before) {
        Set<String> pseudonyms = wordsOf(call.arguments());
        pseudonyms.removeAll(wordsOf(before.arguments()));
        if (!told.containsAll(pseudonyms)) {
          return Optional.of(call.tool());
        }
      }
      step.outcome().ifPresent(it -> told.addAll(wordsOf(Json.tree(it))));
    }
    return Optional.empty();
  }

  private static Set<String> wordsOf(JsonNode node) {
    return WORD.matcher(
            node.toString().replaceAll("\\\\++[nrt]?|%40|%20", " ").toLowerCase(Locale.ROOT))
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toCollection(HashSet::new));
  }
}
