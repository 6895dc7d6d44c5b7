package io.signalbox.http.rest.approval;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.NamespaceScopeGuard;
import io.signalbox.http.runs.RunCredentialMask;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.HoldReason;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Finds the earlier actions that a held call may repeat, as far as one reader may see them. An
 * approver also sees the same requester's calls whose approvals have asked that approver. Methods
 * block.
 */
record RelatedActionReader(ModuleClients modules, ActionLog actions) {
  private static final int MAX_SHOWN = 20;
  private static final int MAX_COUNTED = 200;

  /** An action, with its arguments unless they are large or not meant for the reader. */
  record Item(Action action, Optional<JsonNode> arguments) {}

  /**
   * The actions that the reader sees, newest first.
   *
   * @param hidden for an approver, the number of the others in each state
   * @param rejections the votes that rejected the same call, of approvals that asked the reader
   */
  record Related(
      List<Item> items, Optional<Map<String, Integer>> hidden, List<ApprovalView.Vote> rejections) {
    /** Shows the rejections with an approval, unless its run has recorded the earlier votes. */
    void addRejections(ObjectNode approval) {
      if (!rejections.isEmpty() && approval.path("details") instanceof ObjectNode details) {
        // The details may be the very node that the run holds.
        approval
            .putObject("details")
            .<ObjectNode>setAll(details)
            .putIfAbsent(ApprovalView.EARLIER_DECISIONS_FIELD, Json.tree(rejections));
      }
    }
  }

  /** Returns what the caller of the API sees, or nothing if the record cannot be read. */
  Optional<Related> read(ApiCall call, ApprovalView approval) {
    boolean readsAll = call.caller().rights().allowsInAllNamespaces("run:read");
    Visibility visibility = readsAll ? call.visibility() : Visibility.ownOnly(call.caller());
    try {
      Related related =
          find(
              call.caller(),
              visibility,
              approval,
              it -> join(NamespaceScopeGuard.filterByRun(modules, call, it, Action::run)));
      return Optional.of(
          new Related(
              related.items().stream().map(it -> disclose(call, it)).toList(),
              related.hidden(),
              related.rejections()));
    } catch (RefusalException | ProblemException unavailable) {
      return Optional.empty();
    }
  }

  /** Returns the same for the recipient of a link, which gives no permission to read runs. */
  Optional<Related> readForLink(Principal recipient, ApprovalView approval) {
    try {
      return Optional.of(find(recipient, Visibility.ownOnly(recipient), approval, it -> it));
    } catch (RefusalException | ProblemException unavailable) {
      return Optional.empty();
    }
  }

  private Item disclose(ApiCall call, Item item) {
    if (item.arguments().isEmpty()) {
      return item;
    }
    Action action = item.action();
    call.noteReading(action.owner(), "excerpts", call.endpoint().pattern());
    var mask = join(RunCredentialMask.load(modules, call, new RunId(call.tenant(), action.run())));
    return new Item(action, item.arguments().map(mask::applyToValues));
  }

  private Related find(
      Principal reader,
      Visibility visibility,
      ApprovalView approval,
      UnaryOperator<List<Action>> inNamespaces) {
    String tenant = reader.tenant();
    List<Action> listed = actions.findRelated(tenant, approval.id(), visibility, MAX_SHOWN);
    // An approver must know that an effect would be repeated, whoever owns the earlier call.
    boolean isApprover = approval.asks(reader) && visibility.caller().endUser().isEmpty();
    List<Action> all =
        isApprover
            ? actions.findRelated(tenant, approval.id(), Visibility.ALL, MAX_COUNTED)
            : List.of();
    Optional<Owner> requester = actions.find(tenant, approval.id()).map(Action::owner);
    Predicate<Action> isOfRequester = it -> requester.equals(Optional.of(it.owner()));

    Map<String, Item> items = new HashMap<>();
    listed.forEach(it -> items.put(it.id(), new Item(it, Optional.empty())));
    for (Action action :
        inNamespaces.apply(all.stream().filter(isOfRequester).limit(MAX_SHOWN).toList())) {
      if (items.size() < MAX_SHOWN || items.containsKey(action.id())) {
        findAskedArguments(reader, action)
            .ifPresent(it -> items.put(action.id(), item(action, it)));
      }
    }
    // Reading the approval is audited for its requester alone, so no third person's content is
    // added.
    List<Action> readable =
        items.values().stream()
            .filter(it -> it.arguments().isEmpty())
            .map(Item::action)
            .filter(
                it ->
                    visibility.listsContentOf(it.owner())
                        || (isOfRequester.test(it)
                            && visibility.accessTo(it.owner()).allows(AccessLevel.READ)))
            .toList();
    actions
        .withDetails(tenant, readable)
        .forEach(it -> items.put(it.action().id(), item(it.action(), it.arguments())));

    Map<String, Integer> hidden = new TreeMap<>();
    all.stream()
        .filter(
            it ->
                !items.containsKey(it.id()) && visibility.accessTo(it.owner()) == AccessLevel.NONE)
        .forEach(it -> hidden.merge(it.stateText(), 1, Integer::sum));
    Comparator<Item> byTime = Comparator.comparing(it -> it.action().at());
    return new Related(
        items.values().stream().sorted(byTime.reversed()).toList(),
        Optional.of(hidden).filter(_ -> isApprover),
        isApprover
            ? findRejections(
                reader,
                inNamespaces.apply(
                    actions.findRejected(tenant, approval.id(), MAX_SHOWN).stream()
                        .filter(isOfRequester)
                        .toList()))
            : List.of());
  }

  private List<ApprovalView.Vote> findRejections(Principal reader, List<Action> rejected) {
    return rejected.stream()
        .flatMap(it -> join(modules.views().findApproval(reader.tenant(), it.id())).stream())
        .filter(it -> it.asks(reader))
        .flatMap(it -> it.decisions().stream())
        .filter(it -> it.decision().equals("reject"))
        .sorted(Comparator.comparing(ApprovalView.Vote::at))
        .toList();
  }

  private Optional<JsonNode> findAskedArguments(Principal reader, Action action) {
    return join(modules.views().findApproval(reader.tenant(), action.id()))
        .filter(it -> it.asks(reader) && HoldReason.of(it) == HoldReason.Review.POLICY)
        .flatMap(ApprovalView::arguments);
  }

  /** A blob would be inlined after its run's credentials have been masked. */
  private static Item item(Action action, JsonNode arguments) {
    return new Item(
        action, Optional.of(arguments).filter(it -> BlobExternalizer.findReferences(it).isEmpty()));
  }
}
