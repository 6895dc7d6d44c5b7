package io.signalbox.protocol.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * An image or a file in a message to an agent, in its reply or in a tool's result. Each of these
 * holds its attachments as JSON in the field {@value #FIELD}, so that large ones travel and are
 * journalled as blob references. Read them only from values whose blobs are loaded.
 *
 * @param mediaType such as {@code image/png}, in lower case and without parameters
 * @param data the bytes in standard Base64; an attachment has either this or {@code url}
 * @param url the address of the bytes, which the gateway never downloads
 * @param charset the encoding that the sender's media type names, unless it is UTF-8
 */
public record Attachment(
    Optional<String> name,
    String mediaType,
    Optional<String> data,
    Optional<String> url,
    Optional<Charset> charset) {
  public static final String FIELD = "attachments";

  /** The reason why a file for which {@link #hasUnknownEncoding} holds cannot be read. */
  public static final String UNKNOWN_ENCODING =
      "its text is not in UTF-8, and its media type names no charset that decodes it";

  /** The maximum number of attachments of one message or reply. */
  public static final int MAX_COUNT = 20;

  private static final int MAX_NAME_LENGTH = 255;
  private static final int MAX_URL_LENGTH = 8_192;
  private static final String UNKNOWN_TYPE = "application/octet-stream";
  private static final String PDF_START = "JVBERi0";

  /** The byte order marks FF FE and FE FF in Base64. */
  private static final Pattern UTF_16_START = Pattern.compile("//[4-7]|/v[89+/]");

  private static final Set<String> FIELDS = Set.of("name", "mediaType", "data", "url");
  private static final Pattern MEDIA_TYPE = Pattern.compile("[\\w.+-]{1,64}/[\\w.+*-]{1,127}");
  private static final Pattern TEXT_TYPE =
      Pattern.compile("text/.*|application/(.*\\+)?(json|xml|yaml|csv)");
  private static final Pattern CHARSET =
      Pattern.compile("(?i);\\s{0,8}charset=\"?([a-z0-9][\\w.:+-]{0,39})");
  private static final Pattern URL = Pattern.compile("(?i)[a-z][a-z0-9+.-]*:\\S+");

  /** A file is checked several times, and comparisons with ranges are slow on random characters. */
  private static final boolean[] IS_BASE64 = new boolean[128];

  static {
    for (char it = 0; it < IS_BASE64.length; it++) {
      IS_BASE64[it] = Character.isLetterOrDigit(it) || it == '+' || it == '/';
    }
  }

  /** Replaces a malformed media type and shortens a long name, because peers send both. */
  public Attachment {
    String type = essence(mediaType);
    mediaType = MEDIA_TYPE.matcher(type).matches() ? type : UNKNOWN_TYPE;
    name =
        name.filter(it -> !it.isBlank())
            .map(it -> it.substring(0, Math.min(it.length(), MAX_NAME_LENGTH)));
  }

  /** Creates an attachment with the charset that a parameter of the media type names. */
  public Attachment(
      Optional<String> name, String mediaType, Optional<String> data, Optional<String> url) {
    this(name, mediaType, data, url, charsetOf(mediaType));
  }

  private static Optional<Charset> charsetOf(String mediaType) {
    var declared = CHARSET.matcher(mediaType).results().findFirst();
    return declared
        .map(it -> Charset.forName(it.group(1), StandardCharsets.UTF_8))
        .filter(it -> !it.equals(StandardCharsets.UTF_8));
  }

  /** Creates an attachment that holds its bytes. */
  public static Attachment inline(Optional<String> name, String mediaType, String base64) {
    return new Attachment(name, mediaType, Optional.of(base64), Optional.empty());
  }

  /** Creates an attachment that refers to its bytes. */
  public static Attachment linked(Optional<String> name, String mediaType, String url) {
    return new Attachment(name, mediaType, Optional.empty(), Optional.of(url));
  }

  /** Returns the attachments in a list. Entries of any other form are skipped. */
  public static List<Attachment> listOf(JsonNode list) {
    return list.isArray() ? list.valueStream().flatMap(it -> of(it).stream()).toList() : List.of();
  }

  /** Returns the attachment that the value represents, if it has exactly that form. */
  public static Optional<Attachment> of(JsonNode value) {
    return findEntryError(value).isPresent()
        ? Optional.empty()
        : Optional.of(
            new Attachment(
                Optional.ofNullable(value.path("name").textValue()),
                value.path("mediaType").asText(),
                Optional.ofNullable(value.path("data").textValue()),
                Optional.ofNullable(value.path("url").textValue())));
  }

  /** Returns the JSON list for the field {@value #FIELD}. */
  public static ArrayNode toJson(List<Attachment> attachments) {
    ArrayNode list = Json.MAPPER.createArrayNode();
    attachments.forEach(it -> list.add(it.toJson()));
    return list;
  }

  /** Returns this attachment as an entry of such a list. */
  public ObjectNode toJson() {
    ObjectNode value = Json.object();
    name.ifPresent(it -> value.put("name", it));
    value.put("mediaType", contentType());
    data.ifPresent(it -> value.put("data", it));
    url.ifPresent(it -> value.put("url", it));
    return value;
  }

  /** Returns the media type with its charset. */
  public String contentType() {
    return mediaType + charset.map(it -> "; charset=" + it.name()).orElse("");
  }

  /** Returns what is wrong with a caller's list, worded to follow the name of its field. */
  public static Optional<String> findError(JsonNode list) {
    if (!list.isArray() || list.size() > MAX_COUNT) {
      return Optional.of("must be a list of at most " + MAX_COUNT + " attachments");
    }
    for (int i = 0; i < list.size(); i++) {
      Optional<String> error = findEntryError(list.get(i));
      if (error.isPresent()) {
        return Optional.of("has an invalid entry at index " + i + ": " + error.get());
      }
    }
    return Optional.empty();
  }

  /** Like {@link #findError}, and also refuses a text file that no model could be shown. */
  public static Optional<String> findMessageError(JsonNode list) {
    return findError(list)
        .or(
            () ->
                listOf(list).stream()
                    .filter(Attachment::hasUnknownEncoding)
                    .findFirst()
                    .map(
                        it ->
                            "has %s, which cannot be read: %s. Convert it to UTF-8, or use a mediaType such as text/csv; charset=windows-1252"
                                .formatted(it.label(), UNKNOWN_ENCODING)));
  }

  private static Optional<String> findEntryError(JsonNode value) {
    if (!value.isObject()
        || !value
            .propertyStream()
            .allMatch(it -> FIELDS.contains(it.getKey()) && it.getValue().isTextual())) {
      return Optional.of("it must be an object with the texts mediaType, name, and data or url");
    }
    if (!MEDIA_TYPE.matcher(essence(value.path("mediaType").asText())).matches()) {
      return Optional.of("mediaType must be a media type, such as image/png");
    }
    if (value.has("data") == value.has("url")) {
      return Optional.of("it must have either data or url");
    }
    if (value.has("data")) {
      return Optional.of("data must be standard Base64 with padding and without line breaks")
          .filter(_ -> !isBase64(value.path("data").asText()));
    }
    String url = value.path("url").asText();
    return Optional.of("url must be an absolute URL of at most " + MAX_URL_LENGTH + " characters")
        .filter(_ -> url.length() > MAX_URL_LENGTH || !URL.matcher(url).matches());
  }

  private static boolean isBase64(String text) {
    int end = text.length() - (text.endsWith("==") ? 2 : text.endsWith("=") ? 1 : 0);
    for (int i = 0; i < end; i++) {
      char it = text.charAt(i);
      if (it >= IS_BASE64.length || !IS_BASE64[it]) {
        return false;
      }
    }
    return text.length() % 4 == 0;
  }

  private static String essence(String mediaType) {
    int parameters = mediaType.indexOf(';');
    return (parameters < 0 ? mediaType : mediaType.substring(0, parameters))
        .strip()
        .toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the content if it is text. UTF-8 is tried first whatever the media type says, because
   * the sender chooses that type and because a redacted file is in UTF-8.
   */
  public Optional<String> text() {
    return decode(StandardCharsets.UTF_8)
        .filter(Attachment::isPrintable)
        .or(() -> otherEncoding().flatMap(this::decode).filter(Attachment::isPrintable));
  }

  /** Returns whether this is a text file that could be read only by guessing its encoding. */
  public boolean hasUnknownEncoding() {
    return TEXT_TYPE.matcher(mediaType).matches()
        && data.filter(it -> !it.startsWith(PDF_START)).isPresent()
        && decode(StandardCharsets.UTF_8).isEmpty()
        && text().isEmpty();
  }

  private Optional<Charset> otherEncoding() {
    if (!TEXT_TYPE.matcher(mediaType).matches()) {
      return Optional.empty();
    }
    return data.filter(it -> UTF_16_START.matcher(it).lookingAt()).isPresent()
        ? Optional.of(StandardCharsets.UTF_16)
        : charset;
  }

  private Optional<String> decode(Charset encoding) {
    if (data.isEmpty() || data.get().startsWith(PDF_START)) {
      return Optional.empty();
    }
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(data.get()));
      return Optional.of(encoding.newDecoder().decode(bytes).toString());
    } catch (CharacterCodingException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static boolean isPrintable(String text) {
    return text.chars().allMatch(c -> c >= ' ' || c == 27 || Character.isWhitespace(c));
  }

  /** Returns the labels of these files as one text. */
  public static String labels(List<Attachment> files) {
    return String.join(", ", files.stream().map(Attachment::label).toList());
  }

  /** Returns a description without the content, such as {@code a.png (image/png, 912 bytes)}. */
  public String label() {
    String size = data.map(it -> ", " + byteCount(it) + " bytes").orElse("");
    String address = url.map(it -> ", " + it).orElse("");
    return name.orElse("a file") + " (" + mediaType + size + address + ")";
  }

  private static long byteCount(String base64) {
    return base64.length() / 4 * 3L - (base64.endsWith("==") ? 2 : base64.endsWith("=") ? 1 : 0);
  }
}
