package io.signalbox.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.TerminalWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** Sees to it that a person other than the one who sets up the review can decide its requests. */
final class OfficerSetup {
  private static final String ROLE = ReviewDeployment.OFFICER_ROLE;
  private static final String ROLE_PATH = "/v1/roles/" + ROLE;
  private static final String LOGIN = "[\\w-]{1,39}";

  @Option(
      names = "--officer",
      paramLabel = "NAME",
      description =
          "The person who gets the role compliance-officer, such as carol or carol@example.com.")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--officer-login",
      paramLabel = "LOGIN",
      description = "The officer's login on GitHub, if it differs from the name.")
  private Optional<String> login = Optional.empty();

  /** Refuses a mistake in the name or the login, as far as they are known. */
  void validate(JsonNode caller) throws CliException {
    if (login.isPresent() && !login.get().matches(LOGIN)) {
      throw CliException.local(
          "\"" + login.get() + "\" is not a login on GitHub.", "Write it like octocat.");
    }
    name = name.map(it -> it.replaceFirst("^user:|^@", ""));
    if (name.isEmpty()) {
      return;
    }
    if (!name.get().matches("[\\w.@+-]+")) {
      throw CliException.local(
          "\"" + name.get() + "\" is not the name of a person.",
          "Write it like carol or carol@example.com.");
    }
    if (principal().equals(caller.path("principal").asText())
        && !caller.path("localAdmin").asBoolean()) {
      throw CliException.local(
          "You cannot be the officer, because nobody decides the runs that they have started or deployed.",
          "Name another person, or let another administrator run the command.");
    }
  }

  /** Asks for an officer unless the review has one. Their login is added to the settings. */
  void choose(SetupGateway gateway, SetupDialog dialog, JsonNode caller, ObjectNode settings)
      throws CliException {
    List<String> approvers = DisplayFormat.texts(settings.at("/officers/approvers"));
    boolean usesRole = approvers.isEmpty() || approvers.contains("role:" + ROLE);
    if (!usesRole) {
      dialog.say("Your settings name the officers: ", String.join(", ", approvers), ".");
      warnOfUnheldRoles(gateway, approvers);
    }
    if (name.isEmpty()) {
      String self = caller.path("principal").asText();
      if (login.isEmpty()
          && (!usesRole || findHolders(gateway, ROLE).stream().anyMatch(it -> !it.equals(self)))) {
        return;
      }
      String question =
          login
              .map("What is the name of %s at the gateway?"::formatted)
              .orElse("Who is the compliance officer (GitHub login, or name at the gateway)?");
      name = Optional.of(dialog.ask(question, "--officer", ""));
      validate(caller);
    }
    // Without the login, the review could not keep the officer from deciding their own changes.
    boolean isMapped =
        settings
            .path("people")
            .valueStream()
            .anyMatch(it -> it.asText().replaceFirst("^user:", "").equals(name.get()));
    if (login.isEmpty() && !isMapped && !name.get().matches(LOGIN)) {
      login = Optional.of(dialog.ask("What is their login on GitHub?", "--officer-login", ""));
      validate(caller);
    }
    login.ifPresent(it -> settings.withObjectProperty("people").put(it, principal()));
    if (!usesRole) {
      TerminalWriter.warn(
          "--officer gives no role, because your officers do not include role:" + ROLE + ".");
      name = Optional.empty();
    }
  }

  /** The members of a team hold its role without being listed, so such roles are left out. */
  private static void warnOfUnheldRoles(SetupGateway gateway, List<String> approvers)
      throws CliException {
    for (String approver : approvers) {
      String role = approver.replaceFirst("^role:", "");
      if (role.matches("[\\w.-]+") && findHolders(gateway, role).isEmpty()) {
        TerminalWriter.warn(
            "No key or person has the role %s, so no officer may see the requests. Correct `officers` in the settings, or give somebody the role."
                .formatted(role));
      }
    }
  }

  private String principal() {
    return "user:" + name.orElseThrow();
  }

  /** Gives the chosen person the role, and returns the secret of a new key if they needed one. */
  Optional<String> appoint(SetupGateway gateway, SetupDialog dialog) throws CliException {
    if (name.isEmpty() || findHolders(gateway, ROLE).contains(principal())) {
      return Optional.empty();
    }
    Optional<JsonNode> person = gateway.find("/v1/people/" + CliPathEncoder.encode(principal()));
    if (person.filter(it -> it.path("status").asText().equals("disabled")).isPresent()) {
      throw CliException.local(principal() + " has been offboarded.", "Name another officer.");
    }
    if (person.filter(it -> it.has("lastSignInAt")).isPresent()
        || findKeys(gateway).stream()
            .anyMatch(it -> it.path("principal").asText().equals(principal()))) {
      ObjectNode role = gateway.find(ROLE_PATH).orElseGet(CliJson::object).deepCopy();
      role.withArrayProperty("members").add(principal());
      gateway.client().put(ROLE_PATH, role);
      dialog.say(principal(), " now has the role ", ROLE, ", and signs in as before.");
      return Optional.empty();
    }
    ObjectNode key =
        CliJson.object().put("principal", principal()).put("name", "Compliance officer");
    key.putArray("roles").add(ROLE);
    return Optional.of(gateway.client().post("/v1/keys", key).path("secret").asText());
  }

  String name() {
    return name.orElse("");
  }

  private static Set<String> findHolders(SetupGateway gateway, String role) throws CliException {
    Set<String> officers = new TreeSet<>();
    gateway
        .find("/v1/roles/" + role)
        .ifPresent(it -> officers.addAll(DisplayFormat.texts(it.path("members"))));
    findKeys(gateway).stream()
        .filter(it -> hasRole(it, role))
        .forEach(it -> officers.add(it.path("principal").asText()));
    for (JsonNode person : gateway.client().getAll("/v1/people")) {
      if (person.path("status").asText().equals("disabled")) {
        officers.remove(person.path("id").asText());
      } else if (hasRole(person, role)) {
        officers.add(person.path("id").asText());
      }
    }
    return officers;
  }

  private static boolean hasRole(JsonNode holder, String role) {
    return DisplayFormat.texts(holder.path("roles")).contains(role);
  }

  private static List<JsonNode> findKeys(SetupGateway gateway) throws CliException {
    return gateway.client().getAll("/v1/keys").stream()
        .filter(
            it ->
                !it.hasNonNull("expires")
                    || Instant.parse(it.path("expires").asText()).isAfter(Instant.now()))
        .toList();
  }
}
