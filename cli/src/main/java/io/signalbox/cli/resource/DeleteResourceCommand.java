package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.QueryString;
import io.signalbox.cli.ServerCommand;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code delete} command, which deletes one resource unless others use it. */
@CommandLine.Command(name = "delete", description = "Delete one resource, unless others use it.")
public final class DeleteResourceCommand extends ServerCommand {
  @Parameters(index = "0", paramLabel = "KIND", description = "The kind, such as agent.")
  private String word = "";

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description =
          "The name that `list` shows. NAMESPACE/NAME deletes all versions of a workflow.")
  private String name = "";

  @Option(names = "--force", description = "Delete the resource even if others use it.")
  private boolean force;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    GatewayKinds.Kind kind = GatewayKinds.load(client).require(word);
    JsonNode item = new ResourceReader(client).require(kind, name);
    KindAndName id = KindAndName.of(item);
    if (kind.isSingle() || item.has("leftOut")) {
      throw CliException.local(
          id + " cannot be deleted, because it is " + item.path("leftOut").asText("required") + ".",
          kind.isSingle() ? "Apply other values instead." : "Change it where it comes from.");
    }
    Set<String> users = new TreeSet<>();
    JsonNode requests = item.path("deleteRequests");
    if (requests.size() > 1 && !force) {
      // No part of the resource may be gone by the time the last request is refused.
      Set<String> all = names(client.get(referencesPath(id)), "items");
      all.remove(id.toString());
      requireUnused(id, all);
    }
    for (JsonNode request : requests) {
      String query = force ? "?confirm=true&ifUnused=false" : "?ifUnused=true";
      String path = request.path("path").asText() + query;
      try {
        users.addAll(names(client.delete(path), "usedBy"));
      } catch (CliException failure) {
        requireUnused(id, names(failure.problem(), "usedBy"));
        String hint = "Make the change that the message asks for. --force confirms a deletion.";
        throw failure.status() == 409 && !force ? failure.withHint(hint) : failure;
      }
    }
    report(id, users);
    return 0;
  }

  private void report(KindAndName id, Set<String> users) {
    if (isJsonOutput()) {
      ObjectNode json = CliJson.object().put("kind", id.kind()).put("name", id.name());
      users.forEach(json.put("deleted", true).putArray("usedBy")::add);
      printJson(json);
      return;
    }
    out.println(AnsiStyle.RED.apply("deleted"), " ", id);
    users.forEach(
        it -> out.println(AnsiStyle.YELLOW.apply("warning"), " ", it, " still refers to it"));
  }

  private static String referencesPath(KindAndName id) {
    var ofKind = QueryString.empty().with("kind", Optional.of(id.kind()));
    QueryString query = ofKind.with("name", Optional.of(id.name()));
    return "/v1/references" + query.text();
  }

  private static Set<String> names(JsonNode response, String field) {
    Set<String> names = new TreeSet<>();
    response.path(field).forEach(it -> names.add(KindAndName.of(it).toString()));
    if (response.has("hidden")) {
      names.add("resources that you may not read");
    }
    return names;
  }

  private static void requireUnused(KindAndName id, Set<String> users) throws CliException {
    if (!users.isEmpty()) {
      throw CliException.local(
          id + " was not deleted, because it is used by " + String.join(", ", users) + ".",
          "Change those first, or repeat the command with --force.");
    }
  }
}
