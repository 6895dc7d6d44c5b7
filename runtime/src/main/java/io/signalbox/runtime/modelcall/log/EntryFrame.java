package io.signalbox.runtime.modelcall.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** An encoded entry with its writer's number for it, by which a repetition is recognized. */
@SuppressWarnings("ArrayRecordComponent") // Frames are never compared.
record EntryFrame(long number, byte[] entry) {
  /** A row takes no further frame once it has this size. */
  static final int ROW_BYTES = 1 << 20;

  int size() {
    return Long.BYTES + Integer.BYTES + entry.length;
  }

  static byte[] join(List<EntryFrame> frames) {
    ByteBuffer out = ByteBuffer.allocate(frames.stream().mapToInt(EntryFrame::size).sum());
    frames.forEach(it -> out.putLong(it.number()).putInt(it.entry().length).put(it.entry()));
    return out.array();
  }

  static List<EntryFrame> split(byte[] row) {
    List<EntryFrame> frames = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(row); in.hasRemaining(); ) {
      frames.add(new EntryFrame(in.getLong(), new byte[in.getInt()]));
      in.get(frames.getLast().entry());
    }
    return frames;
  }
}
