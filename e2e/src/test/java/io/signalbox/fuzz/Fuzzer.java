package io.signalbox.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.testing.TestRounds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Feeds a parser with seeded mutations of valid samples. The parser must accept every sample, and
 * answer every mutation with a value or with its declared refusal.
 */
public final class Fuzzer {
  private static final int SCALE = Integer.getInteger("signalbox.fuzz.scale", 1);
  private static final long SEED = Long.getLong("signalbox.fuzz.seed", 1);
  private static final List<String> FRAGMENTS =
      Stream.concat(
              "\"'\\/{}[]()<>:,;=&%#$*?@!|+-.0 \t\r\n\0\u00e9\ud83d"
                  .chars()
                  .mapToObj(Character::toString),
              Stream.of(
                  "-1", "2147483648", "99999999999999999999", "1e999", "null", "\\u", "${", "\n\n"))
          .toList();
  private static final JsonNode VALUES =
      parse(
          """
          [null, true, 0, -1, 1.5, 2147483648, 99999999999999999999, 1e300, "", " ", "x", "#/", "${",
           "${ . }", "data:", [], {}, [null], [[]], [{}], [1, "x"], {"type": null}, {"": ""}]""");

  private final int rounds;
  private final List<Class<?>> refusals;

  /** Creates a fuzzer for a parser that refuses input with these exceptions, if any. */
  public Fuzzer(int rounds, Class<?>... refusals) {
    this.rounds = TestRounds.of(rounds * SCALE);
    this.refusals = List.of(refusals);
  }

  /** Mutates characters. */
  public void text(ThrowingConsumer<String> parser, String... samples) {
    run(parser, List.of(samples), Fuzzer::mutateText);
  }

  /** Mutates the structure, so that every input is still JSON. */
  public void json(ThrowingConsumer<JsonNode> parser, List<JsonNode> samples) {
    run(parser, samples, Fuzzer::mutateJson);
  }

  public static JsonNode parse(String json) {
    try {
      return Json.MAPPER.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private <T> void run(
      ThrowingConsumer<T> parser, List<T> samples, BiFunction<T, Random, T> mutate) {
    for (T sample : samples) {
      try {
        parser.accept(sample);
      } catch (Throwable e) {
        throw new AssertionError("The sample is not valid (" + e + "): " + sample, e);
      }
    }
    Random random = new Random(SEED);
    Map<String, String> failures = new LinkedHashMap<>();
    for (int round = 0; round < rounds; round++) {
      T input = pick(samples, random);
      for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
        input = mutate.apply(input, random);
      }
      try {
        parser.accept(input);
      } catch (Throwable e) {
        if (refusals.stream().noneMatch(it -> it.isInstance(e))) {
          failures.putIfAbsent(origin(e), e + " for " + Json.tree(input));
        }
      }
    }
    if (!failures.isEmpty()) {
      throw new AssertionError(
          "Seed " + SEED + " failed at " + failures.keySet() + ": " + failures.values());
    }
  }

  private static String origin(Throwable failure) {
    return Stream.of(failure.getStackTrace())
        .filter(it -> it.getClassName().startsWith("io.signalbox"))
        .findFirst()
        .map(it -> it.getFileName() + ":" + it.getLineNumber())
        .orElse(failure.getClass().getName());
  }

  private static String mutateText(String text, Random random) {
    int start = random.nextInt(text.length() + 1);
    int end = Math.min(text.length(), start + random.nextInt(8));
    String head = text.substring(0, start);
    return switch (random.nextInt(8)) {
      case 0 -> head;
      case 1, 2 -> head + text.substring(end);
      case 3 ->
          head
              + text.substring(start, end).repeat(random.nextInt(50) == 0 ? 3000 : 2)
              + text.substring(end);
      case 4 -> head + text.substring(random.nextInt(text.length() + 1));
      case 5 -> head + pick(FRAGMENTS, random) + text.substring(end);
      default -> head + pick(FRAGMENTS, random) + text.substring(start);
    };
  }

  private static JsonNode mutateJson(JsonNode sample, Random random) {
    JsonNode root = sample.deepCopy();
    List<JsonNode> nodes = new ArrayList<>(List.of(root));
    for (int i = 0; i < nodes.size(); i++) {
      nodes.get(i).forEach(nodes::add);
    }
    List<JsonNode> parents = nodes.stream().filter(it -> !it.isEmpty()).toList();
    if (parents.isEmpty()) {
      return root;
    }
    JsonNode parent = pick(parents, random);
    int index = random.nextInt(parent.size());
    JsonNode old = parent.valueStream().toList().get(index);
    JsonNode value =
        switch (random.nextInt(4)) {
          case 0 -> pick(nodes, random).deepCopy();
          case 1 -> TextNode.valueOf(mutateText(old.asText(), random));
          default -> VALUES.get(random.nextInt(VALUES.size())).deepCopy();
        };
    boolean remove = random.nextInt(4) == 0;
    if (parent instanceof ArrayNode array) {
      var _ = remove ? array.remove(index) : array.set(index, value);
    } else if (parent instanceof ObjectNode object) {
      String name = List.copyOf(object.properties()).get(index).getKey();
      var _ = remove ? object.remove(name) : object.replace(name, value);
    }
    return root;
  }

  private static <T> T pick(List<T> items, Random random) {
    return items.get(random.nextInt(items.size()));
  }
}
