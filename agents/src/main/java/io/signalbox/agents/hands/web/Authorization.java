package io.signalbox.agents.hands.web;

import io.signalbox.agents.hands.kit.Setback;
import java.util.Optional;

/** Adds credentials to an outbound request. */
public interface Authorization {
  /** Returns the request for the first attempt. */
  Ask sign(Talk talk, Ask ask) throws Setback;

  /** Returns the request to send after a 401 response, or empty if a retry would not help. */
  Optional<Ask> again(Talk talk, Ask refused, Answer answer) throws Setback;

  /** Returns the part of the header that follows the scheme, if it is known before sending. */
  Optional<String> parameter(Talk talk) throws Setback;

  /** Adds no credentials. */
  Authorization NONE =
      new Authorization() {
        @Override
        public Ask sign(Talk talk, Ask ask) {
          return ask;
        }

        @Override
        public Optional<Ask> again(Talk talk, Ask refused, Answer answer) {
          return Optional.empty();
        }

        @Override
        public Optional<String> parameter(Talk talk) {
          return Optional.empty();
        }
      };
}
