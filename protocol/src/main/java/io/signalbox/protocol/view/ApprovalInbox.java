package io.signalbox.protocol.view;

import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.run.ApprovalView;
import java.time.Instant;
import java.util.Optional;

/** One page of a person's own approvals. */
public record ApprovalInbox(Views.Page<Entry> page) {
  /** The lists of an inbox. */
  public enum Folder {
    /** The open requests that the person can decide, by earliest expiry and then by age. */
    WAITING,
    /** The approvals on which the person has voted, latest vote first. */
    DECIDED
  }

  /**
   * Selects a page.
   *
   * @param words the words that each approval must contain, or a blank text
   * @param page its order is by the time of the request, or of the vote in {@link Folder#DECIDED}
   */
  public record Query(Folder folder, String words, ListRequest page) {}

  /** An approval, with the person's vote in the folder {@link Folder#DECIDED}. */
  public record Entry(ApprovalView approval, Optional<OwnVote> vote) {}

  /** The person's latest vote, which may have answered an earlier request of the approval. */
  public record OwnVote(String decision, Instant at) {}
}
