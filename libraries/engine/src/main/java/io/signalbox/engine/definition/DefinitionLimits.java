package io.signalbox.engine.definition;

import io.signalbox.protocol.support.settings.ByteSize;
import io.signalbox.protocol.support.settings.SettingKey;

/**
 * Size limits of a definition. Deployment rejects a definition that exceeds one and reports the
 * location. A definition that was deployed before a limit was lowered stays readable.
 *
 * @param bytes the maximum size of its text
 * @param nodes the maximum number of tree nodes after YAML aliases are expanded
 * @param tasks the maximum total number of tasks
 * @param nesting the maximum depth of nested task lists
 * @param branches the maximum number of branches in one fork
 */
public record DefinitionLimits(
    @SettingKey("size") @ByteSize int bytes, int nodes, int tasks, int nesting, int branches) {
  public static final DefinitionLimits DEFAULTS =
      new DefinitionLimits(1 << 20, 100_000, 10_000, 16, 10_000);

  /**
   * The limits for deployed definitions. Nesting stays bounded because it is traversed recursively.
   */
  static final DefinitionLimits DEPLOYED =
      new DefinitionLimits(
          Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE, 64, Integer.MAX_VALUE);

  public DefinitionLimits {
    if (bytes < 1 || nodes < 1 || tasks < 1 || branches < 1) {
      throw new IllegalArgumentException(
          "The definition limits bytes, nodes, tasks and branches must be 1 or more.");
    }
    if (nesting < 1 || nesting > 64) {
      throw new IllegalArgumentException(
          "The definition limit nesting must be from 1 to 64, but is " + nesting + ".");
    }
  }
}
