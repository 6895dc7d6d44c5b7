package io.signalbox.agents.tool.process;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.support.CallException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds the command line that runs a container with docker, podman or a compatible engine. The
 * container has no privileges, has resource limits, and has a name by which it can be killed. This
 * class is pure.
 */
final class ContainerCommandLine {
  private ContainerCommandLine() {}

  static ProcessSpec of(ProcessSettings.ContainerEngine engine, String key, JsonNode options)
      throws CallException {
    String image = options.path("image").asText();
    if (!image.matches("[A-Za-z0-9][A-Za-z0-9._/:@-]{0,255}")) {
      throw CallException.invalid("/image: '" + image + "' is not a valid image name");
    }
    String name =
        options.path("name").asText("signalbox-" + key.replaceAll("[^A-Za-z0-9_.-]", "-"));
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,127}")) {
      throw CallException.invalid("/name: '" + name + "' is not a valid container name");
    }
    List<String> line = new ArrayList<>(engine.command());
    line.add("run");
    if (!options.path("lifetime").path("cleanup").asText("always").equals("never")) {
      line.add("--rm");
    }
    if (options.has("pullPolicy")) {
      String policy = options.path("pullPolicy").asText();
      line.addAll(List.of("--pull", policy.equals("ifNotPresent") ? "missing" : policy));
    }
    line.addAll(List.of("--name", name, "--label", "signalbox.key=" + key));
    line.addAll(List.of("--network", engine.network(), "--memory", engine.memory()));
    line.addAll(List.of("--cpus", engine.cpus()));
    line.addAll(List.of("--pids-limit", Integer.toString(engine.processes())));
    line.addAll(List.of("--cap-drop", "ALL", "--security-opt", "no-new-privileges"));
    if (ProcessSpecParser.stdin(options).isPresent()) {
      line.add("--interactive");
    }
    new TreeMap<>(ProcessSpecParser.pairs(options.path("environment"), "environment"))
        .forEach((n, value) -> line.addAll(List.of("--env", n + "=" + value)));
    addVolumes(engine, options.path("volumes"), line);
    addPorts(engine, options.path("ports"), line);
    line.add(image);
    addCommand(options, line);
    List<String> kill = new ArrayList<>(engine.command());
    kill.addAll(List.of("kill", name));
    return new ProcessSpec(
        line,
        engine.environment(),
        Map.of(),
        ProcessSpecParser.stdin(options),
        ProcessSpec.LimitScope.NONE,
        kill);
  }

  private static void addCommand(JsonNode options, List<String> line) {
    line.addAll(
        options.path("command").isTextual()
            ? ProcessSpecParser.shell(options)
            : ProcessSpecParser.arguments(options.path("arguments")));
  }

  private static void addVolumes(
      ProcessSettings.ContainerEngine engine, JsonNode volumes, List<String> line)
      throws CallException {
    for (Map.Entry<String, JsonNode> it : volumes.properties()) {
      Path host = Path.of(it.getKey()).normalize();
      boolean allowed =
          host.isAbsolute() && engine.volumes().stream().map(Path::of).anyMatch(host::startsWith);
      if (!allowed || it.getKey().indexOf(':') >= 0) {
        throw CallException.failed(
            "authorization",
            403,
            "/volumes: "
                + it.getKey()
                + " is not below a folder that may be mounted"
                + " (signalbox.agents.tools.processes.container.volumes)");
      }
      line.addAll(List.of("--volume", host + ":" + it.getValue().asText()));
    }
  }

  private static void addPorts(
      ProcessSettings.ContainerEngine engine, JsonNode ports, List<String> line)
      throws CallException {
    if (!ports.isEmpty() && !engine.ports()) {
      throw CallException.failed(
          "authorization",
          403,
          "/ports: containers may not open ports"
              + " (signalbox.agents.tools.processes.container.ports)");
    }
    for (Map.Entry<String, JsonNode> it : ports.properties()) {
      if (!(it.getKey() + ":" + it.getValue().asText()).matches("[0-9]{1,5}:[0-9]{1,5}")) {
        throw CallException.invalid(
            "/ports: " + it.getKey() + " must be a number, and its value too");
      }
      line.addAll(List.of("--publish", "127.0.0.1:" + it.getKey() + ":" + it.getValue().asText()));
    }
  }
}
