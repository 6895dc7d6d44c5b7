/**
 * A deterministic jq interpreter with resource limits. Expressions are validated when a definition
 * is deployed.
 */
@NullMarked
package io.signalbox.jq;

import org.jspecify.annotations.NullMarked;
