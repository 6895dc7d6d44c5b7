package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Sets;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.chat.ChatCompletions;
import io.signalbox.formats.codec.ClientCodecs;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.job.ToolResultNormalizer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ChatFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The features by which a replay finds the recorded counterpart of a model request. They ignore
 * call ids, tool names, options, and the rounds in which a call was only reported as pending.
 *
 * @param singleCallApi the API of a request that has no conversation
 * @param digest covers all messages
 * @param depth the number of the model's earlier replies, or of the inputs to embed
 * @param previous a digest of the last of those replies
 * @param isWaiting whether the last tool results only say that the calls are pending
 * @param words hashes of the words of the first and the last messages
 */
public record RequestFeatures(
    Optional<ModelApi> singleCallApi,
    String digest,
    int depth,
    String previous,
    boolean isWaiting,
    Set<Integer> words) {
  private static final int MAX_WORDS = 400;
  private static final int OPENING_MESSAGES = 3;
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]++");

  public RequestFeatures {
    words = Set.copyOf(words);
  }

  /** Returns the messages of a request in the Chat Completions format, if they have one. */
  public static List<JsonNode> chatMessages(ModelApi api, ObjectNode body) {
    try {
      JsonNode chat =
          api == ModelApi.CHAT || !api.isConversation()
              ? body
              : ChatCompletions.request(
                  ClientCodecs.of(api).translate(body, new TranslationLosses()).prompt());
      return chat.path("messages").valueStream().toList();
    } catch (RefusalException _) {
      // Only a provider of the same API understands this request.
      return body.path(api.messagesField())
          .valueStream()
          .<JsonNode>map(it -> Json.object().put("role", "user").put("content", it.toString()))
          .toList();
    }
  }

  /** Computes the features of a request body. */
  public static RequestFeatures of(ModelApi api, ObjectNode body) {
    if (!api.isConversation()) {
      JsonNode input =
          api == ModelApi.EMBEDDINGS
              ? body.path("input")
              : Json.object()
                  .<ObjectNode>setAll(body)
                  .without(List.of("model", "stream", "stream_options", "user"));
      Set<Integer> words = words(List.of(input.toString()));
      return new RequestFeatures(
          Optional.of(api), JsonDigest.of(input), Math.max(1, input.size()), "", false, words);
    }
    List<JsonNode> messages = chatMessages(api, body);
    List<String> lines = new ArrayList<>();
    int depth = 0;
    int lastReply = -1;
    boolean isWaiting = false;
    for (int i = 0; i < messages.size(); i++) {
      JsonNode message = messages.get(i);
      if (!message.path("role").asText().equals("assistant")) {
        lines.add(line(message));
        continue;
      }
      int end = i + 1;
      while (end < messages.size() && messages.get(end).path("role").asText().equals("tool")) {
        end++;
      }
      isWaiting =
          messages.subList(i + 1, end).stream()
              .anyMatch(it -> ChatFormat.text(it.path("content")).contains(JobRequest.NOT_YET));
      if (isWaiting) {
        i = end - 1;
      } else {
        depth++;
        lastReply = lines.size();
        lines.add(line(message));
      }
    }
    List<String> outline =
        new ArrayList<>(lines.subList(0, Math.min(OPENING_MESSAGES, lines.size())));
    outline.addAll(lines.subList(Math.max(lastReply + 1, lines.size() - 8), lines.size()));
    String digest = JsonDigest.of(Json.tree(lines));
    String previous = lastReply < 0 ? "" : JsonDigest.of(TextNode.valueOf(lines.get(lastReply)));
    return new RequestFeatures(
        Optional.empty(), digest, depth, previous, isWaiting, words(outline));
  }

  private static String line(JsonNode message) {
    List<ModelToolCall> calls = ModelToolCall.fromMessage(message);
    if (!calls.isEmpty()) {
      return calls.stream().map(it -> JsonDigest.of(it.arguments())).collect(Collectors.joining());
    }
    Stream<JsonNode> media =
        message.path("content").valueStream().filter(it -> it.isObject() && !it.has("text"));
    return ToolResultNormalizer.normalize(ChatFormat.text(message.path("content")))
        + media.map(it -> " " + JsonDigest.of(it)).collect(Collectors.joining());
  }

  private static Set<Integer> words(List<String> texts) {
    return texts.stream()
        .flatMap(
            text -> {
              // Prompts that grow within one message differ at their ends.
              List<String> all = WORD.matcher(text).results().map(MatchResult::group).toList();
              return Stream.concat(
                  all.stream().limit(MAX_WORDS), all.reversed().stream().limit(MAX_WORDS));
            })
        .map(it -> it.toLowerCase(Locale.ROOT).hashCode())
        .collect(Collectors.toSet());
  }

  /** Returns the share of their words that both requests have. */
  double similarity(RequestFeatures other) {
    int shared = Sets.intersection(words, other.words).size();
    return shared / (double) Math.max(1, words.size() + other.words.size() - shared);
  }
}
