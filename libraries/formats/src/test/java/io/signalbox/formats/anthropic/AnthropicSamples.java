package io.signalbox.formats.anthropic;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds prompts, JSON and streams for the tests of the Anthropic and Bedrock codecs. */
public final class AnthropicSamples {
  public static final String HELLO = "messages:[{role:'user',content:'hi'}]";
  public static final String TOOLS = "tools:[{name:'look',input_schema:{type:'object'}}]";
  public static final String CALL = "{type:'tool_use',id:'t1',name:'look',input:{}}";
  public static final String RESULT = "{type:'tool_result',tool_use_id:'t1',content:'seen'}";
  public static final String MARK = "cache_control:{type:'ephemeral'}";
  public static final String HOUR_MARK = "cache_control:{type:'ephemeral',ttl:'1h'}";
  public static final String IMAGE =
      "{type:'image',source:{type:'base64',media_type:'image/png',data:'iVBORw0KGgo='}}";
  public static final String PDF =
      "{type:'document',title:'bill.pdf',source:{type:'base64',media_type:'application/pdf',data:'JVBERi0x'}}";
  public static final ResponseIdentity IDENTITY = new ResponseIdentity("1", "asked", Instant.EPOCH);

  private AnthropicSamples() {}

  /** Parses JSON with single quotes and bare names. */
  public static JsonNode json(String text, Object... values) {
    try {
      return Json.MAPPER
          .reader()
          .with(JsonReadFeature.ALLOW_SINGLE_QUOTES)
          .with(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
          .readTree(fill(text, values));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces each {@code @} with the next value. */
  private static String fill(String text, Object... values) {
    Iterator<Object> next = List.of(values).iterator();
    return Pattern.compile("@")
        .matcher(text)
        .replaceAll(_ -> Matcher.quoteReplacement(next.next().toString()));
  }

  /** Returns the prompt for the fields of a request of the Messages API. */
  public static Prompt prompt(String fields, Object... values) {
    return new AnthropicClientCodec()
        .translate(json("{" + fields + "}", values), new TranslationLosses())
        .prompt();
  }

  /** Returns the field {@code messages} with the given blocks in alternating roles. */
  public static String messages(String... contents) {
    return IntStream.range(0, contents.length)
        .mapToObj(
            i ->
                "{role:'"
                    + (i % 2 == 0 ? "user" : "assistant")
                    + "',content:["
                    + contents[i]
                    + "]}")
        .collect(Collectors.joining(",", "messages:[", "]"));
  }

  public static String text(String text) {
    return "{type:'text',text:'" + text + "'}";
  }

  public static String marked(String text, String mark) {
    return "{type:'text',text:'" + text + "'," + mark + "}";
  }

  public static Prompt withBlock(Prompt.Role role, ContentBlock block) {
    return new Prompt(
        List.of(),
        List.of(
            new Prompt.Turn(role, List.of(block)),
            new Prompt.Turn(Prompt.Role.USER, List.of(new ContentBlock.Text("hi")))),
        Prompt.Tools.NONE,
        GenerationOptions.NONE);
  }

  public static Prompt withFile(String type, ContentBlock.MediaSource source) {
    return withBlock(
        Prompt.Role.USER,
        new ContentBlock.Media(type, source, Optional.empty(), Optional.empty(), Optional.empty()));
  }

  public static Prompt withExtras(String extras) {
    Prompt prompt = prompt(HELLO);
    return new Prompt(
        List.of(),
        prompt.turns(),
        prompt.tools(),
        new GenerationOptions(
            Optional.empty(),
            GenerationOptions.Sampling.NONE,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            json(extras)
                .propertyStream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
  }

  /** Returns the value as a receiver parses it, so that number types compare equal. */
  public static JsonNode reparse(JsonNode value) {
    return RawJson.of(value).tree();
  }

  /** Returns the data of each event, and requires each event to be named after its type. */
  static List<JsonNode> events(String stream) {
    return Pattern.compile("\n\n")
        .splitAsStream(stream)
        .map(
            event -> {
              String data = event.substring(event.indexOf("\ndata: ") + "\ndata: ".length());
              JsonNode parsed = RawJson.scan(data.getBytes(StandardCharsets.UTF_8)).tree();
              assertThat(event).startsWith("event: " + parsed.path("type").asText() + "\n");
              return parsed;
            })
        .toList();
  }

  /** Returns text that needs escaping in JSON and in an event stream. */
  public static String randomText(Random random) {
    List<String> pieces = List.of("a", "word ", "\n\n", "\"", "\\", "ü", "😀", "data: ", "}");
    return random
        .ints(1 + random.nextInt(6), 0, pieces.size())
        .mapToObj(pieces::get)
        .collect(Collectors.joining());
  }

  /** Cuts text into pieces between code points. */
  public static List<String> split(String text, Random random) {
    int[] points = text.codePoints().toArray();
    List<String> pieces = new ArrayList<>();
    int start = 0;
    while (start < points.length) {
      int length = 1 + random.nextInt(points.length - start);
      pieces.add(new String(points, start, length));
      start += length;
    }
    return pieces;
  }
}
