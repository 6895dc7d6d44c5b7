package io.signalbox.protocol.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ValidationError;
import java.util.List;
import java.util.Optional;

/**
 * Settings that users write as plain data and that workflows read. The gateway validates them when
 * they are deployed. The pointers of all errors are relative to the settings.
 */
public interface SettingsType {
  /** The place of the settings in a stored definition. */
  String STORED_AT = "/do/0/settings/set";

  /** Returns the namespace in which the settings are usually deployed. */
  String namespace();

  /** Returns the name that a definition with these settings has. */
  String name();

  /** Finds unknown names, and values of the wrong form. */
  List<ValidationError> findMistakes(JsonNode settings);

  /** Finds the values on which their readers would certainly fail. It ignores further settings. */
  List<ValidationError> findFailures(JsonNode settings);

  /** Explains why the settings must not replace the earlier ones, if they omit a safeguard. */
  Optional<String> findLoss(JsonNode earlier, JsonNode settings);
}
