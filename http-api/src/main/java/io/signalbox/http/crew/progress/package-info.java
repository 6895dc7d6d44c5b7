/** Follows the members of a crew's run, and of its nested crews, while they work. */
@NullMarked
package io.signalbox.http.crew.progress;

import org.jspecify.annotations.NullMarked;
