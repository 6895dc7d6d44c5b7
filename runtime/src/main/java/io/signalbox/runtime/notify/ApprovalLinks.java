package io.signalbox.runtime.notify;

import io.signalbox.protocol.approval.NotificationChannel.Person;
import io.signalbox.protocol.notify.ApprovalLinkCommand.Reply;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.runtime.access.PersonTable;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Creates and verifies links with which a person decides an approval. A token consists of the
 * link's id and a signature over everything that the link permits, so neither a forged token nor a
 * modified row is accepted.
 */
final class ApprovalLinks {
  private static final int KEY_BYTES = 32;

  private final NotifySettings settings;
  private final SecureRandom random;
  private volatile byte[] cachedKey = new byte[0];

  ApprovalLinks(NotifySettings settings, SecureRandom random) {
    this.settings = settings;
    this.random = random;
  }

  private record Row(
      String id,
      String tenant,
      String approval,
      String channel,
      String principal,
      List<String> roles,
      Optional<String> hash,
      Instant expires) {
    String signedText() {
      return String.join(
          "\n",
          id,
          tenant,
          approval,
          channel,
          principal,
          String.join(",", roles),
          hash.orElse(""),
          Long.toString(expires.getEpochSecond()));
    }
  }

  /**
   * Returns the link's URL. It is created once per message and stays the same if the message is
   * resent.
   */
  String create(
      Connection connection,
      String tenant,
      String id,
      String channel,
      Person person,
      ApprovalView approval,
      Instant now)
      throws SQLException {
    Instant latest = now.plus(settings.linkLifetime());
    Instant expires = approval.expires().filter(it -> it.isBefore(latest)).orElse(latest);
    try (PreparedStatement statement =
        connection.prepareStatement(
            "insert into decision_link (id, tenant, approval, channel, principal, roles,"
                + " arguments_hash, expires_at) values (?, ?, ?, ?, ?, ?, ?, ?)"
                + " on conflict (id) do nothing")) {
      statement.setString(1, id);
      statement.setString(2, tenant);
      statement.setString(3, approval.id());
      statement.setString(4, channel);
      statement.setString(5, person.principal());
      statement.setArray(6, connection.createArrayOf("text", person.roles().toArray()));
      statement.setString(7, approval.argumentsHash().orElse(null));
      statement.setTimestamp(8, Timestamp.from(Instant.ofEpochSecond(expires.getEpochSecond())));
      statement.executeUpdate();
    }
    Row row =
        findRow(connection, id)
            .orElseThrow(() -> new SQLException("The link " + id + " no longer exists."));
    return settings.publicUrl() + "/v1/links/" + id + "." + mac(connection, row.signedText());
  }

  /** Returns the current status of the token's link. */
  Reply open(Connection connection, String token, Instant now) throws SQLException {
    Optional<Row> verified = findVerified(connection, token);
    if (verified.isEmpty()) {
      return new Reply.Unknown();
    }
    Row row = verified.get();
    Optional<String> decision = findDecision(connection, row.id());
    if (decision.isPresent()) {
      return new Reply.Used(decision.get());
    }
    return row.expires().isAfter(now)
            && !PersonTable.isDisabled(connection, row.tenant(), row.principal())
        ? new Reply.Valid(
            row.tenant(), row.approval(), row.channel(), row.principal(), row.roles(), row.hash())
        : new Reply.Expired();
  }

  /** Marks the link as used. */
  Reply use(Connection connection, String token, String decision) throws SQLException {
    Optional<Row> verified = findVerified(connection, token);
    if (verified.isEmpty()) {
      return new Reply.Unknown();
    }
    try (PreparedStatement statement =
        connection.prepareStatement(
            "update decision_link set used_at = now(), decision = ?"
                + " where id = ? and used_at is null")) {
      statement.setString(1, decision);
      statement.setString(2, verified.get().id());
      statement.executeUpdate();
    }
    return new Reply.Used(decision);
  }

  private Optional<Row> findVerified(Connection connection, String token) throws SQLException {
    int dot = token.indexOf('.');
    if (dot < 1 || token.length() > 256) {
      return Optional.empty();
    }
    Optional<Row> row = findRow(connection, token.substring(0, dot));
    if (row.isEmpty()) {
      return Optional.empty();
    }
    byte[] expected = utf8(mac(connection, row.get().signedText()));
    return MessageDigest.isEqual(expected, utf8(token.substring(dot + 1))) ? row : Optional.empty();
  }

  private static Optional<Row> findRow(Connection connection, String id) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select tenant, approval, channel, principal, roles, arguments_hash, expires_at"
                + " from decision_link where id = ?")) {
      statement.setString(1, id);
      try (ResultSet row = statement.executeQuery()) {
        if (!row.next()) {
          return Optional.empty();
        }
        Array roles = row.getArray(5);
        return Optional.of(
            new Row(
                id,
                row.getString(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                List.of((String[]) roles.getArray()),
                Optional.ofNullable(row.getString(6)),
                row.getTimestamp(7).toInstant()));
      }
    }
  }

  private static Optional<String> findDecision(Connection connection, String id)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select decision from decision_link where id = ? and used_at is not null")) {
      statement.setString(1, id);
      try (ResultSet row = statement.executeQuery()) {
        return row.next() ? Optional.of(row.getString(1)) : Optional.empty();
      }
    }
  }

  private String mac(Connection connection, String text) throws SQLException {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key(connection), "HmacSHA256"));
      return Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal(utf8(text)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("HmacSHA256 is not available in this Java runtime.", e);
    }
  }

  private byte[] key(Connection connection) throws SQLException {
    if (!settings.linkKey().isEmpty()) {
      return utf8(settings.linkKey());
    }
    if (cachedKey.length == 0) {
      byte[] generated = new byte[KEY_BYTES];
      random.nextBytes(generated);
      try (PreparedStatement statement =
          connection.prepareStatement(
              "insert into link_key (key) values (?) on conflict do nothing")) {
        statement.setBytes(1, generated);
        statement.executeUpdate();
      }
      try (PreparedStatement statement = connection.prepareStatement("select key from link_key");
          ResultSet row = statement.executeQuery()) {
        row.next();
        cachedKey = row.getBytes(1);
      }
    }
    return cachedKey;
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
