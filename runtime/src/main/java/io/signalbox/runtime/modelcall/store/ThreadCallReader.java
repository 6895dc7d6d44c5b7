package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.SqlConditions;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Reads all calls of a thread with their content. Methods block. */
public record ThreadCallReader(Database database, ContentKeyStore keys) {
  /** Passes at most {@code limit} of the thread's answered calls to the reader, oldest first. */
  public void read(String tenant, String thread, int limit, Consumer<ThreadStore.PastCall> reader) {
    UUID id = ThreadDigests.parse(thread).orElseThrow(() -> notFound(thread));
    Database.Work<Boolean> read =
        connection -> {
          ThreadContentReader content =
              ThreadContentReader.open(connection, keys, id).orElseThrow(() -> notFound(thread));
          var where = new SqlConditions(tenant).and("thread = ? and status = 200", id);
          for (ModelCallRecord call : ModelCallRows.oldest(connection, where, limit)) {
            Optional<UUID> digest = call.request().flatMap(it -> ThreadDigests.parse(it.digest()));
            reader.accept(
                new ThreadStore.PastCall(
                    call,
                    digest.isEmpty() ? Optional.empty() : content.loadRequest(digest.get()),
                    content.loadResponse(call).map(RequestBlock::parse)));
          }
          return true;
        };
    var _ = database.callOrRefuse(read);
  }

  private static RefusalException notFound(String thread) {
    return RefusalException.notFound("There is no thread " + thread + ".");
  }
}
