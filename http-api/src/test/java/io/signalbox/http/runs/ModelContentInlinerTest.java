package io.signalbox.http.runs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.InMemoryBlobStore;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.support.concurrent.CpuScheduler;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.StoredRequest;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ModelContentInlinerTest {
  private static final ObjectNode BODY = Json.object().put("input", "x".repeat(50_000));
  private static final ObjectNode REFERENCE =
      Json.object()
          .set(
              ModelCallReference.FIELD,
              Json.object()
                  .put("api", "responses")
                  .put("exchange", "e")
                  .put("node", "n")
                  .put("delivery", "ONCE")
                  .set("stored", Json.tree(new StoredRequest("t", "d"))));

  private static JsonNode inlineThreeTimes(Supplier<ClientRequest> database) {
    CallLog log =
        (CallLog)
            Proxy.newProxyInstance(
                CallLog.class.getClassLoader(),
                new Class<?>[] {CallLog.class},
                (_, _, _) -> Optional.of(database.get()));
    BlobInliner limit = new BlobInliner(new InMemoryBlobStore(), 120_000, new CpuScheduler(1));
    return new ModelContentInliner(log, limit)
        .<JsonNode>inline(new RunId("t", "r"), Json.tree(Collections.nCopies(3, REFERENCE)))
        .toCompletableFuture()
        .join();
  }

  @Test
  void aRequestCountsAgainstTheLimitEachTimeThatItIsShown() {
    ClientRequest request =
        new ClientRequest(ModelApi.RESPONSES, "m", false, RawJson.of(BODY), Map.of());
    assertThat(inlineThreeTimes(() -> request)).containsExactly(BODY, BODY, REFERENCE);
  }

  @Test
  void referencesStayWhileTheDatabaseIsUnreachable() {
    assertThat(
            inlineThreeTimes(
                () -> {
                  throw RefusalException.busy("The database is unreachable.");
                }))
        .containsOnly(REFERENCE);
  }
}
