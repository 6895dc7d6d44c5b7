/** Seeded fuzz tests of the parsers that Signalbox implements itself. */
@NullMarked
package io.signalbox.fuzz;

import org.jspecify.annotations.NullMarked;
