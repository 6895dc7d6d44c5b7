package io.signalbox.runtime.audit;

import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * The last row of an entity that a checkpoint covers.
 *
 * @param ordinal its position in the Merkle tree; entities are numbered from 0 in order of
 *     appearance
 * @param id the persistence id
 * @param digest see {@link ChainLink}
 */
public record ChainHead(long ordinal, String id, long seq, String digest) {
  public static ChainHead read(ResultSet row) throws SQLException {
    String id = row.getString("persistence_id");
    return new ChainHead(
        row.getLong("ordinal"), id, row.getLong("seq_nr"), row.getString("digest"));
  }
}
