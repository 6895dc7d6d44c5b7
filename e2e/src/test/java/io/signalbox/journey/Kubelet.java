package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.boot.deploy.Manifests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Starts the pods of a Deployment with only the configuration in its template. The class path
 * replaces the image, a pod's network is an address of this machine, and its volumes are folders.
 *
 * @param objects the objects that the chart renders
 * @param secrets the entries of each secret, by the secret's name
 */
record Kubelet(List<JsonNode> objects, Path folder, Map<String, Map<String, String>> secrets) {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\(([A-Z_]+)\\)");

  ServerProcess start(String address) throws IOException {
    Path own = Files.createDirectory(folder.resolve(address));
    ObjectNode pod = Manifests.only(objects, "Deployment").at("/spec/template").deepCopy();
    pod.withObject("/status").put("podIP", address);
    JsonNode container = pod.at("/spec/containers/0");
    Map<String, String> mounted = mount(pod, container, own);
    Map<String, String> environment = new LinkedHashMap<>();
    for (JsonNode source : container.path("envFrom")) {
      environment.putAll(secret(source.at("/secretRef/name")));
    }
    for (JsonNode variable : container.path("env")) {
      String value = value(variable, pod, environment);
      environment.put(variable.path("name").asText(), there(value, mounted));
    }
    List<String> arguments = new ArrayList<>(List.of("--host", address, "--port", "0"));
    container.path("args").forEach(word -> arguments.add(there(word.asText(), mounted)));
    return ServerProcess.start(own, environment, arguments.toArray(String[]::new));
  }

  private String value(JsonNode variable, JsonNode pod, Map<String, String> known) {
    JsonNode field = variable.at("/valueFrom/fieldRef/fieldPath");
    if (!field.isMissingNode()) {
      return pod.at("/" + field.asText().replace('.', '/')).asText();
    }
    JsonNode secret = variable.at("/valueFrom/secretKeyRef");
    if (!secret.isMissingNode()) {
      return entry(secret(secret.path("name")), secret.path("key").asText());
    }
    return REFERENCE
        .matcher(variable.path("value").asText())
        .replaceAll(name -> Matcher.quoteReplacement(entry(known, name.group(1))));
  }

  /** Writes what is mounted; answers with where each folder of the container is. */
  private Map<String, String> mount(JsonNode pod, JsonNode container, Path own) throws IOException {
    Map<String, String> places = new LinkedHashMap<>();
    for (JsonNode mount : container.path("volumeMounts")) {
      for (JsonNode volume : pod.at("/spec/volumes")) {
        if (volume.path("name").equals(mount.path("name")) && !volume.has("emptyDir")) {
          Path place = Files.createDirectory(own.resolve("volume-" + mount.path("name").asText()));
          for (var file : files(volume).entrySet()) {
            Files.writeString(place.resolve(file.getKey()), file.getValue());
          }
          places.put(mount.path("mountPath").asText() + "/", place + "/");
        }
      }
    }
    return places;
  }

  private Map<String, String> files(JsonNode volume) {
    if (volume.has("secret")) {
      return secret(volume.at("/secret/secretName"));
    }
    JsonNode map = Manifests.only(objects, "ConfigMap");
    assertThat(volume.at("/configMap/name")).isEqualTo(map.at("/metadata/name"));
    return map.path("data")
        .propertyStream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().asText()));
  }

  private static String there(String text, Map<String, String> mounted) {
    for (var place : mounted.entrySet()) {
      if (text.startsWith(place.getKey())) {
        return place.getValue() + text.substring(place.getKey().length());
      }
    }
    return text;
  }

  private Map<String, String> secret(JsonNode name) {
    assertThat(secrets).containsKey(name.asText());
    return secrets.getOrDefault(name.asText(), Map.of());
  }

  private static String entry(Map<String, String> entries, String key) {
    assertThat(entries).containsKey(key);
    return entries.getOrDefault(key, "");
  }
}
