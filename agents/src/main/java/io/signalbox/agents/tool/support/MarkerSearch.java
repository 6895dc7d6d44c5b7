package io.signalbox.agents.tool.support;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Searches a service's list for the marker of a call. It reports absence only if the service has
 * named the last page, so a search that ends in any other way leaves the outcome unknown.
 *
 * @param subject names what is searched for, such as "comment"
 */
public record MarkerSearch(String subject, int maxPages, PageReader pages) {

  /** Allows for the lease's grace period and for small differences between clocks. */
  public static final Duration MARGIN = Duration.ofMinutes(5);

  /** The result of reading one page. */
  public sealed interface Page {}

  /** The page has the marker, and this is the call's outcome. */
  public record Found(Outcome outcome) implements Page {}

  /** The list goes on. An empty cursor means that the service did not say where. */
  public record More(String cursor) implements Page {}

  /** The list ends with this page. */
  public record Last() implements Page {}

  /** Reads the page at a cursor, which is empty for the first page. */
  @FunctionalInterface
  public interface PageReader {
    Page read(String cursor) throws CallException;
  }

  /** Searches a list whose cursors stay valid when items are deleted. */
  public Outcome byCursor() throws CallException {
    return search(false);
  }

  /**
   * Searches a list whose pages are counted. A deletion can move an item to a page that has been
   * read, so several pages are read twice.
   */
  public Outcome byOffset() throws CallException {
    return search(true);
  }

  private Outcome search(boolean repeat) throws CallException {
    String cursor = "";
    for (int page = 1; page <= maxPages; page++) {
      switch (pages.read(cursor)) {
        case Found(Outcome outcome) -> {
          return outcome;
        }
        case Last _ -> {
          return repeat && page > 1 ? search(false) : ToolOutcomes.absent();
        }
        case More(String next) -> {
          if (next.isEmpty() || next.equals(cursor)) {
            throw CallException.unknown("The service did not list all items.");
          }
          cursor = next;
        }
      }
    }
    return new Outcome.Unknown(
        "The %s is not on the first %d pages, and the remaining ones were not searched."
            .formatted(subject, maxPages));
  }

  /** Returns the items of a page. A response without a list is not an empty list. */
  public static JsonNode items(JsonNode list) throws CallException {
    if (!list.isArray()) {
      throw CallException.unknown("The service's response does not contain the expected list.");
    }
    return list;
  }

  /** Returns a time, on the gateway's clock, before which the call cannot have taken effect. */
  public static Optional<Instant> earliestEffect(Perform call) {
    if (call.mayRepeatOriginal()) {
      return call.restored().flatMap(Perform.Restored::since).map(it -> it.minus(MARGIN));
    }
    return call.sentUntil()
        .flatMap(until -> call.tool().map(tool -> until.minus(tool.timeout()).minus(MARGIN)));
  }
}
