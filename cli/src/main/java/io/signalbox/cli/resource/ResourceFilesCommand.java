package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The base class of the commands that compare resource files with a gateway. */
abstract class ResourceFilesCommand extends ServerCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "PATH",
      description = "Folders, or YAML or JSON files. Use - for standard input.")
  private List<String> paths = List.of();

  /** Reads the resources, and fails if there is neither a resource nor an error. */
  final ResourceFiles readFiles(GatewayKinds kinds) throws CliException {
    ResourceFiles files = ResourceFiles.read(paths, kinds);
    for (String file : files.ignored()) {
      TerminalWriter.standardError()
          .println("ignored ", file, ": it is empty, or is not named .yaml, .yml or .json");
    }
    if (files.resources().isEmpty() && files.errors().isEmpty()) {
      throw CliException.local(
          "There is no resource in " + String.join(", ", paths) + ".",
          "Check the path. `signalbox resources export DIR` writes a gateway's resources to a folder.");
    }
    return files;
  }

  final List<Path> folders() {
    return paths.stream().map(Path::of).filter(Files::isDirectory).toList();
  }

  /** Returns the exception for invalid files, after printing the errors as JSON if requested. */
  final CliException refuse(List<String> errors) {
    if (isJsonOutput()) {
      ObjectNode json = CliJson.object();
      errors.forEach(json.putArray("errors")::add);
      printJson(json);
    }
    return ChangePlan.refusal(errors);
  }

  static ObjectNode toJson(ChangePlan plan, PlannedChange change) {
    ObjectNode json = change.json().deepCopy();
    json.retain("kind", "name", "action", "before", "after", "problem");
    plan.fileOf(change).ifPresent(it -> json.put("file", it));
    return json;
  }
}
