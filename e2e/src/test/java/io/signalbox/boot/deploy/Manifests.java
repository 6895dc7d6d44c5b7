package io.signalbox.boot.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Several YAML documents in one text, with anchors and merge keys. */
public final class Manifests {
  private Manifests() {}

  public static List<JsonNode> read(String text) {
    List<JsonNode> found = new ArrayList<>();
    for (Object document : new Yaml(new SafeConstructor(new LoaderOptions())).loadAll(text)) {
      if (document != null) {
        found.add(Json.tree(document));
      }
    }
    return found;
  }

  public static JsonNode only(List<JsonNode> objects, String kind) {
    return objects.stream()
        .filter(object -> object.path("kind").asText().equals(kind))
        .reduce(
            (_, _) -> {
              throw new AssertionError("several of kind " + kind);
            })
        .orElseThrow();
  }
}
