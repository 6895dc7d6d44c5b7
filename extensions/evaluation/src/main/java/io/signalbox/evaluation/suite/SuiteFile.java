package io.signalbox.evaluation.suite;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Ascii;
import io.signalbox.evaluation.store.NewSuiteCase;
import io.signalbox.evaluation.store.Suite;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.evaluation.store.SuiteImport;
import io.signalbox.evaluation.store.SuiteStore;
import io.signalbox.evaluation.store.TextDecisions;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.http.core.JsonTextValidator;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * One file of an exported suite. Reading accepts what editors and git do to JSON: other line ends,
 * a byte order mark, UTF-16, other spacing and another order of fields.
 */
record SuiteFile(String path, ByteString content) {
  static final String MANIFEST = "suite.json";
  static final String SUITE_FORMAT = "signalbox-suite";
  static final String CASE_FORMAT = "signalbox-suite-case";
  static final int VERSION = 1;

  private static final Pattern CONFLICT_MARKER = Pattern.compile("(?m)^<{7}( |$)");
  private static final ObjectReader READER =
      UntrustedJson.STRICT_READER.with(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
  private static final ObjectWriter WRITER =
      Json.MAPPER.writer(
          new DefaultPrettyPrinter(
                  Separators.createDefaultInstance()
                      .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                      .withArrayEmptySeparator("")
                      .withObjectEmptySeparator(""))
              .withArrayIndenter(new DefaultIndenter("  ", "\n"))
              .withObjectIndenter(new DefaultIndenter("  ", "\n")));
  private static final Pattern CASE_PATH =
      Pattern.compile("cases/([A-Za-z0-9][A-Za-z0-9._-]{0,119})\\.json");

  static String casePath(String name) {
    return "cases/" + name + ".json";
  }

  /** Returns the text of a file that has this format and these fields. */
  static String write(String format, ObjectNode fields) {
    try {
      return WRITER.writeValueAsString(
              Json.object().put("format", format).put("version", VERSION).setAll(fields))
          + "\n";
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the fields of a file of this format, and refuses any other file by its cause. */
  JsonFieldReader read(String format) {
    JsonNode json = parse(decode());
    String found = json.path("format").asText();
    if (!found.equals(format)) {
      String actual =
          found.isEmpty()
              ? "It has no field \"format\"."
              : "Its format is \"" + Ascii.truncate(found, 80, "") + "\".";
      throw foreign("is not a file of the format \"%s\". %s".formatted(format, actual));
    }
    JsonNode version = json.path("version");
    if (version.asDouble() > VERSION
        || json.at("/recording/version").asDouble() > Recording.VERSION) {
      throw refuse(
          ErrorCode.SUITE_FILE_NEWER,
          "was exported by a newer version of Signalbox. Upgrade this gateway.");
    }
    if (version.asDouble() != VERSION) {
      throw damaged("has no valid field \"version\".");
    }
    JsonFieldReader fields = JsonFieldReader.of(json);
    fields.ignore("format", "version", "$schema");
    return fields;
  }

  /**
   * Reads a manifest and its cases. Unless more files follow, every listed case must be among them.
   */
  static SuiteImport readSuite(
      List<SuiteFile> files, boolean hasMore, boolean mayReplaceSaved, boolean isRepeated) {
    var found = files.stream().filter(it -> it.path().equals(MANIFEST)).findFirst();
    String reason = "is missing, so these files are not an exported suite.";
    SuiteFile manifest =
        found.orElseThrow(
            () -> new SuiteFile(MANIFEST, ByteString.emptyByteString()).foreign(reason));
    JsonFieldReader fields = manifest.read(SUITE_FORMAT);
    fields.ignore("name");
    SuiteStore.Definition definition = SuiteRoutes.readDefinition(fields, TextRules.NONE);
    Set<String> missing = new LinkedHashSet<>(fields.texts("cases"));
    if (fields.any("cases").isEmpty()
        || missing.size() > Suite.MAX_CASES
        || !missing.stream().allMatch(it -> CASE_PATH.matcher(casePath(it)).matches())) {
      fields.addError("cases", "must list the names of at most " + Suite.MAX_CASES + " cases");
    }
    manifest.validate(fields);
    List<NewSuiteCase> cases = new ArrayList<>();
    for (SuiteFile file : files) {
      if (!file.path().equals(MANIFEST)) {
        cases.add(file.readCase());
        if (!missing.remove(cases.getLast().name())) {
          throw file.foreign(
              "is not listed in suite.json. Add its name to \"cases\" there, or remove the file.");
        }
      }
    }
    if (!hasMore && !missing.isEmpty()) {
      throw new SuiteFile(casePath(missing.iterator().next()), ByteString.emptyByteString())
          .damaged("is missing. Restore it, or remove its name from \"cases\" in suite.json.");
    }
    return new SuiteImport(definition, cases, missing, mayReplaceSaved, isRepeated);
  }

  static String writeCase(CaseContent content) {
    ObjectNode fields = content.toJson();
    fields.remove("recording");
    String digest = JsonDigest.of(content.recording());
    return write(
        CASE_FORMAT, fields.put("recordingDigest", digest).set("recording", content.recording()));
  }

  /** People may edit everything but the recording, whose digest shows accidental changes. */
  NewSuiteCase readCase() {
    Matcher name = CASE_PATH.matcher(path);
    if (!name.matches()) {
      throw foreign("is no part of a suite, which has only suite.json and cases/NAME.json.");
    }
    JsonFieldReader fields = read(CASE_FORMAT);
    JsonNode recording = fields.object("recording").orElseThrow(() -> damaged("has no recording."));
    var digest = fields.text("recordingDigest");
    if (digest.filter(it -> !it.equals(JsonDigest.of(recording))).isPresent()) {
      throw damaged(
          "has a recording that was changed after the export. Restore it, or remove the field \"recordingDigest\" if you meant to edit it.");
    }
    Recording parsed;
    try {
      parsed = Recording.parse(recording);
    } catch (RefusalException e) {
      throw damaged("is damaged. " + e.refusal().detail());
    }
    CaseContent edited = CaseContent.of(parsed).edited(fields);
    CaseContent content = edited.withDecisions(TextDecisions.readFile(fields).toFile());
    validate(fields);
    var source = new SuiteCase.Source(SuiteCase.Source.FILE, name.group(1));
    return content.toCase(source.id(), source, parsed, Set.of(), Set.of());
  }

  private void validate(JsonFieldReader fields) {
    try {
      fields.validate();
    } catch (RefusalException e) {
      throw damaged("has an invalid field: " + e.refusal().detail() + ".");
    }
  }

  private String decode() {
    byte[] bytes = content.toArrayUnsafe();
    int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
    Charset charset =
        mark == 0xfffe || mark == 0xfeff ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    try {
      String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return text.startsWith("\ufeff") ? text.substring(1) : text;
    } catch (CharacterCodingException _) {
      throw bytes[0] == '{'
          ? damaged("is not valid UTF-8. It is truncated, or was saved in another encoding.")
          : foreign("is not a text file in UTF-8 or UTF-16.");
    }
  }

  private JsonNode parse(String text) {
    if (text.isBlank()) {
      throw damaged("is empty.");
    }
    if (text.startsWith("version https://git-lfs")) {
      throw damaged("is a Git LFS pointer. Run git lfs pull.");
    }
    if (CONFLICT_MARKER.matcher(text).find()) {
      throw damaged("has the markers of a merge conflict. Resolve it.");
    }
    if (!text.stripLeading().startsWith("{") && !text.contains(SUITE_FORMAT)) {
      throw foreign("is not a JSON object, so it is no file of a suite.");
    }
    try {
      return JsonTextValidator.validate(text, READER.readTree(text));
    } catch (ProblemException e) {
      throw damaged("cannot be stored. " + e.detail());
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
      String message = UntrustedJson.describe(e);
      if (message.contains("end-of-input")
          || (at != null
              && at.getLineNr() >= text.lines().count()
              && !text.strip().endsWith("}"))) {
        throw damaged("is truncated. Restore it or export the suite again.");
      }
      String place =
          at == null ? "" : " at line %d, column %d".formatted(at.getLineNr(), at.getColumnNr());
      throw damaged("is malformed JSON" + place + ": " + message);
    }
  }

  private ProblemException foreign(String cause) {
    return refuse(ErrorCode.SUITE_FILE_FOREIGN, cause);
  }

  ProblemException damaged(String cause) {
    return refuse(ErrorCode.SUITE_FILE_DAMAGED, cause);
  }

  ProblemException refuse(ErrorCode code, String cause) {
    return ProblemException.invalid("The file " + path + " " + cause)
        .withCode(code)
        .withMember("file", TextNode.valueOf(path));
  }
}
