package io.signalbox.knowledge.encoder;

import com.typesafe.config.Config;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The settings of the local embedding model, the reranker and the hub that they come from. */
public record EncoderSettings(
    Optional<Choice> embedder, Optional<Choice> reranker, Reranking reranking, Hub hub) {
  private static final String PART = "\\w[\\w.-]{0,95}";
  private static final Pattern NAME = Pattern.compile(PART + "(/" + PART + ")?");
  private static final Pattern REVISION = Pattern.compile(PART + "(/" + PART + "){0,3}");

  /** The place that a model is loaded from. */
  public sealed interface Source {}

  /** A folder on this machine. */
  public record InFolder(Path path) implements Source {}

  /** A repository of the hub, at a branch, tag or commit. */
  public record OnHub(String name, String revision) implements Source {}

  /** A model that the operator chose, and the section of the settings that names it. */
  public record Choice(String section, Source source, boolean quantize) {}

  /** The languages in which the reranker is used. */
  public enum Languages {
    AUTO,
    ENGLISH,
    ALL
  }

  /** The limits of reranking one search. */
  public record Reranking(int candidates, Languages languages, Duration timeout) {
    public Reranking {
      require(
          candidates >= 2 && candidates <= 200 && timeout.isPositive(),
          "reranker.candidates must be from 2 to 200, and its timeout must be positive.");
    }
  }

  /** A server with the download API of the Hugging Face Hub. */
  public record Hub(
      URI url, String token, Path cache, Duration idleTimeout, Duration timeout, long maxBytes) {
    public Hub {
      require(
          url.getHost() != null
              && url.getUserInfo() == null
              && String.valueOf(url.getScheme()).matches("https?"),
          "hub.url must be an http or https address without a login.");
      require(
          idleTimeout.isPositive() && timeout.isPositive() && maxBytes > 0,
          "hub.timeout, idle-timeout and max-size must be positive.");
    }

    /** Omits the token. */
    @Override
    public String toString() {
      return "Hub[" + url + "]";
    }
  }

  /** Reads the settings from the section {@code signalbox.agents}. */
  public static EncoderSettings from(Config agents) {
    Optional<Choice> embedder = choice(agents, "embeddings");
    require(
        embedder.isEmpty() || agents.getString("embeddings.model").isEmpty(),
        "embeddings.model names a server's model, so it cannot be set with hub-model or folder.");
    String languages = agents.getString("reranker.languages");
    return new EncoderSettings(
        embedder,
        choice(agents, "reranker"),
        new Reranking(
            agents.getInt("reranker.candidates"),
            Stream.of(Languages.values())
                .filter(it -> it.name().toLowerCase(Locale.ROOT).equals(languages))
                .findFirst()
                .orElseThrow(
                    () ->
                        invalid(
                            "reranker.languages must be auto, english or all, not " + languages)),
            agents.getDuration("reranker.timeout")),
        new Hub(
            URI.create(agents.getString("hub.url").replaceAll("/+$", "")),
            agents.getString("hub.token").strip(),
            Path.of(agents.getString("hub.cache")),
            agents.getDuration("hub.idle-timeout"),
            agents.getDuration("hub.timeout"),
            agents.getBytes("hub.max-size")));
  }

  private static Optional<Choice> choice(Config agents, String section) {
    Config config = agents.getConfig(section);
    String name = config.getString("hub-model");
    String folder = config.getString("folder");
    String revision = config.getString("revision");
    if (name.isEmpty() && folder.isEmpty()) {
      return Optional.empty();
    }
    require(
        name.isEmpty() || folder.isEmpty(), section + " has both hub-model and folder. Set one.");
    require(
        name.isEmpty() || NAME.matcher(name).matches(),
        section + ".hub-model must have the form OWNER/NAME, not " + name);
    require(
        REVISION.matcher(revision).matches(),
        section + ".revision must be a branch, a tag or a commit, not " + revision);
    return Optional.of(
        new Choice(
            "signalbox.agents." + section,
            name.isEmpty() ? new InFolder(Path.of(folder)) : new OnHub(name, revision),
            config.getBoolean("quantize")));
  }

  private static void require(boolean valid, String message) {
    if (!valid) {
      throw invalid(message);
    }
  }

  private static IllegalArgumentException invalid(String message) {
    return new IllegalArgumentException("signalbox.agents." + message);
  }
}
