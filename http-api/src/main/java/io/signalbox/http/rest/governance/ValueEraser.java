package io.signalbox.http.rest.governance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.audit.ErasureRequest;
import java.util.Optional;
import java.util.function.Function;

/** Executes an erasure that names a value, and searches all stored content for that value. */
@FunctionalInterface
public interface ValueEraser {
  /** Erases what is found without a search, and reports that the erasure is incomplete. */
  ValueEraser ABSENT =
      (request, _, archive) -> {
        ObjectNode result = archive.apply(request).deepCopy();
        ObjectNode refusal = result.withArrayProperty("refused").addObject();
        String why =
            "The search for a value needs the extension 'incidents'. Install it and repeat the erasure.";
        refusal.put("extension", "incidents").put("why", why);
        return result;
      };

  /**
   * Returns the result of the erasure. It blocks.
   *
   * @param archive erases what a request selects without a search
   */
  JsonNode erase(
      ErasureRequest request, Optional<String> cursor, Function<ErasureRequest, JsonNode> archive);
}
