package io.signalbox.agents.guardrail.enforcement;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.file.EmbeddedFile;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.GuardrailStage;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Prepares the files inside a message, a reply or a tool's result for the detectors. A text file is
 * decoded, and the bytes of any other file are hidden.
 *
 * @param content the value as the detectors read it
 * @param texts the content of each file that is text
 */
record InspectedFiles(JsonNode content, List<EmbeddedFile> files, Map<EmbeddedFile, String> texts) {
  /** Shorter data is no picture, and may be a number or a key that poses as one. */
  private static final int MIN_HIDDEN_LENGTH = 56;

  /** Only a hosted agent treats these values as files, and never the arguments of its calls. */
  static InspectedFiles of(GuardrailStage stage, AppliedGuardrails guardrails, JsonNode value) {
    List<EmbeddedFile> files =
        stage == GuardrailStage.ARGUMENTS || guardrails.where().agent().isEmpty()
            ? List.of()
            : EmbeddedFile.findIn(value);
    Map<EmbeddedFile, String> texts = new HashMap<>();
    files.forEach(file -> file.attachment().text().ifPresent(it -> texts.put(file, it)));
    return new InspectedFiles(
        EmbeddedFile.replace(
            value,
            files,
            it ->
                texts.getOrDefault(it, base64(it).length() < MIN_HIDDEN_LENGTH ? base64(it) : "")),
        files,
        texts);
  }

  private static String base64(EmbeddedFile file) {
    return file.attachment().data().orElse("");
  }

  /** Returns whether there is a binary file of a type that must not pass unread. */
  boolean hasUnreadable(Predicate<String> isSkippedType) {
    return files.stream()
        .filter(it -> !texts.containsKey(it) && it.attachment().data().isPresent())
        .anyMatch(it -> !isSkippedType.test(it.attachment().mediaType()));
  }

  /** Returns the redacted content with its files encoded again. */
  JsonNode restore(JsonNode redacted) {
    return EmbeddedFile.replace(
        redacted,
        files,
        it -> {
          String shown = redacted.at(it.holder()).path(it.field()).asText();
          if (texts.containsKey(it)) {
            return Base64.getEncoder().encodeToString(shown.getBytes(StandardCharsets.UTF_8));
          }
          return shown.isEmpty() ? base64(it) : shown;
        });
  }
}
