/** Measures how faithfully documents are read, and how often a search finds the right passage. */
@NullMarked
package io.signalbox.bench.knowledge;

import org.jspecify.annotations.NullMarked;
