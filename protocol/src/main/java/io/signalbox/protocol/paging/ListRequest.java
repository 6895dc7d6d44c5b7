package io.signalbox.protocol.paging;

import java.util.Optional;

/**
 * Selects a page of a list.
 *
 * @param order absent for the list's usual order
 * @param counts whether the page should have a {@link ListTotal}
 */
public record ListRequest(
    int limit, Optional<String> cursor, Optional<Order> order, boolean counts) {
  /** The order of a whole list by a field of its items. */
  public record Order(String field, boolean isDescending) {}

  /** Selects a page in the usual order, without a count. */
  public static ListRequest of(int limit, Optional<String> cursor) {
    return new ListRequest(limit, cursor, Optional.empty(), false);
  }

  /** Returns whether the smallest or oldest item was asked to come first. */
  public boolean isAscending() {
    return order.filter(it -> !it.isDescending()).isPresent();
  }
}
