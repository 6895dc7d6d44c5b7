package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.KubernetesClient;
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
record Kubelet(
    StubKubernetesApi server,
    List<JsonNode> objects,
    Path folder,
    Map<String, Map<String, String>> secrets) {
  static final String NAMESPACE = "plant";
  private static final Pattern REFERENCE = Pattern.compile("\\$\\(([A-Z_]+)\\)");
  private static final String ACCOUNT = "-Dpekko.%1$s.%2$s=%3$s";

  ServerProcess start(String address) throws IOException {
    Path own = Files.createDirectory(folder.resolve(address));
    JsonNode pod = register(address, "running");
    JsonNode container = pod.at("/spec/containers/0");
    Map<String, String> mounted = mount(pod, container, own);
    Map<String, String> environment = new LinkedHashMap<>(server.environment());
    for (JsonNode source : container.path("envFrom")) {
      environment.putAll(secret(source.at("/secretRef/name")));
    }
    for (JsonNode variable : container.path("env")) {
      String value = value(variable, pod, environment);
      environment.put(variable.path("name").asText(), there(value, mounted));
    }
    environment.put("JAVA_TOOL_OPTIONS", account(own));
    List<String> arguments = new ArrayList<>(List.of("--host", address, "--port", "0"));
    container.path("args").forEach(word -> arguments.add(there(word.asText(), mounted)));
    return ServerProcess.start(own, environment, arguments.toArray(String[]::new));
  }

  /** A pod whose container ends again and again: Kubernetes calls it running nevertheless. */
  void crash(String address) {
    register(address, "waiting");
  }

  private JsonNode register(String address, String state) {
    ObjectNode pod = Manifests.only(objects, "Deployment").at("/spec/template").deepCopy();
    pod.put("apiVersion", "v1").put("kind", "Pod");
    pod.withObject("/metadata")
        .put("name", "pod-" + address.replace('.', '-'))
        .put("namespace", NAMESPACE);
    pod.withObject("/status")
        .put("phase", "Running")
        .put("podIP", address)
        .withArray("containerStatuses")
        .addObject()
        .put("name", pod.at("/spec/containers/0/name").asText())
        .putObject("state")
        .putObject(state);
    try (KubernetesClient client = server.administrator()) {
      client.resource(pod.toString()).create();
    }
    return pod;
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

  /** Where a pod has its service account, nobody else may write. */
  private String account(Path own) throws IOException {
    Path token = Files.writeString(own.resolve("token"), StubKubernetesApi.TOKEN);
    Path namespace = Files.writeString(own.resolve("namespace"), NAMESPACE);
    String discovery = "discovery.kubernetes-api";
    String lease = "coordination.lease.kubernetes";
    return String.join(
        " ",
        ACCOUNT.formatted(discovery, "api-ca-path", server.authority()),
        ACCOUNT.formatted(discovery, "api-token-path", token),
        ACCOUNT.formatted(discovery, "pod-namespace-path", namespace),
        ACCOUNT.formatted(lease, "api-ca-path", server.authority()),
        ACCOUNT.formatted(lease, "api-token-path", token),
        ACCOUNT.formatted(lease, "namespace-path", namespace));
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
