package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.GatewayClient;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The kinds of resource that a gateway has, in the order in which they are written. */
public record GatewayKinds(List<Kind> all) {
  public GatewayKinds {
    all = List.copyOf(all);
  }

  /**
   * One kind, as {@code GET /v1/resources/kinds} describes it.
   *
   * @param note the part that files do not hold, or an empty string
   * @param hidden whether the caller is limited to its teams and may not read this kind
   */
  public record Kind(
      String name, String plural, String path, String management, String note, boolean hidden) {
    public boolean isConfiguration() {
      return !management.equals("none");
    }

    /** Returns whether its resources hold data that no file can restore. */
    public boolean isProtected() {
      return management.equals("protected");
    }

    public boolean isSingle() {
      return management.equals("single");
    }
  }

  public static GatewayKinds load(GatewayClient client) throws CliException {
    try {
      return of(client.get("/v1/resources/kinds"));
    } catch (CliException failure) {
      if (failure.status() == 404) {
        throw CliException.local(
            "The gateway does not support resource files: it has no route /v1/resources/kinds.",
            "Check the URL, or upgrade the gateway.");
      }
      throw failure;
    }
  }

  static GatewayKinds of(JsonNode page) {
    Function<JsonNode, Kind> toKind =
        it ->
            new Kind(
                it.path("kind").asText(),
                it.path("plural").asText(),
                it.path("path").asText(),
                it.path("management").asText(),
                it.path("note").asText(),
                it.path("hidden").asBoolean());
    return new GatewayKinds(page.path("items").valueStream().map(toKind).toList());
  }

  public List<Kind> configuration() {
    return all.stream().filter(it -> it.isConfiguration() && !it.hidden()).toList();
  }

  /** Finds a kind by its name or plural, ignoring case and dashes, as in {@code ModelRoute}. */
  public Optional<Kind> find(String word) {
    String wanted = normalize(word);
    return all.stream()
        .filter(it -> normalize(it.name()).equals(wanted) || normalize(it.plural()).equals(wanted))
        .findFirst();
  }

  public Kind require(String word) throws CliException {
    String summary = "The gateway has no kind '" + word + "'.";
    return find(word)
        .orElseThrow(() -> CliException.local(summary, "Use one of " + names(all) + "."));
  }

  static String names(List<Kind> kinds) {
    return kinds.stream().map(Kind::name).sorted().collect(Collectors.joining(", "));
  }

  private static String normalize(String word) {
    return word.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
  }
}
