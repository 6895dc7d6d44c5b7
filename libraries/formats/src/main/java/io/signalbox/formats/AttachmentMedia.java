package io.signalbox.formats;

import io.signalbox.protocol.agent.Attachment;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Converts between attachments and the media blocks of model calls. All methods are pure. */
public final class AttachmentMedia {
  /** The first Base64 characters of the formats that models read. */
  private static final Map<String, String> TYPES_BY_SIGNATURE =
      Map.of(
          "iVBORw0KGg",
          "image/png",
          "/9j/",
          "image/jpeg",
          "R0lGOD",
          "image/gif",
          "JVBERi0",
          "application/pdf");

  /** "RIFF", a length and "WEBP" in Base64. */
  private static final Pattern WEBP = Pattern.compile("UklGR.{5}[BFJNRVZdhlptx159]XRUJQ");

  private AttachmentMedia() {}

  /** Returns the type that the bytes show, because providers refuse a file with a wrong label. */
  public static String typeOf(Attachment file) {
    String data = file.data().orElse("");
    String declared = file.mediaType().equals("image/jpg") ? "image/jpeg" : file.mediaType();
    return WEBP.matcher(data).lookingAt() ? "image/webp" : findType(data).orElse(declared);
  }

  /** Returns the type that the first bytes of a file show. */
  public static Optional<String> findType(String base64) {
    var signature = TYPES_BY_SIGNATURE.keySet().stream().filter(base64::startsWith).findAny();
    return signature.map(TYPES_BY_SIGNATURE::get);
  }

  public static ContentBlock.Media toMedia(Attachment file) {
    var inline = file.data().<ContentBlock.MediaSource>map(ContentBlock.MediaSource.Inline::new);
    var source = inline.orElseGet(() -> new ContentBlock.MediaSource.Url(file.url().orElse("")));
    return ContentBlock.Media.of(typeOf(file), source, file.name());
  }

  /** Returns the attachment, unless the file is stored at a provider. */
  public static Optional<Attachment> of(ContentBlock.Media media) {
    return switch (media.source()) {
      case ContentBlock.MediaSource.Inline it ->
          Optional.of(Attachment.inline(media.filename(), media.mediaType(), it.base64()));
      case ContentBlock.MediaSource.Url it ->
          Optional.of(Attachment.linked(media.filename(), media.mediaType(), it.url()));
      case ContentBlock.MediaSource.Uploaded _ -> Optional.empty();
    };
  }
}
