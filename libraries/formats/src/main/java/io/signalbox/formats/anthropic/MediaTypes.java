package io.signalbox.formats.anthropic;

import io.signalbox.formats.ContentBlock;
import java.util.Locale;
import java.util.Map;

/** Finds the media type of a file, which Claude compares with the file's first bytes. */
public final class MediaTypes {
  /** The types by the Base64 text with which their files begin. */
  private static final Map<String, String> BY_BEGINNING =
      Map.of(
          "iVBORw0KGg", "image/png",
          "/9j/", "image/jpeg",
          "R0lGOD", "image/gif",
          "JVBERi0", "application/pdf");

  private MediaTypes() {}

  /** Returns the type that the bytes show, or else the declared type without its parameters. */
  public static String detect(ContentBlock.Media media) {
    if (media.source() instanceof ContentBlock.MediaSource.Inline inline) {
      for (Map.Entry<String, String> known : BY_BEGINNING.entrySet()) {
        if (inline.base64().startsWith(known.getKey())) {
          return known.getValue();
        }
      }
    }
    String type = media.mediaType().replaceFirst(";.*", "").strip().toLowerCase(Locale.ROOT);
    return type.equals("image/jpg") ? "image/jpeg" : type;
  }
}
