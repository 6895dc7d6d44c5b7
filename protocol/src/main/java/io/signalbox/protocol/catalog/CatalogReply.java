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

/** The replies of the catalog. */
public sealed interface CatalogReply {
  /**
   * The resource is stored.
   *
   * @param created false if an identical resource already existed
   * @param latest for a workflow, the version that a run uses if it names none
   */
  record Kept(Resource resource, boolean created, Optional<String> latest) implements CatalogReply {
    /** Creates the reply for a resource that has only one version at a time. */
    public Kept(Resource resource, boolean created) {
      this(resource, created, Optional.empty());
    }
  }

  /**
   * The requested resource.
   *
   * @param catalog for a workflow, the current revision of the tenant's catalog, which increases
   *     with every change
   */
  record Found(Resource resource, Optional<Long> catalog) implements CatalogReply {
    public Found(Resource resource) {
      this(resource, Optional.empty());
    }
  }

  /** The validation errors of a definition. The list is empty if it can be deployed. */
  record Checked(List<Fault> faults) implements CatalogReply {
    public Checked {
      faults = List.copyOf(faults);
    }
  }

  /** The value of an expression, or its error. */
  record Tried(Optional<JsonNode> value, Optional<String> error) implements CatalogReply {}

  /**
   * The result of a dry run.
   *
   * @param asked all external requests in order, whether or not they had a stub
   * @param cut whether the dry run was stopped because it was too long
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
     * An external request of a task.
     *
     * @param wants the stub field that answers it: {@code result}, {@code decision} or {@code
     *     events}
     * @param what the target of the call or question
     * @param with the arguments or the expected event's attributes at the first occurrence
     */
    public record Asked(String task, String wants, String what, JsonNode with, boolean answered) {}
  }

  /** The resource exists. */
  record Known() implements CatalogReply {}

  record Page(List<Resource> items, Optional<String> nextCursor) implements CatalogReply {
    public Page {
      items = List.copyOf(items);
    }
  }

  /** The status of Model Context Protocol servers. */
  record Mcp(List<McpStanding> standings) implements CatalogReply {
    public Mcp {
      standings = List.copyOf(standings);
    }
  }

  record Gone() implements CatalogReply {}

  record Refused(Refusal refusal) implements CatalogReply {}
}
