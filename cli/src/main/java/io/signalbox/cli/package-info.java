/**
 * The command-line client of the HTTP API, with text output for people and JSON output for scripts.
 */
@NullMarked
package io.signalbox.cli;

import org.jspecify.annotations.NullMarked;
