package io.signalbox.protocol.access;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;

/**
 * The field {@code browser} of an agent or a crew, which applies to requests with a browser token.
 *
 * @param origins the exact origins of the pages that may send such requests
 * @param results names or patterns of the tools whose results the token's holder sees
 */
public record BrowserAccess(
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> origins,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> results) {
  public static final String FIELD = "browser";

  /** Allows no page, and shows no result. */
  public static final BrowserAccess NONE = new BrowserAccess(List.of(), List.of());

  public BrowserAccess {
    origins = List.copyOf(origins);
    results = List.copyOf(results);
  }

  /** Returns whether a token's holder sees the results of this tool. */
  public boolean showsResultsOf(String tool) {
    return results.stream().anyMatch(it -> GlobPattern.matches(it, tool));
  }
}
