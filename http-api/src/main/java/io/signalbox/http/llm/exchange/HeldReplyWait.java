package io.signalbox.http.llm.exchange;

import io.signalbox.http.admission.OutageGate;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.HeldReplyStore;
import io.signalbox.protocol.thread.ModelCallReference.Delivery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * One client's wait for a reply whose local tool calls may be held. It lets the same request join
 * the wait later, and gives the approved calls to only one of the copies. Methods block, and only
 * one thread may use an instance.
 */
final class HeldReplyWait {

  /** A client that falls back from a stream to a whole response changes only these fields. */
  private static final Set<String> IGNORED_FIELDS = Set.of("stream", "stream_options");

  /** An earlier copy may be a connection that died unnoticed, so the latest has this head start. */
  private static final Duration HEAD_START = Duration.ofSeconds(2);

  private final HeldReplyStore store;
  private final HeldReplyTenants tenants;
  private final ApiCall call;
  private final AdmittedRequest admitted;
  private final Delivery delivery;
  private Optional<String> waiterId = Optional.empty();

  HeldReplyWait(
      HeldReplyStore store,
      HeldReplyTenants tenants,
      ApiCall call,
      AdmittedRequest admitted,
      Delivery delivery) {
    this.store = store;
    this.tenants = tenants;
    this.call = call;
    this.admitted = admitted;
    this.delivery = delivery;
  }

  /** Finds the run that holds the reply to the same request of the same caller. */
  Optional<RunId> findRunToJoin(RunEntityClient runs) {
    if (!isJoinable() || !tenants.contains(call.tenant())) {
      return Optional.empty();
    }
    Supplier<Optional<RunId>> lookup = () -> store.find(call.tenant(), requestKey());
    Optional<OutageGate> gate = call.request().getAttribute(OutageGate.KEY);
    Optional<RunId> run = gate.map(it -> it.findUnlessContinuing(lookup)).orElseGet(lookup);
    if (run.isPresent() && !canDeliver(runs, run.get())) {
      forget(new HeldReplyStore.Call(run.get(), 0));
      return Optional.empty();
    }
    return run;
  }

  private static boolean canDeliver(RunEntityClient runs, RunId run) {
    try {
      RunView view = Blocking.await(runs.get(run));
      return !view.status().ended() || view.output().isPresent();
    } catch (ProblemException e) {
      if (e.status() == 404 || e.status() == 410) {
        return false;
      }
      throw e;
    }
  }

  /** A job or an idempotency key finds its call itself. */
  private boolean isJoinable() {
    return delivery == Delivery.ONCE
        && admitted.keepContent()
        && !admitted.isForAgent()
        && admitted.form() != AdmittedRequest.Form.TOKEN_COUNT
        && admitted.request().api().isConversation();
  }

  /** Returns whether nothing can deliver the reply once this client has left. */
  boolean isOnlyChance() {
    return delivery == Delivery.ONCE && !admitted.keepContent();
  }

  private String requestKey() {
    ClientRequest request = admitted.request();
    RawJson body = request.body();
    List<String> parts = new ArrayList<>();
    parts.add(AgentExchanges.ownerOf(call));
    parts.add(admitted.threadName().orElse(""));
    parts.add(request.api().id());
    parts.add(request.model());
    for (String name : new TreeSet<>(body.names())) {
      if (!IGNORED_FIELDS.contains(name)) {
        RawJson.Span value = body.span(name).orElseThrow();
        parts.add(name);
        parts.add(Sha256.hex(Arrays.copyOfRange(body.bytes(), value.start(), value.end())));
      }
    }
    return Sha256.hexOfLines(parts.toArray(String[]::new));
  }

  /** Records, once, that this client waits for the held reply. */
  void begin(HeldReplyStore.Call held, Optional<String> responseId) {
    if (hasBegun()) {
      return;
    }
    String id = UUID.randomUUID().toString();
    Optional<String> key = isJoinable() ? Optional.of(requestKey()) : Optional.empty();
    store.hold(held, new HeldReplyStore.Waiter(id, key, responseId));
    waiterId = Optional.of(id);
    if (key.isPresent()) {
      tenants.announce(call.tenant());
    }
  }

  boolean hasBegun() {
    return waiterId.isPresent();
  }

  /** Forgets a reply that cannot be delivered. */
  void forget(HeldReplyStore.Call held) {
    store.forget(held);
    refreshTenants();
  }

  /**
   * Records that this client gets the reply, and returns false if another has had its calls.
   *
   * @param isExclusive whether the reply has calls that only one client may get
   * @param requireClient fails if the client has left, so that the reply is kept for its return
   */
  boolean handOut(
      HeldReplyStore.Call held,
      String responseId,
      boolean isExclusive,
      List<String> clientIds,
      Runnable requireClient) {
    if (isExclusive
        && hasBegun()
        && !store.findLatestWaiter(held).or(() -> waiterId).equals(waiterId)) {
      Blocking.pause(HEAD_START);
    }
    requireClient.run();
    boolean isFirst =
        store.handOut(held, responseId, isExclusive, call.caller().owner(), clientIds);
    if (hasBegun()) {
      refreshTenants();
    }
    return isFirst;
  }

  private void refreshTenants() {
    if (isJoinable()) {
      Thread.startVirtualThread(tenants::refresh);
    }
  }
}
