package io.signalbox.protocol.blob;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonMemoryEstimatorTest {
  private static final JsonNode LARGE = TextNode.valueOf("x".repeat(100_000));

  @Test
  void aSharedValueCountsOnce() {
    JsonNode both = Json.MAPPER.createArrayNode().add(LARGE).add(LARGE);
    assertThat(JsonMemoryEstimator.of(List.of(both, LARGE, both))).isBetween(100_000L, 101_000L);
  }

  @Test
  void manySmallObjectsWeighMoreThanTheirText() {
    var list = Json.MAPPER.createArrayNode();
    for (int i = 0; i < 1000; i++) {
      list.addObject().put("n", i);
    }
    assertThat(JsonMemoryEstimator.of(list)).isGreaterThan(10L * list.toString().length());
  }

  private record Branch(Optional<Branch> next, Map<String, List<Leaf>> leaves) {}

  private record Leaf(Optional<String> name, Optional<Branch> back, Object anything) {}

  @Test
  void valuesAreFoundThroughRecordsThatReferToEachOther() {
    Leaf leaf = new Leaf(Optional.of("a"), Optional.empty(), LARGE);
    Branch inner = new Branch(Optional.empty(), Map.of("k", List.of(leaf)));
    Leaf outer =
        new Leaf(Optional.empty(), Optional.of(new Branch(Optional.of(inner), Map.of())), 1);
    assertThat(JsonMemoryEstimator.of(outer)).isBetween(100_000L, 101_000L);
  }

  @Test
  void aReferenceCountsAsTheSizeOfItsValue() {
    assertThat(JsonMemoryEstimator.of(new BlobReference("d", 5_000_000).node()))
        .isEqualTo(5_000_000);
  }
}
