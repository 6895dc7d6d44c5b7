package io.signalbox.agents.guardrail.content;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Separates the content of one message from its structure. A name is structural only in an object
 * that the API defines. Any other value is content as a whole, whatever names it has inside.
 */
final class MessageWalker {
  /** One word with a letter in it, such as an id or a signature in Base64. */
  private static final Pattern IDENTIFIER =
      Pattern.compile("(?=[^A-Za-z]*+[A-Za-z])[\\w.:/+=|-]++");

  private static final Pattern PLAIN_NAME = Pattern.compile("[\\p{L}_$.:-]{0,64}");
  private static final String TOKEN_NUMBERS = "token numbers";

  /** Shorter numbers cannot be sensitive, and detectors do not read them. */
  private static final int MIN_DIGITS = 9;

  private final Map<ContentOrigin, List<ContentField>> fields = new LinkedHashMap<>();
  private final Map<String, String> toolNames;
  private final List<ContentPosition> logprobs = new ArrayList<>();
  private final List<Unreadable> unreadable = new ArrayList<>();
  private final boolean readsLogprobs;

  /** A value that detectors cannot read. */
  record Unreadable(ContentField field, String mediaType, ContentOrigin origin) {}

  /**
   * Creates a walker for one message.
   *
   * @param readsLogprobs a response's logprobs repeat its text, but a request's may hold anything
   * @param toolNames the tools of the calls in earlier messages by id, to which this walker adds
   */
  MessageWalker(boolean readsLogprobs, Map<String, String> toolNames) {
    this.toolNames = toolNames;
    this.readsLogprobs = readsLogprobs;
  }

  /** Returns the fields by their author. */
  Map<ContentOrigin, List<ContentField>> fields() {
    return fields;
  }

  List<ContentPosition> logprobs() {
    return logprobs;
  }

  List<Unreadable> unreadable() {
    return unreadable;
  }

  /** Notes a prompt that is given as token numbers, whose meaning depends on the model. */
  void readTokens(ContentPosition prompt) {
    unreadable.add(
        new Unreadable(
            ContentField.of(prompt, ContentEncoding.PLAIN), TOKEN_NUMBERS, ContentOrigin.USER));
  }

  /**
   * Reads an option or a tool's definition value by value, so that a schema keeps its structure.
   */
  void readOption(ContentPosition option) {
    if (!option.value().isContainerNode()) {
      if (hasText(option)) {
        add(ContentField.of(option, ContentEncoding.PLAIN), ContentOrigin.DEFINITION);
      }
      return;
    }
    boolean isMcpServer = option.type().equals("mcp") || option.value().has("authorization_token");
    for (ContentPosition child : option.children()) {
      if (option.value().isArray()) {
        readOption(child);
      } else if (!(isMcpServer && ContentVocabulary.MCP_CREDENTIALS.contains(child.key()))
          && !(child.key().equals("type") && isIdentifier(child))) {
        readOptionField(child);
      }
    }
  }

  private void readOptionField(ContentPosition field) {
    if (field.value().isContainerNode() && hasPlainName(field)) {
      readOption(field);
    } else {
      readUnknown(field, ContentOrigin.DEFINITION);
    }
  }

  private static boolean isIdentifier(ContentPosition field) {
    return field.value().isTextual() && IDENTIFIER.matcher(field.value().asText()).matches();
  }

  private static boolean hasPlainName(ContentPosition field) {
    return PLAIN_NAME.matcher(field.name()).matches();
  }

  private static boolean hasText(ContentPosition field) {
    JsonNode value = field.value();
    return value.isTextual()
        || value.isContainerNode()
        || (value.isIntegralNumber()
            && value.asText().length() >= MIN_DIGITS
            && !ContentVocabulary.NUMBERS.contains(field.key()));
  }

  /** Reads a message, an item or a plain text. */
  void readMessage(ContentPosition message, ContentOrigin source) {
    if (message.value().isObject()) {
      readObject(message, source);
    } else {
      add(ContentField.of(message, ContentEncoding.PLAIN), source);
    }
  }

  /** Reads a field that no API defines. */
  void readUnknown(ContentPosition field, ContentOrigin source) {
    if (!hasPlainName(field)) {
      fields.computeIfAbsent(source, _ -> new ArrayList<>()).add(ContentField.labelled(field));
    } else if (hasText(field)) {
      add(ContentField.labelled(field), source);
    }
  }

  private void readObject(ContentPosition object, ContentOrigin outer) {
    ContentOrigin origin = originOf(object, outer);
    if (origin.kind() == ContentOrigin.Kind.CALL) {
      JsonNode call = object.value();
      Stream.of(call, call.path("function"), call.path("custom"))
          .flatMap(it -> text(it, "name").stream())
          .findFirst()
          .map(name -> text(call, "namespace").map(it -> it + "__" + name).orElse(name))
          .ifPresent(name -> text(call, "call_id", "id").ifPresent(id -> toolNames.put(id, name)));
    }
    for (ContentPosition field : object.children()) {
      readField(object, field, originOfField(field, origin));
    }
  }

  private ContentOrigin originOf(ContentPosition object, ContentOrigin outer) {
    String type = object.type();
    String role = object.value().path("role").asText();
    if (outer.isResult()) {
      return outer;
    }
    if (type.equals("tool_result")
        || type.endsWith("_output")
        || role.equals("tool")
        || role.equals("function")) {
      return localResult(object);
    }
    if (type.endsWith("_result")) {
      return ContentOrigin.HOSTED_RESULT;
    }
    return outer.isOwn() && (type.equals("tool_use") || type.endsWith("_call"))
        ? ContentOrigin.CALL
        : outer;
  }

  private ContentOrigin originOfField(ContentPosition field, ContentOrigin outer) {
    String key = field.key();
    if (!outer.isResult() && ContentVocabulary.RESULTS.contains(key)) {
      return key.equals("functionresponse") ? localResult(field) : ContentOrigin.HOSTED_RESULT;
    }
    return outer.isOwn() && (key.equals("toolcalls") || key.equals("functioncall"))
        ? ContentOrigin.CALL
        : outer;
  }

  private ContentOrigin localResult(ContentPosition result) {
    Optional<String> callId = text(result.value(), "tool_call_id", "tool_use_id", "call_id");
    Optional<String> tool = callId.map(toolNames::get).or(() -> text(result.value(), "name"));
    return new ContentOrigin(ContentOrigin.Kind.LOCAL_RESULT, tool, result.pointer());
  }

  /** Returns the first of these fields that holds a text. */
  private static Optional<String> text(JsonNode object, String... names) {
    var values = Stream.of(names).map(it -> object.path(it).asText(""));
    return values.filter(it -> !it.isEmpty()).findFirst();
  }

  private void readField(ContentPosition object, ContentPosition field, ContentOrigin source) {
    String key = field.key();
    if (ContentVocabulary.LOGPROBS.contains(key)) {
      logprobs.add(field);
      if (readsLogprobs) {
        readUnknown(field, source);
      }
    } else if (field.value().isTextual()) {
      readString(object, field, source);
    } else if (ContentVocabulary.CONTAINERS.contains(key)) {
      readContainer(field, key, source);
    } else if (ContentVocabulary.TEXTS.contains(key) || key.equals("arguments")) {
      add(ContentField.of(field, ContentEncoding.PLAIN), source);
    } else if (key.equals("tools") && ContentVocabulary.TOOL_LISTS.contains(object.type())) {
      readOption(field);
    } else {
      readUnknown(field, source);
    }
  }

  private void readString(ContentPosition object, ContentPosition field, ContentOrigin source) {
    String key = field.key();
    // A participant's name is free text, unlike the name of a tool.
    boolean isParticipant = key.equals("name") && !source.isResult() && object.value().has("role");
    if (ContentVocabulary.STRUCTURAL.contains(key) && !isParticipant && isIdentifier(field)) {
      return;
    }
    switch (MediaFields.classify(object, field)) {
      case MediaFields.Kind.Encrypted _ -> {}
      case MediaFields.Kind.Binary(String mediaType) ->
          unreadable.add(
              new Unreadable(ContentField.of(field, ContentEncoding.PLAIN), mediaType, source));
      case MediaFields.Kind.Base64Text _ ->
          add(ContentField.of(field, ContentEncoding.BASE64_TEXT), source);
      case MediaFields.Kind.Text _ -> readText(field, key, source);
    }
  }

  private void readText(ContentPosition field, String key, ContentOrigin source) {
    if (key.equals("arguments")) {
      add(ContentField.of(field, ContentEncoding.JSON_STRING), source);
    } else if (ContentVocabulary.TEXTS.contains(key)
        || ContentVocabulary.CONTAINERS.contains(key)) {
      add(ContentField.of(field, ContentEncoding.PLAIN), source);
    } else {
      readUnknown(field, source);
    }
  }

  private void readContainer(ContentPosition at, String key, ContentOrigin source) {
    if (at.value().isArray()) {
      at.children().forEach(it -> readContainer(it, key, source));
    } else if (at.value().isObject() && isDefinedByApi(at, key, source)) {
      readObject(at, source);
    } else {
      add(ContentField.of(at, ContentEncoding.PLAIN), source);
    }
  }

  /** A tool may return any JSON in the place where an API expects typed parts. */
  private static boolean isDefinedByApi(ContentPosition object, String key, ContentOrigin source) {
    if (!key.equals("content") && !key.startsWith("output")) {
      return true;
    }
    return source.isResult()
        ? ContentVocabulary.RESULT_PARTS.contains(object.type())
        : !object.type().isEmpty() || object.value().has("parts") || object.value().has("role");
  }

  private void add(ContentField field, ContentOrigin source) {
    JsonNode value = field.position().value();
    if (!value.isNull() && !(value.isContainerNode() && value.isEmpty())) {
      fields.computeIfAbsent(source, _ -> new ArrayList<>()).add(field);
    }
  }

  /** Recognizes the fields that hold Base64 files or encrypted reasoning. */
  private static final class MediaFields {
    private static final Set<String> AUDIO_OBJECTS = Set.of("inputaudio", "audio");
    private static final Set<String> URL_FIELDS =
        Set.of("url", "imageurl", "filedata", "fileurl", "fileuri", "data");
    private static final Set<String> ENCRYPTED = Set.of("redacted_thinking", "reasoning.encrypted");
    private static final String BASE64_MARK = ";base64,";
    private static final String UNKNOWN_TYPE = "application/octet-stream";
    private static final Pattern TEXT_MEDIA =
        Pattern.compile(
            "\\s*(text/|application/([\\w.-]+\\+)?(x-)?(json|xml|yaml|javascript|python|sql|sh)\\b)");

    /** The number of Base64 characters from which text is told from binary data. */
    private static final int SAMPLE_LENGTH = 1024;

    /** What a string holds. */
    sealed interface Kind {
      /** Ordinary text. */
      record Text() implements Kind {}

      /** A text document in Base64. */
      record Base64Text() implements Kind {}

      /** Reasoning that only its provider can decrypt. */
      record Encrypted() implements Kind {}

      /** A file that detectors cannot read. */
      record Binary(String mediaType) implements Kind {}
    }

    /** Classifies a string field of an object that the API defines. */
    static Kind classify(ContentPosition owner, ContentPosition field) {
      String key = field.key();
      String text = field.value().asText();
      if (key.equals("data") && ENCRYPTED.contains(owner.type())) {
        return new Kind.Encrypted();
      }
      int start = ContentEncoding.payloadStart(text);
      if (start > 0 && URL_FIELDS.contains(key)) {
        int mark = start - BASE64_MARK.length();
        if (text.regionMatches(true, mark, BASE64_MARK, 0, BASE64_MARK.length())) {
          return classify(text.substring("data:".length(), mark), text, start);
        }
        if (!key.equals("data") && text.indexOf('%', start) >= 0) {
          return new Kind.Binary(UNKNOWN_TYPE);
        }
      }
      boolean isMedia =
          switch (key) {
            case "data" ->
                owner.type().equals("base64")
                    || owner.key().equals("inlinedata")
                    || AUDIO_OBJECTS.contains(owner.key());
            case "result" -> owner.type().equals("image_generation_call");
            default -> key.equals("filedata") || key.equals("b64json");
          };
      return isMedia ? classify(mediaType(owner), text, 0) : new Kind.Text();
    }

    /** The bytes decide whether a file is text, because the sender chooses the media type. */
    private static Kind classify(String declaredType, String text, int start) {
      String others = start > 0 ? "+/=-_\r\n\t " : "+/=-_\r\n";
      for (int i = start; i < text.length(); i++) {
        char c = text.charAt(i);
        if (c > 'z' || !(Character.isLetterOrDigit(c) || others.indexOf(c) >= 0)) {
          return new Kind.Text();
        }
      }
      String type = declaredType.isBlank() ? UNKNOWN_TYPE : declaredType.toLowerCase(Locale.ROOT);
      String sample = decodeSample(text, start);
      if (sample.startsWith("%PDF-")) {
        return new Kind.Binary("application/pdf");
      }
      boolean isText =
          TEXT_MEDIA.matcher(type).lookingAt()
              ? sample.indexOf(0) < 0
              : sample
                  .chars()
                  .noneMatch(it -> it == 0xfffd || (it < ' ' && !Character.isWhitespace(it)));
      return isText ? new Kind.Base64Text() : new Kind.Binary(type);
    }

    /** Returns the start of the file as UTF-8, without the last character, which may be cut off. */
    private static String decodeSample(String text, int start) {
      String head = text.substring(start, Math.min(text.length(), start + SAMPLE_LENGTH));
      String digits = head.replaceAll("[\\s=]", "").replace('-', '+').replace('_', '/');
      byte[] decoded = Base64.getDecoder().decode(digits.substring(0, digits.length() / 4 * 4));
      var sample = new String(decoded, StandardCharsets.UTF_8);
      return sample.substring(0, Math.max(0, sample.length() - 1));
    }

    private static String mediaType(ContentPosition owner) {
      boolean isImage =
          owner.type().equals("image_generation_call") || owner.value().has("b64_json");
      String implied = AUDIO_OBJECTS.contains(owner.key()) ? "audio/*" : isImage ? "image/*" : "";
      return owner.children().stream()
          .filter(it -> it.key().equals("mediatype") || it.key().equals("mimetype"))
          .map(it -> it.value().asText())
          .findFirst()
          .orElse(implied);
    }
  }
}
