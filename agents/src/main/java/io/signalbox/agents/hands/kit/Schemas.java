package io.signalbox.agents.hands.kit;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import io.signalbox.protocol.EcmaPattern;
import io.signalbox.protocol.Fault;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Validates JSON against JSON Schema 2020-12 and reports all errors at once. */
public final class Schemas {
  private static final SchemaRegistry REGISTRY =
      SchemaRegistry.withDefaultDialect(
          SpecificationVersion.DRAFT_2020_12,
          builder ->
              builder.schemaRegistryConfig(
                  SchemaRegistryConfig.builder()
                      .regularExpressionFactory(it -> EcmaPattern.of(it)::isIn)
                      .build()));

  private static final int KEPT = 1000;
  private static final Map<JsonNode, Schema> COMPILED = new ConcurrentHashMap<>();

  private Schemas() {}

  /**
   * Returns the validation errors, or an empty list if the value is valid. An invalid schema is
   * reported as an error.
   */
  public static List<Fault> faults(JsonNode schema, JsonNode value) {
    try {
      return compiled(schema).validate(value).stream()
          .map(e -> new Fault(e.getInstanceLocation().toString(), e.getMessage()))
          .toList();
    } catch (SchemaException | IllegalArgumentException e) {
      return List.of(new Fault("", "the declared schema is not usable: " + e.getMessage()));
    }
  }

  /** Caches compiled schemas, because a tool's schema is the same for every call. */
  private static Schema compiled(JsonNode schema) {
    Schema known = COMPILED.get(schema);
    if (known != null) {
      return known;
    }
    if (COMPILED.size() >= KEPT) {
      COMPILED.clear();
    }
    Schema fresh = REGISTRY.getSchema(schema);
    COMPILED.put(schema.deepCopy(), fresh);
    return fresh;
  }

  /** Formats the errors as one line, each as a location followed by a message. */
  public static String tell(List<Fault> faults) {
    return String.join(
        "; ",
        faults.stream()
            .map(f -> (f.pointer().isEmpty() ? "/" : f.pointer()) + ": " + f.message())
            .toList());
  }
}
