package io.signalbox.protocol.blob;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.Usage;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BlobExternalizerTest {
  private static final int LIMIT = 1000;

  private static TextNode text(int length) {
    return TextNode.valueOf("x".repeat(length));
  }

  private static ArrayNode numbers(int count) {
    ArrayNode all = Json.MAPPER.createArrayNode();
    for (int i = 0; i < count; i++) {
      all.add(100_000 + i);
    }
    return all;
  }

  private static BlobExternalizer.Externalized<JsonNode> in(JsonNode value) {
    return BlobExternalizer.externalize(value, LIMIT, Map.of());
  }

  private static <T> T back(BlobExternalizer.Externalized<T> checked) {
    Map<BlobReference, JsonNode> values = new HashMap<>();
    checked.blobs().forEach(blob -> values.put(blob.claim(), blob.value()));
    return BlobExternalizer.resolve(checked.value(), values);
  }

  @Test
  void aSmallValueStaysTheSameInstance() {
    JsonNode small = Json.object().put("a", "b");
    assertThat(in(small).value()).isSameAs(small);
    assertThat(in(small).blobs()).isEmpty();
  }

  @Test
  void aLargeFieldIsExternalizedAndItsSiblingsStayInline() {
    ObjectNode value = Json.object().put("counter", 7);
    value.set("items", numbers(500));
    BlobExternalizer.Externalized<JsonNode> checked = in(value);
    assertThat(checked.value().path("counter").asInt()).isEqualTo(7);
    assertThat(BlobReference.of(checked.value().get("items"))).isPresent();
    assertThat(checked.blobs()).hasSize(1);
    assertThat(back(checked)).isEqualTo(value);
  }

  @Test
  void theSameValueIsTheSameBlobWhateverIsBesideIt() {
    ObjectNode one = Json.object().put("counter", 1);
    one.set("items", numbers(500));
    ObjectNode two = Json.object().put("counter", 2);
    two.set("items", numbers(500));
    assertThat(in(one).blobs()).isEqualTo(in(two).blobs());
  }

  @Test
  void aListOfManySmallItemsIsExternalizedAsAWhole() {
    JsonNode list = numbers(500);
    BlobExternalizer.Externalized<JsonNode> checked = in(list);
    assertThat(BlobReference.of(checked.value())).isPresent();
    assertThat(back(checked)).isEqualTo(list);
  }

  @Test
  void theLargestOfManyMediumFieldsAreExternalizedAndSmallOnesStayInline() {
    ObjectNode arguments = Json.object().put("agent", "clerk").put("session", "s");
    int limit = 5000;
    for (String field : List.of("a", "b", "c")) {
      arguments.set(field, text(2000 + field.charAt(0)));
    }
    BlobExternalizer.Externalized<JsonNode> checked =
        BlobExternalizer.externalize(arguments, limit, Map.of());
    assertThat(checked.value().path("agent").asText()).isEqualTo("clerk");
    assertThat(checked.value().path("session").asText()).isEqualTo("s");
    assertThat(checked.blobs()).hasSize(1);
    assertThat(JsonSizeEstimator.estimate(checked.value(), limit)).isLessThanOrEqualTo(limit);
    assertThat(back(checked)).isEqualTo(arguments);
  }

  @Test
  void aLoadedValueIsNotMeasuredAgain() {
    JsonNode large = numbers(500);
    BlobReference claim = new BlobReference("0".repeat(64), 1);
    IdentityHashMap<JsonNode, BlobReference> known = new IdentityHashMap<>();
    known.put(large, claim);
    ObjectNode around = Json.object().set("items", large);
    BlobExternalizer.Externalized<JsonNode> checked =
        BlobExternalizer.externalize(around, LIMIT, known);
    assertThat(checked.blobs()).isEmpty();
    assertThat(checked.value().get("items")).isEqualTo(claim.node());
  }

  @Test
  void aStoredBlobContainsNoReferences() {
    ObjectNode mixed = Json.object().set("old", new BlobReference("1".repeat(64), 9).node());
    for (int i = 0; i < 200; i++) {
      mixed.put("field" + i, i);
    }
    for (JsonBlob blob : in(mixed).blobs()) {
      assertThat(BlobExternalizer.findReferences(blob.value())).isEmpty();
    }
    assertThat(BlobExternalizer.findReferences(in(mixed).value()))
        .contains(new BlobReference("1".repeat(64), 9));
  }

  @Test
  void messagesOfAnyShapeAreTraversed() {
    RunId run = new RunId("t", "r");
    StartRun order =
        new StartRun(
            new WorkflowRef("n", "w", "1"), "d", text(5000), Map.of("a", "b"), "me", false);
    BlobExternalizer.Externalized<StartRun> started =
        BlobExternalizer.externalize(order, LIMIT, Map.of());
    assertThat(BlobReference.of(started.value().input())).isPresent();
    assertThat(back(started)).isEqualTo(order);

    RunCommand.Performed performed =
        new RunCommand.Performed("k", 1, new Outcome.Succeeded(numbers(500), Usage.NONE));
    BlobExternalizer.Externalized<RunCommand.Performed> light =
        BlobExternalizer.externalize(performed, LIMIT, Map.of());
    assertThat(BlobExternalizer.findReferences(light.value())).hasSize(1);
    assertThat(back(light)).isEqualTo(performed);

    List<Optional<Map<String, JsonNode>>> nested =
        List.of(Optional.of(Map.of("x", text(5000))), Optional.empty());
    assertThat(
            BlobExternalizer.findReferences(
                BlobExternalizer.externalize(nested, LIMIT, Map.of()).value()))
        .hasSize(1);
    assertThat(BlobExternalizer.externalize(run, LIMIT, Map.of()).value()).isSameAs(run);
  }

  @Test
  void aReferenceWithoutALoadedValueIsUnchanged() {
    JsonNode claim = new BlobReference("2".repeat(64), 9).node();
    assertThat(
            BlobExternalizer.resolve(claim, Map.of(new BlobReference("3".repeat(64), 9), text(3))))
        .isEqualTo(claim);
    assertThat(BlobExternalizer.findReferences(Set.of())).isEmpty();
  }

  @Test
  void estimatedSizesAreCloseToTheSerializedSize() throws Exception {
    for (JsonNode node : List.of(text(5000), TextNode.valueOf("\u4e2d".repeat(2000)))) {
      long exact = Json.MAPPER.writeValueAsBytes(node).length;
      assertThat(JsonSizeEstimator.estimate(node, Long.MAX_VALUE))
          .isBetween(exact - 10, exact + 10);
    }
    long exact = Json.MAPPER.writeValueAsBytes(numbers(1000)).length;
    assertThat(JsonSizeEstimator.estimate(numbers(1000), Long.MAX_VALUE))
        .isBetween(exact, 2 * exact);
  }
}
