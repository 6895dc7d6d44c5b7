package io.signalbox.cli.setup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Serves the page on loopback whose form posts the App's manifest to GitHub, and receives the code
 * with which GitHub sends the browser back. Both requests need the same random state, so no other
 * page or program can substitute its own App.
 */
final class ManifestPage implements AutoCloseable {
  private static final int MAX_NAME_LENGTH = 34;
  private static final String NAME_SUFFIX = " compliance";

  /** The App that is to be created. */
  record Proposal(
      GitHubSite site, String account, String accountType, URI gateway, String hookPath) {}

  /** Turns a code into the address to which the browser goes next. */
  interface CodeHandler {
    String accept(String code) throws CliException;
  }

  private final String state = UUID.randomUUID().toString();
  private final BlockingQueue<HttpExchange> returned = new ArrayBlockingQueue<>(1);
  private final Proposal proposal;
  private final HttpServer server;

  ManifestPage(Proposal proposal, int port) throws CliException {
    this.proposal = proposal;
    try {
      server =
          HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 0);
    } catch (IOException | IllegalArgumentException e) {
      throw CliException.local(
          "Port " + port + " cannot be opened: " + e.getMessage(), "Pass another --port.");
    }
    server.createContext("/", this::serve);
    server.start();
  }

  String url() {
    return origin() + "/?state=" + state;
  }

  private String origin() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Waits for the browser to return from GitHub, and answers it once the handler has ended. */
  void await(Duration timeout, CodeHandler handler) throws CliException {
    HttpExchange exchange = null;
    try {
      exchange = returned.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    if (exchange == null) {
      throw CliException.local(
          "The browser did not return from GitHub in time.",
          "Run the command again. If GitHub has created the App, add --code with the code in the browser's address.");
    }
    try {
      String next = handler.accept(parameter(exchange, "code"));
      exchange.getResponseHeaders().set("Location", next);
      reply(exchange, 303, "<p>The App is created. Install it next.</p>");
    } catch (CliException e) {
      reply(exchange, 500, "<p>" + escape(e.summary() + " " + e.hint()) + "</p>");
      throw e;
    }
  }

  private void serve(HttpExchange exchange) {
    if (!parameter(exchange, "state").equals(state)) {
      reply(exchange, 403, "<p>Open the address that the running command has printed.</p>");
    } else if (parameter(exchange, "code").isEmpty()) {
      reply(exchange, 200, forms());
    } else if (!returned.offer(exchange)) {
      reply(exchange, 409, "<p>The command has already received a code.</p>");
    }
  }

  private static String parameter(HttpExchange exchange, String name) {
    String query = Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), "");
    var matcher = Pattern.compile("(?:^|&)" + name + "=([\\w-]+)").matcher(query);
    return matcher.find() ? matcher.group(1) : "";
  }

  /** If the kind of account is unknown, the person chooses between two buttons. */
  private String forms() {
    String account = proposal.account();
    String html =
        "<p>GitHub will show the App and ask you to create it. It may read code, comment on pull requests and set statuses.</p>";
    if (!proposal.accountType().equals("User")) {
      html += form("/organizations/" + account, "Continue with the organisation " + account);
    }
    if (!proposal.accountType().equals("Organization")) {
      html += form("", "Continue with my personal account " + account);
    }
    return html;
  }

  private String form(String prefix, String label) {
    String action = proposal.site().url() + prefix + "/settings/apps/new?state=" + state;
    return """
    <form method="post" action="%s">
    <input type="hidden" name="manifest" value="%s">
    <p><button>%s</button></p>
    </form>
    """
        .formatted(escape(action), escape(manifest().toString()), escape(label));
  }

  /** The name is the same on each attempt, so GitHub does not create a second App unnoticed. */
  private ObjectNode manifest() {
    String account = proposal.account();
    int length = Math.min(account.length(), MAX_NAME_LENGTH - NAME_SUFFIX.length());
    ObjectNode manifest = CliJson.object().put("name", account.substring(0, length) + NAME_SUFFIX);
    manifest.put("description", "Reviews pull requests for compliance with Signalbox.");
    manifest.put("url", proposal.gateway().toString()).put("public", false);
    manifest.put("redirect_url", origin() + "/created");
    manifest.putObject("hook_attributes").put("url", proposal.gateway() + proposal.hookPath());
    manifest
        .putObject("default_permissions")
        .put("metadata", "read")
        .put("contents", "read")
        .put("merge_queues", "read")
        .put("pull_requests", "write")
        .put("statuses", "write");
    manifest.putArray("default_events").add("pull_request").add("merge_group");
    return manifest;
  }

  private static void reply(HttpExchange exchange, int status, String content) {
    String html =
        """
        <!doctype html>
        <html lang="en"><title>Set up the compliance review</title>
        <body style="font-family: sans-serif; max-width: 40em; margin: 3em auto">
        <h1>Set up the compliance review</h1>
        %s
        </body></html>
        """
            .formatted(content);
    byte[] body = html.getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", "text/html; charset=utf-8");
      exchange.getResponseHeaders().set("Cache-Control", "no-store");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    } catch (IOException _) {
      // The browser has gone. The terminal shows the same information.
    }
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
