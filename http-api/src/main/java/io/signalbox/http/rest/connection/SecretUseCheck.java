package io.signalbox.http.rest.connection;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.access.CredentialRules;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.run.SecretMarker;
import java.util.Collection;
import java.util.stream.Stream;

/**
 * Checks that the author of a definition may send the secrets that it names. A name that nothing
 * defines yet needs the permission too, because an administrator may store it later.
 */
public record SecretUseCheck(ConnectionDirectory directory) {
  /**
   * Fails with 403 unless the caller may use each secret. It blocks.
   *
   * @param references each as {@code NAME} or {@code NAME.FIELD}
   */
  public void require(ApiCall call, Collection<String> references) {
    if (references.isEmpty()) {
      return;
    }
    CredentialRules rules = new CredentialRules(directory.reservations(call.tenant()));
    // The whole of shop.key can also select the environment variable SHOP_KEY.
    Stream<String> marked = references.stream().map(it -> SecretMarker.of(it, "").secret());
    Stream<String> whole = references.stream().filter(directory::isConfiguredSecret);
    for (String secret : Stream.concat(marked, whole).sorted().toList()) {
      var denial = rules.checkAuthor(call.caller(), secret);
      if (denial.isPresent()) {
        throw ProblemException.notPermitted(denial.get().permission(), denial.get().detail());
      }
    }
  }
}
