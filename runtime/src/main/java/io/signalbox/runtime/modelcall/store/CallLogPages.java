package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.runtime.storage.PageCursor;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Builds the pages of the call log's lists and reads their cursors. */
final class CallLogPages {
  static PageCursor cursorOf(ModelCallRecord call) {
    return new PageCursor(call.result().startedAt(), call.id());
  }

  static PageCursor parseCursor(String text) {
    return PageCursor.parse(text).orElseThrow(CallLogPages::invalidCursor);
  }

  static RefusalException invalidCursor() {
    return RefusalException.invalid(
            "The cursor does not belong to this list. Leave it out to start at the beginning.")
        .withCode(ErrorCode.INVALID_CURSOR);
  }

  /** Returns a page of rows that were queried with a limit of one more than the page's. */
  static <T> CallLog.Page page(
      List<T> rows, int limit, Function<T, ObjectNode> item, Function<T, PageCursor> cursor) {
    return new CallLog.Page(
        rows.stream().limit(limit).map(item).toList(),
        rows.size() > limit
            ? Optional.of(cursor.apply(rows.get(limit - 1)).encode())
            : Optional.empty());
  }
}
