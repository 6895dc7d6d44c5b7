package io.signalbox.http.runs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.blob.JsonBlob;
import io.signalbox.protocol.support.concurrent.CpuScheduler;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class BlobInlinerTest {
  private static final JsonBlob LARGE = JsonBlob.of(TextNode.valueOf("x".repeat(50_000)));

  private record One(JsonBlob blob) implements BlobStore {
    @Override
    public int limit() {
      return 32 * 1024;
    }

    @Override
    public CompletionStage<?> store(String tenant, Collection<JsonBlob> blobs) {
      return CompletableFuture.completedStage(blobs);
    }

    @Override
    public CompletionStage<Map<BlobReference, JsonNode>> fetch(
        String tenant, Set<BlobReference> claims) {
      return CompletableFuture.completedStage(Map.of(blob.claim(), blob.value()));
    }
  }

  @Test
  void aValueCountsEachTimeThatItIsWrittenOut() {
    ArrayNode often = Json.MAPPER.createArrayNode();
    for (int i = 0; i < 5; i++) {
      often.add(LARGE.claim().node());
    }
    JsonNode shown =
        new BlobInliner(new One(LARGE), 120_000, new CpuScheduler(1))
            .<JsonNode>inline("t", "/gw", often)
            .toCompletableFuture()
            .join();
    assertThat(shown).filteredOn(JsonNode::isTextual).hasSize(2);
    assertThat(shown.get(2).path("$large").asText()).startsWith("/gw/v1/blobs/");
  }
}
