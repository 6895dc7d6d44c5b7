package io.signalbox.engine.policy.condition;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.run.Outcome;
import java.util.List;
import java.util.Optional;

/** What a policy decision knows about the facts that its rules read. */
public sealed interface CallFacts {
  /** The variable through which conditions read facts. */
  String NAME = "facts";

  /** Has no fact, so that every rule which needs one restricts the call. */
  CallFacts UNREAD = new Read(List.of());

  CallFacts DEFERRED = new Deferred();

  /** The tool call that supplies a fact. */
  record Lookup(String tool, JsonNode arguments) {
    /** Compares numbers by value, because the journal does not keep their types. */
    public boolean isSameAs(Lookup other) {
      return tool.equals(other.tool) && Json.isSameValue(arguments, other.arguments);
    }
  }

  /** A lookup that has succeeded. */
  record Result(Lookup lookup, JsonNode value) {
    /** Returns the data in an outcome, without the envelope of an MCP result. */
    public static Optional<Result> of(Lookup lookup, Outcome outcome) {
      return outcome instanceof Outcome.Succeeded ok
              && BlobExternalizer.findReferences(ok.result()).isEmpty()
          ? Optional.of(new Result(lookup, unwrap(ok.result())))
          : Optional.empty();
    }

    private static JsonNode unwrap(JsonNode result) {
      if (result.path("content").isArray() && result.has("structuredContent")) {
        return result.get("structuredContent");
      }
      if (!result.at("/content/0/type").asText().equals("text")) {
        return result;
      }
      try {
        JsonNode parsed = Json.MAPPER.readTree(result.at("/content/0/text").asText());
        return parsed.isContainerNode() ? parsed : result;
      } catch (JsonProcessingException _) {
        return result;
      }
    }
  }

  /** The lookups have ended. A fact without a result could not be read. */
  record Read(List<Result> results) implements CallFacts {
    public Read {
      results = List.copyOf(results);
    }
  }

  /** A simulation gives the value of each fact by its name. */
  record Given(JsonNode byName) implements CallFacts {}

  /**
   * The rules that read facts restrict nothing yet. Such a decision never sends a call: the gate
   * reads the facts and decides again.
   */
  record Deferred() implements CallFacts {}
}
