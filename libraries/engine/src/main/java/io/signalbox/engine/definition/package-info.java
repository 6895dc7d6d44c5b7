/**
 * Parses and validates workflow definitions, producing the interpreter's model or a list of
 * validation errors.
 */
@NullMarked
package io.signalbox.engine.definition;

import org.jspecify.annotations.NullMarked;
