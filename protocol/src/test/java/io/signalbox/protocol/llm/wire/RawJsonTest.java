package io.signalbox.protocol.llm.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RawJsonTest {
  private static RawJson scan(String text) {
    return RawJson.scan(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String text(RawJson json) {
    return new String(json.bytes(), StandardCharsets.UTF_8);
  }

  @Test
  void changingAFieldLeavesAllOtherBytesAlone() {
    RawJson json =
        scan("{ \"model\" : \"a/b\",\n \"n\": 1.50, \"messages\": [ \"\\u00e9\" , {} ] }\n");
    assertThat(text(json.with("model", TextNode.valueOf("b")).with("x", IntNode.valueOf(1))))
        .isEqualTo(
            "{ \"model\" : \"b\",\n \"n\": 1.50, \"messages\": [ \"\\u00e9\" , {} ] ,\"x\":1}\n");
    assertThat(text(json.without("n").without("messages"))).isEqualTo("{ \"model\" : \"a/b\" }\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{\"a\":1} {}",
        "{\"a\":[1,",
        "{\"model\":\"a\",\"model\":\"b\"}",
        "{\"model\":\"a\",\"Model\":\"b\"}",
        "{\"messages\":[{\"content\":\"a\",\"content\":\"b\"}]}"
      })
  void anythingButOneUnambiguousObjectIsRefused(String body) {
    assertThatThrownBy(() -> scan(body)).isInstanceOf(RefusalException.class);
  }

  @Test
  void editsAgreeWithTheSameEditsOfATree() {
    Random random = new Random(34);
    for (int round = 0; round < 500; round++) {
      ObjectNode tree = Json.object();
      for (int i = random.nextInt(5); i > 0; i--) {
        tree.set("f" + i, value(random, 3));
      }
      RawJson json = scan(random.nextBoolean() ? tree.toPrettyString() : "\uFEFF" + tree);
      for (int edit = 0; edit < 6; edit++) {
        String name = "f" + random.nextInt(6);
        JsonNode value = value(random, 2);
        boolean removes = random.nextInt(3) == 0;
        json = removes ? json.without(name) : json.with(name, value);
        tree = removes ? tree.without(name) : tree.set(name, value);
        assertThat(json.tree()).isEqualTo(tree);
        for (String field : json.names()) {
          assertThat(json.field(field)).isEqualTo(tree.get(field));
          assertThat(json.elements(field).stream().map(json::parse).toList())
              .isEqualTo(
                  tree.get(field).isArray() ? tree.get(field).valueStream().toList() : List.of());
        }
      }
    }
  }

  private static JsonNode value(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 4 : 6)) {
      case 0 -> IntNode.valueOf(random.nextInt(2000) - 1000);
      case 1 -> TextNode.valueOf("é\"}]\\😀".repeat(random.nextInt(3)));
      case 2 -> BooleanNode.valueOf(random.nextBoolean());
      case 3 -> NullNode.getInstance();
      case 4 -> Json.object().set("inner", value(random, depth - 1));
      default ->
          Json.MAPPER
              .createArrayNode()
              .addAll(
                  Stream.generate(() -> value(random, depth - 1))
                      .limit(random.nextInt(4))
                      .toList());
    };
  }

  @Test
  void aWrittenTreeHasTheRangesOfItsScannedBytes() {
    var tree = Json.object().put("é\"", 1.5).putNull("none");
    tree.putArray("empty");
    tree.putArray("messages")
        .add("ü\n😀".repeat(50_000))
        .add(-7)
        .addObject()
        .putArray("a")
        .add(true);
    tree.put("last", "x");

    RawJson written = RawJson.of(tree);
    RawJson scanned = RawJson.scan(RawJson.serialize(tree));

    assertThat(written.bytes()).isEqualTo(scanned.bytes());
    assertThat(written.names()).containsExactlyElementsOf(scanned.names());
    for (String name : scanned.names()) {
      assertThat(written.span(name)).isEqualTo(scanned.span(name));
      assertThat(written.elements(name)).isEqualTo(scanned.elements(name));
      assertThat(written.without(name).bytes()).isEqualTo(scanned.without(name).bytes());
    }
  }

  @Test
  void aFieldIsReadAgainOnlyIfItsBytesOrItsReaderDiffer() {
    Map<Record, Object> entries = new HashMap<>();
    var cache =
        new RawJson.FieldCache() {
          @Override
          @SuppressWarnings("unchecked")
          public <T> T get(Record key, ToLongFunction<T> length, Supplier<T> compute) {
            return (T) entries.computeIfAbsent(key, _ -> compute.get());
          }
        };
    var request = Json.object().put("model", "a");
    request.putArray("tools").add("read");
    var first = RawJson.of(request).withCache(cache).read("tools", RawJson.SHARED_TREE);

    var next = RawJson.of(request.put("model", "longer")).withCache(cache);
    assertThat(next.read("tools", RawJson.SHARED_TREE)).isSameAs(first);
    assertThat(next.read("tools", new RawJson.FieldReader<String>((_, name) -> name)))
        .isEqualTo("tools");
    request.putArray("tools").add("wipe");
    assertThat(RawJson.of(request).withCache(cache).read("tools", RawJson.SHARED_TREE))
        .isEqualTo(request.get("tools"));
  }

  @Test
  void aWrittenTreeHasTheLimitsOfAScan() {
    var deep = Json.object();
    var innermost = deep;
    for (int depth = 1; depth < 200; depth++) {
      innermost = innermost.putObject("a");
    }
    assertThat(RawJson.of(deep).tree()).isEqualTo(deep);
    innermost.putObject("a");

    for (var tree : List.of(deep, Json.object().put("model", 1).put("Model", 2))) {
      assertThatThrownBy(() -> RawJson.of(tree)).isInstanceOf(RefusalException.class);
    }
  }

  @Test
  void aLaterBodyLeavesAnEarlierOneAlone() {
    var trees =
        Stream.of(300_000, 10, 40_000, 9_000, 300_000)
            .map(it -> Json.object().put("text", ("" + it).repeat(it / 4)).put("n", it))
            .toList();

    List<RawJson> bodies = trees.stream().map(RawJson::of).toList();

    for (int i = 0; i < trees.size(); i++) {
      assertThat(text(bodies.get(i))).isEqualTo(trees.get(i).toString());
      assertThat(bodies.get(i).field("n")).isEqualTo(trees.get(i).get("n"));
    }
  }
}
