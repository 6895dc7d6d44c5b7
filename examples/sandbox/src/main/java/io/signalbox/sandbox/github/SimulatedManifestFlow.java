package io.signalbox.sandbox.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxEffect;
import io.signalbox.sandbox.SandboxExchange;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxResponse;
import io.signalbox.sandbox.SandboxRouter;
import io.signalbox.sandbox.SandboxRouter.Match;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The pages on which a person creates an App from a manifest and installs it, and the conversion of
 * the code. The person owns every organisation of the seed, and its personal account if it has one.
 */
final class SimulatedManifestFlow {
  private static final int MAX_NAME_LENGTH = 34;

  /** The length of the PKCS #8 wrapper around a 2,048-bit key in PKCS #1, which GitHub issues. */
  private static final int WRAPPER_BYTES = 26;

  private static final Map<String, String> PERMISSIONS_BY_EVENT =
      Map.of(
          "pull_request", "pull_requests",
          "merge_group", "merge_queues",
          "push", "contents",
          "status", "statuses",
          "issues", "issues",
          "issue_comment", "issues",
          "check_run", "checks");

  private record Draft(String owner, ObjectNode manifest, Optional<String> state, Instant expiry) {}

  private record Code(SimulatedGitHubApp app, String pem, Instant expiry) {}

  private final SimulatedGitHubApps apps;
  private final SimulatedPullRequests pulls;
  private final Map<String, Draft> drafts = new HashMap<>();
  private final Map<String, Code> codes = new HashMap<>();
  private final SandboxRouter routes;
  private Duration skipped = Duration.ZERO;

  SimulatedManifestFlow(SimulatedGitHubApps apps, SimulatedPullRequests pulls) {
    this.apps = apps;
    this.pulls = pulls;
    String install = "/github-apps/{slug}/installations/new";
    this.routes =
        new SandboxRouter()
            .on("GET", "/users/{login}", "get-account", this::getAccount)
            .on("POST", "/settings/apps/new", "post-manifest", it -> propose(it, signedIn()))
            .on("POST", "/organizations/{login}/settings/apps/new", "post-manifest", this::propose)
            .on("POST", "/settings/apps", "create-app", this::create)
            .on("POST", "/app-manifests/{code}/conversions", "convert-code", this::convert)
            .on("GET", "/github-apps/{slug}", "show-installation", this::installation)
            .on("GET", install, "show-installation", this::installation)
            .on("POST", install, "install-app", this::installation);
  }

  /** Returns the routes, which need no token. */
  SandboxRouter routes() {
    return routes;
  }

  /** Lets {@code {"minutes"}} pass for the flows that have begun. */
  SandboxResponse skipTime(JsonNode command) {
    skipped = skipped.plusMinutes(command.path("minutes").asLong());
    return SandboxResponse.empty(204);
  }

  private Instant now() {
    return Instant.now().plus(skipped);
  }

  private List<JsonNode> accounts() {
    return pulls.repositories().stream().map(it -> it.path("owner")).toList();
  }

  private Optional<JsonNode> findAccount(String login) {
    return accounts().stream()
        .filter(it -> it.path("login").asText().equalsIgnoreCase(login))
        .findFirst();
  }

  private static boolean isOrganisation(JsonNode account) {
    return account.path("type").asText().equals("Organization");
  }

  private String signedIn() {
    var personal = accounts().stream().filter(it -> !isOrganisation(it));
    return personal.map(it -> it.path("login").asText()).findFirst().orElse("sandbox-user");
  }

  private SandboxResponse getAccount(Match match) {
    return findAccount(match.pathParameter("login"))
        .map(it -> SandboxResponse.json(200, it))
        .orElseGet(SimulatedGitHubErrors::notFound);
  }

  private SandboxResponse propose(Match match) {
    return findAccount(match.pathParameter("login"))
        .filter(SimulatedManifestFlow::isOrganisation)
        .map(it -> propose(match, it.path("login").asText()))
        .orElseGet(() -> page(404, "Not found", "<p>There is no such organisation.</p>"));
  }

  private SandboxResponse propose(Match match, String owner) {
    Map<String, String> form = SandboxExchange.parseForm(match.request().body());
    JsonNode manifest = SandboxJson.parse(form.getOrDefault("manifest", ""));
    List<String> errors = findErrors(manifest);
    if (!errors.isEmpty()) {
      return page(422, "Invalid GitHub App configuration", paragraph(String.join(" ", errors)));
    }
    String id = UUID.randomUUID().toString();
    Optional<String> state =
        match.request().parameter("state").or(() -> Optional.ofNullable(form.get("state")));
    var draft = new Draft(owner, (ObjectNode) manifest, state, now().plus(Duration.ofHours(1)));
    drafts.put(id, draft);
    return namePage(
        200,
        match,
        id,
        draft,
        "It gets these permissions: " + manifest.path("default_permissions"));
  }

  private static List<String> findErrors(JsonNode manifest) {
    List<String> errors = new ArrayList<>();
    for (String field : List.of("/url", "/redirect_url", "/hook_attributes/url")) {
      boolean isNeeded =
          !field.startsWith("/hook")
              || manifest.has("hook_attributes")
              || !manifest.path("default_events").isEmpty();
      if (isNeeded && !isUrl(manifest.at(field).asText())) {
        errors.add("The manifest needs a valid URL at " + field + ".");
      }
    }
    JsonNode permissions = manifest.path("default_permissions");
    for (var permission : permissions.properties()) {
      String name = permission.getKey();
      if (!(name.equals("metadata") || PERMISSIONS_BY_EVENT.containsValue(name))
          || !permission.getValue().asText().matches("read|write")) {
        errors.add("The permission " + name + " or its level is unknown.");
      }
    }
    for (JsonNode event : manifest.path("default_events")) {
      if (!permissions.has(PERMISSIONS_BY_EVENT.getOrDefault(event.asText(), ""))) {
        errors.add("No permission of the App supports the event " + event.asText() + ".");
      }
    }
    return errors;
  }

  private static boolean isUrl(String text) {
    try {
      return text.matches("https?://.+") && new URI(text).getHost() != null;
    } catch (URISyntaxException _) {
      return false;
    }
  }

  private static SandboxResponse namePage(
      int status, Match match, String id, Draft draft, String note) {
    String form =
        """
        <form method="post" action="%s/settings/apps">
        <input type="hidden" name="draft" value="%s">
        <label>GitHub App name <input name="name" value="%s" size="40"></label>
        <button>Create GitHub App for %s</button>
        </form>
        """
            .formatted(
                match.request().baseUrl(),
                id,
                escape(draft.manifest().path("name").asText()),
                escape(draft.owner()));
    return page(status, "Create GitHub App", paragraph(note) + form);
  }

  private SandboxResponse create(Match match) {
    Map<String, String> form = SandboxExchange.parseForm(match.request().body());
    String id = form.getOrDefault("draft", "");
    Draft draft = drafts.get(id);
    if (draft == null || now().isAfter(draft.expiry())) {
      return page(422, "No manifest", "<p>This form has expired or was already sent.</p>");
    }
    String name = form.getOrDefault("name", "").strip();
    String slug = SimulatedGitHubApp.slugOf(name);
    if (slug.isEmpty() || name.length() > MAX_NAME_LENGTH) {
      return namePage(422, match, id, draft, "The name needs 1 to 34 characters.");
    }
    if (apps.find(slug).isPresent()) {
      return namePage(422, match, id, draft, "The name is already taken.");
    }
    drafts.remove(id);
    KeyPair key = generateKey();
    var app =
        new SimulatedGitHubApp(
            "" + (apps.count() + 1),
            draft.owner(),
            draft.manifest().put("name", name),
            key.getPublic());
    apps.add(app);
    String code = UUID.randomUUID().toString().replace("-", "");
    codes.put(code, new Code(app, toPem(key), draft.expiry()));
    app.deliver("ping", SandboxJson.object().put("zen", "This is the sandbox."));
    String target = draft.manifest().path("redirect_url").asText();
    String state =
        draft
            .state()
            .map(it -> "&state=" + URLEncoder.encode(it, StandardCharsets.UTF_8))
            .orElse("");
    return SandboxResponse.empty(302)
        .withHeader(
            "Location", target + (target.contains("?") ? "&" : "?") + "code=" + code + state)
        .withEffect(new SandboxEffect("github.app", app.toJson(match.request().baseUrl())));
  }

  private static KeyPair generateKey() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048);
      return generator.generateKeyPair();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String toPem(KeyPair key) {
    byte[] wrapped = key.getPrivate().getEncoded();
    byte[] plain = Arrays.copyOfRange(wrapped, WRAPPER_BYTES, wrapped.length);
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(plain);
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted("RSA PRIVATE KEY", lines);
  }

  private SandboxResponse convert(Match match) {
    Code code = codes.remove(match.pathParameter("code"));
    if (code == null || now().isAfter(code.expiry())) {
      return SimulatedGitHubErrors.notFound();
    }
    ObjectNode body = code.app().toJson(SimulatedGitHubApps.siteOf(match.request()));
    body.put("pem", code.pem()).put("webhook_secret", code.app().webhookSecret);
    body.put("client_id", "Iv1.sandbox" + code.app().id)
        .put("client_secret", UUID.randomUUID().toString());
    return SandboxResponse.json(201, body);
  }

  /** A private App can be installed only on the account that owns it. */
  private SandboxResponse installation(Match match) {
    Optional<SimulatedGitHubApp> found = apps.find(match.pathParameter("slug"));
    if (found.isEmpty()) {
      return page(404, "Not found", "<p>There is no such App.</p>");
    }
    SimulatedGitHubApp app = found.get();
    List<String> own =
        pulls.repositories().stream()
            .filter(it -> it.at("/owner/login").asText().equals(app.owner))
            .map(it -> it.path("full_name").asText().toLowerCase(Locale.ROOT))
            .toList();
    if (match.request().method().equals("GET")) {
      var form =
          new StringBuilder(
              "<form method=\"post\" action=\"%s/installations/new\">\n"
                  .formatted(app.toJson(match.request().baseUrl()).path("html_url").asText()));
      own.forEach(
          it ->
              form.append(
                  "<p><label><input type=\"checkbox\" name=\"%1$s\" value=\"on\" checked> %1$s</label></p>\n"
                      .formatted(escape(it))));
      return page(
          200,
          "Install " + app.slug() + " on " + app.owner,
          form + "<button>Install</button></form>");
    }
    var chosen = SandboxExchange.parseForm(match.request().body()).keySet();
    if (chosen.isEmpty() || !own.containsAll(chosen)) {
      return page(422, "Not installed", paragraph("Choose repositories of " + app.owner + "."));
    }
    app.install(100 + Integer.parseInt(app.id), chosen::contains);
    ObjectNode payload = SandboxJson.object().put("action", "created");
    payload.putObject("installation").put("id", app.installation());
    app.deliver("installation", payload);
    return page(200, "The App is installed", "<p>You can close this page.</p>")
        .withEffect(new SandboxEffect("github.installation", payload));
  }

  private static SandboxResponse page(int status, String title, String content) {
    String html =
        """
        <!doctype html>
        <html lang="en"><title>%1$s</title>
        <body style="font-family: sans-serif; max-width: 40em; margin: 3em auto">
        <p><small>This is the Signalbox sandbox, which stands in for GitHub.</small></p>
        <h1>%1$s</h1>
        %2$s
        </body></html>
        """
            .formatted(escape(title), content);
    return SandboxResponse.text(status, "text/html; charset=utf-8", html);
  }

  private static String paragraph(String text) {
    return "<p>" + escape(text) + "</p>";
  }

  private static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }
}
