package io.signalbox.bench.traffic;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.RetryingClusterClient;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;

/** Gives Signalbox the stand-in model with a price, and a key that is under a money budget. */
public final class BudgetedModelAccess {
  private static final String BUDGET = "/v1/budgets/bench";

  private BudgetedModelAccess() {}

  /** Returns the JVM flags that configure the provider. The model has a built-in price. */
  public static List<String> systemProperties(URI model) {
    String provider = "-Dsignalbox.agents.models.openai.";
    return List.of(provider + "base-url=" + model + "/v1", provider + "api-key=none");
  }

  /** Returns a configuration file for both providers, with an explicit price for gpt-4o. */
  public static String configuration(URI model) {
    return """
        signalbox.agents.models {
          openai { base-url = "%1$s/v1", api-key = none }
          anthropic { base-url = "%1$s/v1", api-key = none }
          prices { "openai/gpt-4o" { input = 2.50, output = 10 } }
        }
        """
        .formatted(model);
  }

  /** Creates the key and its budget, and returns the header that presents the key. */
  public static String createKey(RetryingClusterClient admin) throws IOException {
    admin.put(BUDGET, Map.of("scope", "key:service:bench", "limits", Map.of("money", 100_000)));
    return header(
        admin.post("/v1/keys", Map.of("principal", "service:bench", "roles", List.of("member"))));
  }

  /** Creates a team with a budget and a key for two models, and returns the key's header. */
  public static String createTeamKey(RetryingClusterClient admin) throws IOException {
    admin.put(
        "/v1/teams/bench",
        Map.of("models", List.of("openai/*", "anthropic/*"), "budget", "100000/month"));
    List<String> scopes =
        List.of(
            "mcp:read",
            "mcp:write",
            "model:openai/gpt-4o:call",
            "model:anthropic/" + StandInModelServer.MESSAGES_MODEL + ":call");
    return header(admin.post("/v1/keys", Map.of("principal", "service:bench", "scopes", scopes)));
  }

  private static String header(JsonNode key) {
    return "Authorization: Bearer " + key.path("secret").asText() + "\r\n";
  }

  /** Returns the US dollars that the team's budget has counted. */
  public static double spentByTeam(RetryingClusterClient admin) throws IOException {
    return admin.get("/v1/budgets/team:bench").at("/usage/0/used/money").asDouble();
  }

  /** Returns the US dollars that the budget has counted. */
  public static double spent(RetryingClusterClient admin) throws IOException {
    return admin.get(BUDGET).at("/usage/0/used/money").asDouble();
  }
}
