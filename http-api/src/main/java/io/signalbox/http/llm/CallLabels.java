package io.signalbox.http.llm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.quota.CallTags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the tags of a model call from Signalbox's own header and from the places in which LiteLLM's
 * clients send them. Those places may have another meaning for a provider, so their content never
 * fails a request.
 *
 * @param header finds a header of the request by its name
 */
record CallLabels(Function<String, Optional<String>> header, RawJson body) {
  private static final String OWN_HEADER = "Signalbox-Tags";
  private static final String TAGS = "tags";
  private static final List<String> METADATA_FIELDS = List.of("metadata", "litellm_metadata");
  private static final Pattern PAIR = Pattern.compile("([\\w.-]{1,40})=([\\x20-\\x7e]{1,100})");
  private static final Pattern TEXT = Pattern.compile("[^\\p{Cc}\\p{Cs}]{1,256}");
  private static final int MAX_TAGS = 10;
  private static final int MAX_PLAIN_TAGS = 20;

  /** Claude Code names its session in {@code metadata.user_id}, in a text or in a JSON object. */
  private static final Pattern SESSION =
      Pattern.compile("^user_\\p{Alnum}*_account_[\\p{Alnum}-]*_session_|\"session_id\"");

  /**
   * Returns the tags by name.
   *
   * @param withUser whether to add the user, who is not recorded unless a budget needs the name
   */
  Map<String, String> tags(boolean withUser) {
    Map<String, String> tags = new HashMap<>();
    plainTags().forEach(it -> tags.put(it, it));
    tags.putAll(pairs());
    if (withUser) {
      user().ifPresent(it -> tags.putIfAbsent(CallTags.USER, it));
    }
    return tags;
  }

  /** Returns the body without its lists of tags, which providers refuse. Other values stay. */
  static RawJson withoutTags(RawJson body) {
    RawJson rest = isTagList(body.field(TAGS)) ? body.without(TAGS) : body;
    if (rest.field("metadata") instanceof ObjectNode metadata && isTagList(metadata.path(TAGS))) {
      metadata.remove(TAGS);
      rest = metadata.isEmpty() ? rest.without("metadata") : rest.with("metadata", metadata);
    }
    return rest;
  }

  private static boolean isTagList(JsonNode value) {
    return value.isArray()
        && value.size() <= MAX_PLAIN_TAGS
        && value.valueStream().allMatch(it -> it.isTextual() && isText(it.textValue().strip()));
  }

  private static boolean isText(String value) {
    return TEXT.matcher(value).matches();
  }

  private Map<String, String> pairs() {
    Optional<String> text = header.apply(OWN_HEADER).filter(it -> !it.isBlank());
    Map<String, String> tags = new HashMap<>();
    for (String pair : text.map(it -> List.of(it.split(",", -1))).orElse(List.of())) {
      Matcher parts = PAIR.matcher(pair.strip());
      if (!parts.matches() || tags.size() == MAX_TAGS) {
        throw ProblemException.malformed(
            ("%s must list at most %d tags in the form \"team=support,env=prod\". A name has up to"
                    + " 40 letters, digits, dots, dashes or underscores, and a value up to 100"
                    + " ASCII characters.")
                .formatted(OWN_HEADER, MAX_TAGS));
      }
      tags.put(parts.group(1), parts.group(2));
    }
    return tags;
  }

  private Stream<String> plainTags() {
    Stream<Stream<String>> lists =
        Stream.concat(
                Stream.of(body.field(TAGS)),
                METADATA_FIELDS.stream().map(it -> body.field(it).path(TAGS)))
            .filter(JsonNode::isArray)
            .map(it -> it.valueStream().filter(JsonNode::isTextual).map(JsonNode::textValue));
    return Stream.concat(
            lists, header.apply("x-litellm-tags").map(Splitter.on(',')::splitToStream).stream())
        .flatMap(it -> it.map(String::strip).filter(CallLabels::isText).limit(MAX_PLAIN_TAGS));
  }

  /** A name that no budget can hold counts under its hash. */
  private Optional<String> user() {
    Stream<String> headers =
        Stream.of("x-litellm-customer-id", "x-litellm-end-user-id")
            .flatMap(it -> header.apply(it).stream());
    JsonNode proxyUser = body.field("litellm_metadata").path(CallTags.USER);
    JsonNode metadataUser = body.field("metadata").path("user_id");
    Stream<String> fields =
        Stream.of(
                body.field(CallTags.USER), proxyUser, metadataUser, body.field("safety_identifier"))
            .map(it -> it.isContainerNode() ? it.toString() : it.asText(""))
            .filter(it -> !SESSION.matcher(it).find());
    Optional<String> named = Stream.concat(headers, fields).filter(it -> !it.isEmpty()).findFirst();
    return named.map(it -> isText(it) ? it : Sha256.hex(it));
  }
}
