package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.litellm.SettingOutcome.Status;
import io.signalbox.cli.resource.KindAndName;
import io.signalbox.cli.resource.SourceDocument;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Collects the resources of an import and the marks on its settings. The report follows the files
 * and not the marks, so it accounts for every value, also for one that no importer knows.
 */
final class ImportLedger {

  /** The mappings whose fields are reported one by one, because they are unrelated. */
  private static final Set<String> GROUPS =
      Set.of("general_settings", "litellm_settings", "router_settings", "model_info");

  private static final List<Hint> HINTS =
      List.of(
          new Hint(
              "guardrails",
              "These checks will not run. Define them as guardrails before you switch."),
          new Hint(
              "custom_auth|enable_jwt_auth|litellm_jwtauth|allowed_ips|allowed_routes",
              "This restriction will not apply. Use single sign-on, roles or your network's rules."),
          new Hint(
              "\\w*callbacks?|alerting\\w*",
              "Signalbox runs no callbacks. It has a call log, metrics, OpenTelemetry export and channels."),
          new Hint(
              "database_\\w+|redis_\\w+|cache_params/\\w+",
              "Signalbox has its own database, and needs no Redis."),
          new Hint(
              "(additional_)?drop_params|modify_params",
              "Signalbox adapts a request by its own rules, and names what it drops in the header Signalbox-Dropped."),
          new Hint(
              "store_model_in_db",
              "Models in LiteLLM's database are not imported. Add them to model_list, and import again."),
          new Hint(
              "routing_strategy\\w*",
              "A route shares calls by weight, and keeps a conversation on one deployment."),
          new Hint(
              "environment_variables",
              "The import reads addresses from these variables. Set those that hold secrets before you run apply."),
          new Hint("mode|supports_\\w+", "Declare this in the provider's modelInfo."),
          new Hint("ssl_verify", "Name your authority's file in SIGNALBOX_OUTBOUND_CA_FILE."),
          new Hint("ssl_certificate", "Store it as a secret. Give providers tls: {use: SECRET}."),
          new Hint(
              "(request_)?timeout",
              "A route has one timeout, which comes from the most specific setting."),
          new Hint(
              "access_groups", "Access groups only select the models of imported keys and teams."),
          new Hint(
              "users/\\d+|members(_with_roles)?|admins|user_role",
              "People sign in with single sign-on. Only keys are imported."),
          new Hint(
              "\\w*(budget|limit)\\w*|organization\\w*|memberships",
              "This limit will not apply. Define a budget if you need it."));

  private final Map<String, String> environment;
  private final List<Setting> roots = new ArrayList<>();
  private final List<SettingOutcome> marks = new ArrayList<>();
  private final SequencedMap<KindAndName, ObjectNode> resources = new LinkedHashMap<>();

  ImportLedger(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
  }

  /** Adds a file to those that the report covers, and returns its root. */
  Setting open(SourceDocument source) {
    roots.add(new Setting(this, source, "", source.value()));
    return roots.getLast();
  }

  /** Looks a variable up as LiteLLM does: in the configuration, and then in the environment. */
  Optional<String> findVariable(String name) {
    for (Setting root : roots.reversed()) {
      Setting defined = root.get("environment_variables").get(name);
      if (defined.isSet() && defined.value().isValueNode()) {
        return defined.variable().isEmpty()
            ? Optional.of(defined.value().asText())
            : defined.variable().map(environment::get);
      }
    }
    return Optional.ofNullable(environment.get(name)).filter(it -> !it.isBlank());
  }

  void record(SettingOutcome mark) {
    marks.add(mark);
  }

  /** Adds a resource, and returns its name, which has a number if the preferred one is taken. */
  String add(String kind, String preferredName, ObjectNode spec) {
    String name = preferredName;
    for (int number = 2;
        resources.putIfAbsent(new KindAndName(kind, name), spec) != null;
        number++) {
      name = preferredName + "-" + number;
    }
    return name;
  }

  SequencedMap<KindAndName, ObjectNode> resources() {
    return resources;
  }

  /**
   * Imports a setting wholly or not at all. If a part is unusable, the resources and the marks that
   * the importer has added are removed, and the setting is reported with the reason.
   */
  <T> Optional<T> attempt(Setting setting, Supplier<T> importer) {
    int markCount = marks.size();
    int resourceCount = resources.size();
    try {
      return Optional.of(importer.get());
    } catch (UnusableSettingException unusable) {
      marks.subList(markCount, marks.size()).clear();
      while (resources.size() > resourceCount) {
        resources.pollLastEntry();
      }
      setting.skip(String.valueOf(unusable.getMessage()));
      return Optional.empty();
    }
  }

  /** Like {@link #attempt}, for an importer without a result. */
  void run(Setting setting, Runnable importer) {
    attempt(
        setting,
        () -> {
          importer.run();
          return setting;
        });
  }

  /** Returns outcomes that cover every value of the files exactly once, in their order. */
  List<SettingOutcome> report() {
    List<SettingOutcome> report = new ArrayList<>();
    for (Setting root : roots) {
      Map<String, SettingOutcome> marked = new HashMap<>();
      Set<String> parents = new HashSet<>();
      for (SettingOutcome mark : marks) {
        if (mark.file().equals(root.source().file())) {
          marked.merge(mark.path(), mark, (a, b) -> b.status().compareTo(a.status()) > 0 ? b : a);
          for (int end = mark.path().lastIndexOf('/');
              end > 0;
              end = mark.path().lastIndexOf('/', end - 1)) {
            parents.add(mark.path().substring(0, end));
          }
        }
      }
      root.children().forEach(it -> collect(it, marked, parents, report));
    }
    return report.stream().filter(it -> it.status() != Status.UNSET).toList();
  }

  private static void collect(
      Setting setting,
      Map<String, SettingOutcome> marked,
      Set<String> parents,
      List<SettingOutcome> report) {
    SettingOutcome mark = marked.get(setting.path());
    boolean isGroup = setting.value().isObject() && GROUPS.contains(setting.name());
    if (mark != null) {
      report.add(mark);
    } else if (parents.contains(setting.path()) || (isGroup && !setting.value().isEmpty())) {
      setting.children().forEach(it -> collect(it, marked, parents, report));
    } else {
      report.add(setting.toOutcome(Status.SKIPPED, explain(setting.path())));
    }
  }

  private record Hint(String pathEnd, String text) {}

  /** Says what to do about a setting that was not imported. It never decides what is imported. */
  private static String explain(String path) {
    var hints =
        HINTS.stream().filter(it -> path.matches("(?s).*/(" + it.pathEnd() + ")")).map(Hint::text);
    return hints.findFirst().orElse("The import has no counterpart for this setting.");
  }

  /** Returns the fields of a mapping. Any other setting is reported and has none. */
  Map<String, Setting> fieldsOf(Setting setting) {
    return attempt(setting, setting::fields).orElse(Map.of());
  }
}
