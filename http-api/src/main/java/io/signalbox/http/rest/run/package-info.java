/** REST routes that start, inspect and control runs. */
@NullMarked
package io.signalbox.http.rest.run;

import org.jspecify.annotations.NullMarked;
