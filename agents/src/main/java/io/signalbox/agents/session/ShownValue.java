package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Lists;
import io.signalbox.formats.file.EmbeddedFile;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.run.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A tool's result or a list of attachments, divided into the text and the files that a model gets.
 * Text files become text, because every model can read that. Blobs must have been loaded.
 *
 * @param value a result without the bytes of its files, or its shortened text
 * @param fileText the names of the files, and the content of those that are text
 */
record ShownValue(JsonNode value, String fileText, List<Attachment> media) {
  private static final Pattern DOWNLOADABLE_TYPE =
      Pattern.compile("(image|audio|video)/.*|application/pdf");

  /**
   * How a result is shown within a size.
   *
   * @param changed absent if the result itself is shown
   */
  private record Division(
      int maxTokens, Optional<JsonNode> changed, String fileText, List<Attachment> media) {}

  /** Divides a tool's result. Its links stay text, so that a tool cannot make a provider fetch. */
  static ShownValue ofResult(RecordedCall call, int maxTokens) {
    if (!(call.outcome() instanceof Outcome.Succeeded ok)) {
      String text =
          PromptTokens.shorten(SessionText.describe(call.tool(), call.outcome()), maxTokens);
      return new ShownValue(TextNode.valueOf(text), "", List.of());
    }
    Division it =
        call.cache()
            .<Division>get(
                CallCache.Kind.DIVISION,
                ok.result(),
                known -> known.maxTokens == maxTokens,
                result -> divide(result, maxTokens));
    return new ShownValue(it.changed.orElse(ok.result()), it.fileText, it.media);
  }

  private static Division divide(JsonNode result, int maxTokens) {
    List<EmbeddedFile> found = new ArrayList<>(EmbeddedFile.findIn(result));
    found.removeIf(it -> it.attachment().data().isEmpty());
    JsonNode value = EmbeddedFile.replace(result, found, _ -> "[attached]");
    var files = new LinkedHashSet<>(Lists.transform(found, EmbeddedFile::attachment));
    removeCopies(value, Lists.transform(found, it -> it.attachment().data().orElseThrow()));
    List<Attachment> fitting = new ArrayList<>();
    int left = maxTokens;
    for (Attachment file : files) {
      int tokens = PromptTokens.of(file);
      if (tokens <= left || (left > 0 && file.text().isPresent())) {
        fitting.add(file);
        left -= tokens;
      }
    }
    ShownValue attached = ofFiles(fitting, maxTokens);
    int omitted = files.size() - fitting.size();
    String text = value.toString();
    boolean fits = PromptTokens.of(text) <= maxTokens;
    JsonNode shown = fits ? value : TextNode.valueOf(PromptTokens.shorten(text, maxTokens));
    String note =
        omitted == 0 ? "" : "\n[" + omitted + " files are left out, because they do not fit.]";
    var changed = Optional.of(shown).filter(_ -> !fits || !found.isEmpty());
    return new Division(maxTokens, changed, attached.fileText + note, attached.media);
  }

  /** A2A results and MCP's structured content repeat the bytes of their files. */
  private static void removeCopies(JsonNode value, List<String> bytes) {
    if (bytes.isEmpty()) {
      return;
    }
    if (value instanceof ObjectNode object) {
      object
          .properties()
          .removeIf(it -> it.getValue().isTextual() && bytes.contains(it.getValue().textValue()));
    }
    value.forEach(it -> removeCopies(it, bytes));
  }

  static ShownValue ofFiles(List<Attachment> files, int maxTokens) {
    StringBuilder text = new StringBuilder();
    List<Attachment> media = new ArrayList<>();
    for (Attachment file : files) {
      Optional<String> content = file.text();
      text.append("\nAttached: ").append(file.label());
      content.ifPresent(it -> text.append('\n').append(PromptTokens.shorten(it, maxTokens)));
      if (content.isEmpty() && file.hasUnknownEncoding()) {
        text.append("\n[This file is left out, because ")
            .append(Attachment.UNKNOWN_ENCODING)
            .append(".]");
      } else if (content.isEmpty() && (file.data().isPresent() || isDownloadable(file))) {
        media.add(file);
      }
    }
    return new ShownValue(TextNode.valueOf(""), text.toString(), media);
  }

  private static boolean isDownloadable(Attachment file) {
    return file.url().filter(it -> it.matches("(?i)https?://.*")).isPresent()
        && DOWNLOADABLE_TYPE.matcher(file.mediaType()).matches();
  }

  String text() {
    return (value.isTextual() ? value.textValue() : value.toString()) + fileText;
  }
}
