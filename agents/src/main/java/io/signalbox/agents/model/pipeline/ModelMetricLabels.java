package io.signalbox.agents.model.pipeline;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Chooses the labels of model metrics. Clients can send any model name, and every combination of
 * labels is kept for the life of the process, so names beyond fixed limits become {@code other}. It
 * is safe for concurrent use.
 */
final class ModelMetricLabels {
  static final int MAX_CONFIGURED_MODELS = 200;
  static final int MAX_DISCOVERED_MODELS = 50;
  static final int MAX_PROVIDERS = 50;
  static final int MAX_TEAM_SERIES = 500;

  private static final String OTHER = "other";
  private static final Pattern NAME = Pattern.compile("[\\w.:@/+-]{1,200}");

  /** The labels of one series. The team is empty if no team pays. */
  record Labels(String provider, String model, String team) {}

  private final Set<String> configured = ConcurrentHashMap.newKeySet();
  private final Set<String> discovered = ConcurrentHashMap.newKeySet();
  private final Set<String> providers = ConcurrentHashMap.newKeySet();
  private final Set<Labels> teams = ConcurrentHashMap.newKeySet();

  /**
   * Returns the labels for {@code provider/model}. A model that is not configured is named once it
   * has answered. Some servers answer to any name, so such models have a limit of their own.
   */
  Labels of(String model, boolean isConfigured, boolean hasAnswered, String team) {
    boolean isNamed =
        configured.contains(model)
            || discovered.contains(model)
            || (NAME.matcher(model).matches()
                && (isConfigured
                    ? admit(configured, model, MAX_CONFIGURED_MODELS)
                    : hasAnswered && admit(discovered, model, MAX_DISCOVERED_MODELS)));
    int slash = model.indexOf('/');
    String provider = model.substring(0, slash);
    Labels labels =
        isNamed
            ? new Labels(provider, model.substring(slash + 1), team)
            : new Labels(admit(providers, provider, MAX_PROVIDERS) ? provider : OTHER, OTHER, team);
    return team.isEmpty() || admit(teams, labels, MAX_TEAM_SERIES)
        ? labels
        : new Labels(labels.provider(), labels.model(), OTHER);
  }

  private <T> boolean admit(Set<T> known, T value, int limit) {
    if (!known.contains(value)) {
      synchronized (this) {
        if (known.size() < limit) {
          known.add(value);
        }
      }
    }
    return known.contains(value);
  }
}
