package io.signalbox.bench.traffic;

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

  /** Returns a configuration file for the provider, with an explicit price for the model. */
  public static String configuration(URI model) {
    return """
        signalbox.agents.models {
          openai { base-url = "%s/v1", api-key = none }
          prices { "openai/gpt-4o" { input = 2.50, output = 10 } }
        }
        """
        .formatted(model);
  }

  /** Creates the key and its budget, and returns the header that presents the key. */
  public static String createKey(RetryingClusterClient admin) throws IOException {
    admin.put(BUDGET, Map.of("scope", "key:service:bench", "limits", Map.of("money", 100_000)));
    String secret =
        admin
            .post("/v1/keys", Map.of("principal", "service:bench", "roles", List.of("member")))
            .path("secret")
            .asText();
    return "Authorization: Bearer " + secret + "\r\n";
  }

  /** Returns the US dollars that the budget has counted. */
  public static double spent(RetryingClusterClient admin) throws IOException {
    return admin.get(BUDGET).at("/usage/0/used/money").asDouble();
  }
}
