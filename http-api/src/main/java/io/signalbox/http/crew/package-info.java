/** The routes for crews. The catalog compiles a crew to a workflow (see docs/guides/crews.md). */
@NullMarked
package io.signalbox.http.crew;

import org.jspecify.annotations.NullMarked;
