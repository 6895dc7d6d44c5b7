package io.signalbox.agents.tool;

import io.signalbox.agents.tool.auth.ConsentService;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.protocol.account.ConnectionService;
import io.signalbox.protocol.outage.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Creates the services through which the API describes tools and connects accounts. */
public final class ToolSourceAssembly {
  private ToolSourceAssembly() {}

  /** Creates the service with which people connect their own accounts. */
  public static ConnectionService connections(ToolSettings settings) {

    return new ConsentService(
        settings.secrets().users().orElseThrow(),
        new SecretStore(settings.secrets(), NodeClock.SOURCE),
        settings::openTransport);
  }

  /**
   * Returns, by tenant, how to configure each built-in tool that cannot work yet. The function does
   * not block.
   */
  public static Function<String, Map<String, String>> missingCredentials(ToolSettings settings) {
    record Missing(Optional<String> secret, String tool, String remedy) {}
    List<Missing> inSettings = new ArrayList<>();
    for (ToolSet tools : settings.toolSets()) {
      if (tools.missingVariables().isPresent()) {
        String remedy =
            "Set %s in the gateway's environment and restart it%s."
                .formatted(
                    tools.missingVariables().get(),
                    tools.secretName().map(it -> ", or store the secret " + it).orElse(""));
        tools
            .definitions()
            .forEach(it -> inSettings.add(new Missing(tools.secretName(), it.name(), remedy)));
      }
    }
    return tenant -> {
      var stored = settings.secrets().stored().current(tenant).secrets();
      return inSettings.stream()
          .filter(it -> it.secret().filter(stored::containsKey).isEmpty())
          .collect(Collectors.toMap(Missing::tool, Missing::remedy));
    };
  }
}
