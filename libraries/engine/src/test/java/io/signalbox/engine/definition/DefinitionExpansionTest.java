package io.signalbox.engine.definition;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.crew.CrewCompiler;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DefinitionExpansionTest {
  private static final String HEADER =
      "document: {dsl: '1.0.3', namespace: a, name: b, version: '1.0.0'}\n";
  private static final String LARGE = "x".repeat(20_000);
  private static final DefinitionReader READER =
      new DefinitionReader(
          new DefinitionLimits(100_000, 100_000, 10_000, 16, 100),
          SchemaResources.NONE,
          DefinitionPermissions.MINIMAL);

  @Test
  void aliasesCannotRepeatALargeText() {
    assertRefused(
        "expands to more than 3200000 bytes",
        "do: [{a: {set: {x: &x " + LARGE + ", y: [" + join(500, _ -> "*x") + "]}}}]");
  }

  @Test
  void aliasesCannotNestBeyondTheDepthLimit() {
    String chain =
        join(3, i -> "&a" + (i + 1) + " " + "[".repeat(100) + "*a" + i + "]".repeat(100));
    assertRefused(
        "levels once aliases are expanded", "do: [{a: {set: {x: [&a0 1, " + chain + "]}}}]");
  }

  @Test
  void callsCannotRepeatALargeFunction() {
    assertRefused(
        "functions and other components",
        "use: {functions: {f: {set: {x: "
            + LARGE
            + "}}}}\ndo: ["
            + join(200, i -> "{t" + i + ": {call: f}}")
            + "]");
  }

  @Test
  void referencesCannotRepeatALargeError() {
    assertRefused(
        "functions and other components",
        "use: {errors: {e: {type: 'https://example.com/e', status: 400, title: "
            + LARGE
            + "}}}\ndo: ["
            + join(200, i -> "{t" + i + ": {raise: {error: e}}}")
            + "]");
  }

  @Test
  void aLongChainOfFunctionsIsRefused() {
    assertRefused(
        "nested deeper",
        "use: {functions: {"
            + join(3000, i -> "f" + i + ": {call: f" + (i + 1) + "}")
            + "}}\ndo: [{a: {call: f0}}]");
  }

  @Test
  void aCrewCannotRepeatALargeConditionInEveryTask() {
    ObjectNode crew = Json.object();
    crew.putArray("members").add("a");
    crew.putObject("until").put("text", LARGE.repeat(20));
    ArrayNode tasks = crew.putArray("tasks");
    IntStream.range(0, 200)
        .forEach(
            i ->
                tasks
                    .addObject()
                    .put("name", "t" + i)
                    .put("member", "a")
                    .put("description", "Work."));

    var refusal =
        assertThrows(RefusalException.class, () -> new CrewCompiler("c", crew).compile("1.0.0"));
    assertTrue(refusal.refusal().detail().contains("would expand"), refusal::toString);
  }

  private static String join(int count, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(", "));
  }

  private static void assertRefused(String reason, String definition) {
    var errors =
        assertInstanceOf(DefinitionReadResult.Invalid.class, READER.read(HEADER + definition))
            .errors();
    assertTrue(errors.stream().anyMatch(it -> it.message().contains(reason)), errors::toString);
  }
}
