package io.signalbox.protocol.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Fault;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.mcp.McpStanding;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.view.ViewQuery.HistoryEvent;
import java.util.List;
import java.util.Optional;

/** The catalog's answers. */
public sealed interface CatalogReply {
  /**
   * It is kept.
   *
   * @param created false when the very same was there before
   * @param latest for a workflow: the version that a run takes which names none
   */
  record Kept(Resource resource, boolean created, Optional<String> latest) implements CatalogReply {
    /** What has one version at a time. */
    public Kept(Resource resource, boolean created) {
      this(resource, created, Optional.empty());
    }
  }

  /**
   * What was asked for.
   *
   * @param catalog for a workflow: the number of the tenant's catalog at this moment, which grows
   *     with every change to it
   */
  record Found(Resource resource, Optional<Long> catalog) implements CatalogReply {
    public Found(Resource resource) {
      this(resource, Optional.empty());
    }
  }

  /** What is wrong with a definition; nothing, if it can be deployed. */
  record Checked(List<Fault> faults) implements CatalogReply {
    public Checked {
      faults = List.copyOf(faults);
    }
  }

  /** What an expression gave, or why it did not. */
  record Tried(Optional<JsonNode> value, Optional<String> error) implements CatalogReply {}

  /**
   * How far a workflow came with its stand-ins.
   *
   * @param asked all that it wanted of the outside, in its order, with a stand-in or without
   * @param cut whether it was broken off for its length
   */
  record Rehearsed(
      RunStatus status,
      Optional<JsonNode> output,
      Optional<WorkflowError> error,
      List<Asked> asked,
      List<HistoryEvent> history,
      boolean cut)
      implements CatalogReply {
    public Rehearsed {
      asked = List.copyOf(asked);
      history = List.copyOf(history);
    }

    /**
     * What a task wants of the outside.
     *
     * @param wants the field of a stand-in that answers it: {@code result}, {@code decision} or
     *     {@code events}
     * @param what is called or asked
     * @param with the arguments, or the attributes of the event that is wanted, the first time
     */
    public record Asked(String task, String wants, String what, JsonNode with, boolean answered) {}
  }

  /** It is there. */
  record Known() implements CatalogReply {}

  record Page(List<Resource> items, Optional<String> nextCursor) implements CatalogReply {
    public Page {
      items = List.copyOf(items);
    }
  }

  /** How things stand with servers of the Model Context Protocol. */
  record Mcp(List<McpStanding> standings) implements CatalogReply {
    public Mcp {
      standings = List.copyOf(standings);
    }
  }

  record Gone() implements CatalogReply {}

  record Refused(Refusal refusal) implements CatalogReply {}
}
