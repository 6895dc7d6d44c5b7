package io.signalbox.protocol.paging;

/**
 * The number of matches from a page's start to the end of its list.
 *
 * @param isExact false if the list was too long to be counted, so that the count is a lower bound
 */
public record ListTotal(int count, boolean isExact) {}
