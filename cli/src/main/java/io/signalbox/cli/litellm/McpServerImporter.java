package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.admin.ImportKeysCommand;
import io.signalbox.protocol.support.net.HostNameSyntax;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Turns an entry of {@code mcp_servers} into a server whose tools keep LiteLLM's names. */
record McpServerImporter(ImportLedger ledger, SecretImporter secrets) {
  private static final String PUBLIC = "available_on_public_internet";

  /** Any other field may restrict the server's use in a way that the import cannot keep. */
  private static final String KNOWN_FIELDS =
      "url|transport|command|args|env|description|alias|server_id|auth_type|auth_value|timeout"
          + "|authentication_token|static_headers|(dis)?allowed_tools|access_groups|allow_all_keys"
          + "|spec_version|mcp_info|instructions|oauth2_flow|client_(id|secret)|token_url|scopes"
          + "|extra_headers|"
          + PUBLIC;

  /**
   * An imported server.
   *
   * @param ids the names by which LiteLLM's permissions refer to it
   * @param tools the tools that keys may get, where {@code *} stands for all
   */
  record ImportedServer(
      String name,
      String prefix,
      Set<String> ids,
      List<String> groups,
      List<String> tools,
      boolean isOpen) {}

  ImportedServer importServer(String key, Setting entry) {
    String alias = entry.get("alias").text().orElse("");
    String written = alias.isEmpty() ? key : alias;
    entry.require(written.matches("[A-Za-z]\\w{0,61}"), "needs a name of letters, digits and _");
    String name = written.toLowerCase(Locale.ROOT).replace('_', '-');
    String resource = "mcp-server " + name;
    String transport = entry.get("transport").text().orElse("http");
    entry
        .get("transport")
        .require(transport.matches("http|sse|stdio"), "must be http, sse or stdio");
    // The gateway finds out by itself that an HTTP server speaks SSE.
    ObjectNode spec =
        CliJson.object()
            .put("transport", transport.replace("sse", "http"))
            .put("prefix", written + "-");
    entry.require(ledger.add("mcp-server", name, spec).equals(name), "repeats another's name");
    entry.get("description").text().ifPresent(it -> spec.put("description", it));
    entry.get("timeout").count().ifPresent(it -> spec.put("timeout", "PT" + it + "S"));
    if (transport.equals("stdio")) {
      spec.put("command", plainText(entry.get("command"), resource));
      entry.get("args").items().forEach(it -> spec.withArray("args").add(plainText(it, resource)));
      addValues(entry.get("env"), spec, "env", resource);
      entry.get("transport").change("Set signalbox.agents.tools.mcp.stdio.enabled to start it.");
    } else {
      Setting address = entry.get("url");
      HostNameSyntax.findUnderscore(address.requiredText())
          .ifPresent(it -> address.require(false, it));
      spec.put("url", plainText(address, resource));
      addValues(entry.get("static_headers"), spec, "headers", resource);
      addAuthentication(entry, spec);
    }
    String url = spec.path("url").asText();
    String identity = String.join("|", key, url, transport, entry.cell("auth_type"), alias);
    String id =
        entry.get("server_id").text().orElse(ImportKeysCommand.sha256(identity).substring(0, 32));
    Set<String> ids = new HashSet<>(List.of(key, written, id));
    for (String tool : entry.get("disallowed_tools").texts()) {
      // LiteLLM accepts a tool's name with and without the prefix.
      String own = ids.contains(tool.split("-", 2)[0]) ? tool.replaceFirst(".*?-", "") : tool;
      List.of(own, tool).forEach(it -> spec.withObject("tools").putObject(it).put("hidden", true));
    }
    List.of("alias", "transport", "description", "timeout", "server_id", "disallowed_tools")
        .forEach(it -> entry.get(it).copyTo(resource));
    if (!written.equals(key)) {
      entry.get("alias").change("Clients must use /%s/mcp, not /%s/mcp.".formatted(alias, key));
    }
    entry
        .get("extra_headers")
        .change(
            "Signalbox passes on no header of a caller. If the server needs each caller's own credential, give it authentication: {user: {method: token}} for a bearer token, or add scheme: header and keyName: HEADER for another header.");
    entry.get("access_groups").change("A group selects keys' tools, but has no /GROUP/mcp.");
    List.of("allowed_tools", "allow_all_keys")
        .forEach(it -> entry.get(it).change("This selects only the tools of imported keys."));
    return new ImportedServer(
        name,
        written + "-",
        ids,
        entry.get("access_groups").texts(),
        grantableTools(entry),
        entry.get("allow_all_keys").isTrue());
  }

  private static List<String> grantableTools(Setting entry) {
    var unknown = entry.children().stream().filter(it -> !it.name().matches(KNOWN_FIELDS)).toList();
    unknown.forEach(it -> it.skip("This may restrict the server, so no imported key can use it."));
    Setting isPublic = entry.get(PUBLIC);
    boolean isInternal = isPublic.isSet() && !isPublic.isTrue();
    if (isInternal) {
      isPublic.skip(
          "Signalbox cannot keep one server to internal callers, so no imported key can use it. If the whole gateway is internal, remove this setting and import again.");
    } else {
      isPublic.copyTo("the tools of keys");
    }
    if (isInternal || !unknown.isEmpty()) {
      return List.of();
    }
    Setting allowed = entry.get("allowed_tools");
    return allowed.isSet() ? toolNames(allowed) : List.of("*");
  }

  /** Leaves out each name that a permission would read as a pattern. */
  static List<String> toolNames(Setting list) {
    return list.texts().stream().filter(it -> it.matches("[\\w.-]{1,64}")).toList();
  }

  private void addAuthentication(Setting entry, ObjectNode spec) {
    Setting type = entry.get("auth_type");
    String scheme = type.text().orElse("none");
    type.carry("the server's authentication");
    if (scheme.equals("none")) {
      return;
    }
    if (scheme.equals("oauth2")) {
      spec.putObject("authentication").putObject("oauth2").put("use", addOAuthSecret(entry));
      return;
    }
    Setting value = entry.get("authentication_token").or(entry.get("auth_value"));
    type.require(
        value.isSet() && scheme.matches("bearer_token|basic|api_key|authorization"),
        "must be oauth2, or bearer_token, basic, api_key or authorization, with a value. Define this mcp-server yourself");
    String secret = secrets.of(value, "MCP_TOKEN");
    if (scheme.matches("bearer_token|basic")) {
      spec.putObject("authentication").putObject(scheme.replace("_token", "")).put("use", secret);
    } else {
      spec.withObjectProperty("secrets")
          .put(scheme.equals("api_key") ? "X-API-Key" : "Authorization", secret);
    }
  }

  /** One secret holds the whole client, so the report shows the value to put together. */
  private String addOAuthSecret(Setting entry) {
    entry.require(
        entry.cell("oauth2_flow").equals("client_credentials"),
        "needs oauth2_flow: client_credentials for authentication.oauth2. If each person signs in, define this mcp-server with authentication.user");
    String variable =
        "IMPORTED_OAUTH_" + entry.name().replaceAll("\\W", "_").toUpperCase(Locale.ROOT);
    String url = plainText(entry.get("token_url"), variable);
    ObjectNode value = CliJson.object().put("grant", "client_credentials").put("authority", url);
    value.putObject("endpoints").put("token", url);
    value.putObject("client").put("id", "CLIENT_ID").put("secret", "CLIENT_SECRET");
    entry.get("scopes").texts().forEach(it -> value.withArray("scopes").add(it));
    List.of("oauth2_flow", "scopes", "client_id").forEach(it -> entry.get(it).copyTo(variable));
    entry.get("auth_type").change("Set the environment variable " + variable + " to " + value);
    entry.get("client_secret").change("Put this value and client_id into " + variable + ".");
    return secrets.of(entry.absent(), variable);
  }

  private void addValues(Setting values, ObjectNode spec, String field, String resource) {
    for (var it : values.fields().entrySet()) {
      if (SecretImporter.mayBeSecret(it.getValue())) {
        spec.withObjectProperty("secrets").put(it.getKey(), secrets.of(it.getValue(), "MCP_VALUE"));
      } else {
        spec.withObjectProperty(field).put(it.getKey(), plainText(it.getValue(), resource));
      }
    }
  }

  /** Returns a value that may be written to a file. */
  private static String plainText(Setting setting, String resource) {
    String text = setting.requiredText();
    setting.require(
        !SecretImporter.mayHoldSecret(text),
        "may hold a credential. Define this mcp-server yourself");
    setting.carry(resource);
    return text;
  }
}
