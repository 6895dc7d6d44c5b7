package io.signalbox.knowledge.text;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The family of formats that a file belongs to, judged by its first bytes. */
public enum DocumentKind {
  TEXT,
  HTML,
  MAIL,
  FLAT_OPEN_DOCUMENT,
  RTF,
  PDF,
  ZIP,
  /** The container of the older Office formats, and of newer files with a password. */
  COMPOUND,
  PICTURE,
  BINARY;

  private static final Pattern PICTURES =
      Pattern.compile("\\x89PNG|\\xFF\\xD8\\xFF|GIF8[79]a|II\\*\\x00|MM\\x00\\*|(?s:RIFF....WEBP)");
  private static final String PROLOG = "(?is)\\s*+(?:<\\?.*?\\?>\\s*+|<!--.*?-->\\s*+){0,20}+";
  private static final Pattern PAGE =
      Pattern.compile(PROLOG + "<(?:!doctype\\s+html|html|head|body)[\\s>]");
  private static final Pattern FRAGMENT =
      Pattern.compile(PROLOG + "<(?:meta|title|div|table|p|h[1-6]|section|article|ul)[\\s>]");
  private static final Pattern TAG =
      Pattern.compile(
          "(?i)</[a-z]\\w{0,20}>|<(?:[abip]|[bh]r|img|li|t[dr]|h[1-6]|div|span|font|pre|meta)(?:[\\s/][^<>]{0,500})?>");
  private static final Pattern TWO_TAGS = Pattern.compile(PROLOG + "<[^<>]{1,2000}+>\\s*+<");
  private static final Pattern FLAT = Pattern.compile(PROLOG + "<office:document\\s");
  private static final Pattern HEADER = Pattern.compile("(?:From \\S+ .*\\r?\\n)?[\\w-]+:");
  private static final Pattern MAIL_HEADER =
      Pattern.compile(
          "(?im)^(?:MIME-Version: *1|Message-ID: *<|Received: (?:from|by) [^;]{1,500};|Content-Type: *multipart/)");

  /** Judges by content. The name and the media type decide only between forms of text. */
  public static DocumentKind of(String name, String contentType, byte[] content) {
    String head = DocumentDecoder.head(content);
    if (head.startsWith("PK\3\4")) {
      return ZIP;
    } else if (head.startsWith("ÐÏ\021à")) {
      return COMPOUND;
    } else if (PICTURES.matcher(head).lookingAt()) {
      return PICTURE;
    }
    int signature = head.indexOf("%PDF-");
    if (signature >= 0
        && signature < 1_024
        && (head.substring(0, signature).isBlank() || extension(name).equals("pdf"))) {
      return PDF;
    }
    String text =
        DocumentDecoder.findUnicode(head)
            .map(
                it ->
                    new String(head.getBytes(StandardCharsets.ISO_8859_1), it)
                        .replace("\uFEFF", ""))
            .orElse(head);
    long controls =
        text.chars()
            .filter(it -> it < 32 && "\t\n\r\f\013\016\017\032\033".indexOf(it) < 0)
            .count();
    if (text.stripLeading().startsWith("{\\rtf")) {
      return RTF;
    }
    boolean utf16 = contentType.toLowerCase(Locale.ROOT).contains("utf-16");
    return controls * 50 > text.length() && !utf16
        ? BINARY
        : ofText(extension(name), contentType.toLowerCase(Locale.ROOT), text);
  }

  private static DocumentKind ofText(String extension, String contentType, String text) {
    boolean calledHtml = extension.matches("x?html?") || contentType.startsWith("text/html");
    // Markdown and templates may begin with a tag.
    boolean calledText = extension.matches("md|markdown|mdx|txt|rst|csv|xml");
    String headers = text.split("\\r?\\n\\r?\\n", 2)[0];
    // Notes about HTML may begin with the name of a tag.
    boolean isProse = calledText && !TWO_TAGS.matcher(text).lookingAt() && !text.contains("</");
    if ((PAGE.matcher(text).lookingAt() && !isProse)
        || (!calledText && FRAGMENT.matcher(text).lookingAt())
        || (calledHtml && !calledText && TAG.matcher(text).find())) {
      return HTML;
    } else if (FLAT.matcher(text).lookingAt()) {
      return FLAT_OPEN_DOCUMENT;
    }
    return HEADER.matcher(text).lookingAt()
            && (extension.equals("eml") || MAIL_HEADER.matcher(headers).find())
        ? MAIL
        : TEXT;
  }

  /** Returns the extension of a file name, path or URL in lower case. */
  public static String extension(String name) {
    String path = name.matches("https?://.*") ? name.replaceAll("[?#].*", "") : name;
    int dot = path.lastIndexOf('.');
    return dot <= path.lastIndexOf('/') ? "" : path.substring(dot + 1).toLowerCase(Locale.ROOT);
  }

  /** Returns why files of this kind cannot be read, if they cannot. */
  public Optional<String> whyUnreadable() {
    return this == PICTURE
        ? Optional.of("The file is a picture, and text in pictures is not read.")
        : this == BINARY
            ? Optional.of("The file is not text, and its format is not supported.")
            : Optional.empty();
  }
}
