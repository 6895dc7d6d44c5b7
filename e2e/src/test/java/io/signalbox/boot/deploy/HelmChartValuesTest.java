package io.signalbox.boot.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.gson.JsonParser;
import io.kubernetes.client.openapi.models.V1Ingress;
import io.kubernetes.client.openapi.models.V1PodTemplateSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Renders the chart with its optional values. */
@Tag("slow")
class HelmChartValuesTest {
  @Test
  void theChartRendersAnIngressAndPodOptions(@TempDir Path folder) throws Exception {
    String digest = "sha256:" + "0123456789abcdef".repeat(4);
    Path values =
        Files.writeString(
            folder.resolve("values.yaml"),
            """
            image: { tag: ignored, digest: "%s" }
            ingress:
              enabled: true
              className: nginx
              hosts: [gateway.example.com]
              path: /gw
              tlsSecret: gateway-tls
              annotations: { nginx.org/proxy-read-timeout: 900s }
            defaults:
              podAnnotations: { example.com/team: platform }
              extraEnv: [{ name: AWS_REGION, value: eu-west-1 }]
              extraVolumes: [{ name: database-ca, configMap: { name: ca } }]
              extraVolumeMounts: [{ name: database-ca, mountPath: /etc/database-ca }]
              affinity: { podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } }
            nodes:
              api: { roles: [api] }
              worker: { roles: [runtime, agents], affinity: { podAntiAffinity: {} } }
            """
                .formatted(digest));
    List<JsonNode> objects = Manifests.read(HelmChart.render("--values", values.toString()));
    JsonNode ingress = Manifests.only(objects, "Ingress");
    V1Ingress.validateJsonElement(JsonParser.parseString(ingress.toString()));
    assertThat(ingress.at("/metadata/annotations").toString())
        .contains(
            "\"nginx.ingress.kubernetes.io/proxy-buffering\":\"off\"",
            "\"nginx.ingress.kubernetes.io/proxy-read-timeout\":\"600\"",
            "\"nginx.org/proxy-read-timeout\":\"900s\"");
    assertThat(ingress.at("/spec/rules/0/http/paths/0/path").asText()).isEqualTo("/gw");
    assertThat(ingress.at("/spec/tls/0/hosts/0").asText()).isEqualTo("gateway.example.com");
    assertThat(ingress.at("/spec/rules/0/http/paths/0/backend/service/name").asText())
        .isEqualTo("signalbox");
    List<JsonNode> pods =
        objects.stream()
            .filter(object -> object.path("kind").asText().equals("Deployment"))
            .map(object -> object.at("/spec/template"))
            .toList();
    assertThat(pods)
        .extracting(pod -> pod.at("/spec/affinity/podAntiAffinity").isEmpty())
        .containsExactly(false, true);
    for (JsonNode pod : pods) {
      V1PodTemplateSpec.validateJsonElement(JsonParser.parseString(pod.toString()));
      JsonNode container = pod.at("/spec/containers/0");
      assertThat(container.get("image").asText()).isEqualTo("signalbox@" + digest);
      assertThat(container.get("env").findValuesAsText("name")).contains("POD_IP", "AWS_REGION");
      assertThat(container.get("volumeMounts").findValuesAsText("mountPath"))
          .containsExactly("/data", "/tmp", "/etc/database-ca");
      assertThat(pod.at("/spec/volumes").findValuesAsText("name")).contains("tmp", "database-ca");
      assertThat(pod.at("/spec/affinity").has("podAffinity")).isTrue();
      assertThat(pod.at("/metadata/annotations").fieldNames())
          .toIterable()
          .containsExactly("checksum/config", "example.com/team");
    }
  }

  @Test
  void theChartRefusesIncompleteAndConflictingValues() {
    Map.of(
            "ingress.enabled=true", "ingress.hosts is empty",
            "image.digest=latest", "does not match",
            "defaults.extraEnv[0].name=SIGNALBOX_DB_URL", "SIGNALBOX_DB_URL, which is already set",
            "nodes.api.extraVolumes[0].name=tmp", "reserved or repeated",
            "defaults.extraVolumeMounts[0].name=ca,defaults.extraVolumeMounts[0].mountPath=/ca",
                "not in extraVolumes")
        .forEach(
            (value, error) ->
                assertThatThrownBy(() -> HelmChart.render("--set", value))
                    .hasMessageContaining(error));
  }
}
