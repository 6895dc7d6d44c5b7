package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.fabric8.mockwebserver.http.MockResponse;
import io.fabric8.mockwebserver.http.RecordedRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A stub Kubernetes API server that limits a service account to the permissions of its role. */
final class StubKubernetesApi implements AutoCloseable {
  static final String TOKEN = "of-the-service-account";

  private final MockWebServer web = new MockWebServer();
  private final KubernetesMockServer server;

  StubKubernetesApi(JsonNode role) {
    server = new KubernetesMockServer(new Context(), web, new HashMap<>(), new Guarded(role), true);
    server.init();
  }

  /** An administrator's, who may do everything. */
  KubernetesClient administrator() {
    return server.createClient();
  }

  /** Who vouches for it. */
  String authority() {
    return web.getSelfSignedCertificate().certificatePath();
  }

  /** What every container is told about it. */
  Map<String, String> environment() {
    return Map.of(
        "KUBERNETES_SERVICE_HOST",
        server.getHostName(),
        "KUBERNETES_SERVICE_PORT",
        Integer.toString(server.getPort()));
  }

  @Override
  public void close() {
    server.destroy();
  }

  private static final class Guarded extends KubernetesCrudDispatcher {
    private static final Pattern PATH =
        Pattern.compile(
            "/apis?(?:/(?<group>[a-z.0-9]+\\.[a-z.0-9]+))?/v1/namespaces/[^/]+/(?<resource>[a-z]+)(?<name>/[^/?]+)?.*");
    private static final Map<String, String> VERBS =
        Map.of("POST", "create", "PUT", "update", "DELETE", "delete", "PATCH", "patch");

    private final JsonNode role;

    Guarded(JsonNode role) {
      this.role = role;
    }

    /** The real one says that it speaks JSON, and does not mind a slash at a path's end. */
    @Override
    public MockResponse dispatch(RecordedRequest request) {
      String path = request.getPath().replaceFirst("/$", "");
      if (("Bearer " + TOKEN).equals(request.getHeader("Authorization"))
          && !mayDo(request.getMethod(), path)) {
        return new MockResponse().setResponseCode(403);
      }
      RecordedRequest plain =
          new RecordedRequest(
              request.getHttpVersion(),
              request.method(),
              path,
              request.getHeaders(),
              request.getBody());
      return super.dispatch(plain).setHeader("Content-Type", "application/json");
    }

    private boolean mayDo(String method, String path) {
      Matcher asked = PATH.matcher(path);
      if (!asked.matches()) {
        return false;
      }
      String group = asked.group("group") == null ? "" : asked.group("group");
      String verb = VERBS.getOrDefault(method, asked.group("name") == null ? "list" : "get");
      for (JsonNode rule : role.path("rules")) {
        if (names(rule, "apiGroups", group)
            && names(rule, "resources", asked.group("resource"))
            && names(rule, "verbs", verb)) {
          return true;
        }
      }
      return false;
    }

    private static boolean names(JsonNode rule, String list, String wanted) {
      return rule.path(list).valueStream().anyMatch(it -> it.asText().equals(wanted));
    }
  }
}
