package io.signalbox.agents.model.provider;

import io.signalbox.formats.AttachmentMedia;
import io.signalbox.protocol.agent.Attachment;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads from a provider's error how many files a request may have. This class is pure. */
final class FileCountLimit {
  private static final Pattern STATED =
      Pattern.compile(
          "(?i)(?:more than|at most|up to|maximum of) (\\d{1,4}) (?:image|document|file)"
              + "|(?:too m(?:any|uch)|number of) (?:image|document|file|media).{0,60}?"
              + "(?:>|max(?:imum)?(?: allowed)?(?: is| of)?:?) ?\\(?(\\d{1,4})\\b");

  private FileCountLimit() {}

  /**
   * Returns the oldest files that exceed the limit, or none if the error states no limit.
   *
   * @param sent the files of the request, with the oldest first
   */
  static List<Attachment> excess(String errorText, List<Attachment> sent) {
    Matcher stated = STATED.matcher(errorText);
    if (!stated.find()) {
      return List.of();
    }
    int limit = Integer.parseInt(stated.group(stated.group(1) == null ? 2 : 1));
    String words = stated.group().toLowerCase(Locale.ROOT);
    boolean images = words.contains("image");
    boolean countsAll = images == words.contains("document");
    List<Attachment> counted =
        sent.stream()
            .filter(it -> countsAll || images == AttachmentMedia.typeOf(it).startsWith("image/"))
            .toList();
    return counted.subList(0, Math.max(0, counted.size() - limit));
  }
}
