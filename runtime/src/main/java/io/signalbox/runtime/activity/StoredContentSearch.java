package io.signalbox.runtime.activity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.incident.IncidentPosition;
import io.signalbox.protocol.incident.IncidentSearch;
import io.signalbox.protocol.incident.IncidentSource;
import io.signalbox.protocol.memory.MemoryService;
import io.signalbox.runtime.thread.CallLogBarrier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Searches the threads and journals in the database. It limits the searches on this node, so that
 * they leave the database and the processors to the calls.
 */
public final class StoredContentSearch implements IncidentSearch {
  private static final int MAX_SEARCHES = 4;
  private static final int MAX_SEARCHES_PER_TENANT = 2;

  private final ActivityStores stores;
  private final MemoryService memories;
  private final List<String> searchingTenants = new ArrayList<>();

  public StoredContentSearch(ActivityStores stores, MemoryService memories) {
    this.memories = memories;
    this.stores = stores;
  }

  @Override
  public ObjectNode search(Searcher searcher, IncidentSource source, IncidentPosition position) {
    enter(searcher.tenant());
    try {
      CallLogBarrier.await(stores.database());
      return new IncidentPage(stores, searcher, source, position).search();
    } finally {
      leave(searcher.tenant());
    }
  }

  @Override
  public Holders findHolders(String tenant, String value, IncidentPosition position) {
    enter(tenant);
    try {
      CallLogBarrier.await(stores.database());
      return new ValueHolderSearch(stores, memories, tenant, value, position).search();
    } finally {
      leave(tenant);
    }
  }

  private synchronized void enter(String tenant) {
    if (searchingTenants.size() >= MAX_SEARCHES
        || Collections.frequency(searchingTenants, tenant) >= MAX_SEARCHES_PER_TENANT) {
      throw RefusalException.busy(
          ("This node runs at most %d incident searches at a time, and %d for one tenant."
                  + " Send the same request again in a moment.")
              .formatted(MAX_SEARCHES, MAX_SEARCHES_PER_TENANT));
    }
    searchingTenants.add(tenant);
  }

  private synchronized void leave(String tenant) {
    searchingTenants.remove(tenant);
  }
}
