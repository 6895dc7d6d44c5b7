/**
 * The policy engine. It decides every tool call through one list of pure checks, and each decision
 * names its rule.
 */
@NullMarked
package io.signalbox.runtime.judge;

import org.jspecify.annotations.NullMarked;
