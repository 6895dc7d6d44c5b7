package io.signalbox.formats.anthropic;

import io.signalbox.formats.AttachmentMedia;
import io.signalbox.formats.ContentBlock;
import java.util.Locale;

/** Finds the media type of a file, which Claude compares with the file's first bytes. */
public final class MediaTypes {

  private MediaTypes() {}

  /** Returns the type that the bytes show, or else the declared type without its parameters. */
  public static String detect(ContentBlock.Media media) {
    String data = media.source() instanceof ContentBlock.MediaSource.Inline it ? it.base64() : "";
    String type = media.mediaType().replaceFirst(";.*", "").strip().toLowerCase(Locale.ROOT);
    return AttachmentMedia.findType(data).orElse(type.equals("image/jpg") ? "image/jpeg" : type);
  }
}
