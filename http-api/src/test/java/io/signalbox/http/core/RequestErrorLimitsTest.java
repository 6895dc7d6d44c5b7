package io.signalbox.http.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class RequestErrorLimitsTest {
  @Test
  void onlyTheFirstUnstorableTextsAreListed() {
    byte[] body =
        ("{\"a/b\": [" + "\"\\u0000\",".repeat(500) + "1]}").getBytes(StandardCharsets.UTF_8);
    var problem = assertThrows(ProblemException.class, () -> RequestBodyReader.parse(body));
    var errors = Json.tree(problem.toResponse("/").body()).path("errors");

    assertEquals(20, errors.size());
    assertEquals("/a~1b/19", errors.get(19).path("pointer").asText());
  }

  @Test
  void onlyTheFirstUnknownFieldsAreListed() {
    ObjectNode body = Json.object();
    for (int i = 0; i < 500; i++) {
      body.put("f" + i, i);
    }
    var refused = assertThrows(RefusalException.class, () -> JsonFieldReader.of(body).validate());

    assertEquals(200, ((Refusal.Invalid) refused.refusal()).faults().size());
  }
}
