/**
 * The engine decides what a run does next. It parses definitions, judges calls by their policies
 * and derives events and effects. It performs none of them, and uses neither actors nor the
 * database.
 */
@NullMarked
package io.signalbox.engine;

import org.jspecify.annotations.NullMarked;
