/** Crews: read, and compiled to workflows like those that people write (docs/crews.md). */
@NullMarked
package io.signalbox.http.crew;

import org.jspecify.annotations.NullMarked;
