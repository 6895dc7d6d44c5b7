package io.signalbox.protocol.memory;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The stores of memories and of knowledge bases, which an extension provides. */
public record MemoryServices(MemoryService memories, KnowledgeDirectory knowledge) {
  /** The name of the extension that ships with Signalbox. */
  public static final String EXTENSION = "knowledge";

  /** The stores of a gateway without that extension. */
  public static final MemoryServices ABSENT =
      new MemoryServices(new AbsentMemoryStore(), _ -> List.of());

  /** Stands in for a missing extension. It lists nothing, and refuses to search or to store. */
  private static final class AbsentMemoryStore implements MemoryService {
    @Override
    public List<Long> add(MemoryScope scope, List<NewMemory> notes) {
      throw notInstalled();
    }

    @Override
    public List<Memory> search(List<MemoryScope> scopes, Query query) {
      throw notInstalled();
    }

    @Override
    public List<Memory> find(MemoryScope scope, Set<Long> ids) {
      return List.of();
    }

    @Override
    public List<Memory> list(MemoryScope scope, long before, int limit) {
      return List.of();
    }

    @Override
    public int forget(MemoryScope scope, Optional<Long> id) {
      throw notInstalled();
    }

    @Override
    public void deleteExpired() {}

    @Override
    public List<String> scopes(String tenant, String after, int limit) {
      return List.of();
    }

    private static RefusalException notInstalled() {
      return RefusalException.conflict(
              "Memory and knowledge need the extension '%s', which this node does not have. Install it and restart the node."
                  .formatted(MemoryServices.EXTENSION))
          .withCode(ErrorCode.PART_NOT_INSTALLED);
    }
  }
}
