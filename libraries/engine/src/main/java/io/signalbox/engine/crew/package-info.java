/**
 * Validates crew definitions and compiles them to ordinary workflows (see docs/guides/crews.md).
 */
@NullMarked
package io.signalbox.engine.crew;

import org.jspecify.annotations.NullMarked;
