package io.signalbox.http.rest.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.rest.owner.OwnershipJson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks a set of documents, and orders them so that each follows those that it needs. */
final class WritePlanner {
  private static final Comparator<JsonNode> BY_VALUE =
      (a, b) ->
          a.isNumber() && b.isNumber()
              ? a.decimalValue().compareTo(b.decimalValue())
              : Boolean.compare(true, a.equals(b));

  /** The earlier versions of a workflow go first, because the last one becomes the default. */
  private static final Comparator<ResourceDocument> BY_NAME =
      Comparator.comparing((ResourceDocument it) -> !it.name().contains("@"))
          .thenComparing(ResourceDocument::name);

  private final InternalApi stored;
  private final InternalApi trial;
  private final Consumer<ResourceDocument> stage;

  /**
   * @param trial an API whose changes are rolled back
   * @param stage makes a document visible to the later requests of the trial API
   */
  WritePlanner(InternalApi stored, InternalApi trial, Consumer<ResourceDocument> stage) {
    this.stored = stored;
    this.trial = trial;
    this.stage = stage;
  }

  /**
   * Checks the documents of one kind. A document may need another of its own kind, as a crew does,
   * so the refused ones are checked again for as long as others are accepted.
   */
  List<ResourceChange> plan(KindAdapter kind, List<ResourceDocument> documents) {
    List<ResourceChange> changes = new ArrayList<>();
    List<ResourceDocument> pending = documents.stream().sorted(BY_NAME).toList();
    while (true) {
      Map<ResourceDocument, ResourceChange> refused = new LinkedHashMap<>();
      for (ResourceDocument document : pending) {
        ResourceChange change = check(kind, document);
        if (change.problem().isPresent()) {
          refused.put(document, change);
        } else {
          changes.add(change);
          if (change.action() != ResourceChange.Action.UNCHANGED) {
            stage(change);
          }
        }
      }
      if (refused.size() == pending.size()) {
        // Their users are not at fault, so later kinds see the refused documents as well.
        refused.values().forEach(this::stage);
        changes.addAll(refused.values());
        return changes;
      }
      pending = List.copyOf(refused.keySet());
    }
  }

  private void stage(ResourceChange change) {
    stage.accept(new ResourceDocument(change.kind(), change.name(), change.after().orElseThrow()));
  }

  private ResourceChange check(KindAdapter kind, ResourceDocument document) {
    Optional<ObjectNode> before = Optional.empty();
    KindAdapter.TrialResult result =
        new KindAdapter.TrialResult(kind.visibleSpec(document), MissingNode.getInstance());
    Optional<JsonNode> problem = Optional.empty();
    try {
      before =
          kind.find(stored, document.name())
              .map(it -> OwnershipJson.comparableTo(it.spec(), document.spec()));
      // A document that equals the stored one is not written, so it needs no write permission.
      if (!isSame(before, document.spec())) {
        result = kind.tryWrite(trial, document);
        // A trial stores no owner, so the file says who the owner will be.
        ObjectNode spec = result.spec().deepCopy().without(OwnershipJson.FIELD);
        document
            .spec()
            .optional(OwnershipJson.FIELD)
            .filter(it -> !it.isEmpty())
            .ifPresent(it -> spec.set(OwnershipJson.FIELD, it));
        result = new KindAdapter.TrialResult(spec, result.warnings());
      }
    } catch (RuntimeException failure) {
      problem = Optional.of(ResourceChange.toProblem(failure));
    }
    ResourceChange.Action action =
        before.isEmpty()
            ? ResourceChange.Action.CREATE
            : isSame(before, result.spec())
                ? ResourceChange.Action.UNCHANGED
                : ResourceChange.Action.UPDATE;
    return new ResourceChange(
        document.kind(),
        document.name(),
        action,
        before,
        Optional.of(result.spec()),
        problem.isEmpty() ? List.of(kind.writeRequest(document.name())) : List.of(),
        result.warnings(),
        problem);
  }

  private static boolean isSame(Optional<ObjectNode> stored, ObjectNode spec) {
    return stored.filter(it -> it.equals(BY_VALUE, spec)).isPresent();
  }
}
