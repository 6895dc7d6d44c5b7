package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.Owner;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestPart;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Identifies the thread of a request. Every node derives the same id without a lookup: from the
 * thread's name, or else from the messages before the model's first turn, which every later request
 * of the conversation repeats. The system prompt and the tools may change within a thread.
 *
 * @param isOpening true if the request continues nothing, so that its thread is probably new
 */
record ThreadIdentity(
    UUID id, String tenant, Owner owner, Optional<String> name, boolean isOpening) {

  /**
   * Identifies a thread by its name, or by its id if the client sends back one that it was given.
   */
  static ThreadIdentity named(String tenant, Owner owner, String name) {
    String caller = scopeOf(owner);
    Optional<UUID> given =
        ThreadDigests.parse(name).filter(it -> it.equals(scoped(tenant, caller, it)));
    UUID id =
        given.orElseGet(
            () -> scoped(tenant, caller, ThreadDigests.of("named", tenant, caller, name)));
    return new ThreadIdentity(
        id, tenant, owner, Optional.of(name).filter(_ -> given.isEmpty()), false);
  }

  /**
   * The second half of an id depends on the first half and on the caller, to whom it thus belongs.
   */
  private static UUID scoped(String tenant, String caller, UUID digest) {
    long first = digest.getMostSignificantBits();
    return new UUID(
        first, ThreadDigests.of(tenant, caller, Long.toString(first)).getMostSignificantBits());
  }

  static ThreadIdentity unnamed(String tenant, Owner owner, SplitRequest request) {
    String caller = scopeOf(owner);
    MessageDigest hash = Sha256.newDigest();
    List.of("unnamed", tenant, caller).forEach(it -> ThreadDigests.add(hash, it));
    List<RequestBlock> messages = request.blocks(RequestPart.MESSAGES);
    if (messages.isEmpty()) {
      RequestBlock envelope = request.blocks(RequestPart.ENVELOPE).getFirst();
      hash.update(envelope.source(), envelope.start(), envelope.length());
    }
    boolean userSpoke = false;
    boolean isOpening = true;
    for (RequestBlock message : messages) {
      String role = message.role();
      if (SplitRequest.isSystemRole(role)) {
        continue;
      }
      if (userSpoke && !role.equals("user")) {
        isOpening = false;
        break;
      }
      userSpoke = role.equals("user");
      hash.update(ThreadDigests.concatenate(List.of(BlockFingerprint.of(message))));
    }
    UUID id = scoped(tenant, caller, ThreadDigests.finish(hash));
    return new ThreadIdentity(id, tenant, owner, Optional.empty(), isOpening);
  }

  /**
   * Returns the text that keeps the threads and response ids of owners apart. It leaves out the
   * team, because a conversation goes on when another of a person's teams pays for a call.
   */
  static String scopeOf(Owner owner) {
    return owner.principal() + owner.endUser().map(it -> "\n" + it).orElse("");
  }
}
