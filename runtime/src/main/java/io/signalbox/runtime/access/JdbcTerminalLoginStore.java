package io.signalbox.runtime.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHDecrypter;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.TerminalLoginStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.text.ParseException;
import java.util.Optional;

/**
 * Stores the requests of {@code signalbox login}. A terminal's secret is a private key, of which
 * the table has only the public part, so nobody else can read the result that waits there.
 */
public record JdbcTerminalLoginStore(Database database) implements TerminalLoginStore {
  /** A whole office can share the address of one proxy. */
  private static final int MAX_PER_ADDRESS = 100;

  private static final int MAX_WAITING = 10_000;
  private static final String UNCONFIRMED =
      " where code = ? and expires_at > now() and result is null";

  @Override
  public Optional<String> begin(Login login) {
    ECKey key = withKeys(() -> new ECKeyGenerator(Curve.P_256).generate());
    String secret = key.getD().toString();
    return database.callOrRefuse(
        connection -> {
          Sql.update(connection, "delete from terminal_login where expires_at <= now()");
          int inserted =
              Sql.update(
                  connection,
                  """
                  insert into terminal_login (code, secret_hash, public_key, name, team, address, expires_at)
                  select ?, ?, ?, ?, nullif(?, ''), ?, ? from terminal_login
                  having count(*) < ? and count(*) filter (where address = ?) < ?
                  on conflict do nothing
                  """,
                  login.code(),
                  Sha256.hex(secret),
                  key.toPublicJWK().toJSONString(),
                  login.name(),
                  login.team().orElse(""),
                  login.address(),
                  login.expires(),
                  MAX_WAITING,
                  login.address(),
                  MAX_PER_ADDRESS);
          return Optional.of(secret).filter(_ -> inserted == 1);
        });
  }

  @Override
  public Optional<Login> findUnconfirmed(String code) {
    Sql.RowMapper<Login> mapper =
        row ->
            new Login(
                code,
                row.getString("name"),
                Sql.optionalText(row, "team"),
                row.getString("address"),
                Sql.instant(row, "expires_at"));
    return first("select * from terminal_login" + UNCONFIRMED, mapper, code);
  }

  @Override
  public boolean confirm(String code, String result) {
    String select = "select public_key from terminal_login" + UNCONFIRMED;
    String update = "update terminal_login set result = ?" + UNCONFIRMED + " returning code";
    return first(select, row -> row.getString("public_key"), code)
        .map(key -> withKeys(() -> encrypt(result, key)))
        .flatMap(it -> first(update, _ -> true, it, code))
        .isPresent();
  }

  @Override
  public Outcome redeem(String secret) {
    String hash = Sha256.hex(secret);
    String sql =
        """
            with taken as (
              delete from terminal_login where secret_hash = ? and result is not null returning *)
            select * from taken where expires_at > now() union all
            select * from terminal_login where secret_hash = ? and result is null and expires_at > now()
            """;
    Sql.RowMapper<Outcome> mapper =
        row -> {
          String result = row.getString("result");
          String key = row.getString("public_key");
          return result == null
              ? new Outcome.Waiting()
              : withKeys(() -> decrypt(result, key, secret));
        };
    return first(sql, mapper, hash, hash).orElseGet(Outcome.Gone::new);
  }

  private static String encrypt(String text, String publicKey)
      throws JOSEException, ParseException {
    var header = new JWEHeader(JWEAlgorithm.ECDH_ES, EncryptionMethod.A256GCM);
    var message = new JWEObject(header, new Payload(text.getBytes(UTF_8)));
    message.encrypt(new ECDHEncrypter(ECKey.parse(publicKey)));
    return message.serialize();
  }

  private static Outcome decrypt(String text, String publicKey, String secret)
      throws JOSEException, ParseException {
    JWEObject message = JWEObject.parse(text);
    message.decrypt(
        new ECDHDecrypter(
            new ECKey.Builder(ECKey.parse(publicKey)).d(new Base64URL(secret)).build()));
    return new Outcome.Confirmed(message.getPayload().toString());
  }

  private interface KeyOperation<T> {
    T run() throws JOSEException, ParseException;
  }

  private static <T> T withKeys(KeyOperation<T> operation) {
    try {
      return operation.run();
    } catch (JOSEException | ParseException e) {
      throw new IllegalStateException("The key of a terminal's login cannot be used.", e);
    }
  }

  private <T> Optional<T> first(String sql, Sql.RowMapper<T> mapper, Object... parameters) {
    return database.callOrRefuse(connection -> Sql.first(connection, sql, mapper, parameters));
  }
}
