package io.signalbox.evaluation.suite;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.pseudonym.Pseudonymizer;
import io.signalbox.evaluation.store.Suite;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.recording.RecordedHistory;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Turns a suite into pages of pseudonymised files, and says what the user must check in them. It
 * searches every case before it writes a file, so a value that one case reveals stays in no other.
 */
record SuiteExporter(Pseudonymizer pseudonymizer, Pseudonymizer.Rules rules, Suite suite) {
  /** The detectors read a page of this length well within the time limit of a request. */
  private static final int PAGE_LENGTH = 3 << 20;

  /** In Base64, a file of this size just fits into a request with the default limit. */
  private static final int IMPORTABLE_BYTES = 11 << 20;

  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]++");

  /** The gateway names a case by a digest of its source if the source's name is no file name. */
  private static final Pattern DIGEST_NAME = Pattern.compile(".*-[0-9a-f]{10}");

  /**
   * Returns a page of the export. The pages that only search have no files, and the first one with
   * files has the manifest and the list of replaced values.
   */
  ObjectNode export(
      List<SuiteCase> all, Optional<String> cursor, Function<SuiteCase, CaseContent> load) {
    var resumed = cursor.map(it -> ExportProgress.fromCursor(it, suite, rules.key()));
    ExportProgress progress = resumed.orElseGet(ExportProgress::start);
    ObjectNode page = Json.object();
    page.putArray("files");
    page.putObject("pseudonyms");
    page.putArray("replaced");
    page.putArray("warnings");
    if (cursor.isEmpty()) {
      find(definition(), progress);
    }
    var usable = all.stream().filter(it -> it.status() == SuiteCase.Status.READY);
    List<SuiteCase> ready = usable.sorted(Comparator.comparing(SuiteCase::name)).toList();
    long length = 0;
    for (SuiteCase saved : after(progress.scanned(), ready)) {
      if (length > PAGE_LENGTH) {
        return page.put("nextCursor", progress.toCursor(suite, rules.key()));
      }
      length += scan(saved.name(), load.apply(saved), progress);
      progress = progress.at(saved.name(), "");
    }

    Pseudonymizer.Replacer replacer =
        pseudonymizer.replacerOf(progress.values(), rules.keeping(progress.tools()));
    if (progress.written().isEmpty()) {
      addFile(page, SuiteFile.MANIFEST, manifest(ready, replacer));
      addReview(page, all, progress, replacer);
    }
    length = 0;
    for (SuiteCase saved : after(progress.written(), ready)) {
      if (length > PAGE_LENGTH) {
        return page.put("nextCursor", progress.toCursor(suite, rules.key()));
      }
      String name = fileName(saved, replacer);
      CaseContent content = load.apply(saved);
      // A decision that was made after its case was searched may have a value that would stay.
      if (cursor.isPresent()
          && !content.decisions().isEmpty()
          && !progress
              .values()
              .keySet()
              .containsAll(pseudonymizer.find(content.decisions(), rules).values().keySet())) {
        throw ProblemException.conflict(
            "A text of the case '%s' was decided during the export. Export the suite again."
                .formatted(saved.name()));
      }
      String text = write(saved.name(), content, name, replacer, page.withArray("warnings")::add);
      addFile(page, SuiteFile.casePath(name), text);
      length += text.length();
      progress = progress.at(progress.scanned(), saved.name());
    }
    return page;
  }

  private static List<SuiteCase> after(String name, List<SuiteCase> cases) {
    return cases.stream().filter(it -> it.name().compareTo(name) > 0).toList();
  }

  private static void addFile(ObjectNode page, String path, String content) {
    page.withArray("files").addObject().put("path", path).put("content", content);
  }

  /** Adds the values of a case to the progress, and returns the length of the case. */
  private int scan(String name, CaseContent content, ExportProgress progress) {
    Recording recording = content.parseRecording();
    recording.tools().forEach(it -> progress.tools().add(it.name()));
    recording.toolSteps().forEach(it -> progress.tools().add(it.tool()));
    JsonNode document = Json.object().put("case", name).setAll(portable(content));
    if (find(document, progress).hasBinaryData()) {
      progress.encoded().add(name);
    }
    return document.toString().length();
  }

  private Pseudonymizer.Findings find(JsonNode document, ExportProgress progress) {
    Pseudonymizer.Findings found = pseudonymizer.find(document, rules);
    found.values().forEach(progress.values()::putIfAbsent);
    progress.fields().addAll(found.fields());
    return found;
  }

  private void addReview(
      ObjectNode page,
      List<SuiteCase> all,
      ExportProgress progress,
      Pseudonymizer.Replacer replacer) {
    ObjectNode counts = page.withObjectProperty("pseudonyms");
    for (Pseudonymizer.Replacement it : replacer.replacements()) {
      page.withArray("replaced").add(Json.tree(it));
      counts.put(it.kind(), counts.path(it.kind()).asInt() + 1);
    }
    ArrayNode warnings = page.withArray("warnings");
    for (SuiteCase it : all) {
      if (it.status() != SuiteCase.Status.READY) {
        warnings.add(
            "The case '%s' is %s, so it was left out.".formatted(it.name(), it.status().text()));
      } else if (progress.encoded().contains(it.name())) {
        warnings.add(
            "The case '%s' has encoded data, such as an image or a document, in which nothing was replaced."
                .formatted(it.name()));
      }
    }
    var unused = rules.fields().stream().filter(it -> !progress.fields().contains(it)).sorted();
    unused.forEach(
        it -> warnings.add("No case has a value in the field '" + it + "'. Check its spelling."));
  }

  private JsonNode definition() {
    return Json.object().put("description", suite.description()).set("checks", suite.checks());
  }

  private String manifest(List<SuiteCase> cases, Pseudonymizer.Replacer replacer) {
    ObjectNode fields = Json.object().put("name", suite.name());
    fields.setAll((ObjectNode) replacer.apply(definition()));
    fields.setAll(suite.rules().toJson());
    List<String> names = cases.stream().map(it -> fileName(it, replacer)).sorted().toList();
    return SuiteFile.write(SuiteFile.SUITE_FORMAT, fields.set("cases", Json.tree(names)));
  }

  /**
   * A name that holds a sensitive value is replaced as a whole. So is one with an unkeyed digest,
   * with which a reader could confirm a guess of its source.
   */
  private String fileName(SuiteCase saved, Pseudonymizer.Replacer replacer) {
    String name = saved.name();
    boolean hasDigest =
        saved.source().kind().equals(SuiteCase.Source.FILE)
            ? DIGEST_NAME.matcher(name).matches()
            : name.endsWith("-" + CaseSaver.digest(saved.source()));
    // A case's name is in lower case, whatever the spelling of its source was.
    JsonNode spellings =
        Json.tree(List.of(name, name.toUpperCase(Locale.ROOT), saved.source().id()));
    boolean isSensitive = hasDigest || !replacer.apply(spellings).equals(spellings);
    return isSensitive ? "case-" + HexFormat.of().formatHex(rules.key().hmac(name), 0, 6) : name;
  }

  /** The IDs of runs and threads mean nothing on another gateway. */
  private static ObjectNode portable(CaseContent content) {
    ObjectNode document = content.toJson();
    var source = ((ObjectNode) document.at("/recording/source")).put("id", "");
    source.<ObjectNode>set("runs", Json.MAPPER.createArrayNode()).putArray("threads");
    return document;
  }

  private static String write(
      String name,
      CaseContent original,
      String fileName,
      Pseudonymizer.Replacer replacer,
      Consumer<String> warnings) {
    CaseContent content = CaseContent.fromJson(replacer.apply(portable(original)));
    ((ObjectNode) content.recording().path("source")).put("id", fileName);
    Recording recording;
    try {
      recording = content.parseRecording();
    } catch (RefusalException e) {
      throw ProblemException.invalid(
          "The case '%s' would not replay with these replacements. %s"
              .formatted(name, e.refusal().detail()));
    }
    findUnknowable(original.parseRecording(), recording, content.input())
        .ifPresent(
            tool ->
                warnings.accept(
                    "In the case '%s', a call of %s has a pseudonym for a value that the agent got from no input, model or tool. If the agent's code contains that value, name it in \"keep\", or the call will differ."
                        .formatted(name, tool)));
    String text = SuiteFile.writeCase(content);
    if (text.getBytes(StandardCharsets.UTF_8).length > IMPORTABLE_BYTES) {
      warnings.accept(
          "The file of the case '%s' is so large that importing it needs a higher signalbox.http.body-limit."
              .formatted(name));
    }
    return text;
  }

  /** Returns a tool whose arguments have a pseudonym that an agent in a replay is never told. */
  private static Optional<String> findUnknowable(
      Recording original, Recording replaced, JsonNode input) {
    Set<String> told = wordsOf(input);
    told.addAll(wordsOf(replaced.input().path(RecordedHistory.FIELD)));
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

  /**
   * What the earlier pages of an export have found and written. It travels in the cursor, encrypted
   * with the suite's key, so that any node can continue and the gateway stores no copy of the
   * values. The collections are mutable, and belong to one request.
   *
   * @param scanned the name of the last case that was searched for values
   * @param written the name of the last case whose file was returned
   * @param values the kind of each sensitive value
   * @param tools the names of the recorded tools, which are never replaced
   * @param fields the fields that the caller has named and that had a value
   * @param encoded the cases that have encoded data
   */
  private record ExportProgress(
      String scanned,
      String written,
      Map<String, String> values,
      Set<String> tools,
      Set<String> fields,
      Set<String> encoded) {
    /** In Base64, a cursor of this size fits into a request with the default limit. */
    private static final int MAX_BYTES = 8 << 20;

    static ExportProgress start() {
      return new ExportProgress(
          "", "", new TreeMap<>(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    }

    ExportProgress at(String lastScanned, String lastWritten) {
      return new ExportProgress(lastScanned, lastWritten, values, tools, fields, encoded);
    }

    String toCursor(Suite suite, ContentCipher key) {
      byte[] json = Json.tree(this).toString().getBytes(StandardCharsets.UTF_8);
      if (json.length > MAX_BYTES) {
        throw ProblemException.invalid(
                "The suite has more than %d MiB of distinct values to replace. Split it into smaller suites."
                    .formatted(MAX_BYTES >> 20))
            .withCode(ErrorCode.LIMIT_EXCEEDED);
      }
      return suite.revision() + "/" + Base64.getUrlEncoder().encodeToString(key.encrypt(json));
    }

    static ExportProgress fromCursor(String cursor, Suite suite, ContentCipher key) {
      if (!cursor.startsWith(suite.revision() + "/")) {
        throw ProblemException.conflict(
                "The suite has changed since the first page. Export it again.")
            .withCode(ErrorCode.INVALID_CURSOR);
      }
      try {
        byte[] encrypted =
            Base64.getUrlDecoder().decode(cursor.substring(suite.revision().length() + 1));
        return Json.MAPPER.readValue(key.decrypt(encrypted), ExportProgress.class);
      } catch (IllegalArgumentException | IOException _) {
        throw ProblemException.conflict(
                "The cursor is not one of this export. Export the suite again.")
            .withCode(ErrorCode.INVALID_CURSOR);
      }
    }
  }
}
