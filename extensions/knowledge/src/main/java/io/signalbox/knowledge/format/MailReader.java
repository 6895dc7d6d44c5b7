package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentBlock.Heading;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.DocumentDecoder;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.MarkdownReader;
import io.signalbox.knowledge.text.SkippedParts;
import io.signalbox.protocol.RefusalException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.james.mime4j.codec.DecodeMonitor;
import org.apache.james.mime4j.codec.DecoderUtil;
import org.apache.james.mime4j.dom.Entity;
import org.apache.james.mime4j.dom.Message;
import org.apache.james.mime4j.dom.Multipart;
import org.apache.james.mime4j.dom.SingleBody;
import org.apache.james.mime4j.dom.field.ContentTypeField;
import org.apache.james.mime4j.message.DefaultMessageBuilder;
import org.apache.james.mime4j.stream.Field;
import org.apache.james.mime4j.stream.MimeConfig;

/** Reads a MIME message, which is a mail or a saved web page. Attachments are listed as skipped. */
record MailReader(SkippedParts skipped) {
  List<DocumentBlock> read(byte[] content) throws IOException {
    DefaultMessageBuilder parser = new DefaultMessageBuilder();
    parser.setMimeEntityConfig(MimeConfig.PERMISSIVE);
    Message message = parser.parseMessage(new ByteArrayInputStream(content));
    if (message.getHeader().getField("Content-Type") instanceof ContentTypeField type
        && type.isMultipart()
        && !new String(content, StandardCharsets.ISO_8859_1)
            .contains("--" + type.getBoundary() + "--")) {
      skipped.add("end of the file", "The file ends early, so text may be missing.");
    }
    return readMessage(message);
  }

  private List<DocumentBlock> readMessage(Message message) throws IOException {
    List<DocumentBlock> blocks = new ArrayList<>();
    blocks.add(new Heading(-1, header(message, "Subject")));
    blocks.add(
        new Paragraph(
            Stream.of("From", "To", "Cc", "Date")
                .filter(it -> !header(message, it).isEmpty())
                .map(it -> it + ": " + header(message, it))
                .collect(Collectors.joining("\n"))));
    blocks.addAll(readPart(message));
    return blocks;
  }

  private String header(Message message, String name) {
    Field field = message.getHeader().getField(name);
    if (field == null) {
      return "";
    }
    String value = field.getBody();
    if (value.contains("\uFFFD") && field.getRaw() != null) {
      // Some programs write headers in the encoding of the body, without encoded words.
      Field type = message.getHeader().getField("Content-Type");
      try {
        String line =
            DocumentDecoder.decode(field.getRaw().toByteArray(), type == null ? "" : type.getBody())
                .text();
        value = InlineMarkup.oneLine(line.substring(line.indexOf(':') + 1));
      } catch (RefusalException _) {
        skipped.add("part of the header " + name, "Its encoding could not be detected.");
      }
    }
    return DecoderUtil.decodeEncodedWords(value, DecodeMonitor.SILENT);
  }

  private List<DocumentBlock> readPart(Entity part) throws IOException {
    String type = part.getMimeType().toLowerCase(Locale.ROOT);
    List<DocumentBlock> blocks = new ArrayList<>();
    if (part.getBody() instanceof Multipart parts) {
      // Alternatives say the same, and the richest comes last.
      boolean alternatives = type.equals("multipart/alternative");
      for (Entity it : alternatives ? parts.getBodyParts().reversed() : parts.getBodyParts()) {
        if (!alternatives || DocumentBlock.isBlank(blocks)) {
          blocks.addAll(readPart(it));
        }
      }
    } else if (part.getBody() instanceof Message forwarded) {
      blocks.addAll(readMessage(forwarded));
    } else if (part.getBody() instanceof SingleBody body
        && type.matches("text/(plain|html|enriched)")
        && !"attachment".equals(part.getDispositionType())) {
      Field label = part.getHeader().getField("Content-Type");
      try (InputStream bytes = body.getInputStream()) {
        String text =
            DocumentDecoder.decode(bytes.readAllBytes(), label == null ? "" : label.getBody())
                .text();
        blocks.addAll(
            type.equals("text/html")
                ? HtmlReader.read(text, skipped)
                : MarkdownReader.read(text, MarkdownReader.TextDialect.PLAIN));
      }
    } else {
      skipped.addEmbeddedFile(
          Optional.ofNullable(part.getFilename())
              .map(it -> DecoderUtil.decodeEncodedWords(it, DecodeMonitor.SILENT))
              .orElse("of type " + type));
    }
    return blocks;
  }
}
