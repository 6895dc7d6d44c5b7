package io.signalbox.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.Caller;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UnorderedSetSerializerTest {
  record Tagged(@JsonInclude(JsonInclude.Include.NON_EMPTY) Set<String> tags) {}

  @Test
  void aCallersRolesHaveOneOrderInEveryJvm() {
    // A set of two keeps or reverses the order of its creation, so one of the first two differs.
    for (String roles : List.of("a b", "b a", "h g f e d c b a")) {
      Caller caller =
          new Caller("user:ada", Optional.of(Set.of(roles.split(" ", -1))), Optional.empty());

      JsonNode json = Json.tree(caller);

      assertThat(json.path("roles").valueStream().map(JsonNode::asText).toList()).isSorted();
      assertThat(Caller.fromJson(json)).isEqualTo(caller);
    }
  }

  @Test
  void anOrderedSetKeepsItsOrderAndAnEmptyOneIsStillOmitted() {
    assertThat(Json.tree(new Tagged(new LinkedHashSet<>(List.of("b", "a")))))
        .hasToString("{\"tags\":[\"b\",\"a\"]}");
    assertThat(Json.tree(new Tagged(Set.of()))).hasToString("{}");
  }
}
