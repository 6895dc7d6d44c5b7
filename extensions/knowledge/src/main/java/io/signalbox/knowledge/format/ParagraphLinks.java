package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.SkippedParts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Collects the web and mail addresses of one paragraph's links. They follow the paragraph, so that
 * they interrupt no sentence. Many or long addresses would crowd out the text, so they are only
 * counted as skipped.
 */
final class ParagraphLinks {
  private static final int MAX_LINKS = 3;
  private static final int MAX_ADDRESS_LENGTH = 200;
  private static final int MAX_LABEL_LENGTH = 40;
  private static final Pattern SCHEME = Pattern.compile("(?i)^(?:https?://|mailto:)");
  private final Map<String, String> labels = new LinkedHashMap<>();
  private final SkippedParts skipped;

  ParagraphLinks(SkippedParts skipped) {
    this.skipped = skipped;
  }

  /** Adds a link, unless it is relative or its text already shows the address. */
  void add(String text, String target) {
    String address = InlineMarkup.oneLine(target);
    String bare = SCHEME.matcher(address).replaceFirst("");
    if (bare.equals(address) || text.contains(bare.replaceFirst("/$", ""))) {
      return;
    }
    if (text.isBlank() || address.length() > MAX_ADDRESS_LENGTH) {
      skipped.addLink();
    } else {
      String label = InlineMarkup.oneLine(text);
      labels.putIfAbsent(
          address,
          InlineMarkup.clip(label, MAX_LABEL_LENGTH)
              + (label.length() > MAX_LABEL_LENGTH ? "…" : ""));
    }
  }

  /** Returns the lines that follow the paragraph, and starts again. */
  List<DocumentBlock> take() {
    List<DocumentBlock> lines =
        labels.entrySet().stream()
            .<DocumentBlock>map(it -> new Paragraph("[" + it.getValue() + "]: " + it.getKey()))
            .toList();
    labels.clear();
    if (lines.size() <= MAX_LINKS) {
      return lines;
    }
    lines.forEach(_ -> skipped.addLink());
    return List.of();
  }
}
