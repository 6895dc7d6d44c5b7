/**
 * A deterministic jq interpreter with resource limits. Expressions are validated when a definition
 * is deployed.
 */
@NullMarked
package io.signalbox.runtime.expression;

import org.jspecify.annotations.NullMarked;
