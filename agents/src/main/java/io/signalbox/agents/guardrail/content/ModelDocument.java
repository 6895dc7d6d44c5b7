package io.signalbox.agents.guardrail.content;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A request or response of any model API, divided into messages for inspection. It works on its own
 * copy, and serves one inspection on one thread.
 */
public final class ModelDocument {
  private final ObjectNode root;
  private final boolean isRequest;
  private final List<MessageContent> messages = new ArrayList<>();
  private final List<ContentPosition> logprobs = new ArrayList<>();
  private final Map<String, String> toolNames = new HashMap<>();
  private final Map<JsonNode, String> partKeys = new IdentityHashMap<>();
  private int lastModelTurn = -1;

  /**
   * Recognizes the messages, tools and instructions that an earlier inspection found clean.
   *
   * @param scope is equal only for requests whose parts get the same checks
   */
  public record CleanParts(String scope, Predicate<String> hasKey) {}

  private ModelDocument(ObjectNode root, boolean isRequest) {
    this.isRequest = isRequest;
    this.root = root;
  }

  /** Reads a request. */
  public static ModelDocument ofRequest(RawJson body) {
    return ofRequest(body, ContentVocabulary.CONVERSATIONS, Optional.empty());
  }

  /** Reads a request, but neither parses nor lists the parts that are known to be clean. */
  public static ModelDocument ofRequest(RawJson body, CleanParts clean) {
    return ofRequest(body, ContentVocabulary.CONVERSATIONS, Optional.of(clean));
  }

  /** Reads a request to an endpoint that has prompts, documents or images instead of messages. */
  public static ModelDocument ofPassedRequest(RawJson body) {
    return ofRequest(body, ContentVocabulary.PASSED_INPUTS, Optional.empty());
  }

  private static ModelDocument ofRequest(
      RawJson body, Set<String> inputs, Optional<CleanParts> clean) {
    ModelDocument document = new ModelDocument(Json.object(), true);
    for (String name : body.names()) {
      String key = ContentPosition.key(name);
      RawJson.Span value = body.span(name).orElseThrow();
      boolean isInstruction = ContentVocabulary.INSTRUCTIONS.contains(key);
      boolean hasParts = isInstruction || inputs.contains(key) || isRequestOption(key);
      if (clean.isPresent() && hasParts && !body.elements(name).isEmpty()) {
        ArrayNode parts = document.root.putArray(name);
        body.elements(name).forEach(it -> parts.add(document.part(body, key, it, clean.get())));
      } else if (clean.isPresent() && isInstruction) {
        document.root.set(name, document.part(body, key, value, clean.get()));
      } else {
        document.root.set(name, parse(body, value));
      }
    }
    document.readRequest(ContentPosition.root(document.root), inputs);
    return document;
  }

  /** Parses a part, or returns its span in its place if it is known to be clean. */
  private JsonNode part(RawJson body, String field, RawJson.Span span, CleanParts clean) {
    byte first = body.bytes()[span.start()];
    if (first != '{' && first != '"') {
      return parse(body, span);
    }
    MessageDigest hash = Sha256.newDigest();
    hash.update((clean.scope() + field + "\n").getBytes(StandardCharsets.UTF_8));
    hash.update(body.bytes(), span.start(), span.length());
    String key = Base64.getEncoder().encodeToString(hash.digest());
    if (clean.hasKey().test(key)) {
      return new POJONode(span);
    }
    JsonNode part = parse(body, span);
    partKeys.put(part, key);
    return part;
  }

  /**
   * Returns the keys of the parts whose content is all clean. The model's turns have none, because
   * they name the tools of later results, and their calls may repeat a redacted value.
   */
  public Collection<String> cleanPartKeys(Predicate<MessageContent> isClean) {
    for (MessageContent message : messages) {
      if (message.origin().kind() == ContentOrigin.Kind.CALL || !isClean.test(message)) {
        message.path().forEach(it -> partKeys.remove(it.value()));
      }
    }
    return partKeys.values();
  }

  /** Reads a response. None of it counts as the model's own earlier words. */
  public static ModelDocument ofResponse(ModelApi api, ObjectNode body) {
    ModelDocument document = new ModelDocument(body.deepCopy(), false);
    for (ContentPosition field : ContentPosition.root(document.root).children()) {
      String key = field.key();
      boolean isEcho =
          api == ModelApi.RESPONSES
              && (isRequestOption(key) || key.equals("instructions") || key.equals("prompt"));
      if (ContentVocabulary.REPLIES.contains(key)
          || (!api.isConversation() && ContentVocabulary.PASSED_OUTPUTS.contains(key))) {
        document.readMessages(field, _ -> ContentOrigin.USER);
      } else if (!isEcho
          && !isReference(field)
          && !ContentVocabulary.RESPONSE_METADATA.contains(key)) {
        document.read(-1, it -> it.readUnknown(field, ContentOrigin.USER));
      }
    }
    return document;
  }

  private static boolean isReference(ContentPosition field) {
    return field.value().isTextual() && ContentVocabulary.REFERENCES.contains(field.key());
  }

  private static boolean isRequestOption(String key) {
    return ContentVocabulary.OPTIONS.contains(key)
        || ContentVocabulary.REQUEST_OPTIONS.contains(key);
  }

  private static JsonNode parse(RawJson body, RawJson.Span span) {
    try {
      return ContentEncoding.EXACT_JSON.readTree(body.bytes(), span.start(), span.length());
    } catch (IOException | NumberFormatException _) {
      throw RefusalException.invalid("The body has a JSON value that guardrails cannot read.");
    }
  }

  private void readRequest(ContentPosition request, Set<String> inputs) {
    for (ContentPosition field : request.children()) {
      String key = field.key();
      if (inputs.contains(key)) {
        if (hasTokens(field.value())) {
          read(-1, it -> it.readTokens(field));
        }
        readMessages(field, this::source);
      } else if (ContentVocabulary.INSTRUCTIONS.contains(key)) {
        for (ContentPosition part : elements(field)) {
          read(-1, it -> it.readMessage(part, ContentOrigin.OWN));
        }
      } else if (key.equals("generatecontentrequest") && field.value().isObject()) {
        readRequest(field, inputs);
      } else if (isRequestOption(key)) {
        // Each tool is a message of its own, so that it has its own size limit and cached result.
        for (ContentPosition part :
            isReference(field) ? List.<ContentPosition>of() : elements(field)) {
          read(-1, it -> it.readOption(part));
        }
      } else {
        read(-1, it -> it.readUnknown(field, ContentOrigin.USER));
      }
    }
  }

  private static boolean hasTokens(JsonNode prompt) {
    return prompt.isNumber()
        || (prompt.isArray() && prompt.valueStream().anyMatch(ModelDocument::hasTokens));
  }

  private ContentOrigin source(ContentPosition message) {
    String role = message.value().path("role").asText();
    boolean isOwn =
        role.isEmpty()
            ? ContentVocabulary.OWN_ITEMS.contains(message.type())
            : ContentVocabulary.OWN_ROLES.contains(role);
    if (isOwn && !ChatFormat.isInstruction(message.value())) {
      partKeys.remove(message.value());
      lastModelTurn = messages.size();
    }
    return isOwn ? ContentOrigin.OWN : ContentOrigin.USER;
  }

  private static List<ContentPosition> elements(ContentPosition field) {
    List<ContentPosition> all = field.value().isArray() ? field.children() : List.of(field);
    return all.stream().filter(it -> !it.value().isPojo()).toList();
  }

  private void readMessages(
      ContentPosition field, Function<ContentPosition, ContentOrigin> source) {
    for (ContentPosition message : elements(field)) {
      read(messages.size(), it -> it.readMessage(message, source.apply(message)));
    }
  }

  private void read(int index, Consumer<MessageWalker> reader) {
    MessageWalker walker = new MessageWalker(isRequest, toolNames);
    reader.accept(walker);
    for (var it : walker.fields().entrySet()) {
      messages.add(new MessageContent(it.getValue(), it.getKey(), index, Optional.empty()));
    }
    for (MessageWalker.Unreadable it : walker.unreadable()) {
      messages.add(
          new MessageContent(List.of(it.field()), it.origin(), index, Optional.of(it.mediaType())));
    }
    logprobs.addAll(walker.logprobs());
  }

  /** Returns the content in the order of the document. */
  public List<MessageContent> messages() {
    return Collections.unmodifiableList(messages);
  }

  /** Returns whether the request has a turn of the model after this message. */
  public boolean isAnswered(MessageContent message) {
    return message.index() < lastModelTurn;
  }

  /** Returns the request with redacted content. All other messages and fields keep their bytes. */
  public RawJson redactRequest(RawJson body, Map<MessageContent, JsonNode> redacted) {
    List<String> before = root.propertyStream().map(Map.Entry::getKey).toList();
    Map<RawJson.Span, JsonNode> replacements =
        new TreeMap<>(Comparator.comparingInt(RawJson.Span::start));
    for (ContentPosition changed : write(redacted)) {
      List<ContentPosition> path = changed.path();
      String name = path.getFirst().name();
      List<RawJson.Span> elements = body.elements(name);
      if (path.size() > 1 && !elements.isEmpty() && elements.size() == root.path(name).size()) {
        int index = Integer.parseInt(path.get(1).name());
        replacements.put(elements.get(index), root.path(name).path(index));
      } else if (root.has(name)) {
        replacements.put(body.span(name).orElseThrow(), withCleanParts(body, root.path(name)));
      }
    }
    RawJson result = splice(body, replacements);
    // The name of an unknown field may itself have been redacted.
    for (String name : before) {
      result = root.has(name) ? result : result.without(name);
    }
    for (Map.Entry<String, JsonNode> it : root.properties()) {
      result = before.contains(it.getKey()) ? result : result.with(it.getKey(), it.getValue());
    }
    return result;
  }

  private static JsonNode withCleanParts(RawJson body, JsonNode field) {
    for (int i = 0; field.isArray() && i < field.size(); i++) {
      if (field.get(i) instanceof POJONode it) {
        ((ArrayNode) field).set(i, parse(body, (RawJson.Span) it.getPojo()));
      }
    }
    return field;
  }

  /** Returns the response with redacted content, and without logprobs, which spell out its text. */
  public ObjectNode redactResponse(Map<MessageContent, JsonNode> redacted) {
    write(redacted);
    if (!redacted.isEmpty() && root.path("text").isTextual()) {
      // A transcript repeats its text in pieces, in which a detector may not recognize a value.
      root.remove(List.of("words", "segments", "logprobs"));
    }
    return root;
  }

  private List<ContentPosition> write(Map<MessageContent, JsonNode> redacted) {
    List<ContentPosition> changed = new ArrayList<>();
    redacted.forEach((message, content) -> changed.addAll(message.write(content)));
    changed.forEach(SignedReasoning::repair);
    // In a request, this affects only the changed messages, because the others keep their bytes.
    logprobs.forEach(ModelDocument::remove);
    return changed;
  }

  private static void remove(ContentPosition field) {
    ((ObjectNode) field.parent().orElseThrow().value()).remove(field.name());
  }

  private static RawJson splice(RawJson body, Map<RawJson.Span, JsonNode> replacements) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(body.bytes().length);
    int position = 0;
    for (Map.Entry<RawJson.Span, JsonNode> it : replacements.entrySet()) {
      out.write(body.bytes(), position, it.getKey().start() - position);
      out.writeBytes(RawJson.serialize(it.getValue()));
      position = it.getKey().end();
    }
    out.write(body.bytes(), position, body.bytes().length - position);
    return RawJson.scan(out.toByteArray());
  }

  /**
   * Removes reasoning whose signature a redaction has invalidated. A provider refuses such a block,
   * but continues a conversation without it.
   */
  private static final class SignedReasoning {
    private static final String PLACEHOLDER = "[The reasoning was removed by a guardrail.]";
    private static final List<String> PART_SIGNATURES =
        List.of("thoughtSignature", "thought_signature");

    /** Repairs the blocks around a value that was redacted. */
    static void repair(ContentPosition redacted) {
      for (ContentPosition at : redacted.path()) {
        ContentPosition list = at.parent().orElseThrow();
        if (!(at.value() instanceof ObjectNode block && list.value() instanceof ArrayNode blocks)) {
          continue;
        }
        if (at.type().equals("reasoning")) {
          // OpenAI does not sign the summary, and requires the item before the call that follows
          // it.
          removeIfWrapped(block, "encrypted_content");
        } else if (block.path("thought").asBoolean()) {
          removeThoughts(blocks);
        } else if (isReasoning(at) && !block.path("signature").asText("").isEmpty()) {
          blocks.removeIf(it -> it == block);
          if (blocks.isEmpty() && list.key().equals("content")) {
            blocks.addObject().put("type", "text").put("text", PLACEHOLDER);
          }
        }
      }
    }

    private static boolean isReasoning(ContentPosition block) {
      return block.type().equals("thinking") || block.type().startsWith("reasoning.");
    }

    /**
     * Gemini's own signatures stay, because it requires them on calls and does not need thoughts.
     */
    private static void removeThoughts(ArrayNode parts) {
      if (parts.valueStream().noneMatch(it -> PART_SIGNATURES.stream().anyMatch(it::has))) {
        return;
      }
      parts.removeIf(it -> it.path("thought").asBoolean());
      for (JsonNode part : parts) {
        if (part instanceof ObjectNode object) {
          PART_SIGNATURES.forEach(name -> removeIfWrapped(object, name));
        }
      }
      if (parts.isEmpty()) {
        parts.addObject().put("text", PLACEHOLDER);
      }
    }

    /** A wrapped signature is another provider's, and may cover the text. */
    private static void removeIfWrapped(ObjectNode block, String field) {
      if (block.path(field).asText().startsWith(ReasoningSignature.WRAPPED_PREFIX)) {
        block.remove(field);
      }
    }
  }
}
