package io.signalbox.bench.conversations;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.conversations.RecordedConversation.Call;
import io.signalbox.bench.conversations.RecordedConversation.Domain;
import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.bench.conversations.RecordedConversation.Turn;
import io.signalbox.bench.kit.BenchmarkUsageException;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads a file of recorded conversations. An error names the place in the file that is wrong. */
final class ConversationFileReader {
  private static final int MAX_MEBIBYTES = 64;
  private static final Pattern TOOL_NAME = Pattern.compile("[\\w-]{1,64}");

  private ConversationFileReader() {}

  static List<RecordedConversation> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_MEBIBYTES << 20);
      if (in.read() >= 0) {
        throw new BenchmarkUsageException(
            "%s is larger than %d MiB. Split it.".formatted(file, MAX_MEBIBYTES));
      }
      return parse(file.toString(), bytes);
    } catch (IOException e) {
      throw new BenchmarkUsageException(
          Files.exists(file)
              ? "%s cannot be read: %s.".formatted(file, e.getMessage())
              : "There is no file " + file + ".");
    }
  }

  /** Returns the conversations that come with the benchmark. */
  static List<RecordedConversation> builtIn() throws IOException {
    try (InputStream in = ConversationFileReader.class.getResourceAsStream("samples.json")) {
      return parse("samples.json", Objects.requireNonNull(in).readAllBytes());
    }
  }

  private static List<RecordedConversation> parse(String file, byte[] bytes) throws IOException {
    try {
      JsonNode root =
          Json.MAPPER
              .reader()
              .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
              .readTree(bytes);
      return conversations(new Place(file, "", root));
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
      String where =
          at == null ? "" : " at line %d, column %d".formatted(at.getLineNr(), at.getColumnNr());
      throw new BenchmarkUsageException(
          "%s is not valid JSON%s: %s"
              .formatted(file, where, ConversationsReport.printable(e.getOriginalMessage())));
    }
  }

  private static List<RecordedConversation> conversations(Place root) {
    Map<String, Domain> domains = new HashMap<>();
    Map<String, RecordedConversation> found = new LinkedHashMap<>();
    for (Place it : root.field("conversations").someItems()) {
      String id = it.field("id").textOr(Integer.toString(found.size() + 1));
      Domain domain =
          domains.computeIfAbsent(it.field("domain").text(), name -> domain(root, name));
      boolean good = it.field("good").require(JsonNode::isBoolean, "true or false").asBoolean();
      List<Turn> turns =
          it.field("turns").someItems().stream().map(turn -> turn(turn, domain)).toList();
      if (found.put(id, new RecordedConversation(id, domain, good, turns)) != null) {
        throw it.field("id").mustBe("unique");
      }
    }
    return List.copyOf(found.values());
  }

  private static Domain domain(Place root, String name) {
    Map<String, JsonNode> tools = new LinkedHashMap<>();
    for (Place tool : root.field("tools").field(name).someItems()) {
      String toolName = tool.field("name").text();
      ObjectNode function =
          Json.object()
              .put("name", toolName)
              .put("description", tool.field("description").textOr(toolName));
      function.set(
          "parameters", tool.field("parameters").require(JsonNode::isObject, "a JSON Schema"));
      if (!TOOL_NAME.matcher(toolName).matches() || tools.put(toolName, function) != null) {
        throw tool.field("name").mustBe("a unique name of up to 64 letters, digits, _ and -");
      }
    }
    return new Domain(name, root.field("policy").field(name).text(), tools);
  }

  /** A reply without calls ends a turn, so such a text in the middle joins the next reply. */
  private static Turn turn(Place turn, Domain domain) {
    List<Reply> replies = new ArrayList<>();
    String text = "";
    for (Place step : turn.field("steps").items()) {
      text = (text + "\n\n" + step.field("text").textOr("")).strip();
      List<Call> calls = step.field("calls").items().stream().map(it -> call(it, domain)).toList();
      if (!calls.isEmpty()) {
        replies.add(new Reply(text, calls));
        text = "";
      }
    }
    replies.add(text.isEmpty() ? Reply.END : new Reply(text, List.of()));
    String message = turn.field("user").text();
    return new Turn(
        message.isBlank() ? "[stand-in] The recorded message is empty." : message,
        List.copyOf(replies));
  }

  private static Call call(Place it, Domain domain) {
    Call call =
        new Call(
            it.field("id").textOr("call" + it.path().replaceAll("\\D+", "_")),
            it.field("name").text(),
            it.field("arguments").require(value -> !value.isMissingNode(), "an object"),
            it.field("result").text(),
            it.field("label").textOr(""),
            Optional.of(it.field("facts").value()).filter(JsonNode::isObject));
    // A model can invent a tool or garble its arguments, but such a call cannot have succeeded.
    if (!call.failed()) {
      it.field("arguments").require(JsonNode::isObject, "an object");
      it.field("name")
          .require(_ -> domain.tools().containsKey(call.tool()), "a tool of its domain");
    }
    return call;
  }

  /** A value and its path in the file. */
  private record Place(String file, String path, JsonNode value) {
    Place field(String name) {
      return new Place(
          file, path + "." + name, require(JsonNode::isObject, "an object").path(name));
    }

    List<Place> items() {
      return IntStream.range(0, require(JsonNode::isArray, "a list").size())
          .mapToObj(i -> new Place(file, path + "[" + i + "]", value.path(i)))
          .toList();
    }

    List<Place> someItems() {
      require(it -> !it.isEmpty(), "a list with at least one entry");
      return items();
    }

    String text() {
      return require(JsonNode::isTextual, "a string").asText();
    }

    String textOr(String fallback) {
      return value.isMissingNode() || value.isNull() || text().isBlank() ? fallback : text();
    }

    JsonNode require(Predicate<JsonNode> condition, String expected) {
      if (!condition.test(value)) {
        throw mustBe(expected);
      }
      return value;
    }

    BenchmarkUsageException mustBe(String expected) {
      return new BenchmarkUsageException(
          "In %s, %s must be %s, but is %s. bench/README.md describes the format."
              .formatted(
                  file,
                  path.isEmpty() ? "the content" : ConversationsReport.printable(path),
                  expected,
                  value.isMissingNode()
                      ? "missing"
                      : ConversationsReport.printable(value.toString())));
    }
  }
}
