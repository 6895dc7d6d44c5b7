package io.signalbox.protocol.blob;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSequence;
import org.pcollections.TreePVector;

class PersistentCollectionsTest {
  private static final JsonNode ONE = IntNode.valueOf(1);
  private static final JsonNode TWO = IntNode.valueOf(2);

  @Test
  void replacingAValueKeepsACollectionPersistent() {
    PMap<String, PSequence<JsonNode>> before =
        HashTreePMap.singleton("key", TreePVector.from(List.of(TWO, ONE)));
    PMap<String, PSequence<JsonNode>> after = JsonValueWalker.map(before, _ -> TWO);
    assertThat(after).isEqualTo(Map.of("key", List.of(TWO, TWO)));
    assertThat(after.values()).hasOnlyElementsOfType(PSequence.class);
    assertThat(JsonValueWalker.map(before, it -> it)).isSameAs(before);
  }
}
