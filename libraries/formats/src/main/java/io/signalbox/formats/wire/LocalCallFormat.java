package io.signalbox.formats.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Finds and changes the calls that a client executes itself, in the replies of one API. It reads
 * what the client would read, so it also covers calls that the neutral model cannot express.
 */
public interface LocalCallFormat {

  /** The tool that no client has. A call of it makes a coding agent ask its model again. */
  String PLACEHOLDER_TOOL = "signalbox_denied";

  /** The beginning of the id of each call of {@link #PLACEHOLDER_TOOL}. */
  String PLACEHOLDER_ID_PREFIX = "signalbox_denied_";

  /** A call, and the part of the response body that holds it. */
  record CallSite(LocalToolCall call, ObjectNode item) {}

  /** The calls of one choice or candidate, and the part of the response body that holds them. */
  record CallGroup(ObjectNode owner, List<CallSite> sites) {

    public CallGroup {
      sites = List.copyOf(sites);
    }
  }

  /**
   * The change to a group with denied or edited calls.
   *
   * @param sites the denied calls; empty if calls were only edited
   * @param notice the text that explains the denials and edits; empty if the reply may have no such
   *     text
   * @param id is unique to the reply, and is part of the ids of new items
   * @param addsPlaceholder whether a call of {@link #PLACEHOLDER_TOOL} replaces the denied calls
   * @param endsTurn whether the group is left without any call
   */
  record Denial(
      List<CallSite> sites, String notice, String id, boolean addsPlaceholder, boolean endsTurn) {

    public Denial {
      sites = List.copyOf(sites);
    }

    public String placeholderId() {
      return PLACEHOLDER_ID_PREFIX + id;
    }

    /** Removes the denied items from a list, and returns the position that the first one had. */
    public int removeFrom(ArrayNode list) {
      Set<JsonNode> denied = Collections.newSetFromMap(new IdentityHashMap<>());
      sites.forEach(it -> denied.add(it.item()));
      int first = (int) list.valueStream().takeWhile(it -> !denied.contains(it)).count();
      list.removeIf(denied::contains);
      return first;
    }
  }

  /** Returns the calls of a response body, in order. */
  List<CallGroup> find(ObjectNode body);

  /** Replaces a call's arguments in place, or returns false if they do not fit its kind. */
  boolean edit(CallSite site, JsonNode arguments);

  /** Removes calls in place, and leaves a valid reply that has the notice. */
  void deny(CallGroup group, Denial denial);

  /**
   * Returns whether every client reads the calls of the body, and no others, from the end of its
   * stream.
   */
  boolean isUnambiguous(List<ServerSentEvents.Event> events, ObjectNode body);

  /**
   * Rewrites the end of a stream, which has all the calls of its reply.
   *
   * @param rewrite returns a changed copy of a body that has those calls
   */
  String rewriteEvents(List<ServerSentEvents.Event> events, UnaryOperator<ObjectNode> rewrite);
}
