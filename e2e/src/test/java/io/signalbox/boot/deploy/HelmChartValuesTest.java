package io.signalbox.boot.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.gson.JsonParser;
import io.kubernetes.client.openapi.models.V1Ingress;
import io.kubernetes.client.openapi.models.V1PodTemplateSpec;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import io.signalbox.boot.OptionalPrograms;
import io.signalbox.protocol.Json;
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
  void aWorkloadWithPersistenceHasAClaimForEachPod() throws Exception {
    List<JsonNode> objects =
        Manifests.read(
            HelmChart.render(
                "--set=defaults.persistence.enabled=true,defaults.persistence.storageClass=fast",
                "--set=nodes.api.persistence.size=2Gi,nodes.api.autoscaling.enabled=true",
                "--set=nodes.worker.persistence.enabled=false"));
    JsonNode set = Manifests.only(objects, "StatefulSet");
    V1StatefulSet.validateJsonElement(JsonParser.parseString(set.toString()));
    // Kubernetes refuses an upgrade that changes the claim, so it has nothing of the version.
    assertThat(set.at("/spec/volumeClaimTemplates"))
        .isEqualTo(
            Json.MAPPER.readTree(
                """
                [{"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"],
                  "storageClassName": "fast", "resources": {"requests": {"storage": "2Gi"}}}}]
                """));
    assertThat(set.at("/spec/template/spec/volumes").findValuesAsText("name"))
        .containsExactly("tmp");
    assertThat(set.at("/spec/podManagementPolicy").asText()).isEqualTo("Parallel");
    assertThat(set.at("/spec/persistentVolumeClaimRetentionPolicy/whenScaled").asText())
        .isEqualTo("Retain");
    assertThat(objects)
        .filteredOn(it -> it.at("/spec/clusterIP").asText().equals("None"))
        .extracting(it -> it.at("/metadata/name"))
        .containsExactly(set.at("/spec/serviceName"));
    assertThat(Manifests.only(objects, "HorizontalPodAutoscaler").at("/spec/scaleTargetRef/kind"))
        .isEqualTo(set.get("kind"));
    // Nodes of both kinds are configured alike, so they find each other.
    String containers = "/spec/template/spec/containers";
    assertThat(set.at(containers)).isEqualTo(Manifests.only(objects, "Deployment").at(containers));
  }

  @Test
  void labelsAndSecurityContextsAreMergedWithThoseOfTheChart() throws Exception {
    JsonNode spec =
        renderDeployment(
            "--set-string=defaults.podLabels.azure\\.workload\\.identity/use=true",
            "--set=defaults.podSecurityContext.runAsUser=null,nodes.a.podSecurityContext.fsGroup=7",
            "--set=defaults.securityContext.readOnlyRootFilesystem=false");
    assertThat(spec.at("/template/metadata/labels").path("azure.workload.identity/use").textValue())
        .isEqualTo("true");
    assertThat(spec.get("selector").toString()).doesNotContain("azure");
    assertThat(spec.at("/template/spec/securityContext").toString())
        .contains("\"fsGroup\":7", "\"runAsNonRoot\":true")
        .doesNotContain("runAsUser");
    assertThat(spec.at("/template/spec/containers/0/securityContext").toString())
        .contains("\"readOnlyRootFilesystem\":false", "\"allowPrivilegeEscalation\":false");
  }

  @Test
  void theReusedValuesOfAnEarlierChartRenderLikeTheDefaults() throws Exception {
    assertThat(
            HelmChart.render(
                "--set=database=null,defaults.persistence=null,defaults.podLabels=null",
                "--set=defaults.podSecurityContext=null,defaults.securityContext=null"))
        .isEqualTo(HelmChart.render());
  }

  @Test
  void theDatabasePasswordCanBeAMountedFileOrAbsent() throws Exception {
    JsonNode pod = renderDeployment("--set=database.passwordFrom=file").at("/template/spec");
    JsonNode mount = named(pod.at("/containers/0/volumeMounts"), "database-password");
    JsonNode item = named(pod.get("volumes"), "database-password").at("/secret/items/0");
    JsonNode variables = pod.at("/containers/0/env");
    assertThat(named(variables, "SIGNALBOX_DATABASE_PASSWORD_FILE").get("value").asText())
        .isEqualTo(mount.get("mountPath").asText() + "/" + item.get("path").asText());
    assertThat(item.get("key").asText()).isEqualTo("database-password");
    assertThat(mount.has("subPath")).as("Kubernetes never updates a subPath").isFalse();
    assertThat(variables.findValuesAsText("name")).doesNotContain("SIGNALBOX_DATABASE_PASSWORD");
    assertThat(renderDeployment("--set=database.passwordFrom=none").toString())
        .doesNotContainIgnoringCase("password");
  }

  private static JsonNode renderDeployment(String... options) throws Exception {
    return Manifests.only(Manifests.read(HelmChart.render(options)), "Deployment").get("spec");
  }

  private static JsonNode named(JsonNode list, String name) {
    return list.valueStream()
        .filter(it -> it.path("name").asText().equals(name))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void theChartRefusesIncompleteAndConflictingValues() {
    OptionalPrograms.require("npm");
    Map.of(
            "ingress.enabled=true", "ingress.hosts is empty",
            "defaults.podLabels.app\\.kubernetes\\.io/name=x", "belongs to the chart",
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
