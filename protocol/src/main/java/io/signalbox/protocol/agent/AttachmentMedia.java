package io.signalbox.protocol.agent;

import io.signalbox.protocol.llm.ContentBlock;
import java.util.Optional;

/** Converts between attachments and the media blocks of model calls. All methods are pure. */
public final class AttachmentMedia {
  private AttachmentMedia() {}

  public static ContentBlock.Media toMedia(Attachment file) {
    return new ContentBlock.Media(
        file.mediaType(),
        file.data()
            .<ContentBlock.MediaSource>map(ContentBlock.MediaSource.Inline::new)
            .orElseGet(() -> new ContentBlock.MediaSource.Url(file.url().orElse(""))),
        file.name(),
        Optional.empty(),
        Optional.empty());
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
