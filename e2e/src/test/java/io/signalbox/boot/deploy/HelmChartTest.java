package io.signalbox.boot.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.signalbox.boot.OptionalPrograms;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Validates the rendered Helm chart against the Kubernetes schemas. */
@Tag("slow")
class HelmChartTest {
  private static final Path MANIFESTS = Path.of("../deploy/kubernetes/signalbox.yaml");
  private static final Map<String, Class<?>> OF_THE_PROMETHEUS_OPERATOR =
      Map.of("ServiceMonitor", ServiceMonitor.class, "PrometheusRule", PrometheusRule.class);

  /** Refuses unknown fields, which the models would otherwise put aside. */
  private static final ObjectMapper STRICT =
      new ObjectMapper()
          .setAnnotationIntrospector(
              new JacksonAnnotationIntrospector() {
                @Override
                public Boolean hasAnySetter(Annotated field) {
                  return false;
                }
              });

  @Test
  void theManifestsAreWhatTheChartRenders() throws Exception {
    Path rendered = Files.writeString(Path.of("target", "signalbox.yaml"), HelmChart.render());
    assertThat(MANIFESTS)
        .as("out of date: cp e2e/%s deploy/kubernetes/signalbox.yaml", rendered)
        .hasSameTextualContentAs(rendered);
  }

  @Test
  void theDefaultValuesRenderValidManifests() throws Exception {
    List<JsonNode> objects = Manifests.read(HelmChart.render());
    assertThat(objects)
        .extracting(object -> object.path("kind").asText())
        .contains("Deployment", "Service", "PodDisruptionBudget", "NetworkPolicy");
    objects.forEach(HelmChartTest::check);
  }

  @Test
  void separatelyScaledRolesWithAllOptionsEnabledAreValid() throws Exception {
    Path values =
        Files.writeString(
            Path.of("target", "values.yaml").toAbsolutePath(),
            """
            config: "signalbox.log.level = DEBUG"
            secrets: { name: gateway, tls: gateway-tls, audit: gateway-audit, content: gateway-content, connectors: gateway-door, environment: gateway-models }
            connectors: { revoked: gateway-revoked, clients: [{ ipBlock: { cidr: 192.0.2.0/24 } }], service: { annotations: { example.com/tls: pass } } }
            image: { pullSecrets: [registry] }
            javaOptions: "-Xmx1g"
            defaults: { autoscaling: { enabled: true }, nodeSelector: { disk: fast }, tolerations: [{ key: agents, operator: Exists }] }
            nodes:
              api: { roles: [api], priorityClassName: high }
              runtime: { roles: [runtime], replicas: 5, autoscaling: { enabled: false } }
              agents: { roles: [agents], resources: { requests: { memory: 2Gi } } }
            service: { type: LoadBalancer, annotations: { example.com/internal: "true" } }
            serviceAccount: { annotations: { example.com/role: gateway } }
            networkPolicy:
              clients: [{ namespaceSelector: { matchLabels: { team: apps } } }]
              egress: [{ to: [{ ipBlock: { cidr: 10.0.0.0/8 } }], ports: [{ protocol: TCP, port: 5432 }, { protocol: TCP, port: 6443 }] }]
            monitoring: { serviceMonitor: true, rules: true, dashboard: true, labels: { release: prometheus } }
            """);
    List<JsonNode> objects = Manifests.read(HelmChart.render("--values", values.toString()));
    objects.forEach(HelmChartTest::check);
    assertThat(named(objects, "Deployment"))
        .containsExactlyInAnyOrder("signalbox-api", "signalbox-runtime", "signalbox-agents");
    assertThat(named(objects, "HorizontalPodAutoscaler"))
        .containsExactlyInAnyOrder("signalbox-api", "signalbox-agents");
    assertThat(named(objects, "Service")).contains("signalbox-connectors");
    assertThat(Manifests.only(objects, "NetworkPolicy").at("/spec/ingress/1").toString())
        .contains("connectors", "192.0.2.0/24");
    JsonNode rules = Manifests.only(objects, "PrometheusRule");
    assertThat(rules.at("/spec/groups/0/rules").size()).isGreaterThan(5);
    JsonNode scraped = Manifests.only(objects, "ServiceMonitor").at("/spec/endpoints/0");
    assertThat(scraped.path("path").asText()).isEqualTo("/metrics");
    assertThat(scraped.at("/relabelings/0/replacement").asText())
        .as("a job of the release's own, which alerts look for")
        .isEqualTo("signalbox/signalbox/signalbox");
  }

  @Test
  void theExamplesBesideTheManifestsAreValid() throws Exception {
    for (String example : List.of("secret.example.yaml", "connector.example.yaml")) {
      Manifests.read(Files.readString(MANIFESTS.resolveSibling(example)))
          .forEach(HelmChartTest::check);
    }
  }

  @Test
  void aValueThatTheChartDoesNotKnowIsRefused() {
    OptionalPrograms.require("npm");
    assertThatThrownBy(() -> HelmChart.render("--set", "replicas=5"))
        .hasMessageContaining("replicas");
    assertThatThrownBy(() -> HelmChart.render("--set", "defaults.replicas=many"))
        .hasMessageContaining("replicas");
    assertThatThrownBy(() -> HelmChart.render("--set", "nodes.api.roles={cook}"))
        .hasMessageContaining("roles");
  }

  @Test
  void aMisspeltFieldIsFound() throws Exception {
    JsonNode wrong =
        Manifests.read(HelmChart.render().replace("terminationGracePeriodSeconds:", "gracePeriod:"))
            .stream()
            .filter(object -> object.path("kind").asText().equals("Deployment"))
            .findFirst()
            .orElseThrow();
    assertThatThrownBy(() -> check(wrong)).hasMessageContaining("gracePeriod");
    JsonNode monitor =
        Manifests.only(
            Manifests.read(
                HelmChart.render("--set=monitoring.serviceMonitor=true")
                    .replace("credentials:", "credential:")),
            "ServiceMonitor");
    assertThatThrownBy(() -> check(monitor)).hasMessageContaining("credential");
  }

  /** Kubernetes' client knows each field of each object, and refuses others. */
  private static void check(JsonNode object) {
    String kind = object.path("kind").asText();
    Class<?> operators = OF_THE_PROMETHEUS_OPERATOR.get(kind);
    if (operators != null) {
      assertThatCode(() -> STRICT.treeToValue(object, operators)).doesNotThrowAnyException();
      return;
    }
    String version = object.path("apiVersion").asText().replaceFirst("^.*/", "");
    String model = version.substring(0, 1).toUpperCase(Locale.ROOT) + version.substring(1) + kind;
    try {
      Class.forName("io.kubernetes.client.openapi.models." + model)
          .getMethod("validateJsonElement", JsonElement.class)
          .invoke(null, JsonParser.parseString(object.toString()));
    } catch (InvocationTargetException e) {
      throw new AssertionError(object.at("/metadata/name") + ": " + e.getCause(), e);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Kubernetes has no " + model, e);
    }
  }

  private static List<String> named(List<JsonNode> objects, String kind) {
    return objects.stream()
        .filter(object -> object.path("kind").asText().equals(kind))
        .map(object -> object.at("/metadata/name").asText())
        .toList();
  }
}
