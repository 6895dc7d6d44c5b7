package io.signalbox.http.oauth;

import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import java.util.Objects;

/** Refuses a request with one of OAuth's error codes. */
final class OAuthException extends RuntimeException {
  private final ErrorObject error;

  OAuthException(ErrorObject code, String description) {
    super(description);
    this.error = code.setDescription(ErrorObject.removeIllegalChars(description));
  }

  /** Reads a message with the OAuth library. */
  interface Parser<T> {
    T parse() throws ParseException;
  }

  /** Runs a parser. Its failure has the given code, unless the library names another. */
  static <T> T parse(ErrorObject code, Parser<T> parser) {
    try {
      return parser.parse();
    } catch (ParseException e) {
      throw new OAuthException(
          Objects.requireNonNullElse(e.getErrorObject(), code), String.valueOf(e.getMessage()));
    } catch (RuntimeException _) {
      // The library has unchecked exceptions for some input, such as a null in a list.
      throw new OAuthException(code, "The request has a malformed value.");
    }
  }

  ErrorObject error() {
    return error;
  }
}
